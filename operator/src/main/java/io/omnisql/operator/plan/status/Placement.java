package io.omnisql.operator.plan.status;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.Conditions;
import io.omnisql.operator.plan.model.StatusContext;
import io.omnisql.operator.plan.model.Voters;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Where the pods run, for the condition MembersSpread. Both maps are by the name of the pod, and lack those whose place is unknown.
 */
public record Placement(Map<String, String> machines, Map<String, String> zones) {
    /** The status with the condition, unless it is certain that no machine or zone has a majority of several members. */
    public OmniSqlClusterStatus in(OmniSqlClusterStatus status, ClusterView view, StatusContext context) {
        return view.voters()
                .filter(voters -> voters.count() > 1)
                .flatMap(voters -> majorityIn(machines, voters)
                        .map(machine -> condition(context, "MajorityOnOneMachine", "machine " + machine))
                        .or(() -> majorityIn(zones, voters)
                                .map(zone -> condition(context, "MajorityInOneZone", "zone " + zone)))
                        .or(() -> unknown(voters, context)))
                .map(status::withCondition)
                .orElse(status);
    }

    private Optional<Condition> unknown(Voters voters, StatusContext context) {
        if (mayHaveMajority(machines, voters)) {
            return Optional.of(
                    unknown(context, "MachinesUnknown", "the pod of a member has no machine or no address yet"));
        }
        return mayHaveMajority(zones, voters)
                ? Optional.of(
                        unknown(
                                context,
                                "ZonesUnknown",
                                "no machine has a majority of the members, but a zone may: machines lack the label topology.kubernetes.io/zone"))
                : Optional.empty();
    }

    private static Condition unknown(StatusContext context, String reason, String message) {
        return Conditions.dated(context, Condition.MEMBERS_SPREAD, Condition.UNKNOWN, reason, message);
    }

    /** Whether the members whose place is unknown could complete a majority in one place. */
    private static boolean mayHaveMajority(Map<String, String> places, Voters voters) {
        List<String> used = used(places, voters);
        int most = used.stream()
                .mapToInt(place -> Collections.frequency(used, place))
                .max()
                .orElse(0);
        return most + voters.count() - used.size() >= voters.configuration().majority();
    }

    private static Optional<String> majorityIn(Map<String, String> places, Voters voters) {
        List<String> used = used(places, voters);
        return used.stream()
                .filter(place -> Collections.frequency(used, place)
                        >= voters.configuration().majority())
                .findFirst();
    }

    private static List<String> used(Map<String, String> places, Voters voters) {
        return voters.configuration().members().stream()
                .flatMap(member -> voters.view().pod(member.ordinal()).stream())
                .flatMap(pod -> Stream.ofNullable(places.get(pod.name())))
                .toList();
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
