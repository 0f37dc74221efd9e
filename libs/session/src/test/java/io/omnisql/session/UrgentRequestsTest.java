package io.omnisql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A request that frees the only backend does not wait for it. */
@Timeout(60)
class UrgentRequestsTest {
    private static final String SHORT_WAIT = "omnisql.timeout=5s";

    @AutoClose
    static PlainPostgres postgres;

    @AutoClose
    static ScriptedCluster cluster;

    @BeforeAll
    static void start() throws IOException, SQLException {
        postgres = ScriptedCluster.startPostgres();
        cluster = ScriptedCluster.withBackends(postgres, 1);
        postgres.execute("CREATE TABLE stock AS SELECT 100 AS n");
    }

    private static void awaitCount(String query, long count) {
        await().atMost(TestCluster.TIMEOUT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> postgres.number(query) == count);
    }

    /** There are more rounds than reserved places, so each must have been freed while its session stays. */
    @ParameterizedTest
    @CsvSource({"1, COMMIT", "2, ROLLBACK"})
    void preparedTransactionEndsWhileThoseWhoWaitForItHaveAllBackends(int node, String end) throws IOException {
        try (WireClient first = cluster.open(node, SHORT_WAIT);
                WireClient second = cluster.open(node, SHORT_WAIT);
                WireClient third = cluster.open(node, SHORT_WAIT);
                WireClient worker = cluster.open(2)) {
            for (WireClient manager : new WireClient[] {first, second, third}) {
                worker.run("BEGIN", "UPDATE stock SET n = n - 1", "PREPARE TRANSACTION 'order'");
                worker.start("UPDATE stock SET n = n - 1");
                awaitCount("SELECT count(*) FROM pg_locks WHERE NOT granted", 1);

                assertThat(manager.value("SELECT gid FROM pg_prepared_xacts")).isEqualTo("order");
                assertThat(manager.prepared(end + " PREPARED 'order'")).contains("C[" + end + " PREPARED]");

                assertThat(worker.answer()).startsWith("C[UPDATE 1]");
            }
        }
    }

    @Test
    void sessionThatWouldKeepAReservedBackendEnds() throws IOException {
        try (WireClient locker = cluster.open(1, SHORT_WAIT);
                WireClient holder = cluster.open(1)) {
            holder.run("BEGIN");

            locker.run("SELECT pg_try_advisory_lock(1), count(*) FROM pg_prepared_xacts");

            assertThat(locker.answer()).startsWith("E[53300").endsWith("closed");
        }
    }

    @Test
    void sessionThatHasTheOnlyBackendCanBeTerminated() throws IOException {
        try (WireClient other = cluster.open(1, SHORT_WAIT);
                WireClient holder = cluster.open(1)) {
            holder.run("BEGIN");

            assertThat(
                            other.value(
                                    "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE state = 'idle in transaction'"))
                    .isEqualTo("t");

            assertThat(holder.answer()).startsWith("E[57P01");
        }
    }
}
