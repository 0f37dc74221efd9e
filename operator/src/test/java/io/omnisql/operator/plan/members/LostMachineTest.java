package io.omnisql.operator.plan.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.operator.plan.NextStep;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.ClaimView;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.ClusterViews;
import io.omnisql.operator.plan.model.MemberAnswer;
import io.omnisql.operator.plan.model.PodView;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class LostMachineTest {
    /** The pod has been unschedulable for a long time, because the machine with its volume is lost. */
    private static ClusterView withoutPlace(Instant claimMade) {
        var healthy = ClusterViews.healthy(3, 3);
        var view = ClusterViews.change(
                healthy, 1, pod -> new PodView(1, "db-1", "pod-1b", "r1", false, false, false, Instant.EPOCH, null));
        return new ClusterView(
                view.wanted(),
                view.podSet(),
                view.pods(),
                List.of(new ClaimView(1, "data-db-1", "disk-1", claimMade, false, false, false)),
                view.initialized(),
                view.lastVoters(),
                view.recovery(),
                view.handOverRefusedAt(),
                view.certificates(),
                view.now());
    }

    @Test
    void volumeOfALostMachineIsDeleted() {
        var view = withoutPlace(Instant.EPOCH);

        assertThat(NextStep.of(view)).isInstanceOf(Action.DeleteClaim.class);
    }

    @Test
    void volumeIsKeptWhileNoMachineHasTakenAPodOfTheSameTemplate() {
        var view = ClusterViews.change(
                withoutPlace(Instant.EPOCH),
                1,
                pod -> new PodView(1, "db-1", "pod-1b", "r2", false, false, false, Instant.EPOCH, null));

        assertThat(RepairPlan.volumes(view)).isEmpty();
    }

    /** Its copy differs from that of the only other member, so it waits for a third. */
    private static ClusterView withOpenVote(ClusterView view, int ordinal) {
        return ClusterViews.unready(view, ordinal, "r1", Instant.EPOCH, answer -> answer);
    }

    @Test
    void lostMemberIsReplacedWhileAnotherIsNotReadyButKeepsUp() {
        var view = withOpenVote(withoutPlace(Instant.EPOCH), 2);
        var empty = new MemberAnswer(
                null,
                null,
                "new-disk",
                MemberAnswer.State.JOINING,
                "db-1",
                null,
                null,
                0,
                0,
                0,
                false,
                false,
                false,
                "1",
                false);
        var withNewDisk = ClusterViews.change(view, 1, _ -> ClusterViews.pod(1, empty));

        assertThat(NextStep.of(view)).isInstanceOf(Action.DeleteClaim.class);
        assertThat(NextStep.of(withNewDisk)).isInstanceOf(Action.Join.class);
    }

    @Test
    void volumeIsKeptUnlessOneOtherMemberIsHealthyAndAQuorumKeepsUp() {
        var view = withoutPlace(Instant.EPOCH);
        var withoutData = ClusterViews.unready(
                view, 2, "r1", Instant.EPOCH, answer -> ClusterViews.answer(answer, answer.leader(), false, false));

        assertThat(RepairPlan.volumes(withOpenVote(withOpenVote(view, 2), 0))).isEmpty();
        assertThat(RepairPlan.volumes(withoutData)).isEmpty();
        assertThat(RepairPlan.volumes(ClusterViews.drained(view, 2))).isEmpty();
    }

    /** After the deletion the StatefulSet controller creates a new claim. Scheduling the pod then takes some time. */
    @Test
    void replacementVolumeIsKept() {
        var view = withoutPlace(ClusterViews.NOW.minusSeconds(5));

        assertThat(NextStep.of(view)).isInstanceOf(Action.Await.class);
    }
}
