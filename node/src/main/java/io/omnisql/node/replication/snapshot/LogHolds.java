package io.omnisql.node.replication.snapshot;

import io.omnisql.omnipaxos.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** The entries that this node keeps beyond the limit of its log, because peers continue there after their snapshots. Thread-safe. */
final class LogHolds {
    /** The index with which a peer ends its hold. */
    static final long NONE = Long.MAX_VALUE;

    /** A hold ends if its peer does not repeat it within this time. */
    static final Duration SILENCE_MAX = Duration.ofSeconds(30);

    private final BooleanSupplier hasRoom;
    private final LongSupplier nanos;
    private final Map<NodeId, Hold> holds = new HashMap<>(); // Guarded by this.

    private record Hold(long index, long heardNanos) {}

    /** @param hasRoom whether the disk allows a larger log; may block */
    LogHolds(BooleanSupplier hasRoom, LongSupplier nanos) {
        this.hasRoom = hasRoom;
        this.nanos = nanos;
    }

    /** The peer needs the entries from this index on. Does not block. */
    synchronized void hold(NodeId peer, long index) {
        holds.put(peer, new Hold(index, nanos.getAsLong()));
    }

    /** The log should not be trimmed beyond this index; {@link #NONE} if nothing is held. Asks the disk. */
    long keptFrom() {
        long least = least();
        return least == NONE || hasRoom.getAsBoolean() ? least : NONE;
    }

    private synchronized long least() {
        long now = nanos.getAsLong();
        holds.values().removeIf(hold -> now - hold.heardNanos > SILENCE_MAX.toNanos());
        return holds.values().stream().mapToLong(Hold::index).min().orElse(NONE);
    }
}
