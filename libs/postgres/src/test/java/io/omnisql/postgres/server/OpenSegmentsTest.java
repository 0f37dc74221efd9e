package io.omnisql.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class OpenSegmentsTest {
    @Test
    void recycledSegmentsDoNotDisplaceThoseThatARewindNeeds() throws IOException {
        try (var postgres = TestPostgres.start();
                var segments = new OpenSegments(postgres.server().files())) {
            assertThat(postgres.server().shutDown(Duration.ofMinutes(1))).isTrue();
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
            assertThat(postgres.server().shutDown(Duration.ofMinutes(1))).isTrue();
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
}
