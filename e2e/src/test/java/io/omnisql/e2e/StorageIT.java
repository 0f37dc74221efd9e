package io.omnisql.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.e2e.support.Installation;
import io.omnisql.e2e.support.OnKubernetes;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Volumes of members and read replicas grow while they are in use. */
@Tag("long")
class StorageIT {
    @RegisterExtension
    static final OnKubernetes KUBERNETES = new OnKubernetes();

    @Test
    void volumesGrowUnderLoadWithoutRestart() throws Exception {
        Installation cluster = KUBERNETES.shared();
        if (!cluster.volumes().canGrow()) {
            System.err.println("SKIPPED: the storage class does not support volume expansion");
        }
        Assumptions.assumeTrue(cluster.volumes().canGrow(), "the storage class does not support volume expansion");
        cluster.resource().change("readers: {replicas: 1}");
        cluster.awaitReaders(1);
        var pods = cluster.nodes().uids();
        var readers = cluster.readers().uids();

        UnderLoad.run(cluster, "volumes grown", load -> {
            long start = System.nanoTime();
            cluster.resource().change("storage: {size: 11Gi}");
            cluster.volumes().awaitSize("11Gi");
            cluster.readerVolumes().awaitSize("11Gi");
            return load.readySince(start);
        });

        assertThat(cluster.volumes().requests()).containsOnly("11Gi");
        assertThat(cluster.nodes().uids()).as("no pod was recreated").isEqualTo(pods);
        cluster.awaitReaders(1);
        assertThat(cluster.readers().uids()).as("no read replica was recreated").isEqualTo(readers);
        cluster.resource().change("readers: {replicas: 0}");
        cluster.awaitReaders(0);
        cluster.readerVolumes().awaitCount(0);
    }

    @Test
    void refusedExpansionStopsNothingElseAndCanBeUndone() throws Exception {
        try (Installation cluster = KUBERNETES.installOneNode()) {
            cluster.apply("""
                    apiVersion: v1
                    kind: LimitRange
                    metadata: {name: small-volumes}
                    spec: {limits: [{type: PersistentVolumeClaim, max: {storage: 10Gi}}]}
                    """);
            cluster.awaitReady();
            var pods = cluster.nodes().uids();

            cluster.resource().change("storage: {size: 11Gi}");
            cluster.resource().awaitCondition("VolumesReady", "reason", "ExpansionRefused");
            cluster.resource().change("roles: [{name: shop}]");
            cluster.resource().awaitCondition("RolesReady", "status", "True");
            assertThat(cluster.nodes().psql("notes-0").query("SELECT count(*) FROM pg_roles WHERE rolname = 'shop'"))
                    .isEqualTo("1");

            cluster.resource().change("storage: {size: 10Gi}");
            cluster.resource().awaitCondition("Reconciled", "status", "True");
            cluster.awaitReady();
            assertThat(cluster.volumes().requests()).containsOnly("10Gi");
            assertThat(cluster.nodes().uids()).as("no pod was recreated").isEqualTo(pods);
        }
    }

    /** A local volume reports the disk of its machine, which the test must not fill. So the threshold is as low as possible. */
    @Test
    void volumeGrowsByItselfUpToTheLimit() throws Exception {
        try (Installation cluster = KUBERNETES.installOneNode()) {
            cluster.awaitReady();
            Assumptions.assumeTrue(cluster.volumes().canGrow(), "the storage class does not support volume expansion");
            var pods = cluster.nodes().uids();
            cluster.nodes().exec("notes-0", "node", "sh", "-c", "head -c 128M /dev/zero > /var/lib/omnisql/ballast");

            cluster.resource().change("storage: {autoGrow: {limit: 12Gi, thresholdPercent: 1}}");

            cluster.volumes().awaitSize("12Gi");
            cluster.resource().awaitCondition("VolumesReady", "reason", "GrowthLimitReached");
            cluster.awaitReady();
            assertThat(cluster.nodes().uids()).as("no pod was recreated").isEqualTo(pods);
        }
    }
}
