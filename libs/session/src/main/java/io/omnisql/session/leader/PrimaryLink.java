package io.omnisql.session.leader;

import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Outbox;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.protocol.WrongGroup;
import io.omnisql.session.cluster.FailureCauses;
import io.omnisql.session.cluster.Primary;
import io.omnisql.session.cluster.ReadGrant;
import io.omnisql.session.cluster.ReadRequest;
import io.omnisql.session.grace.Claim;
import io.omnisql.session.memory.MemoryBudget;
import io.omnisql.session.plan.Guards;
import io.omnisql.session.request.Errors;
import io.omnisql.session.wire.Link;
import io.omnisql.session.wire.Stages;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * A session of this node's primary, for a client of this or another node. It speaks PostgreSQL's protocol with {@link Control} messages,
 * and lets an answer leave only when it depends on no undecided WAL and is not stale. Event loop only.
 */
final class PrimaryLink implements Link {
    private static final Logger LOG = Logger.getLogger(PrimaryLink.class);
    private static final SqlError BACKEND_ENDED = SqlError.withHint(
            SqlState.ADMIN_SHUTDOWN,
            "terminating connection: PostgreSQL has ended the backend of this session",
            "A commit that was running may have taken effect.");

    /** The messages that can contain a value: rows, the data of COPY, the result of a function, notices and errors. */
    private static final String WITH_VALUES = "DdVNE";

    private static final Duration DROP_WAIT_MAX = Duration.ofSeconds(2);

    /** A confirmation may take this long on a busy, healthy cluster. Giving it up costs the client its transaction. */
    private static final Duration CONFIRMATION_WAIT_MIN = Duration.ofSeconds(1);

    private final Context loop;
    private final PrimarySessions.Tenure tenure;
    private final Primary primary;
    private final FailureCauses causes;
    private final Link postgres;
    private final boolean isRelayed;
    private final Standing standing;
    private final ChoreVisit visit;
    private final StallWatch stall;
    private final ReplayableStatements replayable;
    private final BackendEnd backendEnd = new BackendEnd();
    private final Frames requests = new Frames();
    private final Frames answers = new Frames();
    private final Outbox toPostgres = new Outbox();
    private final Outbox toClient = new Outbox();
    private final CommitMark mark = new CommitMark(toPostgres);
    private final NotificationFlush flush = new NotificationFlush(toPostgres, toClient);
    private @Nullable Listener listener;

    /** The start of a request that waits for its admission. */
    private Control.@Nullable Start waiting;

    /** The client's request from its start until its ReadyForQuery has left. */
    private @Nullable Running running;
    /** Requests wait until this has completed. */
    private Future<?> admission = Future.succeededFuture();
    /** Answers wait until this has completed. */
    private Future<?> barrier = Future.succeededFuture();

    private int delayedBytes;
    private int processId;

    private State state = State.OPEN;
    private boolean isPaused;
    private boolean isWithinAnswer;

    /** Whether the open transaction may have seen transaction ids that no barrier has covered. A later request can show them. */
    private boolean hasUndecidedIds;

    private enum State {
        OPEN,
        /** The link is lost, and only reads the answer of a write that may commit. */
        CLOSING,
        CLOSED
    }

    private static final class Running {
        private final long startNanos = System.nanoTime();
        private final ShownData shown = new ShownData();
        private Duration timeout = Duration.ZERO;
        private boolean needsBarrier;
        private boolean needsMajority;
        private boolean needsLease;
        private boolean usesSlots;
        private boolean commitsAsynchronously;
        /** Whether its answers so far may contain undecided transaction ids. */
        private boolean showsIds;
        /** Whether it has an error that a later leader might not raise. No commit follows that would show this one to be current. */
        private boolean hasUnconfirmedError;

        private boolean mayCommit;
        private boolean isSurveyed;

        /** The type of its first CommandComplete or ErrorResponse; 0 before that. */
        private char firstOutcome;

        private boolean hasReachedPostgres;
        private @Nullable WatchedCommit watched;
        /** The status of its ReadyForQuery; 0 until that has arrived. */
        private char status;

        /** Whether its answers since the last call need the lease. The commit of a watched write shows its leader to be current. */
        boolean takeLeasedAnswers() {
            return shown.take() && needsLease && (watched == null || status == 0);
        }

        Duration confirmationWait() {
            return timeout.compareTo(CONFIRMATION_WAIT_MIN) > 0 ? timeout : CONFIRMATION_WAIT_MIN;
        }
    }

    PrimaryLink(Context loop, PrimarySessions.Tenure tenure, Link postgres, boolean isRelayed, ChoreVisit visit) {
        this.visit = visit;
        this.loop = loop;
        this.isRelayed = isRelayed;
        this.tenure = tenure;
        this.standing = new Standing(tenure);
        this.primary = tenure.primary();
        this.causes = tenure.replication().failureCauses();
        this.postgres = postgres;
        this.stall = new StallWatch(loop, primary, () -> lose(true));
        this.replayable = new ReplayableStatements(
                primary.hasTablespaces(), tenure.replication().allowsUnlogged());
        postgres.listen(new FromPostgres());
    }

    @Override
    public void listen(Listener next) {
        listener = next;
    }

    @Override
    public void write(Buffer bytes) {
        requests.add(bytes);
        forward();
    }

    @Override
    public boolean isFull() {
        return state != State.CLOSED && (!admission.isComplete() || standing.isFrozen() || postgres.isFull());
    }

    @Override
    public long heldBytes() {
        WatchedCommit watched = running == null ? null : running.watched;
        return postgres.heldBytes()
                + requests.unread()
                + answers.unread()
                + toClient.size()
                + delayedBytes
                + (watched == null ? 0 : watched.heldBytes());
    }

    @Override
    public void setPaused(boolean pause) {
        isPaused = pause;
        postgres.setPaused(isPaused || !barrier.isComplete());
    }

    @Override
    public void close() {
        if (state != State.CLOSED) {
            state = State.CLOSED;
            listener = null;
            stall.close();
            flush.close();
            closeBackend();
            if (running != null && running.commitsAsynchronously) {
                running.commitsAsynchronously = false;
                tenure.commits().abandon(processId, tenure::isCurrent);
            }
            standing.takeTransaction().run();
            tenure.links().remove(this);
        }
    }

    /** Its locks must stay until the log has its drop, or no other link can show them to be free. Without a majority nothing commits. */
    private void closeBackend() {
        CompletableFuture<Void> harmless = standing.leave();
        Runnable end = () -> {
            postgres.close();
            visit.end();
        };
        if (harmless.isDone()) {
            end.run();
        } else {
            postgres.setPaused(true);
            var _ = Stages.within(
                            loop, DROP_WAIT_MAX, Stages.onLoop(loop, harmless).map(true), false)
                    .onComplete(_ -> end.run());
        }
    }

    /** The term has ended. Any thread. */
    void termEnded() {
        loop.runOnContext(ignored -> lose(false));
    }

    /** The grace period is over. Any thread. */
    void graceEnded() {
        var _ = onLoop(() -> {
            if (standing.isReclaiming()) {
                lose(false);
            }
        });
    }

    /** Where its session stands in the term. Only the methods that say so may be called on any thread. */
    Standing standing() {
        return standing;
    }

    /** Lets a listener that is idle take its notifications. Any thread. */
    CompletableFuture<Void> flushNotifications(long index) {
        var done = new CompletableFuture<Void>();
        loop.runOnContext(_ -> {
            if (state == State.OPEN && standing.mayHear(index)) {
                flush.begin(index, done);
                toPostgres.flush(postgres::write);
            } else {
                done.complete(null);
            }
        });
        return done;
    }

    /** Sends the backend nothing more. Returns its process id if it runs a request that may commit by itself. Any thread. */
    CompletableFuture<OptionalInt> freeze() {
        return onLoop(standing::freeze)
                .thenApplyAsync(
                        _ -> state != State.CLOSED && running != null && running.mayCommit && running.hasReachedPostgres
                                ? OptionalInt.of(processId)
                                : OptionalInt.empty(),
                        this::execute);
    }

    /** Its request is about to be cancelled, which also ends an open block. The client must not see that. Any thread. */
    CompletableFuture<Void> mute() {
        return onLoop(standing::cancel);
    }

    /** The session must claim nothing. Any thread. */
    void forfeit() {
        var _ = onLoop(standing::drop);
    }

    /** Ends the session at the end of its term. Any thread. */
    CompletableFuture<Void> dismiss(boolean keepsLocks) {
        return onLoop(() -> {
            Control.Parting parting = standing.dismiss(running != null && running.firstOutcome == 'E');
            end(lost(false, keepsLocks ? parting : Control.Parting.NOTHING));
        });
    }

    private CompletableFuture<Void> onLoop(Runnable task) {
        return CompletableFuture.runAsync(task, this::execute);
    }

    private void execute(Runnable task) {
        loop.runOnContext(_ -> task.run());
    }

    private void forward() {
        boolean hasCopyData = false;
        while (takesRequests() && (waiting != null || requests.next())) {
            if (waiting != null || requests.type() == Control.TYPE) {
                control(waiting != null ? waiting : Control.decode(requests));
                continue;
            }
            hasCopyData |= requests.type() == 'd';
            try {
                pass(replayable.check(requests));
            } catch (SqlFailure refused) {
                admission = Promise.promise().future();
                loop.runOnContext(ignored -> end(BackendMessage.fatal(refused.error())));
            }
        }
        send();
        if (hasCopyData && admission.isComplete()) {
            admitAfter(Stages.onLoop(loop, primary.awaitCapacity()), false);
        }
    }

    /** A frozen link does not even commit a watched write. */
    private void send() {
        if (!standing.isFrozen()) {
            toPostgres.flush(postgres::write);
        }
    }

    private boolean takesRequests() {
        return state != State.CLOSED
                && !standing.isFrozen()
                && admission.isComplete()
                && !mark.isAsking()
                && !flush.isRunning();
    }

    private void control(Control message) {
        switch (message) {
            case Control.Start start -> {
                CompletionStage<Void> obstacle = standing.enterTransaction();
                waiting = obstacle == null ? null : start;
                if (obstacle == null) {
                    start(start);
                } else { // In a handover the end of the term closes the link.
                    admitAfter(Stages.onLoop(loop, obstacle), false);
                }
            }
            case Control.Surveyed(boolean listens) -> standing.surveyed(listens, running == null);
            case Control.Reclaim(Claim claim) -> continueIf(standing.reclaim(claim));
            case Control.Reclaimed() -> continueIf(standing.reclaimed());
            default -> throw new IllegalStateException("Unexpected message " + message);
        }
    }

    private void continueIf(boolean isAllowed) {
        if (!isAllowed) {
            admission = Promise.promise().future();
            loop.runOnContext(_ -> lose(false));
        }
    }

    private void pass(Frames request) {
        backendEnd.request(request);
        if (request.type() == 'X') {
            standing.terminated();
        }
        if (running != null) {
            running.hasReachedPostgres = true;
        } else {
            flush.request(request);
        }
        if (running != null && running.watched != null) {
            running.watched.request(request);
        } else {
            mark.request(request);
        }
    }

    private void start(Control.Start start) {
        Guards guards = start.guards();
        if (running == null) {
            running = new Running();
        }
        running.timeout = start.timeout();
        running.mayCommit |= guards.sequel() != Guards.Sequel.NOTHING;
        running.isSurveyed |= guards.sequel() == Guards.Sequel.SURVEY;
        running.needsBarrier |= guards.needsBarrier();
        running.needsMajority |= guards.needsMajority();
        running.usesSlots |= guards.usesSlots();
        hasUndecidedIds |= guards.showsIds();
        if (guards.commitsAsynchronously() && !running.commitsAsynchronously) {
            running.commitsAsynchronously = true;
            tenure.commits().begin();
        }
        Control.Watch watch = start.watch();
        if (watch != null && watch.kind() == Control.Watch.Kind.WRITE) {
            running.watched = new WatchedCommit(watch.id(), primary.version(), isRelayed, toPostgres, toClient);
        } else if (watch != null) {
            mark.begin(watch);
        }
        if (guards.needsMajority()) {
            stall.start(start.timeout());
        }
        if (guards.needsMajority() && !guards.mayBeStale()) {
            running.needsLease = true;
            primary.keepLease();
        }
        if (guards.usesSlots()) {
            Future<Void> prepared = Stages.onLoop(loop, tenure.replication().prepareSlots());
            admitAfter(
                    guards.needsConfirmation() ? prepared.compose(_ -> confirmation(start.timeout())) : prepared, true);
        } else if (guards.needsConfirmation()) {
            admitAfter(confirmation(start.timeout()), true);
        }
    }

    private Future<Void> confirmation(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        var read = new ReadRequest(ReadLevel.LINEARIZABLE, 0, Duration.ZERO, deadline);
        return Stages.onLoop(loop, tenure.replication().awaitRead(read)).compose(this::confirmed);
    }

    /** A node that was deposed meanwhile grants the read for its standby, and this session is not there. */
    private Future<Void> confirmed(ReadGrant grant) {
        boolean isConfirmed = grant instanceof ReadGrant.Local && tenure.isCurrent();
        return isConfirmed ? Future.succeededFuture() : Future.failedFuture("The leadership is not confirmed");
    }

    private void admitAfter(Future<?> condition, boolean failsByStall) {
        if (condition.succeeded()) {
            return;
        }
        admission = condition;
        var _ = condition.onComplete(result -> {
            if (result.failed()) {
                lose(failsByStall && tenure.isCurrent());
                return;
            }
            forward();
            if (listener != null && !isFull()) {
                listener.drained();
            }
        });
    }

    private void takeAnswer(Frames frame) {
        backendEnd.answer(frame);
        if (BackendMessage.isFatal(frame)) {
            standing.drop();
        }
        if ((running == null && flush.take(frame)) || mark.take(frame)) {
            return;
        }
        if (frame.type() == 'K') {
            processId = frame.bytes().getInt(Frames.HEADER_BYTES);
            visit.entered(processId);
            standing.opened(processId);
        }
        if (hasUndecidedIds && running != null && WITH_VALUES.indexOf(frame.type()) >= 0) {
            running.showsIds = true;
        }
        if (running != null) {
            running.shown.add(frame);
            if (running.firstOutcome == 0 && (frame.type() == 'C' || frame.type() == 'E')) {
                running.firstOutcome = frame.type();
            }
            running.hasUnconfirmedError |= running.needsMajority && mayDependOnData(frame);
        }
        if (BackendMessage.isFatal(frame) || running == null || running.status != 0) {
            frame.passTo(toClient);
        } else if (running.watched != null ? running.watched.answer(frame) : frame.type() == 'Z') {
            running.status = frame.firstByte();
        } else if (running.watched == null) {
            frame.passTo(toClient);
        }
    }

    /** Whether this is an error, and tells neither of a lack of resources (class 53), an intervention such as a cancel (57), nor a router's wrong guess. */
    private static boolean mayDependOnData(Frames frame) {
        if (frame.type() != 'E' || !frame.isFirst() || BackendMessage.isFatal(frame)) {
            return false;
        }
        String state = BackendMessage.sqlState(frame.bytes());
        return !state.matches("5[37]...") && !WrongGroup.matches(state, BackendMessage.field(frame.bytes(), 'M'));
    }

    /** Lets the answers leave that have been read so far, at once or after a confirmation or a barrier. */
    private void release() {
        if (state == State.CLOSING) {
            lose(false);
            return;
        }
        if (state == State.CLOSED || standing.isMuted() || !barrier.isComplete()) {
            return;
        }
        char status = running == null ? 0 : running.status;
        if (toClient.size() == 0 && status == 0) {
            if (backendEnd.isGone()) {
                lose(false);
            }
            return;
        }
        boolean isCut = !answers.isLast();
        // If the termination comes from a stop of PostgreSQL, the barrier fails, and the client stays connected.
        boolean needsBarrier =
                backendEnd.isTerminated() || (running != null && (running.needsBarrier || running.showsIds));
        boolean isDecided = !needsBarrier
                && tenure.commits().areDecided()
                && (running == null || !running.needsMajority || tenure.drops().areDecided())
                && primary.mayAnswer();
        Future<Void> confirmed = confirmAnswers(isDecided);
        if (isDecided && confirmed.succeeded()) {
            deliver(toClient, status, isCut);
            return;
        }
        if (running != null) {
            stall.start(running.timeout);
        }
        var held = new Outbox();
        held.add(toClient.take());
        delayedBytes = held.size();
        barrier = isDecided ? confirmed : confirmed.compose(_ -> Stages.onLoop(loop, startBarrier()));
        setPaused(isPaused);
        var _ = barrier.onFailure(cause -> failBarrier(cause, confirmed.failed() && tenure.isCurrent()))
                .onSuccess(decided -> {
                    setPaused(isPaused);
                    deliver(held, status, isCut);
                });
    }

    /** Completes when the answers so far are known not to be stale. The barrier that follows undecided ones proves that too. */
    private Future<Void> confirmAnswers(boolean areDecided) {
        if (running == null) {
            return Future.succeededFuture();
        }
        boolean needsLease = running.takeLeasedAnswers() && areDecided;
        if (running.hasUnconfirmedError) {
            running.hasUnconfirmedError = false;
            return confirmation(running.confirmationWait());
        }
        return needsLease && !primary.holdsLease()
                ? Stages.onLoop(loop, primary.awaitLease(running.confirmationWait()))
                : Future.succeededFuture();
    }

    private void failBarrier(Throwable cause, boolean isStalled) {
        if (cause.getCause() instanceof SqlFailure refused) {
            end(BackendMessage.fatal(refused.error()));
        } else {
            lose(isStalled);
        }
    }

    private CompletionStage<Void> startBarrier() {
        Supplier<CompletionStage<Void>> wait =
                running != null && running.showsIds ? primary::barrierWithIds : primary::barrier;
        return running != null && running.usesSlots
                ? tenure.replication()
                        .refuseLocalSlots(running.startNanos)
                        .thenCompose(_ -> tenure.replication().recordSlots())
                        .thenCompose(_ -> wait.get())
                : wait.get();
    }

    private void deliver(Outbox out, char status, boolean isCut) {
        if (standing.isMuted()) {
            return;
        }
        boolean awaitsSurvey = status == 'I' && Objects.requireNonNull(running).isSurveyed;
        if (status != 0) {

            long version = tenure.replication().catalogVersion();
            out.add(new Control.Applied(tenure.replication().appliedIndex(), version, true, awaitsSurvey).encode());
            out.add(BackendMessage.ready(status));
            if (Objects.requireNonNull(running).commitsAsynchronously) {
                tenure.commits().end();
            }
            hasUndecidedIds &= status != 'I' && !running.showsIds;
            running = null;
            stall.stop();
        }
        isWithinAnswer = isCut;
        delayedBytes = 0;
        Runnable leave = standing.answered(status, awaitsSurvey);
        if (listener != null) {
            listener.received(out.take()); // May begin the next transaction.
        }
        leave.run();
        release();
    }

    private void lose(boolean isStalled) {
        if (state == State.CLOSED) {
            return;
        }
        WatchedCommit watched = running == null ? null : running.watched;
        boolean isSuspected = mayHaveCrashedServer();
        if (watched != null && watched.awaitsAnswer() && !isSuspected && !isStalled && !backendEnd.isGone()) {
            state = State.CLOSING; // The session closes the link if that takes long.
            postgres.setPaused(false);
            return;
        }
        end(isSuspected ? BackendMessage.fatal(Errors.SUSPECTED) : lost(isStalled, Control.Parting.NOTHING));
    }

    private Buffer lost(boolean isStalled, Control.Parting parting) {
        WatchedCommit watched = running == null ? null : running.watched;
        boolean hadNoEffect = running == null
                || !running.hasReachedPostgres
                || mark.failure() != null
                || (watched != null && !watched.mayHaveCommitted());
        Buffer answer = watched == null ? Buffer.buffer(0) : watched.unloggedAnswer();
        return new Control.Lost(hadNoEffect, isStalled, parting, answer).encode();
    }

    private void end(Buffer lastMessage) {
        if (state == State.CLOSED) {
            return;
        }
        Listener last = Objects.requireNonNull(listener);
        close();
        if (!isWithinAnswer) {
            last.received(lastMessage);
        }
        last.closed();
    }

    /** PostgreSQL logs a crash before it stops its other processes, and so before a barrier fails or the term ends. */
    private boolean mayHaveCrashedServer() {
        if (running == null || !running.hasReachedPostgres || running.status != 0) {
            return false;
        }
        Duration runningTime = Duration.ofNanos(System.nanoTime() - running.startNanos);
        return causes.crashReport().suspects(processId, runningTime, backendEnd.hasVanished());
    }

    private final class FromPostgres implements Listener {
        @Override
        public void received(Buffer bytes) {
            if (state == State.CLOSED) {
                return;
            }
            boolean wasAsking = mark.isAsking() || flush.isRunning();
            answers.add(bytes);
            while (answers.next()) {
                takeAnswer(BackendErrors.explained(answers, processId, causes));
            }
            if (backendEnd.hasWarned() && mayHaveCrashedServer()) {
                lose(false); // The warning would make the client's node repeat the request.
            }
            SqlError failure = mark.failure();
            if (failure != null) {
                // PostgreSQL would answer the COMMIT with ROLLBACK, which a client that has seen no error takes for
                // success.
                LOG.warnf(
                        "A transaction is rolled back, because it could not log its id: sqlstate=%s",
                        failure.sqlState());
                lose(true); // As after a stall, the client's node makes no second attempt.
            } else if (wasAsking) {
                forward();
            }
            send();
            release();
            if (heldBytes() >= MemoryBudget.STEP_BYTES) {
                drained();
            }
        }

        @Override
        public void drained() {
            if (listener != null) {
                listener.drained();
            }
        }

        @Override
        public void closed() {
            if (state != State.CLOSED) {
                standing.drop();
            }
            if (backendEnd.closed(tenure.isCurrent(), answers.isLast())) {
                toClient.add(BackendMessage.fatal(BACKEND_ENDED));
            }
            release();
        }
    }
}
