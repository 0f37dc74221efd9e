package io.omnisql.session.execution;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.session.cluster.ReadGrant;
import io.omnisql.session.cluster.ReadRequest;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.code.Routines;
import io.omnisql.session.plan.Findings.Code;
import io.omnisql.session.plan.Plan;
import io.omnisql.session.plan.Plan.Freshness;
import io.omnisql.session.plan.Readiness;
import io.omnisql.session.plan.Readiness.Fatal;
import io.omnisql.session.plan.Readiness.Refused;
import io.omnisql.session.plan.Readiness.Retry;
import io.omnisql.session.plan.Site;
import io.omnisql.session.plan.Step;
import io.omnisql.session.plan.Step.Recheck;
import io.omnisql.session.request.Errors;
import io.omnisql.session.request.Request;
import io.omnisql.session.server.Target;
import io.omnisql.session.server.Target.Loss;
import io.omnisql.session.sharing.Borrower;
import io.omnisql.session.state.ReadPlacement;
import io.omnisql.session.state.SessionState;
import io.omnisql.session.state.Stake;
import io.omnisql.session.state.Targets;
import io.omnisql.session.wire.Stages;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gets a target ready for each attempt at one request. It waits for a server and for the read level, opens the target, gives it the
 * session's state, and reads its stored code. Event loop only.
 */
final class Preparation {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);
    static final Future<ReadGrant> GRANTED = Future.succeededFuture(new ReadGrant.Local(0));

    private enum Wait {
        NONE,
        SERVER,
        READ_LEVEL,
        /** For a backend of a pool. */
        BACKEND,
        /** PostgreSQL runs statements of the node. Only this wait cannot be ended early. */
        CALL
    }

    /** What the preparations of one session work with. */
    record Parts(
            EventLoop loop,
            SessionState state,
            Targets targets,
            Borrower borrower,
            Replication replication,
            SessionsView view) {}

    private final EventLoop loop;
    private final Targets targets;
    private final Borrower borrower;
    private final SessionsView sessionsView;
    private final SessionState state;
    private final Replication replication;
    private final ReadPlacement placement;
    private final Request request;
    private final Consumer<ClientSettings> unavailable;

    private Promise<Readiness> attempt = Promise.promise();
    private Recheck recheck = Recheck.NOTHING;
    private @Nullable Target prepared;
    private Wait wait = Wait.NONE;

    /** Counts the waits that have ended, so that the future of an earlier one has no effect. */
    private int waits;

    private boolean hasReadAhead;
    private boolean hasSessionsView;
    private long sinceNanos = System.nanoTime();

    /** @param unavailable is told if the cluster cannot serve the request in time */
    Preparation(Parts parts, Request request, Consumer<ClientSettings> unavailable) {
        this.loop = parts.loop;
        this.targets = parts.targets;
        this.borrower = parts.borrower;
        this.sessionsView = parts.view;
        this.state = parts.state;
        this.replication = parts.replication;
        this.placement = targets.placement();
        this.request = request;
        this.unavailable = unavailable;
    }

    /**
     * Prepares an attempt. The future never fails, and does not complete after {@link #stop}.
     *
     * @param block the target of the open transaction block
     */
    Future<Readiness> start(Step.Prepare step, @Nullable Target block) {
        Promise<Readiness> own = Promise.promise();
        attempt = own;
        recheck = step.recheck();
        if (step.mayMove() && placement.review(step.plan(), targets, state)) {
            own.complete(new Readiness.Moved());
        } else if (step.plan() instanceof Plan.Run run) {
            provideSessionsView(run, block);
        } else {
            awaitServer(((Plan.Wait) step.plan()).settings());
        }
        return own.future();
    }

    /** The target that is {@link Readiness.Ready}. */
    Target target() {
        return Objects.requireNonNull(prepared);
    }

    private void provideSessionsView(Plan.Run run, @Nullable Target block) {
        if (hasSessionsView || run.prerequisite() != Plan.Prerequisite.SESSIONS_VIEW) {
            awaitReadLevel(run, block);
            return;
        }
        hasSessionsView = true;
        var everything = new ReadRequest(
                ReadLevel.LINEARIZABLE, 0, Duration.ZERO, System.nanoTime() + Target.CALL_MIN.toNanos());
        Future<?> installed = sessionsView.install(targets, Target.CALL_MIN, () -> read(everything));
        await(Wait.CALL, installed, _ -> {
            restartTimeout();
            awaitReadLevel(run, block);
        });
    }

    /** Ends the current wait without a result. */
    void stop() {
        if (wait == Wait.BACKEND) {
            borrower.stopWaiting();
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

    /** Gives the request its whole timeout again. */
    void restartTimeout() {
        sinceNanos = System.nanoTime();
    }

    /** Completes when the server's data are fresh enough for the part; usually it is complete already. */
    Future<ReadGrant> freshness(Plan.Run run, Request part) {
        ClientSettings settings = run.settings();
        if (run.freshness() == Freshness.OWN_NODE) {
            long index = Math.max(settings.notBefore(), state.position().writtenIndex());
            var read = new ReadRequest(settings.readLevel(), index, settings.maxStaleness(), deadlineNanos(settings));
            // Reads share a gateway's calls, so an index that may never be decided must wait by itself.
            return placement.isRemote()
                            && settings.notBefore() > state.position().seenIndex()
                    ? applied(settings.notBefore(), settings)
                            .compose(known -> known instanceof ReadGrant.Local
                                    ? atOwnServer(read)
                                    : Future.succeededFuture(known))
                    : atOwnServer(read);
        }
        if (run.freshness() != Freshness.ANY
                && settings.notBefore() > state.position().seenIndex()) {
            return applied(settings.notBefore(), settings);
        }
        // The node that hands out a token tries to show the write itself. The token is valid in any case.
        return part.showsAppliedIndex()
                ? applied(Math.max(state.position().writtenIndex(), placement.readIndex()), settings)
                        .compose(any -> GRANTED)
                : GRANTED;
    }

    private void awaitServer(ClientSettings settings) {
        SqlError refusal = replication.unavailability().orElse(null);
        if (refusal != null || System.nanoTime() - deadlineNanos(settings) >= 0) {
            SqlError timeout = replication.isReadReplica() ? Errors.NO_POSTGRES : Errors.NO_LEADER;
            refuse(settings, refusal == null ? timeout : refusal);
            return;
        }
        Promise<Void> over = Promise.promise();
        long _ = Stages.schedule(loop.context(), RETRY_INTERVAL, over::complete);
        await(Wait.SERVER, over.future(), ignored -> attempt.complete(new Retry()));
    }

    private void awaitReadLevel(Plan.Run run, @Nullable Target block) {
        await(Wait.READ_LEVEL, freshness(run, request), grant -> {
            if (grant.result() instanceof ReadGrant.Refused(SqlError error)) {
                refuse(run.settings(), error);
            } else if (grant.failed()) {
                awaitServer(run.settings());
            } else if (block != null) {
                ready(block, new Readiness.Ready(Code.UNCHECKED, false, false));
            } else {
                open(run);
            }
        });
    }

    private void open(Plan.Run run) {
        Target target = targets.get(run.site());
        Stake stake = state.stake();
        if (stake.lacksHoldings() && !stake.isReclaiming()) {
            attempt.complete(new Retry());
        } else if (target == null) {
            var left = Duration.ofNanos(deadlineNanos(run.settings()) - System.nanoTime());
            Future<?> opening = borrower.open(run.site(), left, Target.callLimit(run.settings()), stake.isReclaiming());
            await(borrower.isWaiting() ? Wait.BACKEND : Wait.CALL, opening, opened -> {
                if (opened.succeeded()) {
                    open(run);
                } else if (opened.cause() instanceof SqlFailure refused && isLastResort(run)) {
                    attempt.complete(
                            Targets.endsSession(refused) ? new Fatal(refused.error()) : new Refused(refused.error()));
                } else {
                    attempt.complete(new Readiness.Unreachable());
                }
            });
        } else if (target.server().isCurrent()) {
            copyState(run, target);
        } else {
            target.lose(Loss.UNEXPLAINED);
            attempt.complete(new Retry());
        }
    }

    private void copyState(Plan.Run run, Target target) {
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
        await(
                Wait.CALL,
                state.copyTo(target, recheck == Recheck.READ_ONLY_QUERY, Target.callLimit(run.settings())),
                copied -> {
                    if (copied.succeeded()) {
                        checkRepetition(run, target);
                    } else if (copied.cause() instanceof SqlFailure && isLastResort(run)) {
                        attempt.complete(new Fatal(Errors.SETTINGS_LOST));
                    } else {
                        attempt.complete(new Readiness.Unreachable());
                    }
                });
    }

    private void checkRepetition(Plan.Run run, Target target) {
        if (recheck == Recheck.NOTHING) {
            readCode(run, target, false, false);
            return;
        }
        Duration limit = Target.callLimit(run.settings());
        Future<Boolean> callsWriter = recheck == Recheck.SLOTS
                ? Future.succeededFuture(false)
                : state.code()
                        .read(target)
                        .compose(_ -> Routines.mayHaveWritten(
                                target, request.executed(), recheck == Recheck.READ_ONLY_QUERY, limit));
        Future<Boolean> hasSlots = callsWriter.compose(_ -> run.site() == Site.LEADER
                ? state.code().readIfSlotsExist(target, limit)
                : Future.succeededFuture(false));
        await(Wait.CALL, hasSlots, found -> {
            if (target.loss() != null) {
                attempt.complete(new Retry());
            } else if (found.succeeded()) {
                readCode(run, target, callsWriter.result(), found.result());
            } else {
                attempt.complete(new Refused(Errors.UNKNOWN_OUTCOME));
            }
        });
    }

    /** If the primary's code cannot be read, that of the last read decides. */
    private void readCode(Plan.Run run, Target target, boolean callsWriter, boolean hasSlots) {
        boolean isPrimary = run.site() == Site.LEADER;
        Future<?> code = isPrimary
                ? readCodeAhead(run, target)
                : run.freshness() == Freshness.ANY
                        ? Future.succeededFuture()
                        : state.code().read(target);
        await(Wait.CALL, code, read -> {
            if (!isPrimary && Errors.isDatabaseReplaced(read.cause())) {
                attempt.complete(new Fatal(Errors.DATABASE_REPLACED));
            } else {
                Code known = read.failed() && !isPrimary
                        ? Code.UNREADABLE
                        : state.code().current(target) != null ? Code.CURRENT : Code.OUTDATED;
                ready(target, new Readiness.Ready(known, callsWriter, hasSlots));
            }
        });
    }

    private Future<?> readCodeAhead(Plan.Run run, Target target) {
        if (hasReadAhead || run.prerequisite() == Plan.Prerequisite.NOTHING) {
            return Future.succeededFuture();
        }
        hasReadAhead = true;
        return state.readCodeAhead(target, request.executed(), Target.callLimit(run.settings()));
    }

    private void ready(Target target, Readiness.Ready ready) {
        prepared = target;
        attempt.complete(target.loss() == null ? ready : new Retry());
    }

    private void refuse(ClientSettings settings, SqlError error) {
        unavailable.accept(settings);
        attempt.complete(new Refused(error));
    }

    /** Whether no other server could run the request. */
    private boolean isLastResort(Plan.Run run) {
        return run.site() == Site.LEADER || replication.isReadReplica();
    }

    private Future<ReadGrant> applied(long index, ClientSettings settings) {
        return read(new ReadRequest(ReadLevel.LOCAL, index, Duration.ZERO, deadlineNanos(settings)));
    }

    private Future<ReadGrant> atOwnServer(ReadRequest read) {
        return Stages.onLoop(loop.context(), placement.await(read));
    }

    private Future<ReadGrant> read(ReadRequest read) {
        return Stages.onLoop(loop.context(), replication.awaitRead(read));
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
        var _ = future.onComplete(result -> loop.handle(() -> {
            if (waits == current) {
                stop();
                next.accept(result);
            }
        }));
    }
}
