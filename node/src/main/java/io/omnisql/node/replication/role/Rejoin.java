package io.omnisql.node.replication.role;

import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.decided.Timeline;
import io.omnisql.node.replication.wal.WalEnd;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import io.omnisql.session.cluster.Term;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Makes the data of a stopped PostgreSQL fit for a standby: directly, by a rewind, or by a snapshot. */
final class Rejoin {
    /** A source that stays unreachable must not keep the node from a snapshot, which any member can provide. */
    private static final int REFUSED_REWINDS_MAX = 4;

    private final Consensus log;
    private final Database database;
    private final Consumer<Step> steps;
    private volatile boolean isCopying;

    /** The last installed snapshot covers at least this many entries. The protocol's status shows that a moment later. */
    private long installedIndex;

    private @Nullable Term rewindSource;
    private int refusedRewinds;

    Rejoin(Consensus log, Database database, Consumer<Step> steps) {
        this.log = log;
        this.database = database;
        this.steps = steps;
    }

    /** Whether a rewind or a snapshot is in progress. Any thread. */
    boolean isCopying() {
        return isCopying;
    }

    /**
     * Whether the peers have trimmed entries that the protocol lacks. Only its own index tells: after a restart it may know less than
     * PostgreSQL has applied, because it stores the decided index lazily.
     */
    boolean logNeedsSnapshot(Status status) {
        return log.snapshotRequired() > Math.max(status.decidedIndex(), installedIndex);
    }

    /** Takes the next step, or none if the log must decide more first. */
    void proceed(Status status) throws IOException {
        Copy copy = database.copy();
        LogPoint point = log.progress().durable().point();
        switch (copy.kind()) {
            case MISSING, AWAITED -> {
                if (!point.timelines().isEmpty()) {
                    boolean _ = installSnapshot(() -> {});
                }
            }
            case FOREIGN -> {
                switch (point.covers(database.walEnd())) {
                    case DECIDED -> followIfContinued(point);
                    case DIVERGED -> giveUp(Discard.UNDECIDED_WAL, "its source was deposed before its end was decided");
                    case PENDING -> {}
                }
            }
            case OWN -> rejoinAsFormerPrimary(copy, point, status);
            case STANDBY -> {}
        }
    }

    /** The log begins later than the data of a major upgrade if its first primary has crashed before it streamed. */
    private void followIfContinued(LogPoint point) throws IOException {
        if (database.walEnd().position() < point.timelines().getFirst().start()) {
            giveUp(Discard.LOG_TRIMMED, "it needs WAL from before the start of the log");
        } else {
            becomeStandby(point);
        }
    }

    private void rejoinAsFormerPrimary(Copy copy, LogPoint point, Status status) throws IOException {
        if (!copy.isComparableWith(point)) {
            // Another promotion may have chosen the same timeline id, and pg_rewind could not tell the two apart.
            // Right after a restart the log may not have reached the promotion yet.
            if (point.end() > Objects.requireNonNull(copy.promotedAt()).position()) {
                giveUp(Discard.UNDECIDED_WAL, "its timeline was never decided");
            }
            return;
        }
        switch (point.covers(database.walEnd())) {
            case DECIDED -> rejoinWithDecidedWal(point, status);
            case DIVERGED -> rewind(status);
            case PENDING -> {}
        }
    }

    /**
     * Without a checkpoint since the promotion the data need a crash recovery. That writes WAL, so a rewind must follow, which waits for
     * the next timeline. Data that have lost decided WAL become a standby anyway: their recovery would write other WAL at decided
     * positions, and pg_rewind would not notice.
     */
    private void rejoinWithDecidedWal(LogPoint point, Status status) throws IOException {
        WalEnd own = database.walEnd();
        Optional<Timeline> next = point.after(own.timeline());
        boolean hasLostWal = own.position() < next.map(Timeline::start).orElse(point.end());
        if (hasLostWal || !database.lacksCheckpointSincePromotion()) {
            database.eraseAfterWalEnd();
            becomeStandby(point);
            steps.accept(Step.REJOINED_DIRECTLY);
        } else if (next.isPresent()) {
            rewind(status);
        }
    }

    /**
     * A rewind keeps the files of the former timeline, and a snapshot may bring such files from its source. They are erased first: from
     * then on only decided WAL arrives, and after a restart the log may not know yet where their timeline ends.
     */
    private void becomeStandby(LogPoint point) throws IOException {
        database.eraseBeyond(point.timelineEnds());
        database.record(Copy.STANDBY);
    }

    /**
     * Only the primary is a safe source. Data that it has not touched are given up only when a snapshot is here. On a nearly full disk a
     * rewind would destroy them, and take the last space of the log.
     */
    private void rewind(Status status) throws IOException {
        Term term = log.progress().decided().point().term();
        if (!database.canRewind()) {
            giveUp(Discard.UNDECIDED_WAL, "it needs a rewind, and pg_rewind is not installed");
        } else if (term != null && isOfOtherLeader(term, status) && database.hasSpaceToRejoin()) {
            if (!term.equals(rewindSource)) {
                rewindSource = term;
                refusedRewinds = 0;
            }
            if (refusedRewinds < REFUSED_REWINDS_MAX
                    || !replaceBySnapshot(Discard.REWIND_FAILED, "the primary serves no rewind")) {
                rewindFrom(term.node());
            }
        }
    }

    /** A rewind that ends halfway leaves useless data, so they count as missing meanwhile. */
    private void rewindFrom(NodeId primary) throws IOException {
        Copy before = database.copy();
        database.record(Copy.MISSING);
        steps.accept(Step.REWIND_RECORDED);
        isCopying = true;
        try {
            database.rewind(primary);
        } catch (Database.RewindNotBegun e) {
            refusedRewinds++;
            database.record(before);
            throw e;
        } catch (IOException e) {
            Discard.REWIND_FAILED.log(String.valueOf(e.getMessage()));
            throw e;
        } finally {
            isCopying = false;
        }
        database.record(Copy.FOREIGN);
        steps.accept(Step.REWOUND);
    }

    /** A learner knows the leader only from the log. */
    private static boolean isOfOtherLeader(Term term, Status status) {
        return !term.node().equals(status.node())
                && (status.role() == Status.Role.LEARNER || term.node().equals(status.leader()));
    }

    /** Returns whether the data were a standby's after all: a crash has ended their promotion before it wrote a record. */
    boolean undoUnfinishedPromotion() throws IOException {
        WalEnd promotedAt = database.copy().promotedAt();
        if (promotedAt == null
                || promotedAt.timeline() == 0
                || database.walEnd().position() > promotedAt.position()) {
            return false;
        }
        database.undoPromotion(promotedAt.timeline());
        database.record(Copy.STANDBY);
        return true;
    }

    /** Declares the data useless. They stay on disk. */
    void giveUp(Discard reason, String cause) throws IOException {
        reason.log(cause);
        database.record(Copy.MISSING);
    }

    /**
     * Returns false if no peer has provided a snapshot. A standby keeps running until one is here. The log skips entries only after the
     * data that replace them are durable.
     */
    boolean replaceBySnapshot(Discard reason, String cause) throws IOException {
        Copy.Kind kind = database.copy().kind();
        return installSnapshot(() -> {
            if (kind != Copy.Kind.MISSING && kind != Copy.Kind.AWAITED) {
                reason.log(cause);
            }
        });
    }

    private boolean installSnapshot(Runnable beforeReplacement) throws IOException {
        isCopying = true;
        try {
            long minimumIndex = Math.max(
                    log.snapshotRequired(), log.progress().applied().point().slot());
            if (!database.fetchSnapshot(minimumIndex)) {
                return false;
            }
            steps.accept(Step.SNAPSHOT_FETCHED);
            beforeReplacement.run();
            database.kill();
            database.record(Copy.MISSING);
            database.replaceData();
            database.record(Copy.FOREIGN);
            database.skipToSnapshot();
            installedIndex = minimumIndex;
            steps.accept(Step.SNAPSHOT_INSTALLED);
            return true;
        } finally {
            isCopying = false;
        }
    }
}
