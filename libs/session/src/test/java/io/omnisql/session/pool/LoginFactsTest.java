package io.omnisql.session.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.postgres.jdbc.QueryPool;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.pool.LoginFacts.Facts;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoginFactsTest {
    @Test
    void loginBeyondTheLimitOfTheQueueDoesNotWait(@TempDir Path folder) throws IOException {
        var hang = new Semaphore(0);
        try (var queries = new QueryPool(folder.resolve("no-socket"), "role", "database", Map.of());
                var facts = new LoginFacts(replication((_, method, _) -> {
                    if (method.getName().equals("catalogVersion")) {
                        return Replication.CATALOG_CHANGING;
                    }
                    hang.acquireUninterruptibly();
                    return queries;
                }))) {
            var _ = facts.of(this, "role", "database");
            await().atMost(TestCluster.TIMEOUT).until(hang::hasQueuedThreads);
            for (int i = 0; i < LoginFacts.QUEUED_MAX; i++) {
                assertThat(facts.of(this, "role", "database")).isNotDone();
            }

            assertThat(facts.of(this, "role", "database")).isCompletedWithValue(Facts.UNKNOWN);
        } finally {
            hang.release();
        }
    }

    @Test
    void failedLookUpLetsNoSessionShareAndIsRepeated(@TempDir Path folder) throws IOException {
        var lookUps = new AtomicInteger();
        try (var queries = new QueryPool(folder.resolve("no-socket"), "role", "database", Map.of());
                var facts = new LoginFacts(replication((_, method, _) -> {
                    if (method.getName().equals("catalogVersion")) {
                        return 1L;
                    }
                    lookUps.incrementAndGet();
                    return queries;
                }))) {
            assertThat(facts.of(this, "role", "database").join().mayShare()).isFalse();
            assertThat(facts.of(this, "role", "database").join().mayShare()).isFalse();

            assertThat(lookUps).hasValue(2);
        }
    }

    private static Replication replication(InvocationHandler handler) {
        return (Replication)
                Proxy.newProxyInstance(Replication.class.getClassLoader(), new Class<?>[] {Replication.class}, handler);
    }
}
