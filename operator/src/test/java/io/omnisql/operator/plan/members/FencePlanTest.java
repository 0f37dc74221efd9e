package io.omnisql.operator.plan.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.operator.plan.NextStep;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.ClusterViews;
import io.omnisql.operator.plan.model.PodView;
import io.omnisql.operator.plan.status.ClusterConditions;
import java.time.Instant;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The operator stops a fenced node only if the quorum survives, and then leaves its pod and volume alone. */
class FencePlanTest {
    private static final FenceView REQUESTED = new FenceView(1, null, Set.of(), Set.of("db-0", "db-1", "db-2"));
    private static final FenceView FENCED = new FenceView(1, "db-1", Set.of("db-1"), Set.of("db-0", "db-2"));

    private static ClusterView stopped(int ordinal, String revision, boolean placed) {
        return ClusterViews.change(
                ClusterViews.healthy(3, 3),
                ordinal,
                pod -> new PodView(
                        ordinal, "db-" + ordinal, "new", revision, false, false, placed, Instant.EPOCH, null));
    }

    private static void assertDeletes(Action action, String pod) {
        assertThat(action)
                .isInstanceOfSatisfying(
                        Action.DeletePod.class,
                        delete -> assertThat(delete.pod().name()).isEqualTo(pod));
    }

    @Test
    void runningNodeIsStopped() {
        assertDeletes(NextStep.of(ClusterViews.healthy(3, 3), REQUESTED), "db-1");
    }

    @Test
    void singleNodeIsStopped() {
        assertDeletes(
                NextStep.of(ClusterViews.healthy(1, 1), new FenceView(0, null, Set.of(), Set.of("db-0"))), "db-0");
    }

    @Test
    void nodeThatTheQuorumNeedsKeepsRunning() {
        var action = NextStep.of(stopped(2, "r1", true), REQUESTED);

        assertThat(action).isInstanceOf(Action.Await.class);
        assertThat(action.why()).contains("db-1 is not fenced yet");
    }

    @Test
    void fencedPodOfAnOlderTemplateIsNotReplaced() {
        var view = stopped(1, "r0", true);

        assertDeletes(NextStep.of(view), "db-1");
        assertThat(NextStep.of(view, FENCED)).matches(ClusterConditions::isFenced);
    }

    @Test
    void volumeOfAFencedPodWithoutAMachineIsKept() {
        var view = stopped(1, "r1", false);

        assertThat(NextStep.of(view)).isInstanceOf(Action.DeleteClaim.class);
        assertThat(NextStep.of(view, new FenceView(1, "db-1", Set.of(), FENCED.passed())))
                .isInstanceOf(Action.Await.class);
    }

    @Test
    void fencedPodIsReleasedBeforeAnotherOneIsFenced() {
        assertDeletes(
                NextStep.of(stopped(1, "r1", true), new FenceView(2, "db-1", FENCED.waiting(), FENCED.passed())),
                "db-1");
    }
}
