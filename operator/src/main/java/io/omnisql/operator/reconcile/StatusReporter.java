package io.omnisql.operator.reconcile;

import static io.omnisql.operator.reconcile.OmniSqlClusterReconciler.LATER;
import static io.omnisql.operator.reconcile.OmniSqlClusterReconciler.PASSING_FAILURES;
import static io.omnisql.operator.reconcile.OmniSqlClusterReconciler.SOON;

import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ErrorStatusUpdateControl;
import io.javaoperatorsdk.operator.api.reconciler.RetryInfo;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.api.OmniSqlClusterStatus.Connection;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.desired.Ports;
import io.omnisql.operator.dependent.secret.ConnectionSecret;
import io.omnisql.operator.plan.backup.RestoreStatus;
import io.omnisql.operator.plan.model.StatusContext;
import io.omnisql.operator.plan.status.FailureStatus;
import io.omnisql.operator.plan.status.ImportStatus;
import io.omnisql.operator.reconcile.admin.RecoveryRefusal;
import io.omnisql.operator.reconcile.execute.ImportRunner;
import io.omnisql.operator.reconcile.kubernetes.FailureReport;
import io.omnisql.operator.reconcile.kubernetes.RetainedVolumes;
import io.omnisql.operator.reconcile.kubernetes.StatusChange;
import io.omnisql.operator.reconcile.observe.ObstacleObserver;
import io.omnisql.operator.reconcile.observe.PlacementObserver;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reports the result of a reconciliation in the cluster's status and in events. */
final class StatusReporter {
    private final ReconcilerParts parts;
    private final ObstacleObserver obstacles;
    private final ImportRunner imports;

    StatusReporter(KubernetesClient client, ReconcilerParts parts) {
        this.parts = parts;
        this.obstacles = new ObstacleObserver(client, parts.clock());
        this.imports = new ImportRunner(client, parts.clock());
    }

    /** Returns the new status, and when to reconcile again. */
    UpdateControl<OmniSqlCluster> report(Reconciliation planned, StepOutcome outcome, Context<OmniSqlCluster> context) {
        var cluster = planned.cluster();
        var stages = new StatusStages(
                planned,
                outcome,
                obstacles.observe(cluster, planned.observation()),
                PlacementObserver.observe(context),
                statusContext(cluster));
        return update(cluster, stages.complete(followImport(planned, stages)))
                .rescheduleAfter(stages.isSettled() ? LATER : SOON);
    }

    /** Starts or removes the Job of an import if that is due, which depends on the new status. Null if the spec has no import. */
    private @Nullable ImportStatus followImport(Reconciliation planned, StatusStages stages) {
        var previous = stages.context().previous();
        var wanted = planned.cluster().getSpec().fromImport();
        if (wanted.isEmpty()) {
            previous.condition(Condition.IMPORTED).ifPresent(former -> imports.remove(planned.cluster()));
            return null;
        }
        return previous.holds(Condition.IMPORTED)
                ? ImportStatus.DONE
                : imports.follow(planned.desired(parts), wanted.get(), stages.beforeImport());
    }

    /**
     * Updates the status only if it changed. The patch contains the whole status, because server-side apply removes the fields that are
     * missing in it.
     */
    private UpdateControl<OmniSqlCluster> update(OmniSqlCluster cluster, OmniSqlClusterStatus status) {
        var before = status(cluster);
        if (status.equals(before)) {
            return UpdateControl.noUpdate();
        }
        parts.events().transitions(cluster, new StatusChange(before, status));
        return UpdateControl.patchStatus(fresh(cluster, status));
    }

    private static OmniSqlCluster fresh(OmniSqlCluster cluster, OmniSqlClusterStatus status) {
        var fresh = new OmniSqlCluster();
        fresh.setMetadata(new ObjectMetaBuilder()
                .withName(cluster.getMetadata().getName())
                .withNamespace(cluster.getMetadata().getNamespace())
                .build());
        fresh.setStatus(status);
        return fresh;
    }

    private StatusContext statusContext(OmniSqlCluster cluster) {
        var names = Names.of(cluster);
        return new StatusContext(
                Objects.requireNonNullElse(cluster.getMetadata().getGeneration(), 0L),
                names.selectorText(),
                new Connection(names.host(names.cluster()), Ports.SQL, ConnectionSecret.DATABASE, names.connection()),
                status(cluster),
                parts.clock().instant());
    }

    private static OmniSqlClusterStatus status(OmniSqlCluster cluster) {
        return Objects.requireNonNullElseGet(cluster.getStatus(), OmniSqlClusterStatus::empty);
    }

    ErrorStatusUpdateControl<OmniSqlCluster> reportFailure(
            OmniSqlCluster cluster, Context<OmniSqlCluster> context, Exception failure) {
        var report = FailureReport.of(failure);
        int attempt = context.getRetryInfo().map(RetryInfo::getAttemptCount).orElse(0);
        var status = spent(
                FailureStatus.of(statusContext(cluster), report.reason(), report.message()), failure, report.message());
        if (failure instanceof RetainedVolumes) {
            status = RestoreStatus.refused(status, report.reason(), report.message(), statusContext(cluster));
        }
        if ((report.passing() && attempt < PASSING_FAILURES) || status.equals(status(cluster))) {
            return ErrorStatusUpdateControl.noStatusUpdate();
        }
        parts.events().warning(cluster, report.reason(), report.message());
        return ErrorStatusUpdateControl.patchStatus(fresh(cluster, status));
    }

    private static OmniSqlClusterStatus spent(OmniSqlClusterStatus status, Exception failure, String message) {
        var recovery = status.recovery();
        return failure instanceof RecoveryRefusal && recovery != null
                ? status.withRecovery(recovery.refused(message))
                : status;
    }
}
