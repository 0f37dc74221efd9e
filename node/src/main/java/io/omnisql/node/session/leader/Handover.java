package io.omnisql.node.session.leader;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Counts the open transactions of one primary, and makes new ones wait during a planned handover. Thread-safe. */
final class Handover {
    private int open;
    private @Nullable Hold hold;

    private record Hold(CompletableFuture<Void> quiet, CompletableFuture<Void> released) {}

    /** Counts a new transaction and returns null, or returns the stage after which the caller may try again. */
    synchronized @Nullable CompletionStage<Void> enter() {
        if (hold != null) {
            return hold.released();
        }
        open++;
        return null;
    }

    /** A transaction that was counted has ended. */
    void leave() {
        Hold waiting;
        synchronized (this) {
            waiting = --open == 0 ? hold : null;
        }
        if (waiting != null) {
            waiting.quiet().complete(null);
        }
    }

    /** Makes new transactions wait. Completes when none is open. */
    synchronized CompletionStage<Void> hold() {
        if (hold == null) {
            hold = new Hold(new CompletableFuture<>(), new CompletableFuture<>());
        }
        if (open == 0) {
            hold.quiet().complete(null);
        }
        return hold.quiet();
    }

    /** Lets transactions start again. */
    void release() {
        Hold ended;
        synchronized (this) {
            ended = hold;
            hold = null;
        }
        if (ended != null) {
            ended.released().complete(null);
        }
    }
}
