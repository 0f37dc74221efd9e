package io.omnisql.operator.plan.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.operator.plan.NextStep;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.ClusterViews;
import io.omnisql.operator.plan.model.Member;
import io.omnisql.operator.plan.model.PodView;
import java.time.Instant;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Members that are unready only because they reach no leader. */
class MissingLeaderTest {
    private static ClusterView with(ClusterView view, int ordinal, String revision, boolean lacksLeader) {
        return ClusterViews.change(view, ordinal, found -> {
            PodView pod = Objects.requireNonNull(found);
            return new PodView(
                    ordinal,
                    pod.name(),
                    pod.uid(),
                    revision,
                    true,
                    false,
                    true,
                    Instant.EPOCH,
                    pod.answer(),
                    lacksLeader,
                    false);
        });
    }

    private static ClusterView onlySurvivor(String revision) {
        ClusterView view = with(ClusterViews.healthy(3, 3), 0, revision, true);
        view = ClusterViews.change(view, 1, pod -> ClusterViews.pod(1, null));
        return ClusterViews.change(view, 2, pod -> ClusterViews.pod(2, null));
    }

    @Test
    void memberThatIsCutOffGetsNoClients() {
        ClusterView view = with(ClusterViews.healthy(3, 3), 1, "r1", true);

        assertThat(view.voters().orElseThrow().healthy()).map(Member::ordinal).containsExactly(0, 2);
        assertThat(view.lastResortPod()).isEmpty();
    }

    @Test
    void rolloutStopsNoMemberThatTheQuorumNeedsBesideOneThatIsCutOff() {
        ClusterView view = with(with(ClusterViews.healthy(3, 3), 1, "r0", true), 2, "r0", false);

        assertThat(NextStep.of(view)).isInstanceOf(Action.Await.class);
    }

    @Test
    void survivorAnswersLocalReads() {
        assertThat(onlySurvivor("r1").lastResortPod()).contains("db-0");
    }

    /** The newest template may be the reason why the others do not start. */
    @Test
    void survivorKeepsItsTemplate() {
        assertThat(NextStep.of(onlySurvivor("r0"))).isInstanceOf(Action.Await.class);
    }
}
