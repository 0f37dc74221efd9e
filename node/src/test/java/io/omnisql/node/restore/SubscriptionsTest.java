package io.omnisql.node.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.postgres.NearWraparound;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.TestPostgres;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class SubscriptionsTest {
    private static final Duration STEP_MAX = Duration.ofSeconds(90);

    @Test
    void atTheLimitOfTransactionIdsVacuumRunsFirst() throws IOException {
        try (var postgres = TestPostgres.start(Map.of("autovacuum", "off", "max_logical_replication_workers", "0"));
                PostgresSession session = postgres.session()) {
            session.execute(
                    "CREATE SUBSCRIPTION feed CONNECTION 'host=/nonexistent' PUBLICATION p WITH (connect = false)");
            session.execute("ALTER SUBSCRIPTION feed ENABLE");
            NearWraparound.reach(postgres);
            var status = new CompletableFuture<String>();
            var disabling = new FutureTask<>(() -> {
                Subscriptions.disable(postgres.server(), status::complete);
                return true;
            });

            Thread.startVirtualThread(disabling);
            assertThat(status).succeedsWithin(STEP_MAX).asString().contains("limit of transaction ids");
            session.deadline(STEP_MAX.multipliedBy(2));
            session.execute("ROLLBACK PREPARED 'limit'");

            assertThat(disabling).succeedsWithin(STEP_MAX);
            assertThat(session.single("SELECT subenabled FROM pg_subscription")).isEqualTo("f");
        }
    }
}
