package io.omnisql.operator.dependent.node;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Role;
import java.util.Optional;

/**
 * The StatefulSet of the read replicas. They are not part of the quorum, so its controller replaces their pods one at a time. It also
 * deletes the volumes of removed pods, because members have the same data. The pods get their host names from the headless Service of
 * the members, for which the certificate is valid.
 */
public final class ReaderStatefulSet {
    private ReaderStatefulSet() {}

    /** The wanted StatefulSet; empty if the cluster needs none. */
    public static Optional<StatefulSet> desired(DesiredState desired) {
        return Optional.ofNullable(desired.readers()).map(readers -> podSet(desired, readers));
    }

    private static StatefulSet podSet(DesiredState desired, DesiredState.Readers readers) {
        var names = desired.names();
        return new StatefulSetBuilder()
                .withMetadata(desired.owned(names.readers(), Role.READER))
                .withNewSpec()
                .withReplicas(readers.pods())
                .withServiceName(names.peers())
                .withPodManagementPolicy("Parallel")
                .withNewUpdateStrategy()
                .withType("RollingUpdate")
                .endUpdateStrategy()
                .withNewPersistentVolumeClaimRetentionPolicy("Delete", "Delete")
                .withNewSelector()
                .withMatchLabels(names.readerSelector())
                .endSelector()
                .withTemplate(NodePod.template(desired, Role.READER, ReaderConfigMap.digest(desired)))
                .withVolumeClaimTemplates(NodeStatefulSet.claim(desired, Role.READER, readers.claimSize()))
                .endSpec()
                .build();
    }
}
