package io.omnisql.session.leader;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Counts the open transactions of one primary, and admits no new ones during a pause. That of a planned handover never ends. Thread-safe. */
final class Handover {
    private CompletableFuture<Void> quiet = CompletableFuture.completedFuture(null);
    private CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);
    private int open;

    /** Counts a new transaction. Returns false if it must wait for {@link #resumed}. */
    synchronized boolean enter() {
        boolean mayBegin = resumed.isDone();
        open += mayBegin ? 1 : 0;
        return mayBegin;
    }

    /** Completes when the pauses that have begun so far are over. */
    synchronized CompletionStage<Void> resumed() {
        return resumed;
    }

    /** A transaction that was counted has ended. */
    synchronized void leave() {
        open--;
        if (open == 0) {
            quiet.complete(null);
        }
    }

    /** Begins a pause that lasts until {@code end}. Completes when no transaction is open. */
    synchronized CompletionStage<Void> pause(CompletionStage<Void> end) {
        resumed = CompletableFuture.allOf(resumed, end.toCompletableFuture());
        if (open > 0 && quiet.isDone()) {
            quiet = new CompletableFuture<>();
        }
        return quiet;
    }
}
