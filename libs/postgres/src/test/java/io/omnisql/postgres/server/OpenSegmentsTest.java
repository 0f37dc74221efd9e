package io.omnisql.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OpenSegmentsTest {
    private static final Duration SOON = Duration.ofMinutes(1);

    /** The source still lists the segments of the first timeline, but answers as if it had removed them since. */
    private static final String LOSE_SEGMENTS = """
            DO $$ BEGIN
                ALTER FUNCTION pg_catalog.pg_read_binary_file(text, bigint, bigint, boolean) RENAME TO read_file;
                CREATE FUNCTION pg_catalog.pg_read_binary_file(text, bigint, bigint, boolean) RETURNS bytea
                    RETURN CASE WHEN $1 NOT LIKE 'pg_wal/00000001%' THEN read_file($1, $2, $3, $4) END;
            END $$""";

    @Test
    void recycledSegmentsDoNotDisplaceThoseThatARewindNeeds() throws IOException {
        try (var postgres = TestPostgres.start();
                var segments = new OpenSegments(postgres.server().files())) {
            assertThat(postgres.server().shutDown(SOON)).isTrue();
            Path needed = postgres.folder().resolve("pgdata/pg_wal/000000010000000000000001");
            for (int recycled = 1; recycled <= 1_100; recycled++) {
                Files.createFile(needed.resolveSibling("00000001%08X00000000".formatted(recycled)));
            }

            segments.open();
            Files.delete(needed);
            segments.restoreFor(new BackupLabel(0x1000028, 0x2000028));

            assertThat(needed).hasSize(16 << 20);
        }
    }

    /** pg_rewind empties a file before it asks for its contents, and deletes it if the source no longer has it. */
    @Test
    void segmentThatTheSourceRemovesDuringARewindComesBackAndAnUndecidedOneDoesNot() throws IOException {
        try (var postgres = TestPostgres.start();
                var segments = new OpenSegments(postgres.server().files())) {
            try (var session = postgres.session()) {
                session.execute("SELECT pg_switch_wal()");
            }
            assertThat(postgres.server().shutDown(SOON)).isTrue();
            Path common = postgres.folder().resolve("pgdata/pg_wal/000000010000000000000001");
            Path undecided = common.resolveSibling("000000010000000000000002");
            byte[] contents = Files.readAllBytes(common);

            segments.open();
            Files.delete(Files.write(common, new byte[0]));
            Files.delete(undecided);
            segments.restoreFor(new BackupLabel(0x1000028, 0x1000080));

            assertThat(common).hasBinaryContent(contents);
            assertThat(undecided).doesNotExist();
        }
    }

    @Test
    void installedPgRewindLeavesTheSegmentOfTheCommonCheckpointAlthoughTheSourceRemovesIt() throws IOException {
        Path programs = Path.of(System.getenv().getOrDefault("OMNISQL_TEST_POSTGRES_PROGRAMS", ""));
        assumeTrue(Files.isExecutable(programs.resolve("pg_rewind")), "pg_rewind is not installed");
        try (var former = TestPostgres.start()) {
            try (var session = former.session()) {
                session.execute("SELECT pg_switch_wal()");
                session.execute("CREATE TABLE t ()");
            }
            former.server().kill();
            Path common = former.folder().resolve("pgdata/pg_wal/000000010000000000000001");
            byte[] contents = Files.readAllBytes(common);
            Path sockets = PostgresServer.defaultSocketFolder(former.folder());
            try (var source = former.copy();
                    var target = former.successor(Map.of(), new PostgresBinaries(programs, TestPostgres.VERSION))) {
                promoteAndLoseSegments(source);
                Files.createSymbolicLink(
                        sockets.resolve(".s.PGSQL." + PostgresServer.REWIND_PORT),
                        source.server().socketAddress().getPath());

                target.rewind();

                assertThat(common).hasBinaryContent(contents);
            }
        }
    }

    private static void promoteAndLoseSegments(TestPostgres source) throws IOException {
        source.server().startStandby();
        source.server().awaitSessions(SOON);
        source.server().promote();
        try (var session = source.session()) {
            await().atMost(SOON).until(() -> "f".equals(session.single("SELECT pg_is_in_recovery()")));
            session.execute(LOSE_SEGMENTS);
        }
    }
}
