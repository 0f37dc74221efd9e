package io.omnisql.session.execution;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.sql.Pin;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.session.leader.Control;
import io.omnisql.session.plan.BlockLimits;
import io.omnisql.session.plan.Findings;
import io.omnisql.session.plan.Plan;
import io.omnisql.session.plan.Planner;
import io.omnisql.session.plan.Readiness;
import io.omnisql.session.plan.Site;
import io.omnisql.session.plan.Step;
import io.omnisql.session.plan.TransactionState;
import io.omnisql.session.request.Errors;
import io.omnisql.session.request.Request;
import io.omnisql.session.server.Script;
import io.omnisql.session.server.Target;
import io.omnisql.session.state.SessionState;
import io.omnisql.session.state.Stake;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes up at the next primary what a session had at a lost backend: its advisory locks and channels, and then its block. The leader
 * admits that only during its grace period, and only if nobody else can have had the locks. Event loop only.
 */
public final class Reclaim {
    private static final Request BEGIN = Request.running(Kind.BEGIN);

    /** The first successor of a failed leader may not last either. */
    private static final int LOSSES_MAX = 1;

    /** How it has ended. */
    public sealed interface Result {}

    /**
     * The block is open at this target.
     *
     * @param idleLeft how long it may wait for its next request; zero for no limit
     */
    public record Continued(Target target, Duration idleLeft) implements Result {}

    /** A block stays rolled back. The session has its locks and channels, unless it was stopped. */
    public record WithoutBlock() implements Result {}

    /** The session cannot continue. */
    public record Fatal(SqlError error) implements Result {}

    private final EventLoop loop;
    private final SessionFacts facts;
    private final SessionState state;
    private final Stake stake;
    private final Supplier<RequestListener> listener;
    private final @Nullable BlockReplay block;
    private final boolean needsClaim;
    private final Duration limit;
    private final Preparation preparation;
    private final Promise<Result> result = Promise.promise();
    private @Nullable Target running;

    /** The result once the running preparation has ended; null while it goes on. */
    private @Nullable Result verdict;

    private int losses;

    /** @param recorded the settings of the block to replay; null for none. {@link BlockReplay} has the other parameters */
    Reclaim(
            Execution.Parts parts,
            @Nullable ClientSettings recorded,
            List<Statement> interrupted,
            LongSupplier idleUntilNanos) {
        this.loop = parts.owner();
        this.facts = parts.facts();
        this.state = facts.state();
        this.stake = state.stake();
        this.listener = parts.node().listener();
        this.block = recorded == null ? null : new BlockReplay(facts, recorded, interrupted, idleUntilNanos);
        this.needsClaim = stake.lacksHoldings() || facts.blockNeedsClaim();
        this.limit = Target.callLimit(state.settings());
        this.preparation = new Preparation(parts.preparation(), BEGIN, _ -> {});
    }

    /** Waits for a primary and for its answers, together at most for this time. The future never fails. */
    public Future<Result> run(Duration timeout) {
        long timer = loop.schedule(timeout, () -> end(failure()));
        if (needsClaim) {
            stake.beginAttempt();
        }
        if ((needsClaim && stake.claim() == null) || (block == null && stake.dependsOnBlock())) {
            finish(failure(), false);
        } else {
            prepare(false);
        }
        return result.future().andThen(_ -> loop.cancelTimer(timer));
    }

    /** Whether the next primary's stored code has shown that the block writes to no foreign table. */
    boolean excludesForeignWrites() {
        return block != null && block.excludesForeignWrites();
    }

    /** Whether it has not reached a server yet. */
    public boolean waitsForCluster() {
        return preparation.waitsForCluster();
    }

    /** A term, the primary or the standby has changed. */
    public void clusterChanged() {
        if (preparation.waitsForServer()) {
            preparation.stop();
            prepare(false);
        }
    }

    /** Gives the block up as soon as the session's targets are free for other requests. The locks and channels can still be claimed. */
    public void stop() {
        end(new WithoutBlock());
    }

    /** Ends it while it {@link #waitsForCluster}, so that another can take its place. */
    public void withdraw() {
        preparation.stop();
        stake.endAttempt(false);
        result.tryComplete(new WithoutBlock());
    }

    private void end(Result how) {
        verdict = how;
        if (running != null || preparation.waitsForCluster()) {
            finish(how, false);
        }
    }

    private Result failure() {
        Pin pin = Objects.requireNonNullElse(state.pin(), new Pin(Pin.Reason.ADVISORY_LOCKS));
        return stake.lacksHoldings() ? new Fatal(Errors.stateLost(pin)) : new WithoutBlock();
    }

    /** @param isUnreachable whether the primary has just failed it */
    private void prepare(boolean isUnreachable) {
        Findings findings = Findings.NONE.onPrimary();
        Plan plan = Planner.plan(
                BEGIN, TransactionState.NONE, isUnreachable ? findings.avoiding(Site.LEADER) : findings, facts);
        var _ = preparation
                .start(new Step.Prepare(plan, false, Step.Recheck.NOTHING), null)
                .onSuccess(prepared -> {
                    switch (prepared) {
                        case Readiness.Fatal(SqlError error) -> finish(new Fatal(error), false);
                        case Readiness _ when verdict != null -> finish(verdict, false);
                        case Readiness.Retry _ -> prepare(false);
                        case Readiness.Unreachable _ -> prepare(true);
                        case Readiness.Ready _ -> runAt(preparation.target());
                        default -> finish(failure(), false);
                    }
                });
    }

    private void runAt(Target target) {
        running = target;
        var _ = claim(target)
                .compose(_ -> replay(target))
                .compose(replayed -> confirm(target).map(replayed))
                .onComplete(ended -> loop.handle(() -> ended(target, ended)));
    }

    private Future<?> claim(Target target) {
        if (needsClaim) {
            target.write(new Control.Reclaim(Objects.requireNonNull(stake.claim())).encode());
        }
        if (!stake.lacksHoldings()) {
            return Future.succeededFuture();
        }
        target.traces().keepPrivate();
        return target.call(
                        Control.Start.plain(true, limit)
                                .encode()
                                .appendBuffer(state.holdings().script().end()),
                        1,
                        limit)
                .expecting(answer -> answer.rows().isEmpty());
    }

    /** A block that fails must not cost the session its locks and channels. */
    private Future<Result> replay(Target target) {
        if (block == null) {
            return Future.succeededFuture(new WithoutBlock());
        }
        return block.runAt(target, needsClaim)
                .<Result>map(idleLeft -> new Continued(target, idleLeft))
                .recover(cause ->
                        stake.lacksHoldings() && !stake.dependsOnBlock() && !(cause instanceof BlockLimits.Expired)
                                ? rollBack(target)
                                : Future.failedFuture(cause));
    }

    private Future<Result> rollBack(Target target) {
        Script undo = new Script().add("ROLLBACK");
        return target.call(Control.Start.plain(false, limit).encode().appendBuffer(undo.end()), 1, limit)
                .onSuccess(_ -> state.copies().replayFailed(target, facts.journal()))
                .map(new WithoutBlock());
    }

    private Future<?> confirm(Target target) {
        if (!needsClaim) {
            return Future.succeededFuture();
        }
        Buffer messages = Control.Start.plain(false, limit).encode().appendBuffer(new Control.Reclaimed().encode());
        return target.call(messages.appendBuffer(FrontendMessage.SYNC), 1, limit);
    }

    private void ended(Target target, AsyncResult<Result> ended) {
        if (!target.equals(running)) {
            return;
        }
        if (ended.succeeded() && target.loss() == null) {
            running = null;
            if (block != null && ended.result() instanceof Continued) {
                block.adopt(target);
            }
            finish(ended.result(), true);
        } else if (ended.cause() instanceof BlockLimits.Expired expired) {
            finish(new Fatal(expired.error()), false);
        } else if (target.loss() != null && !needsClaim && ++losses <= LOSSES_MAX) {
            running = null;
            prepare(false);
        } else {
            finish(failure(), false);
        }
    }

    /** The end of the backend undoes all that an unfinished attempt has taken. */
    private void finish(Result how, boolean hasHoldings) {
        Target unfinished = running;
        running = null;
        if (result.future().isComplete()) {
            return;
        }
        preparation.stop();
        if (unfinished != null) {
            unfinished.abort();
        }
        stake.endAttempt(hasHoldings);
        if (block != null) {
            listener.get().replayed(how instanceof Continued);
            if (!(how instanceof Continued)) {
                facts.journal().clear();
            }
        }
        result.tryComplete(how);
    }
}
