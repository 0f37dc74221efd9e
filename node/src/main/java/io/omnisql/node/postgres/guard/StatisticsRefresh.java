package io.omnisql.node.postgres.guard;

import io.omnisql.base.concurrent.Periodic;
import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.jdbc.JdbcSession;
import io.omnisql.postgres.jdbc.Queries;
import io.omnisql.postgres.jdbc.QueryPool;
import java.io.IOException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jboss.logging.Logger;

/**
 * Analyzes the tables of a new primary. Replay does not count dead rows, so autovacuum would otherwise overlook those from before the
 * promotion. Like autovacuum, it works slowly and gives way to clients, and PostgreSQL runs the expressions of a table as its owner.
 * For one thread.
 */
public final class StatisticsRefresh {
    private static final Logger LOG = Logger.getLogger(StatisticsRefresh.class);
    private static final Duration STATEMENT_MAX = Duration.ofMinutes(30);
    private static final Duration YIELD_PERIOD = Duration.ofMillis(200);
    private static final int SUSPECTS_MAX = 100;

    /** A clean restart keeps the counters, and replays nothing. */
    private static final String HAS_LOST_COUNTERS =
            "SELECT pg_last_wal_replay_lsn() IS NOT NULL AND current_setting('autovacuum')::boolean";

    /** The pace is autovacuum's. A commit that waits for no majority can be ended at any moment. */
    private static final String BEGIN = """
            SELECT pg_backend_pid(), set_config('application_name', 'omnisql-analyze', false), set_config('synchronous_commit', 'local', false),
                   set_config('vacuum_cost_delay', '2ms', false), set_config('vacuum_cost_limit', '200', false)""";

    /**
     * The tables that autovacuum would analyze, and nobody has since the given time. It takes no lock. A few further changes make
     * autovacuum visit a small table anyway, and PostgreSQL's catalogs are small up to 8 MB.
     */
    private static final String TABLES = """
            SELECT oid::bigint FROM pg_class c
             WHERE relkind IN ('r', 'm') AND relpersistence = 'p' AND oid <> 'pg_statistic'::regclass
               AND NOT EXISTS (SELECT FROM pg_options_to_table(reloptions)
                                WHERE CASE WHEN option_name = 'autovacuum_enabled' THEN NOT option_value::boolean END)
               AND (pg_stat_file(pg_relation_filepath(oid), true)).size >= CASE WHEN oid < 16384 THEN 8 << 20 ELSE 64 << 10 END
               AND (pg_stat_get_last_analyze_time(oid) BETWEEN ? AND clock_timestamp()) IS NOT TRUE
               AND (pg_stat_get_last_autoanalyze_time(oid) BETWEEN ? AND clock_timestamp()) IS NOT TRUE
             ORDER BY oid""";

    private static final String YIELD = """
            SELECT pg_terminate_backend(own.pid) FROM pg_stat_activity own
             WHERE own.pid = ? AND own.usename = current_user AND EXISTS (
                   SELECT FROM pg_locks l WHERE CASE WHEN NOT l.granted THEN own.pid = ANY (pg_blocking_pids(l.pid)) END)""";

    private final QueryPool queries;

    /** The tables during whose analysis the server was lost. They may crash it, so the next term leaves them to autovacuum. */
    private final Set<Table> suspects = new HashSet<>();

    private record Table(String database, long oid) {}

    /** Works only when it is called. */
    public StatisticsRefresh(QueryPool queries) {
        this.queries = queries;
    }

    /** The work of one run of the primary. */
    public final class Run {
        private final OffsetDateTime begun;
        private final BooleanSupplier isWanted;
        private final Set<Table> avoided = Set.copyOf(suspects);
        private List<String> databases;

        private Run(OffsetDateTime begun, List<String> databases, BooleanSupplier isWanted) {
            this.begun = begun;
            this.databases = databases;
            this.isWanted = isWanted;
        }

        /** Visits the databases that have work left, and returns whether none has any more. A locked table is left for the next call. */
        public boolean advance() throws IOException {
            List<String> unfinished = new ArrayList<>();
            for (String database : databases) {
                if (!isWanted.getAsBoolean() || !finishes(database)) {
                    unfinished.add(database);
                }
            }
            databases = unfinished;
            if (!unfinished.isEmpty() && isWanted.getAsBoolean()) {
                unfinished.retainAll(new HashSet<>(queries.databases()));
            }
            return unfinished.isEmpty();
        }

        private boolean finishes(String database) {
            try (JdbcSession session = queries.open(database, STATEMENT_MAX);
                    var watch = new Periodic()) {
                int pid = session.single(BEGIN, row -> row.getInt(1));
                watch.start("analyze-yield", YIELD_PERIOD, () -> giveWay(queries, pid));
                List<Table> tables = tables(session, database);
                for (Table table : tables) {
                    if (!isWanted.getAsBoolean()) {
                        return false;
                    }
                    analyze(session, table);
                }
                return tables.isEmpty() || Collections.disjoint(new HashSet<>(tables), tables(session, database));
            } catch (IOException e) {
                LOG.debugf("ANALYZE has left a database: database=%s cause=%s", database, e.getMessage());
                return false;
            }
        }

        private List<Table> tables(JdbcSession session, String database) throws IOException {
            return session.list(TABLES, row -> new Table(database, row.getLong(1)), begun, begun).stream()
                    .filter(table -> !avoided.contains(table))
                    .toList();
        }
    }

    /** Finds what the primary that runs now needs. The work ends when {@code isWanted} turns false. */
    public Run begin(BooleanSupplier isWanted) throws IOException {
        boolean isNeeded = queries.single(HAS_LOST_COUNTERS, row -> row.getBoolean(1));
        OffsetDateTime now = queries.single("SELECT now()", row -> row.getObject(1, OffsetDateTime.class));
        var run = new Run(now, isNeeded ? queries.databases() : List.of(), isWanted);
        suspects.clear();
        return run;
    }

    /** An error of one table, as in an expression of its index, does not concern the others. */
    private void analyze(JdbcSession session, Table table) throws IOException {
        try {
            // The name stays in the server, because it may have no form in UTF-8.
            session.execute("""
                    DO $$ DECLARE name text := (SELECT oid::regclass::text FROM pg_class WHERE oid = '%d');
                    BEGIN IF name IS NOT NULL THEN EXECUTE 'ANALYZE (SKIP_LOCKED) ' || name; END IF; END $$""".formatted(table.oid));
        } catch (PostgresError e) {
            LOG.debugf("ANALYZE has failed: database=%s oid=%d cause=%s", table.database, table.oid, e.getMessage());
            session.execute("SELECT"); // Throws if the error has ended the session.
        } catch (IOException lost) {
            if (suspects.size() < SUSPECTS_MAX) {
                suspects.add(table);
            }
            throw lost;
        }
    }

    /** Ends this session of the node if another one waits for its lock. */
    static void giveWay(Queries queries, int pid) {
        try {
            queries.execute(YIELD, pid);
        } catch (IOException e) {
            LOG.debugf("Cannot tell whether a session of the node blocks a client: cause=%s", e.getMessage());
        }
    }
}
