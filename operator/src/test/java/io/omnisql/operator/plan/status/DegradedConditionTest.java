package io.omnisql.operator.plan.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.NextStep;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.ClusterViews;
import io.omnisql.operator.plan.model.StatusContext;
import org.junit.jupiter.api.Test;

/** The operator publishes a warning when the condition Degraded becomes True. A healthy start must not cause one. */
class DegradedConditionTest {
    private OmniSqlClusterStatus status = OmniSqlClusterStatus.empty();

    private String degradedAfter(ClusterView view) {
        var connection = new OmniSqlClusterStatus.Connection("db", 5432, "omnisql", "db-app");
        status = StatusPlan.of(view, NextStep.of(view), new StatusContext(1, "", connection, status, ClusterViews.NOW));
        return status.conditionsOrNone().stream()
                .filter(condition -> condition.type().equals(Condition.DEGRADED))
                .findFirst()
                .orElseThrow()
                .status();
    }

    @Test
    void podThatIsNotReadyDegradesAClusterOnlyAfterItsStart() {
        var healthy = ClusterViews.healthy(3, 3);
        var oneNotReady = ClusterViews.unready(healthy, 2, "r1", ClusterViews.NOW, answer -> answer);

        assertThat(degradedAfter(oneNotReady)).isEqualTo(Condition.FALSE);
        assertThat(degradedAfter(oneNotReady)).isEqualTo(Condition.FALSE);
        assertThat(degradedAfter(healthy)).isEqualTo(Condition.FALSE);
        assertThat(degradedAfter(oneNotReady)).isEqualTo(Condition.TRUE);
    }
}
