package io.omnisql.node.replication.primary;

import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A session of the node that is replaced when it was ended or hangs, so that this alone causes no failover. For one thread. */
final class ReconnectingSession implements AutoCloseable {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(15);
    private static final int ATTEMPTS_MAX = 4;

    private final PostgresServer server;
    private @Nullable PostgresSession session;

    ReconnectingSession(PostgresServer server) {
        this.server = server;
    }

    /** Runs a query that may be repeated, and returns its only value. */
    String single(String sql, String... values) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                PostgresSession current = open();
                current.deadline(ANSWER_MAX);
                return current.single(sql, values);
            } catch (IOException e) {
                close();
                if (attempt == ATTEMPTS_MAX || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
    }

    private PostgresSession open() throws IOException {
        if (session == null) {
            session = server.session(ANSWER_MAX);
        }
        return session;
    }

    @Override
    public void close() {
        if (session != null) {
            session.close();
            session = null;
        }
    }
}
