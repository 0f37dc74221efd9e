package io.omnisql.operator.plan.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.operator.plan.NextStep;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.ClusterViews;
import io.omnisql.operator.plan.model.PodView;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node has ended, and the kubelet does not restart its container. */
class EndedNodeTest {
    private static ClusterView withEndedNode(int voters, boolean terminating) {
        var ended =
                new PodView(0, "db-0", "pod-0", "r1", false, terminating, true, ClusterViews.NOW, null, false, true);
        return ClusterViews.change(ClusterViews.healthy(voters, voters), 0, pod -> ended);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void itsPodIsDeletedOnce(int voters) {
        assertThat(NextStep.of(withEndedNode(voters, false)))
                .isInstanceOfSatisfying(
                        Action.DeletePod.class,
                        action -> assertThat(action.pod().name()).isEqualTo("db-0"));
        assertThat(NextStep.of(withEndedNode(voters, true))).isInstanceOf(Action.Await.class);
    }
}
