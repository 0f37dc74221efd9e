package io.omnisql.operator.plan.readers;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.api.OmniSqlClusterStatus.Connection;
import io.omnisql.operator.api.OmniSqlClusterStatus.Readers;
import io.omnisql.operator.plan.certificate.CertificateStatus;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.ClusterViews;
import io.omnisql.operator.plan.model.Recovery;
import io.omnisql.operator.plan.model.StatusContext;
import io.omnisql.operator.plan.model.Wanted;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadersPlanTest {
    private static final ClusterView HEALTHY = ClusterViews.healthy(3, 3);
    private static final ClusterView NEW = new ClusterView(
            ClusterViews.wanted(3),
            null,
            List.of(),
            List.of(),
            false,
            0,
            Recovery.NONE,
            null,
            CertificateStatus.INSECURE,
            ClusterViews.NOW);
    private static final ClusterView HIBERNATING = ClusterViews.with(
            new Wanted(3, false, true, true, true, Duration.ofMinutes(10), Duration.ofMinutes(10), 1), List.of(), 0);

    private static ReadersView seen(int wanted, int kept, int pods, int ready, int updated) {
        return new ReadersView(wanted, new ReadersView.PodSet(kept, true, pods, ready, updated));
    }

    private static OmniSqlClusterStatus status(ClusterView view, ReadersView readers) {
        var context = new StatusContext(
                1,
                "",
                new Connection("host", 5432, "omnisql", "secret"),
                OmniSqlClusterStatus.empty(),
                ClusterViews.NOW);
        return ReadersStatus.in(OmniSqlClusterStatus.empty(), view, readers, context);
    }

    private static String condition(ClusterView view, ReadersView readers) {
        var condition = status(view, readers).conditionsOrNone().getFirst();
        assertThat(condition.type()).isEqualTo(Condition.READERS_READY);
        return condition.status() + " " + condition.reason() + ": " + condition.message();
    }

    @Test
    void leaderKeepsItsTemplateUntilTheReadersAreUpdatedOrTheDeadlineHasPassed() {
        // given
        var late = ClusterViews.unready(ClusterViews.healthy(3, 3), 0, "r0", Instant.EPOCH, answer -> answer);
        var view = ClusterViews.unready(late, 1, "r1", ClusterViews.NOW, answer -> answer);
        var step = new Action.HandOver(view.pod(0).orElseThrow(), 99, "the leader is the last");
        var updating = new ReadersView(2, new ReadersView.PodSet(2, true, 2, 2, 1));
        var updated = new ReadersView(2, new ReadersView.PodSet(2, true, 2, 2, 2));

        // then
        assertThat(ReadersPlan.before(step, view, updating)).isInstanceOf(Action.Await.class);
        assertThat(ReadersPlan.before(step, view, updated)).isEqualTo(step);
        assertThat(ReadersPlan.before(step, view, new ReadersView(0, null))).isEqualTo(step);
        assertThat(ReadersPlan.before(step, late, updating)).isEqualTo(step);
    }

    @Test
    void readReplicasStartAfterTheBootstrap() {
        var wanted = new ReadersView(2, null);

        assertThat(ReadersPlan.pods(NEW, wanted)).contains(0);
        assertThat(ReadersPlan.pods(HEALTHY, wanted)).contains(2);
    }

    @Test
    void readReplicasHibernateWithTheMembers() {
        assertThat(ReadersPlan.pods(HIBERNATING, seen(2, 2, 2, 2, 2))).contains(0);
        assertThat(condition(HIBERNATING, seen(2, 0, 0, 0, 0))).isEqualTo("False Hibernating: no node runs");
    }

    @Test
    void statefulSetIsDeletedAfterItsPods() {
        assertThat(ReadersPlan.pods(HEALTHY, seen(0, 2, 2, 2, 2))).contains(0);
        assertThat(ReadersPlan.pods(HEALTHY, seen(0, 0, 1, 0, 1))).contains(0);
        assertThat(ReadersPlan.pods(HEALTHY, new ReadersView(0, new ReadersView.PodSet(0, false, 0, 0, 0))))
                .as("its controller has not processed the scale-down yet")
                .contains(0);
        assertThat(ReadersPlan.pods(HEALTHY, seen(0, 0, 0, 0, 0))).isEmpty();
        assertThat(ReadersPlan.pods(HEALTHY, new ReadersView(0, null))).isEmpty();
    }

    @Test
    void readyMeansThatAllReplicasHaveTheNewestTemplate() {
        assertThat(condition(HEALTHY, seen(2, 2, 2, 2, 2))).startsWith("True AllReadersReady: 2 of 2");
        assertThat(condition(HEALTHY, seen(2, 2, 2, 2, 1))).startsWith("False RollingOut");
        assertThat(condition(HEALTHY, seen(2, 2, 2, 1, 2)))
                .isEqualTo("False ReadersNotReady: 1 of 2 read replicas are ready");
        assertThat(condition(HEALTHY, seen(2, 3, 3, 3, 3))).startsWith("False ReadersNotReady");
        assertThat(condition(HEALTHY, new ReadersView(2, null))).startsWith("False ReadersNotReady: 0 of 2");
    }

    @Test
    void clusterWithoutReadReplicasHasNoSuchCondition() {
        assertThat(status(HEALTHY, new ReadersView(0, null))).satisfies(status -> {
            assertThat(status.readers()).isNull();
            assertThat(status.conditionsOrNone()).isEmpty();
        });
        assertThat(status(HEALTHY, seen(0, 0, 1, 1, 1)).readers()).isEqualTo(new Readers(1, 1));
    }
}
