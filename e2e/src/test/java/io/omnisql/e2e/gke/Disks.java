package io.omnisql.e2e.gke;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Serves the storage classes of Google's disk driver. A disk is a folder that all machines share, and its volume is bound to a zone, so a pod can
 * take it to another machine there. Its size is only a number.
 */
final class Disks {
    private static final String DRIVER = "pd.csi.storage.gke.io";
    private static final String SELECTED_MACHINE = "volume.kubernetes.io/selected-node";
    private static final String LABEL = "e2e.omnisql.io/disk";
    private static final PatchContext MERGE = PatchContext.of(PatchType.JSON_MERGE);

    private final KubernetesClient client;
    private final Fleet fleet;
    private final SystemPods system;
    private final String folder;

    Disks(KubernetesClient client, Fleet fleet, SystemPods system, String folder) {
        this.client = client;
        this.fleet = fleet;
        this.system = system;
        this.folder = folder;
    }

    /** Creates, enlarges and deletes what the claims ask for. */
    void step() {
        for (PersistentVolumeClaim claim : claims()) {
            if (claim.getSpec().getVolumeName() == null) {
                create(claim);
            } else if (claim.getStatus().getPhase().equals("Bound")) {
                enlarge(claim);
            }
        }
        for (PersistentVolume volume : volumes()) {
            if (volume.getStatus().getPhase().equals("Released")
                    && volume.getSpec().getPersistentVolumeReclaimPolicy().equals("Delete")) {
                client.resource(volume).delete();
            }
        }
    }

    List<PersistentVolume> volumes() {
        return client.persistentVolumes().withLabel(LABEL).list().getItems();
    }

    /** Deletes all volumes with their data. */
    void clear() {
        client.persistentVolumes().withLabel(LABEL).delete();
        system.inDisks("rm -rf pvc-*");
    }

    private List<PersistentVolumeClaim> claims() {
        return client.persistentVolumeClaims().inAnyNamespace().list().getItems().stream()
                .filter(claim -> DRIVER.equals(
                        claim.getMetadata().getAnnotations().get("volume.kubernetes.io/storage-provisioner")))
                .toList();
    }

    private void create(PersistentVolumeClaim claim) {
        var metadata = claim.getMetadata();
        String name = "pvc-" + metadata.getUid();
        String machine = metadata.getAnnotations().get(SELECTED_MACHINE);
        if (machine == null || client.persistentVolumes().withName(name).get() != null) {
            return;
        }
        StorageClass storageClass = client.storage()
                .v1()
                .storageClasses()
                .withName(claim.getSpec().getStorageClassName())
                .require();
        // Like a new file system: only root can write until the kubelet has applied the pod's fsGroup.
        system.inDisks("mkdir -p -m 755 %1$s && mkdir -p -m 700 %1$s/lost+found".formatted(name));
        String volume = """
            apiVersion: v1
            kind: PersistentVolume
            metadata:
              name: %1$s
              labels: {e2e.omnisql.io/disk: ""}
              annotations: {pv.kubernetes.io/provisioned-by: pd.csi.storage.gke.io}
            spec:
              local: {path: "%2$s/%1$s"}
              accessModes: [ReadWriteOnce]
              capacity: {storage: %3$s}
              storageClassName: %4$s
              persistentVolumeReclaimPolicy: %5$s
              claimRef: {namespace: %6$s, name: %7$s, uid: %8$s}
              nodeAffinity:
                required: {nodeSelectorTerms: [{matchExpressions: [{key: topology.kubernetes.io/zone, operator: In, values: [%9$s]}]}]}
            """.formatted(
                        name,
                        folder,
                        requested(claim),
                        storageClass.getMetadata().getName(),
                        storageClass.getReclaimPolicy(),
                        metadata.getNamespace(),
                        metadata.getName(),
                        metadata.getUid(),
                        fleet.poolOf(machine).labels().get(NodePool.ZONE));
        client.resource(volume).create();
    }

    /** The API server has refused the request if the class allows no expansion. */
    private void enlarge(PersistentVolumeClaim claim) {
        Map<String, Quantity> capacity = claim.getStatus().getCapacity();
        if (!requested(claim).equals(capacity.get("storage"))) {
            String size = "{\"capacity\": {\"storage\": \"%s\"}}".formatted(requested(claim));
            client.persistentVolumes()
                    .withName(claim.getSpec().getVolumeName())
                    .patch(MERGE, "{\"spec\": " + size + "}");
            client.resource(claim).subresource("status").patch(MERGE, "{\"status\": " + size + "}");
        }
    }

    private static Quantity requested(PersistentVolumeClaim claim) {
        return Objects.requireNonNull(
                claim.getSpec().getResources().getRequests().get("storage"));
    }
}
