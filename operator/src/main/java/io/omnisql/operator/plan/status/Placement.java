package io.omnisql.operator.plan.status;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.Conditions;
import io.omnisql.operator.plan.model.StatusContext;
import io.omnisql.operator.plan.model.Voters;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Where the pods run, for the condition MembersSpread. Both maps are by the name of the pod, and lack those whose place is unknown.
 */
public record Placement(Map<String, String> machines, Map<String, String> zones) {
    /** The status with the condition, if the loss of one machine or zone would stop a cluster of several members. */
    public OmniSqlClusterStatus in(OmniSqlClusterStatus status, ClusterView view, StatusContext context) {
        return view.voters()
                .filter(voters -> voters.count() > 1)
                .flatMap(voters -> majorityIn(machines, voters)
                        .map(machine -> condition(context, "MajorityOnOneMachine", "machine " + machine))
                        .or(() -> majorityIn(zones, voters)
                                .map(zone -> condition(context, "MajorityInOneZone", "zone " + zone))))
                .map(status::withCondition)
                .orElse(status);
    }

    private static Optional<String> majorityIn(Map<String, String> places, Voters voters) {
        var used = voters.configuration().members().stream()
                .flatMap(member -> voters.view().pod(member.ordinal()).stream())
                .flatMap(pod -> Stream.ofNullable(places.get(pod.name())))
                .toList();
        return used.stream()
                .filter(place -> Collections.frequency(used, place)
                        >= voters.configuration().majority())
                .findFirst();
    }

    private static Condition condition(StatusContext context, String reason, String place) {
        return Conditions.dated(
                context,
                Condition.MEMBERS_SPREAD,
                Condition.FALSE,
                reason,
                "the %s has a majority of the members, so its loss stops the cluster and can lose writes. Separate them with spec.scheduling"
                        .formatted(place));
    }
}
