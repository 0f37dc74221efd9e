package io.omnisql.node.session;

import io.omnisql.node.postgres.client.PostgresError;
import io.omnisql.node.postgres.scram.ScramVerifier;
import io.omnisql.node.replication.ClientSessions;
import io.omnisql.node.replication.Replication;
import io.omnisql.node.session.admission.PasswordAttempts;
import io.vertx.core.Context;
import io.vertx.core.net.NetSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The server for PostgreSQL clients, as the other parts of the node use it. Thread-safe. */
public interface SqlServer extends LocalSessions, ClientSessions {
    /** Opens the port. The sessions are spread over these event loops. */
    CompletionStage<Void> start(List<Context> loops);

    /** Whether the port is open. */
    boolean isOpen();

    /** Takes a connection that a peer has opened with {@link Replication#connect}. Called on the connection's event loop. */
    void acceptRelayed(NetSocket socket);

    /** Refuses new clients and ends sessions after their transaction, or reverses that. */
    void drain(boolean drain);

    /** Number of authenticated clients of the SQL port. */
    int sessions();

    /** Blocks until no client is connected or the time is over. */
    void awaitNoSessions(Duration timeout) throws InterruptedException;

    /** The limit for wrong passwords, which HTTP shares. */
    PasswordAttempts passwordAttempts();

    /**
     * The role's current SCRAM verifier, or one that matches no password if the role cannot log in with a password. Fails with {@link
     * PostgresError} 57P03 if this node has no PostgreSQL to ask.
     */
    CompletionStage<ScramVerifier> verifier(String role);

    /** The same from what this node knows now, without asking the leader. A recent change of the role may be missing. */
    CompletionStage<ScramVerifier> localVerifier(String role);

    /** Reports requests to this listener from now on. */
    void setListener(RequestListener listener);

    /** Closes the port and all sessions. Blocks for at most {@code grace} while statements run. */
    void stop(Duration grace);
}
