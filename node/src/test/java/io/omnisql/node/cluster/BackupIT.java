package io.omnisql.node.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.backup.archive.Archive;
import io.omnisql.backup.archive.BaseBackup;
import io.omnisql.backup.archive.Keys;
import io.omnisql.backup.archive.WalPosition;
import io.omnisql.backup.archive.WalRange;
import io.omnisql.backup.store.ObjectStore;
import io.omnisql.backup.store.StoreSettings;
import io.omnisql.node.replication.wal.RecordListener;
import io.omnisql.node.replication.wal.WalParser;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Three nodes back up to a folder. */
@Tag("long")
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // JUnit calls start first.
class BackupIT {
    private TestCluster cluster;
    private ObjectStore store;
    private Archive archive;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        String location = folder.resolve("backups").toString();
        store = ObjectStore.open(StoreSettings.of(location));
        cluster = TestCluster.start(folder, 3, Map.of("OMNISQL_BACKUP_LOCATION", location));
        cluster.execute("CREATE TABLE notes (note text)");
        archive = Archive.open(store, client().awaitRestorable().path("archive").asString(), Keys.NONE);
    }

    @BeforeEach
    void recover() {
        cluster.recover();
        client().awaitRestorable();
    }

    @AfterAll
    void stop() throws IOException {
        store.close();
        if (cluster != null) {
            cluster.close();
        }
    }

    private BackupClient client() {
        return new BackupClient(cluster.followers().getFirst());
    }

    @Test
    void followerTakesOneBackupForEachName() throws IOException {
        BackupClient client = client();
        JsonNode job = client.awaitEnd(client.post("", "{\"name\":\"before-upgrade\"}"));

        assertThat(job.path("state").asString()).as(job.toString()).isEqualTo("succeeded");
        assertThat(job.path("node").asInt()).isNotEqualTo(cluster.awaitLeader());
        assertThat(client.post("", "{\"name\":\"before-upgrade\"}").path("id")).isEqualTo(job.path("id"));
        BaseBackup backup = archive.catalog().restorable().getLast();
        assertThat(backup.name()).isEqualTo("before-upgrade");
        try (var tar = archive.readBase(backup);
                var manifest = archive.readManifest(backup)) {
            assertThat(tar.readAllBytes().length).isEqualTo(backup.databaseBytes());
            assertThat(new String(manifest.readAllBytes(), ISO_8859_1))
                    .contains("global/pg_control")
                    .containsPattern(backup.startLsn().toString().replace("/", "/0*")); // 19 pads LSNs.
        }
        client.awaitMetric("omnisql_backup_last_success_timestamp_seconds 1\\.\\d+E9");
        assertThat(client.node().get(BackupClient.ROOT + "/summary"))
                .contains("lastBackupAt", "lagSeconds")
                .doesNotContain("before-upgrade");
    }

    @Test
    void nextLeaderContinuesTheArchiveWithoutAGap() throws Exception {
        TestNode first = cluster.leader();
        cluster.execute(
                "INSERT INTO notes SELECT repeat('x', 1000) FROM generate_series(1, 20000)",
                "INSERT INTO notes VALUES ('before the failover')");
        first.kill();
        TestNode second = cluster.awaitLeaderOtherThan(first.id());
        cluster.awaitReady();
        cluster.execute("INSERT INTO notes VALUES ('after the failover')");
        long index = second.statusNumber("decidedIndex");
        cluster.execute("INSERT INTO notes VALUES ('last')");

        assertThat(client().awaitRestorable().path("periods")).hasSize(1);
        assertArchived(List.of("before the failover", "after the failover"), List.of());
        assertThat(archive.wal().histories()).containsKey("00000002.history");
        assertThat(archive.wal().positionOf(index)).isPresent();
    }

    @Test
    void isolatedLeaderArchivesNothingUndecided() throws Exception {
        TestNode isolated = cluster.leader();
        try (Connection session = isolated.connectToPostgres(TestCluster.DATABASE)) {
            cluster.isolate(isolated.id());
            TestCluster.execute(
                    session, "SET synchronous_commit = local", "INSERT INTO notes VALUES ('never decided')");
        }
        TestNode next = cluster.awaitLeaderOtherThan(isolated.id());
        cluster.awaitReady(next);
        cluster.execute("INSERT INTO notes VALUES ('decided instead')");
        new BackupClient(next).awaitRestorable();

        assertArchived(List.of("decided instead"), List.of("never decided"));
    }

    @Test
    void backupOfAKilledNodeDoesNotCountAndIsDeleted() throws Exception {
        BackupClient client = new BackupClient(cluster.leader());
        List<TestNode> followers = cluster.followers();
        JsonNode job;
        TestNode worker;
        try (var _ = followers.getFirst().pauseSessions("backend_type = 'checkpointer'");
                var _ = followers.getLast().pauseSessions("backend_type = 'checkpointer'")) {
            job = client.awaitJob(client.post("", "{\"name\":\"interrupted\"}"), known -> known.has("node"));
            worker = cluster.node(job.path("node").asInt());
            // The check of the copy may need a checkpoint before the base backup does.
            worker.awaitInPostgres("bool_or(wait_event = 'CheckpointStart') FROM pg_stat_activity");
            try (var half = archive.writeBackup(job.path("id").asString())) {
                half.beginTar().write(1);
                assertThat(half.finish()).isPositive();
            }
            worker.pause(); // It must not finish between the end of this block and its death.
        }
        worker.kill();
        cluster.execute("INSERT INTO notes VALUES ('during a failing backup')");

        assertThat(client.awaitEnd(job).path("state").asString()).isEqualTo("failed");
        JsonNode status = client.awaitProblem("backup_failed");
        assertThat(status.path("backups").findValuesAsString("name")).doesNotContain("interrupted");
        JsonNode again = client.awaitEnd(client.post("", "{\"name\":\"interrupted\"}"));
        assertThat(again.path("state").asString()).as(again.toString()).isEqualTo("succeeded");
        client.awaitRestorable();
        assertThat(archive.catalog().incomplete()).isEmpty();
    }

    @Test
    void restorePointIsArchivedWhenItIsReturned() throws Exception {
        BackupClient client = client();
        JsonNode point = client.post("/restore-points", "{\"name\":\"before-migration\"}");

        assertThat(archive.restorePoint("before-migration").orElseThrow().lsn())
                .isEqualTo(WalPosition.parse(point.path("lsn").asString()))
                .isLessThanOrEqualTo(archive.wal().end().orElseThrow());
        assertThat(Instant.parse(point.path("createdAt").asString())).isInThePast();
        assertArchived(List.of("before-migration"), List.of());
        client.assertRefused("/restore-points", "{\"name\":\"before-migration\"}", 409, "name_exists");
    }

    @Test
    void wrongRequestsAreRefused() throws IOException {
        BackupClient client = client();

        client.assertRefused("", "{\"name\":\"two words\"}", 400, "bad_request");
        client.assertRefused("/restore-points", "{}", 400, "bad_request");
        client.assertRefused("/verify", "{\"backupId\":\"unknown\"}", 409, "no_backup");
    }

    /** Also checks that the archive is one run of records with correct checksums and links. */
    private void assertArchived(List<String> present, List<String> absent) throws Exception {
        List<WalRange> runs = archive.catalog().wal();
        assertThat(runs).hasSize(1);
        WalRange run = runs.getFirst();
        var parser = new WalParser(PostgresPrograms.VERSION, run.start().bytes(), 0, RecordListener.NONE);
        var text = new StringBuilder();
        for (long number = run.start().segment(); parser.position() < run.end().bytes(); number++) {
            var segment = archive.wal().readSegment(number).orElseThrow();
            parser.read(ByteBuffer.wrap(segment.bytes(), 0, segment.length()));
            // Without the headers of the pages, which may stand within a row.
            for (int page = 0; page < segment.length(); page += 8192) {
                int header = page == 0 ? 40 : 24;
                text.append(new String(segment.bytes(), page + header, 8192 - header, ISO_8859_1));
            }
        }
        assertThat(present).allMatch(note -> text.indexOf(note) >= 0);
        assertThat(absent).noneMatch(note -> text.indexOf(note) >= 0);
    }
}
