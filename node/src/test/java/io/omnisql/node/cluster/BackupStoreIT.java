package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.backup.store.Minio;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The store fails while clients write. One node is enough, and it copies its primary. */
@Tag("long")
@Tag("full")
class BackupStoreIT {
    private static final String TABLE = "CREATE TABLE filler (content text)";
    private static final String MEGABYTES =
            "INSERT INTO filler SELECT repeat(md5(i::text), 30) FROM generate_series(1, %d000) i";

    @TempDir
    Path folder;

    @Test
    void archiveRecoversFromWrongCredentialsAndFromOutages() throws Exception {
        try (Minio minio = Minio.start(folder.resolve("minio"));
                TestCluster cluster = TestCluster.start(folder, 1, withWrongCredentials(minio))) {
            TestNode node = cluster.leader();
            var client = new BackupClient(node);
            client.awaitProblem("store_denied");
            client.assertRefused("", "{}", 503, "store_denied");
            cluster.execute(TABLE);
            Files.writeString(folder.resolve("credentials"), minio.credentials());
            client.awaitRestorable();
            await().atMost(TestCluster.TIMEOUT).until(() -> trim(node) >= node.statusNumber("decidedIndex"));
            cluster.execute(MEGABYTES.formatted(1));
            client.awaitRestorable();
            assertThat(node.logTail()).as("the archiver after a trim").doesNotContain("archiving_failed");

            // The log keeps the WAL of a short outage, even against a request to trim it.
            minio.stop();
            client.awaitProblem("store_unreachable");
            long beforeWrite = node.statusNumber("decidedIndex");
            cluster.execute(MEGABYTES.formatted(1));
            assertThat(trim(node)).isLessThanOrEqualTo(beforeWrite);
            client.awaitMetric("omnisql_backup_problem\\{code=\"store_unreachable\"} 1.0");
            minio.restart();
            assertThat(client.awaitRestorable().path("periods")).hasSize(1);

            // A long one costs a gap, but not the disk.
            minio.stop();
            cluster.execute(MEGABYTES.formatted(1));
            client.awaitProblem("store_unreachable");
            long unarchived = node.statusNumber("decidedIndex");
            cluster.execute(MEGABYTES.formatted(60));
            await().atMost(TestCluster.TIMEOUT).until(() -> node.statusNumber("compactedIndex") > unarchived);
            minio.restart();
            assertThat(client.awaitRestorable().path("periods")).hasSize(2);
        }
    }

    private Map<String, String> withWrongCredentials(Minio minio) throws IOException {
        Path file = Files.writeString(
                folder.resolve("credentials"), minio.credentials().strip() + "wrong\n");
        return Map.of(
                "OMNISQL_BACKUP_LOCATION", minio.location("cluster"),
                "OMNISQL_BACKUP_ENDPOINT", minio.endpoint(),
                "OMNISQL_BACKUP_CREDENTIALS_FILE", file.toString(),
                "OMNISQL_LOG_RETAINED_BYTES", Integer.toString(48 << 20));
    }

    private static long trim(TestNode node) {
        Administration.accepted(node.order("/admin/v1/trim", "{}"));
        return node.statusNumber("compactedIndex");
    }

    @Test
    void fullStoreIsReportedAndLeavesNoGap() throws Exception {
        // The folder of a second node, which never starts, serves as a small disk.
        Path second = Files.createDirectory(folder.resolve("store"));
        try (var disks = new SmallDisks();
                TestCluster holder = TestCluster.configure(second, 1, Map.of())) {
            disks.mount(holder);
            disks.assumeMounted();
            String location = holder.node(1).folder().resolve("backups").toString();
            try (TestCluster cluster = TestCluster.start(folder, 1, Map.of("OMNISQL_BACKUP_LOCATION", location))) {
                var client = new BackupClient(cluster.leader());
                client.awaitRestorable();

                disks.fill(holder.node(1));
                cluster.execute(TABLE, MEGABYTES.formatted(5));
                client.awaitProblem("store_full");
                cluster.execute(MEGABYTES.formatted(1));
                disks.free(holder.node(1));

                assertThat(client.awaitRestorable().path("periods")).hasSize(1);
            }
        }
    }

    @Test
    void scheduleTakesBackupsAndRetentionDeletesThem() throws Exception {
        Path location = folder.resolve("backups");
        var settings = Map.of(
                "OMNISQL_BACKUP_LOCATION", location.toString(),
                "OMNISQL_BACKUP_SCHEDULE", "5s",
                "OMNISQL_BACKUP_RETENTION", "1s");
        try (TestCluster cluster = TestCluster.start(folder, 1, settings)) {
            var client = new BackupClient(cluster.leader());
            JsonNode first = client.awaitStatus(status -> status.has("restorable"));
            String id = first.at("/backups/0/id").asString();

            client.awaitStatus(status -> status.has("restorable")
                    && !status.path("backups").findValuesAsString("id").contains(id));

            assertThat(location.resolve(first.path("archive").asString(), "base", id))
                    .doesNotExist();
        }
    }
}
