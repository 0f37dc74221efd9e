package io.omnisql.operator.plan.status;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.model.Conditions;
import io.omnisql.operator.plan.model.StatusContext;
import org.jspecify.annotations.Nullable;

/** Adds the reason why pods are not ready to the affected conditions. */
public final class ObstacleStatus {
    private ObstacleStatus() {}

    /**
     * The status with the obstacle in the condition of this type, if that is False, and in the conditions about a rollout that is stuck.
     *
     * @param type {@link Condition#READY} or {@link Condition#READERS_READY}
     * @param obstacle null if there is none
     */
    public static OmniSqlClusterStatus in(OmniSqlClusterStatus status, String type, @Nullable Obstacle obstacle) {
        if (obstacle == null) {
            return status;
        }
        return status.withConditions(status.conditionsOrNone().stream()
                .map(condition ->
                        condition.type().equals(type) && condition.status().equals(Condition.FALSE)
                                ? with(condition, obstacle.reason().name(), obstacle.message())
                                : condition)
                .map(condition ->
                        type.equals(Condition.READY) && condition.reason().equals(ClusterConditions.ROLLOUT_STUCK)
                                ? with(condition, condition.reason(), condition.message() + ". " + obstacle.message())
                                : condition)
                .toList());
    }

    /** The status with the condition MemorySufficient, which reports a kill also after the pod has recovered. */
    public static OmniSqlClusterStatus withMemoryKill(
            OmniSqlClusterStatus status, Obstacle kill, StatusContext context) {
        return status.withCondition(Conditions.dated(
                context,
                Condition.MEMORY_SUFFICIENT,
                Condition.FALSE,
                kill.reason().name(),
                kill.message()));
    }

    private static Condition with(Condition condition, String reason, String message) {
        return new Condition(
                condition.type(),
                condition.status(),
                condition.observedGeneration(),
                condition.lastTransitionTime(),
                reason,
                message);
    }
}
