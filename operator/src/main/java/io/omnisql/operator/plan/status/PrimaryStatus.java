package io.omnisql.operator.plan.status;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.Conditions;
import io.omnisql.operator.plan.model.NodeReadiness;
import io.omnisql.operator.plan.model.PodView;
import io.omnisql.operator.plan.model.StatusContext;
import java.util.Map;
import java.util.Objects;

/** Makes the condition Available mean that writes work: the leader of the log must also have a primary. */
public final class PrimaryStatus {
    /** Reason of Available, and of the event, while the leader has no working primary. */
    public static final String NO_PRIMARY = "NoPrimary";

    private PrimaryStatus() {}

    /** The status with the condition. {@code readiness} is by the UID of the pod. */
    public static OmniSqlClusterStatus in(
            OmniSqlClusterStatus status,
            ClusterView view,
            Map<String, NodeReadiness> readiness,
            StatusContext context) {
        PodView leader = view.voters()
                .flatMap(voters -> voters.leader().flatMap(voters::podOf))
                .orElse(null);
        if (leader == null) {
            return status;
        }
        NodeReadiness node = readiness.getOrDefault(leader.uid(), NodeReadiness.UNKNOWN);
        if (node.takesWrites()) {
            return status;
        }
        String cause = Objects.requireNonNullElse(node.problem(), "it reports no running primary");
        String message = "%s leads, but takes no writes: %s".formatted(leader.name(), cause);
        return status.withCondition(
                Conditions.dated(context, Condition.AVAILABLE, Condition.FALSE, NO_PRIMARY, message));
    }
}
