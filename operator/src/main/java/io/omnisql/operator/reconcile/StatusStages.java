package io.omnisql.operator.reconcile;

import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.dependent.node.NodeConfigMap;
import io.omnisql.operator.plan.backup.BackupStatus;
import io.omnisql.operator.plan.backup.RestoreStatus;
import io.omnisql.operator.plan.backup.StandbyPlan;
import io.omnisql.operator.plan.gateway.GatewaysStatus;
import io.omnisql.operator.plan.migration.MigrationStatus;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.PodView;
import io.omnisql.operator.plan.model.StatusContext;
import io.omnisql.operator.plan.readers.ReadersStatus;
import io.omnisql.operator.plan.status.FailureStatus;
import io.omnisql.operator.plan.status.ImportStatus;
import io.omnisql.operator.plan.status.MonitoringStatus;
import io.omnisql.operator.plan.status.NameConflict;
import io.omnisql.operator.plan.status.ObstacleStatus;
import io.omnisql.operator.plan.status.Obstacles;
import io.omnisql.operator.plan.status.OverloadStatus;
import io.omnisql.operator.plan.status.Placement;
import io.omnisql.operator.plan.status.PrimaryStatus;
import io.omnisql.operator.plan.status.SpecWarnings;
import io.omnisql.operator.plan.status.StatusPlan;
import io.omnisql.operator.plan.status.WarningStatus;
import io.omnisql.operator.plan.upgrade.UpgradeProgress;
import io.omnisql.operator.plan.volume.VolumeStatus;
import io.omnisql.operator.reconcile.observe.PodDiagnosis;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Computes the status of a cluster. Each stage adds conditions, or overrides those of earlier stages. Pure. */
record StatusStages(
        Reconciliation planned, StepOutcome outcome, Obstacles obstacles, Placement placement, StatusContext context) {

    /** The status that decides whether an import may begin. */
    OmniSqlClusterStatus beforeImport() {
        var spec = planned.cluster().getSpec();
        var observation = planned.observation();
        var status = withPrimary(ofMembers());
        status = MigrationStatus.in(status, observation.view(), planned.migration(), context);
        status = ReadersStatus.in(status, observation.view(), observation.readers(), context);
        status = GatewaysStatus.in(status, planned.gateways(), outcome.gateways(), context);
        status = StandbyPlan.in(withRestore(status), planned.step(), observation.readinessOf(0), context);
        status = obstacles.in(status);
        status = new UpgradeProgress(planned.upgrade(), outcome.action(), context).in(status);
        status = MonitoringStatus.in(status, outcome.monitoring(), context);
        return outcome.objects().in(status, spec, context);
    }

    /** The whole status. {@code imported} is null if the spec has no import. */
    OmniSqlClusterStatus complete(@Nullable ImportStatus imported) {
        var backup = planned.cluster().getSpec().backup();
        var status = beforeImport();
        status = imported == null ? status : imported.in(status, context);
        status = backup == null ? status : BackupStatus.in(status, backup, planned.backups(), context);
        status = withOverload(withWarnings(withResources(status)));
        status = placement.in(status, planned.observation().view(), context);
        var refusal = outcome.refusal();
        status = refusal == null ? status : FailureStatus.in(status, context, refusal.reason(), refusal.message());
        return NameConflict.in(status, outcome.foreign(), context);
    }

    private OmniSqlClusterStatus withWarnings(OmniSqlClusterStatus status) {
        var observation = planned.observation();
        var warnings = observation.view().pods().stream()
                .collect(Collectors.toMap(
                        PodView::name,
                        pod -> observation.readinessOf(pod.ordinal()).warnings()));
        return WarningStatus.in(status, warnings, context);
    }

    private OmniSqlClusterStatus withOverload(OmniSqlClusterStatus status) {
        var observation = planned.observation();
        var nodes = observation.view().pods().stream()
                .collect(Collectors.toMap(PodView::name, pod -> observation.readinessOf(pod.ordinal())));
        return OverloadStatus.in(status, nodes, context);
    }

    private OmniSqlClusterStatus withResources(OmniSqlClusterStatus before) {
        var volumes = planned.observation().volumes();
        var status = SpecWarnings.in(before, planned.cluster().getSpec(), volumes, context)
                .withCondition(new VolumeStatus(volumes, context).condition(outcome.expansionRefusal()));
        return planned.observation().pods().stream()
                .flatMap(pod -> PodDiagnosis.memoryKill(pod, context.now()).stream())
                .findFirst()
                .map(kill -> ObstacleStatus.withMemoryKill(status, kill, context))
                .orElse(status);
    }

    /** Whether no step is due, and no leader lacks its primary. */
    boolean isSettled() {
        var members = ofMembers();
        return outcome.action() instanceof Action.Idle && withPrimary(members).equals(members);
    }

    private OmniSqlClusterStatus ofMembers() {
        return StatusPlan.of(planned.observation().view(), outcome.action(), context);
    }

    private OmniSqlClusterStatus withPrimary(OmniSqlClusterStatus status) {
        var observation = planned.observation();
        return PrimaryStatus.in(status, observation.view(), observation.readiness(), context);
    }

    private OmniSqlClusterStatus withRestore(OmniSqlClusterStatus status) {
        var cluster = planned.cluster();
        var observation = planned.observation();
        if (cluster.getSpec().fromBackup().isEmpty()) {
            return status;
        }
        int members = observation.initialMembers().orElse(StandbyPlan.initialMembers(cluster.getSpec()));
        return RestoreStatus.in(
                status, observation.readinessOf(0), NodeConfigMap.bootstrappedUid(cluster, members), context);
    }
}
