package io.omnisql.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.e2e.support.Installation;
import io.omnisql.e2e.support.Load;
import io.omnisql.e2e.support.OnKubernetes;
import io.omnisql.e2e.support.SqlSession;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A majority of the members is lost permanently. On request the remaining member forms a new cluster without losing its
 * data, and a read replica follows it.
 */
@Tag("long")
class QuorumLostIT {
    private static final String OTHER_CLUSTER = "00000000-0000-4000-8000-000000000000";

    @RegisterExtension
    static final OnKubernetes KUBERNETES = new OnKubernetes();

    @Test
    void survivorFormsANewClusterWithoutLosingItsData() throws Exception {
        try (Installation cluster = KUBERNETES.install()) {
            // given
            cluster.awaitReady();
            cluster.resource().change("readers: {replicas: 1}");
            cluster.awaitReaders(1);
            String uid = cluster.resource().clusterUid();
            String left = cluster.leader();
            String survivor = cluster.nodes().uid(left);
            List<String> lost =
                    cluster.pods().stream().filter(pod -> !pod.equals(left)).toList();

            // when
            Load.Outcome outcome = UnderLoad.run(cluster, "two of three members lost permanently", load -> {
                long start = System.nanoTime();
                lost.forEach(cluster.volumes()::delete);
                lost.forEach(pod -> cluster.nodes().delete(pod, Duration.ZERO));
                cluster.resource().awaitEvent("QuorumLost");
                cluster.resource().awaitCondition("Available", "status", "False");
                assertLocalReadsFind(cluster, left);
                order(cluster, OTHER_CLUSTER);
                cluster.resource().awaitCondition("NewClusterForced", "reason", "OtherCluster");
                order(cluster, uid);
                cluster.resource().awaitCondition("NewClusterForced", "status", "True");
                cluster.resource().awaitCondition("Available", "status", "True");
                return load.readySince(start);
            });

            // then
            assertThat(cluster.resource().clusterUid())
                    .as("the cluster has a new id")
                    .isNotEqualTo(uid);
            assertThat(cluster.nodes().uid(left)).as("in the same pod").isEqualTo(survivor);
            cluster.volumes().awaitCount(3);
            cluster.awaitReaders(1);
            assertFollows(cluster, outcome);
        }
    }

    /** The survivor is not ready without a leader, but the Service for clients still leads to it. */
    private static void assertLocalReadsFind(Installation cluster, String survivor) {
        String state = "SHOW in_hot_standby";
        String read = "/* omnisql: read_level=local */ SELECT count(*) >= 0 FROM written";
        Awaitility.await()
                .atMost(Duration.ofMinutes(3))
                .ignoreExceptions()
                .until(() -> cluster.nodes().psql(survivor).query(state), "on"::equals);
        Awaitility.await("local reads outlast the survivor's readiness")
                .during(Duration.ofSeconds(10))
                .atMost(Duration.ofMinutes(3))
                .ignoreExceptions()
                .until(() -> cluster.psql().query(read), "t"::equals);
    }

    /** Checks that the read replica of the former cluster has joined the new one without intervention. */
    private static void assertFollows(Installation cluster, Load.Outcome outcome) throws SQLException {
        try (SqlSession session = cluster.connect(cluster.readers().names().getFirst())) {
            session.execute("SET omnisql.read_level = 'linearizable'");
            assertThat(session.query("SELECT what FROM written"))
                    .as("at the read replica")
                    .containsAll(outcome.acknowledged());
        }
    }

    private static void order(Installation cluster, String uid) {
        cluster.resource().change("recovery: {forceNewCluster: {acknowledgeDataLoss: " + uid + "}}");
    }
}
