package io.omnisql.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/** The volume claims of the members or of the read replicas. */
public final class Volumes {
    private static final Duration GROWN_MAX = Duration.ofMinutes(4);

    private final KubernetesClient client;
    private final String namespace;
    private final String cluster;
    private final String component;

    Volumes(KubernetesClient client, String namespace, String cluster, String component) {
        this.client = client;
        this.namespace = namespace;
        this.cluster = cluster;
        this.component = component;
    }

    private List<PersistentVolumeClaim> claims() {
        return client.persistentVolumeClaims()
                .inNamespace(namespace)
                .withLabel("app.kubernetes.io/instance", cluster)
                .withLabel("app.kubernetes.io/component", component)
                .list()
                .getItems();
    }

    /** Returns the sizes by UID, which changes when a claim is recreated. */
    public Map<String, Quantity> sizes() {
        return claims().stream()
                .collect(Collectors.toMap(
                        claim -> claim.getMetadata().getUid(),
                        claim -> claim.getStatus().getCapacity().get("storage")));
    }

    /** The requested sizes, exactly as the claims contain them. */
    public List<String> requests() {
        return claims().stream()
                .map(claim -> claim.getSpec().getResources().getRequests().get("storage"))
                .map(Quantity::toString)
                .toList();
    }

    /** Waits until there is this number of claims and none is being deleted. */
    public void awaitCount(int count) {
        Awaitility.await()
                .atMost(GROWN_MAX)
                .untilAsserted(() -> assertThat(claims())
                        .hasSize(count)
                        .allMatch(claim -> claim.getMetadata().getDeletionTimestamp() == null));
    }

    /** Waits until all volumes have this size. */
    public void awaitSize(String size) {
        Awaitility.await()
                .atMost(GROWN_MAX)
                .untilAsserted(() -> assertThat(sizes().values()).containsOnly(new Quantity(size)));
    }

    /** Whether all volumes have this size. */
    public boolean haveSize(String size) {
        return sizes().values().stream().allMatch(new Quantity(size)::equals);
    }

    /** Whether the storage class supports volume expansion. */
    public boolean canGrow() {
        String storageClass = claims().getFirst().getSpec().getStorageClassName();
        return Boolean.TRUE.equals(client.storage()
                .v1()
                .storageClasses()
                .withName(storageClass)
                .get()
                .getAllowVolumeExpansion());
    }

    /** Deletes a node's claim, which is removed after its pod. */
    public void delete(String pod) {
        client.persistentVolumeClaims()
                .inNamespace(namespace)
                .withName("data-" + pod)
                .delete();
    }
}
