package io.omnisql.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.api.OmniSqlClusterStatus.Connection;
import io.omnisql.operator.plan.members.PodCountPlan;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.ClusterViews;
import io.omnisql.operator.plan.model.MemberAnswer;
import io.omnisql.operator.plan.model.MemberAnswer.State;
import io.omnisql.operator.plan.model.PodView;
import io.omnisql.operator.plan.model.StatusContext;
import io.omnisql.operator.plan.model.Wanted;
import io.omnisql.operator.plan.status.FailureStatus;
import io.omnisql.operator.plan.status.StatusPlan;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Failures that occurred in other operators. */
class FailureClassesTest {
    private static OmniSqlClusterStatus status(ClusterView view, OmniSqlClusterStatus before, Instant now) {
        return StatusPlan.of(
                view,
                NextStep.of(view),
                new StatusContext(1, "a=b", new Connection("db.test.svc", 5432, "omnisql", "db-app"), before, now));
    }

    private static String condition(OmniSqlClusterStatus status, String type) {
        return status.conditionsOrNone().stream()
                .filter(condition -> condition.type().equals(type))
                .findFirst()
                .orElseThrow()
                .status();
    }

    @Test
    void memberIsRemovedBeforeItsPod() {
        var step = NextStep.of(ClusterViews.drained(ClusterViews.healthy(5, 3), 3, 4));

        assertThat(step).isInstanceOf(Action.Reconfigure.class);
    }

    /** A removed member refuses clients, so that its Service must not select it any more. */
    @Test
    void memberIsDrainedBeforeRemovalAndUndrainedIfItStays() {
        var leaving = NextStep.of(ClusterViews.healthy(5, 3));
        var staying = NextStep.of(ClusterViews.drained(ClusterViews.healthy(5, 5), 4));

        assertThat(leaving).isInstanceOfSatisfying(Action.Drain.class, step -> {
            assertThat(step.drain()).isTrue();
            assertThat(step.pod().ordinal()).isEqualTo(3);
        });
        assertThat(staying).isInstanceOfSatisfying(Action.Drain.class, step -> {
            assertThat(step.drain()).isFalse();
            assertThat(step.pod().ordinal()).isEqualTo(4);
        });
    }

    @Test
    void scaleDownRemovesTheMemberWithTheHighestOrdinal() {
        // given
        var view = ClusterViews.drained(
                ClusterViews.of(ClusterViews.wanted(3), ClusterViews.configuration(List.of(4, 1, 3, 0, 2))), 3, 4);

        // when
        var step = (Action.Reconfigure) NextStep.of(view);

        // then
        assertThat(step.members())
                .containsExactlyInAnyOrder(ClusterViews.member(0), ClusterViews.member(1), ClusterViews.member(2));
    }

    @Test
    void brieflyMissingPodChangesNothing() {
        // given
        var view = ClusterViews.change(ClusterViews.healthy(3, 3), 1, pod -> null);

        // then
        assertThat(NextStep.of(view)).isInstanceOf(Action.Await.class);
    }

    @Test
    void manuallyScaledDownStatefulSetIsRestored() {
        // given
        var whole = ClusterViews.healthy(3, 3);
        var shrunk = ClusterViews.with(whole.wanted(), whole.pods().subList(0, 2), 2);

        // then
        assertThat(NextStep.of(shrunk)).isEqualTo(new Action.KeepPods(3, "missing pods of voters are restored"));
    }

    @Test
    void retainedVolumeOfARemovedMemberIsEmptiedBeforeReuse() {
        // given
        var three = ClusterViews.healthy(3, 5);
        var configuration = three.voters().orElseThrow().configuration();
        var old = ClusterViews.voting(3, configuration);
        var retired = new MemberAnswer(
                "uid",
                old.memberId(),
                old.incarnation(),
                State.RETIRED,
                old.address(),
                configuration,
                100L,
                5,
                5,
                5,
                true,
                true,
                true,
                "1",
                false);
        List<PodView> pods = new ArrayList<>(three.pods());
        pods.add(ClusterViews.pod(3, retired));
        var view = ClusterViews.with(three.wanted(), pods, 5);

        // when
        var step = NextStep.of(view);

        // then
        assertThat(step).isInstanceOf(Action.Retire.class);
        assertThat(((Action.Retire) step).pod().ordinal()).isEqualTo(3);
    }

    @Test
    void interruptedScaleDownRemovesTheRemainingPods() {
        // given
        var three = ClusterViews.healthy(3, 3);
        var configuration = three.voters().orElseThrow().configuration();
        List<PodView> pods = new ArrayList<>(three.pods());
        for (int ordinal = 3; ordinal < 5; ordinal++) {
            var old = ClusterViews.voting(ordinal, configuration);
            pods.add(ClusterViews.pod(
                    ordinal,
                    new MemberAnswer(
                            "uid",
                            old.memberId(),
                            old.incarnation(),
                            State.RETIRED,
                            old.address(),
                            configuration,
                            100L,
                            5,
                            5,
                            5,
                            true,
                            true,
                            true,
                            "1",
                            false)));
        }

        // then
        assertThat(NextStep.of(ClusterViews.with(three.wanted(), pods, 5)))
                .isEqualTo(new Action.KeepPods(4, "pod 4 is not needed any more"));
    }

    /** After a restart a quorum of the old voters may not know yet that a configuration with more voters was decided. */
    @Test
    void noPodIsRemovedUntilTheLeaderConfirmsTheConfiguration() {
        // given
        var three = ClusterViews.healthy(3, 3);
        var unconfirmed = ClusterViews.with(three.wanted(), three.pods(), 5);
        for (int ordinal = 0; ordinal < 3; ordinal++) {
            unconfirmed = ClusterViews.unready(
                    unconfirmed, ordinal, "r1", ClusterViews.NOW, ClusterViews::withoutConfirmation);
        }

        // then
        assertThat(PodCountPlan.surplus(unconfirmed)).containsInstanceOf(Action.Await.class);
        assertThat(PodCountPlan.surplus(ClusterViews.with(three.wanted(), three.pods(), 5)))
                .contains(new Action.KeepPods(4, "pod 4 is not needed any more"));
    }

    @Test
    void rolloutWaitsForAStartingPod() {
        // given
        var view = ClusterViews.healthy(5, 5);
        for (int ordinal = 0; ordinal < 4; ordinal++) {
            view = ClusterViews.change(view, ordinal, pod -> pod == null ? null : outdated(pod));
        }
        view = ClusterViews.change(
                view,
                4,
                pod -> new PodView(
                        4, "db-4", "pod-4b", "r1", false, false, true, ClusterViews.NOW.minusSeconds(5), null));

        // then
        for (int repetition = 0; repetition < 3; repetition++) {
            assertThat(NextStep.of(view))
                    .isInstanceOfSatisfying(
                            Action.Await.class, await -> assertThat(await.why()).contains("pod 4"));
        }
    }

    private static PodView outdated(PodView pod) {
        return new PodView(
                pod.ordinal(), pod.name(), pod.uid(), "r0", pod.ready(), false, true, pod.since(), pod.answer());
    }

    @Test
    void nodesOfTwoClustersNeedManualIntervention() {
        // given
        var view = ClusterViews.change(ClusterViews.healthy(3, 3), 2, pod -> {
            var answer = ClusterViews.voting(2, ClusterViews.configuration(List.of(0, 1, 2)));
            return ClusterViews.pod(
                    2,
                    new MemberAnswer(
                            "another",
                            answer.memberId(),
                            answer.incarnation(),
                            State.VOTING,
                            answer.address(),
                            answer.configuration(),
                            98L,
                            5,
                            5,
                            5,
                            true,
                            true,
                            true,
                            "1",
                            false));
        });

        // then
        assertThat(NextStep.of(view))
                .isInstanceOfSatisfying(
                        Action.Await.class, await -> assertThat(await.why()).contains("nothing is changed"));
    }

    @Test
    void leaderThatNoOtherNodeConfirmsIsIgnored() {
        // given
        var view = ClusterViews.change(ClusterViews.healthy(3, 3), 2, pod -> {
            var answer = ClusterViews.voting(2, ClusterViews.configuration(List.of(0, 1, 2)));
            return ClusterViews.pod(
                    2,
                    new MemberAnswer(
                            "uid",
                            answer.memberId(),
                            answer.incarnation(),
                            State.VOTING,
                            answer.address(),
                            answer.configuration(),
                            answer.memberId(),
                            5,
                            5,
                            5,
                            true,
                            true,
                            true,
                            "1",
                            false));
        });

        // then
        assertThat(status(view, OmniSqlClusterStatus.empty(), ClusterViews.NOW).leader())
                .isEqualTo("db-0");
    }

    @Test
    void templateGetsANewSizeAlthoughAPodIsUnhealthy() {
        // given
        var healthy = ClusterViews.of(
                new Wanted(
                        3,
                        false,
                        false,
                        true,
                        true,
                        SimulatedKubernetes.minutes(10),
                        SimulatedKubernetes.minutes(10),
                        2),
                ClusterViews.configuration(List.of(0, 1, 2)));
        var view = ClusterViews.change(healthy, 0, pod -> ClusterViews.pod(0, null));

        // then
        assertThat(NextStep.of(view)).isInstanceOf(Action.RenewPodSet.class);
    }

    @Test
    void unchangedClusterKeepsStatusAndTimestamps() {
        // given
        var view = ClusterViews.healthy(3, 3);
        var first = status(view, OmniSqlClusterStatus.empty(), ClusterViews.NOW);

        // when
        var second = status(view, first, ClusterViews.NOW.plusSeconds(3600));

        // then
        assertThat(second).isEqualTo(first);
    }

    @Test
    void failedReconciliationKeepsTheLastKnownStatus() {
        // given
        var first = status(ClusterViews.healthy(3, 3), OmniSqlClusterStatus.empty(), ClusterViews.NOW);
        var context = new StatusContext(1, "a=b", new Connection("h", 1, "d", "s"), first, ClusterViews.NOW);

        // when
        var failed = FailureStatus.of(context, "Failed", "conflict");
        var healthyStatus = status(ClusterViews.healthy(3, 3), failed, ClusterViews.NOW);

        // then
        assertThat(failed.members()).isEqualTo(first.members());
        assertThat(condition(failed, Condition.RECONCILED)).isEqualTo(Condition.FALSE);
        assertThat(condition(healthyStatus, Condition.RECONCILED)).isEqualTo(Condition.TRUE);
    }

    @Test
    void clusterWithoutPodsIsUnhealthy() {
        // given
        var view = ClusterViews.with(ClusterViews.wanted(3), List.of(), 3);

        // when
        var status = status(view, OmniSqlClusterStatus.empty(), ClusterViews.NOW);

        // then
        assertThat(status.ready()).isEqualTo("0/3");
        assertThat(status.phase()).isEqualTo("Unavailable");
        assertThat(condition(status, Condition.READY)).isEqualTo(Condition.FALSE);
        assertThat(condition(status, Condition.AVAILABLE)).isEqualTo(Condition.FALSE);
        assertThat(condition(status, Condition.DEGRADED)).isEqualTo(Condition.TRUE);
    }
}
