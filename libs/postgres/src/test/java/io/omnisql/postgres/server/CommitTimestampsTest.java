package io.omnisql.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnisql.postgres.client.PostgresSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CommitTimestampsTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    /** More transactions than three files have timestamps for, and so many pages that a spread checkpoint takes minutes. */
    private static final String WRITES = """
            DO $$ BEGIN
                CREATE TABLE t AS SELECT 0 AS n, repeat('x', 1000) AS filler FROM generate_series(1, 20000);
                SET synchronous_commit = off;
                FOR i IN 1..80000 LOOP INSERT INTO t VALUES (i); COMMIT; END LOOP;
            END $$""";

    @Test
    void serverRecoversFromACrashAfterAPromotionThatHasTurnedThemOn() throws IOException {
        try (var without = TestPostgres.start()) {
            try (PostgresSession session = without.session()) {
                session.deadline(SOON);
                session.execute("CHECKPOINT"); // The replay would otherwise meet the start that has turned them off.
                session.execute(WRITES);
                session.execute("SELECT pg_logical_emit_message(false, 'test', '', true)");
            }
            without.server().kill();
            try (var with = without.successor(Map.of("track_commit_timestamp", "on"))) {
                try {
                    promoteAndCrash(with);
                    with.startPrimary();
                    assertThatThrownBy(() -> with.awaitSessions(SOON)).hasMessageContaining("FATAL");
                    with.kill();

                    with.startPrimary();

                    with.awaitSessions(SOON);
                    assertThat(single(with, "SELECT count(*) FROM public.t")).isEqualTo("100000");
                } finally {
                    with.kill();
                }
            }
        }
    }

    @Test
    void fileThatHasLostTimestampsStaysShortAndOnlyEarlierOnesAreFilledUp() throws IOException {
        try (var postgres = TestPostgres.start(Map.of("track_commit_timestamp", "on"))) {
            PostgresServer server = postgres.server();
            single(server, "SELECT pg_current_xact_id()");
            try (PostgresSession session = postgres.session()) {
                session.execute("CHECKPOINT");
            }
            assertThat(single(server, "SELECT oldest_commit_ts_xid FROM pg_control_checkpoint()"))
                    .isEqualTo(Integer.toString(server.files().control().oldestWithTimestamp()));
            server.kill();
            Path truncated = Files.write(server.files().data().resolve("pg_commit_ts/0000"), new byte[0]);
            Path beforeWraparound = Files.createFile(truncated.resolveSibling("28027"));

            CommitTimestamps.fillUp(server.files());

            assertThat(truncated).isEmptyFile();
            assertThat(beforeWraparound).hasSize(256 << 10);
            assertThat(truncated.resolveSibling("28028")).hasSize(256 << 10);
            assertThat(truncated.resolveSibling("28029")).doesNotExist();
        }
    }

    private static void promoteAndCrash(PostgresServer server) throws IOException {
        server.startStandby();
        server.awaitSessions(SOON);
        server.promote();
        await().atMost(SOON)
                .until(() -> single(server, "SELECT pg_is_in_recovery()").equals("f"));
        server.kill();
    }

    private static String single(PostgresServer server, String sql) throws IOException {
        try (PostgresSession session = server.session(SOON)) {
            return session.single(sql);
        }
    }
}
