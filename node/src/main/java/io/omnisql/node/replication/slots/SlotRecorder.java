package io.omnisql.node.replication.slots;

import io.omnisql.postgres.jdbc.Queries;
import java.io.IOException;
import java.time.Duration;
import org.jboss.logging.Logger;

/**
 * Puts the slots of one run of the primary into the WAL, and so decides how far its anchor may advance. In the WAL a new floor must precede
 * the removal of the catalog rows that the old one needed. The floor goes into the table, or into the {@link FloorOrigin} if PostgreSQL
 * refuses that write. One thread at a time changes it.
 */
final class SlotRecorder {
    private static final Logger LOG = Logger.getLogger(SlotRecorder.class);

    private final SlotTable table;
    private final FloorOrigin origin;
    private final int timeline;
    private final Duration holdMax;
    private volatile SlotState stored = SlotState.EMPTY;
    private volatile long floor;
    private volatile boolean isFailing;
    private long failedNanos;
    private boolean isOriginReset;

    /** @param holdMax how long a failing write holds the anchors back. When they advance, a failover loses the slots */
    SlotRecorder(Queries queries, int timeline, Duration holdMax) {
        this.table = new SlotTable(queries);
        this.origin = new FloorOrigin(queries);
        this.timeline = timeline;
        this.holdMax = holdMax;
    }

    /** Reads the table as the last primary has left it. */
    SlotState read() throws IOException {
        SlotState found = table.read();
        stored = found;
        floor = found.floor();
        return found;
    }

    /** The position to which the anchor may advance; 0 if no recorded slot needs it. */
    long floor() {
        return floor;
    }

    /** Whether the last call of {@link #store} has left the table outdated. */
    boolean isFailing() {
        return isFailing;
    }

    /** Whether the table lacks one of these slots. */
    boolean lacksSlotOf(SlotState state) {
        return !stored.definitions().containsAll(state.definitions());
    }

    /** Records as much of this state as PostgreSQL allows. The caller repeats that while it {@link #isFailing}. */
    void store(SlotState next) {
        try {
            write(next);
        } catch (IOException e) {
            if (!isFailing) {
                LOG.warnf(
                        "The table of replication slots cannot be written, retrying. Meanwhile a failover can lose the slots: cause=%s",
                        e.getMessage());
                failedNanos = System.nanoTime();
                isFailing = true;
            }
            release(next);
        }
    }

    private void write(SlotState next) throws IOException {
        if (next.needsAnchors() || !next.equals(table.read())) {
            table.write(next);
        }
        isOriginReset &= !isFailing && next.needsAnchors() == stored.needsAnchors();
        stored = next;
        floor = next.floor();
        if (isFailing) {
            LOG.info("The table of replication slots is up to date again");
            isFailing = false;
        }
        if (!isOriginReset) {
            resetOrigin();
        }
    }

    private void resetOrigin() {
        try {
            origin.reset(stored.needsAnchors());
            isOriginReset = true;
        } catch (IOException e) {
            LOG.warnf("The replication origin of the slots stays as it is for now: cause=%s", e.getMessage());
        }
    }

    /** A slot that is gone releases its WAL and catalog rows at once. A short failure does not cost the others their protection. */
    private void release(SlotState next) {
        boolean isDue = next.slots().isEmpty()
                || !next.definitions().containsAll(stored.definitions())
                || System.nanoTime() - failedNanos >= holdMax.toNanos();
        // Members keep no anchors for the table of an earlier timeline, and the next primary restores nothing from it.
        boolean bindsMembers = stored.needsAnchors() && stored.timeline() == timeline;
        try {
            if (isDue && next.floor() != floor && (!bindsMembers || origin.advance(next.floor()))) {
                floor = next.floor();
            }
        } catch (IOException e) {
            LOG.debugf("The anchor slots stay where they are for now: cause=%s", e.getMessage());
        }
    }
}
