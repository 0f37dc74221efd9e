package io.omnisql.node.postgres.guard;

import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.jdbc.JdbcSession;
import io.omnisql.postgres.jdbc.QueryPool;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jboss.logging.Logger;

/**
 * Finds the unlogged tables and sequences of all databases, and makes them logged. A promotion would empty them.
 *
 * <p>PostgreSQL rewrites such a table. It builds the indexes as the table's owner, and the node's sessions fire no event triggers, so no
 * code of a client runs as the superuser. <b>A snapshot from before the rewrite sees the table empty</b>, so each {@link Method} must deal
 * with the open transactions. Thread-safe; the methods block.
 */
public record UnloggedRelations(QueryPool queries) {
    private static final Logger LOG = Logger.getLogger(UnloggedRelations.class);
    private static final Duration REWRITE_MAX = Duration.ofMinutes(30);

    /** Only an unlogged relation has this fork, also before its transaction commits. A crash can leave such a file behind. */
    private static final String DATABASES = """
            WITH folder (path) AS (
                SELECT 'base' UNION ALL SELECT concat_ws('/', 'pg_tblspc', space, version)
                  FROM pg_ls_dir('pg_tblspc') AS space, pg_ls_dir('pg_tblspc/' || space, true, false) AS version)
            SELECT datname FROM pg_database d WHERE datconnlimit <> -2
               AND EXISTS (SELECT FROM folder, pg_ls_dir(path || '/' || d.oid, true, false) AS file WHERE right(file, 5) = '_init')""";

    /** The small ones come first, because they need the least patience of the clients. It takes no lock. */
    private static final String RELATIONS = """
            SELECT oid::bigint FROM pg_class WHERE relpersistence = 'u' AND relkind IN ('r', 'S')
             ORDER BY relkind = 'S', (pg_stat_file(pg_relation_filepath(oid), true)).size, oid""";

    /** The catalog does not show a relation that such a transaction has created. */
    private static final String IS_LOCKED_BY_PREPARED = """
            SELECT EXISTS (
                SELECT FROM pg_locks l JOIN pg_database d ON d.oid = l.database LEFT JOIN pg_class c ON c.oid = l.relation
                 WHERE datname = current_database() AND locktype = 'relation' AND pid IS NULL
                   AND (mode = 'AccessExclusiveLock' OR relpersistence = 'u'))""";

    /**
     * The name stays in the server, because it may have no form in UTF-8. ALTER TABLE takes a sequence too, and changes those that a table
     * owns. Without setval such a sequence counts its next values as logged already, so they would repeat after a failover.
     */
    @SuppressWarnings("InlineFormatString")
    private static final String SET_LOGGED = """
            DO $$ DECLARE target regclass := (SELECT oid FROM pg_class WHERE oid = '%d' AND relpersistence = 'u');
            BEGIN
              IF target IS NULL THEN RETURN; END IF;
              EXECUTE 'ALTER TABLE ONLY ' || target::text || ' SET LOGGED';
              PERFORM setval(seqrelid, pg_sequence_last_value(seqrelid)) FROM pg_sequence JOIN pg_locks ON relation = seqrelid
               WHERE pid = pg_backend_pid() AND mode = 'AccessExclusiveLock';
            END $$""";

    private static final String END_SESSIONS = """
            SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()
               AND (xact_start IS NOT NULL OR usename <> current_user)""";

    /** A way to run the statement for one relation. */
    @FunctionalInterface
    public interface Method {
        /**
         * Throws {@link PostgresError} if this relation fails, and another exception to leave the database.
         *
         * @param session of this node's PostgreSQL, in that database. Its commits wait for no majority
         */
        void run(JdbcSession session, String database, String statement) throws IOException;
    }

    /**
     * Why relations of a database are still unlogged.
     *
     * @param needsPerson false if a later attempt may succeed, for example without clients
     */
    public record Failure(String database, String cause, boolean needsPerson) {
        private static Failure of(String database, IOException cause) {
            boolean needsPerson = cause instanceof PostgresError error
                    && !error.sqlState().matches("55P03|55006|3D000|40...|57..."); // Locks, a drop, or an intervention.
            return new Failure(database, String.valueOf(cause.getMessage()), needsPerson);
        }
    }

    /** The databases that may have unlogged relations. It logs in to none of them. */
    public List<String> databases() throws IOException {
        return queries.list(DATABASES, row -> row.getString(1));
    }

    /** Tries each relation in these databases. Returns no failure only if none remains. */
    public List<Failure> log(List<String> databases, Method method) {
        List<Failure> failures = new ArrayList<>();
        for (String database : databases) {
            try (JdbcSession session = queries.open(database, REWRITE_MAX)) {
                session.execute("SET synchronous_commit = local");
                if (session.single(IS_LOCKED_BY_PREPARED, row -> row.getBoolean(1))) {
                    failures.add(new Failure(database, "a prepared transaction may hold an unlogged relation", true));
                }
                log(session, database, method).ifPresent(failures::add);
            } catch (IOException e) {
                failures.add(Failure.of(database, e));
            }
        }
        return failures;
    }

    /** A table must wait for those to which its foreign keys refer, so the rounds go on while one succeeds. */
    private static Optional<Failure> log(JdbcSession session, String database, Method method) throws IOException {
        List<Long> remaining = session.list(RELATIONS, row -> row.getLong(1));
        List<Failure> failures = new ArrayList<>();
        int total = remaining.size();
        for (int before = total + 1; remaining.size() < before; ) {
            before = remaining.size();
            failures.clear();
            List<Long> failed = new ArrayList<>();
            for (long relation : remaining) {
                try {
                    method.run(session, database, SET_LOGGED.formatted(relation));
                } catch (PostgresError e) {
                    failed.add(relation);
                    failures.add(Failure.of(database, e));
                }
            }
            remaining = failed;
        }
        if (remaining.size() < total) {
            LOG.infof("Unlogged relations are logged now: database=%s count=%d", database, total - remaining.size());
        }
        // A locked table also fails those that refer to it.
        return failures.stream()
                .filter(failure -> !failure.needsPerson)
                .findFirst()
                .or(() -> failures.stream().findFirst());
    }

    /** The method for a primary that answers no client any more. It ends their sessions, and gives up after this time. */
    public static Method withoutClients(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        return (session, _, statement) -> {
            long leftMillis = Duration.ofNanos(deadline - System.nanoTime()).toMillis();
            if (leftMillis <= 0) {
                throw new IOException("the rewrites took longer than " + timeout.toSeconds() + " s");
            }
            session.execute(END_SESSIONS);
            session.execute("SET statement_timeout = " + leftMillis);
            session.execute(statement);
        };
    }
}
