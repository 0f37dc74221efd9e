package io.omnisql.node.session;

import io.omnisql.node.session.RequestListener.ReadPlace;
import io.omnisql.node.session.backend.Server;
import io.omnisql.node.session.backend.SessionState;
import io.omnisql.node.session.backend.Target;
import io.omnisql.node.session.leader.Control;
import io.omnisql.node.session.routing.PlainRequest;
import io.omnisql.node.session.routing.Route;
import io.omnisql.node.session.routing.Route.Delivery;
import io.omnisql.node.session.routing.Route.Freshness;
import io.omnisql.node.session.routing.Site;
import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.Frames;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A plain request on the thin path: it needs no wait, and cannot commit a write or change the session. So its bytes and those of its answer
 * are only passed on. It changes no state before its answer, so at any other event an {@link Execution} can take it over. Event loop only.
 */
record ThinRequest(
        Session session, PlainRequest request, Transaction transaction, Route.Run run, Target target, long sentNanos) {
    private static final int READY_BYTES = Frames.HEADER_BYTES + 1;

    /** Null if the request needs an {@link Execution}. */
    static @Nullable ThinRequest of(Session session, PlainRequest request, Transaction transaction) {
        Target block = transaction instanceof Transaction.Block open ? open.target() : null;
        if (transaction.status() == 'E' || (block == null && !request.isRead())) {
            return null;
        }
        SessionState state = session.state();
        Route route = request.route(
                state.view(block == null ? null : block.site()),
                session.shared().servers().view(Set.of()));
        if (!(route instanceof Route.Run run) || run.delivery() != Delivery.PLAIN || !isFresh(session, run)) {
            return null;
        }
        Target target = block == null ? session.targets().get(run.site()) : block;
        if (target == null || (block == null && !(target.server().isCurrent() && state.isSettledAt(target)))) {
            return null;
        }
        return state.isHarmlessAt(target, request.statement())
                ? new ThinRequest(session, request, transaction, run, target, System.nanoTime())
                : null;
    }

    /** Whether the read level is met without asking another node. */
    private static boolean isFresh(Session session, Route.Run run) {
        if (run.freshness() != Freshness.OWN_NODE) {
            return run.freshness() == Freshness.ANY;
        }
        ClientSettings settings = run.settings();
        long needed = Math.max(settings.notBefore(), session.state().writtenIndex());
        // A primary shows a commit only a moment after it counts as applied.
        long shown = run.site() == Site.STANDBY ? session.shared().replication().appliedIndex() : 0;
        return settings.readLevel() == ReadLevel.LOCAL
                && settings.maxStaleness().isZero()
                && needed <= shown;
    }

    void send() {
        ReadLevel level = run.settings().readLevel();
        if (request.isRead()) {
            boolean isHere = !(target.server() instanceof Server.OfTerm primary) || primary.isHere();
            session.shared()
                    .listener()
                    .get()
                    .readRouted(level, isHere ? ReadPlace.HERE : ReadPlace.LEADER, Duration.ZERO);
        }
        Control.Start start = null;
        if (run.site() == Site.LEADER) {
            Control.Watch watch = request.isRead() ? null : session.blockWatch().write(target, request.statement());
            start = Control.Start.plain(level != ReadLevel.LOCAL, run.settings().timeout(), watch);
        }
        if (transaction instanceof Transaction.Block) {
            session.journal().begin(true, true);
            session.journal().sent(request.statement(), start, request.bytes());
        }
        target.pass(start == null ? request.bytes() : start.encode().appendBuffer(request.bytes()), this::take);
    }

    /** Stored code may have changed while the statement ran. */
    private boolean take(Buffer answer) {
        SessionState state = session.state();
        if (!session.isPassing(this) || !state.isHarmlessAt(target, request.statement())) {
            return false;
        }
        state.saw(target.appliedIndex(), false);
        if (transaction instanceof Transaction.Block) {
            state.executedHarmless();
            session.journal().received(answer.slice(0, answer.length() - READY_BYTES));
            session.journal().end(run.settings());
        }
        session.shared().listener().get().passedThin();
        session.thinRequestEnded(this, answer);
        return true;
    }
}
