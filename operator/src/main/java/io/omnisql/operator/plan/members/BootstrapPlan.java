package io.omnisql.operator.plan.members;

import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.Action.Await;
import io.omnisql.operator.plan.model.Action.DeletePod;
import io.omnisql.operator.plan.model.Action.KeepPods;
import io.omnisql.operator.plan.model.Action.Subject;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.PodView;
import java.util.Optional;

/**
 * Plans the steps before any node knows a configuration. The nodes bootstrap the cluster themselves, all of them or none. The operator
 * only provides the pods and their settings.
 */
public final class BootstrapPlan {
    private BootstrapPlan() {}

    /** The next action; empty if this plan has nothing to do. */
    public static Optional<Action> next(ClusterView view) {
        if (view.voters().isPresent()) {
            return Optional.empty();
        }
        if (view.initialized()) {
            return RepairPlan.pods(view).or(() -> Optional.of(new Await(Subject.QUORUM, silence(view))));
        }
        // The bootstrap settings are part of the pod template. They can be corrected until the bootstrap succeeds.
        if (PodCountPlan.replicas(view) != view.wanted().replicas()) {
            return Optional.of(new KeepPods(view.wanted().replicas(), "one pod for each initial member"));
        }
        return view.pods().stream()
                .filter(pod -> view.isOutdated(pod) && !pod.terminating() && isEmpty(pod))
                .findFirst()
                .<Action>map(pod -> new DeletePod(pod, false, pod.name() + " is recreated with new bootstrap settings"))
                .or(() -> Optional.of(new Await(Subject.BOOTSTRAP, "all nodes must run to bootstrap the cluster")));
    }

    private static boolean isEmpty(PodView pod) {
        var answer = pod.answer();
        return answer == null ? !pod.ready() : !answer.bootstrapped();
    }

    private static String silence(ClusterView view) {
        return view.pods().stream().anyMatch(pod -> pod.ready() && pod.answer() == null)
                ? "pods are ready, but no member answers the operator: new certificates and tokens take up to two minutes to reach them, or the network blocks the admin port"
                : "no member answers; no volume is changed";
    }
}
