package io.omnisql.operator.reconcile.kubernetes;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.omnisql.operator.dependent.desired.Names;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Distinguishes a cluster's own objects from foreign objects that have a name the cluster needs. An object is the cluster's own if the
 * cluster is among its owners, or if no controller owns it and it has the labels that every release of the operator sets. The operator
 * uses, changes and deletes only own objects. The same holds for a sharded database.
 */
public final class Ownership {
    private Ownership() {}

    /** Whether the object is the cluster's own. */
    public static boolean isOwn(HasMetadata object, HasMetadata cluster) {
        var owners = object.getMetadata().getOwnerReferences();
        String uid = cluster.getMetadata().getUid();
        if (owners.stream().map(OwnerReference::getUid).anyMatch(owner -> owner.equals(uid))) {
            return true;
        }
        boolean controlled = owners.stream().anyMatch(owner -> Boolean.TRUE.equals(owner.getController()));
        return !controlled && isLabelled(object, Names.of(cluster));
    }

    /** Whether the object belongs to a deleted cluster of the same name, so that Kubernetes will delete it soon. */
    public static boolean isOfFormer(HasMetadata object, HasMetadata cluster) {
        return object.getMetadata().getOwnerReferences().stream()
                .anyMatch(owner -> owner.getKind().equals(cluster.getKind())
                        && owner.getName().equals(cluster.getMetadata().getName())
                        && !owner.getUid().equals(cluster.getMetadata().getUid()));
    }

    /** Whether the volume claim belongs to a pod of this cluster. Only the labels count, because the StatefulSet may own the claim. */
    static boolean isOwnClaim(PersistentVolumeClaim claim, HasMetadata cluster) {
        return isLabelled(claim, Names.of(cluster));
    }

    private static boolean isLabelled(HasMetadata object, Names names) {
        Map<String, String> labels =
                Objects.requireNonNullElse(object.getMetadata().getLabels(), Map.<String, String>of());
        return Names.OPERATOR.equals(labels.get(Names.MANAGED_BY))
                && names.cluster().equals(labels.get(Names.INSTANCE));
    }

    /** Reads the object from the API server; empty if it does not exist or is not the cluster's own. */
    public static <T extends HasMetadata> Optional<T> own(Resource<T> resource, HasMetadata cluster) {
        return Optional.ofNullable(resource.get()).filter(found -> isOwn(found, cluster));
    }

    /** Deletes the object if it is the cluster's own. The API server rejects the request if the object has changed since it was read. */
    public static <T extends HasMetadata> void deleteOwn(
            KubernetesClient client, Resource<T> resource, HasMetadata cluster) {
        own(resource, cluster)
                .filter(found -> found.getMetadata().getDeletionTimestamp() == null)
                .ifPresent(found -> client.resource(found)
                        .lockResourceVersion(found.getMetadata().getResourceVersion())
                        .delete());
    }
}
