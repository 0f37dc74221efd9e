package io.omnisql.operator.reconcile;

import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.retry.GradualRetry;
import io.omnisql.operator.api.OmniSqlBackup;
import io.omnisql.operator.api.OmniSqlBackupStatus;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.plan.backup.BackupJob;
import io.omnisql.operator.reconcile.admin.NodeAdminClient;
import io.omnisql.operator.reconcile.admin.NodeRefusal;
import io.omnisql.operator.reconcile.kubernetes.LiveResource;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Asks the leader for the base backup of an {@code OmniSqlBackup}, and follows it. The leader takes at most one backup for each name, so
 * the request can be repeated.
 */
@ControllerConfiguration(name = "omnisql-backups", fieldManager = Names.OPERATOR)
@GradualRetry(maxAttempts = Integer.MAX_VALUE, initialInterval = 2000, intervalMultiplier = 1.5, maxInterval = 30_000)
public class OmniSqlBackupReconciler implements Reconciler<OmniSqlBackup> {
    private static final Duration POLL = Duration.ofSeconds(3);
    private static final Duration PENDING_MAX = Duration.ofHours(1);
    private static final int ATTEMPTS_MAX = 5;

    private final ReconcilerParts parts;
    private final NodeAdminClient admin;

    /** Creates a reconciler that uses these components. */
    public OmniSqlBackupReconciler(ReconcilerParts parts, NodeAdminClient admin) {
        this.parts = parts;
        this.admin = admin;
    }

    @Override
    public UpdateControl<OmniSqlBackup> reconcile(OmniSqlBackup cached, Context<OmniSqlBackup> context) {
        return LiveResource.of(cached, context)
                .map(live -> reconcileLive(live, context))
                .orElseGet(UpdateControl::noUpdate);
    }

    private UpdateControl<OmniSqlBackup> reconcileLive(OmniSqlBackup backup, Context<OmniSqlBackup> context) {
        var before = Objects.requireNonNullElseGet(backup.getStatus(), OmniSqlBackupStatus::initial);
        if (before.hasEnded()) {
            return UpdateControl.noUpdate();
        }
        var cluster = context.getClient()
                .resources(OmniSqlCluster.class)
                .inNamespace(backup.getMetadata().getNamespace())
                .withName(backup.getSpec().clusterName())
                .get();
        var status = withDeadline(backup, next(backup, before, cluster));
        if (status.phase() == OmniSqlBackupStatus.Phase.Completed) {
            parts.events().normal(backup, "BackupCompleted", status.message());
        } else if (status.phase() == OmniSqlBackupStatus.Phase.Failed) {
            parts.events().warning(backup, "BackupFailed", status.message());
        }
        var control = status.equals(before)
                ? UpdateControl.<OmniSqlBackup>noUpdate()
                : UpdateControl.patchStatus(fresh(backup, status));
        return status.hasEnded() ? control : control.rescheduleAfter(POLL);
    }

    private OmniSqlBackupStatus next(
            OmniSqlBackup backup, OmniSqlBackupStatus before, @Nullable OmniSqlCluster cluster) {
        String name = backup.getSpec().clusterName();
        if (cluster == null
                || cluster.getSpec().backup() == null
                || cluster.getSpec().hibernate()) {
            String why = cluster == null
                    ? "does not exist"
                    : cluster.getSpec().hibernate() ? "hibernates" : "has no spec.backup";
            // A new request waits, because a tool may apply it before its cluster.
            var phase =
                    before.backupId() == null ? OmniSqlBackupStatus.Phase.Pending : OmniSqlBackupStatus.Phase.Failed;
            return before.with(phase, "the cluster %s %s".formatted(name, why));
        }
        var observation = parts.observer().observe(cluster, null);
        var leader = observation.leader();
        if (leader.isEmpty()) {
            return before.with(before.phase(), "the cluster %s has no leader".formatted(name));
        }
        try {
            String id = before.backupId();
            var job = id == null ? Optional.<BackupJob>empty() : admin.backup(leader.get(), id);
            if (job.isEmpty() && before.attempts() >= ATTEMPTS_MAX) {
                return before.with(
                        OmniSqlBackupStatus.Phase.Failed,
                        "a change of the leader has ended the backup %d times".formatted(ATTEMPTS_MAX));
            }
            var current = job.isPresent()
                    ? job.get()
                    : admin.startBackup(leader.get(), backup.getMetadata().getName());
            return current.after(before, observation.view().clusterUid().orElse(null));
        } catch (NodeRefusal refusal) {
            return before.with(before.phase(), String.valueOf(refusal.getMessage()));
        }
    }

    private OmniSqlBackupStatus withDeadline(OmniSqlBackup backup, OmniSqlBackupStatus status) {
        var deadline =
                Instant.parse(backup.getMetadata().getCreationTimestamp()).plus(PENDING_MAX);
        return status.phase() == OmniSqlBackupStatus.Phase.Pending
                        && parts.clock().instant().isAfter(deadline)
                ? status.with(
                        OmniSqlBackupStatus.Phase.Failed,
                        "the backup could not begin within an hour: " + status.message())
                : status;
    }

    private static OmniSqlBackup fresh(OmniSqlBackup backup, OmniSqlBackupStatus status) {
        var fresh = new OmniSqlBackup();
        fresh.setMetadata(new ObjectMetaBuilder()
                .withName(backup.getMetadata().getName())
                .withNamespace(backup.getMetadata().getNamespace())
                .build());
        fresh.setStatus(status);
        return fresh;
    }
}
