package io.omnisql.operator.dependent.node;

import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.omnisql.operator.dependent.desired.DesiredState;
import java.util.Optional;

/**
 * Allows the eviction of one member at a time. A cluster of one node has no budget, because the budget would only block the draining of
 * its machine. A pod that is not ready may always be evicted: it does not contribute to a quorum.
 */
public final class NodeDisruptionBudget {
    private NodeDisruptionBudget() {}

    /** The wanted PodDisruptionBudget; empty if the cluster needs none. */
    public static Optional<PodDisruptionBudget> desired(DesiredState desired) {
        if (!desired.spec().podDisruptionBudget().enabled() || desired.spec().replicas() == 1) {
            return Optional.empty();
        }
        return Optional.of(new PodDisruptionBudgetBuilder()
                .withMetadata(desired.owned(desired.names().cluster()))
                .withNewSpec()
                .withNewMaxUnavailable(1)
                .withUnhealthyPodEvictionPolicy("AlwaysAllow")
                .withNewSelector()
                .withMatchLabels(desired.names().selector())
                .endSelector()
                .endSpec()
                .build());
    }
}
