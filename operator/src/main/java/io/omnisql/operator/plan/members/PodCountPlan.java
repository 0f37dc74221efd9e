package io.omnisql.operator.plan.members;

import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.Action.Await;
import io.omnisql.operator.plan.model.Action.KeepPods;
import io.omnisql.operator.plan.model.Action.Subject;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.PodView;
import java.util.Optional;

/**
 * Plans the number of pods. A pod is removed only after its member has left the configuration. A temporary failure of a pod does not
 * change the number.
 */
public final class PodCountPlan {
    private PodCountPlan() {}

    /** Creates the StatefulSet if it is missing. */
    public static Optional<Action> podSetExists(ClusterView view) {
        if (view.podSet() != null) {
            return Optional.empty();
        }
        int running = view.pods().stream().mapToInt(PodView::ordinal).max().orElse(-1) + 1;
        int pods = running > 0
                ? Math.max(running, view.lastVoters())
                : view.wanted().hibernate() ? 0 : atStart(view);
        return Optional.of(new KeepPods(pods, "the StatefulSet is created"));
    }

    /** Existing volumes may belong to more voters than the spec wants now. All of them must start before some can leave. */
    private static int atStart(ClusterView view) {
        return Math.max(view.wanted().replicas(), view.lastVoters());
    }

    /** Removes the pods for a hibernation, and restores them afterwards. */
    public static Optional<Action> hibernation(ClusterView view) {
        int replicas = replicas(view);
        if (view.wanted().hibernate()) {
            return replicas == 0
                    ? Optional.of(new Action.Idle("hibernating"))
                    : Optional.of(new KeepPods(0, "the cluster hibernates"));
        }
        return replicas == 0 ? Optional.of(new KeepPods(atStart(view), "the cluster wakes up")) : Optional.empty();
    }

    /** Raises the number of pods if a voter has none. */
    public static Optional<Action> everyVoterHasAPod(ClusterView view) {
        return view.voters()
                .map(voters -> voters.configuration().highestOrdinal() + 1)
                .filter(needed -> replicas(view) < needed)
                .map(needed -> new KeepPods(needed, "missing pods of voters are restored"));
    }

    /** Removes pods whose nodes neither vote nor should vote: one at a time, the highest ordinal first. */
    public static Optional<Action> surplus(ClusterView view) {
        int replicas = replicas(view);
        int kept = kept(view);
        if (replicas <= kept || view.voters().isEmpty()) {
            return Optional.empty();
        }
        if (view.pods().stream().anyMatch(PodView::terminating)) {
            return Optional.of(new Await(Subject.PODS, "a surplus pod is terminating"));
        }
        // A removed member still serves members that do not know the new configuration yet.
        if (!view.voters().get().areInNewestConfiguration()) {
            return Optional.of(new Await(Subject.QUORUM, "the members do not agree on the newest configuration yet"));
        }
        return Optional.of(new KeepPods(replicas - 1, "pod %d is not needed any more".formatted(replicas - 1)));
    }

    /** Number of pods that current or wanted voters need. */
    public static int kept(ClusterView view) {
        int voters = view.voters()
                .map(known -> known.configuration().highestOrdinal() + 1)
                .orElse(0);
        return Math.max(view.wanted().replicas(), voters);
    }

    /** The number of pods that the StatefulSet asks for; 0 without one. */
    public static int replicas(ClusterView view) {
        return view.podSet() == null ? 0 : view.podSet().replicas();
    }
}
