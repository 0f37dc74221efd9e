package io.omnisql.node.postgres;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.TestPostgres;
import java.io.IOException;
import java.time.Duration;

/** Makes a PostgreSQL refuse transaction ids as it does before a wraparound, without using two billion of them. */
public final class NearWraparound {
    private static final String NEW_ID = "SELECT pg_current_xact_id()";

    private NearWraparound() {}

    /** A database gets an age of almost 2^31. A prepared transaction keeps autovacuum out of it, and new logical slots waiting. */
    public static void reach(TestPostgres postgres) throws IOException {
        try (PostgresSession session = postgres.session()) {
            session.execute("""
                    UPDATE pg_database SET datfrozenxid = ((1::bigint << 31) + 1000000)::text::xid WHERE datname = 'template1'""");
            session.execute("BEGIN; ALTER DATABASE template1 RENAME TO locked; PREPARE TRANSACTION 'limit'");
            session.execute("VACUUM FREEZE");
            session.execute("CHECKPOINT");
            assertThatThrownBy(() -> session.execute(NEW_ID)).hasMessageStartingWith("54000");
        }
    }

    /** Vacuum finds the real age of that database. */
    public static void lift(TestPostgres postgres) throws IOException {
        try (PostgresSession session = postgres.session()) {
            session.execute("ROLLBACK PREPARED 'limit'");
            await().atMost(Duration.ofMinutes(1)).ignoreExceptions().untilAsserted(() -> {
                try (PostgresSession old = postgres.server().session("template1", Duration.ofMinutes(1))) {
                    old.execute("VACUUM (ONLY_DATABASE_STATS)");
                }
                session.execute(NEW_ID);
            });
        }
    }
}
