package io.omnisql.node.postgres;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;

/** The PostgreSQL instance of this node, embedded or external. Thread-safe. */
public interface PostgresInstance extends AutoCloseable {
    /** Maximum number of transactions that clients have prepared. All nodes must use the same value. */
    int PREPARED_TRANSACTIONS_MAX = 200;

    /**
     * The private socket, the only way to connect to PostgreSQL. PostgreSQL trusts the role that a connection names, so only the node
     * may have access to the socket's folder.
     */
    UnixDomainSocketAddress socketAddress();

    /** The role that owns OmniSQL's own database objects. It has no password, so no client can log in as this role. */
    String superuser();

    /** Returns when PostgreSQL accepts sessions. Throws {@link IOException} after {@code timeout} or if the instance was closed. */
    void awaitReady(Duration timeout) throws IOException;

    /** Whether PostgreSQL accepts sessions, as far as the node knows. */
    boolean isReady();

    /** Registers a listener for changes of state. If PostgreSQL is ready already, the listener is notified immediately. */
    void addListener(Listener listener);

    /** Stops what this object started. */
    @Override
    void close();

    /** Gets changes of PostgreSQL's state on the thread that supervises it. Must not block for long. */
    interface Listener {
        /** PostgreSQL accepts sessions. */
        void ready();

        /**
         * All sessions have ended, and recent asynchronous commits may be lost. Called before PostgreSQL is restarted, so that no
         * client can read the older state before the listener knows of the crash.
         */
        void stopped();
    }
}
