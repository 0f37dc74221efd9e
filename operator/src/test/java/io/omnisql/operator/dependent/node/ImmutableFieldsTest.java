package io.omnisql.operator.dependent.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.omnisql.operator.api.SampleCluster;
import io.omnisql.operator.dependent.desired.AcceptedParameters;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.DesiredState.Credentials;
import io.omnisql.operator.dependent.desired.DesiredState.Readers;
import io.omnisql.operator.dependent.desired.DesiredState.ReleaseImages;
import io.omnisql.operator.dependent.desired.PodVersions;
import org.junit.jupiter.api.Test;

/** Neither a changed spec nor a new release may change the immutable fields of a StatefulSet. */
class ImmutableFieldsTest {
    private static DesiredState desired(String image, String spec) {
        var cluster = SampleCluster.ofYaml("""
                apiVersion: omnisql.io/v1alpha1
                kind: OmniSqlCluster
                metadata: {name: orders}
                spec: %s
                """.formatted(spec));
        return new DesiredState(
                cluster,
                AcceptedParameters.of(cluster),
                PodVersions.of(cluster),
                new ReleaseImages(image, image),
                3,
                "2Gi",
                3,
                true,
                new Credentials("owner", "admin", "peers"),
                new Readers(cluster.getSpec().readers().replicas(), "2Gi", true),
                null,
                null,
                null);
    }

    /** Removes the only fields that Kubernetes allows to change. */
    private static StatefulSet withoutMutableFields(StatefulSet set) {
        return new StatefulSetBuilder(set)
                .editSpec()
                .withReplicas(0)
                .withTemplate(null)
                .withUpdateStrategy(null)
                .withMinReadySeconds(null)
                .withOrdinals(null)
                .withPersistentVolumeClaimRetentionPolicy(null)
                .endSpec()
                .build();
    }

    @Test
    void immutableStatefulSetFieldsNeverChange() {
        var before = desired("node:1", "{storage: {size: 2Gi}}");

        var after = desired("node:2", """
                {replicas: 5, storage: {size: 9Gi, retention: {whenDeleted: Delete, whenScaled: Retain}}, hibernate: true,
                 postgresql: {parameters: {work_mem: 8MB}}, scheduling: {antiAffinity: required},
                 resources: {node: {cpu: "2", memory: 2Gi}}, podDisruptionBudget: {enabled: false}, networkPolicy: {enabled: false},
                 monitoring: {podMonitor: {enabled: true}},
                 readers: {replicas: 7, readLevel: linearizable, resources: {node: {cpu: "3"}}}}""");

        assertOnlyMutableFieldsChanged(NodeStatefulSet.desired(before), NodeStatefulSet.desired(after));
        assertOnlyMutableFieldsChanged(
                ReaderStatefulSet.desired(before).orElseThrow(),
                ReaderStatefulSet.desired(after).orElseThrow());
    }

    private static void assertOnlyMutableFieldsChanged(StatefulSet before, StatefulSet after) {
        assertThat(after).isNotEqualTo(before);
        assertThat(withoutMutableFields(after)).isEqualTo(withoutMutableFields(before));
    }
}
