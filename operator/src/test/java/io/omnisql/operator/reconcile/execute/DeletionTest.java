package io.omnisql.operator.reconcile.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.operator.api.SampleCluster;
import io.omnisql.operator.apiserver.WithApiServer;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.ClaimView;
import io.omnisql.operator.plan.model.PodView;
import io.omnisql.operator.reconcile.admin.NodeAdminClient;
import io.omnisql.operator.reconcile.admin.NodeRefusal;
import io.omnisql.operator.reconcile.observe.Observations;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The operator deletes only the observed object, never a new object with the same name. */
@WithApiServer
class DeletionTest {
    private static final String NAMESPACE = "deletion";

    private final KubernetesClient client;
    private final ActionExecutor executor;

    DeletionTest(KubernetesClient client) {
        this.client = client;
        executor = new ActionExecutor(client, new NodeAdminClient(1, 1), Clock.systemUTC());
        client.resource(new NamespaceBuilder()
                        .withNewMetadata()
                        .withName(NAMESPACE)
                        .endMetadata()
                        .build())
                .serverSideApply();
    }

    /** Creates a pod with a node name. Such a pod is removed only when its kubelet confirms that it has ended. */
    private Pod pod(String name) {
        return client.resource(new PodBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .withNamespace(NAMESPACE)
                        .endMetadata()
                        .withNewSpec()
                        .withNodeName("machine")
                        .addNewContainer()
                        .withName("node")
                        .withImage("node")
                        .endContainer()
                        .endSpec()
                        .build())
                .create();
    }

    private PersistentVolumeClaim claim(String name) {
        return client.resource(new PersistentVolumeClaimBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .withNamespace(NAMESPACE)
                        .endMetadata()
                        .withNewSpec()
                        .withAccessModes("ReadWriteOnce")
                        .withNewResources()
                        .withRequests(Map.of("storage", new Quantity("1Gi")))
                        .endResources()
                        .endSpec()
                        .build())
                .create();
    }

    private static PodView seen(String name, String uid) {
        return new PodView(0, name, uid, "r", true, false, true, Instant.EPOCH, null);
    }

    private void execute(Action action) throws NodeRefusal {
        var cluster = SampleCluster.of("three-nodes.yaml");
        cluster.getMetadata().setNamespace(NAMESPACE);
        executor.execute(cluster, Observations.of(3, null, List.of()), action);
    }

    private String deletionOf(Pod pod) {
        return String.valueOf(client.resource(pod).require().getMetadata().getDeletionTimestamp());
    }

    @Test
    void podWithAnotherUidIsNotDeleted() throws NodeRefusal {
        var pod = pod("other");

        execute(new Action.DeletePod(seen("other", "uid-of-its-predecessor"), false, "test"));
        execute(new Action.DeletePod(seen("other", "uid-of-its-predecessor"), true, "test"));

        assertThat(deletionOf(pod)).isEqualTo("null");
    }

    @Test
    void volumeWithAnotherUidIsNotDeleted() throws NodeRefusal {
        var claim = claim("data-other");

        execute(new Action.DeleteClaim(
                new ClaimView(0, "data-other", "uid-of-its-predecessor", Instant.EPOCH, false, false, false), "test"));

        assertThat(client.resource(claim).require().getMetadata().getDeletionTimestamp())
                .isNull();
    }

    /**
     * With some network plugins, a pod that is deleted in the foreground loses its network immediately and cannot
     * transfer leadership.
     */
    @Test
    void podIsNotDeletedInTheForeground() throws NodeRefusal {
        var pod = pod("graceful");

        execute(new Action.DeletePod(seen("graceful", pod.getMetadata().getUid()), false, "test"));

        var metadata = client.resource(pod).require().getMetadata();
        assertThat(metadata.getDeletionTimestamp()).isNotNull();
        assertThat(metadata.getDeletionGracePeriodSeconds()).isPositive();
        assertThat(metadata.getFinalizers()).isEmpty();
    }
}
