package io.omnisql.node.session;

import io.omnisql.node.replication.Replication;
import io.omnisql.node.replication.WatchedWrite;
import io.omnisql.node.replication.reads.ReadGrant;
import io.omnisql.node.session.RequestListener.ReadPlace;
import io.omnisql.node.session.RequestListener.WriteOutcome;
import io.omnisql.node.session.backend.BlockJournal;
import io.omnisql.node.session.backend.KeyedWrite;
import io.omnisql.node.session.backend.RequestContent;
import io.omnisql.node.session.backend.Script;
import io.omnisql.node.session.backend.Server;
import io.omnisql.node.session.backend.SessionState;
import io.omnisql.node.session.backend.SettingsProbe;
import io.omnisql.node.session.backend.Target;
import io.omnisql.node.session.backend.Target.Loss;
import io.omnisql.node.session.leader.BackendErrors;
import io.omnisql.node.session.leader.Control;
import io.omnisql.node.session.leader.Control.Watch;
import io.omnisql.node.session.routing.BlockEnd;
import io.omnisql.node.session.routing.Cleanups;
import io.omnisql.node.session.routing.Effects;
import io.omnisql.node.session.routing.FixedAnswer;
import io.omnisql.node.session.routing.Request;
import io.omnisql.node.session.routing.RequestRouter;
import io.omnisql.node.session.routing.Route;
import io.omnisql.node.session.routing.Route.Delivery;
import io.omnisql.node.session.routing.Route.Freshness;
import io.omnisql.node.session.routing.Site;
import io.omnisql.node.session.wire.Stages;
import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Outbox;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.sql.Footprint;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.postgres.sql.Statement.Trait;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes one request from its arrival to its answer. Each attempt gets its target from the {@link Preparation} and runs as an {@link
 * Exchange}. After a lost attempt, the {@link RequestRecovery} says whether another one is safe. Event loop only.
 */
final class Execution {
    private sealed interface Step {}

    /** The request has no target yet. */
    private record Preparing() implements Step {}

    /** The node runs statements of its own, or the client's within a keyed write at this target. */
    private record Calling(@Nullable Target keyed) implements Step {}

    /** The node prepares a statement that the request uses, which may wait for a lock. */
    private record Defining(Target target) implements Step {}

    /** The node runs the earlier requests of the block again. */
    private record Replaying(BlockReplay replay) implements Step {}

    /** The request runs. It takes its next part when {@code admission} has completed. */
    private record Running(Exchange exchange, Route.Run route, Future<?> admission) implements Step {}

    private record Ended() implements Step {}

    private static final long NO_TIMER = -1;
    private static final Step PREPARING = new Preparing();
    private static final Transaction FAILED = new Transaction.Lost('E');
    private static final Set<Kind> WITHIN_TRANSACTION = Set.of(Kind.BEGIN, Kind.SET, Kind.READ, Kind.WRITE);

    private final Session session;
    private final SessionState state;
    private final ClientOutput output;
    private final BlockJournal journal;
    private final Replication replication;
    private final Request request;
    private final long requestBytes;
    private final Effects effects;
    private final RequestRecovery recovery;
    private final Preparation preparation;
    private long arrivalNanos = System.nanoTime();
    private @Nullable LoginSignal signal;
    private Step step = PREPARING;
    private Transaction transaction;
    private Future<?> cancelling = Future.succeededFuture();
    private SqlError cancellation = Errors.CANCELED;
    private long statementTimer = NO_TIMER;
    private boolean isCancelled;
    private boolean usesKey;

    Execution(Session session, Request request, Transaction transaction) {
        this.session = session;
        this.state = session.state();
        this.output = session.output();
        this.journal = session.journal();
        this.replication = session.shared().replication();
        this.request = request;
        this.requestBytes = request.heapBytes();
        this.transaction = transaction;
        this.effects = new Effects(isInBlock(), request.executed());
        this.recovery = new RequestRecovery(session, request, effects);
        this.preparation = new Preparation(session, request, recovery);
    }

    // ---- before the request runs

    /** Starts an attempt, at first and whenever an attempt has ended without an answer. */
    void dispatch() {
        if (step instanceof Ended) {
            return;
        }
        step = PREPARING;
        preparation.stop();
        if (transaction instanceof Transaction.Block block && block.target().loss() != null) {
            transaction = new Transaction.Lost(block.status());
            state.rollBack();
            if (block.status() == 'T' && startReplay()) {
                return;
            }
        }
        if (!state.statements().admit(request)) {
            reject(Errors.TOO_MANY_STATEMENTS);
        } else if (needsNoServer()) {
            answerWithoutServer();
        } else if (isCancelled) {
            cancelled();
        } else if (transaction instanceof Transaction.Lost && !BlockEnd.comesFirst(request, Kind.ROLLBACK)) {
            failInLostBlock();
        } else if (transaction instanceof Transaction.Lost(char status) && status == 'T' && effects.has(Trait.CHAIN)) {
            endSession(Errors.ROLLED_BACK); // Only the lost server knew the modes that the next block must have.
        } else {
            Target block = transaction instanceof Transaction.Block open ? open.target() : null;
            var _ = preparation.start(block).onSuccess(this::prepared);
            if (preparation.waitsForCluster() || recovery.mayHaveRun()) {
                startStatementTimer();
            }
        }
    }

    /** PostgreSQL counts neither the wait for a backend nor an earlier attempt. Within a block, only it knows the limit. */
    private void startStatementTimer() {
        if (statementTimer != NO_TIMER
                || step instanceof Ended
                || isInBlock()
                || request.executed().size() != 1
                || !(effects.has(Kind.READ) || effects.has(Kind.WRITE))
                || state.statementTimeout().isZero()) {
            return;
        }
        Duration left = state.statementTimeout().minusNanos(System.nanoTime() - arrivalNanos);
        statementTimer = Stages.schedule(
                session.loop(),
                left,
                () -> session.handle(() -> {
                    cancellation = Errors.STATEMENT_TIMEOUT;
                    cancel();
                }));
    }

    /** Returns false if the block must stay rolled back. */
    private boolean startReplay() {
        ClientSettings inBlock = journal.settings();
        if (inBlock == null
                || isCancelled
                || BlockEnd.comesFirst(request, Kind.ROLLBACK)
                || recovery.mayQueryHaveWritten() // After the end of the block.
                || journal.needsPortal(request)
                || !(preparation.route(request, Site.LEADER) instanceof Route.Run run
                        && run.settings().replays())) {
            return false;
        }
        var replay =
                new BlockReplay(session, inBlock, recovery.mayHaveRun() ? request.executed() : List.of(), arrivalNanos);
        await(
                new Replaying(replay),
                replay.run(inBlock.strongerOf(run.settings()).timeout()),
                replayed -> {
                    session.shared().listener().get().replayed(replayed.result() instanceof BlockReplay.Continued);
                    if (replay.excludesForeignWrites()) {
                        recovery.excludeForeignWrites();
                    }
                    switch (replayed.result()) {
                        case BlockReplay.Continued(Target target) -> transaction = new Transaction.Block(target, 'T');
                        case BlockReplay.Abandoned() -> journal.clear();
                        case BlockReplay.Fatal(SqlError error) -> session.end(error);
                    }
                    preparation.restartTimeout();
                    dispatch();
                });
        return true;
    }

    /**
     * PostgreSQL answers the COMMIT of a failed block with ROLLBACK, which drivers take for success. The earlier error may have gone to
     * a request whose answer the driver has discarded, so a COMMIT always fails.
     */
    private void failInLostBlock() {
        boolean commits = BlockEnd.comesFirst(request, Kind.COMMIT);
        boolean isExplained = transaction.status() == 'E' && !commits && !effects.has(Kind.SUBTRANSACTION);
        fail(isExplained ? Errors.IN_FAILED_BLOCK : recovery.errorFor(Errors.ROLLED_BACK), !commits, isReadyDue());
    }

    private void cancelled() {
        if (transaction instanceof Transaction.Lost && BlockEnd.comesFirst(request, Kind.COMMIT)) {
            fail(recovery.errorFor(cancellation), false, isReadyDue());
        } else {
            giveUp(cancellation);
        }
    }

    private boolean needsNoServer() {
        return switch (transaction) {
            case Transaction.Lost _ -> Cleanups.suitsLostBlock(request, state.statements());
            case Transaction.None _ -> !state.hasLastBackend() && Cleanups.onlyFrees(request, state.statements());
            case Transaction.Block _ -> false;
        };
    }

    private void answerWithoutServer() {
        state.answeredWithoutTarget(request);
        output.add(FixedAnswer.to(request));
        if (!effects.endsInBlock()) {
            output.revertReports();
        }
        end(effects.endsInBlock() ? transaction : Transaction.NONE, isReadyDue(), null);
    }

    private void prepared(Preparation.Result result) {
        switch (result) {
            case Preparation.Ready(Route.Run run, Target target) -> run(run, target);
            case Preparation.Retry() -> dispatch();
            case Preparation.Invalid(SqlError error) -> reject(error);
            case Preparation.Refused(SqlError error) -> giveUp(error);
            case Preparation.Unavailable(ClientSettings settings, SqlError error) -> {
                reportRead(settings, ReadPlace.REFUSED);
                giveUp(error);
            }
            case Preparation.Fatal(SqlError error) -> session.end(error);
        }
    }

    private void run(Route.Run run, Target target) {
        recovery.attemptBegins(System.nanoTime());
        if (isCancelled || target.loss() != null) {
            dispatch();
        } else if (transaction instanceof Transaction.Lost) {
            // The request's ROLLBACK needs a block, for example for AND CHAIN.
            journal.clear();
            call(target.call(new Script().add("BEGIN").fail().end(), 1, Preparation.callLimit(run)), failed -> {
                output.revertReports();
                transaction = failed.succeeded() ? new Transaction.Block(target, 'E') : transaction;
                dispatch();
            });
        } else if (state.hasRefusedStatements() && transaction.status() != 'E') {
            define(run, new RefusedStatements(state, request, target));
        } else {
            deliver(run, target);
        }
    }

    private void define(Route.Run run, RefusedStatements refused) {
        Target target = refused.target();
        Future<Optional<SqlError>> defined = refused.prepareNext(run, isInBlock());
        if (defined == null) {
            deliver(run, target);
            return;
        }
        await(
                new Defining(target),
                defined,
                refusal -> call(cancelling, _ -> {
                    SqlError error = refusal.succeeded() ? refusal.result().orElse(null) : null;
                    if (isCancelled || target.loss() != null) {
                        dispatch();
                    } else if (error != null) {
                        reject(error);
                    } else {
                        define(run, refused);
                    }
                }));
    }

    private void deliver(Route.Run run, Target target) {
        signal = signal != null || transaction.status() == 'E' ? signal : LoginSignal.of(session, request);
        if (signal == null) {
            deliverAsItIs(run, target);
            return;
        }
        call(signal.prepare(target), prepared -> {
            if (isCancelled || target.loss() != null) {
                dispatch();
            } else if (prepared.failed()) {
                giveUp(prepared.cause() instanceof SqlFailure refused ? refused.error() : Errors.NO_LEADER);
            } else {
                deliverAsItIs(run, target);
            }
        });
    }

    private void deliverAsItIs(Route.Run run, Target target) {
        if (run.delivery() != Delivery.KEYED && !mayHideKeyedWrite(run, target)) {
            send(run, target);
        } else if (request.isOneTransaction()) {
            runKeyed(run, target);
        } else {
            reject(RequestRouter.KEY_NEEDS_WHOLE_REQUEST);
        }
    }

    /** The router does not know the stored code. Code that the node has not read may write. */
    private boolean mayHideKeyedWrite(Route.Run run, Target target) {
        return run.settings().idempotencyKey() != null
                && run.site() == Site.LEADER
                && !isInBlock()
                && RequestRouter.isKeyable(request, effects)
                && (state.footprintAtPrimary(request.executed()).mayHideWrite()
                        || (effects.has(Kind.READ) && request.isOneTransaction() && !state.knowsCodeAt(target)));
    }

    // ---- while it runs

    private void send(Route.Run run, Target target) {
        Watch.Kind watch = watchFor(run, target);
        if (watch != null && target.server() instanceof Server.OfTerm primary) {
            WatchedWrite begun = session.blockWatch().takeForCommit(target);
            recovery.watch(
                    begun != null ? begun : replication.watch(primary.term()),
                    watch,
                    run.settings().timeout());
        }
        reportRead(run.settings(), ReadPlace.of(target.server()));
        journal.begin(
                isInBlock(),
                run.site() == Site.LEADER
                        && effects.endsInBlock()
                        && run.settings().replays()
                        && session.shared().defaults().replays());
        send(begin(run, target), run, request);
        if (watch == Watch.Kind.WRITE
                && (request.last().type() == 'Q' || session.targets().pipelineOpensBlock())) {
            target.endsWithOwnStatement(); // The leader's COMMIT.
        }
    }

    private Watch.@Nullable Kind watchFor(Route.Run run, Target target) {
        if (run.delivery() == Delivery.WATCHED) {
            return Watch.Kind.WRITE;
        }
        if (transaction.status() == 'T'
                && target.marksCommits()
                && BlockEnd.isCommit(request)
                && state.isCommitTraceable()) {
            return state.mayHaveNotified() ? Watch.Kind.NOTIFYING_COMMIT : Watch.Kind.COMMIT;
        }
        return null;
    }

    /** Continues a request that the thin path has sent, and of whose answer nothing has been taken. */
    void takeOver(ThinRequest sent) {
        arrivalNanos = sent.sentNanos();
        recovery.attemptBegins(arrivalNanos);
        WatchedWrite watch = sent.watch();
        if (watch != null) {
            recovery.watch(watch, Watch.Kind.WRITE, sent.run().settings().timeout());
        }
        Exchange exchange = begin(sent.run(), sent.target());
        exchange.announce(request);
        exchange.pass(request, new Outbox());
    }

    private Exchange begin(Route.Run run, Target target) {
        boolean mayBeRepeated = !isInBlock() && (!effects.mayCommit() || run.site() == Site.STANDBY);
        output.begin((mayBeRepeated || recovery.isWatching()) && request.isComplete());
        var exchange = new Exchange(target, state, output, isInBlock());
        step = new Running(exchange, run, Future.succeededFuture());
        return exchange;
    }

    private void send(Exchange exchange, Route.Run run, Request part) {
        exchange.announce(part);
        var toTarget = new Outbox();
        Control.Start start = null;
        if (run.site() == Site.LEADER
                && (exchange.hasOnePart() || !part.executed().isEmpty())) {
            Watch watch = exchange.hasOnePart() && endsWithWriteInBlock()
                    ? session.blockWatch()
                            .write(exchange.target(), request.executed().getLast())
                    : recovery.watch();
            start = start(run, exchange.effects(), part, watch);
            toTarget.add(start.encode());
        }
        int startBytes = toTarget.size();
        exchange.pass(part, toTarget);
        if (toTarget.size() > 0) {
            Buffer bytes = toTarget.take();
            journal.sent(part, start, bytes.slice(startBytes, bytes.length()));
            exchange.target().write(bytes);
        }
    }

    private boolean endsWithWriteInBlock() {
        return effects.endsInBlock()
                && !effects.mayCommit()
                && effects.hasOnly(WITHIN_TRANSACTION)
                && request.isOneTransaction()
                && request.last().type() == 'S'
                && !request.executed().isEmpty()
                && request.executed().getLast().kind() == Kind.WRITE;
    }

    private Control.Start start(Route.Run run, Effects sent, Request part, @Nullable Watch watch) {
        Set<Trait> reached = state.planAtPrimary(part.executed());
        if (reached.contains(Trait.HIDDEN_WRITE)) {
            sent.addHiddenWrite();
            effects.addHiddenWrite();
        }
        boolean usesSlots = sent.has(Trait.SLOT) || reached.contains(Trait.SLOT);
        boolean mayCommit = mayWrite(sent) || (sent.readsOutsideBlock() && reached.contains(Trait.COMMIT_MODE));
        boolean commitsAsynchronously = mayCommit && state.commitsWithoutWaiting();
        boolean usesSequences = sent.has(Trait.SEQUENCE) || reached.contains(Trait.SEQUENCE);
        // It may advance a sequence, read a slot, or keep its commit from waiting.
        boolean showsUnknownCode = (mayWrite(sent) || sent.has(Kind.READ) || sent.has(Kind.CURSOR))
                && state.reachesUnknownCode(part.executed());
        // The commit of a watched write waits, and covers the WAL of its sequences.
        boolean needsBarrier =
                usesSlots || (usesSequences && !recovery.isWatching()) || commitsAsynchronously || showsUnknownCode;
        // The commit of a watched or keyed write has its id, and is decided before the answer leaves.
        boolean showsIds = (sent.has(Trait.TRANSACTION_IDS) || reached.contains(Trait.TRANSACTION_IDS))
                && (run.delivery() == Delivery.PLAIN || !sent.mayCommit());
        boolean needsConfirmation = run.freshness() == Freshness.CONFIRMED_LEADER;
        boolean takesLock = sent.has(Trait.ADVISORY_LOCK) || reached.contains(Trait.ADVISORY_LOCK);
        boolean mayBeStale = run.settings().readLevel() == ReadLevel.LOCAL && !takesLock;
        boolean needsMajority = !mayBeStale || mayWrite(sent) || needsBarrier || needsConfirmation;
        return new Control.Start(
                needsConfirmation,
                needsBarrier,
                needsMajority,
                usesSlots,
                showsIds,
                commitsAsynchronously,
                mayBeStale,
                run.settings().timeout(),
                watch);
    }

    private boolean mayWrite(Effects sent) {
        return sent.mayCommit() || (sent.readsOutsideBlock() && (sent.callsRoutines() || preparation.needsPrimary()));
    }

    /** Whether the request runs and needs more messages. */
    boolean takesInput(boolean isWithinMessage) {
        return step instanceof Running(Exchange exchange, Route.Run _, Future<?> admission)
                && admission.isComplete()
                && !exchange.target().isFull()
                && (isWithinMessage || exchange.takesInput());
    }

    /** Passes on a later part. Its site is fixed, and PostgreSQL may be busy, so a refusal can only end the target or the session. */
    void resume(Request part) {
        Running running = (Running) step;
        Exchange exchange = running.exchange;
        if (!exchange.effects().endsInBlock() && !exchange.hasFailed()) {
            RequestRouter.refuseKeyedWrite(part, state.view(null));
        }
        if (!exchange.hasFailed() && !state.statements().admit(part)) {
            throw new SqlFailure(endingError(Errors.TOO_MANY_STATEMENTS));
        }
        preparation.restartTimeout();
        Route route = part.executed().isEmpty() ? running.route : preparation.route(part, running.route.site());
        Route.Run run = route instanceof Route.Run next ? next : running.route;
        if (route instanceof Route.Refuse && run.site() == Site.STANDBY) {
            exchange.target().lose(Loss.STALLED);
            return;
        }
        Future<ReadGrant> grant = part.mentioned().isEmpty()
                ? Future.succeededFuture(new ReadGrant.Local(0))
                : preparation.freshness(run, part);
        await(new Running(exchange, running.route, grant), grant, granted -> {
            if (granted.result() instanceof ReadGrant.Local) {
                send(exchange, run, part);
            } else {
                exchange.target().lose(Loss.STALLED);
            }
        });
    }

    /** Takes a frame if it belongs to the answer. */
    boolean take(Target target, Frames received) {
        if (!(step instanceof Running running) || !running.exchange.target().equals(target)) {
            return false;
        }
        Frames frame = signal == null ? received : signal.corrected(received);
        if (frame == null) {
            return true;
        }
        journal.received(frame);
        running.exchange.take(
                target.server() instanceof Server.OwnStandby
                        ? BackendErrors.explained(frame, target.processId(), replication.failureCauses())
                        : frame);
        if (running.exchange.status() != 0) {
            answered(running.exchange, target.appliedIndex());
        }
        return true;
    }

    private void runKeyed(Route.Run run, Target target) {
        var content = new RequestContent(request, state.statements().all(), state.dialect());
        var probe = new SettingsProbe(session.startup().settingNames(), state, request.executed());
        Exchange exchange = announced(target);
        String key = Objects.requireNonNull(run.settings().idempotencyKey());
        var write =
                new KeyedWrite(session.targets(), target, request, key, start(run, exchange.effects(), request, null));
        Footprint reached = state.footprintAtPrimary(request.executed());
        Future<List<Buffer>> answers = write.run(effects.mayCommit(), content, probe);
        await(new Calling(target), answers, answered -> {
            if (answered.succeeded()) {
                usesKey = write.hasUsedKey();
                play(
                        exchange,
                        write.isRepetition() ? repeated(answered.result(), reached) : answered.result(),
                        target.appliedIndex());
                return;
            }
            recovery.after(write);
            state.rollBack();
            if (Objects.requireNonNull(target.loss()).isStalled()) {
                giveUp(Errors.NO_LEADER);
            } else {
                repeat();
            }
        });
    }

    /** The stored answer, with a warning if the request would have changed this session. */
    private List<Buffer> repeated(List<Buffer> answers, Footprint reached) {
        state.skipped(request.executed());
        boolean lacksChanges = state.isStateLost()
                || (reached.pin() != null && state.isPinning())
                || (reached.traits().contains(Trait.RELEASES) && state.pin() != null)
                || !Collections.disjoint(reached.traits(), Effects.SESSION_CHANGES);
        return lacksChanges
                ? Stream.concat(Stream.of(BackendMessage.warning(Errors.SESSION_NOT_CHANGED)), answers.stream())
                        .toList()
                : answers;
    }

    /** An exchange for a request that ends outside a block, and whose answer the node will {@link #play}. */
    private Exchange announced(Target target) {
        var exchange = new Exchange(target, state, output, isInBlock());
        exchange.announce(request);
        return exchange;
    }

    /** Answers the request with messages that the node has collected. */
    private void play(Exchange exchange, List<Buffer> answers, long appliedIndex) {
        output.begin(true);
        exchange.pass(request, new Outbox());
        var frames = new Frames();
        for (Buffer answer : answers) {
            frames.add(answer);
            while (frames.next(Integer.MAX_VALUE)) {
                exchange.take(frames);
            }
        }
        exchange.ready('I');
        answered(exchange, appliedIndex);
    }

    // ---- after the answer

    private void answered(Exchange exchange, long appliedIndex) {
        Target target = exchange.target();
        if (exchange.isRefusedByStandby()
                && exchange.canBeRepeated()
                && !isInBlock()
                && !replication.isReadReplica()
                && !isCancelled) {
            if (exchange.status() != 'I') {
                target.close(true);
            }
            discard();
            preparation.requirePrimary();
            dispatch();
            return;
        }
        if (recovery.mustBeReadOnly()
                && SqlState.READ_ONLY_SQL_TRANSACTION.equals(exchange.failure())
                && exchange.canBeRepeated()) {
            discard();
            giveUp(Errors.UNKNOWN_OUTCOME);
            return;
        }
        if (!RequestRouter.seesNoData(exchange.effects()) || exchange.effects().mayCommit()) {
            state.saw(appliedIndex, target.site() == Site.LEADER && mayWrite(exchange.effects()));
        }
        boolean isIdle = exchange.status() == 'I';
        if (cancelling.isComplete()) {
            survey(exchange, isIdle);
        } else { // A request to cancel must not hit a later statement.
            call(cancelling, handled -> survey(exchange, isIdle));
        }
    }

    private void survey(Exchange exchange, boolean isIdle) {
        state.executed(exchange.target());
        Future<List<SqlError>> survey = isIdle ? state.transactionEnded(exchange.target()) : null;
        if (survey == null) {
            complete(exchange);
        } else {
            call(survey, result -> surveyed(exchange, result));
        }
    }

    private void surveyed(Exchange exchange, AsyncResult<List<SqlError>> survey) {
        Target target = exchange.target();
        boolean isStateLost =
                survey.failed() && state.hasKnownChanges() && (target.loss() != null || target.site() == Site.STANDBY);
        if (isStateLost
                && target.loss() != null
                && exchange.canBeRepeated()
                && !exchange.effects().mayCommit()
                && !isInBlock()) {
            interrupted(exchange, Objects.requireNonNull(target.loss()));
            return;
        }
        if (survey.succeeded()) {
            survey.result().forEach(invalid -> output.add(BackendMessage.warning(invalid)));
        } else if (target.loss() == null && target.site() == Site.LEADER) {
            state.surveyFailed();
        }
        complete(exchange);
        if (isStateLost) {
            session.end(Errors.SETTINGS_LOST);
        }
    }

    private void complete(Exchange exchange) {
        if (exchange.effects().mayCommit()) {
            reportWrite(exchange.hasFailed() ? WriteOutcome.FAILED : WriteOutcome.DONE);
        }
        if (exchange.effects().mayCommit() || exchange.effects().has(Kind.ROLLBACK)) {
            session.blockWatch().clear();
        }
        char status = exchange.status();
        if (status != 'I') {
            journal.end(state.view(null).settings());
        }
        if (status != 'I' && exchange.effects().has(Kind.COMMIT)) {
            state.committedBeforeBlock();
        }
        end(
                status == 'I' ? Transaction.NONE : new Transaction.Block(exchange.target(), status),
                true,
                exchange.failure());
    }

    // ---- failures

    /** A target of the session has ended. */
    void lost(Target target, Loss loss) {
        if (step instanceof Running running && running.exchange.target().equals(target)) {
            interrupted(running.exchange, loss);
        }
    }

    private void interrupted(Exchange exchange, Loss loss) {
        call(recovery.after(exchange, loss), verdict -> {
            switch (verdict.result()) {
                case RequestRecovery.Repeat() -> {
                    discard();
                    repeat();
                }
                case RequestRecovery.Replay(Buffer answer, long index) -> {
                    output.discard();
                    state.forgetAnswers(); // What the transaction has changed in the session is committed too.
                    if (state.dropLocalReports()) {
                        output.revertReports();
                    }
                    recovery.stopWatching();
                    play(announced(exchange.target()), List.of(answer), index);
                }
                case RequestRecovery.Suspect() -> session.end(BackendErrors.SUSPECTED);
                case RequestRecovery.Fail(SqlError error) -> abandon(exchange, error);
            }
        });
    }

    private void repeat() {
        preparation.restartTimeout();
        if (!recovery.mayRepeat()) {
            session.end(BackendErrors.SUSPECTED);
        } else if (!isInBlock() && state.reachesSlots(request.executed())) {
            giveUp(Errors.UNKNOWN_OUTCOME); // A second attempt would skip what the first has consumed.
        } else {
            dispatch();
        }
    }

    /** Forgets an attempt of which the client has seen nothing. */
    private void discard() {
        output.discard();
        state.rollBack();
        recovery.stopWatching();
    }

    /** Reports the loss of a target that has got the request. */
    private void abandon(Exchange exchange, SqlError error) {
        boolean hasDelivered = output.hasDelivered();
        if (hasDelivered || error.sqlState().equals(SqlState.STATEMENT_COMPLETION_UNKNOWN)) {
            state.executed(exchange.target());
        }
        if (hasDelivered) {
            state.confirm();
        } else {
            output.discard();
        }
        state.rollBack();
        Effects sent = exchange.effects();
        boolean knowsOfBlock = isInBlock() || (hasDelivered && exchange.hasOpenedBlock());
        boolean missesChange = (!sent.endsInBlock() || sent.has(Kind.COMMIT) || sent.has(Kind.ROLLBACK))
                && (state.mayChangeSession(request.executed()) || exchange.mayChangeSessionLater());
        if (output.isWithinMessage()) {
            session.close();
        } else if (mustEndSession(missesChange || (sent.endsInBlock() && !knowsOfBlock))) {
            endSession(error);
        } else {
            fail(error, sent.endsInBlock(), exchange.isReadyDue());
        }
    }

    /** Ends the request between two attempts, for a reason that PostgreSQL does not have. */
    private void giveUp(SqlError reason) {
        boolean staysInFailedBlock = isInBlock() && !endsBlockFirst();
        if (mustEndSession(!staysInFailedBlock && state.mayChangeSession(request.executed()))) {
            endSession(recovery.errorFor(reason));
        } else {
            reject(reason);
        }
    }

    /**
     * Drivers do not expect BEGIN, SET or DISCARD to fail: they send the next statement behind it, or ignore the answer. A client within
     * this process does neither, and needs the error to tell that nothing was done.
     */
    private boolean mustEndSession(boolean isNotAsExpected) {
        return isNotAsExpected && !session.isLocal();
    }

    private boolean endsBlockFirst() {
        return BlockEnd.comesFirst(request, Kind.COMMIT) || BlockEnd.comesFirst(request, Kind.ROLLBACK);
    }

    /**
     * Answers with an error although no PostgreSQL has got the request. Like any error, it aborts an open block. In PostgreSQL no error
     * keeps a block from beginning or ending, so then the session ends.
     */
    private void reject(SqlError reason) {
        SqlError error = recovery.errorFor(reason);
        if (mustEndSession(isInBlock() ? endsBlockFirst() : effects.endsInBlock())) {
            endSession(error);
        } else if (transaction instanceof Transaction.Block(Target target, char _)) {
            journal.clear();
            call(target.call(new Script().fail().end(), 1, Preparation.CALL_MIN), failed -> {
                output.add(RefusedStatements.response(error));
                end(failed.succeeded() ? new Transaction.Block(target, 'E') : FAILED, isReadyDue(), error.sqlState());
            });
        } else {
            usesKey |= effects.mayCommit() && !isInBlock();
            fail(error, isInBlock(), isReadyDue());
        }
    }

    private void fail(SqlError error, boolean isBlockOpen, boolean isReadyDue) {
        reportFailure(error);
        state.closedWithoutTarget(request);
        output.add(RefusedStatements.response(error));
        output.revertReports();
        end(isBlockOpen ? FAILED : Transaction.NONE, isReadyDue, error.sqlState());
    }

    private void endSession(SqlError error) {
        reportFailure(error);
        session.end(error);
    }

    private void reportFailure(SqlError error) {
        if (effects.mayCommit()) {
            boolean isUnknown = error.sqlState().equals(SqlState.STATEMENT_COMPLETION_UNKNOWN);
            reportWrite(isUnknown ? WriteOutcome.UNKNOWN : WriteOutcome.NOT_DONE);
        }
    }

    private void end(Transaction next, boolean isReadyDue, @Nullable String failure) {
        close();
        state.parseSettings().requestEnded(next instanceof Transaction.Block);
        if (!(next instanceof Transaction.Block)) {
            journal.clear();
            session.blockWatch().clear();
        }
        if (failure != null) {
            session.shared().listener().get().failed(failure);
        }
        if (usesKey) {
            state.clearKey();
        }
        session.requestEnded(next, isReadyDue, failure != null);
    }

    // ---- events of the session

    void cancel() {
        isCancelled = true;
        Target target = switch (step) {
            case Running running -> running.exchange.target();
            case Calling calling -> calling.keyed;
            case Defining defining -> defining.target;
            case Preparing _, Replaying _, Ended _ -> null;
        };
        if (step instanceof Replaying(BlockReplay replay)) {
            replay.stop();
        } else if (preparation.waitsForCluster()) {
            dispatch();
        } else if (target != null) {
            Future<Boolean> handled = Stages.within(
                    session.loop(), Preparation.CALL_MIN, target.cancel().map(true), false);
            cancelling = Future.join(cancelling, handled);
        }
    }

    /** Completes when PostgreSQL has handled all requests to cancel, or cannot be reached. */
    Future<?> cancelling() {
        return cancelling;
    }

    /** Whether the client has seen answers since its last transaction ended. */
    boolean hasShownEffects() {
        return isInBlock() || output.hasDelivered();
    }

    void clusterChanged() {
        if (preparation.waitsForServer()) {
            dispatch();
        }
    }

    /** Whether the client's messages are at a target, or its answer is being completed. */
    boolean isUnderWay() {
        return !preparation.waitsForCluster();
    }

    /** About the memory that the request uses. */
    long heapBytes() {
        return requestBytes + (step instanceof Running running ? running.exchange.heapBytes() : 0);
    }

    /** The error with which the session ends now for this reason. It must not deny a commit. */
    SqlError endingError(SqlError reason) {
        boolean mayCommit = step instanceof Running running
                ? mayWrite(running.exchange.effects())
                : !(step instanceof Preparing) && mayWrite(effects);
        return mayCommit ? Errors.unknownOutcome(reason) : recovery.errorFor(reason);
    }

    /** Whether the answer may leave as it arrives. */
    boolean isRunning() {
        return step instanceof Running;
    }

    /**
     * Whether PostgreSQL would commit the request although its client is gone, and that needs the node. A backend notices a closed socket
     * only when it sends.
     */
    boolean mustFinish() {
        return switch (step) {
            case Running running ->
                recovery.isWatching() || (mayWrite(running.exchange.effects()) && !output.hasDelivered());
            case Calling calling when calling.keyed != null -> true;
            case Preparing _, Calling _, Defining _, Replaying _ -> effects.mayCommit() || effects.readsOutsideBlock();
            case Ended _ -> false;
        };
    }

    /** Stops a query that nobody waits for. What may write is left to PostgreSQL, which may notice the closed connection. */
    void clientGone() {
        if (step instanceof Running running && !mayWrite(running.exchange.effects())) {
            var _ = running.exchange.target().cancel();
        } else if (step instanceof Defining(Target target)) {
            var _ = target.cancel();
        }
    }

    void close() {
        Step last = step;
        step = new Ended();
        if (last instanceof Replaying(BlockReplay replay)) {
            replay.stop();
        }
        if (statementTimer != NO_TIMER) {
            session.loop().owner().cancelTimer(statementTimer);
        }
        preparation.stop();
        recovery.stopWatching();
    }

    private <T> void call(Future<T> call, Consumer<AsyncResult<T>> next) {
        await(new Calling(null), call, next);
    }

    /** Continues when the future completes, unless something else has ended the step before. */
    @SuppressWarnings("ReferenceEquality") // An equal step may be a later one.
    private <T> void await(Step waiting, Future<T> future, Consumer<AsyncResult<T>> next) {
        if (step instanceof Ended) {
            return;
        }
        step = waiting;
        var _ = future.onComplete(result -> session.handle(() -> {
            if (step == waiting) {
                next.accept(result);
            }
        }));
    }

    private boolean isInBlock() {
        return !(transaction instanceof Transaction.None);
    }

    private boolean isReadyDue() {
        return request.last().endsRequest();
    }

    private void reportRead(ClientSettings settings, ReadPlace place) {
        if (effects.has(Kind.READ) && !effects.mayCommit()) {
            session.shared()
                    .listener()
                    .get()
                    .readRouted(settings.readLevel(), place, Duration.ofNanos(System.nanoTime() - arrivalNanos));
        }
    }

    private void reportWrite(WriteOutcome outcome) {
        session.shared().listener().get().writeEnded(outcome, Duration.ofNanos(System.nanoTime() - arrivalNanos));
    }
}
