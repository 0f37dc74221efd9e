package io.omnisql.operator.reconcile.execute;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.StorageSpec.Retention.Policy;
import io.omnisql.operator.dependent.desired.Names;
import java.util.ArrayList;
import java.util.List;

/**
 * Prepares the deletion of a cluster while it exists. Kubernetes deletes the objects that the cluster owns, also if the operator does not
 * run any more, so no deletion waits for the operator.
 */
public final class DeletionPolicy {
    /** Finalizer that earlier releases added. */
    private static final String FORMER_FINALIZER = OmniSqlCluster.GROUP + "/farewell";

    private final KubernetesClient client;

    public DeletionPolicy(KubernetesClient client) {
        this.client = client;
    }

    /** Removes the finalizer of earlier releases. */
    public void releaseFinalizer(OmniSqlCluster cluster) {
        if (cluster.getMetadata().getFinalizers().contains(FORMER_FINALIZER)) {
            client.resource(cluster).edit(found -> {
                found.removeFinalizer(FORMER_FINALIZER);
                return found;
            });
        }
    }

    /**
     * Makes the cluster an owner of its members' volume claims only if the volumes are to be deleted with it. Changes
     * only claims whose owners differ from that.
     */
    public void follow(OmniSqlCluster cluster, Context<OmniSqlCluster> context) {
        boolean owned = cluster.getSpec().storage().retention().whenDeleted() == Policy.Delete;
        var members = Names.of(cluster).labels();
        context.getSecondaryResourcesAsStream(PersistentVolumeClaim.class)
                .filter(claim -> claim.getMetadata().getLabels().entrySet().containsAll(members.entrySet()))
                .filter(claim -> claim.getMetadata().getDeletionTimestamp() == null)
                .filter(claim -> isOwned(claim, cluster) != owned)
                .forEach(claim -> change(claim, cluster, owned));
    }

    private static boolean isOwned(PersistentVolumeClaim claim, OmniSqlCluster cluster) {
        return claim.getMetadata().getOwnerReferences().stream().anyMatch(owner -> isThis(owner, cluster));
    }

    private static boolean isThis(OwnerReference owner, OmniSqlCluster cluster) {
        return owner.getUid().equals(cluster.getMetadata().getUid());
    }

    private void change(PersistentVolumeClaim claim, OmniSqlCluster cluster, boolean owned) {
        client.resource(claim).edit(found -> {
            List<OwnerReference> owners = new ArrayList<>(found.getMetadata().getOwnerReferences());
            owners.removeIf(owner -> isThis(owner, cluster));
            if (owned) {
                // Not the controller: that is the one that creates such objects.
                owners.add(new OwnerReferenceBuilder()
                        .withApiVersion(cluster.getApiVersion())
                        .withKind(cluster.getKind())
                        .withName(cluster.getMetadata().getName())
                        .withUid(cluster.getMetadata().getUid())
                        .build());
            }
            found.getMetadata().setOwnerReferences(owners);
            return found;
        });
    }
}
