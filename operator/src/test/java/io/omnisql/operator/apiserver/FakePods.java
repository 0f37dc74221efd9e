package io.omnisql.operator.apiserver;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;

/** Creates pods and volumes like the StatefulSet controller. */
final class FakePods {
    static final String REVISION = "controller-revision-hash";

    private final KubernetesClient client;
    private final String namespace;

    FakePods(KubernetesClient client, String namespace) {
        this.client = client;
        this.namespace = namespace;
    }

    /** Returns a revision that is unique for each template. */
    static String revision(StatefulSet set) {
        return "r"
                + Integer.toHexString(
                        Serialization.asJson(set.getSpec().getTemplate()).hashCode());
    }

    List<Pod> of(StatefulSet set) {
        return client.pods()
                .inNamespace(namespace)
                .withLabels(set.getSpec().getSelector().getMatchLabels())
                .list()
                .getItems();
    }

    /** Creates the pod and its volume if they do not exist. */
    void create(StatefulSet set, String name, String revision) {
        var volume = set.getSpec().getVolumeClaimTemplates().getFirst();
        var claim = new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withName(volume.getMetadata().getName() + "-" + name)
                .withNamespace(namespace)
                .withLabels(volume.getMetadata().getLabels())
                .endMetadata()
                .withSpec(volume.getSpec())
                .build();
        if (client.resource(claim).get() == null) {
            client.resource(claim).create();
        }
        if (client.pods().inNamespace(namespace).withName(name).get() != null) {
            return;
        }
        client.resource(new PodBuilder()
                        .withMetadata(set.getSpec().getTemplate().getMetadata())
                        .editMetadata()
                        .withName(name)
                        .withNamespace(namespace)
                        .addToLabels(REVISION, revision)
                        .addNewOwnerReference()
                        .withApiVersion("apps/v1")
                        .withKind("StatefulSet")
                        .withName(set.getMetadata().getName())
                        .withUid(set.getMetadata().getUid())
                        .withController(true)
                        .endOwnerReference()
                        .endMetadata()
                        .withSpec(set.getSpec().getTemplate().getSpec())
                        .editSpec()
                        .addNewVolume()
                        .withName(volume.getMetadata().getName())
                        .withNewPersistentVolumeClaim(claim.getMetadata().getName(), false)
                        .endVolume()
                        .endSpec()
                        .build())
                .create();
    }
}
