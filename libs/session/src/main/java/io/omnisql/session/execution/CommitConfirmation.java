package io.omnisql.session.execution;

import io.omnisql.session.server.Server;
import io.omnisql.session.wire.Stages;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The wait between finding a commit in the log and acknowledging it. If only the link has broken, the primary still answers reads, and
 * shows the commit only when its backend has finished. Event loop only.
 */
final class CommitConfirmation {
    private static final Duration INTERVAL = Duration.ofMillis(20);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(2);

    private final Context loop;
    private final Server.OfTerm primary;
    private final long deadlineNanos;
    private final Promise<Void> over = Promise.promise();

    private CommitConfirmation(Context loop, Server.OfTerm primary, Duration limit) {
        this.loop = loop;
        this.primary = primary;
        this.deadlineNanos = System.nanoTime() + limit.toNanos();
    }

    /**
     * Completes when the server shows the commits that are decided now, when a later term has begun, or after the limit. Never fails. A
     * session of this node's own primary is lost only with its backend or its term, so it need not wait.
     */
    static Future<Void> await(Context loop, Server server, Duration limit) {
        if (!(server instanceof Server.OfTerm primary) || primary.isHere()) {
            return Future.succeededFuture();
        }
        var confirmation = new CommitConfirmation(loop, primary, limit);
        confirmation.watch();
        confirmation.ask(INTERVAL);
        return confirmation.over.future();
    }

    private void watch() {
        if (primary.hasSuccessor() || System.nanoTime() - deadlineNanos >= 0) {
            over.tryComplete();
        } else if (!over.future().isComplete()) {
            long _ = Stages.schedule(loop, INTERVAL, this::watch);
        }
    }

    /** Asks again after this pause if the leader gives no answer. */
    private void ask(Duration pause) {
        if (over.future().isComplete()) {
            return;
        }
        Duration next = Collections.min(List.of(pause.multipliedBy(2), PAUSE_MAX));
        var _ = primary.confirmCommits()
                .onSuccess(_ -> over.tryComplete())
                .onFailure(_ -> Stages.schedule(loop, pause, () -> ask(next)));
    }
}
