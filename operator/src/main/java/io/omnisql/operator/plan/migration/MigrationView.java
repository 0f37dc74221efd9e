package io.omnisql.operator.plan.migration;

import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.NodeReadiness;
import io.omnisql.operator.plan.model.NodeReadiness.Engine;
import io.omnisql.operator.plan.model.PodView;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The observed state of a migration from the old engine.
 *
 * @param nodes by the UID of the pod
 */
public record MigrationView(Map<String, NodeReadiness> nodes, PreparedTransactions prepared) {
    /** No node has data of the old engine. */
    public static final MigrationView NONE = new MigrationView(Map.of(), new PreparedTransactions.None());

    /**
     * The pods that must stop before the new nodes can migrate: those that run the old engine, and outdated ones that do not tell. It is
     * empty until a pod of the newest template waits for the migration.
     */
    public List<PodView> oldPods(ClusterView view) {
        boolean isAwaited = pods(view, Engine.MIGRATING).stream().anyMatch(pod -> !view.isOutdated(pod));
        return view.pods().stream()
                .filter(view::isOutdated)
                .filter(pod -> isAwaited ? is(pod, Engine.OLD) || is(pod, Engine.UNKNOWN) : isOnlyVoter(view, pod))
                .toList();
    }

    /**
     * A single voter has no follower that could try the newest template, so it is prepared for a migration before every replacement. That
     * must not delay its repair for ever.
     */
    private boolean isOnlyVoter(ClusterView view, PodView pod) {
        return is(pod, Engine.OLD)
                && (pod.ready() || !view.isOlderThan(pod, view.wanted().progressDeadline()))
                && view.voters()
                        .filter(voters -> voters.count() == 1)
                        .flatMap(voters -> voters.leader().flatMap(voters::podOf))
                        .equals(Optional.of(pod));
    }

    /** The pods with this engine that are not terminating. */
    List<PodView> pods(ClusterView view, Engine engine) {
        return view.pods().stream()
                .filter(pod -> !pod.terminating() && is(pod, engine))
                .toList();
    }

    boolean is(PodView pod, Engine engine) {
        return of(pod).engine() == engine;
    }

    NodeReadiness of(PodView pod) {
        return nodes.getOrDefault(pod.uid(), NodeReadiness.UNKNOWN);
    }
}
