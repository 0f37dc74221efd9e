package io.omnisql.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.e2e.support.Installation;
import io.omnisql.e2e.support.OnKubernetes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * An invalid spec is reported in the status, and its correction repairs the cluster. A cluster can be deleted without
 * the operator.
 */
@Tag("long")
class EdgeCasesIT {
    private static final String POD = "notes-0";

    @RegisterExtension
    static final OnKubernetes KUBERNETES = new OnKubernetes();

    @Test
    void singleNodeRecoversFromAnInvalidSpec() throws Exception {
        try (Installation cluster = KUBERNETES.installOneNode()) {
            // given
            cluster.awaitReady();
            cluster.nodes().psql(POD).query("CREATE TABLE kept AS SELECT 7 AS seven");

            // when
            cluster.resource().change("resources: {postgres: {memory: 900Ti}}");

            // then
            cluster.resource().awaitCondition("Ready", "reason", "PodNotScheduled");
            cluster.resource().change("resources: {postgres: {memory: 640Mi}}");
            cluster.awaitReady();
            assertThat(cluster.nodes().psql(POD).query("SELECT seven FROM kept"))
                    .isEqualTo("7");
        }
    }

    @Test
    void missingStorageClassIsReportedAndCanBeCorrected() throws Exception {
        try (Installation cluster = KUBERNETES.installOneNode("missing-class")) {
            cluster.resource().awaitCondition("Ready", "reason", "VolumeNotProvisioned");
            cluster.resource().change("storage: {storageClassName: null}");

            cluster.awaitReady();
        }
    }

    @Test
    void psqlInAPodConnectsToItsNode() throws Exception {
        Installation cluster = KUBERNETES.shared();
        for (String pod : cluster.pods()) {
            var psql = cluster.nodes().psql(pod);
            String table = pod.replace('-', '_');

            assertThat(psql.query("CREATE TABLE " + table + " AS SELECT 7 AS seven"))
                    .isEqualTo("SELECT 1");
            assertThat(psql.query("SELECT seven FROM " + table)).isEqualTo("7");
            assertThat(psql.query("DROP TABLE " + table)).isEqualTo("DROP TABLE");
            assertThat(cluster.nodes().psqlInPostgresContainer(pod).refusalOf("CREATE TABLE past (i int)"))
                    .as("a change by the superuser")
                    .contains("25006");
        }
    }

    @Test
    void clusterAndVolumesCanBeDeletedWithoutTheOperator() throws Exception {
        try (Installation cluster = KUBERNETES.installOneNode()) {
            cluster.resource().change("storage: {retention: {whenDeleted: Delete}}");
            cluster.awaitReady();

            KUBERNETES.withoutOperator(() -> {
                cluster.resource().delete();
                cluster.nodes().awaitNone();
                cluster.volumes().awaitCount(0);
            });
        }
    }
}
