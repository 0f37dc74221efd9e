package io.omnisql.operator.plan.backup;

import io.omnisql.operator.api.BootstrapSpec;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterSpec;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.Conditions;
import io.omnisql.operator.plan.model.NodeReadiness;
import io.omnisql.operator.plan.model.PodView;
import io.omnisql.operator.plan.model.StandbyView;
import io.omnisql.operator.plan.model.StatusContext;

/** The steps and the status of a standby cluster. Until its promotion it is a restore in one pod, and has no voters. */
public final class StandbyPlan {
    /** Reason of conditions, and phase, while the node follows the archive and answers reads. */
    public static final String STANDBY = "Standby";

    private static final Action FOLLOW = new Action.Idle("the standby cluster follows the archive");

    private StandbyPlan() {}

    /** The number of members with which a cluster is created. A standby cluster gets the others after its promotion. */
    public static int initialMembers(OmniSqlClusterSpec spec) {
        return BootstrapSpec.Standby.of(spec).isPresent() ? 1 : spec.replicas();
    }

    /** Replaces the wait for the bootstrap. {@code first} is what the node in the first pod reports. */
    public static Action before(Action step, ClusterView view, BootstrapSpec.Standby wanted, NodeReadiness first) {
        StandbyView node = first.standby();
        if (node == null || !(step instanceof Action.Await await && await.subject() == Action.Subject.BOOTSTRAP)) {
            return step;
        }
        PodView pod = view.pod(0).orElseThrow();
        if ((wanted.promote() && !node.promotes()) || (wanted.force() && !node.forces())) {
            return new Action.Promote(pod, wanted.force(), "the standby cluster is promoted");
        }
        return pod.ready() && !pod.terminating() && !node.promotes() && !first.isRestoring() ? FOLLOW : step;
    }

    /** The status of a restore, as that of a ready standby cluster if this step says that it is one. */
    public static OmniSqlClusterStatus in(
            OmniSqlClusterStatus status, Action step, NodeReadiness first, StatusContext context) {
        StandbyView node = first.standby();
        if (node == null || !step.equals(FOLLOW)) {
            return status;
        }
        return status.withPhase(STANDBY)
                .withCondition(Conditions.dated(
                        context, Condition.READY, Condition.TRUE, STANDBY, step.why() + "; " + node.lag()))
                .withCondition(Conditions.dated(
                        context, Condition.AVAILABLE, Condition.FALSE, STANDBY, "a standby cluster takes no writes"))
                .withCondition(Conditions.dated(
                        context, Condition.RESTORED, Condition.FALSE, STANDBY, "the restore ends with the promotion"));
    }
}
