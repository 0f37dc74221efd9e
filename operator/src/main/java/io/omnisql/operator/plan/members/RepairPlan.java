package io.omnisql.operator.plan.members;

import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.Action.Await;
import io.omnisql.operator.plan.model.Action.DeleteClaim;
import io.omnisql.operator.plan.model.Action.DeletePod;
import io.omnisql.operator.plan.model.Action.Reconfigure;
import io.omnisql.operator.plan.model.Action.Retire;
import io.omnisql.operator.plan.model.Action.Subject;
import io.omnisql.operator.plan.model.ClaimView;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.Member;
import io.omnisql.operator.plan.model.MemberAnswer.State;
import io.omnisql.operator.plan.model.PodView;
import io.omnisql.operator.plan.model.Voters;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Plans repairs: pods that do not start, lost volumes, and members that lost their data. */
public final class RepairPlan {
    private RepairPlan() {}

    /** Stops all changes if the nodes belong to several clusters. Only a user can decide which cluster is the right one. */
    public static Optional<Action> severalClusters(ClusterView view) {
        long clusters = view.pods().stream()
                .filter(pod -> !view.isFormer(pod))
                .flatMap(pod -> Optional.ofNullable(pod.answer()).stream())
                .flatMap(answer -> Optional.ofNullable(answer.clusterUid()).stream())
                .distinct()
                .count();
        return clusters <= 1
                ? Optional.empty()
                : Optional.of(new Await(Subject.QUORUM, "the volumes belong to several clusters; nothing is changed"));
    }

    /**
     * Recreates a pod whose node the kubelet does not restart. After its own restart, that of Kubernetes 1.35.0 to 1.35.3 restarts no
     * container next to a sidecar with a startup probe. The node is down already, so no quorum suffers.
     */
    public static Optional<Action> endedNode(ClusterView view) {
        return view.pods().stream()
                .filter(pod -> pod.missesRestart() && pod.answer() == null && !pod.terminating())
                .findFirst()
                .map(pod -> new DeletePod(pod, false, "the kubelet does not restart the node of " + pod.name()));
    }

    /**
     * Recreates an outdated pod that is not ready before other changes. So a corrected template always replaces a broken one, whatever
     * the number of voters. While a voter of the newest template does not start, the others keep their template, which may be the only
     * one that can read their data. {@link RolloutPlan} waits for the same voter.
     */
    public static Optional<Action> pods(ClusterView view) {
        boolean newestStarts = view.pods().stream()
                .filter(pod -> view.voters()
                        .map(voters -> voters.at(pod.ordinal()).isPresent())
                        .orElse(true))
                .allMatch(pod -> view.isOutdated(pod) || pod.answer() != null);
        return view.pods().stream()
                .filter(pod -> view.isOutdated(pod) && !pod.ready() && !pod.terminating())
                .filter(pod -> (newestStarts && isNotNeededForQuorum(view, pod)) || isBlocked(view, pod))
                .max(Comparator.comparingInt(PodView::ordinal))
                .map(pod -> new DeletePod(pod, false, pod.name() + " is not ready and of an older template"));
    }

    /**
     * Whether no quorum needs the node now. A node that follows no leader is not part of a quorum: its PostgreSQL does
     * not run, or too few voters run. A single voter has no other voters that could replace it.
     */
    static boolean isNotNeededForQuorum(ClusterView view, PodView pod) {
        var answer = pod.answer();
        if (answer == null || answer.leader() == null) {
            return true;
        }
        return view.voters()
                .flatMap(voters ->
                        voters.at(pod.ordinal()).map(member -> voters.count() == 1 || voters.haveQuorumWithout(member)))
                .orElse(true);
    }

    /**
     * Whether the pod will not become ready by itself. Several voters can be in this state, and each would wait for the others. They
     * are recreated one at a time, which may interrupt the quorum for a moment.
     */
    private static boolean isBlocked(ClusterView view, PodView pod) {
        var deadline = view.wanted().progressDeadline();
        return view.isOlderThan(pod, deadline)
                && view.pods().stream()
                        .filter(other -> !other.ready() || other.terminating())
                        .allMatch(other -> !other.terminating() && view.isOlderThan(other, deadline));
    }

    /** Deletes a volume that is lost or that no machine can reach. The other voters must be a quorum. */
    public static Optional<Action> volumes(ClusterView view) {
        if (!view.wanted().autoReplace()) {
            return Optional.empty();
        }
        return view.claims().stream()
                .filter(claim -> claim.ordinal() < PodCountPlan.replicas(view))
                .flatMap(claim -> volume(view, claim).stream())
                .findFirst();
    }

    private static Optional<Action> volume(ClusterView view, ClaimView claim) {
        boolean stuck = view.pod(claim.ordinal())
                .filter(found -> isStuck(view, found) && canPlaceTemplateOf(view, found))
                .isPresent();
        // A new claim is not the reason why its pod is not scheduled: Kubernetes creates a new claim after the old one
        // is deleted.
        boolean given =
                claim.lost() || (stuck && view.isOlderThan(claim, view.wanted().replaceAfter()));
        if ((!claim.terminating() && !given) || !othersHaveQuorum(view, claim.ordinal())) {
            return Optional.empty();
        }
        if (!claim.terminating()) {
            return Optional.of(
                    new DeleteClaim(claim, "volume %s is gone or cannot be reached".formatted(claim.name())));
        }
        return release(view, claim);
    }

    /**
     * Deletes the pod that still uses a deleted volume claim. If the pod does not terminate in time, its machine may be lost, and the
     * pod is deleted by force.
     */
    static Optional<Action> release(ClusterView view, ClaimView claim) {
        return view.pod(claim.ordinal())
                .filter(found -> !found.terminating()
                        || (isStuck(view, found) && view.wanted().autoReplace()))
                .map(found -> new DeletePod(found, found.terminating(), found.name() + " uses a deleted volume"));
    }

    private static boolean isStuck(ClusterView view, PodView pod) {
        return pod.answer() == null
                && !pod.ready()
                && (!pod.placed() || pod.terminating())
                && view.isOlderThan(pod, view.wanted().replaceAfter());
    }

    /** Otherwise the template may be why no machine takes the pod, as after a mistake in an affinity, and the volume is intact. */
    private static boolean canPlaceTemplateOf(ClusterView view, PodView pod) {
        return view.pods().stream()
                .anyMatch(any -> any.placed() && any.revision().equals(pod.revision()));
    }

    private static boolean othersHaveQuorum(ClusterView view, int ordinal) {
        return view.voters()
                .map(voters -> voters.at(ordinal).map(voters::canReplace).orElse(true))
                .orElse(false);
    }

    /**
     * Replaces a voter whose pod now runs a node with another disk. It replaces one voter at a time; the number of voters does not
     * change.
     */
    public static Optional<Action> replacement(ClusterView view) {
        if (!view.wanted().autoReplace() || view.voters().isEmpty()) {
            return Optional.empty();
        }
        var voters = view.voters().get();
        for (Member member : voters.configuration().members()) {
            var pod = view.pod(member.ordinal())
                    .filter(found -> !found.terminating() && hasAnotherDisk(voters, member, found));
            if (pod.isPresent()) {
                return Optional.of(replace(voters, member, pod.get()));
            }
        }
        return Optional.empty();
    }

    private static boolean hasAnotherDisk(Voters voters, Member member, PodView pod) {
        return pod.answer() != null
                && !pod.is(State.VOTING)
                && voters.podOf(member).isEmpty();
    }

    private static Action replace(Voters voters, Member lost, PodView pod) {
        if (!voters.canReplace(lost)) {
            return new Await(Subject.QUORUM, pod.name() + " lost its disk, and the other voters are not a quorum");
        }
        return NewMembers.nextAction(voters, pod).orElseGet(() -> exchange(voters, lost, pod));
    }

    private static Action exchange(Voters voters, Member lost, PodView pod) {
        List<Member> members = new ArrayList<>(voters.configuration().members());
        members.remove(lost);
        members.add(NewMembers.asMember(pod));
        return voters.contactPod()
                .<Action>map(via -> new Reconfigure(
                        via,
                        voters.configuration().id(),
                        members,
                        pod.name() + " replaces the member that lost its disk"))
                .orElseGet(() -> new Await(Subject.QUORUM, "no healthy member to ask"));
    }

    /** Waits for an unhealthy voter: Kubernetes restarts its containers. */
    public static Optional<Action> unhealthyVoter(ClusterView view) {
        return view.voters()
                .flatMap(voters -> voters.configuration().members().stream()
                        .filter(member -> !voters.isHealthy(member))
                        .findFirst())
                .map(member -> new Await(Subject.QUORUM, "pod %d is unhealthy".formatted(member.ordinal())));
    }

    /** Resets a node that is no longer a member. */
    static Action retire(PodView pod) {
        return new Retire(pod, pod.name() + " is no longer a member and is reset");
    }
}
