package io.omnisql.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.e2e.support.Installation;
import io.omnisql.e2e.support.Minio;
import io.omnisql.e2e.support.OnKubernetes;
import io.omnisql.e2e.support.PsqlPod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A sharded database gets a restore point during transfers across its groups, and is then lost. A new one restores it from an S3 server. */
@Tag("long")
class ShardedRestoreIT {
    @RegisterExtension
    static final OnKubernetes KUBERNETES = new OnKubernetes();

    private static final String SOURCE = """
            apiVersion: omnisql.io/v1alpha1
            kind: OmniSqlShardedDatabase
            metadata: {name: orders}
            spec:
              routers: {replicas: 1}
              template: {replicas: 1, storage: {size: 2Gi, retention: {whenDeleted: Delete}}, backup: {store: %s}}
            """.formatted(Minio.STORE);
    private static final String TRANSFER =
            "UPDATE account SET cents = cents - 1 WHERE id = 1; UPDATE account SET cents = cents + 1 WHERE id = 200";
    private static final String TRANSFERRED = "SELECT cents FROM account WHERE id = 200";
    private static final String TOTAL = "SELECT count(*), sum(cents) FROM account";
    private static final List<String> GROUPS = List.of("orders-g1", "orders-g2");

    @Test
    void newDatabaseHasAllGroupsAtTheRestorePoint(@TempDir Path image) throws Exception {
        KUBERNETES.loadMinio(image);
        try (Installation source = KUBERNETES.install(SOURCE)) {
            Installation restored = source.beside("orders-restored");
            try {
                var _ = Minio.start(source);
                source.sharded().awaitReady(2);
                GROUPS.forEach(group -> source.beside(group).resource().awaitCondition("BackedUp", "status", "True"));
                PsqlPod psql = source.psql();
                psql.query("CREATE TABLE account (id int PRIMARY KEY, cents int NOT NULL)");
                psql.query("CALL omnisql.shard_table('account', 'id', '{101}')");
                psql.query("INSERT INTO account SELECT generate_series(1, 200), 0");
                int before = startTransfers(psql);
                psql.query("CALL omnisql.create_restore_point('before-upgrade')");
                int after = Integer.parseInt(psql.query(TRANSFERRED));
                loseAfterNewerBackups(source);

                source.apply(sample());

                restored.sharded().awaitReady(2);
                assertThat(restored.sharded().condition("Restored")).containsEntry("status", "True");
                String[] router = restored.environmentIn(psql);
                assertThat(psql.queryWith(TOTAL, router)).isEqualTo("200|0");
                assertThat(Integer.parseInt(psql.queryWith(TRANSFERRED, router)))
                        .isBetween(before, after);
                growsAndTakesWrites(restored, psql, router);
            } catch (Exception | AssertionError e) {
                System.err.println("FAILED: " + source.sharded().description()
                        + restored.sharded().description());
                throw e;
            }
        }
    }

    /** Returns how many have been committed so far. They end with their connection. */
    private static int startTransfers(PsqlPod psql) {
        psql.run(
                "sh",
                "-c",
                "yes \"BEGIN; $0; COMMIT;\" 2>/dev/null | psql -q -v ON_ERROR_STOP=1 >/dev/null 2>&1 &",
                TRANSFER);
        return Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> Integer.parseInt(psql.query(TRANSFERRED)), count -> count >= 10);
    }

    /** The newest base backups are of no use for the restore point. */
    private static void loseAfterNewerBackups(Installation source) throws IOException {
        source.psql().query("DROP TABLE account");
        for (String group : GROUPS) {
            assertThat(source.beside(group).backUp(group + "-later")).containsEntry("phase", "Completed");
        }
        source.sharded().delete();
        GROUPS.forEach(group -> source.beside(group).nodes().awaitNone());
    }

    /** The sample, with one node in each group. */
    private static String sample() throws IOException {
        return Files.readString(Path.of("../manifests/samples/sharded-restore.yaml"))
                        .replace("replicas: 3", "replicas: 1")
                        .replaceFirst("store: .*", "store: " + Minio.STORE)
                + "  routers: {replicas: 1}\n";
    }

    /** The source had no third group, so that one cannot begin with a backup. */
    private static void growsAndTakesWrites(Installation restored, PsqlPod psql, String[] router) {
        restored.sharded().scale(3);
        restored.sharded().awaitReady(3);
        psql.queryWith("CALL omnisql.move_range('account', 200, 3)", router);
        psql.queryWith(TRANSFER + "; ALTER TABLE account ADD note text", router);
        assertThat(psql.queryWith(TOTAL, router)).isEqualTo("200|0");
    }
}
