package io.omnisql.session.leader;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Counts the open transactions of one primary, and admits no new ones during a pause. That of a planned handover never ends. Thread-safe. */
final class Handover {
    private CompletableFuture<Void> quiet = CompletableFuture.completedFuture(null);
    private CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);
    private int open;
    private volatile @Nullable CompletableFuture<Void> dismissal;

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

    /** No session begins from now on, and no backend ends before the caller has completed the result. */
    synchronized CompletableFuture<Void> dismiss() {
        var allSilent = new CompletableFuture<Void>();
        dismissal = allSilent;
        return allSilent;
    }

    /** The result of {@link #dismiss}; null before that. */
    @Nullable
    CompletableFuture<Void> dismissal() {
        return dismissal;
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
