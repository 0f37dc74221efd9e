package io.omnisql.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.e2e.support.Installation;
import io.omnisql.e2e.support.OnKubernetes;
import io.omnisql.e2e.support.PsqlPod;
import java.io.IOException;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A second database, an index of pgvector and a subscription survive a failover, in {@code manifests/samples/databases.yaml}. */
@Tag("long")
class DatabasesIT {
    private static final String SHOP = "PGDATABASE=shop";
    private static final String NEAREST = "SELECT id FROM item ORDER BY embedding <-> '[%d,0,0]' LIMIT 1";
    private static final String SUMMARY = "SELECT count(*), sum(id) FROM sale";

    @RegisterExtension
    static final OnKubernetes KUBERNETES = new OnKubernetes();

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions()
                .untilAsserted(assertion);
    }

    @Test
    void databaseIndexAndSubscriptionSurviveAFailover() throws IOException {
        try (Installation cluster = KUBERNETES.installDatabases()) {
            try {
                surviveAFailover(cluster);
                refuseAnExtensionAndAdmitASuperuser(cluster);
            } catch (RuntimeException | AssertionError e) {
                System.err.println(cluster.description());
                throw e;
            }
        }
    }

    private static void surviveAFailover(Installation cluster) throws IOException {
        // given
        PsqlPod publisher = cluster.publisher();
        cluster.awaitReady();
        cluster.resource().awaitCondition("DatabasesReady", "status", "True");
        PsqlPod psql = cluster.psql();
        psql.queryWith("""
                CREATE TABLE item (id int PRIMARY KEY, embedding vector(3));
                INSERT INTO item SELECT i, ARRAY[i, 0, 0] FROM generate_series(1, 500) i;
                CREATE INDEX item_embedding ON item USING hnsw (embedding vector_l2_ops);
                INSERT INTO item VALUES (1000, '[1000,0,0]')""", SHOP);
        subscribe(publisher, psql);
        String leader = cluster.leader();

        // when
        publisher.run(
                "sh",
                "-c",
                "echo 'INSERT INTO sale DEFAULT VALUES' >/tmp/sell.sql; pgbench -n -f /tmp/sell.sql -R 50 -T 25 >/tmp/sold 2>&1 &");
        eventually(() -> assertThat(psql.queryWith("SELECT count(*) > 150 FROM sale", SHOP))
                .isEqualTo("t"));
        cluster.nodes().delete(leader, Duration.ZERO);
        eventually(() -> assertThat(cluster.leader()).isNotEqualTo(leader));
        eventually(() -> publisher.run("grep", "tps", "/tmp/sold"));

        // then
        String published = publisher.query(SUMMARY);
        eventually(() -> assertThat(psql.queryWith(SUMMARY, SHOP)).isEqualTo(published));
        cluster.awaitReady();
        psql.queryWith("INSERT INTO item VALUES (2000, '[2000,0,0]')", SHOP);
        cluster.pods().forEach(pod -> assertIndex(cluster.nodes().psql(pod)));
        assertThat(psql.queryWith("SELECT count(*) > 0 FROM pg_stat_statements", SHOP, "PGPORT=6432"))
                .as("through the pooler")
                .isEqualTo("t");
        assertThat(psql.query("SHOW pg_stat_statements.track")).isEqualTo("all");
    }

    private static void subscribe(PsqlPod publisher, PsqlPod psql) {
        publisher.query("""
                CREATE TABLE sale (id serial PRIMARY KEY);
                INSERT INTO sale SELECT FROM generate_series(1, 100);
                CREATE PUBLICATION sales FOR TABLE sale;
                ALTER ROLE postgres PASSWORD 'secret'""");
        psql.queryWith("CREATE TABLE sale (id int PRIMARY KEY)", SHOP);
        psql.queryWith(
                "CREATE SUBSCRIPTION sales CONNECTION 'host=publisher user=postgres password=secret dbname=postgres' PUBLICATION sales",
                SHOP);
        eventually(() -> assertThat(psql.queryWith(SUMMARY, SHOP)).isEqualTo("100|5050"));
        eventually(() -> assertThat(psql.queryWith("SELECT subsynccommit FROM pg_subscription", SHOP))
                .as("the leader lets the subscription wait for a majority")
                .isEqualTo("on"));
    }

    /** Reads from the PostgreSQL of the node in this pod. */
    private static void assertIndex(PsqlPod node) {
        String options = "PGOPTIONS=-c omnisql.read_level=linearizable -c enable_seqscan=off";
        assertThat(node.queryWith("EXPLAIN " + NEAREST.formatted(1), SHOP, options))
                .contains("item_embedding");
        for (int id : new int[] {77, 1000, 2000}) {
            assertThat(node.queryWith(NEAREST.formatted(id), SHOP, options)).isEqualTo(Integer.toString(id));
        }
    }

    private static void refuseAnExtensionAndAdmitASuperuser(Installation cluster) throws IOException {
        // given
        PsqlPod psql = cluster.psql();
        cluster.secret("root", "password", "the secret");

        // when
        cluster.resource()
                .change("databases: [{name: shop, extensions: [{name: postgis}]}], "
                        + "superuser: {enabled: true, passwordSecretName: root}");

        // then
        cluster.resource().awaitMessage("DatabasesReady", "extension \"postgis\" is not available");
        eventually(() -> assertThat(psql.queryWith("SHOW is_superuser", "PGUSER=postgres", "PGPASSWORD=the secret"))
                .isEqualTo("on"));
    }
}
