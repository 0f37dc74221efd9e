package io.omnisql.operator.reconcile;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.omnisql.operator.api.BootstrapSpec;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.dependent.desired.DesiredState.ReleaseImages;
import io.omnisql.operator.plan.NextStep;
import io.omnisql.operator.plan.backup.StandbyPlan;
import io.omnisql.operator.plan.readers.ReadersPlan;
import io.omnisql.operator.plan.upgrade.UpgradePlan;
import io.omnisql.operator.reconcile.admin.NodeAdminClient;
import io.omnisql.operator.reconcile.kubernetes.RetainedVolumes;
import io.omnisql.operator.reconcile.observe.BackupObserver;
import io.omnisql.operator.reconcile.observe.ClusterObserver;
import io.omnisql.operator.reconcile.observe.FenceObserver;
import io.omnisql.operator.reconcile.observe.GatewayObserver;
import io.omnisql.operator.reconcile.observe.MigrationObserver;
import io.omnisql.operator.reconcile.observe.ParameterCheck;
import io.omnisql.operator.reconcile.observe.UpgradeObserver;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Observes a cluster and plans its next step. */
final class StepPlanner {
    private final ClusterObserver observer;
    private final MigrationObserver migrations;
    private final BackupObserver backups;
    private final UpgradeObserver upgrades;
    private final GatewayObserver gateways;
    private final NodeAdminClient admin;

    StepPlanner(KubernetesClient client, NodeAdminClient admin, ClusterObserver observer, ReleaseImages images) {
        this.upgrades = new UpgradeObserver(client, admin, images);
        this.gateways = new GatewayObserver(client, images);
        this.observer = observer;
        this.admin = admin;
        this.migrations = new MigrationObserver(admin);
        this.backups = new BackupObserver(client, admin);
    }

    Reconciliation plan(OmniSqlCluster cluster, @Nullable Instant handOverRefusedAt, Context<OmniSqlCluster> context) {
        var observation = observer.observe(cluster, handOverRefusedAt);
        RetainedVolumes.check(cluster, observation.view());
        var fence = FenceObserver.observe(
                cluster, observation.pods(), context.getSecondaryResourcesAsStream(ConfigMap.class));
        var view = observation.view();
        var migration = migrations.observe(cluster, observation);
        var step = ReadersPlan.before(NextStep.of(view, fence, migration), view, observation.readers());
        var standby = BootstrapSpec.Standby.of(cluster.getSpec());
        if (standby.isPresent()) {
            step = StandbyPlan.before(step, view, standby.get(), observation.readinessOf(0));
        }
        var upgrade = upgrades.observe(cluster, observation);
        var parameters = ParameterCheck.of(
                cluster, observation, upgrade, context.getSecondaryResourcesAsStream(ConfigMap.class), admin);
        return new Reconciliation(
                cluster,
                observation,
                migration,
                backups.observe(cluster, observation),
                parameters,
                upgrade,
                gateways.observe(cluster, context.getSecondaryResourcesAsStream(Pod.class)),
                UpgradePlan.before(parameters.before(step), upgrade, observation.readers()));
    }
}
