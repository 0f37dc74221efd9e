package io.omnisql.operator.plan.readers;

import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.ClusterView;
import java.util.Optional;

/**
 * Plans the number of read replicas. They are not part of the quorum, so they only wait for the bootstrap, and only the last step of a
 * rollout waits for them.
 */
public final class ReadersPlan {
    private ReadersPlan() {}

    /**
     * Number of pods of their StatefulSet; empty if the StatefulSet must not exist. The StatefulSet is deleted only after it is scaled
     * to zero, because its controller deletes volumes only for pods that it removes itself.
     */
    public static Optional<Integer> pods(ClusterView view, ReadersView readers) {
        if (readers.wanted() == 0 && readers.areGone()) {
            return Optional.empty();
        }
        boolean isBootstrapped = view.initialized() || view.voters().isPresent();
        return Optional.of(isBootstrapped && !view.wanted().hibernate() ? readers.wanted() : 0);
    }

    /**
     * Delays the step by which a node of the newest template becomes the leader, until the read replicas have that template too. PostgreSQL
     * recommends to update standbys before their primary. The wait ends at the progress deadline, counted from the last follower's start.
     */
    public static Action before(Action step, ClusterView view, ReadersView readers) {
        boolean endsRollout = step instanceof Action.HandOver handOver && view.isOutdated(handOver.via());
        boolean isRecent = view.pods().stream()
                .anyMatch(pod -> !view.isOutdated(pod)
                        && !view.isOlderThan(pod, view.wanted().progressDeadline()));
        return endsRollout && isRecent && readers.pods() > 0 && !readers.areUpToDate()
                ? new Action.Await(Action.Subject.PODS, "the read replicas are updated before the leader")
                : step;
    }
}
