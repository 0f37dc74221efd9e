package io.omnisql.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.e2e.support.Installation;
import io.omnisql.e2e.support.OnKubernetes;
import io.omnisql.e2e.support.SqlSession;
import java.time.Duration;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An applied sample starts, and clients can use the database through every node. */
@Order(1) // LifeCycleIT goes on with its cluster.
class InstallIT {
    @RegisterExtension
    static final OnKubernetes KUBERNETES = new OnKubernetes();

    @Test
    void threeNodesStartAndPsqlConnectsThroughTheService() throws Exception {
        long start = System.nanoTime();
        Installation cluster = KUBERNETES.shared();
        Duration ready = Duration.ofNanos(System.nanoTime() - start);
        System.out.printf("MEASURED three nodes ready after %.1f s%n", ready.toMillis() / 1000.0);

        var psql = cluster.psql();
        psql.query("CREATE TABLE item (id bigint PRIMARY KEY, name text, price numeric(10,2))");
        psql.query("INSERT INTO item SELECT i, 'item ' || i, i * 1.25 FROM generate_series(1, 1000) AS i");

        assertThat(psql.query("SELECT count(*), sum(price), min(name), max(name) FROM item"))
                .isEqualTo("1000|625625.00|item 1|item 999");
        assertThat(psql.queryByUri("SELECT count(*) FROM item"))
                .as("with the URI of the connection Secret, verify-full")
                .isEqualTo("1000");
        assertThat(psql.refusal("PGSSLMODE=disable")).as("unencrypted").contains("encrypted connections only");
        assertThat(psql.refusal("PGSSLROOTCERT=system"))
                .as("a client that trusts other authorities")
                .contains("certificate");
        assertWalIsReadAcrossContainers(cluster);
        for (String pod : cluster.pods()) {
            assertThat(cluster.nodes().exec(pod, "node", "sh", "-c", "grep -hs node.aot /proc/[0-9]*/maps || true"))
                    .as("the JVM ignores an ahead-of-time cache that does not fit")
                    .contains("/opt/omnisql/node.aot");
            try (SqlSession session = cluster.connect(pod)) {
                session.execute("SET omnisql.read_level = 'linearizable'");
                assertThat(session.query("SELECT count(*) || ' ' || sum(price) FROM item"))
                        .as("over JDBC at %s", pod)
                        .containsExactly("1000 625625.00");
            }
        }
    }

    /** After an election the early read begins with the first checkpoint. */
    private static void assertWalIsReadAcrossContainers(Installation cluster) {
        await().atMost(Duration.ofMinutes(6)).untilAsserted(() -> {
            cluster.psql().query("UPDATE item SET name = name WHERE id <= 200");
            assertThat(cluster.walReadEarly(cluster.leader())).isPositive();
        });
    }
}
