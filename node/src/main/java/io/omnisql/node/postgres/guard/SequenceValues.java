package io.omnisql.node.postgres.guard;

import io.omnisql.postgres.jdbc.JdbcSession;
import io.omnisql.postgres.jdbc.QueryPool;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jboss.logging.Logger;

/**
 * Lets sequences go on without a gap after a planned stop of the primary, as after a clean restart of PostgreSQL. The WAL has values that are
 * up to 32 ahead, so the primary logs the exact ones. A gap does no harm, so each step gives up soon. The methods block.
 */
public record SequenceValues(QueryPool queries, List<String> databases) {
    private static final Logger LOG = Logger.getLogger(SequenceValues.class);

    /** No visit begins after this time, and none runs a statement for longer. */
    private static final Duration STEP_MAX = Duration.ofSeconds(1);

    private static final String BUSIEST_FIRST = """
            SELECT d.datname FROM pg_database d JOIN pg_stat_database ON datid = d.oid
             WHERE datallowconn AND NOT datistemplate AND datconnlimit <> -2 ORDER BY xact_commit DESC""";

    /**
     * The ALTER changes nothing, but its lock keeps nextval from running between the read and setval. A client's transaction could also give
     * the name to a view, whose code would run as the superuser.
     */
    private static final String LOG_VALUES = """
            DO $$ DECLARE name text; is_ahead boolean; BEGIN
              IF EXISTS (SELECT FROM pg_stat_activity
                          WHERE datname = current_database() AND usename <> current_user AND xact_start IS NOT NULL) THEN RETURN; END IF;
              FOR name IN SELECT oid::regclass FROM pg_class WHERE relkind = 'S' AND relpersistence = 'p' LOOP
                BEGIN
                  EXECUTE format('SELECT log_cnt > 0 FROM %s', name) INTO is_ahead;
                  IF is_ahead THEN
                    EXECUTE format('ALTER SEQUENCE %s SET LOGGED', name);
                    EXECUTE format('SELECT setval(%L, last_value, is_called) FROM %s', name, name);
                  END IF;
                EXCEPTION WHEN lock_not_available THEN NULL;
                END;
                COMMIT;
              END LOOP;
            END $$""";

    private interface Work {
        void run(JdbcSession session, String database) throws IOException;
    }

    /** Finds the databases with sequences while the primary still serves, so that its clients need not wait for the others. */
    public static SequenceValues find(QueryPool queries) {
        List<String> found = new ArrayList<>();
        try {
            visit(queries, queries.list(BUSIEST_FIRST, row -> row.getString(1)), (session, database) -> {
                if (session.single("SELECT EXISTS (TABLE pg_sequence)", row -> row.getBoolean(1))) {
                    found.add(database);
                }
            });
        } catch (IOException e) {
            LOG.debugf("Sequences may skip values: cause=%s", e.getMessage());
        }
        return new SequenceValues(queries, List.copyOf(found));
    }

    /** Requires that no client can begin a transaction any more. */
    public void log() {
        visit(queries, databases, (session, _) -> {
            session.execute(
                    "SELECT set_config('synchronous_commit', 'off', false), set_config('lock_timeout', '1ms', false)");
            session.execute(LOG_VALUES);
        });
    }

    private static void visit(QueryPool queries, List<String> databases, Work work) {
        long startNanos = System.nanoTime();
        for (String database : databases) {
            if (System.nanoTime() - startNanos > STEP_MAX.toNanos()) {
                return;
            }
            try (JdbcSession session = queries.open(database, STEP_MAX)) {
                work.run(session, database);
            } catch (IOException e) {
                LOG.debugf("Sequences may skip values: database=%s cause=%s", database, e.getMessage());
            }
        }
    }
}
