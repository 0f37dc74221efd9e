package io.omnisql.operator.dependent.node;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Role;
import java.util.Map;
import java.util.Optional;

/**
 * Allows the eviction of one read replica at a time, independently of the members. A single read replica has no budget and may always
 * be evicted.
 */
public final class ReaderDisruptionBudget {
    private ReaderDisruptionBudget() {}

    /** The wanted PodDisruptionBudget; empty if the cluster needs none. */
    public static Optional<PodDisruptionBudget> desired(DesiredState desired) {
        if (desired.readers() == null
                || !desired.spec().podDisruptionBudget().enabled()
                || desired.spec().readers().replicas() <= 1) {
            return Optional.empty();
        }
        var names = desired.names();
        return Optional.of(of(desired.owned(names.readers(), Role.READER), names.readerSelector()));
    }

    /** Allows the eviction of one of these pods at a time. */
    public static PodDisruptionBudget of(ObjectMeta metadata, Map<String, String> pods) {
        return new PodDisruptionBudgetBuilder()
                .withMetadata(metadata)
                .withNewSpec()
                .withNewMaxUnavailable(1)
                .withUnhealthyPodEvictionPolicy("AlwaysAllow")
                .withNewSelector()
                .withMatchLabels(pods)
                .endSelector()
                .endSpec()
                .build();
    }
}
