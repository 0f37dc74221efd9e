package io.omnisql.node.session;

import io.omnisql.node.postgres.client.PostgresError;
import io.vertx.core.buffer.Buffer;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Opens client sessions within this process. HTTP and the admin API use them, so they share routing and failover with the SQL port. */
public interface LocalSessions {
    /**
     * Opens a session for a role that the caller has authenticated. Any thread. Fails with {@link PostgresError} if the node or
     * PostgreSQL refuses it.
     *
     * @param startup as in a StartupMessage: {@code user}, {@code database} and settings. Only the node's own fixed statements may name
     *     the superuser
     * @param receiver gets everything after the session's first ReadyForQuery
     */
    CompletionStage<Session> open(Map<String, String> startup, Receiver receiver);

    /** The client's end of a session. Thread-safe; no method blocks. */
    interface Session {
        /** Sends complete frontend messages of PostgreSQL's protocol. */
        void send(Buffer messages);

        /** Cancels the running request, like a CancelRequest. */
        void cancel();

        /** Ends the session. */
        void close();
    }

    /** Receives the answers of a session, on its event loop. */
    interface Receiver {
        /** The next bytes of backend messages, cut anywhere. The receiver must limit what it keeps, and close the session beyond that. */
        void received(Buffer bytes);

        /** The session has ended. Called once. */
        void closed();
    }
}
