package io.omnisql.session.execution;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.session.cluster.WatchedWrite;
import io.omnisql.session.execution.RequestListener.ReadPlace;
import io.omnisql.session.execution.RequestListener.WriteOutcome;
import io.omnisql.session.leader.Control;
import io.omnisql.session.plan.Plan;
import io.omnisql.session.plan.Plan.Freshness;
import io.omnisql.session.plan.Planner;
import io.omnisql.session.plan.Site;
import io.omnisql.session.replay.BlockJournal;
import io.omnisql.session.request.PlainRequest;
import io.omnisql.session.server.Server;
import io.omnisql.session.server.Target;
import io.omnisql.session.state.SessionState;
import io.omnisql.session.state.Targets;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Runs the plain requests that need no wait, and cannot change the session. Their bytes and those of their answers are only passed on. It
 * changes no state before an answer, so at any other event an {@link Execution} can take the request over. Event loop only.
 */
public final class ThinPath {
    private static final int READY_BYTES = Frames.HEADER_BYTES + 1;

    private final RequestOwner owner;
    private final RequestRunner.Node node;
    private final SessionFacts facts;
    private final SessionState state;
    private final BlockJournal journal;
    private final Targets targets;
    private final BlockWatch blockWatch;

    ThinPath(RequestOwner owner, RequestRunner.Node node, SessionFacts facts, Targets targets, BlockWatch blockWatch) {
        this.owner = owner;
        this.node = node;
        this.facts = facts;
        this.state = facts.state();
        this.journal = facts.journal();
        this.targets = targets;
        this.blockWatch = blockWatch;
    }

    /** Null if the request needs an {@link Execution}. Otherwise the caller must {@link #send} it. */
    public @Nullable ThinRequest admit(PlainRequest request, Transaction transaction) {
        if (transaction.status() == 'E' || transaction instanceof Transaction.Lost) {
            return null;
        }
        Target block = transaction instanceof Transaction.Block open ? open.target() : null;
        if (!(Planner.plan(request, transaction.state(), facts) instanceof Plan.Run run)
                || !run.isThin()
                || !isFresh(run)
                || (block == null && targets.placement().review(run, targets, state))) {
            return null;
        }
        Target target = block == null ? targets.get(run.site()) : block;
        if (target == null
                || (block == null && !(target.server().isCurrent() && state.isSettledAt(target)))
                || !state.isHarmlessAt(target, request.statement())
                || (block == null && !state.code().isKnownAhead(target))) {
            return null;
        }
        WatchedWrite watch = run.delivery().isWatched() && target.server() instanceof Server.OfTerm primary
                ? node.replication().watch(primary.term())
                : null;
        return new ThinRequest(request, transaction, run, target, watch, System.nanoTime());
    }

    /** Whether the read level is met without asking another node. */
    private boolean isFresh(Plan.Run run) {
        if (run.freshness() != Freshness.OWN_NODE) {
            return true;
        }
        ClientSettings settings = run.settings();
        long needed = Math.max(settings.notBefore(), state.position().writtenIndex());
        // A primary shows a commit only a moment after it counts as applied.
        long shown = run.site() == Site.STANDBY ? node.replication().appliedIndex() : 0;
        return settings.readLevel() == ReadLevel.LOCAL
                && settings.maxStaleness().isZero()
                && needed <= shown
                && !targets.placement().mustAsk(run.site());
    }

    /** Its answer goes to {@link RequestOwner#thinRequestEnded}, unless it needs more care. */
    public void send(ThinRequest thin) {
        PlainRequest request = thin.request();
        Plan.Run plan = thin.plan();
        Target target = thin.target();
        ReadLevel level = plan.settings().readLevel();
        if (request.isRead()) {
            boolean isHere = !(target.server() instanceof Server.OfTerm primary) || primary.isHere();
            node.listener().get().readRouted(level, isHere ? ReadPlace.HERE : ReadPlace.LEADER, Duration.ZERO);
        }
        Control.Start start = plan.site() == Site.LEADER ? Control.Start.of(plan, logged(thin)) : null;
        if (thin.isInBlock()) {
            journal.begin(true, true);
            journal.sent(request, start);
        }
        target.pass(
                start == null ? request.bytes() : start.encode().appendBuffer(request.bytes()),
                answer -> take(thin, answer));
        if (thin.watch() != null && (request.isSimple() || targets.pipelineOpensBlock())) {
            target.endsWithOwnStatement(); // The leader's COMMIT.
        }
    }

    private Control.@Nullable Watch logged(ThinRequest thin) {
        PlainRequest request = thin.request();
        WatchedWrite watch = thin.watch();
        if (watch != null) {
            return new Control.Watch(Control.Watch.Kind.WRITE, watch.id());
        }
        return request.isRead() || request.isSimple() ? null : blockWatch.write(thin.target(), request.statement());
    }

    /** Stored code may have changed while the statement ran. */
    private boolean take(ThinRequest thin, Buffer answer) {
        PlainRequest request = thin.request();
        Target target = thin.target();
        WatchedWrite watch = thin.watch();
        if (!owner.isPassing(thin) || !state.isHarmlessAt(target, request.statement())) {
            return false;
        }
        state.executedHarmless(target, request, thin.isInBlock());
        if (thin.isInBlock()) {
            journal.received(answer.slice(0, answer.length() - READY_BYTES));
            journal.end(thin.plan().settings());
        }
        if (watch != null) {
            watch.close();
            Duration taken = Duration.ofNanos(System.nanoTime() - thin.sentNanos());
            node.listener().get().writeEnded(WriteOutcome.DONE, taken);
        }
        node.listener().get().passedThin();
        owner.thinRequestEnded(thin, answer);
        return true;
    }
}
