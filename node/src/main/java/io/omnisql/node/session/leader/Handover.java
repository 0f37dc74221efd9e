package io.omnisql.node.session.leader;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Counts the open transactions of one primary, and admits no new ones once a planned handover has begun. Thread-safe. */
final class Handover {
    private final CompletableFuture<Void> quiet = new CompletableFuture<>();
    private int open;
    private boolean hasBegun;

    /** Counts a new transaction. Returns false if it must wait for the end of the term. */
    synchronized boolean enter() {
        open += hasBegun ? 0 : 1;
        return !hasBegun;
    }

    /** A transaction that was counted has ended. */
    synchronized void leave() {
        open--;
        completeIfQuiet();
    }

    /** Completes when no transaction is open. */
    synchronized CompletionStage<Void> begin() {
        hasBegun = true;
        completeIfQuiet();
        return quiet;
    }

    private void completeIfQuiet() {
        if (hasBegun && open == 0) {
            quiet.complete(null);
        }
    }
}
