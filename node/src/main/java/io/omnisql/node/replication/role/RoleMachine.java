package io.omnisql.node.replication.role;

import io.omnisql.node.replication.Activity;
import io.omnisql.node.replication.decided.LogEntry;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.decided.Timeline;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import io.omnisql.session.cluster.Term;
import java.io.IOException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Brings this node's PostgreSQL into the role that the log demands. Each {@link #step} compares the two and takes the next action.
 *
 * <p>A new leader decides an epoch, lets its standby replay to the end of the log, records the promotion, promotes, checks the new
 * timeline, streams its WAL, and admits clients after a barrier and the end of the former leader's lease. A deposed leader stops its
 * PostgreSQL at once and rejoins as a standby.
 *
 * <p>One thread calls {@link #step}; any thread may call the other methods.
 */
public final class RoleMachine {
    private static final Logger LOG = Logger.getLogger(RoleMachine.class);
    private static final long PAUSE_MIN_NANOS = Duration.ofMillis(250).toNanos();
    private static final int PAUSE_DOUBLINGS_MAX = 4;

    /** A PostgreSQL that has run for this long has overcome its earlier failures. */
    private static final long STABLE_NANOS = Duration.ofSeconds(30).toNanos();

    /** After this many failures in a row the node tries a snapshot, if the last one points to the standby's data. */
    private static final int STANDBY_FAILURES_MAX = 6;

    /** How long a former primary waits for the result of an election before it becomes a standby, and for a successor to take over. */
    private static final long ELECTION_NANOS = Duration.ofSeconds(3).toNanos();

    private static final long TRANSFER_RETRY_NANOS = Duration.ofMillis(100).toNanos();

    /** How long a planned handover waits for the rewinds of peers. An interrupted one costs a snapshot. */
    private static final long REWIND_NANOS_MAX = Duration.ofMinutes(5).toNanos();

    private static final String TRIMMED = "it needs entries that the other members have trimmed";

    private final Consensus log;
    private final Database database;
    private final RandomGenerator random;
    private final Consumer<Step> steps;
    private final Epochs epochs;
    private final FormerLease formerLease;
    private final Rejoin rejoin;
    private final Timelines timelines;
    private final AtomicReference<@Nullable NodeId> handOverTo = new AtomicReference<>();
    private volatile State state;
    private volatile @Nullable String failure;
    private volatile boolean yields;
    private int failures;
    private long failedNanos;
    private long withoutHandOverNanos;
    private boolean hasFailedAtData;
    private boolean hasReplacedFailingData;

    private sealed interface State {}

    /** PostgreSQL does not run, and does not start before {@code retryNanos}. A planned handover names a successor. */
    private record Stopped(
            long sinceNanos, long retryNanos, @Nullable NodeId successor) implements State {}

    /** PostgreSQL is a standby; clients may read at it if it is offered. */
    private record Following(boolean isOffered) implements State {}

    /** This node has its epoch, and the standby replays the rest of the log. */
    private record CatchingUp() implements State {}

    /** PostgreSQL starts as a primary or is being promoted. */
    private record Starting() implements State {}

    /** The primary's WAL goes into the log. Clients are admitted once the barrier is done and the term is decided. */
    private record Streaming(long epoch, Term term, CompletableFuture<Void> barrier, Admission admission)
            implements State {}

    private enum Admission {
        WAITING,
        PROPOSED,
        ADMITTED
    }

    /** Starts with a stopped PostgreSQL. {@code steps} is told of each step when it is done. */
    public RoleMachine(Consensus log, Database database, RandomGenerator random, Consumer<Step> steps, long nowNanos) {
        this.log = log;
        this.database = database;
        this.random = random;
        this.steps = steps;
        this.epochs = new Epochs(log, random);
        this.formerLease = new FormerLease(log);
        this.rejoin = new Rejoin(log, database, steps);
        this.timelines = new Timelines(log, database, rejoin);
        this.state = new Stopped(nowNanos, nowNanos, null);
        this.withoutHandOverNanos = nowNanos;
    }

    /** What PostgreSQL does now. */
    public Activity activity() {
        return switch (state) {
            case State _ when rejoin.isCopying() || database.needsReplacement() -> Activity.REJOINING;
            case Stopped _ ->
                database.copy().mayLead(log.progress().decided().point()) ? Activity.STARTING : Activity.REJOINING;
            case Following(boolean isOffered) -> isOffered ? Activity.STANDBY : Activity.STARTING;
            case CatchingUp _, Starting _ -> Activity.PROMOTING;
            case Streaming streaming ->
                streaming.admission == Admission.ADMITTED ? Activity.PRIMARY : Activity.PROMOTING;
        };
    }

    /** Whether this node's data allow it to run the primary now. */
    public boolean canLead() {
        return !rejoin.isCopying()
                && !database.needsReplacement()
                && database.copy().mayLead(log.progress().decided().point());
    }

    /** Why PostgreSQL last had to be stopped or could not start; null once it works again. */
    public @Nullable String failure() {
        return failure;
    }

    /** While set, this node does not begin to make its PostgreSQL the primary, because another member should lead. */
    public void yieldLeadership(boolean yields) {
        this.yields = yields;
    }

    /** Requests a planned handover. The request holds for as long as this node runs the primary. */
    public void handOver(NodeId to) {
        handOverTo.set(to);
    }

    /** Requests a planned restart of the primary on this node. A handover takes precedence. */
    public void restartPrimary() {
        handOverTo.compareAndSet(null, log.status().node());
    }

    /** Takes the next action, if one is due. It may block for as long as a rewind or a snapshot takes. */
    public void step(LongSupplier clock) {
        NodeId successor = handOverTo.updateAndGet(to -> activity() == Activity.PRIMARY ? to : null);
        withoutHandOverNanos = successor == null ? clock.getAsLong() : withoutHandOverNanos;
        try {
            // In this order: the entries are at least as recent as the status.
            Status status = log.status();
            WalProgress.Stage decided = log.progress().decided();
            formerLease.observe(status, decided, clock.getAsLong());
            if (state instanceof Stopped stopped) {
                start(stopped, status, decided, clock.getAsLong());
                return;
            }
            database.checkRunning();
            if (database.needsReplacement()) {
                stop(clock);
            } else if (state instanceof Following || state instanceof CatchingUp) {
                follow(status, decided, clock);
            } else if (isDeposed(status, decided.point())) {
                stop(clock);
                steps.accept(Step.DEPOSED);
            } else if (successor != null && status.isLeading() && mayShutDown(clock.getAsLong())) {
                handOver(successor, clock);
            } else if (Epochs.isCurrentLeader(status, decided) && epochs.holds(status, decided)) {
                lead(status, decided.point(), clock.getAsLong());
            }
        } catch (IOException e) {
            fail(e, clock);
        }
    }

    private void start(Stopped stopped, Status status, WalProgress.Stage decided, long now) throws IOException {
        if (now - stopped.retryNanos < 0) {
            return;
        }
        if (database.isRunning()) {
            database.kill(); // It is of an earlier run of the node, or an attempt to stop it has failed.
        }
        if (database.needsReplacement()) {
            // The record of the copy stays, because the data may turn out to be the last usable ones.
            boolean _ = rejoin.replaceBySnapshot(Discard.DAMAGED, "a check has found damage");
            return;
        }
        if (rejoin.undoUnfinishedPromotion()) {
            return;
        }
        Copy copy = database.copy();
        boolean leads = Epochs.isCurrentLeader(status, decided);
        if (rejoin.logNeedsSnapshot(status)) {
            boolean _ = rejoin.replaceBySnapshot(Discard.LOG_TRIMMED, TRIMMED);
        } else if (copy.equals(Copy.STANDBY)) {
            startStandby();
        } else if (copy.mayContinue(decided.point())
                && database.walEnd().position() < decided.point().end()) {
            rejoin.proceed(status); // The data have lost WAL that the log has; a standby gets it back.
        } else if (leads && copy.mayLead(decided.point())) {
            if (stopped.successor != null && now - stopped.sinceNanos < ELECTION_NANOS) {
                transferLeadership(stopped.successor, stopped.sinceNanos, now);
            } else if (!yields) {
                startPrimary(copy, status, decided);
            }
        } else if (!copy.mayContinue(decided.point())
                || isLedByOther(status)
                || now - stopped.sinceNanos >= ELECTION_NANOS) {
            rejoin.proceed(status);
        }
    }

    /** If a snapshot does not end a series of failures, their cause is another, so the series gets no second one. */
    private void startStandby() throws IOException {
        if (failures >= STANDBY_FAILURES_MAX
                && hasFailedAtData
                && !hasReplacedFailingData
                && rejoin.replaceBySnapshot(Discard.RECOVERY_FAILS, String.valueOf(failure))) {
            hasReplacedFailingData = true;
            return;
        }
        database.startStandby();
        state = new Following(false);
        steps.accept(Step.STANDBY_STARTED);
    }

    /**
     * Only a decided epoch proves where the log ends. Before it, data that have lost their last records could pass as complete, and their
     * recovery would write other WAL at decided positions.
     */
    private void startPrimary(Copy copy, Status status, WalProgress.Stage decided) throws IOException {
        if (!copy.mayContinue(decided.point())) {
            database.initialise();
            database.record(Copy.own(newId(), decided.point()));
        } else if (epochs.holds(status, decided)) {
            database.startPrimary();
            state = new Starting();
        }
    }

    private UUID newId() {
        return Timeline.newCreator(log.status().node(), random);
    }

    private void follow(Status status, WalProgress.Stage decided, LongSupplier clock) throws IOException {
        if (database.lacksWal()) {
            stop(clock);
            rejoin.giveUp(Discard.LOG_TRIMMED, "it needs WAL that this node's log no longer has");
        } else if (rejoin.logNeedsSnapshot(status)) {
            if (rejoin.replaceBySnapshot(Discard.LOG_TRIMMED, TRIMMED)) {
                stop(clock);
            }
        } else if (database.rejectsWal()) {
            // A restart is no remedy for rejected WAL: it could pass the position, and keep the changes of other WAL.
            if (rejoin.replaceBySnapshot(Discard.OTHER_HISTORY, "the standby rejects the decided WAL")) {
                stop(clock);
            }
        } else if (Epochs.isCurrentLeader(status, decided) && !yields && epochs.holds(status, decided)) {
            takeOver(decided.point());
        } else if (!state.equals(new Following(true))) {
            // After a restart the standby replays from an earlier position, and reads must not go back in time.
            boolean isOffered = database.replayed()
                            >= Math.max(1, log.progress().applied().point().end())
                    && database.offerStandby();
            state = new Following(isOffered);
            failure = isOffered ? null : failure;
        }
    }

    private void takeOver(LogPoint point) throws IOException {
        if (state instanceof Following) {
            state = new CatchingUp();
            database.withdrawStandby();
            steps.accept(Step.EPOCH_DECIDED);
        }
        if (database.replayed() >= point.end()) {
            steps.accept(Step.STANDBY_CAUGHT_UP);
            database.record(Copy.own(newId(), point));
            steps.accept(Step.PROMOTION_RECORDED);
            database.promote();
            state = new Starting();
        }
    }

    private static boolean isLedByOther(Status status) {
        return status.role() == Status.Role.LEARNER
                || (status.leader() != null && !status.node().equals(status.leader()));
    }

    /**
     * The log also shows a leader that came and went between two steps. A leader that has missed a change of members may learn of its
     * successors only by their demand for a snapshot. A leader that has only lost its majority is not deposed.
     */
    private boolean isDeposed(Status status, LogPoint point) {
        return isLedByOther(status)
                || rejoin.logNeedsSnapshot(status)
                || !database.copy().mayContinue(point)
                || (state instanceof Streaming streaming
                        && streaming.admission == Admission.ADMITTED
                        && !streaming.term.equals(point.term()));
    }

    private void lead(Status status, LogPoint point, long now) throws IOException {
        if (state instanceof Streaming streaming && streaming.epoch == point.epoch()) {
            open(streaming, status, point, now);
            return;
        }
        OptionalLong from = timelines.streamStart(status.promise(), point);
        if (from.isEmpty()) {
            return;
        }
        database.stream(status.promise(), point.epoch(), from.getAsLong());
        if (state instanceof Streaming before) {
            Admission admission = before.admission == Admission.ADMITTED ? Admission.ADMITTED : Admission.WAITING;
            state = new Streaming(point.epoch(), before.term, before.barrier, admission);
        } else {
            state = new Streaming(
                    point.epoch(), new Term(status.node(), random.nextLong()), database.barrier(), Admission.WAITING);
            steps.accept(Step.PROMOTED);
        }
    }

    /** After a crash recovery undecided commits are visible, so no client is admitted before the barrier. */
    private void open(Streaming streaming, Status status, LogPoint point, long now) throws IOException {
        if (streaming.barrier.isCompletedExceptionally()) {
            throw new IOException("The primary's first barrier failed", streaming.barrier.exceptionNow());
        }
        if (streaming.admission == Admission.WAITING
                && streaming.barrier.isDone()
                && hasSecondCopy(status, point)
                && formerLease.isOver(status, now)) {
            steps.accept(Step.TIMELINE_DECIDED);
            log.append(status.promise(), new LogEntry.Open(point.epoch(), streaming.term));
            state = new Streaming(streaming.epoch, streaming.term, streaming.barrier, Admission.PROPOSED);
        } else if (streaming.admission == Admission.PROPOSED && streaming.term.equals(point.term())) {
            database.admit(streaming.term);
            state = new Streaming(streaming.epoch, streaming.term, streaming.barrier, Admission.ADMITTED);
            failure = null;
            steps.accept(Step.TERM_OPENED);
        }
    }

    /** The data of initdb are not in the log. Until a second node has them, the loss of this one would lose acknowledged writes. */
    private boolean hasSecondCopy(Status status, LogPoint point) {
        return point.term() != null
                || point.timelines().stream().anyMatch(timeline -> !timeline.isCreatedAt(status.node()))
                || status.configuration().quorum().accept() == 1
                || log.successor(null).isPresent();
    }

    /** The preparation comes last, because its checkpoint must be recent. */
    private boolean mayShutDown(long now) {
        return (!database.servesRewind() || now - withoutHandOverNanos >= REWIND_NANOS_MAX)
                && database.prepareShutdown();
    }

    /** The primary's last WAL is decided before it leaves, so it can rejoin without a rewind. If it may not leave, it starts again. */
    private void handOver(NodeId successor, LongSupplier clock) throws IOException {
        boolean mayLeave = database.shutDown();
        stop(clock);
        if (mayLeave && !successor.equals(log.status().node())) {
            steps.accept(Step.HANDOVER_STOPPED);
            long now = clock.getAsLong();
            transferLeadership(successor, now, now);
        }
    }

    /** The request is repeated, because it may be lost or find the successor out of step with the log. */
    private void transferLeadership(NodeId successor, long sinceNanos, long now) {
        log.transferLeadership(successor);
        state = new Stopped(sinceNanos, now + TRANSFER_RETRY_NANOS, successor);
    }

    private void stop(LongSupplier clock) throws IOException {
        epochs.forget();
        long now = clock.getAsLong();
        state = new Stopped(now, now, null);
        database.kill();
    }

    private void fail(IOException cause, LongSupplier clock) {
        long now = clock.getAsLong();
        failures = now - failedNanos > STABLE_NANOS ? 1 : failures + 1;
        failedNanos = now;
        hasReplacedFailingData &= failures > 1;
        if (!String.valueOf(cause.getMessage()).equals(failure)) {
            LOG.warnf("Replication step failed, retrying: cause=%s", cause.getMessage());
        }
        failure = String.valueOf(cause.getMessage());

        epochs.forget();
        long retry = now + (PAUSE_MIN_NANOS << Math.min(failures - 1, PAUSE_DOUBLINGS_MAX));
        state = new Stopped(now, retry, null);
        hasFailedAtData = false;
        try {
            database.kill();
            hasFailedAtData = database.pointsToData(cause);
        } catch (IOException e) {
            LOG.warnf("PostgreSQL could not be stopped: cause=%s", e.getMessage());
        }
    }
}
