package io.omnisql.operator.plan.members;

import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.Action.Await;
import io.omnisql.operator.plan.model.Action.Drain;
import io.omnisql.operator.plan.model.Action.HandOver;
import io.omnisql.operator.plan.model.Action.KeepPods;
import io.omnisql.operator.plan.model.Action.Reconfigure;
import io.omnisql.operator.plan.model.Action.Subject;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.Member;
import io.omnisql.operator.plan.model.Voters;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Plans the change from the current to the wanted voters. It is a single change of the configuration, which happens after all new
 * members have caught up.
 */
public final class MembershipPlan {
    private MembershipPlan() {}

    /** The next action; empty if this plan has nothing to do. */
    public static Optional<Action> next(ClusterView view) {
        return view.voters().flatMap(voters -> toTarget(view, voters));
    }

    private static Optional<Action> toTarget(ClusterView view, Voters voters) {
        int wanted = target(view, voters);
        var newMembers = IntStream.range(0, wanted)
                .filter(ordinal -> voters.at(ordinal).isEmpty())
                .boxed()
                .toList();
        var staying = voters.configuration().members().stream()
                .filter(member -> member.ordinal() < wanted)
                .toList();
        if (newMembers.isEmpty() && staying.size() == voters.count()) {
            return Optional.empty();
        }
        if (!staying.stream().allMatch(voters::isHealthy) || !voters.agree()) {
            return Optional.of(new Await(Subject.QUORUM, "a remaining member is unhealthy"));
        }
        if (PodCountPlan.replicas(view) < wanted) {
            return Optional.of(new KeepPods(wanted, "pods for new members"));
        }
        return Optional.of(prepareAll(view, voters, newMembers)
                .or(() -> keepLeader(view, voters, staying))
                .or(() -> drainLeavingMembers(voters, wanted))
                .orElseGet(() -> change(view, voters, staying, newMembers)));
    }

    /**
     * Number of pods, from ordinal 0, whose nodes should vote. After a recovery the only voter may be in any pod. If its ordinal is too
     * high, it remains a voter until others have a copy of its data.
     */
    private static int target(ClusterView view, Voters voters) {
        int wanted = view.wanted().replicas();
        int lowest = voters.configuration().members().stream()
                .mapToInt(Member::ordinal)
                .min()
                .orElse(0);
        return lowest < wanted ? wanted : lowest + 1 + lowest % 2;
    }

    /** Prepares all new members in parallel: an action for one of them takes precedence over waiting for another. */
    private static Optional<Action> prepareAll(ClusterView view, Voters voters, List<Integer> newMembers) {
        Optional<Action> waiting = Optional.empty();
        for (int ordinal : newMembers) {
            var need = view.pod(ordinal)
                    .map(pod -> NewMembers.nextAction(voters, pod))
                    .orElseGet(
                            () -> Optional.of(new Await(Subject.PODS, "pod %d does not exist yet".formatted(ordinal))));
            if (need.isPresent() && !(need.get() instanceof Await)) {
                return need;
            }
            waiting = waiting.or(() -> need);
        }
        return waiting;
    }

    private static Optional<Action> keepLeader(ClusterView view, Voters voters, List<Member> staying) {
        var leader = voters.leader();
        if (leader.isEmpty() || staying.contains(leader.get()) || !view.mayHandOver()) {
            return Optional.empty();
        }
        return voters.mostAdvanced(staying)
                .flatMap(successor -> voters.podOf(leader.get())
                        .map(via -> new HandOver(via, successor.memberId(), "the leader is about to leave")));
    }

    /**
     * Ends the client sessions of a leaving member while it still serves them. After the change it could only refuse clients that the
     * Services still send to it. A pod that is not ready gets no clients.
     */
    private static Optional<Action> drainLeavingMembers(Voters voters, int wanted) {
        return voters.configuration().members().stream()
                .filter(member -> member.ordinal() >= wanted)
                .flatMap(member -> voters.podOf(member).stream())
                .filter(pod -> pod.ready() && !pod.terminating() && !pod.isDraining())
                .findFirst()
                .map(pod -> new Drain(pod, true, pod.name() + " ends its client sessions before its member leaves"));
    }

    /** Makes a drained member accept clients again if it stays because the spec has changed. */
    public static Optional<Action> undrainStayingMembers(ClusterView view) {
        return view.voters()
                .flatMap(voters -> voters.configuration().members().stream()
                        .filter(member -> member.ordinal() < target(view, voters))
                        .flatMap(member -> voters.podOf(member).stream())
                        .filter(pod -> pod.isDraining() && !pod.terminating())
                        .findFirst()
                        .map(pod -> new Drain(
                                pod, false, pod.name() + " accepts clients again, because its member stays")));
    }

    private static Action change(ClusterView view, Voters voters, List<Member> staying, List<Integer> newMembers) {
        List<Member> members = new ArrayList<>(staying);
        newMembers.forEach(
                ordinal -> view.pod(ordinal).map(NewMembers::asMember).ifPresent(members::add));
        return voters.contactPod()
                .<Action>map(via -> new Reconfigure(
                        via,
                        voters.configuration().id(),
                        members,
                        "from %d voters to %d".formatted(voters.count(), members.size())))
                .orElseGet(() -> new Await(Subject.QUORUM, "no healthy member to ask"));
    }
}
