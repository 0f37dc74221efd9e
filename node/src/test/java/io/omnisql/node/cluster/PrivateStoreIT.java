package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.backup.store.Minio;
import io.omnisql.backup.store.StoreProxy;
import io.omnisql.backup.store.StoreSettings;
import io.omnisql.testkit.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A company's store: MinIO with a private certificate authority and Object Lock, behind a proxy that delays, throttles and fails. */
@Tag("long")
@Tag("full")
class PrivateStoreIT {
    private static final String FIRST_PIECE = "base.tar.zst.000000";
    private static final String DIGEST = "SELECT count(*) || ' ' || sum(uuid_hash(id)) FROM noise";

    private final Map<String, Integer> attempts = new ConcurrentHashMap<>();

    @Test
    void killedRestoreContinuesItsDownload(@TempDir Path store, @TempDir Path origin, @TempDir Path restored)
            throws Exception {
        try (Minio minio = Minio.startWithTls(store);
                var proxy = new StoreProxy(minio)) {
            StoreSettings bucket = proxy.settingsAt(minio.createLockedBucket());
            proxy.follow(this::unreliably);
            List<String> digest = backUpSeveralPieces(origin, bucket);

            try (TestCluster cluster = TestCluster.configure(restored, 1, settings("OMNISQL_RESTORE_", bucket))) {
                Path postgres = cluster.node(1).folder().resolve("postgresql");
                proxy.follow(head -> head.contains("base.tar") && !head.contains(FIRST_PIECE) ? 503 : unreliably(head));
                cluster.node(1).start();
                await().atMost(TestCluster.TIMEOUT)
                        .until(() -> Files.exists(postgres.resolve("pgdata.incoming/backup_label")));
                cluster.node(1).kill();

                proxy.follow(head -> head.contains(FIRST_PIECE) ? 404 : unreliably(head));
                assertThat(cluster.startAll().query(DIGEST)).isEqualTo(digest);
                assertThat(postgres.resolve("download")).doesNotExist();
            }
        }
    }

    private static List<String> backUpSeveralPieces(Path folder, StoreSettings bucket) throws Exception {
        try (TestCluster cluster = TestCluster.start(folder, 1, settings("OMNISQL_BACKUP_", bucket))) {
            var client = new BackupClient(cluster.leader());
            client.awaitRestorable();
            cluster.execute("CREATE TABLE noise AS SELECT gen_random_uuid() AS id FROM generate_series(1, 400000)");
            assertThat(client.awaitEnd(client.post("", "{}")).path("state").asString())
                    .isEqualTo("succeeded");
            cluster.execute("INSERT INTO noise VALUES (gen_random_uuid())");
            client.awaitRestorable();
            return cluster.query(DIGEST);
        }
    }

    /** The transfer of each piece is first throttled, then broken off, and then delayed. */
    private int unreliably(String head) {
        if (!head.contains("base.tar")) {
            return StoreProxy.PASS;
        }
        return switch (attempts.merge(head.lines().findFirst().orElseThrow(), 1, Integer::sum)) {
            case 1 -> 503;
            case 2 -> StoreProxy.CUT;
            default ->
                new CompletableFuture<Integer>()
                        .completeOnTimeout(StoreProxy.PASS, 200, TimeUnit.MILLISECONDS)
                        .join();
        };
    }

    private static Map<String, String> settings(String prefix, StoreSettings store) {
        return Map.of(
                prefix + "LOCATION", store.location(),
                prefix + "ENDPOINT", store.endpoint().orElseThrow(),
                prefix + "AUTHORITY_FILE", store.authorityFile().orElseThrow().toString(),
                prefix + "CREDENTIALS_FILE",
                        store.credentialsFile().orElseThrow().toString());
    }
}
