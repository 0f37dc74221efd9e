package io.omnisql.session;

import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.login.Startup;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.postgres.sql.Pin;
import io.omnisql.session.execution.ClientOutput;
import io.omnisql.session.execution.Execution;
import io.omnisql.session.execution.LoginSignal;
import io.omnisql.session.execution.Reclaim;
import io.omnisql.session.execution.RequestOwner;
import io.omnisql.session.execution.RequestRunner;
import io.omnisql.session.execution.ThinRequest;
import io.omnisql.session.execution.Transaction;
import io.omnisql.session.memory.MemoryBudget;
import io.omnisql.session.plan.ClusterView;
import io.omnisql.session.plan.EffectiveSettings;
import io.omnisql.session.plan.Site;
import io.omnisql.session.request.Errors;
import io.omnisql.session.request.Message;
import io.omnisql.session.request.PlainRequest;
import io.omnisql.session.request.PreparedStatements;
import io.omnisql.session.request.Request;
import io.omnisql.session.request.RequestMemory;
import io.omnisql.session.request.RequestReader;
import io.omnisql.session.server.Target;
import io.omnisql.session.sharing.BackendPools;
import io.omnisql.session.sharing.Borrower;
import io.omnisql.session.state.ActivityText;
import io.omnisql.session.state.LastStatement;
import io.omnisql.session.state.LostLocks;
import io.omnisql.session.state.SessionState;
import io.omnisql.session.state.Targets;
import io.omnisql.session.wire.Link;
import io.omnisql.session.wire.SocketLink;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.SocketAddress;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The session of one authenticated client. It runs one request at a time, and is the only place that pauses input. Every event passes
 * through {@link #handle}. Event loop only.
 */
final class Session implements Link.Listener, Target.Owner, RequestOwner, MemoryBudget.Holder {
    private static final Logger LOG = Logger.getLogger(Session.class);

    /** A new session waits this long for a server, and as long for each server's answer. */
    private static final Duration OPENING_MAX = Duration.ofSeconds(10);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

    /** A client that pauses so long within a request may be waiting for its effects. The retransmission of a lost packet is faster. */
    private static final Duration PAUSE_MAX = Duration.ofMillis(500);

    /** The memory of a session's own objects, and of its connection. */
    private static final int OWN_BYTES = 6 << 10;

    private static final long NO_TIMER = -1;
    private static final Buffer IS_SUPERUSER = BackendMessage.parameterStatus("is_superuser", "on");

    /** PostgreSQL ignores these messages outside a request: the rest of a failed COPY or of a large message, and Flush. */
    private static final String IGNORED = "dcfH" + Message.CONTINUATION;

    private sealed interface State {}

    /** The first target is being opened. */
    private record Opening() implements State {}

    /** The session waits for a request. */
    private record Ready(Transaction transaction) implements State {}

    /** A request is on the thin path. Its bytes are still unread. */
    private record Passing(ThinRequest request) implements State {}

    /** A request is being answered. If the node has added the Sync, the client expects no ReadyForQuery. */
    private record Busy(Execution execution, boolean isSyncOwn) implements State {}

    /** The session is idle, and the node asks its backend whether it can be given up. */
    private record Surveying() implements State {}

    /** The session waits for a request, and takes up again what it had at a lost backend. */
    private record Reclaiming(Transaction transaction, Reclaim reclaim) implements State {}

    /** The node has reported an error, and ignores messages up to the next Sync. */
    private record Skipping(Transaction transaction) implements State {}

    private record Closed() implements State {}

    private final Shared shared;
    private final Context loop;
    private final Link client;
    private final Startup startup;
    private final boolean isLocal;
    private final MemoryBudget.Account memory;
    private final RequestMemory requestMemory;
    private final MemoryWait memoryWait;
    private final SessionState state;
    private final RequestReader reader;
    private final ClientOutput output;
    private final Targets targets;
    private final RequestRunner runner;
    private final Borrower borrower;
    private final LastStatement lastStatement;
    private final ActivityText activityText;
    private final Claimant claimant;
    private final long connectedMillis = System.currentTimeMillis();
    private State current = new Opening();
    private boolean isHandling;
    private boolean isClientGone;
    private boolean refusesDumps;
    private long pauseTimer = NO_TIMER;
    private long idleTimer = NO_TIMER;
    private int announcedProcessId;

    private @Nullable Pin countedPin;
    private Runnable uncountPin = () -> {};

    /** @param isLocal whether the client is a part of this process, which a drain does not affect */
    Session(Shared shared, Context loop, Link client, Startup startup, boolean isLocal) {
        this.shared = shared;
        this.loop = loop;
        this.client = client;
        this.startup = startup;
        this.isLocal = isLocal;
        this.memory = shared.memory().open(this);
        this.requestMemory = new RequestMemory(memory, isLocal);
        this.memoryWait = new MemoryWait(loop, memory, () -> handle(requestMemory::stopWaiting));
        var statements = new PreparedStatements(memory);
        this.state = new SessionState(statements, shared.defaults(), shared.code());
        this.reader = new RequestReader(statements, requestMemory, shared.defaults());
        this.output = new ClientOutput(client, state, shared.replication());
        this.targets = new Targets(loop, shared.servers(), this, startup.parameters());
        BackendPools pools = isLocal || targets.isSuperuser() ? null : shared.pools();
        this.borrower = new Borrower(targets, state, pools, () -> loop.runOnContext(_ -> handle(this::survey)));
        this.lastStatement = new LastStatement(statements);
        LoginSignal.Sender signals = isLocal
                ? null
                : new LoginSignal.Sender(loop, remote(), targets, lastStatement, shared.registry()::askCluster);
        SocketAddress remote =
                shared.defaults().replays() ? remote() : null; // All clients of a router have its address.
        var lockGuard = new LockGuard(
                shared.registry(),
                remote == null ? null : new LostLocks.Application(startup.role(), remote.hostAddress()));
        var asker = new RequestRunner.Client(output, startup.settingNames(), signals, lockGuard::mustWait);
        this.runner = new RequestRunner(this, shared.forRequests(), asker, state, targets, borrower, memory);
        this.claimant = new Claimant(state, targets, runner, lockGuard);
        this.activityText = new ActivityText(
                loop, targets, state, lastStatement, shared.replication(), () -> Target.callLimit(state.settings()));
    }

    Startup startup() {
        return startup;
    }

    @Override
    public Context context() {
        return loop;
    }

    SessionState state() {
        return state;
    }

    Targets targets() {
        return targets;
    }

    Borrower borrower() {
        return borrower;
    }

    LockGuard lockGuard() {
        return claimant.lockGuard();
    }

    boolean isLocal() {
        return isLocal;
    }

    LastStatement lastStatement() {
        return lastStatement;
    }

    long connectedMillis() {
        return connectedMillis;
    }

    /** The client's end of the connection; null for a client within this process. */
    @Nullable
    SocketAddress remote() {
        return client instanceof SocketLink link ? link.remote() : null;
    }

    /** The state in the words of pg_stat_activity; null before the session is open, and after its end. */
    @Nullable
    String activity() {
        return switch (current) {
            case Opening _, Closed _ -> null;
            case Passing _, Busy _, Skipping _ -> "active";
            case Surveying _ -> "idle";
            case Ready _, Reclaiming _ ->
                switch (transaction().status()) {
                    case 'I' -> "idle";
                    case 'T' -> "idle in transaction";
                    default -> "idle in transaction (aborted)";
                };
        };
    }

    /** That of the client, before its running request. */
    private Transaction transaction() {
        return switch (current) {
            case Ready ready -> ready.transaction;
            case Reclaiming reclaiming -> reclaiming.transaction;
            case Skipping skipping -> skipping.transaction;
            case Passing passing -> passing.request.transaction();
            case Busy busy -> busy.execution.transaction();
            case Opening _, Surveying _, Closed _ -> Transaction.NONE;
        };
    }

    /** See {@link Claimant#delaysHandover}. */
    boolean delaysHandover() {
        boolean runs = current instanceof Busy || current instanceof Passing;
        return claimant.delaysHandover(
                transaction(), runs, !(current instanceof Busy busy) || busy.execution.canOutlastLeader());
    }

    /** Completes when the session has nothing left to take up at the present primary. */
    Future<Void> claimEnded() {
        return current instanceof Closed ? Future.succeededFuture() : claimant.ended(transaction());
    }

    /** The grace period does not wait for the client's next request. */
    private void reclaimIfDue() {
        Transaction transaction = transaction();
        boolean isLost = transaction instanceof Transaction.Lost
                || (transaction instanceof Transaction.Block block
                        && block.target().loss() != null);
        boolean withBlock = isLost && transaction.status() == 'T' && runner.hasBlockToClaim();
        if (!(withBlock || state.stake().lacksHoldings()) || !(current instanceof Ready)) {
            return;
        }
        if (isLost) {
            state.rollBack();
        }
        var reclaiming = new Reclaiming(
                isLost ? new Transaction.Lost(transaction.status()) : transaction, runner.reclaim(withBlock));
        current = reclaiming;
        borrower.retain();
        var _ = reclaiming
                .reclaim
                .run(state.settings().timeout())
                .onSuccess(result -> loop.runOnContext(_ -> handle(() -> {
                    if (current.equals(reclaiming)) {
                        reclaimed(reclaiming.transaction, result);
                    }
                })));
    }

    private void reclaimed(Transaction transaction, Reclaim.Result result) {
        switch (result) {
            case Reclaim.Continued(Target target, Duration idleLeft) -> {
                var ready = new Ready(new Transaction.Block(target, 'T'));
                current = ready;
                limitIdleness(ready, idleLeft);
            }
            case Reclaim.WithoutBlock() -> {
                current = new Ready(transaction);
                claimant.reportSurvey(transaction);
            }
            case Reclaim.Fatal(SqlError error) -> end(error);
        }
    }

    /** The replay has restarted PostgreSQL's timer for an idle block. */
    @SuppressWarnings("ReferenceEquality") // An equal state may be a later one.
    private void limitIdleness(Ready ready, Duration left) {
        if (left.isPositive()) {
            long _ = schedule(left, () -> {
                if (current == ready) {
                    end(Errors.IDLE_IN_BLOCK_TIMEOUT);
                }
            });
        }
    }

    /** The session will end if its client turns out to be pg_dump. */
    void refuseDumps() {
        refusesDumps = true;
    }

    /** Opens the first target and greets the client, or ends the session with the reason. */
    void open(Buffer earlyInput) {
        client.listen(this);
        reader.add(earlyInput);
        handle(() -> open(System.nanoTime() + OPENING_MAX.toNanos(), EnumSet.noneOf(Site.class)));
    }

    /** Without a leader the session starts at the standby, because its role may have the level local or it may change to it. */
    private void open(long deadlineNanos, Set<Site> unreachable) {
        ClusterView cluster = shared.servers().view(unreachable);
        boolean prefersLeader = startup.settings().readLevel() == ReadLevel.LEADER || cluster.own() == null;
        Site site = cluster.hasLeader() && prefersLeader ? Site.LEADER : cluster.own();
        if (!(current instanceof Opening)) {
            return;
        }
        if (site == null && System.nanoTime() - deadlineNanos > 0) {
            end(Errors.NO_POSTGRES);
        } else if (site == null) {
            long _ = schedule(RETRY_INTERVAL, () -> open(deadlineNanos, EnumSet.noneOf(Site.class)));
        } else {
            var _ = borrower.logIn(
                            site,
                            output.keepalives().question(),
                            startup.settings().timeout(),
                            OPENING_MAX)
                    .onComplete(opened -> handle(() -> {
                        if (opened.succeeded()) {
                            greet(opened.result());
                        } else if (opened.cause() instanceof SqlFailure refused) {
                            end(refused.error());
                        } else {
                            unreachable.add(site);
                            open(deadlineNanos, unreachable);
                        }
                    }));
        }
    }

    private void greet(Targets.Opened first) {
        if (shared.registry().isInReserve(this) && !SessionState.reports(first).contains(IS_SUPERUSER)) {
            throw new SqlFailure(Errors.TOO_MANY_CLIENTS);
        }
        state.start(first);
        output.keepalives().start(first.settings());
        announcedProcessId = borrower.announcedProcessId(first.target());
        CancelKey key = shared.registry().issueKey(this, announcedProcessId);
        output.add(BackendMessage.AUTHENTICATION_OK);
        for (Buffer message : SessionState.reports(first)) {
            if (message.getByte(0) == 'S') {
                output.report(message);
            } else {
                output.add(message);
            }
        }
        output.add(key.announcement());
        becomeReady(Transaction.NONE, true);
    }

    @Override
    public void handle(Runnable event) {
        if (current instanceof Closed) {
            return;
        }
        boolean isOutermost = !isHandling;
        isHandling = true;
        try {
            leaveThinPath();
            event.run();
            if (isOutermost) {
                advance();
            }
        } catch (SqlFailure e) {
            end(e.error());
        } catch (RuntimeException e) {
            LOG.error("Closing a client's session after an internal error", e);
            end(Errors.INTERNAL);
        } finally {
            isHandling = !isOutermost;
        }
    }

    /** Takes as many requests as possible, sends the answers, and sets the back pressure in both directions. */
    private void advance() {
        while (!endIfDue() && takesInput()) {
            if (!isClientGone && enterThinPath()) {
                continue;
            }
            requestMemory.setIdle(isIdle(current) && !isClientGone);
            Request request = reader.next(state.dialect());
            if (request != null) {
                memoryWait.stop();
                take(request);
            } else if (isClientGone) {
                close();
            } else {
                break;
            }
        }
        if (current instanceof Closed) {
            return;
        }
        reclaimIfDue();
        claimant.check(transaction());
        if (!(current instanceof Busy busy) || busy.execution.isRunning() || output.isOverfull()) {
            output.flush();
        }
        targets.setPaused(client.isFull());
        client.setPaused(requestMemory.isWaiting() || (!takesInput() && reader.isFull()));
        accountForMemory();
        if (pauseTimer == NO_TIMER && reader.isBetweenMessages()) {
            pauseTimer = schedule(PAUSE_MAX, this::clientPaused);
        }
        if (isIdle(current)) {
            borrower.offer();
        }
    }

    private void accountForMemory() {
        if (requestMemory.isWaiting()) {
            memoryWait.start(state.settings().timeout());
        } else {
            memoryWait.stop();
        }
        long ofRequests = reader.heapBytes()
                + targets.heldBytes()
                + (current instanceof Busy busy ? busy.execution.heapBytes() : 0);
        long ofAnswers = output.size() + client.heldBytes();
        memory.report(
                OWN_BYTES + state.heapBytes() + runner.heapBytes() + requestMemory.uncovered(ofRequests) + ofAnswers);
    }

    @Override
    public void granted() {
        loop.runOnContext(_ -> handle(() -> {}));
    }

    @Override
    public void evict() {
        loop.runOnContext(_ -> handle(() -> {
            LOG.warnf("Closing the session that holds most of the memory for clients: role=%s", startup.role());
            interrupt(MemoryBudget.EVICTED);
        }));
    }

    /** Ends the session for this reason, with an error that denies no commit. */
    void interrupt(SqlError reason) {
        handle(() -> end(current instanceof Busy busy ? busy.execution.endingError(reason) : reason));
    }

    private static boolean isIdle(State state) {
        return state instanceof Ready(Transaction.None _);
    }

    private void survey() {
        if (isIdle(current)) {
            borrower.retain();
            current = new Surveying();
            var _ = state.lookUpDeferred()
                    .transform(_ -> borrower.inspect(Target.callLimit(state.settings())))
                    .onComplete(_ -> handle(() -> {
                        count(state.pin());
                        current = new Ready(Transaction.NONE);
                        activityText.idle();
                    }));
        }
    }

    /** PostgreSQL runs a statement, and reports its error, without a Sync or Flush. Only an idempotency key needs the whole request. */
    private void clientPaused() {
        if (reader.isBetweenMessages() && !EffectiveSettings.haveKey(reader.waiting(), state.view())) {
            reader.endPart();
        }
    }

    private boolean endIfDue() {
        Transaction between = current instanceof Ready || current instanceof Reclaiming ? transaction() : null;
        if (isClientGone
                && (current instanceof Busy busy ? !busy.execution.mustFinish() : current instanceof Opening)) {
            close();
        } else if (between != null && state.isStateLost()) {
            end(Errors.SETTINGS_LOST);
        } else if (between != null && borrower.keepsLentPlace()) {
            end(Errors.PINNED_TO_RESERVE);
        } else if (between != null && shared.registry().isStopping()) {
            end(Errors.STOPPED);
        } else if (between instanceof Transaction.None
                && !isLocal
                && shared.registry().isDraining()) {
            end(Errors.DRAINED);
        }
        return current instanceof Closed;
    }

    private boolean takesInput() {
        return switch (current) {
            case Ready _, Skipping _ -> !client.isFull();
            case Busy busy -> busy.execution.takesInput(reader.isWithinMessage());
            case Reclaiming reclaiming -> reclaiming.reclaim.waitsForCluster() && !client.isFull();
            case Opening _, Passing _, Surveying _, Closed _ -> false;
        };
    }

    private boolean enterThinPath() {
        if (!(current instanceof Ready(Transaction transaction))) {
            return false;
        }
        PlainRequest request = reader.peekPlain(state.dialect());
        ThinRequest thin = request == null ? null : runner.thinPath().admit(request, transaction);
        if (thin != null) {
            borrower.retain();
            output.release();
            current = new Passing(thin);
            lastStatement.sent(thin.request());
            activityText.busy();
            runner.thinPath().send(thin);
        }
        return thin != null;
    }

    /** Continues as if an {@link Execution} had sent the request. */
    private void leaveThinPath() {
        if (current instanceof Passing(ThinRequest thin)) {
            current = new Ready(thin.transaction());
            requestMemory.setIdle(false); // It is under way, so it cannot wait.
            Execution execution = runner.execution(
                    Objects.requireNonNull(reader.next(state.dialect())), thin.transaction(), thin.sentNanos());
            current = new Busy(execution, false);
            execution.takeOver(thin);
        }
    }

    @SuppressWarnings("ReferenceEquality") // An equal request may be a later one.
    @Override
    public boolean isPassing(ThinRequest thin) {
        return current instanceof Passing passing && passing.request == thin;
    }

    @Override
    public void thinRequestEnded(ThinRequest thin, Buffer answer) {
        reader.skip(thin.request());
        current = new Ready(thin.transaction());
        output.add(answer);
        handle(() -> becomeReady(thin.transaction(), false));
    }

    private void take(Request request) {
        if (current instanceof Reclaiming(Transaction transaction, Reclaim reclaim)) {
            current = new Ready(transaction); // The request goes on with it, and can be cancelled meanwhile.
            reclaim.withdraw();
        }
        if (request.last().type() == 'X') {
            close();
        } else if (current instanceof Busy busy) {
            lastStatement.sent(request.messages());
            busy.execution.resume(request);
        } else if (current instanceof Skipping(Transaction transaction)
                && request.last().type() == 'S') {
            becomeReady(transaction, true);
        } else if (current instanceof Ready(Transaction transaction) && !request.hasOnly(IGNORED)) {
            start(request, transaction);
        }
    }

    private void start(Request request, Transaction transaction) {
        if (refusesDumps) {
            GroupDumps.check(request);
        }
        if (request.hasOnly("HS") && !(transaction instanceof Transaction.Block)) {
            becomeReady(transaction, true);
            return;
        }
        // The statements that follow may then go to another server, and a write can be watched.
        boolean isSyncOwn = request.isFlushedPreparation() && transaction instanceof Transaction.None;
        Execution execution = runner.execution(isSyncOwn ? request.synced() : request, transaction, System.nanoTime());
        borrower.retain();
        output.release();
        current = new Busy(execution, isSyncOwn);
        lastStatement.sent(request.messages());
        activityText.busy();
        execution.dispatch();
    }

    @Override
    public void requestEnded(Transaction transaction, boolean isReadyDue, boolean hasFailed) {
        if (!(current instanceof Busy busy)) {
            return;
        }
        state.confirm();
        count(state.pin());
        borrower.requestEnded(hasFailed, !(transaction instanceof Transaction.None));
        if (hasFailed) {
            activityText.failed();
        }
        boolean hasClientsSync = isReadyDue && !busy.isSyncOwn;
        if (hasFailed && !hasClientsSync) {
            current = new Skipping(transaction);
            output.release();
        } else {
            becomeReady(transaction, hasClientsSync);
        }
    }

    private void count(@Nullable Pin pin) {
        if (!Objects.equals(pin, countedPin)) {
            uncountPin.run();
            uncountPin = pin == null ? () -> {} : shared.listener().get().pinned(pin.reason());
            countedPin = pin;
        }
    }

    private void becomeReady(Transaction transaction, boolean tellsClient) {
        current = new Ready(transaction);
        claimant.reportSurvey(transaction);
        reader.releaseMemory();
        reader.requestEnded(!(transaction instanceof Transaction.Block));
        if (transaction instanceof Transaction.None && !isLocal) {
            activityText.idle();
            restartIdleTimer();
        }
        if (tellsClient) {
            output.reportLeader();
            output.reportVersion(targets.serverVersion());
            output.add(BackendMessage.ready(transaction.status()));
        }
        output.release();
    }

    /** PostgreSQL applies idle_session_timeout only to a session that has a backend, and the node restarts that timer for locks and channels. */
    private void restartIdleTimer() {
        stopIdleTimer();
        if (state.idleTimeout().isPositive()) {
            idleTimer = schedule(state.idleTimeout(), () -> {
                if (isIdle(current) && (!state.hasLastBackend() || state.canReclaim()) && !reader.isBetweenMessages()) {
                    end(Errors.IDLE_TIMEOUT);
                } else if (isIdle(current) || current instanceof Surveying || current instanceof Reclaiming) {
                    restartIdleTimer();
                }
            });
        }
    }

    private void stopIdleTimer() {
        if (idleTimer != NO_TIMER) {
            cancelTimer(idleTimer);
            idleTimer = NO_TIMER;
        }
    }

    @Override
    public void received(Buffer bytes) {
        if (pauseTimer != NO_TIMER) {
            cancelTimer(pauseTimer);
            pauseTimer = NO_TIMER;
        }
        handle(() -> reader.add(bytes));
    }

    @Override
    public void drained() {
        handle(() -> {});
    }

    /** As in PostgreSQL, the requests that have arrived may still commit, unless the session has asked for checks of its connection. */
    @Override
    public void closed() {
        handle(() -> isClientGone = true);
        if (!(current instanceof Closed) && state.connectionCheckInterval().isPositive()) {
            long _ = schedule(state.connectionCheckInterval(), this::close);
        }
    }

    @Override
    public void received(Target target, Frames frame) {
        if (frame.type() == 'A') {
            output.notification(withKnownSender(target, frame));
            return;
        }
        boolean isAnswer = current instanceof Busy busy && busy.execution.take(target, frame);
        if (!isAnswer && state.isAt(target) && frame.type() == 'N') {
            output.pass(frame);
        }
    }

    /** A client recognises its own notifications by the process id of its login, unless it has asked for another. */
    private Frames withKnownSender(Target target, Frames notification) {
        if (!notification.isFirst()
                || !notification.isLast()
                || notification.bytes().getInt(Frames.HEADER_BYTES) != target.processId()
                || state.hasAskedForProcessId(target)) {
            return notification;
        }
        Frames replacement = Frames.of(notification.bytes().copy().setInt(Frames.HEADER_BYTES, announcedProcessId));
        boolean _ = replacement.next();
        return replacement;
    }

    @Override
    public void lost(Target target, Target.Loss loss) {
        if (!target.wasOpened() || current instanceof Closed) {
            return;
        }
        Buffer fatal = loss.fatal();

        boolean mayKnowOfLock = !(current instanceof Busy busy) || busy.execution.hasShownEffects();
        if (fatal != null && endsSession(target, BackendMessage.sqlState(fatal))) {
            end(fatal);
            return;
        }
        SqlError end = claimant.lost(target, transaction(), mayKnowOfLock);
        if (end != null) {
            end(end);
        } else if (current instanceof Busy busy) {
            busy.execution.lost(target, loss);
        }
    }

    /** The session survives if the node itself has ended the target, or a target that was not in use has timed out. */
    private boolean endsSession(Target target, String sqlState) {
        if (target.site() == Site.LEADER) {
            return state.isAt(target) || !sqlState.equals(SqlState.IDLE_SESSION_TIMEOUT);
        }
        return state.isAt(target) && target.server().isCurrent() && !sqlState.equals(SqlState.SERIALIZATION_FAILURE);
    }

    /** A term, the primary or the standby has changed. */
    void clusterChanged() {
        handle(() -> {
            borrower.clusterChanged();
            targets.clusterChanged(state.canReclaim() || (current instanceof Busy busy && busy.execution.isUnderWay()));
            if (current instanceof Reclaiming reclaiming) {
                reclaiming.reclaim.clusterChanged();
            }
            if (current instanceof Busy busy) {
                busy.execution.clusterChanged();
            }
        });
    }

    /** Cancels the running request, if any. Completes when that can no longer hit a later request. */
    Future<Void> cancel() {
        leaveThinPath();
        if (!(current instanceof Busy busy)) {
            return Future.succeededFuture();
        }
        handle(() -> busy.execution.cancel(Errors.CANCELED));
        return busy.execution.cancelling().mapEmpty();
    }

    @Override
    public void end(SqlError error) {
        end(BackendMessage.fatal(error));
    }

    private void end(Buffer fatal) {
        claimant.lockGuard().fail();
        if (!(current instanceof Closed) && !output.isWithinMessage()) {
            shared.listener().get().failed(BackendMessage.sqlState(fatal));
            output.add(fatal);
            output.release();
        }
        close();
    }

    @Override
    public void close() {
        leaveThinPath();
        State last = current;
        if (last instanceof Closed) {
            return;
        }
        current = new Closed();
        stopIdleTimer();
        if (last instanceof Busy busy) {
            busy.execution.clientGone();
            busy.execution.close();
        }
        if (last instanceof Reclaiming reclaiming) {
            reclaiming.reclaim.stop();
        }
        claimant.close();
        borrower.close(isIdle(last));
        targets.close(!(last instanceof Busy || last instanceof Reclaiming));
        count(null);
        memoryWait.stop();
        memory.close();
        runner.close();
        shared.registry().remove(this);
        client.close();
    }
}
