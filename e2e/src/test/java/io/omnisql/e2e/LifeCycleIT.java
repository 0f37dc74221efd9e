package io.omnisql.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.e2e.support.Installation;
import io.omnisql.e2e.support.Load;
import io.omnisql.e2e.support.Minio;
import io.omnisql.e2e.support.OnKubernetes;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The cluster of {@link InstallIT} is scaled, loses leaders, is updated and is restored from its backup. Clients write during each step, and
 * afterwards every node must have each acknowledged write once.
 */
@Order(2)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LifeCycleIT {
    private static final String STANDBY = "step=standby-started";
    private static final String REJOINED_DIRECTLY = "step=rejoined-directly";
    private static final String REWOUND = "step=rewound";
    private static final String SNAPSHOT = "step=snapshot-installed";
    private static final String RESTORED = """
            apiVersion: omnisql.io/v1alpha1
            kind: OmniSqlCluster
            metadata: {name: restored}
            spec: {replicas: 1, storage: {size: 2Gi}, bootstrap: {fromBackup: {store: %s, backup: under-load}}}
            """.formatted(Minio.STORE);

    @RegisterExtension
    static final OnKubernetes KUBERNETES = new OnKubernetes();

    /** Other classes expect a cluster without backups. */
    @AfterAll
    static void removeTheCluster() {
        KUBERNETES.closeShared();
    }

    @Test
    @Order(1)
    void scalingToFiveAndBackLosesNoWrites() throws Exception {
        Installation cluster = KUBERNETES.shared();
        UnderLoad.run(cluster, "3 to 5 voters and back", load -> {
            cluster.resource().scale(5);
            Duration up = cluster.awaitReady(5);
            load.writesGoOn();
            cluster.resource().scale(3);
            Duration down = cluster.awaitReady(3);
            System.out.printf(
                    "MEASURED 3 to 5 voters in %.1f s, back in %.1f s%n",
                    up.toMillis() / 1000.0, down.toMillis() / 1000.0);
            return up.plus(down);
        });
    }

    @Test
    @Order(2)
    void deletedLeaderPodLosesNoWrites() throws Exception {
        String log = loseTheLeader("deleted", Duration.ofMinutes(2));

        assertThat(log)
                .as("a handover needs no rewind and no snapshot")
                .contains(STANDBY)
                .doesNotContain(REWOUND, SNAPSHOT);
    }

    @Test
    @Order(3)
    void killedLeaderPodLosesNoWrites() throws Exception {
        String log = loseTheLeader("killed", Duration.ZERO);

        assertThat(log)
                .as("the node rejoins without a snapshot")
                .containsAnyOf(REWOUND, REJOINED_DIRECTLY)
                .doesNotContain(SNAPSHOT);
    }

    /** One rolling update brings both the image and the backups. */
    @Test
    @Order(4)
    void updatedClusterIsBackedUpAndRestored(@TempDir Path minioImage) throws Exception {
        Installation cluster = KUBERNETES.shared();
        KUBERNETES.loadMinio(minioImage);
        Minio.start(cluster);

        update(cluster, KUBERNETES.nextNode());
        Load.Outcome written = backUp(cluster);

        cluster.apply(RESTORED);
        Installation restored = cluster.beside("restored");
        restored.awaitReady(1);
        restored.resource().awaitCondition("Restored", "status", "True");
        LoadTable.assertComplete(restored, written);
    }

    /** Returns the log of the node in the new pod. */
    private static String loseTheLeader(String how, Duration grace) throws Exception {
        Installation cluster = KUBERNETES.shared();
        String leader = cluster.leader();
        UnderLoad.run(cluster, "leader's pod " + how, load -> {
            String lost = cluster.nodes().uid(leader);
            long start = System.nanoTime();
            cluster.nodes().delete(leader, grace);
            cluster.nodes().awaitAnother(leader, lost);
            return load.readySince(start);
        });
        return cluster.nodes().log(leader);
    }

    private static void update(Installation cluster, String image) throws Exception {
        UnderLoad.run(cluster, "rolling update", load -> {
            long start = System.nanoTime();
            cluster.resource().change("images: {node: '%s'}, backup: {store: %s}".formatted(image, Minio.STORE));
            return load.readySince(start);
        });
        assertThat(cluster.pods())
                .hasSize(3)
                .allSatisfy(pod -> assertThat(cluster.nodes().image(pod)).isEqualTo(image));
    }

    /** Returns the writes during and after the backup, when the archive has them all. */
    private static Load.Outcome backUp(Installation cluster) throws Exception {
        cluster.resource().awaitCondition("Archiving", "status", "True");
        Load.Outcome written = UnderLoad.run(cluster, "backup", _ -> {
            long start = System.nanoTime();
            assertThat(cluster.backUp("under-load")).containsEntry("phase", "Completed");
            return Duration.ofNanos(System.nanoTime() - start);
        });
        cluster.awaitArchived();
        return written;
    }
}
