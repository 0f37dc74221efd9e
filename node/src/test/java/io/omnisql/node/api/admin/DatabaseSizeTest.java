package io.omnisql.node.api.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.TestPostgres;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DatabaseSizeTest {
    @Test
    void slowMeasurementIsRepeatedAfterAMinuteAndAQuickOneAtOnce() throws IOException {
        try (var postgres = TestPostgres.start();
                PostgresSession session = postgres.session()) {
            var queries = postgres.server().queries();
            var now = new AtomicLong();
            var slow =
                    new DatabaseSize(() -> now.addAndGet(Duration.ofSeconds(1).toNanos()));
            var quick = new DatabaseSize(now::get);
            long before = slow.bytes(queries, 1);
            assertThat(quick.bytes(queries, 1)).isEqualTo(before);

            session.execute("CREATE DATABASE added");
            assertThat(quick.bytes(queries, 1)).isEqualTo(before);
            assertThat(quick.bytes(queries, 2)).isGreaterThan(before);
            assertThat(slow.bytes(queries, 2)).isEqualTo(before);

            now.addAndGet(Duration.ofMinutes(1).toNanos());
            assertThat(slow.bytes(queries, 2)).isGreaterThan(before);
        }
    }
}
