package io.omnisql.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnisql.base.health.Warning;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.postgres.client.PostgresSession;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Data that were written with high limits start at a server with low ones. */
class ReplayLimitsTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String ORIGINS =
            TestPostgres.VERSION == PostgresVersion.V17 ? "max_replication_slots" : "max_active_replication_origins";
    private static final String PREPARED = "max_prepared_transactions";
    private static final String COUNT_ORIGINS = "SELECT count(*) FROM pg_replication_origin_status";

    @AutoClose
    private TestPostgres high;

    private PostgresServer low;

    @BeforeEach
    void start() throws IOException {
        high = TestPostgres.start(Map.of(ORIGINS, "20"));
        low = high.successor(Map.of(PREPARED, "0"));
    }

    /** Runs the statements with the high limits, and crashes. */
    private void crashAfter(String... statements) throws IOException {
        try (PostgresSession session = high.session()) {
            for (String statement : statements) {
                session.execute(statement);
            }
            session.execute("SELECT pg_logical_emit_message(false, 'test', '', true)");
        }
        high.server().kill();
    }

    private void crashWithTwelveOrigins() throws IOException {
        crashAfter(
                "SELECT pg_replication_origin_create('o' || n) FROM generate_series(1, 12) n",
                "SELECT pg_replication_origin_advance(roname, '0/1') FROM pg_replication_origin");
    }

    @AfterEach
    void stop() throws IOException {
        low.kill();
        low.close();
    }

    private String single(String sql) throws IOException {
        low.awaitSessions(SOON);
        try (PostgresSession session = low.session(SOON)) {
            return session.single(sql);
        }
    }

    private void restartCleanly() throws IOException {
        assertThat(low.shutDown(SOON)).isTrue();
        low.kill();
        low.startPrimary();
    }

    @Test
    void standbyRestartsWithAPlaceForEachOrigin() throws IOException {
        crashWithTwelveOrigins();
        low.startStandby();
        await().atMost(SOON).until(() -> !low.isRunning());
        assertThatThrownBy(low::checkStandbyLimits).hasMessageContaining("must restart");

        low.kill();
        low.startStandby();

        assertThat(single(COUNT_ORIGINS)).isEqualTo("12");
        assertThat(low.limits().warnings()).map(Warning::message).anyMatch(text -> text.startsWith(ORIGINS));
    }

    @Test
    void restoreContinuesWithAPlaceForEachOriginAndItsPrimaryKeepsThem() throws IOException {
        crashWithTwelveOrigins();
        try (var recovery = new ArchiveRecovery(low)) {
            recovery.start(Map.of());

            assertThat(await().atMost(SOON)
                            .pollInSameThread() // PostgreSQL ends with the thread that has started it.
                            .until(recovery::state, state -> state != ArchiveRecovery.State.RECOVERING))
                    .isEqualTo(ArchiveRecovery.State.RECOVERED);
            restartCleanly();

            assertThat(single(COUNT_ORIGINS)).isEqualTo("12");
            assertThat(single("SHOW " + ORIGINS)).isEqualTo("12");
        }
    }

    @Test
    void primaryKeepsItsLimitsUntilNoTransactionIsPrepared() throws IOException {
        crashAfter("BEGIN", "CREATE TABLE t ()", "PREPARE TRANSACTION 'x'");
        low.startPrimary();
        assertThatThrownBy(() -> low.awaitSessions(SOON)).hasMessageContaining("prepared transactions");
        low.kill();
        low.startPrimary();
        assertThat(single("SHOW " + PREPARED)).isEqualTo("200");
        restartCleanly();
        assertThat(single("SHOW " + PREPARED)).isEqualTo("200");

        try (PostgresSession session = low.session(SOON)) {
            session.execute("COMMIT PREPARED 'x'");
        }
        restartCleanly();

        assertThat(single("SHOW " + PREPARED)).isEqualTo("0");
        assertThat(low.limits().warnings()).isEmpty();
    }
}
