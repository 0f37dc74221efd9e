package io.omnisql.postgres.server;

import java.io.IOException;

/**
 * Switches the restart of subscriptions' workers on and off. PostgreSQL restarts a worker when {@code wal_retrieve_retry_interval} has
 * passed since its last start.
 */
public record WorkerRestarts(PostgresServer server) {
    /** The interval of a primary: the longest that PostgreSQL takes. */
    static final String NEVER = "24d";

    /** It overrides all other settings, and each start of PostgreSQL empties it. */
    private static final String FILE = "postgresql.auto.conf";

    /** Lets PostgreSQL start the missing workers. One that fails at once is not started a second time. */
    public void allow() throws IOException {
        server.files().write(FILE, "wal_retrieve_retry_interval = 1s\n");
        reload();
    }

    /** Reverses {@link #allow}. Needs no space on the disk. */
    public void forbid() throws IOException {
        server.files().delete(FILE);
        reload();
    }

    private void reload() throws IOException {
        server.queries().execute("SELECT pg_reload_conf()");
    }
}
