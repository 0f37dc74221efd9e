package io.omnisql.router.adoption;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.catalog.Scripts;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Deadline;
import io.omnisql.router.wire.Row;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Keeps the schema of a cluster as it is, from before its dump until the event triggers of a group take over. */
final class SchemaFreeze implements AutoCloseable {
    private static final Duration WAIT_MAX = Duration.ofMinutes(1);
    private static final String DROP = "DROP SCHEMA IF EXISTS omnisql_adoption CASCADE;";
    private static final String OLDER = """
            SELECT 'process ' || pid FROM pg_stat_activity
            WHERE datname = current_database() AND backend_type = 'client backend' AND xact_start < $1 AND pid <> pg_backend_pid()
            UNION ALL
            SELECT 'prepared transaction ' || gid FROM pg_prepared_xacts WHERE database = current_database()""";

    private final Backend system;

    /** Takes a lock that lasts as long as the session, and keeps that at the leader. Throws 55P03 if another router has it. */
    SchemaFreeze(Backend system) throws IOException {
        this.system = system;
        system.execute("SELECT pg_advisory_lock(hashtextextended('omnisql_adoption', 0))");
    }

    /** Refuses new DDL, and waits for the transactions that may have run some. */
    void begin() throws IOException {
        system.execute(DROP + Scripts.read("adoption/freeze.sql"));
        String since = system.row("SELECT clock_timestamp()").text(0);
        Deadline deadline = Deadline.after(WAIT_MAX);
        for (List<Row> older = system.query(OLDER, since); !older.isEmpty(); older = system.query(OLDER, since)) {
            if (!deadline.pause()) {
                throw new SqlFailure(
                        "55006",
                        "a transaction must end before the cluster becomes group 1: "
                                + older.getFirst().text(0));
            }
        }
    }

    @Override
    public void close() throws IOException {
        system.rollBack();
        system.execute(DROP);
    }
}
