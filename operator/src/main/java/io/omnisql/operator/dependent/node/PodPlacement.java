package io.omnisql.operator.dependent.node;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodAffinityTermBuilder;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraintBuilder;
import io.fabric8.kubernetes.api.model.WeightedPodAffinityTerm;
import io.omnisql.operator.api.SchedulingSpec;
import io.omnisql.operator.api.SchedulingSpec.AntiAffinity;
import io.omnisql.operator.api.SchedulingSpec.SpreadConstraint;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Scheduling rules for pods. The failure of a machine or zone should stop at most one voter, and not all read replicas. Read replicas
 * avoid the machines of voters if possible; this is a preference even if the spec requires anti-affinity.
 */
public final class PodPlacement {
    private static final int STRONGEST_WEIGHT = 100;
    private static final SpreadConstraint OVER_ZONES =
            new SpreadConstraint("topology.kubernetes.io/zone", 1, "ScheduleAnyway", null, null, null);

    private PodPlacement() {}

    static Affinity affinity(DesiredState desired, Role role) {
        var names = desired.names();
        var scheduling = desired.spec().scheduling();
        boolean strict = scheduling.antiAffinity() == AntiAffinity.required;
        boolean apart = role == Role.READER;
        return new AffinityBuilder()
                .withNodeAffinity(scheduling.nodeAffinity())
                .withNewPodAntiAffinity()
                .withRequiredDuringSchedulingIgnoredDuringExecution(
                        strict ? List.of(term(scheduling, names.selector(role))) : List.of())
                .withPreferredDuringSchedulingIgnoredDuringExecution(
                        strict && !apart
                                ? List.of()
                                : List.of(new WeightedPodAffinityTerm(
                                        term(scheduling, apart ? names.everyNode() : names.selector(role)),
                                        STRONGEST_WEIGHT)))
                .endPodAntiAffinity()
                .build();
    }

    /** Pods with these labels avoid each other if possible. */
    public static Affinity apart(SchedulingSpec scheduling, Map<String, String> pods) {
        return new AffinityBuilder()
                .withNodeAffinity(scheduling.nodeAffinity())
                .withNewPodAntiAffinity()
                .withPreferredDuringSchedulingIgnoredDuringExecution(
                        new WeightedPodAffinityTerm(term(scheduling, pods), STRONGEST_WEIGHT))
                .endPodAntiAffinity()
                .build();
    }

    /** For a pod that need not avoid others; null if the spec has no node affinity. */
    static @Nullable Affinity toMachines(SchedulingSpec scheduling) {
        return scheduling.nodeAffinity() == null
                ? null
                : new AffinityBuilder()
                        .withNodeAffinity(scheduling.nodeAffinity())
                        .build();
    }

    /** Spreads the pods with these labels. A user's constraint for zones takes the place of the default one. */
    public static List<TopologySpreadConstraint> spread(SchedulingSpec scheduling, Map<String, String> pods) {
        var wanted = new ArrayList<>(scheduling.topologySpreadConstraints());
        if (scheduling.spread()
                && wanted.stream().noneMatch(own -> own.topologyKey().equals(OVER_ZONES.topologyKey()))) {
            wanted.add(OVER_ZONES);
        }
        return wanted.stream().map(each -> constraint(each, pods)).toList();
    }

    private static TopologySpreadConstraint constraint(SpreadConstraint wanted, Map<String, String> pods) {
        return new TopologySpreadConstraintBuilder()
                .withTopologyKey(wanted.topologyKey())
                .withMaxSkew(wanted.maxSkew())
                .withWhenUnsatisfiable(wanted.whenUnsatisfiable())
                .withMinDomains(wanted.minDomains())
                .withNodeAffinityPolicy(wanted.nodeAffinityPolicy())
                .withNodeTaintsPolicy(wanted.nodeTaintsPolicy())
                .withNewLabelSelector()
                .withMatchLabels(pods)
                .endLabelSelector()
                .build();
    }

    private static PodAffinityTerm term(SchedulingSpec scheduling, Map<String, String> pods) {
        return new PodAffinityTermBuilder()
                .withTopologyKey(scheduling.topologyKey())
                .withNewLabelSelector()
                .withMatchLabels(pods)
                .endLabelSelector()
                .build();
    }

    static List<Toleration> tolerations(SchedulingSpec scheduling) {
        return scheduling.tolerations().stream()
                .map(toleration -> new Toleration(
                        toleration.effect(),
                        toleration.key(),
                        toleration.operator(),
                        toleration.tolerationSeconds(),
                        toleration.value()))
                .toList();
    }
}
