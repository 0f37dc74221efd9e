package io.omnisql.operator.dependent.node;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.desired.Role;
import java.util.Map;

/**
 * The StatefulSet of the members. All pods start at once, because the bootstrap needs all initial members. The update strategy is
 * OnDelete: the operator decides when a pod is replaced, because the order depends on the voters and the leader.
 */
public final class NodeStatefulSet {
    /**
     * Annotation of the pod template with the number of initial members. Its name must not change: that would restart the pods of
     * existing clusters.
     */
    public static final String INITIAL_MEMBERS = "omnisql.io/founders";

    private NodeStatefulSet() {}

    /** The wanted StatefulSet. */
    public static StatefulSet desired(DesiredState desired) {
        var names = desired.names();
        return new StatefulSetBuilder()
                .withMetadata(desired.owned(names.cluster()))
                .withNewSpec()
                .withReplicas(desired.pods())
                .withServiceName(names.peers())
                .withPodManagementPolicy("Parallel")
                .withNewUpdateStrategy()
                .withType("OnDelete")
                .endUpdateStrategy()
                .withNewPersistentVolumeClaimRetentionPolicy("Retain", "Retain")
                .withNewSelector()
                .withMatchLabels(names.selector())
                .endSelector()
                .withTemplate(NodePod.template(desired))
                .withVolumeClaimTemplates(claim(desired, Role.MEMBER, desired.claimSize()))
                .endSpec()
                .build();
    }

    static PersistentVolumeClaim claim(DesiredState desired, Role role, String size) {
        var storage = desired.spec().storage();
        return new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withName(Names.VOLUME)
                .withLabels(desired.names().labels(role))
                .endMetadata()
                .withNewSpec()
                .withAccessModes("ReadWriteOnce")
                .withStorageClassName(storage.storageClassName())
                .withNewResources()
                .withRequests(Map.of("storage", new Quantity(size)))
                .endResources()
                .endSpec()
                .build();
    }
}
