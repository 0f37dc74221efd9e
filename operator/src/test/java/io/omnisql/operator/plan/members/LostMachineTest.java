package io.omnisql.operator.plan.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.operator.plan.NextStep;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.ClaimView;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.ClusterViews;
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

    /** After the deletion the StatefulSet controller creates a new claim. Scheduling the pod then takes some time. */
    @Test
    void replacementVolumeIsKept() {
        var view = withoutPlace(ClusterViews.NOW.minusSeconds(5));

        assertThat(NextStep.of(view)).isInstanceOf(Action.Await.class);
    }
}
