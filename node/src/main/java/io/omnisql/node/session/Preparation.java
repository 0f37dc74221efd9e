package io.omnisql.node.session;

import io.omnisql.node.replication.Replication;
import io.omnisql.node.replication.reads.ReadGrant;
import io.omnisql.node.replication.reads.ReadRequest;
import io.omnisql.node.session.backend.ReadPlacement;
import io.omnisql.node.session.backend.Routines;
import io.omnisql.node.session.backend.SessionState;
import io.omnisql.node.session.backend.Target;
import io.omnisql.node.session.backend.Target.Loss;
import io.omnisql.node.session.backend.Targets;
import io.omnisql.node.session.routing.Request;
import io.omnisql.node.session.routing.RequestRouter;
import io.omnisql.node.session.routing.Route;
import io.omnisql.node.session.routing.Route.Freshness;
import io.omnisql.node.session.routing.Site;
import io.omnisql.node.session.wire.Stages;
import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.sql.Footprint;
import io.omnisql.postgres.sql.Pin;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Trait;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds a target for each attempt at one request. It waits for a server and for the read level, opens the target, and gives it the
 * session's state. Event loop only.
 */
final class Preparation {
    /** A server gets this long for the node's own statements, however short the session's timeout is. */
    static final Duration CALL_MIN = Duration.ofSeconds(5);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);
    private static final Future<ReadGrant> GRANTED = Future.succeededFuture(new ReadGrant.Local(0));

    /** How the preparation of an attempt has ended. */
    sealed interface Result {}

    /** The target is ready for the request. */
    record Ready(Route.Run run, Target target) implements Result {}

    /** The servers or the session have changed, so the request needs a new route. */
    record Retry() implements Result {}

    /** The request must not run because of what it contains, as if PostgreSQL had found an error in it. */
    record Invalid(SqlError error) implements Result {}

    /** The request must not run, for a reason that it would not meet in PostgreSQL. */
    record Refused(SqlError error) implements Result {}

    /** The cluster could not serve the request in time. */
    record Unavailable(ClientSettings settings, SqlError error) implements Result {}

    /** The session cannot continue. */
    record Fatal(SqlError error) implements Result {}

    private enum Wait {
        NONE,
        SERVER,
        READ_LEVEL,
        /** For a backend of a pool. */
        BACKEND,
        /** PostgreSQL runs statements of the node. Only this wait cannot be ended early. */
        CALL
    }

    private final Session session;
    private final SessionState state;
    private final Replication replication;
    private final ReadPlacement placement;
    private final Request request;
    private final RequestRecovery recovery;

    /** The sites whose servers have just failed the request. */
    private final Set<Site> unreachable = EnumSet.noneOf(Site.class);

    private Promise<Result> attempt = Promise.promise();
    private Wait wait = Wait.NONE;

    /** Counts the waits that have ended, so that the future of an earlier one has no effect. */
    private int waits;

    private boolean needsPrimary;
    private boolean hasReadAhead;
    private boolean hasSessionsView;
    private long sinceNanos = System.nanoTime();

    Preparation(Session session, Request request, RequestRecovery recovery) {
        this.session = session;
        this.state = session.state();
        this.replication = session.shared().replication();
        this.placement = session.targets().placement();
        this.request = request;
        this.recovery = recovery;
    }

    /**
     * Prepares an attempt. The future never fails, and does not complete after {@link #stop}.
     *
     * @param block the target of the open transaction block
     */
    Future<Result> start(@Nullable Target block) {
        attempt = Promise.promise();
        // A gateway's blocks must outlast a promotion, and find the snapshots that its other sessions have exported.
        if (block == null
                && (state.keepsBlocksOnPrimary() || placement.isRemote())
                && request.executed().stream().anyMatch(statement -> statement.kind() == Statement.Kind.BEGIN)) {
            requirePrimary();
        }
        if (placement.isRemote() && request.mentions(Trait.SESSIONS_VIEW)) {
            unreachable.add(Site.STANDBY); // It may still lack the view.
        }
        Route route = route(request, block == null ? null : block.site());
        if (block == null && placement.review(route, session.targets(), state)) {
            route = route(request, null);
        }
        switch (route) {
            case Route.Refuse(SqlError error) -> attempt.complete(new Invalid(error));
            case Route.Wait(ClientSettings settings) -> awaitServer(settings);
            case Route.Run run -> provideSessionsView(run, block);
        }
        return attempt.future();
    }

    private void provideSessionsView(Route.Run run, @Nullable Target block) {
        if (hasSessionsView || !request.mentions(Trait.SESSIONS_VIEW)) {
            awaitReadLevel(run, block);
            return;
        }
        hasSessionsView = true;
        var everything =
                new ReadRequest(ReadLevel.LINEARIZABLE, 0, Duration.ZERO, System.nanoTime() + CALL_MIN.toNanos());
        Future<?> installed =
                session.shared().sessionsView().install(session.targets(), CALL_MIN, () -> read(everything));
        await(Wait.CALL, installed, _ -> {
            restartTimeout();
            awaitReadLevel(run, block);
        });
    }

    /** Ends the current wait without a result. */
    void stop() {
        if (wait == Wait.BACKEND) {
            session.borrower().stopWaiting();
        }
        wait = Wait.NONE;
        waits++;
    }

    boolean waitsForServer() {
        return wait == Wait.SERVER;
    }

    boolean waitsForCluster() {
        return wait == Wait.SERVER || wait == Wait.READ_LEVEL || wait == Wait.BACKEND;
    }

    /** Keeps the request from the standby for good. */
    void requirePrimary() {
        needsPrimary = true;
        unreachable.add(Site.STANDBY);
    }

    /** Whether the request has turned out to do something that a standby cannot. */
    boolean needsPrimary() {
        return needsPrimary;
    }

    /** Gives the request its whole timeout again. */
    void restartTimeout() {
        sinceNanos = System.nanoTime();
    }

    /** The route of the request or of a later part, with the servers that it can use now. */
    Route route(Request part, @Nullable Site block) {
        Route route = RequestRouter.route(part, state.view(block), placement.view(unreachable));
        SqlError refusal = block == Site.STANDBY && route instanceof Route.Run ? refusalAtStandby(part) : null;
        return refusal == null ? route : new Route.Refuse(refusal);
    }

    /** The error for a part that cannot leave the standby, if it needs the primary. The client's next attempt then runs there. */
    private @Nullable SqlError refusalAtStandby(Request part) {
        Footprint reached = state.footprintAtStandby(part.executed());
        Footprint footprint = state.isPinning() ? reached : Footprint.NONE;
        Pin pin = footprint.pin();
        if (pin != null && !replication.isReadReplica()) {
            state.pinFor(pin);
            return Errors.needsPrimary(pin);
        }
        if (reached.traits().contains(Trait.CATCHES_STANDBY_ERROR) && !replication.isReadReplica()) {
            state.keepBlocksOnPrimary();
            return Errors.CATCHES_STANDBY_ERROR;
        }
        return footprint.traits().contains(Trait.ADVISORY_LOCK)
                ? RequestRouter.lockRefusal(replication.isReadReplica())
                : null;
    }

    /** Completes when the server's data are fresh enough for the part; usually it is complete already. */
    Future<ReadGrant> freshness(Route.Run run, Request part) {
        ClientSettings settings = run.settings();
        if (run.freshness() == Freshness.OWN_NODE) {
            long index = Math.max(settings.notBefore(), state.writtenIndex());
            var read = new ReadRequest(settings.readLevel(), index, settings.maxStaleness(), deadlineNanos(settings));
            // Reads share a gateway's calls, so an index that may never be decided must wait by itself.
            return placement.isRemote() && settings.notBefore() > state.seenIndex()
                    ? applied(settings.notBefore(), settings)
                            .compose(known -> known instanceof ReadGrant.Local
                                    ? atOwnServer(read)
                                    : Future.succeededFuture(known))
                    : atOwnServer(read);
        }
        if (run.freshness() != Freshness.ANY && settings.notBefore() > state.seenIndex()) {
            return applied(settings.notBefore(), settings);
        }
        // The node that hands out a token tries to show the write itself. The token is valid in any case.
        return part.showsAppliedIndex()
                ? applied(Math.max(state.writtenIndex(), placement.readIndex()), settings)
                        .compose(any -> GRANTED)
                : GRANTED;
    }

    /** The time that a server gets for the node's own statements. */
    static Duration callLimit(Route.Run run) {
        return callLimit(run.settings());
    }

    static Duration callLimit(ClientSettings settings) {
        Duration timeout = settings.timeout();
        return timeout.compareTo(CALL_MIN) > 0 ? timeout : CALL_MIN;
    }

    private void awaitServer(ClientSettings settings) {
        SqlError refusal = replication.unavailability().orElse(null);
        if (refusal != null || System.nanoTime() - deadlineNanos(settings) >= 0) {
            SqlError timeout = replication.isReadReplica() ? Errors.NO_POSTGRES : Errors.NO_LEADER;
            attempt.complete(new Unavailable(settings, refusal == null ? timeout : refusal));
            return;
        }
        unreachable.removeIf(site -> site == Site.LEADER || !needsPrimary);
        Promise<Void> over = Promise.promise();
        long _ = Stages.schedule(session.loop(), RETRY_INTERVAL, over::complete);
        await(Wait.SERVER, over.future(), ignored -> attempt.complete(new Retry()));
    }

    private void awaitReadLevel(Route.Run run, @Nullable Target block) {
        await(Wait.READ_LEVEL, freshness(run, request), grant -> {
            if (grant.result() instanceof ReadGrant.Refused(SqlError error)) {
                attempt.complete(new Unavailable(run.settings(), error));
            } else if (grant.failed()) {
                awaitServer(run.settings());
            } else if (block != null) {
                attempt.complete(new Ready(run, block));
            } else {
                open(run);
            }
        });
    }

    private void open(Route.Run run) {
        Target target = session.targets().get(run.site());
        if (target == null) {
            var left = Duration.ofNanos(deadlineNanos(run.settings()) - System.nanoTime());
            Future<?> opening = session.borrower().open(run.site(), left, callLimit(run));
            await(session.borrower().isWaiting() ? Wait.BACKEND : Wait.CALL, opening, opened -> {
                if (opened.succeeded()) {
                    open(run);
                } else if (opened.cause() instanceof SqlFailure refused && isLastResort(run)) {
                    attempt.complete(
                            Targets.endsSession(refused) ? new Fatal(refused.error()) : new Refused(refused.error()));
                } else {
                    avoid(run.site());
                }
            });
        } else if (target.server().isCurrent()) {
            copyState(run, target);
        } else {
            target.lose(Loss.UNEXPLAINED);
            attempt.complete(new Retry());
        }
    }

    private void copyState(Route.Run run, Target target) {
        if (state.isMoveUnprepared(target)) {
            await(Wait.CALL, state.prepareMove(target), prepared -> {
                if (state.isStateLost()) {
                    attempt.complete(new Fatal(Errors.SETTINGS_LOST));
                } else {
                    attempt.complete(new Retry());
                }
            });
            return;
        }
        if (request.replacesUnnamedStatement() && !state.isAt(target)) {
            state.statements().set("", null);
        }
        await(Wait.CALL, state.copyTo(target, recovery.mustBeReadOnly(), callLimit(run)), copied -> {
            if (copied.succeeded()) {
                checkRepetition(run, target);
            } else if (copied.cause() instanceof SqlFailure && isLastResort(run)) {
                attempt.complete(new Fatal(Errors.SETTINGS_LOST));
            } else {
                avoid(run.site());
            }
        });
    }

    private void checkRepetition(Route.Run run, Target target) {
        if (!recovery.mayHaveRun()) {
            checkCode(run, target);
            return;
        }
        await(Wait.CALL, mayHaveHadEffect(run, target), found -> {
            if (target.loss() != null) {
                attempt.complete(new Retry());
            } else if (found.succeeded() && !found.result()) {
                checkCode(run, target);
            } else {
                attempt.complete(new Refused(Errors.UNKNOWN_OUTCOME));
            }
        });
    }

    /** A query must not repeat the write of a function. No request may skip the changes that a lost attempt has taken from a slot. */
    private Future<Boolean> mayHaveHadEffect(Route.Run run, Target target) {
        Future<Boolean> mayHaveWritten = recovery.mayQueryHaveWritten()
                ? state.readCode(target).compose(_ -> mayWriteUnnoticed(run, target))
                : Future.succeededFuture(false);
        return mayHaveWritten.compose(wrote -> wrote || run.site() != Site.LEADER
                ? mayHaveWritten
                : state.mayConsumeChanges(target, request.executed(), callLimit(run)));
    }

    /** Any other write fails in the repetition, because that is READ ONLY. */
    private Future<Boolean> mayWriteUnnoticed(Route.Run run, Target target) {
        Footprint footprint = run.site() == Site.LEADER
                ? state.footprintAtPrimary(request.executed())
                : state.footprintAtStandby(request.executed());
        Set<Trait> reached = footprint.traits();
        return reached.contains(Trait.CATCHES_REFUSAL)
                        || reached.contains(Trait.MESSAGE)
                        || (footprint.mayHideWrite() && !recovery.mustBeReadOnly())
                ? Future.succeededFuture(true)
                : Routines.mayHaveWritten(target, request.executed(), recovery.mustBeReadOnly(), callLimit(run));
    }

    /** A standby must not get state that the node cannot copy. It would also grant an advisory lock, which excludes nobody there. */
    private void checkCode(Route.Run run, Target target) {
        if (run.site() == Site.LEADER) {
            readCodeAhead(run, target);
            return;
        }
        Future<?> code = run.freshness() == Freshness.ANY ? Future.succeededFuture() : state.readCode(target);
        await(Wait.CALL, code, read -> {
            SqlError refusal = isLastResort(run) ? refusalAtStandby(request) : null;
            if (Targets.isDatabaseReplaced(read.cause())) {
                attempt.complete(new Fatal(Targets.DATABASE_REPLACED));
            } else if (target.loss() != null) {
                attempt.complete(new Retry());
            } else if (refusal != null) {
                attempt.complete(new Invalid(refusal));
            } else if (isLastResort(run) || (read.succeeded() && suitsStandby(target))) {
                attempt.complete(new Ready(run, target));
            } else {
                requirePrimary();
                attempt.complete(new Retry());
            }
        });
    }

    /** Stored code decides whether answers wait for a barrier. If it cannot be read, the code of the last read decides. */
    private void readCodeAhead(Route.Run run, Target target) {
        if (hasReadAhead || request.executed().stream().noneMatch(Preparation::mayRunCode)) {
            attempt.complete(new Ready(run, target));
            return;
        }
        hasReadAhead = true;
        await(
                Wait.CALL,
                state.readCodeAhead(target, request.executed(), callLimit(run)),
                read -> attempt.complete(new Ready(run, target)));
    }

    /** BEGIN counts, because the node cannot read within a block. DDL does not, so that a restore does not read at each step. */
    private static boolean mayRunCode(Statement statement) {
        return switch (statement.kind()) {
            case READ, WRITE, COPY_IN, BEGIN -> true;
            default -> statement.has(Trait.OPAQUE) || !statement.routines().isEmpty();
        };
    }

    private boolean suitsStandby(Target target) {
        Footprint footprint = state.footprintAtStandby(request.executed());
        Pin pin = footprint.pin();
        return !footprint.traits().contains(Trait.ADVISORY_LOCK)
                && !footprint.traits().contains(Trait.SLOT)
                && !footprint.traits().contains(Trait.CATCHES_REFUSAL)
                && (state.isPinning() ? pin == null : !callsUnreadCode(target, pin));
    }

    /** Such a function may catch the standby's refusal of its write. */
    private boolean callsUnreadCode(Target target, @Nullable Pin pin) {
        return (!state.knowsCodeAt(target) || (pin != null && pin.reason() == Pin.Reason.UNREAD_CODE))
                && request.executed().stream()
                        .anyMatch(statement -> !statement.routines().isEmpty());
    }

    /** Whether no other server could run the request. */
    private boolean isLastResort(Route.Run run) {
        return run.site() == Site.LEADER || replication.isReadReplica();
    }

    private void avoid(Site site) {
        unreachable.add(site);
        attempt.complete(new Retry());
    }

    private Future<ReadGrant> applied(long index, ClientSettings settings) {
        return read(new ReadRequest(ReadLevel.LOCAL, index, Duration.ZERO, deadlineNanos(settings)));
    }

    private Future<ReadGrant> atOwnServer(ReadRequest read) {
        return Stages.onLoop(session.loop(), placement.await(read));
    }

    private Future<ReadGrant> read(ReadRequest read) {
        return Stages.onLoop(session.loop(), replication.awaitRead(read));
    }

    private long deadlineNanos(ClientSettings settings) {
        return sinceNanos + settings.timeout().toNanos();
    }

    private <T> void await(Wait reason, Future<T> future, Consumer<AsyncResult<T>> next) {
        if (future.isComplete()) {
            next.accept(future);
            return;
        }
        wait = reason;
        int current = waits;
        var _ = future.onComplete(result -> session.handle(() -> {
            if (waits == current) {
                stop();
                next.accept(result);
            }
        }));
    }
}
