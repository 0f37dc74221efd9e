package io.omnisql.operator.plan.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.api.PostgresStatus;
import io.omnisql.operator.plan.NextStep;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.ClusterViews;
import io.omnisql.operator.plan.model.StatusContext;
import io.omnisql.operator.plan.readers.ReadersView;
import io.omnisql.operator.plan.status.StatusPlan;
import io.omnisql.operator.plan.upgrade.UpgradeReport.Phase;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class UpgradePlanTest {
    private final Map<String, UpgradeReport> reports = new HashMap<>();
    private ClusterView cluster = ClusterViews.healthy(3, 3);
    private ReadersView readers = new ReadersView(0, null);
    private OmniSqlClusterStatus status = OmniSqlClusterStatus.empty();
    private boolean readersLag;
    private int wanted = 18;
    private String retry = "";

    @Test
    void waitsForMembersAndReadReplicas() {
        report(Phase.None, 17, 0, false);
        cluster = ClusterViews.healthy(3, 5);
        assertThat(reconcile()).isEqualTo(NextStep.of(cluster));

        cluster = ClusterViews.healthy(3, 3);
        readers = new ReadersView(2, new ReadersView.PodSet(2, true, 2, 2, 1));
        assertThat(reconcile()).isInstanceOf(Action.Await.class);
        assertThat(stored()).isEqualTo(new PostgresStatus(17, 17, null));
    }

    @Test
    void refusedUpgradeLeavesTheClusterReadyAndIsCheckedAgainLater() {
        start();
        report(Phase.Refused, 17, 0, false);
        assertThat(reconcile()).isInstanceOf(Action.Idle.class);
        assertThat(status.holds(Condition.READY)).isTrue();
        assertThat(reason(Condition.UPGRADED)).isEqualTo("UpgradeRefused");

        letAnHourPass();
        assertThat(reconcile()).isInstanceOf(Action.StartUpgrade.class);
    }

    @Test
    void runningUpgradeHoldsBackOtherChanges() {
        start();
        report(Phase.Converting, 17, 1, true);
        cluster = ClusterViews.healthy(3, 5);

        assertThat(reconcile()).isInstanceOf(Action.Await.class);
        assertThat(reason(Condition.UPGRADED)).isEqualTo("Converting");
        assertThat(reason(Condition.AVAILABLE)).isEqualTo("Upgrading");
    }

    @Test
    void lostMajorityIsRecoveredOnlyAtAMemberWithTheNewLog() {
        start();
        var recovery = new Action.Recover(cluster.pods().getFirst(), "uid", "ordered");

        report(Phase.Converting, 17, 1, true);
        assertThat(UpgradePlan.before(recovery, view(), readers)).isInstanceOf(Action.Await.class);
        report(Phase.Analyzing, 18, 1, true);
        assertThat(UpgradePlan.before(recovery, view(), readers)).isEqualTo(recovery);
    }

    @Test
    void failedUpgradeIsRepeatedOnlyOnRequest() {
        start();
        report(Phase.RolledBack, 17, 1, false);
        letAnHourPass();
        assertThat(reconcile()).isInstanceOf(Action.Idle.class);
        assertThat(reason(Condition.UPGRADED)).isEqualTo("UpgradeFailed");

        retry = "1";
        assertThat(reconcile()).isInstanceOf(Action.RecordUpgrade.class);
        assertThat(reconcile()).isInstanceOf(Action.StartUpgrade.class);
    }

    @Test
    void podsKeepBothVersionsUntilEveryNodeHasRolledBack() {
        start();
        report(Phase.Upgraded, 18, 1, true);
        assertThat(reconcile()).isInstanceOf(Action.Idle.class);
        assertThat(stored().oldestVersion()).isEqualTo(17);

        wanted = 17;
        assertThat(reconcile()).isInstanceOf(Action.RollBackUpgrade.class);
        report(Phase.RolledBack, 17, 1, false);
        reports.remove("pod-2");
        reconcile();
        assertThat(upgrade().image()).isEqualTo("image-18");

        report(Phase.RolledBack, 17, 1, false);
        readersLag = true;
        reconcile();
        assertThat(upgrade().image()).isEqualTo("image-18");

        readersLag = false;
        reconcile();
        assertThat(stored()).isEqualTo(new PostgresStatus(17, 17, null));
        assertThat(status.condition(Condition.UPGRADED)).isEmpty();
    }

    @Test
    void writeEndsTheWayBackEvenIfTheFieldWasSetBack() {
        start();
        report(Phase.Upgraded, 18, 1, false);
        wanted = 17;
        assertThat(reconcile()).isInstanceOf(Action.Idle.class);
        assertThat(reason(Condition.UPGRADED)).isEqualTo("UpgradeIrreversible");
        assertThat(upgrade().image()).isEqualTo("image-18");

        wanted = 18;
        assertThat(reconcile()).isInstanceOf(Action.FinishUpgrade.class);
        assertThat(stored().oldestVersion()).isEqualTo(18);
    }

    @Test
    void silentNodesChangeNeitherVersionNorImage() {
        start();
        var before = stored();
        reports.clear();
        wanted = 17;
        reconcile();

        assertThat(stored()).isEqualTo(before);
    }

    private void start() {
        report(Phase.None, 17, 0, false);
        assertThat(reconcile()).isInstanceOf(Action.RecordUpgrade.class);
        assertThat(reconcile()).isInstanceOf(Action.StartUpgrade.class);
    }

    private void report(Phase phase, int version, long attempts, boolean reversible) {
        cluster.pods()
                .forEach(pod ->
                        reports.put(pod.uid(), new UpgradeReport(phase, version, 18, attempts, "text", reversible)));
    }

    private void letAnHourPass() {
        status = status.withPostgresql(new PostgresStatus(
                17,
                17,
                upgrade().withCheckedAt(ClusterViews.NOW.minusSeconds(3600).toString())));
    }

    private UpgradeView view() {
        var target = new UpgradeView.Target(wanted, "image-" + wanted, retry, false, false);
        return new UpgradeView(cluster, target, status.postgresql(), reports, readersLag);
    }

    private Action reconcile() {
        var view = view();
        var context = new StatusContext(
                1, "", new OmniSqlClusterStatus.Connection("db", 5432, "omnisql", "db-app"), status, ClusterViews.NOW);
        Action step = UpgradePlan.before(NextStep.of(cluster), view, readers);
        status = new UpgradeProgress(view, step, context).in(StatusPlan.of(cluster, step, context));
        return step;
    }

    private PostgresStatus stored() {
        return Objects.requireNonNull(status.postgresql());
    }

    private PostgresStatus.Upgrade upgrade() {
        return Objects.requireNonNull(stored().upgrade());
    }

    private String reason(String type) {
        return status.condition(type).orElseThrow().reason();
    }
}
