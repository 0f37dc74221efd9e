package io.omnisql.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Which ends of a real PostgreSQL justify another copy of its data. */
class DataFailuresTest {
    @Test
    void killedRecoveryOrMissingLibraryIsNoFailureOfTheDataButLostWalIs() throws IOException {
        try (var postgres = TestPostgres.start()) {
            PostgresServer server = postgres.server();
            server.kill();
            server.startStandby();
            server.awaitSessions(Duration.ofSeconds(60));
            try (var session = postgres.session()) {
                String pid = session.single("SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'");
                ProcessHandle.of(Long.parseLong(pid)).orElseThrow().destroyForcibly();
            }
            Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> !server.isRunning());
            assertThat(server.log().endPointsToData()).as(server.endCause()).isFalse();

            server.kill();
            server.startStandby(Map.of("shared_preload_libraries", "pg_absent"));
            assertThatIOException().isThrownBy(() -> server.awaitSessions(Duration.ofSeconds(60)));
            assertThat(server.log().endPointsToData()).as(server.endCause()).isFalse();

            for (String segment : server.files().walFiles()) {
                Files.delete(server.files().data().resolve("pg_wal").resolve(segment));
            }
            assertThatIOException().isThrownBy(postgres::restart);
            assertThat(server.log().endPointsToData()).as(server.endCause()).isTrue();
        }
    }
}
