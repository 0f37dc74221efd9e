package io.omnisql.node.cluster.membership;

import io.omnisql.base.concurrent.Periodic;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Measures how far this node is behind. A learner knows only the entries that it has, so it asks the members regularly. */
public final class Progress {
    private static final Duration PERIOD = Duration.ofMillis(500);
    private static final Duration FRESH = Duration.ofSeconds(5);

    private final StatusWatch watch;
    private final PeerCalls peers;
    private final LongSupplier appliedIndex;
    private final BooleanSupplier hasDatabase;
    private final LagTracker lagTracker = new LagTracker();
    private volatile long reportedIndex;
    private volatile long reportedNanos;
    private volatile boolean hasReport;
    private volatile boolean wasCaughtUp;

    /** Does nothing before {@link #start}. {@code hasDatabase} says whether this node has usable data. */
    public Progress(StatusWatch watch, PeerCalls peers, LongSupplier appliedIndex, BooleanSupplier hasDatabase) {
        this.watch = watch;
        this.peers = peers;
        this.appliedIndex = appliedIndex;
        this.hasDatabase = hasDatabase;
    }

    /** Measures from now on, until {@code periodic} is closed. The replica must run. */
    public void start(Periodic periodic) {
        periodic.start("progress", PERIOD, () -> {
            if (isLearner()) {
                watch.current().configuration().replicas().forEach(this::ask);
            }
            boolean _ = wasCaughtUp(); // Updates the stored result for later calls.
        });
    }

    private boolean isLearner() {
        return watch.current().role() == Status.Role.LEARNER;
    }

    private void ask(NodeId member) {
        var _ = peers.call(member, PeerCalls.Kind.PROGRESS, new byte[0], FRESH).thenAccept(answer -> {
            reportedIndex = Math.max(reportedIndex, ByteBuffer.wrap(answer).getLong());
            reportedNanos = System.nanoTime();
            hasReport = true;
        });
    }

    /** Answers a peer that asks for this node's decided index, or for its time. */
    public byte[] answer() {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(watch.current().decidedIndex())
                .putLong(System.currentTimeMillis())
                .array();
    }

    /** The peer's clock in its {@link #answer}. */
    public static Instant timeIn(byte[] answer) {
        return Instant.ofEpochMilli(ByteBuffer.wrap(answer).getLong(Long.BYTES));
    }

    /** Number of entries that this node or a member knows to be decided and that this node has not executed. */
    public long lagEntries() {
        // Read first: the known index may grow meanwhile, which must not hide a lag.
        long applied = appliedIndex.getAsLong();
        return Math.max(0, knownIndex() - applied);
    }

    private long knownIndex() {
        return Math.max(watch.current().decidedIndex(), reportedIndex);
    }

    /** Whether this node has usable data, has applied nearly all decided entries and keeps up. */
    public boolean isCaughtUp() {
        return (!isLearner() || hasRecentReport())
                && hasDatabase.getAsBoolean()
                && lagTracker.isCaughtUp(knownIndex(), appliedIndex.getAsLong(), System.nanoTime());
    }

    /** Whether a member has answered this learner within the last five seconds. */
    public boolean hasRecentReport() {
        return hasReport && System.nanoTime() - reportedNanos < FRESH.toNanos();
    }

    /** Like {@link #isCaughtUp}, but a learner keeps the last result while no member answers. */
    public boolean wasCaughtUp() {
        boolean caughtUp = isCaughtUp();
        if (caughtUp || hasRecentReport()) {
            wasCaughtUp = caughtUp;
        }
        return wasCaughtUp;
    }

    /** The progress that this node reports before it may get a vote. */
    public DiscoveryMessage.Learning learning() {
        return new DiscoveryMessage.Learning(
                isLearner(), isCaughtUp(), lagEntries(), watch.current().acceptedIndex());
    }
}
