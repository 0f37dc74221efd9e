package io.omnisql.operator.reconcile.kubernetes;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.omnisql.operator.dependent.ClusterObjects;
import io.omnisql.operator.dependent.Prerequisites;
import io.omnisql.operator.dependent.desired.Names;
import java.util.Comparator;
import java.util.List;

/** Deletes the generated objects that are no longer wanted, in one reconciliation. */
final class ObjectRemover {
    private final KubernetesClient client;
    private final Context<?> context;
    private final Refusals refusals;

    ObjectRemover(KubernetesClient client, Context<?> context, Refusals refusals) {
        this.client = client;
        this.context = context;
        this.refusals = refusals;
    }

    /**
     * Deletes the owned objects except the wanted ones. While a pod template is outdated, what its pods may need stays. Gateways stay while
     * the Service may still select them, and routers always.
     */
    void removeAllBut(List<HasMetadata> wanted, ObjectApplier.Applied applied) {
        boolean keepsOldPods = applied.missed().stream().anyMatch(Prerequisites::hasPods);
        boolean keepsGateways = applied.misses(
                Service.class, Names.of(context.getPrimaryResource()).cluster());
        var surplus = ObjectApplier.KINDS.stream()
                .<HasMetadata>flatMap(context::getSecondaryResourcesAsStream)
                .filter(this::isOwned)
                .filter(existing -> wanted.stream().noneMatch(object -> isSame(object, existing)))
                .filter(existing -> !keepsOldPods || !servesPods(existing))
                .filter(existing -> !(existing instanceof StatefulSet podSet) || isEmpty(podSet))
                .filter(existing ->
                        !(existing instanceof Deployment) || (ClusterObjects.isForGateways(existing) && !keepsGateways))
                .toList();
        surplus.stream().filter(object -> !(object instanceof NetworkPolicy)).forEach(this::remove);
        removePolicies(surplus.stream().filter(NetworkPolicy.class::isInstance).toList());
    }

    /**
     * A remaining policy blocks the traffic that a deleted one allowed. So when isolation ends, all are deleted or none. That of the nodes is
     * the last, in case a deletion fails after its dry run or waits for a finalizer.
     */
    private void removePolicies(List<HasMetadata> policies) {
        var prerequisites = new Prerequisites(Names.of(context.getPrimaryResource()));
        if (policies.stream().noneMatch(prerequisites::connectsNodes)) {
            policies.forEach(this::remove);
            return;
        }
        var ordered = policies.stream()
                .sorted(Comparator.comparing(prerequisites::connectsNodes))
                .toList();
        if (!ordered.stream().allMatch(this::passesDryRun)) {
            return;
        }
        for (HasMetadata policy : ordered) {
            remove(policy);
            if (client.resource(policy).get() != null) {
                return;
            }
        }
    }

    private boolean passesDryRun(HasMetadata object) {
        return refusals.attempt(() -> client.resource(object).dryRun().delete());
    }

    private void remove(HasMetadata object) {
        refusals.attempt(() -> Ownership.deleteOwn(client, client.resource(object), context.getPrimaryResource()));
    }

    /** Whether the cluster owns the object. Secrets that are kept with the volumes have no owner, so they are not deleted here. */
    private boolean isOwned(HasMetadata existing) {
        return existing.hasOwnerReferenceFor(context.getPrimaryResource());
    }

    private static boolean isSame(HasMetadata one, HasMetadata other) {
        return one.getClass() == other.getClass()
                && one.getMetadata().getName().equals(other.getMetadata().getName());
    }

    private static boolean servesPods(HasMetadata object) {
        return object instanceof Secret || object instanceof ConfigMap || object instanceof NetworkPolicy;
    }

    /** Whether the StatefulSet has no pods. One with pods is never deleted just because it is no longer wanted. */
    private static boolean isEmpty(StatefulSet podSet) {
        return Integer.valueOf(0).equals(podSet.getSpec().getReplicas())
                && podSet.getStatus() != null
                && Integer.valueOf(0).equals(podSet.getStatus().getReplicas());
    }
}
