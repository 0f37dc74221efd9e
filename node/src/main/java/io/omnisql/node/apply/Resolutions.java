package io.omnisql.node.apply;

import io.omnisql.node.apply.Resolution.Decision;
import io.omnisql.node.replica.DurableLog;
import io.omnisql.omnipaxos.Entry;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The resolutions in the decided log from the applied index on. A resolution always has a later slot than its command, so the applier
 * looks here before it applies a command. Thread-safe.
 */
final class Resolutions {
    /** How much of the log is read at once. */
    private static final long READ_BYTES_MAX = 1L << 20;

    private static final long NOTHING_REPORTED = -1;

    private final DurableLog log;
    private final TreeMap<Long, Resolution> byPlace = new TreeMap<>();
    private final TreeSet<Long> stopSigns = new TreeSet<>();
    private long reportedFrom = NOTHING_REPORTED;
    private boolean isComplete;

    Resolutions(DurableLog log) {
        this.log = log;
    }

    /** Records decided entries, in log order and without gaps. Called within a step of the protocol. */
    synchronized void decided(long from, List<Entry> entries) {
        if (reportedFrom == NOTHING_REPORTED) {
            reportedFrom = from;
        }
        note(from, entries);
    }

    /**
     * Reads the resolutions that were decided before the restart, once. Must be called before any lookup. Blocks on the disk. The
     * applier's thread only.
     *
     * @param position the applied index; the log contains all entries from here on
     */
    void complete(long position) throws IOException {
        long until;
        synchronized (this) {
            if (isComplete) {
                return;
            }
            until = reportedFrom;
        }
        long next = position;
        while (next < until) {
            List<Entry> entries = log.read(next, until, READ_BYTES_MAX);
            if (entries.isEmpty()) {
                throw new IOException("The log has no slot " + next + ", which was decided before the restart");
            }
            note(next, entries);
            next += entries.size();
        }
        synchronized (this) {
            isComplete = true;
        }
    }

    private synchronized void note(long from, List<Entry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            switch (entries.get(i)) {
                case Entry.Command(byte[] bytes) -> {
                    Resolution resolution = Resolution.of(bytes);
                    if (resolution != null) {
                        byPlace.put(from + i, resolution);
                    }
                }
                case Entry.StopSign stopSign -> stopSigns.add(from + i);
            }
        }
    }

    /**
     * The log's decision about a slot that is not applied yet: true if it is cancelled, false if it takes effect, null if there is no
     * decision yet.
     */
    synchronized @Nullable Boolean cancels(long slot) {
        for (Map.Entry<Long, Resolution> place : byPlace.tailMap(slot, false).entrySet()) {
            Resolution resolution = place.getValue();
            boolean haveMembersChanged = !stopSigns.subSet(slot, place.getKey()).isEmpty();
            boolean isVoid = resolution.decision() == Decision.CANCEL && haveMembersChanged;
            if (resolution.slot() == slot && !isVoid) {
                return resolution.decision() != Decision.CONTINUE;
            }
        }
        return null;
    }

    /** The first of these slots that the log cancels, or {@code until}. */
    synchronized long firstCancelled(long from, long until) {
        if (byPlace.isEmpty()) {
            return until;
        }
        long slot = from;
        while (slot < until && !Boolean.TRUE.equals(cancels(slot))) {
            slot++;
        }
        return slot;
    }

    /** Removes everything before the applied index. */
    synchronized void applied(long position) {
        byPlace.headMap(position).clear();
        stopSigns.headSet(position).clear();
    }
}
