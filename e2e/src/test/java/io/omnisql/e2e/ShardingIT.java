package io.omnisql.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.e2e.support.Installation;
import io.omnisql.e2e.support.Load;
import io.omnisql.e2e.support.OnKubernetes;
import io.omnisql.e2e.support.PsqlPod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A sharded database keeps its rows when it adopts a running cluster, and when it gains and loses a group. */
@Tag("long")
class ShardingIT {
    @RegisterExtension
    static final OnKubernetes KUBERNETES = new OnKubernetes();

    private static final Duration GONE_MAX = Duration.ofMinutes(3);
    private static final String ROWS = "SELECT count(*), sum(key), sum(value) FROM kv";
    private static final String GROUPS_WITH_RANGES = "SELECT DISTINCT group_number FROM omnisql.ranges ORDER BY 1";

    @Test
    void changedNumberOfGroupsRebalances() throws IOException {
        try (Installation installation = KUBERNETES.install(manifest())) {
            try {
                growAndShrink(installation);
            } catch (RuntimeException | AssertionError e) {
                System.err.println("FAILED: " + installation.sharded().description());
                throw e;
            }
        }
    }

    @Test
    void runningClusterBecomesTheFirstGroup() throws IOException {
        try (Installation cluster = KUBERNETES.install()) {
            Installation database = cluster.beside("shop");
            try {
                adoptUnderLoad(cluster, database);
            } catch (RuntimeException | AssertionError e) {
                System.err.println("FAILED: " + database.sharded().description() + cluster.description());
                throw e;
            }
        }
    }

    private static void adoptUnderLoad(Installation cluster, Installation database) throws IOException {
        cluster.awaitReady();
        PsqlPod psql = cluster.psql();
        psql.query("CREATE TABLE written (what text PRIMARY KEY, id serial)");
        Load load = psql.load(2, "THINK_SECONDS=1");
        load.awaitProgress(5);

        cluster.resource().annotate("omnisql.io/first-group-of", "shop");
        cluster.apply("""
                apiVersion: omnisql.io/v1alpha1
                kind: OmniSqlShardedDatabase
                metadata: {name: shop}
                spec: {firstGroup: orders, groups: 2, routers: {replicas: 1}, template: {replicas: 1, storage: {size: 2Gi}}}
                """);
        cluster.resource().awaitEvent("DeletePod");
        cluster.awaitReady();
        database.sharded().awaitReady(2);
        load.awaitProgress(5);
        Load.Outcome outcome = load.end();

        String[] router = database.environmentIn(psql);
        psql.queryWith("CALL omnisql.shard_table('written', 'what', '{2}')", router);
        assertThat(psql.queryWith(GROUPS_WITH_RANGES, router).lines()).containsExactly("1", "2");
        assertThat(psql.queryWith("SELECT what FROM written", router).lines())
                .containsAll(outcome.acknowledged())
                .isSubsetOf(outcome.tried());
        psql.queryWith("INSERT INTO written VALUES ('1-later'), ('2-later')", router);
        assertThat(psql.queryWith("SELECT id FROM written", router).lines()).doesNotHaveDuplicates();
        assertThat(psql.refusalOf("DROP TABLE written")).contains("0A000");
    }

    /** The sample, with one node in each group. */
    private static String manifest() throws IOException {
        return Files.readString(Path.of("../manifests/samples/sharded.yaml")).replace("replicas: 3", "replicas: 1");
    }

    private static void growAndShrink(Installation installation) throws IOException {
        var database = installation.sharded();
        database.awaitReady(2);
        var routers = database.routerStarts();
        PsqlPod psql = installation.psql();
        psql.queryByUri("CREATE TABLE kv (key int PRIMARY KEY, value int NOT NULL)");
        psql.query("CALL omnisql.shard_table('kv', 'key', '{101,201,301,401,501}')");
        psql.query("INSERT INTO kv SELECT key, 1 FROM generate_series(1, 600) key");
        assertThat(psql.query(GROUPS_WITH_RANGES).lines()).containsExactly("1", "2");
        assertThat(psql.refusal("PGSSLMODE=disable")).containsPattern("SSL|TLS|encrypt");

        database.scale(3);
        database.awaitReady(3);
        assertThat(psql.query(GROUPS_WITH_RANGES).lines()).containsExactly("1", "2", "3");
        assertThat(psql.query(ROWS)).isEqualTo("600|180300|600");
        assertThat(installation.beside("orders-g3").connection("password"))
                .isEqualTo(installation.connection("password"));
        psql.query("UPDATE kv SET value = 2");

        database.scale(2);
        database.awaitReady(2);
        assertThat(psql.query(GROUPS_WITH_RANGES).lines()).containsExactly("1", "2");
        assertThat(psql.query(ROWS)).isEqualTo("600|180300|1200");
        Awaitility.await()
                .atMost(GONE_MAX)
                .untilAsserted(
                        () -> assertThat(installation.objects()).noneMatch(object -> object.contains("orders-g3")));

        database.scale(3);
        database.awaitReady(3);
        assertThat(psql.query(GROUPS_WITH_RANGES).lines())
                .as("the number is used again")
                .containsExactly("1", "2", "3");
        assertThat(psql.query(ROWS)).isEqualTo("600|180300|1200");
        assertThat(database.routerStarts()).as("no router has restarted").isEqualTo(routers);
    }
}
