package io.omnisql.node.migration;

import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.postgres.server.Superuser;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The running PostgreSQL of the old release, in a session of the superuser. No statement here evaluates an expression of a client. */
final class OldDatabase implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(OldDatabase.class);

    /** The old data may have logical slots, 20 replication origins and a prepared transaction for each client. Nothing replicates them. */
    static final Map<String, String> PARAMETERS = Map.of(
            "wal_level", "logical",
            "max_replication_slots", "32",
            "max_prepared_transactions", "2000",
            "synchronous_standby_names", "",
            "autovacuum", "off");

    /** They override what the administrator has set for the sessions of clients. */
    private static final Map<String, String> SESSION_OPTIONS =
            Superuser.with(Map.of("application_name", "omnisql", "synchronous_commit", "local", "lock_timeout", "0"));

    private static final Duration STEP_MAX = Duration.ofHours(1);

    private final PostgresServer server;
    private final PostgresSession session;

    private OldDatabase(PostgresServer server) throws IOException {
        this.server = server;
        this.session = Superuser.open(server.socketAddress(), Names.DATABASE, SESSION_OPTIONS, STEP_MAX);
        session.deadline(STEP_MAX);
    }

    /** Starts PostgreSQL, which recovers from a crash if necessary. */
    static OldDatabase start(PostgresServer server) throws IOException {
        server.kill();
        try {
            server.startPrimary();
            server.awaitSessions(STEP_MAX);
            return new OldDatabase(server);
        } catch (IOException e) {
            server.kill();
            throw e;
        }
    }

    /** Number of entries that it has applied without a gap. */
    long appliedIndex() throws IOException {
        if (!hasTable("applied")) {
            return 0;
        }
        endOwnPreparedTransactions();
        return Long.parseLong(session.single(
                hasTable("progress")
                        ? "SELECT omnisql.recorded_until()"
                        : "SELECT applied_index FROM omnisql.applied"));
    }

    /**
     * The old release prepared serializable transactions itself, and recorded the commit first. Like each of its starts, this commits
     * the recorded one and rolls back the others. It has stored those of clients in a table, and restores them from there.
     */
    private void endOwnPreparedTransactions() throws IOException {
        if (hasTable("committing")) {
            for (@Nullable String[] row : session.execute("""
                    SELECT format('%s PREPARED %L', CASE WHEN c.name IS NULL THEN 'ROLLBACK' ELSE 'COMMIT' END, p.gid)
                    FROM pg_prepared_xact() p LEFT JOIN omnisql.committing c ON c.name = p.gid""")) {
                session.execute(String.valueOf(row[0]));
            }
        }
    }

    /** Why {@link #convert} would fail or lose something, and what to do. Tries the conversion and rolls it back. */
    Optional<String> obstacle() throws IOException {
        if (!hasTable("applied")) {
            return Optional.of("its PostgreSQL has never applied an entry");
        }
        if (hasTable("prepared_transactions")
                && !session.execute("SELECT FROM omnisql.prepared_transactions LIMIT 1")
                        .isEmpty()) {
            return Optional.of("a prepared transaction is open; end each one that pg_prepared_xacts shows"
                    + " with COMMIT PREPARED or ROLLBACK PREPARED");
        }
        session.execute("BEGIN");
        try {
            removeOldEngine();
            return Optional.empty();
        } catch (PostgresError e) {
            LOG.errorf(
                    "The conversion of the database would fail: cause=%s detail=%s",
                    e.getMessage(), e.error().detail());
            return Optional.of(
                    "the objects of the old release cannot be removed; drop or change the object that the log of"
                            + " that member names");
        } finally {
            session.execute("ROLLBACK");
        }
    }

    /** Turns the database into that of a plain PostgreSQL, in one transaction. Does nothing if that is committed already. */
    void convert() throws IOException {
        if (!hasTable("applied")) {
            return;
        }
        session.execute("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
        session.execute("BEGIN");
        if (hasTable("progress")) {
            session.execute("SELECT omnisql.gather_progress(), omnisql.drop_unfinished_indexes()");
        }
        session.execute("SELECT omnisql.restore_sequences()");
        removeOldEngine();
        session.execute("COMMIT");
    }

    private void removeOldEngine() throws IOException {
        if (!session.execute("SELECT FROM omnisql.keys LIMIT 1").isEmpty()) {
            run("/io/omnisql/session/idempotency/idempotency-keys.sql");
            run("keep-idempotency-keys.sql");
            OldResults.copy(session);
        }
        for (String script :
                List.of("call-built-in-functions.sql", "remove-old-engine.sql", "complete-bootstrap.sql")) {
            run(script);
        }
    }

    private boolean hasTable(String name) throws IOException {
        return session.single("SELECT to_regclass($1) IS NOT NULL", "omnisql." + name)
                .equals("t");
    }

    private void run(String script) throws IOException {
        try (InputStream in = Objects.requireNonNull(OldDatabase.class.getResourceAsStream(script), script)) {
            session.execute(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    /** Stops PostgreSQL cleanly. */
    @Override
    public void close() throws IOException {
        session.close();
        try {
            if (!server.shutDown(STEP_MAX)) {
                throw new IOException("PostgreSQL did not stop");
            }
        } finally {
            server.kill();
        }
    }
}
