package io.omnisql.session;

import io.omnisql.session.leader.Control.Watch;
import io.omnisql.session.cluster.WatchedWrite;
import io.omnisql.session.RequestListener.ReadPlace;
import io.omnisql.session.RequestListener.WriteOutcome;
import io.omnisql.session.leader.Control;
import io.omnisql.session.plan.Plan;
import io.omnisql.session.plan.Plan.Freshness;
import io.omnisql.session.plan.Planner;
import io.omnisql.session.plan.Site;
import io.omnisql.session.request.PlainRequest;
import io.omnisql.session.server.Server;
import io.omnisql.session.server.Target;
import io.omnisql.session.state.SessionState;
import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.Frames;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A plain request on the thin path: it needs no wait, and cannot change the session. So its bytes and those of its answer are only passed
 * on. It changes no state before its answer, so at any other event an {@link Execution} can take it over. Event loop only.
 *
 * @param watch that of a write in autocommit mode
 */
record ThinRequest(
        Session session,
        PlainRequest request,
        Transaction transaction,
        Plan.Run plan,
        Target target,
        @Nullable WatchedWrite watch,
        long sentNanos) {
    private static final int READY_BYTES = Frames.HEADER_BYTES + 1;

    /** Null if the request needs an {@link Execution}. Otherwise the caller must {@link #send} it. */
    static @Nullable ThinRequest of(Session session, PlainRequest request, Transaction transaction) {
        if (transaction.status() == 'E' || transaction instanceof Transaction.Lost) {
            return null;
        }
        Target block = transaction instanceof Transaction.Block open ? open.target() : null;
        SessionState state = session.state();
        if (!(Planner.plan(request, transaction.state(), session.facts()) instanceof Plan.Run run)
                || !run.isThin()
                || !isFresh(session, run)
                || (block == null && session.targets().placement().review(run, session.targets(), state))) {
            return null;
        }
        Target target = block == null ? session.targets().get(run.site()) : block;
        if (target == null
                || (block == null && !(target.server().isCurrent() && state.isSettledAt(target)))
                || !state.isHarmlessAt(target, request.statement())
                || (block == null && !state.knowsCodeAhead(target))) {
            return null;
        }
        WatchedWrite watch = run.delivery().isWatched() && target.server() instanceof Server.OfTerm primary
                ? session.shared().replication().watch(primary.term())
                : null;
        return new ThinRequest(session, request, transaction, run, target, watch, System.nanoTime());
    }

    /** Whether the read level is met without asking another node. */
    private static boolean isFresh(Session session, Plan.Run run) {
        if (run.freshness() != Freshness.OWN_NODE) {
            return true;
        }
        ClientSettings settings = run.settings();
        long needed = Math.max(settings.notBefore(), session.state().writtenIndex());
        // A primary shows a commit only a moment after it counts as applied.
        long shown = run.site() == Site.STANDBY ? session.shared().replication().appliedIndex() : 0;
        return settings.readLevel() == ReadLevel.LOCAL
                && settings.maxStaleness().isZero()
                && needed <= shown
                && !session.targets().placement().mustAsk(run.site());
    }

    void send() {
        ReadLevel level = plan.settings().readLevel();
        if (request.isRead()) {
            boolean isHere = !(target.server() instanceof Server.OfTerm primary) || primary.isHere();
            session.shared()
                    .listener()
                    .get()
                    .readRouted(level, isHere ? ReadPlace.HERE : ReadPlace.LEADER, Duration.ZERO);
        }
        Control.Start start = plan.site() == Site.LEADER ? Control.Start.of(plan, logged()) : null;
        if (transaction instanceof Transaction.Block) {
            session.journal().begin(true, true);
            session.journal().sent(request, start);
        }
        target.pass(start == null ? request.bytes() : start.encode().appendBuffer(request.bytes()), this::take);
        if (watch != null && (request.isSimple() || session.targets().pipelineOpensBlock())) {
            target.endsWithOwnStatement(); // The leader's COMMIT.
        }
    }

    private Control.@Nullable Watch logged() {
        if (watch != null) {
            return new Control.Watch(Control.Watch.Kind.WRITE, watch.id());
        }
        return request.isRead() || request.isSimple()
                ? null
                : session.blockWatch().write(target, request.statement());
    }

    /** Stored code may have changed while the statement ran. */
    private boolean take(Buffer answer) {
        SessionState state = session.state();
        if (!session.isPassing(this) || !state.isHarmlessAt(target, request.statement())) {
            return false;
        }
        state.executedHarmless(target, request, transaction instanceof Transaction.Block);
        if (transaction instanceof Transaction.Block) {
            session.journal().received(answer.slice(0, answer.length() - READY_BYTES));
            session.journal().end(plan.settings());
        }
        if (watch != null) {
            watch.close();
            Duration taken = Duration.ofNanos(System.nanoTime() - sentNanos);
            session.shared().listener().get().writeEnded(WriteOutcome.DONE, taken);
        }
        session.shared().listener().get().passedThin();
        session.thinRequestEnded(this, answer);
        return true;
    }
}
