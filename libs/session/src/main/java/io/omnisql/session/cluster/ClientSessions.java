package io.omnisql.session.cluster;

import java.util.concurrent.CompletionStage;

/** The client sessions of this node's primary, as a planned handover controls them. Thread-safe; no method blocks. */
public interface ClientSessions {
    /**
     * Makes new transactions on this primary wait, those of other nodes' clients too. Completes when none is open. Requests that wait
     * when the term ends have not reached PostgreSQL, so they continue on the next primary.
     */
    CompletionStage<Void> hold(Primary primary);

    /** Like {@link #hold}, but the transactions begin on this primary when {@code end} completes. The result counts only until then. */
    CompletionStage<Void> pause(Primary primary, CompletionStage<Void> end);
}
