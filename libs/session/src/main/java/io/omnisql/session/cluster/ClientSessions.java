package io.omnisql.session.cluster;

import io.omnisql.admin.SessionList;
import java.time.Duration;
import java.util.List;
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

    /** The sessions whose open transactions have lasted a while, and could not continue at the next primary. Takes up to a few seconds. */
    CompletionStage<List<SessionList.Session>> lastingWork(Primary primary);

    /** Begins a {@link #pause}, and completes when only transactions are open that can continue. After the limit it returns the others. */
    CompletionStage<List<SessionList.Session>> settle(Primary primary, CompletionStage<Void> end, Duration limit);

    /** Ends all sessions of this primary so that they can reclaim their locks and channels at the next one. The term must end afterwards. */
    CompletionStage<Void> dismiss(Primary primary);
}
