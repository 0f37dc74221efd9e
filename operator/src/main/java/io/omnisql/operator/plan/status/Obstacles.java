package io.omnisql.operator.plan.status;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import org.jspecify.annotations.Nullable;

/** Why the pods of members and of read replicas are not ready; null where no reason is known. */
public record Obstacles(
        @Nullable Obstacle members, @Nullable Obstacle readers) {
    /** The status with the obstacles in the conditions about these pods. */
    public OmniSqlClusterStatus in(OmniSqlClusterStatus status) {
        return ObstacleStatus.in(ObstacleStatus.in(status, Condition.READY, members), Condition.READERS_READY, readers);
    }
}
