package io.omnisql.operator.plan.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.operator.plan.NextStep;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.ClusterViews;
import io.omnisql.operator.plan.model.PodView;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Pods of an older template that are not ready. The newest template may repair them. */
class OutdatedPodTest {
    private static ClusterView withUnready(ClusterView view, int ordinal, Instant since, @Nullable Long leader) {
        return ClusterViews.unready(
                view, ordinal, "r0", since, answer -> ClusterViews.answer(answer, leader, false, answer.draining()));
    }

    /** The node answers, but its PostgreSQL does not start. */
    @Test
    void correctedTemplateRecreatesASingleNode() {
        var view = withUnready(ClusterViews.healthy(1, 1), 0, ClusterViews.NOW, null);

        assertThat(NextStep.of(view)).isInstanceOf(Action.DeletePod.class);
    }

    @Test
    void nodeNeededForTheQuorumGetsTimeToBecomeReady() {
        var view = withUnready(
                withUnready(ClusterViews.healthy(3, 3), 1, ClusterViews.NOW, 100L), 2, ClusterViews.NOW, 100L);

        assertThat(NextStep.of(view)).isInstanceOf(Action.Await.class);
    }

    /** The node of the newest template refuses the data of an earlier release and ends. */
    private static ClusterView withRefusedData() {
        var view = ClusterViews.healthy(3, 3);
        for (int ordinal = 0; ordinal < 2; ordinal++) {
            var answer = view.pod(ordinal).orElseThrow().answer();
            var old = new PodView(
                    ordinal, "db-" + ordinal, "pod-" + ordinal, "r0", true, false, true, Instant.EPOCH, answer);
            view = ClusterViews.change(view, ordinal, pod -> old);
        }
        return ClusterViews.change(view, 2, pod -> ClusterViews.pod(2, null));
    }

    @Test
    void nodeThatRefusesItsDataStopsTheRolloutAndKeepsItsVolume() {
        assertThat(NextStep.of(withRefusedData())).isInstanceOf(Action.Await.class);
    }

    @Test
    void restartingPodKeepsItsTemplateWhileTheNewestOneDoesNotStart() {
        var view = withUnready(withRefusedData(), 1, ClusterViews.NOW, null);

        assertThat(NextStep.of(view)).isInstanceOf(Action.Await.class);
    }

    /** The rollout does not wait for such a pod, and would stop a second voter. */
    @Test
    void startingPodWithoutAVoteDoesNotDelayARepair() {
        var view = ClusterViews.change(
                withUnready(ClusterViews.healthy(3, 5), 1, ClusterViews.NOW, null),
                3,
                pod -> ClusterViews.pod(3, null));

        assertThat(RepairPlan.pods(view)).containsInstanceOf(Action.DeletePod.class);
    }

    /** Readiness follows a few seconds later, so the answer of the node must count. */
    @Test
    void leaderStaysWhileAnotherVoterHasNoUsablePostgres() {
        var healthy = ClusterViews.healthy(3, 3);
        var leader = new PodView(
                0,
                "db-0",
                "pod-0",
                "r0",
                true,
                false,
                true,
                Instant.EPOCH,
                healthy.pod(0).orElseThrow().answer());
        var outdated = ClusterViews.change(healthy, 0, pod -> leader);
        var rewinding = ClusterViews.answer(
                ClusterViews.voting(1, healthy.voters().orElseThrow().configuration()), 100L, false, false);

        assertThat(NextStep.of(outdated)).isInstanceOf(Action.HandOver.class);
        assertThat(NextStep.of(ClusterViews.change(outdated, 1, pod -> ClusterViews.pod(1, rewinding))))
                .isInstanceOf(Action.Await.class);
    }

    @Test
    void stuckOutdatedPodsAreRecreatedOneAtATime() {
        // given
        var view = withUnready(withUnready(ClusterViews.healthy(3, 3), 1, Instant.EPOCH, 100L), 2, Instant.EPOCH, 100L);

        // when
        var first = NextStep.of(view);
        var next = ClusterViews.change(
                view, 2, pod -> new PodView(2, "db-2", "pod-2b", "r1", false, false, true, ClusterViews.NOW, null));

        // then
        assertThat(first)
                .isInstanceOfSatisfying(
                        Action.DeletePod.class,
                        delete -> assertThat(delete.pod().ordinal()).isEqualTo(2));
        assertThat(NextStep.of(next)).isInstanceOf(Action.Await.class);
    }
}
