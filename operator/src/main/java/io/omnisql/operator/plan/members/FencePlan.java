package io.omnisql.operator.plan.members;

import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.ClusterView;
import java.util.Objects;
import java.util.Optional;

/** Plans the start and the end of a fence. In between it prevents the later rules, which could delete the fenced pod or its volume. */
public final class FencePlan {
    private FencePlan() {}

    /** The next action; empty if this plan has nothing to do. */
    public static Optional<Action> next(ClusterView view, FenceView fence) {
        return release(view, fence)
                .or(() -> Optional.ofNullable(fence.wanted())
                        .filter(ordinal -> ordinal < PodCountPlan.replicas(view))
                        .map(ordinal -> hold(view, fence, ordinal)));
    }

    /** A new pod sees the end of its fence at once. The old one would see it when Kubernetes updates its files, after about a minute. */
    private static Optional<Action> release(ClusterView view, FenceView fence) {
        return view.pods().stream()
                .filter(pod -> pod.name().equals(fence.applied()) && !Objects.equals(fence.wanted(), pod.ordinal()))
                .filter(pod -> fence.waiting().contains(pod.name()) && !pod.terminating())
                .findFirst()
                .map(pod -> new Action.DeletePod(pod, false, pod.name() + " is no longer fenced and restarts"));
    }

    private static Action hold(ClusterView view, FenceView fence, int ordinal) {
        var pod = view.pod(ordinal).filter(found -> !found.terminating()).orElse(null);
        if (pod != null && fence.passed().contains(pod.name())) {
            return RepairPlan.isNotNeededForQuorum(view, pod)
                    ? new Action.DeletePod(pod, false, pod.name() + " restarts without its node, because it is fenced")
                    : new Action.Await(
                            Action.Subject.QUORUM,
                            pod.name()
                                    + " is not fenced yet: the other voters are not a quorum. Remove spec.fencedOrdinal if they need a repair");
        }
        return pod != null
                        && pod.name().equals(fence.applied())
                        && fence.waiting().contains(pod.name())
                ? new Action.Await(
                        Action.Subject.FENCE,
                        pod.name()
                                + " is fenced. Members are not scaled, updated or repaired until you remove spec.fencedOrdinal")
                : new Action.Await(Action.Subject.PODS, "pod %d is being fenced".formatted(ordinal));
    }
}
