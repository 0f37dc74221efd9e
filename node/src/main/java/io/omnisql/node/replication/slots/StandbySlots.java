package io.omnisql.node.replication.slots;

import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.postgres.jdbc.JdbcSession;
import io.omnisql.postgres.jdbc.Queries;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.postgres.server.SlotFiles;
import io.omnisql.session.cluster.Term;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Keeps the anchor of a member's standby at the floor of the table. */
final class StandbySlots implements SlotRole {
    private static final Logger LOG = Logger.getLogger(StandbySlots.class);

    /** A working consumer soon passes a new anchor, which spares the standby a restart. */
    private static final Duration REPAIR_DELAY = Duration.ofSeconds(3);

    private static final Duration REPAIR_RETRY = Duration.ofSeconds(15);

    private final PostgresServer server;
    private final Anchor anchor;
    private final AnchorTransfer transfer;
    private final WalProgress progress;

    /** Null until the standby has caught up. */
    private volatile @Nullable Seen seen;

    /** The files that wait for a restart. */
    private volatile @Nullable List<String> fetched;

    private volatile boolean isUnread;
    private volatile boolean isClosed;

    // Only the thread that refreshes uses these.
    private LogPoint awaited;
    private int openedTimeline;

    // Only the thread that maintains the anchor uses these.
    private long repairNanos;
    private boolean mayHaveAnchor = true;

    private record Seen(SlotState state, long anchor, long applied) {}

    /** @param earliestRepairNanos the standby is not restarted before this time */
    StandbySlots(AnchorTransfer transfer, WalProgress progress, long earliestRepairNanos) {
        this.server = transfer.server();
        this.anchor = transfer.anchor();
        this.transfer = transfer;
        this.progress = progress;
        this.awaited = progress.decided().point();
        this.repairNanos = earliestRepairNanos;
    }

    @Override
    public SlotState state() {
        Seen last = seen;
        return last == null ? SlotState.EMPTY : last.state;
    }

    long anchorPosition() {
        Seen last = seen;
        return last == null ? 0 : last.anchor;
    }

    /** Whether the last attempt to read the table has failed. */
    boolean isUnread() {
        return isUnread;
    }

    AnchorReport.Coverage coverage() {
        Seen last = seen;
        if (last == null) {
            return AnchorReport.Coverage.UNKNOWN;
        }
        if (last.state.slots().isEmpty()) {
            return AnchorReport.Coverage.NO_SLOTS;
        }
        return last.state.isCoveredBy(last.anchor) ? AnchorReport.Coverage.COMPLETE : AnchorReport.Coverage.INCOMPLETE;
    }

    /** A primary writes the table before its term opens. If one has not, its successor restores no slots from it. */
    @Override
    public void refresh() throws IOException {
        long applied = progress.applied().point().end();
        if (applied >= awaited.end()) {
            openedTimeline = awaited.term() == null ? openedTimeline : awaited.timeline();
            awaited = progress.decided().point();
        } else if (seen == null) {
            return;
        }
        SlotState stored;
        try {
            stored = read(server.queries());
            isUnread = false;
        } catch (IOException e) {
            isUnread = true;
            throw e;
        }
        SlotState state = stored.timeline() < openedTimeline ? SlotState.EMPTY : stored;
        seen = new Seen(state, state.needsAnchors() ? anchor.position() : 0, applied);
    }

    /** The slots for which the primary keeps the catalog rows. It resets the origin after it has written the table, hence the order. */
    static SlotState read(Queries queries) throws IOException {
        long released = new FloorOrigin(queries).position();
        return new SlotTable(queries).read().from(released);
    }

    @Override
    public void maintainAnchor() throws IOException {
        Seen last = seen;
        if (last == null || fetched != null) {
            return;
        }
        if (!last.state.needsAnchors()) {
            // After a restart the standby may show a table from before its anchor.
            if (mayHaveAnchor && anchor.position() <= last.applied) {
                anchor.drop();
                mayHaveAnchor = false;
            }
            return;
        }
        mayHaveAnchor = true;
        Optional<Anchor.Positions> own = anchor.positions();
        if (own.isEmpty()) {
            anchor.create();
            delayRepair(REPAIR_DELAY);
        } else if (last.state.isCoveredBy(own.get().confirmed())) {
            boolean _ = anchor.advance(last.state.floor());
        } else if (System.nanoTime() - repairNanos >= 0) {
            repair(own.get(), last.state.timeline());
        }
    }

    private void delayRepair(Duration delay) {
        repairNanos += Math.max(0, System.nanoTime() + delay.toNanos() - repairNanos);
    }

    /** Only the leader that has written the table is asked. */
    private void repair(Anchor.Positions own, int timeline) throws IOException {
        LogPoint point = progress.decided().point();
        Term term = point.term();
        if (term == null || point.timeline() != timeline) {
            return;
        }
        try {
            List<String> paths = transfer.fetch(term.node(), own, point.timelines());
            try (JdbcSession session = Anchor.openForDecoding(server.queries(), Names.MAINTENANCE_DATABASE)) {
                session.execute("CHECKPOINT"); // Shortens the restart.
            }
            transfer.requireAt(own);
            fetched = isClosed || state().isCoveredBy(own.confirmed()) ? null : paths;
        } catch (IOException e) {
            LOG.warnf("This node cannot take over the replication slots yet, retrying: cause=%s", e.getMessage());
            delayRepair(REPAIR_RETRY);
        }
        if (fetched == null) {
            new SlotFiles(server.files()).discard();
        }
    }

    /** The staged files of the leader's anchor; empty unless they are complete. */
    Optional<List<String>> fetched() {
        return Optional.ofNullable(fetched);
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
