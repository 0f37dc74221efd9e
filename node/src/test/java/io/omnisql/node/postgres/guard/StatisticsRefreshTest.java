package io.omnisql.node.postgres.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.TestPostgres;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class StatisticsRefreshTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Map<String, String> NO_WORKERS = Map.of("autovacuum_naptime", "1d");
    private static final String ROWS = " AS SELECT generate_series(1, 5000) AS n";
    private static final String ANALYZED =
            "SELECT coalesce(string_agg(relname || ' ' || n_dead_tup, ', ' ORDER BY relname), '') FROM pg_stat_all_tables WHERE analyze_count > 0";

    @Test
    void countsDeadRowsAfterARecoveryAndReturnsToALockedTable() throws IOException {
        try (var postgres = TestPostgres.start(NO_WORKERS)) {
            try (PostgresSession session = postgres.session()) {
                session.execute("CREATE TABLE changed" + ROWS + "; CREATE TABLE locked" + ROWS);
                session.execute(
                        "CREATE TABLE small AS SELECT 1; CREATE TABLE manual WITH (autovacuum_enabled = off)" + ROWS);
                session.execute("DELETE FROM changed WHERE n <= 100");
            }
            postgres.restart();
            try (PostgresSession session = postgres.session()) {
                var run = new StatisticsRefresh(postgres.server().queries()).begin(() -> true);
                session.execute("BEGIN; LOCK locked");
                assertThat(run.advance()).isFalse();
                session.execute("COMMIT");
                assertThat(session.single(ANALYZED)).isEqualTo("changed 100");

                assertThat(run.advance()).isTrue();
                assertThat(session.single(ANALYZED)).isEqualTo("changed 100, locked 0");
            }
        }
    }

    @Test
    void runsExpressionsAsTheOwnerAndGivesWayToClients() throws Exception {
        try (var postgres = TestPostgres.start(NO_WORKERS)) {
            execute(postgres, "CREATE ROLE tenant");
            execute(postgres, "CREATE DATABASE shop OWNER tenant");
            try (PostgresSession shop = owner(postgres)) {
                shop.execute("CREATE TABLE failing" + ROWS + "; CREATE TABLE slow" + ROWS);
                shop.execute("CREATE FUNCTION f(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 1'");
                shop.execute("CREATE INDEX ON failing (f(0 * n)); CREATE INDEX ON slow (f(n))");
                shop.execute("""
                        CREATE OR REPLACE FUNCTION f(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN
                          IF current_user = 'tenant' THEN PERFORM pg_sleep(600 / $1); END IF;
                          RETURN 1;
                        END $$""");
            }
            postgres.restart();
            var run = new StatisticsRefresh(postgres.server().queries()).begin(() -> true);

            FutureTask<Boolean> first = sleepingPass(postgres, run);
            try (PostgresSession shop = owner(postgres)) {
                shop.execute("SET lock_timeout = '30s'; ALTER TABLE slow ADD COLUMN more int");
            }
            assertThat(first.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isFalse();

            FutureTask<Boolean> second = sleepingPass(postgres, run);
            execute(postgres, "DROP DATABASE shop");
            var _ = second.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(run.advance()).isTrue();
        }
    }

    private static void execute(TestPostgres postgres, String statement) throws IOException {
        try (PostgresSession session = postgres.session()) {
            session.execute(statement);
        }
    }

    private static PostgresSession owner(TestPostgres postgres) throws IOException {
        PostgresSession session = postgres.server().session("shop", TIMEOUT);
        session.execute("SET synchronous_commit = local; SET ROLE tenant; SET search_path = public");
        return session;
    }

    private static FutureTask<Boolean> sleepingPass(TestPostgres postgres, StatisticsRefresh.Run run) {
        var pass = new FutureTask<>(run::advance);
        Thread.startVirtualThread(pass);
        await().atMost(TIMEOUT)
                .until(() -> postgres.server()
                        .queries()
                        .single(
                                "SELECT EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep')",
                                row -> row.getBoolean(1)));
        return pass;
    }
}
