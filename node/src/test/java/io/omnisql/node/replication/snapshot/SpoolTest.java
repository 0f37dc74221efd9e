package io.omnisql.node.replication.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.replication.decided.LogPoint;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpoolTest {
    private static final int PART_BYTES = SnapshotServer.PART_BYTES_MAX;

    @Test
    void writerWaitsOnlyForItsFastestActiveReader(@TempDir Path path) throws IOException {
        long start = System.nanoTime();
        SnapshotFolder folder = SnapshotFolder.open(path);
        var spool = new Spool(1, LogPoint.ORIGIN, folder.taken(1));
        try (OutputStream out = spool.begin(folder)) {
            while (spool.bytes() < Spool.LEAD_BYTES_MAX + 2L * PART_BYTES) {
                out.write(new byte[PART_BYTES]);
            }
        }
        assertThat(spool.isFarAhead(start)).as("without a reader").isFalse();

        spool.read(0, PART_BYTES);
        assertThat(spool.isFarAhead(start)).isTrue();
        assertThat(spool.isFarAhead(start + Duration.ofHours(1).toNanos()))
                .as("after it has left")
                .isFalse();

        spool.read(PART_BYTES, PART_BYTES);
        spool.read(0, PART_BYTES);
        assertThat(spool.isFarAhead(start)).as("with a second, slower one").isFalse();
    }
}
