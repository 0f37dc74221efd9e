package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.Folders;
import io.omnisql.testkit.NeedsPostgres17;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots that are larger than the sender's buffer. The only member is the source, and a read replica the receiver. */
@Tag("long")
@Tag("full")
@NeedsPostgres17
class StreamedSnapshotIT {
    private static final int PAGES = 8_000;
    private static final long SENDER_DISK_BYTES_MAX = 64L << 20;

    @Test
    void snapshotsPassBetweenThisReleaseAndTheLastOneWithoutACopyAtTheSender(@TempDir Path folder)
            throws IOException, SQLException {
        try (TestCluster cluster = Upgrades.startOld(Release.LATEST, folder, 1)) {
            TestNode source = cluster.leader();
            cluster.execute(
                    "CREATE TABLE page (id int, v char(800) DEFAULT '') WITH (fillfactor = 10)",
                    "INSERT INTO page SELECT generate_series(1, " + PAGES + ")");
            cluster.useProgram(null);
            assertNewReaderGetsAllRows(cluster, 2);

            source.stop();
            cluster.startAll();
            cluster.useProgram(Release.LATEST.jar());
            assertNewReaderGetsAllRows(cluster, 3);

            assertThat(source.statusNumber("servedBytes")).isGreaterThan(SENDER_DISK_BYTES_MAX);
            assertThat(Folders.contents(source.folder().resolve("snapshots")))
                    .filteredOn(Files::isRegularFile)
                    .singleElement()
                    .satisfies(file -> assertThat(Files.size(file)).isLessThanOrEqualTo(SENDER_DISK_BYTES_MAX));
        }
    }

    private static void assertNewReaderGetsAllRows(TestCluster cluster, int number) throws IOException, SQLException {
        TestNode reader = cluster.addReader(number);
        cluster.awaitReady(reader);
        assertThat(reader.queryPostgres("SELECT count(DISTINCT id) FROM page"))
                .containsExactly(Integer.toString(PAGES));
        cluster.removeNode(number);
    }
}
