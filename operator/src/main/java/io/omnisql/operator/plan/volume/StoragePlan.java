package io.omnisql.operator.plan.volume;

import io.omnisql.operator.plan.members.PodCountPlan;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.Action.DeleteClaim;
import io.omnisql.operator.plan.model.Action.RenewPodSet;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.Voters;
import java.util.Optional;

/** Plans the volume claim template and the deletion of unused volumes. */
public final class StoragePlan {
    private StoragePlan() {}

    /**
     * Brings another storage class into force, which the schema allows until the cluster has data. The StatefulSet is recreated. Then
     * claims that are older and have no volume are deleted, also those that a deleted cluster left. Kubernetes creates them again from
     * the StatefulSet.
     */
    public static Optional<Action> storageClass(ClusterView view) {
        var podSet = view.podSet();
        if (podSet == null) {
            return Optional.empty();
        }
        if (podSet.otherClass()) {
            return Optional.of(new RenewPodSet("volumes get another storage class"));
        }
        return view.claims().stream()
                .filter(claim ->
                        claim.pending() && !claim.terminating() && claim.since().isBefore(podSet.since()))
                .findFirst()
                .map(claim -> new DeleteClaim(
                        claim, "volume %s was never created; its claim is renewed".formatted(claim.name())));
    }

    /** Before the bootstrap a size is corrected at once: it may be the reason why there are no volumes. */
    public static Optional<Action> firstSize(ClusterView view) {
        return view.initialized() || view.voters().isPresent() ? Optional.empty() : size(view);
    }

    /** A size that was set back is corrected before any wait for a pod, whose claim may be refused for the larger one. */
    public static Optional<Action> smallerSize(ClusterView view) {
        return view.podSet() != null
                        && view.podSet().claimBytes() > view.wanted().storageBytes()
                ? size(view)
                : Optional.empty();
    }

    /** Renews the StatefulSet if its claim template has another size than the spec. */
    public static Optional<Action> size(ClusterView view) {
        return view.podSet() != null
                        && view.podSet().claimBytes() != view.wanted().storageBytes()
                ? Optional.of(new RenewPodSet("later pods get volumes of the new size"))
                : Optional.empty();
    }

    /**
     * Deletes the volumes of former members: the current members have the data. A node that started again from such a volume would be
     * refused, because its member ID is no longer valid.
     */
    public static Optional<Action> surplus(ClusterView view) {
        if (view.wanted().keepClaims()
                || !view.voters().filter(Voters::areInNewestConfiguration).isPresent()) {
            return Optional.empty();
        }
        int kept = Math.max(PodCountPlan.kept(view), PodCountPlan.replicas(view));
        return view.claims().stream()
                .filter(claim -> claim.ordinal() >= kept && !claim.terminating())
                .filter(claim -> view.pod(claim.ordinal()).isEmpty())
                .findFirst()
                .map(claim -> new DeleteClaim(claim, "volume %s belongs to no member".formatted(claim.name())));
    }
}
