package io.omnisql.operator.reconcile;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.RetryInfo;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.dependent.ClusterObjects;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.monitoring.MonitoringObjects;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.status.Monitoring;
import io.omnisql.operator.plan.status.NameConflict;
import io.omnisql.operator.plan.status.RolesReport;
import io.omnisql.operator.reconcile.StepOutcome.Reports;
import io.omnisql.operator.reconcile.admin.NodeAdminClient;
import io.omnisql.operator.reconcile.admin.NodeRefusal;
import io.omnisql.operator.reconcile.admin.RecoveryRefusal;
import io.omnisql.operator.reconcile.execute.ActionExecutor;
import io.omnisql.operator.reconcile.execute.DatabaseObjects;
import io.omnisql.operator.reconcile.execute.DatabaseRoles;
import io.omnisql.operator.reconcile.execute.DeletionPolicy;
import io.omnisql.operator.reconcile.execute.VolumeResizer;
import io.omnisql.operator.reconcile.kubernetes.FailureReport;
import io.omnisql.operator.reconcile.kubernetes.MonitoringApplier;
import io.omnisql.operator.reconcile.kubernetes.ObjectApplier;
import io.omnisql.operator.reconcile.kubernetes.Refusals;
import io.omnisql.operator.reconcile.observe.Observation;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Makes the changes of one reconciliation: to Kubernetes objects, to the members, and to the objects in PostgreSQL. */
final class StepExecutor {
    private static final Logger LOG = Logger.getLogger(OmniSqlClusterReconciler.class);

    private final ReconcilerParts parts;
    private final DeletionPolicy deletion;
    private final MonitoringApplier monitoring;
    private final ActionExecutor actions;
    private final DatabaseRoles roles;
    private final DatabaseObjects databases;
    private final VolumeResizer volumes;

    StepExecutor(KubernetesClient client, NodeAdminClient admin, ReconcilerParts parts) {
        this.parts = parts;
        this.deletion = new DeletionPolicy(client);
        this.monitoring = new MonitoringApplier(client, parts.clock());
        this.actions = new ActionExecutor(client, admin, parts.clock());
        this.roles = new DatabaseRoles(client, admin);
        this.databases = new DatabaseObjects(admin);
        this.volumes = new VolumeResizer(client, parts.events());
    }

    void releaseFinalizer(OmniSqlCluster cluster) {
        deletion.releaseFinalizer(cluster);
    }

    /** When a transfer of leadership in this cluster last failed; null if none did. */
    @Nullable
    Instant handOverRefusedAt(OmniSqlCluster cluster) {
        return actions.handOverRefusedAt(cluster);
    }

    /** In a paused cluster it only renews certificates. */
    StepOutcome carryOut(Reconciliation planned, Context<OmniSqlCluster> context) throws NodeRefusal {
        var refusals = new Refusals();
        if (planned.cluster().getSpec().paused()) {
            var foreign = renewCertificates(planned, context, refusals);
            return StepOutcome.unchanged(planned.step(), "the cluster is paused", foreign, refusals);
        }
        var desired = planned.desired(parts);
        var applied = parts.objects().apply(planned.wantedObjects(desired), planned::stays, context, refusals);
        if (applied.blocked()) { // New pods would use foreign objects, so nothing is changed.
            renewCertificates(planned, context, refusals);
            var wait = applied.foreign().isEmpty()
                    ? new Action.Await(Action.Subject.PODS, "Kubernetes still deletes a former cluster of this name")
                    : new Action.Await(Action.Subject.NAMES, NameConflict.message(applied.foreign()));
            return StepOutcome.unchanged(wait, wait.why(), applied.foreign(), refusals);
        }
        return execute(
                planned, applied, monitoring.apply(MonitoringObjects.wanted(desired), context), context, refusals);
    }

    private StepOutcome execute(
            Reconciliation planned,
            ObjectApplier.Applied applied,
            Monitoring monitored,
            Context<OmniSqlCluster> context,
            Refusals refusals)
            throws NodeRefusal {
        var cluster = planned.cluster();
        var names = Names.of(cluster);
        var observation = planned.observation();
        var notExpanded = volumes.resize(cluster, observation.volumes());

        refusals.attempt(() -> deletion.follow(cluster, context));
        parts.objects().applyClaimMetadata(cluster, context, refusals);
        if (!applied.misses(Secret.class, names.certificate())) {
            parts.events().certificates(cluster, observation.certificates().step());
        }
        var step = planned.stepAfter(applied);
        refusals.addAll(act(planned, step, context).stream().toList());
        refusals.addAll(notExpanded);
        refusals.addAll(planned.parameters().refusals());
        var objects = applied.misses(
                        Secret.class, names.connection()) // A generated password must be stored before it is set.
                ? Reports.unknown("Kubernetes refuses the Secret " + names.connection())
                : followDatabaseObjects(cluster, observation);
        if (applied.foreign().isEmpty()
                && applied.canRecreate(names.readers())
                && !observation.view().certificates().lacking()) {
            refusals.attempt(() -> volumes.renewReaders(observation));
        }
        // The observation is older than this change, so the cluster may not be stable any more.
        var action = applied.changed() && step instanceof Action.Idle
                ? new Action.Await(Action.Subject.PODS, "objects were changed")
                : step;
        return new StepOutcome(
                action,
                monitored,
                planned.gatewaysAfter(applied),
                objects,
                applied.foreign(),
                refusals.summary().orElse(null),
                notExpanded.isEmpty() ? null : notExpanded.getFirst().message());
    }

    /** Executes the step, and returns its refusal. The first refusals of a node are thrown, so that they are retried without a report. */
    private Optional<FailureReport> act(Reconciliation planned, Action step, Context<OmniSqlCluster> context)
            throws NodeRefusal {
        var cluster = planned.cluster();
        try {
            actions.execute(cluster, planned.observation(), step);
        } catch (KubernetesClientException failure) {
            return Optional.of(FailureReport.lasting(failure));
        } catch (NodeRefusal refusal) {
            boolean isReported =
                    cluster.getStatus() != null && !cluster.getStatus().holds(Condition.RECONCILED);
            int attempt = context.getRetryInfo().map(RetryInfo::getAttemptCount).orElse(0);
            if (refusal instanceof RecoveryRefusal
                    || (!isReported && attempt < OmniSqlClusterReconciler.PASSING_FAILURES)) {
                throw refusal;
            }
            return Optional.of(FailureReport.of(refusal));
        }
        publishEvents(cluster, planned.observation(), step);
        return Optional.empty();
    }

    /**
     * Renews certificates even if other changes are paused or blocked, because certificates expire anyway. No pod restarts for it.
     * Returns the foreign objects that have the names of the Secrets.
     */
    private List<String> renewCertificates(Reconciliation planned, Context<OmniSqlCluster> context, Refusals refusals) {
        var step = planned.observation().certificates().step();
        if (!step.renews()) {
            return List.of();
        }
        var applied = parts.objects().apply(ClusterObjects.certificates(planned.desired(parts)), context, refusals);
        if (!applied.blocked() && applied.missed().isEmpty()) {
            parts.events().certificates(planned.cluster(), step);
        }
        return applied.foreign();
    }

    /** Each kind depends on the one before it. A leader that does not answer ends the comparison. */
    private Reports followDatabaseObjects(OmniSqlCluster cluster, Observation observation) {
        var ofRoles = roles.follow(cluster, observation);
        var ofSchemas =
                ofRoles instanceof RolesReport.Compared ? databases.followSchemas(cluster, observation) : ofRoles;
        var ofDatabases =
                ofSchemas instanceof RolesReport.Compared ? databases.followDatabases(cluster, observation) : ofSchemas;
        return new Reports(ofRoles, ofSchemas, ofDatabases);
    }

    private void publishEvents(OmniSqlCluster cluster, Observation observation, Action action) {
        boolean repeated = action instanceof Action.KeepPods keep
                && observation.podSet() != null
                && Objects.equals(observation.podSet().getSpec().getReplicas(), keep.count());
        if (action instanceof Action.Idle || action instanceof Action.Await || repeated) {
            return;
        }
        LOG.infof(
                "Step done: namespace=%s cluster=%s step=%s why=%s",
                cluster.getMetadata().getNamespace(),
                cluster.getMetadata().getName(),
                action.getClass().getSimpleName(),
                action.why());
        parts.events().normal(cluster, action.getClass().getSimpleName(), action.why());
    }
}
