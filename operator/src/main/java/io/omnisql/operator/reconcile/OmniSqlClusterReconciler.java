package io.omnisql.operator.reconcile;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.javaoperatorsdk.operator.api.config.informer.InformerEventSourceConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.ErrorStatusUpdateControl;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.MaxReconciliationInterval;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.RetryInfo;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.event.source.informer.InformerEventSource;
import io.javaoperatorsdk.operator.processing.retry.GradualRetry;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.OmniSqlClusterSpec;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.api.OmniSqlClusterStatus.Connection;
import io.omnisql.operator.dependent.ClusterObjects;
import io.omnisql.operator.dependent.ConnectionSecret;
import io.omnisql.operator.dependent.DesiredState;
import io.omnisql.operator.dependent.MigrationNetworkPolicy;
import io.omnisql.operator.dependent.Names;
import io.omnisql.operator.dependent.NodeConfigMap;
import io.omnisql.operator.dependent.Ports;
import io.omnisql.operator.dependent.ReadWriteFallback;
import io.omnisql.operator.plan.Action;
import io.omnisql.operator.plan.BackupReport;
import io.omnisql.operator.plan.BackupStatus;
import io.omnisql.operator.plan.FailureStatus;
import io.omnisql.operator.plan.ImportStatus;
import io.omnisql.operator.plan.MigrationStatus;
import io.omnisql.operator.plan.MigrationView;
import io.omnisql.operator.plan.Monitoring;
import io.omnisql.operator.plan.MonitoringStatus;
import io.omnisql.operator.plan.NameConflict;
import io.omnisql.operator.plan.NextStep;
import io.omnisql.operator.plan.PrimaryStatus;
import io.omnisql.operator.plan.ReadersPlan;
import io.omnisql.operator.plan.ReadersStatus;
import io.omnisql.operator.plan.RestoreStatus;
import io.omnisql.operator.plan.RolesReport;
import io.omnisql.operator.plan.RolesStatus;
import io.omnisql.operator.plan.StatusContext;
import io.omnisql.operator.plan.StatusPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Reconciles a cluster: observes it, plans one action, applies the Kubernetes objects, executes the action and updates the status. */
@ControllerConfiguration(
        name = Names.OPERATOR,
        fieldManager = Names.OPERATOR,
        maxReconciliationInterval = @MaxReconciliationInterval(interval = 30, timeUnit = TimeUnit.SECONDS))
@GradualRetry(maxAttempts = Integer.MAX_VALUE, initialInterval = 2000, intervalMultiplier = 1.5, maxInterval = 30_000)
public class OmniSqlClusterReconciler implements Reconciler<OmniSqlCluster> {
    private static final Logger LOG = Logger.getLogger(OmniSqlClusterReconciler.class);

    /**
     * Delay until the next reconciliation while a change is in progress; {@link #LATER} applies otherwise. Polling is necessary,
     * because nodes do not notify the operator of a new leader.
     */
    static final Duration SOON = Duration.ofSeconds(2);

    static final Duration LATER = Duration.ofSeconds(10);

    /** Number of failures in a row that are not reported if the next attempt may succeed. */
    static final int PASSING_FAILURES = 2;

    private final ReconcilerParts parts;

    /** Creates a reconciler that uses these components. */
    public OmniSqlClusterReconciler(ReconcilerParts parts) {
        this.parts = parts;
    }

    @Override
    public UpdateControl<OmniSqlCluster> reconcile(OmniSqlCluster cached, Context<OmniSqlCluster> context)
            throws NodeRefusal {
        var live = LiveResource.of(cached, context);
        return live.isPresent() ? reconcileLive(live.get(), context) : UpdateControl.noUpdate();
    }

    private UpdateControl<OmniSqlCluster> reconcileLive(OmniSqlCluster cluster, Context<OmniSqlCluster> context)
            throws NodeRefusal {
        OutdatedDefinition.check(cluster.getSpec());
        parts.deletion().releaseFinalizer(cluster);
        var observation = parts.observer().observe(cluster, parts.actions().handOverRefusedAt(cluster));
        var fence = FenceObserver.observe(
                cluster, observation.pods(), context.getSecondaryResourcesAsStream(ConfigMap.class));
        var view = observation.view();
        var migration = parts.migration().observe(cluster, observation);
        var step = ReadersPlan.before(NextStep.of(view, fence, migration), view, observation.readers());
        var backups = parts.backups().observe(cluster, observation);
        Predicate<HasMetadata> stays =
                object -> stays(object, observation, step) || awaitsSecret(object, observation, backups);
        Outcome outcome;
        if (cluster.getSpec().paused()) {
            outcome = Outcome.unchanged(
                    step, "the cluster is paused", renewCertificates(cluster, observation, step, context));
        } else {
            var desired = desired(cluster, observation, step);
            var applied = parts.objects().apply(wantedObjects(desired, observation, migration), stays, context);
            outcome = executeStep(desired, observation, step, applied, context);
        }
        var statusContext = statusContext(cluster);
        var status = StatusPlan.of(view, outcome.action(), statusContext);
        var withPrimary = PrimaryStatus.in(status, view, observation.readiness(), statusContext);
        var withMigration = MigrationStatus.in(withPrimary, view, migration, statusContext);
        var withReaders = ReadersStatus.in(withMigration, view, observation.readers(), statusContext);
        var withRestore = withRestore(withReaders, cluster, observation, statusContext);
        var withObstacles = parts.obstacles().in(withRestore, cluster, observation);
        var withMonitoring = MonitoringStatus.in(withObstacles, outcome.monitoring(), statusContext);
        var withObjects = outcome.objects().in(withMonitoring, cluster.getSpec(), statusContext);
        var withImport = followImport(withObjects, cluster, () -> desired(cluster, observation, step), statusContext);
        var backup = cluster.getSpec().backup();
        var withBackups = backup == null ? withImport : BackupStatus.in(withImport, backup, backups, statusContext);
        return report(cluster, NameConflict.in(withBackups, outcome.foreign(), statusContext))
                .rescheduleAfter(outcome.action() instanceof Action.Idle && withPrimary.equals(status) ? LATER : SOON);
    }

    private static OmniSqlClusterStatus withRestore(
            OmniSqlClusterStatus status, OmniSqlCluster cluster, Observation observation, StatusContext context) {
        if (cluster.getSpec().fromBackup().isEmpty()) {
            return status;
        }
        int members = observation.initialMembers().orElse(cluster.getSpec().replicas());
        return RestoreStatus.in(
                status, observation.readinessOf(0), NodeConfigMap.bootstrappedUid(cluster, members), context);
    }

    /** Starts or removes the Job of an import if that is due. Returns the status with the import. */
    private OmniSqlClusterStatus followImport(
            OmniSqlClusterStatus status,
            OmniSqlCluster cluster,
            Supplier<DesiredState> desired,
            StatusContext context) {
        var wanted = cluster.getSpec().fromImport();
        if (wanted.isEmpty()) {
            context.previous()
                    .condition(Condition.IMPORTED)
                    .ifPresent(former -> parts.imports().remove(cluster));
            return status;
        }
        var state = context.previous().holds(Condition.IMPORTED)
                ? ImportStatus.DONE
                : parts.imports().follow(desired.get(), wanted.get(), status);
        return state.in(status, context);
    }

    /**
     * The result of one reconciliation.
     *
     * @param action the action that the status reports
     * @param foreign kinds and names of foreign objects that have names the cluster needs
     */
    private record Outcome(Action action, Monitoring monitoring, Reports objects, List<String> foreign) {
        static Outcome unchanged(Action action, String why, List<String> foreign) {
            var unknown = new RolesReport.Unknown(why);
            return new Outcome(action, new Monitoring.NotWanted(), new Reports(unknown, unknown, unknown), foreign);
        }
    }

    /** How the objects in PostgreSQL compare with the spec. */
    private record Reports(RolesReport roles, RolesReport schemas, RolesReport databases) {
        OmniSqlClusterStatus in(OmniSqlClusterStatus status, OmniSqlClusterSpec spec, StatusContext context) {
            int namedRoles = spec.roles().size() + (spec.superuser().enabled() ? 1 : 0);
            var withRoles = RolesStatus.ROLES.in(status, namedRoles, roles, context);
            var withSchemas = RolesStatus.SCHEMAS.in(withRoles, spec.schemas().size(), schemas, context);
            return RolesStatus.DATABASES.in(withSchemas, spec.databases().size(), databases, context);
        }
    }

    /** Each kind depends on the one before it. A leader that does not answer ends the comparison. */
    private Reports followDatabaseObjects(OmniSqlCluster cluster, Observation observation) {
        var roles = parts.roles().follow(cluster, observation);
        var schemas =
                roles instanceof RolesReport.Compared ? parts.databases().followSchemas(cluster, observation) : roles;
        var databases = schemas instanceof RolesReport.Compared
                ? parts.databases().followDatabases(cluster, observation)
                : schemas;
        return new Reports(roles, schemas, databases);
    }

    private static List<HasMetadata> wantedObjects(
            DesiredState desired, Observation observation, MigrationView migration) {
        var wanted = new ArrayList<>(ClusterObjects.of(desired));
        ReadWriteFallback.desired(desired, observation.followerAddresses()).ifPresent(wanted::add);
        if (!migration.oldPods(observation.view()).isEmpty()) {
            MigrationNetworkPolicy.desired(desired).ifPresent(wanted::add);
        }
        return wanted;
    }

    private Outcome executeStep(
            DesiredState desired,
            Observation observation,
            Action step,
            ObjectApplier.Applied applied,
            Context<OmniSqlCluster> context)
            throws NodeRefusal {
        var cluster = desired.cluster();
        if (applied.blocked()) { // New pods would use foreign objects, so nothing is changed.
            renewCertificates(cluster, observation, step, context);
            var wait = applied.foreign().isEmpty()
                    ? new Action.Await(Action.Subject.PODS, "Kubernetes still deletes a former cluster of this name")
                    : new Action.Await(Action.Subject.NAMES, NameConflict.message(applied.foreign()));
            return Outcome.unchanged(wait, wait.why(), applied.foreign());
        }
        parts.deletion().follow(cluster, context);
        parts.events().certificates(cluster, observation.certificates().step());
        var monitoring = parts.monitoring().apply(desired, context);
        parts.actions().execute(cluster, observation, step);
        publishEvents(cluster, observation, step);
        var objects = followDatabaseObjects(cluster, observation); // After the Secrets with passwords are stored.
        if (applied.foreign().isEmpty()) {
            parts.readerVolumes().follow(cluster, observation);
        }
        // The observation is older than this change, so the cluster may not be stable any more.
        var action = applied.changed() && step instanceof Action.Idle
                ? new Action.Await(Action.Subject.PODS, "objects were changed")
                : step;
        return new Outcome(action, monitoring, objects, applied.foreign());
    }

    /**
     * Renews certificates even if other changes are paused or blocked, because certificates expire anyway. No pod restarts for it.
     * Returns the foreign objects that have the names of the Secrets.
     */
    private List<String> renewCertificates(
            OmniSqlCluster cluster, Observation observation, Action action, Context<OmniSqlCluster> context) {
        var step = observation.certificates().step();
        if (!step.renews()) {
            return List.of();
        }
        var applied =
                parts.objects().apply(ClusterObjects.certificates(desired(cluster, observation, action)), context);
        if (!applied.blocked()) {
            parts.events().certificates(cluster, step);
        }
        return applied.foreign();
    }

    private DesiredState desired(OmniSqlCluster cluster, Observation observation, Action action) {
        boolean initialized =
                observation.view().initialized() || observation.view().voters().isPresent();
        int replicas = cluster.getSpec().replicas();
        return new DesiredState(
                cluster,
                parts.images(),
                pods(observation, action).orElse(0),
                claimSize(cluster, observation.podSet()),
                initialized ? observation.initialMembers().orElse(replicas) : replicas,
                initialized,
                observation.credentials(),
                readers(cluster, observation),
                parts.certificates().after(CertificateHolder.of(cluster), observation.certificates()),
                observation.view().leaderPod().orElse(null));
    }

    private static String claimSize(OmniSqlCluster cluster, @Nullable StatefulSet podSet) {
        return Observation.claimSize(podSet).orElse(cluster.getSpec().storage().size());
    }

    private static DesiredState.@Nullable Readers readers(OmniSqlCluster cluster, Observation observation) {
        return ReadersPlan.pods(observation.view(), observation.readers())
                .map(pods -> new DesiredState.Readers(
                        pods,
                        claimSize(cluster, observation.readerSet()),
                        observation.readers().ready() > 0))
                .orElse(null);
    }

    /** Wanted number of pods; empty if the StatefulSet must not exist yet. */
    private static Optional<Integer> pods(Observation observation, Action action) {
        return action instanceof Action.KeepPods keep
                ? Optional.of(keep.count())
                : Optional.ofNullable(observation.podSet())
                        .map(set -> set.getSpec().getReplicas());
    }

    /**
     * Whether the object must not be created or changed now. Pods cannot start without a certificate, so their template and settings
     * stay unchanged while none is available.
     */
    private static boolean stays(HasMetadata object, Observation observation, Action action) {
        boolean mayRun = !observation.view().certificates().lacking();
        var podSet = observation.view().podSet();
        boolean isReplaced = podSet != null && podSet.otherClass(); // Its volume claim template cannot be changed.
        boolean withPods = mayRun && !isReplaced && pods(observation, action).isPresent();
        return (!withPods && object instanceof StatefulSet) || (!mayRun && object instanceof ConfigMap);
    }

    /**
     * Whether the object is the members' StatefulSet, and its new pods would not start for lack of a Secret of the backups. A change of the
     * number of pods goes ahead, so that the cluster can still be stopped.
     */
    private static boolean awaitsSecret(HasMetadata object, Observation observation, BackupReport backups) {
        var existing = observation.podSet();
        return backups instanceof BackupReport.SecretUnusable
                && existing != null
                && object instanceof StatefulSet wanted
                && !ClusterObjects.isForReaders(wanted)
                && Objects.equals(
                        wanted.getSpec().getReplicas(), existing.getSpec().getReplicas());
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

    /**
     * Updates the status only if it changed. The patch contains the whole status, because server-side apply removes the fields that are
     * missing in it.
     */
    private UpdateControl<OmniSqlCluster> report(OmniSqlCluster cluster, OmniSqlClusterStatus status) {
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

    @Override
    public ErrorStatusUpdateControl<OmniSqlCluster> updateErrorStatus(
            OmniSqlCluster cached, Context<OmniSqlCluster> context, Exception failure) {
        return LiveResource.of(cached, context)
                .map(live -> reportFailure(live, context, failure))
                .orElseGet(ErrorStatusUpdateControl::noStatusUpdate);
    }

    private ErrorStatusUpdateControl<OmniSqlCluster> reportFailure(
            OmniSqlCluster cluster, Context<OmniSqlCluster> context, Exception failure) {
        var report = FailureReport.of(failure);
        int attempt = context.getRetryInfo().map(RetryInfo::getAttemptCount).orElse(0);
        var status = spent(
                FailureStatus.of(statusContext(cluster), report.reason(), report.message()), failure, report.message());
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

    @Override
    public List<EventSource<?, OmniSqlCluster>> prepareEventSources(EventSourceContext<OmniSqlCluster> context) {
        return Stream.concat(ObjectApplier.KINDS.stream(), Stream.of(Pod.class, PersistentVolumeClaim.class))
                .<EventSource<?, OmniSqlCluster>>map(kind -> informer(kind, context))
                .toList();
    }

    private static <T extends HasMetadata> InformerEventSource<T, OmniSqlCluster> informer(
            Class<T> kind, EventSourceContext<OmniSqlCluster> context) {
        var settings = InformerEventSourceConfiguration.from(kind, OmniSqlCluster.class)
                .withName(kind.getSimpleName())
                .withLabelSelector(Names.MANAGED_BY + "=" + Names.OPERATOR)
                .withSecondaryToPrimaryMapper(OmniSqlClusterReconciler::clusterOf)
                .withNamespacesInheritedFromController()
                .build();
        return new InformerEventSource<>(settings, context);
    }

    /**
     * Finds the cluster by label, because Secrets that are kept with the volumes have no owner. A foreign object may have only the
     * label of the operator.
     */
    static Set<ResourceID> clusterOf(HasMetadata object) {
        String cluster = object.getMetadata().getLabels().get(Names.INSTANCE);
        return cluster == null
                ? Set.of()
                : Set.of(new ResourceID(cluster, object.getMetadata().getNamespace()));
    }
}
