package io.omnisql.node.cluster;

import static io.omnisql.node.cluster.Disaster.NUMBERS;
import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnisql.backup.archive.Archive;
import io.omnisql.backup.store.Minio;
import io.omnisql.backup.store.ObjectStore;
import io.omnisql.testkit.Folders;
import io.omnisql.testkit.Program;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** New clusters, and a plain PostgreSQL, restore the encrypted archive that a {@link Disaster} has left on an S3 server. */
@Tag("long")
@Tag("full")
class DisasterIT {
    private static final String RESTORE = "OMNISQL_RESTORE_";
    private static final String PREFIX = "origin";
    private static final Disaster DISASTER = new Disaster();

    private static @Nullable Minio minio;
    private static Path key;

    @TempDir
    Path folder;

    @BeforeAll
    static void loseACluster(@TempDir Path shared) throws Exception {
        assumeTrue(Program.isInstalled("age"), "SKIPPED: install age");
        minio = Minio.start(Files.createDirectory(shared.resolve("minio")));
        key = shared.resolve("key");
        var _ = Program.run(shared, TIMEOUT, "age-keygen", "-o", "key");
        Map<String, String> settings = store("OMNISQL_BACKUP_");
        settings.put(
                "OMNISQL_BACKUP_AGE_RECIPIENTS",
                Program.run(shared, TIMEOUT, "age-keygen", "-y", "key").output().strip());
        DISASTER.play(Files.createDirectory(shared.resolve("origin")), settings);
    }

    @AfterAll
    static void stopStore() {
        if (minio != null) {
            minio.close();
        }
    }

    private static Map<String, String> store(String prefix) {
        Minio server = requireNonNull(minio);
        return new HashMap<>(Map.of(
                prefix + "LOCATION", server.location(PREFIX),
                prefix + "ENDPOINT", server.endpoint(),
                prefix + "CREDENTIALS_FILE", server.credentialsFile().toString(),
                prefix + "AGE_IDENTITY_FILE", key.toString()));
    }

    private TestCluster restored(int members, String setting, String value) throws IOException {
        Map<String, String> settings = store(RESTORE);
        settings.put(setting, value);
        return TestCluster.start(folder, members, settings);
    }

    @Test
    void restoreToTheTimeBeforeTheDeleteHasExactlyTheAcknowledgedRows() throws Exception {
        try (TestCluster cluster = restored(3, RESTORE + "TARGET_TIME", DISASTER.timeBeforeDelete)) {
            assertThat(cluster.query(NUMBERS)).containsExactly(DISASTER.numbersBeforeDelete());
        }
    }

    @Test
    void restoreToTheLogIndexBeforeTheDeleteHasExactlyTheAcknowledgedRows() throws Exception {
        try (TestCluster cluster = restored(1, RESTORE + "TARGET_INDEX", DISASTER.indexBeforeDelete)) {
            assertThat(cluster.query(NUMBERS)).containsExactly(DISASTER.numbersBeforeDelete());
        }
    }

    @Test
    void restoreToTheEndHasAllArchivedRowsAndTheNewClusterVerifiesABackupOfItsOwn() throws Exception {
        try (TestCluster cluster =
                restored(1, "OMNISQL_BACKUP_LOCATION", folder.resolve("own").toString())) {
            int last =
                    Integer.parseInt(cluster.query("SELECT max(n) FROM numbers").getFirst());
            assertThat(last).isGreaterThanOrEqualTo(DISASTER.lastArchived);
            assertThat(cluster.query(NUMBERS))
                    .containsExactly(
                            (last - DISASTER.lastBeforeDelete) + "|" + (DISASTER.lastBeforeDelete + 1) + "|" + last);

            TestNode node = cluster.node(1);
            await().atMost(TIMEOUT)
                    .until(() -> node.order("/admin/v1/backups/verify", "{}").statusCode() == 200);
            String status =
                    await().atMost(TIMEOUT).until(() -> node.get("/admin/v1/backups"), text -> text.contains("\"ok\""));
            assertThat(status).contains("All files match the manifest");
            assertThat(node.folder().resolve("postgresql/verify")).doesNotExist();
        }
    }

    @Test
    void plainPostgresRestoresToTheRestorePointWithTheCommandsOfTheManual() throws IOException {
        Path copy = folder.resolve("archive");
        try (ObjectStore store = ObjectStore.open(requireNonNull(minio).settings(PREFIX))) {
            download(store, Archive.list(store).getFirst().id() + "/", copy);
        }
        String backup = Folders.contents(copy).stream()
                .filter(path -> path.endsWith("backup.json"))
                .map(path -> path.getName(path.getNameCount() - 2).toString())
                .findFirst()
                .orElseThrow();
        Map<String, String> variables = Map.of(
                "ARCHIVE",
                copy.toString(),
                "BACKUP",
                backup,
                "KEY",
                key.toString(),
                "TARGET",
                "recovery_target_name = '" + Disaster.RESTORE_POINT + "'");

        assertThat(ManualRestore.query(folder, variables, NUMBERS)).isEqualTo(DISASTER.numbersBeforeDelete());
    }

    private static void download(ObjectStore store, String prefix, Path target) throws IOException {
        Files.createDirectories(target);
        for (String name : store.list(prefix)) {
            Files.write(target.resolve(name), store.get(prefix + name).orElseThrow());
        }
        for (String name : store.folders(prefix)) {
            download(store, prefix + name + "/", target.resolve(name));
        }
    }
}
