package io.omnisql.session.execution;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Outbox;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.server.CrashReport;
import io.omnisql.postgres.sql.Footprint;
import io.omnisql.postgres.sql.Pin;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.session.cluster.ReadGrant;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.cluster.WatchedWrite;
import io.omnisql.session.execution.RequestListener.ReadPlace;
import io.omnisql.session.idempotency.KeyedWrite;
import io.omnisql.session.idempotency.RequestContent;
import io.omnisql.session.idempotency.SettingsProbe;
import io.omnisql.session.leader.BackendErrors;
import io.omnisql.session.leader.Control;
import io.omnisql.session.leader.Control.Watch;
import io.omnisql.session.plan.BlockEnd;
import io.omnisql.session.plan.Effects;
import io.omnisql.session.plan.LostAttempt;
import io.omnisql.session.plan.LostAttempt.Cause;
import io.omnisql.session.plan.Plan;
import io.omnisql.session.plan.Plan.Delivery;
import io.omnisql.session.plan.Readiness;
import io.omnisql.session.plan.RequestMachine;
import io.omnisql.session.plan.SessionChanges;
import io.omnisql.session.plan.Site;
import io.omnisql.session.plan.Step;
import io.omnisql.session.replay.BlockJournal;
import io.omnisql.session.request.Errors;
import io.omnisql.session.request.FixedAnswer;
import io.omnisql.session.request.Request;
import io.omnisql.session.server.Script;
import io.omnisql.session.server.Server;
import io.omnisql.session.server.Target;
import io.omnisql.session.server.Target.Loss;
import io.omnisql.session.state.SessionState;
import io.omnisql.session.state.Targets;
import io.omnisql.session.wire.Stages;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Does for one request what its {@link RequestMachine} asks for, and tells it what has happened. Each attempt gets its target from the {@link
 * Preparation}, and runs as an {@link Exchange}. Event loop only.
 */
public final class Execution {
    private sealed interface Phase {}

    /** The request has no target yet. */
    private record Preparing() implements Phase {}

    /** The node runs statements of its own, or the client's within a keyed write at this target. */
    private record Calling(@Nullable Target keyed) implements Phase {}

    /** The node prepares a statement that the request uses, which may wait for a lock. */
    private record Defining(Target target) implements Phase {}

    /** The session takes up again what it had at a lost backend. */
    private record Reclaiming(Reclaim reclaim) implements Phase {}

    /** The request runs. It takes its next part when {@code admission} has completed. */
    private record Running(Exchange exchange, Future<?> admission) implements Phase {}

    private record Ended() implements Phase {}

    private static final long NO_TIMER = -1;
    private static final Transaction FAILED = new Transaction.Lost('E');

    /** What the executions of one session work with. */
    record Parts(
            RequestOwner owner,
            RequestRunner.Node node,
            RequestRunner.Client client,
            SessionFacts facts,
            Targets targets,
            BlockWatch blockWatch,
            Preparation.Parts preparation) {}

    private final Parts parts;
    private final RequestOwner owner;
    private final SessionState state;
    private final ClientOutput output;
    private final BlockJournal journal;
    private final Replication replication;
    private final Request request;
    private final long requestBytes;
    private final RequestMachine machine;
    private final Preparation preparation;
    private final RequestReport report;
    private Phase phase = new Preparing();
    private Transaction transaction;

    /** That of the last attempt that was sent. */
    private @Nullable Exchange exchange;

    private long attemptNanos;
    private @Nullable WatchedWrite watch;
    private LossInquiry.@Nullable Logged logged;
    private @Nullable LoginSignal signal;
    private Future<?> cancelling = Future.succeededFuture();
    private long statementTimer = NO_TIMER;
    private boolean isReadyDue;
    private boolean usesKey;

    Execution(Parts parts, Request request, Transaction transaction, long arrivalNanos) {
        this.parts = parts;
        this.owner = parts.owner;
        this.state = parts.facts.state();
        this.output = parts.client.output();
        this.journal = parts.facts.journal();
        this.replication = parts.node.replication();
        this.request = request;
        this.requestBytes = request.heapBytes();
        this.transaction = transaction;
        this.isReadyDue = request.last().endsRequest();
        this.machine = new RequestMachine(request, transaction.state(), parts.facts);
        this.report = new RequestReport(parts.node.listener().get(), arrivalNanos);
        this.preparation = new Preparation(
                parts.preparation, request, settings -> report.routed(machine.effects(), settings, ReadPlace.REFUSED));
    }

    /** Starts an attempt, at first and whenever an attempt has ended without an answer. */
    public void dispatch() {
        if (phase instanceof Ended) {
            return;
        }
        preparation.stop();
        if (transaction instanceof Transaction.Block block && block.target().loss() != null) {
            transaction = new Transaction.Lost(block.status());
            state.rollBack();
        }
        perform(machine.begin(transaction.state()));
    }

    private void perform(Step step) {
        switch (step) {
            case Step.Restart() -> dispatch();
            case Step.Repeat() -> {
                preparation.restartTimeout();
                dispatch();
            }
            case Step.Discard(Step next) -> {
                discard();
                perform(next);
            }
            case Step.Abandon(boolean mayHaveCommitted, Step next) -> {
                abandon(mayHaveCommitted);
                perform(next);
            }
            case Step.MoveBlocks(Pin pin, Step next) -> {
                state.moveBlocks(pin);
                perform(next);
            }
            case Step.ReclaimHoldings() ->
                reclaim(null, List.of(), state.settings().timeout());
            case Step.ReplayBlock(ClientSettings recorded, Duration timeout, boolean includesRequest) ->
                reclaim(recorded, includesRequest ? request.executed() : List.of(), timeout);
            case Step.Prepare prepare -> prepare(prepare);
            case Step.OpenFailedBlock(Plan.Run plan) -> openFailedBlock(plan, preparation.target());
            case Step.Send(Plan.Run plan) ->
                define(plan, new RefusedStatements(state.copies(), request, preparation.target()));
            case Step.SendPart(Request part, Plan.Run plan) -> sendPart(part, plan);
            case Step.DropTarget() -> exchange().target().lose(Loss.STALLED);
            case Step.AskLog(Duration timeout) -> askLog(timeout);
            case Step.AnswerFromLog() -> answerFromLog();
            case Step.Complete() -> complete(exchange());
            case Step.AnswerWithoutServer(boolean staysInBlock) -> answerWithoutServer(staysInBlock);
            case Step.Fail(SqlError error, boolean staysInBlock) -> fail(error, staysInBlock);
            case Step.FailWrite(SqlError error) -> {
                usesKey = true;
                fail(error, false);
            }
            case Step.FailBlock(SqlError error) -> failBlock(error, ((Transaction.Block) transaction).target());
            case Step.EndSession(SqlError error) -> {
                report.failed(machine.effects(), error);
                owner.end(error);
            }
            case Step.Terminate(SqlError error) -> owner.end(error);
            case Step.Disconnect() -> owner.close();
        }
    }

    // ---- before the request runs

    private void reclaim(@Nullable ClientSettings recorded, List<Statement> interrupted, Duration timeout) {
        var reclaim = new Reclaim(parts, recorded, interrupted, report::arrivalNanos);
        await(new Reclaiming(reclaim), reclaim.run(timeout), result -> {
            if (reclaim.excludesForeignWrites()) {
                machine.excludeForeignWrites();
            }
            switch (result.result()) {
                case Reclaim.Continued continued -> transaction = new Transaction.Block(continued.target(), 'T');
                case Reclaim.WithoutBlock() -> {}
                case Reclaim.Fatal(SqlError error) -> owner.end(machine.errorFor(error));
            }
            perform(new Step.Repeat());
        });
    }

    private void prepare(Step.Prepare step) {
        phase = new Preparing();
        Target block = transaction instanceof Transaction.Block open ? open.target() : null;
        var _ = preparation.start(step, block).onSuccess(this::prepared);
        if (preparation.waitsForCluster() || machine.mayHaveRun()) {
            startStatementTimer();
        }
    }

    private void prepared(Readiness readiness) {
        perform(machine.prepared(readiness));
    }

    /** PostgreSQL counts neither the wait for a backend nor an earlier attempt. Within a block, only it knows the limit. */
    private void startStatementTimer() {
        if (statementTimer != NO_TIMER
                || phase instanceof Ended
                || !(transaction instanceof Transaction.None)
                || request.executed().size() != 1
                || !(machine.effects().has(Kind.READ) || machine.effects().has(Kind.WRITE))
                || state.statementTimeout().isZero()) {
            return;
        }
        Duration left = state.statementTimeout().minus(report.age());
        statementTimer = owner.schedule(left, () -> cancel(Errors.STATEMENT_TIMEOUT));
    }

    private void openFailedBlock(Plan.Run plan, Target target) {
        journal.clear();
        call(target.call(new Script().add("BEGIN").fail().end(), 1, Target.callLimit(plan.settings())), failed -> {
            output.revertReports();
            transaction = failed.succeeded() ? new Transaction.Block(target, 'E') : transaction;
            dispatch();
        });
    }

    private void define(Plan.Run plan, RefusedStatements refused) {
        Target target = refused.target();
        Future<Optional<SqlError>> defined = state.copies().hasRefused() && transaction.status() != 'E'
                ? refused.prepareNext(plan, !(transaction instanceof Transaction.None))
                : null;
        if (defined == null) {
            signal(plan, target);
            return;
        }
        await(
                new Defining(target),
                defined,
                refusal -> call(cancelling, _ -> {
                    SqlError error = refusal.succeeded() ? refusal.result().orElse(null) : null;
                    if (machine.isCancelled() || target.loss() != null) {
                        dispatch();
                    } else if (error != null) {
                        prepared(new Readiness.Invalid(error));
                    } else {
                        define(plan, refused);
                    }
                }));
    }

    private void signal(Plan.Run plan, Target target) {
        LoginSignal.Sender sender = parts.client.signals();
        if (signal == null && sender != null && transaction.status() != 'E') {
            signal = sender.signalIn(request);
        }
        if (signal == null) {
            send(plan, target);
            return;
        }
        call(signal.prepare(target), signalled -> {
            if (machine.isCancelled() || target.loss() != null) {
                dispatch();
            } else if (signalled.failed()) {
                prepared(new Readiness.Refused(
                        signalled.cause() instanceof SqlFailure refused ? refused.error() : Errors.NO_LEADER));
            } else {
                send(plan, target);
            }
        });
    }

    // ---- while it runs

    private void send(Plan.Run plan, Target target) {
        attemptNanos = System.nanoTime();
        if (plan.delivery() == Delivery.KEYED) {
            runKeyed(plan, target);
            return;
        }
        Watch logs = watch(plan.delivery(), target);
        report.routed(plan.effects(), plan.settings(), ReadPlace.of(target.server()));
        journal.begin(!(transaction instanceof Transaction.None), plan.isRecorded() && parts.node.replays());
        write(begin(plan, target), request, plan.site() == Site.LEADER ? Control.Start.of(plan, logs) : null);
        if (plan.delivery() == Delivery.WATCHED
                && (request.last().type() == 'Q' || parts.targets.pipelineOpensBlock())) {
            target.endsWithOwnStatement(); // The leader's COMMIT.
        }
    }

    /** Begins to watch the log. Returns what the attempt must log; null for nothing. */
    private @Nullable Watch watch(Delivery delivery, Target target) {
        if (delivery == Delivery.MARKED) {
            return parts.blockWatch.write(target, request.executed().getLast());
        }
        if (!delivery.isWatched() || !(target.server() instanceof Server.OfTerm primary)) {
            return null;
        }
        WatchedWrite begun = parts.blockWatch.takeForCommit(target);
        watch = begun != null ? begun : replication.watch(primary.term());
        Watch.Kind kind = switch (delivery) {
            case WATCHED_COMMIT -> Watch.Kind.COMMIT;
            case WATCHED_NOTIFYING_COMMIT -> Watch.Kind.NOTIFYING_COMMIT;
            default -> Watch.Kind.WRITE;
        };
        return new Watch(kind, watch.id());
    }

    /** Continues a request that the thin path has sent, and of whose answer nothing has been taken. */
    public void takeOver(ThinRequest sent) {
        attemptNanos = sent.sentNanos();
        watch = sent.watch();
        machine.sent(sent.plan());
        begin(sent.plan(), sent.target()).pass(request, new Outbox());
    }

    private Exchange begin(Plan.Run plan, Target target) {
        output.begin(plan.holdsAnswer() && request.isAlwaysAnswered());
        Exchange begun = announce(target);
        phase = new Running(begun, Future.succeededFuture());
        return begun;
    }

    private Exchange announce(Target target) {
        exchange = new Exchange(target, state, output);
        exchange.announce(request, machine.effects().endsInBlock());
        return exchange;
    }

    private Exchange exchange() {
        return Objects.requireNonNull(exchange);
    }

    private void write(Exchange running, Request part, Control.@Nullable Start start) {
        var toTarget = new Outbox();
        if (start != null) {
            toTarget.add(start.encode());
        }
        int startBytes = toTarget.size();
        running.pass(part, toTarget);
        if (toTarget.size() > 0) {
            Buffer bytes = toTarget.take();
            journal.sent(part, start, bytes.slice(startBytes, bytes.length()));
            running.target().write(bytes);
        }
    }

    /** Whether the request runs and needs more messages. */
    public boolean takesInput(boolean isWithinMessage) {
        return phase instanceof Running(Exchange running, Future<?> admission)
                && admission.isComplete()
                && !running.target().isFull()
                && (isWithinMessage || running.takesInput());
    }

    /** Takes a later part. */
    public void resume(Request part) {
        preparation.restartTimeout();
        perform(machine.nextPart(part, exchange().hasFailed()));
    }

    private void sendPart(Request part, Plan.Run plan) {
        Exchange running = exchange();
        Future<ReadGrant> grant = part.mentioned().isEmpty() ? Preparation.GRANTED : preparation.freshness(plan, part);
        await(new Running(running, grant), grant, granted -> {
            if (granted.result() instanceof ReadGrant.Local) {
                machine.sentPart(part, plan);
                running.announce(part, plan.effects().endsInBlock());
                write(
                        running,
                        part,
                        plan.site() == Site.LEADER && !part.executed().isEmpty() ? Control.Start.of(plan, null) : null);
            } else {
                running.target().lose(Loss.STALLED);
            }
        });
    }

    /** Takes a frame if it belongs to the answer. */
    public boolean take(Target target, Frames received) {
        if (!(phase instanceof Running(Exchange running, Future<?> _))
                || !running.target().equals(target)) {
            return false;
        }
        Frames frame = signal == null ? received : signal.corrected(received);
        if (frame == null) {
            return true;
        }
        journal.received(frame);
        running.take(
                target.server() instanceof Server.OwnStandby
                        ? BackendErrors.explained(frame, target.processId(), replication.failureCauses())
                        : frame);
        if (running.status() != 0) {
            answered(running);
        }
        return true;
    }

    private void runKeyed(Plan.Run plan, Target target) {
        var content = new RequestContent(request, state.statements().all(), state.dialect());
        var probe = new SettingsProbe(parts.client.settingNames(), state, request.executed());
        Exchange announced = announce(target);
        String key = Objects.requireNonNull(plan.settings().idempotencyKey());
        var write = new KeyedWrite(parts.targets, target, request, key, Control.Start.of(plan, null));
        Footprint reached = state.code().latest(Site.LEADER).behind(request.executed());
        await(new Calling(target), write.run(plan.effects().mayCommit(), content, probe), answered -> {
            if (answered.succeeded()) {
                usesKey = write.hasUsedKey();
                play(announced, write.isRepetition() ? repeated(answered.result(), reached) : answered.result());
            } else {
                Cause cause = Objects.requireNonNull(target.loss()).isStalled() ? Cause.STALL : Cause.FAILURE;
                perform(machine.keyedWriteLost(
                        new LostAttempt(cause, isLong(), write.mayHaveCommitted(), LostAttempt.Shown.NOTHING)));
            }
        });
    }

    /** The stored answer, with a warning if the request would have changed this session. */
    private List<Buffer> repeated(List<Buffer> answers, Footprint reached) {
        state.skipped(request.executed());
        return state.isStateLost() || SessionChanges.areReached(reached, state.view())
                ? Stream.concat(Stream.of(BackendMessage.warning(Errors.SESSION_NOT_CHANGED)), answers.stream())
                        .toList()
                : answers;
    }

    /** Answers a request that ends outside a block with messages that the node has collected. */
    private void play(Exchange announced, List<Buffer> answers) {
        output.begin(true);
        announced.play(request, answers);
        answered(announced);
    }

    // ---- after the answer

    private void answered(Exchange answered) {
        perform(machine.answered(answered.failure(), answered.isRefusedByStandby(), answered.shown()));
    }

    private void complete(Exchange answered) {
        Target target = answered.target();
        if (!machine.effects().touchNoData()) {
            state.position()
                    .saw(
                            target.appliedIndex(),
                            target.site() == Site.LEADER && machine.effects().mayWrite());
        }
        if (cancelling.isComplete()) {
            survey(answered);
        } else { // A request to cancel must not hit a later statement.
            call(cancelling, _ -> survey(answered));
        }
    }

    private void survey(Exchange answered) {
        state.executed(answered.target());
        Future<List<SqlError>> survey = answered.status() == 'I' ? state.transactionEnded(answered.target()) : null;
        if (survey == null) {
            release(answered);
        } else {
            call(survey, result -> surveyed(answered, result));
        }
    }

    private void surveyed(Exchange answered, AsyncResult<List<SqlError>> survey) {
        Target target = answered.target();
        Loss loss = target.loss();
        boolean isStateLost =
                survey.failed() && state.hasKnownChanges() && (loss != null || target.site() == Site.STANDBY);
        if (isStateLost && loss != null && machine.canTakeBack(answered.shown())) {
            interrupted(answered, loss);
            return;
        }
        if (survey.succeeded()) {
            survey.result().forEach(invalid -> output.add(BackendMessage.warning(invalid)));
        } else if (loss == null && target.site() == Site.LEADER) {
            state.surveyFailed();
        }
        release(answered);
        if (isStateLost) {
            owner.end(Errors.SETTINGS_LOST);
        }
    }

    private void release(Exchange answered) {
        Effects effects = machine.effects();
        report.answered(effects, answered.hasFailed());
        if (effects.mayCommit() || effects.has(Kind.ROLLBACK)) {
            parts.blockWatch.clear();
        }
        char status = answered.status();
        if (status != 'I') {
            journal.end(state.settings());
        }
        if (status != 'I' && effects.has(Kind.COMMIT)) {
            state.committedBeforeBlock();
        }
        isReadyDue = true;
        end(status == 'I' ? Transaction.NONE : new Transaction.Block(answered.target(), status), answered.failure());
    }

    // ---- after a loss

    /** A target of the session has ended. */
    public void lost(Target target, Loss loss) {
        if (phase instanceof Running(Exchange running, Future<?> _)
                && running.target().equals(target)) {
            interrupted(running, loss);
        }
    }

    private void interrupted(Exchange lost, Loss loss) {
        if (output.isOverfull()) {
            output.flush(); // The session would do that during the inquiry.
        }
        LostAttempt.Shown shown = lost.shown();
        boolean isLong = isLong();
        boolean mayHaveRun = !loss.hadNoEffect() && !lost.isWithinOnlyCopy();
        var inquiry = new LossInquiry(owner.context(), replication, lost.target(), loss);
        call(
                inquiry.cause(Duration.ofNanos(System.nanoTime() - attemptNanos), machine.canRepeat(shown)),
                cause -> perform(machine.lost(new LostAttempt(cause.result(), isLong, mayHaveRun, shown))));
    }

    private boolean isLong() {
        return System.nanoTime() - attemptNanos >= CrashReport.SUSPECT_AFTER.toNanos();
    }

    private void askLog(Duration timeout) {
        Target target = exchange().target();
        var inquiry = new LossInquiry(owner.context(), replication, target, Objects.requireNonNull(target.loss()));
        Buffer fixedAnswer = BlockEnd.isCommit(request) ? FixedAnswer.to(request) : null;
        call(inquiry.askLog(Objects.requireNonNull(watch), fixedAnswer, timeout), found -> {
            logged = found.result();
            state.position().saw(logged.index(), logged.index() > 0);
            perform(machine.logged(logged.outcome()));
        });
    }

    private void answerFromLog() {
        output.discard();
        state.forgetAnswers(); // What the transaction has changed in the session is committed too.
        if (state.dropLocalReports()) {
            output.revertReports();
        }
        stopWatching();
        play(
                announce(exchange().target()),
                List.of(Objects.requireNonNull(logged).answer()));
    }

    private void discard() {
        Exchange last = exchange();
        if (last.status() == 'T' || last.status() == 'E') {
            last.target().close(true);
        }
        output.discard();
        state.rollBack();
        stopWatching();
    }

    private void abandon(boolean mayHaveCommitted) {
        boolean hasDelivered = output.hasDelivered();
        if (hasDelivered || mayHaveCommitted) {
            state.executed(exchange().target());
        }
        if (hasDelivered) {
            state.confirm();
        } else {
            output.discard();
        }
        state.rollBack();
        isReadyDue = exchange().isReadyDue();
    }

    private void stopWatching() {
        if (watch != null) {
            watch.close();
            watch = null;
        }
    }

    // ---- answers of the node

    private void answerWithoutServer(boolean staysInBlock) {
        state.copies().answeredWithoutTarget(request);
        output.add(FixedAnswer.to(request));
        if (!staysInBlock) {
            output.revertReports();
        }
        end(staysInBlock ? transaction : Transaction.NONE, null);
    }

    private void fail(SqlError error, boolean staysInBlock) {
        report.failed(machine.effects(), error);
        state.copies().closedWithoutTarget(request);
        output.add(RefusedStatements.response(error));
        output.revertReports();
        end(staysInBlock ? FAILED : Transaction.NONE, error.sqlState());
    }

    private void failBlock(SqlError error, Target target) {
        journal.clear();
        call(target.call(new Script().fail().end(), 1, Target.CALL_MIN), failed -> {
            output.add(RefusedStatements.response(error));
            end(failed.succeeded() ? new Transaction.Block(target, 'E') : FAILED, error.sqlState());
        });
    }

    private void end(Transaction next, @Nullable String failure) {
        close();
        state.parseSettings().requestEnded(next instanceof Transaction.Block);
        if (!(next instanceof Transaction.Block)) {
            journal.clear();
            parts.blockWatch.clear();
        }
        if (failure != null) {
            report.listener().failed(failure);
        }
        if (usesKey) {
            state.clearKey();
        }
        owner.requestEnded(next, isReadyDue, failure != null);
    }

    // ---- events of the session

    /** The request gets this error, unless PostgreSQL answers it. */
    public void cancel(SqlError error) {
        machine.cancel(error);
        Target target = switch (phase) {
            case Running running -> running.exchange.target();
            case Calling calling -> calling.keyed;
            case Defining defining -> defining.target;
            case Preparing _, Reclaiming _, Ended _ -> null;
        };
        if (phase instanceof Reclaiming(Reclaim reclaim)) {
            reclaim.stop();
        } else if (preparation.waitsForCluster()) {
            dispatch();
        } else if (target != null) {
            Future<Boolean> handled = Stages.within(
                    owner.context(), Target.CALL_MIN, target.cancel().map(true), false);
            cancelling = Future.join(cancelling, handled);
        }
    }

    /** Completes when PostgreSQL has handled all requests to cancel, or cannot be reached. */
    public Future<?> cancelling() {
        return cancelling;
    }

    /** Whether the client has seen answers since its last transaction ended. */
    public boolean hasShownEffects() {
        return !(transaction instanceof Transaction.None) || output.hasDelivered();
    }

    /** Whether the loss of the primary would cost the request nothing that is worth waiting for. */
    public boolean canOutlastLeader() {
        return switch (phase) {
            case Running(Exchange running, Future<?> _) -> machine.canOutlastLeader(running.shown());
            case Calling calling -> calling.keyed != null || exchange == null;
            case Preparing _, Defining _, Reclaiming _, Ended _ -> true;
        };
    }

    /** The transaction in which the request has begun. */
    public Transaction transaction() {
        return transaction;
    }

    /** A term, the primary or the standby has changed. */
    public void clusterChanged() {
        if (phase instanceof Reclaiming(Reclaim reclaim)) {
            reclaim.clusterChanged();
        } else if (preparation.waitsForServer()) {
            dispatch();
        }
    }

    /** Whether the client's messages are at a target, or its answer is being completed. */
    public boolean isUnderWay() {
        return !preparation.waitsForCluster();
    }

    /** About the memory that the request uses. */
    public long heapBytes() {
        return requestBytes + (exchange == null ? 0 : exchange.heapBytes());
    }

    /** The error with which the session ends now for this reason. It must not deny a commit. */
    public SqlError endingError(SqlError reason) {
        return phase instanceof Preparing ? machine.errorFor(reason) : machine.errorWhileRunning(reason);
    }

    /** Whether the answer may leave as it arrives. */
    public boolean isRunning() {
        return phase instanceof Running;
    }

    /**
     * Whether PostgreSQL would commit the request although its client is gone, and that needs the node. A backend notices a closed socket
     * only when it sends.
     */
    public boolean mustFinish() {
        return switch (phase) {
            case Running _ -> machine.mustRunOn(output.hasDelivered());
            case Calling calling when calling.keyed != null -> true;
            case Preparing _, Calling _, Defining _, Reclaiming _ -> machine.mustStart();
            case Ended _ -> false;
        };
    }

    /** Stops a query that nobody waits for. What may write is left to PostgreSQL, which may notice the closed connection. */
    public void clientGone() {
        if (phase instanceof Running running && !machine.effects().mayWrite()) {
            var _ = running.exchange.target().cancel();
        } else if (phase instanceof Defining(Target target)) {
            var _ = target.cancel();
        }
    }

    /** Stops all waits. Nothing more reaches the client. */
    public void close() {
        Phase last = phase;
        phase = new Ended();
        if (last instanceof Reclaiming(Reclaim reclaim)) {
            reclaim.stop();
        }
        if (statementTimer != NO_TIMER) {
            owner.cancelTimer(statementTimer);
        }
        preparation.stop();
        stopWatching();
    }

    private <T> void call(Future<T> call, Consumer<AsyncResult<T>> next) {
        await(new Calling(null), call, next);
    }

    /** Continues when the future completes, unless something else has ended the phase before. */
    @SuppressWarnings("ReferenceEquality") // An equal phase may be a later one.
    private <T> void await(Phase waiting, Future<T> future, Consumer<AsyncResult<T>> next) {
        if (phase instanceof Ended) {
            return;
        }
        phase = waiting;
        var _ = future.onComplete(result -> owner.handle(() -> {
            if (phase == waiting) {
                next.accept(result);
            }
        }));
    }
}
