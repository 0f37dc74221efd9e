package io.omnisql.operator.plan.members;

import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.Action.Await;
import io.omnisql.operator.plan.model.Action.DeletePod;
import io.omnisql.operator.plan.model.Action.HandOver;
import io.omnisql.operator.plan.model.Action.Subject;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.Member;
import io.omnisql.operator.plan.model.PodView;
import io.omnisql.operator.plan.model.Voters;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Recreates outdated pods, one at a time and only while the other voters are a quorum. The order is: nodes without a vote, followers,
 * and finally the leader after a transfer of leadership. The rollout stops if a new pod does not become healthy.
 */
public final class RolloutPlan {
    private RolloutPlan() {}

    /** The next action; empty if this plan has nothing to do. */
    public static Optional<Action> next(ClusterView view) {
        if (view.podSet() != null && !view.podSet().settled()) {
            return Optional.of(
                    new Await(Subject.PODS, "the StatefulSet's controller has not processed the newest template"));
        }
        var outdated = view.pods().stream().filter(view::isOutdated).toList();
        if (outdated.isEmpty() || view.voters().isEmpty()) {
            return Optional.empty();
        }
        if (view.pods().stream().anyMatch(PodView::terminating)) {
            return Optional.of(new Await(Subject.PODS, "a pod is being recreated from the newest template"));
        }
        return Optional.of(step(view, view.voters().get(), outdated));
    }

    private static Action step(ClusterView view, Voters voters, List<PodView> outdated) {
        var unfinished = voters.configuration().members().stream()
                .filter(member -> !voters.isHealthy(member))
                .filter(member ->
                        view.pod(member.ordinal()).filter(view::isOutdated).isEmpty())
                .findFirst();
        if (unfinished.isPresent()) {
            return new Await(
                    Subject.PODS,
                    "pod %d of the newest template is not healthy yet"
                            .formatted(unfinished.get().ordinal()));
        }
        var withoutVote = outdated.stream()
                .filter(pod -> voters.at(pod.ordinal()).isEmpty())
                .findFirst();
        if (withoutVote.isPresent()) {
            return renew(withoutVote.get());
        }
        return voters.leader()
                .map(leader -> voter(view, voters, outdated, leader))
                .orElseGet(() -> new Await(Subject.QUORUM, "no leader is known"));
    }

    private static Action voter(ClusterView view, Voters voters, List<PodView> outdated, Member leader) {
        var follower = outdated.stream()
                .filter(pod -> pod.ordinal() != leader.ordinal())
                .max(Comparator.comparingInt(PodView::ordinal));
        if (follower.isPresent()) {
            return disrupt(voters, follower.get());
        }
        var last = outdated.getFirst();
        if (voters.count() > 1 && view.mayHandOver() && voters.haveQuorumWithout(leader)) {
            var others = voters.configuration().members().stream()
                    .filter(member -> !member.equals(leader))
                    .toList();
            return voters.mostAdvanced(others)
                    .<Action>map(successor ->
                            new HandOver(last, successor.memberId(), "the leader's pod is the last to be recreated"))
                    .orElseGet(() -> disrupt(voters, last));
        }
        return disrupt(voters, last);
    }

    /**
     * Recreates the pod if the other voters are a quorum. A single voter is recreated anyway, because the spec asks for the change and
     * no other voter exists.
     */
    private static Action disrupt(Voters voters, PodView pod) {
        boolean stand = voters.count() == 1
                || voters.at(pod.ordinal()).map(voters::haveQuorumWithout).orElse(true);
        return stand
                ? renew(pod)
                : new Await(Subject.QUORUM, "the other voters are not a quorum without " + pod.name());
    }

    private static Action renew(PodView pod) {
        return new DeletePod(pod, false, pod.name() + " is recreated from the newest template");
    }
}
