package io.omnisql.operator.reconcile;

import static io.omnisql.operator.reconcile.OmniSqlClusterReconciler.LATER;
import static io.omnisql.operator.reconcile.OmniSqlClusterReconciler.PASSING_FAILURES;
import static io.omnisql.operator.reconcile.OmniSqlClusterReconciler.SOON;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.javaoperatorsdk.operator.api.config.informer.InformerEventSourceConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.ErrorStatusUpdateControl;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.MaxReconciliationInterval;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.RetryInfo;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.event.source.informer.InformerEventSource;
import io.javaoperatorsdk.operator.processing.retry.GradualRetry;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.GroupStage;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.OmniSqlClusterStatus.Connection;
import io.omnisql.operator.api.OmniSqlShardedDatabase;
import io.omnisql.operator.api.OmniSqlShardedDatabaseStatus;
import io.omnisql.operator.dependent.desired.DesiredRouters;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.desired.Ports;
import io.omnisql.operator.dependent.desired.ShardedNames;
import io.omnisql.operator.dependent.monitoring.MonitoringObjects;
import io.omnisql.operator.dependent.secret.ConnectionSecret;
import io.omnisql.operator.dependent.sharding.AdoptedCluster;
import io.omnisql.operator.dependent.sharding.GroupCluster;
import io.omnisql.operator.dependent.sharding.RouterObjects;
import io.omnisql.operator.plan.sharding.GroupPlan;
import io.omnisql.operator.plan.sharding.RestorePlan;
import io.omnisql.operator.plan.sharding.ShardingStatus;
import io.omnisql.operator.plan.sharding.ShardingView;
import io.omnisql.operator.plan.status.NameConflict;
import io.omnisql.operator.reconcile.certificate.CertificateHolder;
import io.omnisql.operator.reconcile.certificate.CertificateObservation;
import io.omnisql.operator.reconcile.kubernetes.FailureReport;
import io.omnisql.operator.reconcile.kubernetes.LiveResource;
import io.omnisql.operator.reconcile.kubernetes.OutdatedDefinition;
import io.omnisql.operator.reconcile.kubernetes.Refusals;
import io.omnisql.operator.reconcile.sharding.GroupClusters;
import io.omnisql.operator.reconcile.sharding.GroupClusters.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles a sharded database: keeps a cluster for each group, and tells the routers which groups to add and to empty. The routers move
 * the rows, and {@link OmniSqlClusterReconciler} runs the clusters.
 */
@ControllerConfiguration(
        name = "omnisql-sharded-databases",
        fieldManager = Names.OPERATOR,
        maxReconciliationInterval = @MaxReconciliationInterval(interval = 30, timeUnit = TimeUnit.SECONDS))
@GradualRetry(maxAttempts = Integer.MAX_VALUE, initialInterval = 2000, intervalMultiplier = 1.5, maxInterval = 30_000)
public class OmniSqlShardedDatabaseReconciler implements Reconciler<OmniSqlShardedDatabase> {
    /** Unlike a cluster, the database does not continue on them: some groups could have the restore point, and others later data. */
    private static final String VOLUMES_EXIST =
            "a restore needs new volumes. Restore under another name, delete these claims, or remove spec.bootstrap to continue on them: ";

    private final ReconcilerParts parts;
    private final ShardingParts sharding;

    /** Creates a reconciler that uses these components. */
    public OmniSqlShardedDatabaseReconciler(ReconcilerParts parts, ShardingParts sharding) {
        this.parts = parts;
        this.sharding = sharding;
    }

    @Override
    public UpdateControl<OmniSqlShardedDatabase> reconcile(
            OmniSqlShardedDatabase cached, Context<OmniSqlShardedDatabase> context) {
        return LiveResource.of(cached, context)
                .map(live -> reconcileLive(live, context))
                .orElseGet(UpdateControl::noUpdate);
    }

    private UpdateControl<OmniSqlShardedDatabase> reconcileLive(
            OmniSqlShardedDatabase database, Context<OmniSqlShardedDatabase> context) {
        OutdatedDefinition.check(database);
        var clusters = sharding.groups.of(database);
        String firstGroup = database.getSpec().firstGroup();
        if (firstGroup == null) {
            return reconcileGroups(database, clusters, sharding.credentials.credentialsFor(database), context);
        }
        var obstacle = AdoptedCluster.obstacle(clusters.get(1), database);
        return Optional.ofNullable(clusters.get(1))
                .filter(_ -> obstacle.isEmpty())
                .flatMap(first -> sharding.credentials.credentialsFor(database, first))
                .map(credentials -> reconcileGroups(database, clusters, credentials, context))
                .orElseGet(() -> report(
                        database,
                        status(database)
                                .failed(
                                        "FirstGroupRefused",
                                        "OmniSqlCluster " + firstGroup + " "
                                                + obstacle.orElse("has no password yet"))));
    }

    private UpdateControl<OmniSqlShardedDatabase> reconcileGroups(
            OmniSqlShardedDatabase database,
            Map<Integer, OmniSqlCluster> clusters,
            DesiredRouters.Credentials credentials,
            Context<OmniSqlShardedDatabase> context) {
        var view = view(database, clusters, credentials);
        var left = database.getSpec().bootstrap() != null && RestorePlan.restoresNewGroups(view)
                ? sharding.groups.leftClaims(database, clusters.keySet())
                : List.<String>of();
        return left.isEmpty()
                ? reconcileObjects(database, clusters, credentials, view, context)
                : report(database, status(database).failed("VolumesExist", VOLUMES_EXIST + String.join(", ", left)));
    }

    private UpdateControl<OmniSqlShardedDatabase> reconcileObjects(
            OmniSqlShardedDatabase database,
            Map<Integer, OmniSqlCluster> clusters,
            DesiredRouters.Credentials credentials,
            ShardingView view,
            Context<OmniSqlShardedDatabase> context) {
        var certificates = sharding.certificates.observe(CertificateHolder.of(database));
        var desired = desired(database, view, credentials, certificates);
        var refusals = new Refusals();
        var applied = parts.objects().apply(RouterObjects.of(desired), object -> false, context, refusals);
        if (applied.blocked()) {
            return report(database, blocked(database, applied.foreign()));
        }
        List<Result> results = new ArrayList<>();
        if (!applied.misses(Secret.class)
                && !applied.misses(ConfigMap.class)) { // The groups depend on what these contain.
            parts.events().certificates(database, certificates.step());
            GroupPlan.next(view)
                    .forEach((number, stage) ->
                            refusals.attempt(() -> results.add(follow(desired, number, stage, clusters.get(number)))));
        }
        refusals.addAll(clusters.values().stream()
                .flatMap(group -> FailureReport.refusalIn(group).stream())
                .toList());
        var taken = results.stream()
                .flatMap(result -> result instanceof Result.Taken(String object) ? Stream.of(object) : Stream.empty())
                .toList();
        if (!taken.isEmpty()) {
            return report(database, blocked(database, taken));
        }
        var names = Names.of(database);
        var connection =
                new Connection(names.host(names.cluster()), Ports.SQL, ConnectionSecret.DATABASE, names.connection());
        boolean changed = applied.changed() || results.contains(new Result.Changing());
        var monitoring = sharding.monitoring.apply(MonitoringObjects.wanted(desired), context);
        var observed = status(database).of(view, certificates.status(), monitoring, connection, changed);
        return report(
                database,
                refusals.summary()
                        .map(refusal -> status(database).refused(observed, refusal.reason(), refusal.message()))
                        .orElse(observed));
    }

    private ShardingView view(
            OmniSqlShardedDatabase database,
            Map<Integer, OmniSqlCluster> clusters,
            DesiredRouters.Credentials credentials) {
        var groups = new TreeMap<Integer, ShardingView.Group>();
        clusters.forEach((number, cluster) -> groups.put(number, GroupClusters.view(cluster)));
        var routers = sharding.routers.deployment(database);
        return new ShardingView(
                database.getSpec().groups(),
                groups,
                routers.orElse(null),
                routers.isPresent() ? sharding.routers.reports(database, credentials) : List.of());
    }

    private DesiredRouters desired(
            OmniSqlShardedDatabase database,
            ShardingView view,
            DesiredRouters.Credentials credentials,
            CertificateObservation certificates) {
        var offered = GroupPlan.offered(view);
        return new DesiredRouters(
                database,
                parts.images(),
                credentials,
                parts.certificates().after(CertificateHolder.of(database), certificates),
                new DesiredRouters.Groups(
                        offered,
                        GroupPlan.retired(view),
                        sharding.groups.authorities(database, offered),
                        RestorePlan.restoresNewGroups(view)),
                GroupPlan.hasRouters(view));
    }

    private Result follow(DesiredRouters desired, int number, GroupStage stage, @Nullable OmniSqlCluster existing) {
        var result = number == 1 && desired.database().getSpec().firstGroup() != null
                ? sharding.groups.adopt(desired, stage, Objects.requireNonNull(existing))
                : sharding.groups.follow(desired, number, stage, existing);
        if (result instanceof Result.Changing
                && existing != null
                && !existing.isMarkedForDeletion()
                && GroupCluster.stageOf(existing) != stage) {
            parts.events()
                    .normal(
                            desired.database(),
                            "Group" + stage,
                            "group %d is in the stage %s".formatted(number, stage));
        }
        return result;
    }

    private OmniSqlShardedDatabaseStatus blocked(OmniSqlShardedDatabase database, List<String> foreign) {
        return foreign.isEmpty()
                ? status(database).failed("FormerDatabase", "Kubernetes still deletes a former database of this name")
                : status(database).failed(NameConflict.REASON, NameConflict.message(foreign));
    }

    private ShardingStatus status(OmniSqlShardedDatabase database) {
        return new ShardingStatus(
                database.getSpec(),
                database.getMetadata().getGeneration(),
                Objects.requireNonNullElseGet(database.getStatus(), OmniSqlShardedDatabaseStatus::empty),
                parts.clock().instant());
    }

    private UpdateControl<OmniSqlShardedDatabase> report(
            OmniSqlShardedDatabase database, OmniSqlShardedDatabaseStatus status) {
        var control = status.equals(database.getStatus())
                ? UpdateControl.<OmniSqlShardedDatabase>noUpdate()
                : UpdateControl.patchStatus(announced(database, status));
        return control.rescheduleAfter(status.holds(Condition.READY) ? LATER : SOON);
    }

    /** The patch for a changed status. It also publishes a failure as an event. */
    private OmniSqlShardedDatabase announced(OmniSqlShardedDatabase database, OmniSqlShardedDatabaseStatus status) {
        status.condition(Condition.RECONCILED)
                .filter(condition -> condition.status().equals(Condition.FALSE))
                .ifPresent(condition -> parts.events().warning(database, condition.reason(), condition.message()));
        var fresh = new OmniSqlShardedDatabase();
        fresh.setMetadata(new ObjectMetaBuilder()
                .withName(database.getMetadata().getName())
                .withNamespace(database.getMetadata().getNamespace())
                .build());
        fresh.setStatus(status);
        return fresh;
    }

    @Override
    public ErrorStatusUpdateControl<OmniSqlShardedDatabase> updateErrorStatus(
            OmniSqlShardedDatabase cached, Context<OmniSqlShardedDatabase> context, Exception failure) {
        return LiveResource.of(cached, context)
                .map(live -> reportFailure(live, context, failure))
                .orElseGet(ErrorStatusUpdateControl::noStatusUpdate);
    }

    private ErrorStatusUpdateControl<OmniSqlShardedDatabase> reportFailure(
            OmniSqlShardedDatabase database, Context<OmniSqlShardedDatabase> context, Exception failure) {
        var report = FailureReport.of(failure);
        int attempt = context.getRetryInfo().map(RetryInfo::getAttemptCount).orElse(0);
        var status = status(database).failed(report.reason(), report.message());
        return (report.passing() && attempt < PASSING_FAILURES) || status.equals(database.getStatus())
                ? ErrorStatusUpdateControl.noStatusUpdate()
                : ErrorStatusUpdateControl.patchStatus(announced(database, status));
    }

    @Override
    public List<EventSource<?, OmniSqlShardedDatabase>> prepareEventSources(
            EventSourceContext<OmniSqlShardedDatabase> context) {
        String ofRouters = Names.SOFTWARE + "=" + ShardedNames.ROUTER;
        return List.of(
                informer(OmniSqlCluster.class, ShardedNames.DATABASE, context),
                informer(Secret.class, ofRouters, context),
                informer(ConfigMap.class, ofRouters, context),
                informer(Service.class, ofRouters, context),
                informer(PodDisruptionBudget.class, ofRouters, context),
                informer(NetworkPolicy.class, ofRouters, context),
                informer(Deployment.class, ofRouters, context));
    }

    private static <T extends HasMetadata> InformerEventSource<T, OmniSqlShardedDatabase> informer(
            Class<T> kind, String labels, EventSourceContext<OmniSqlShardedDatabase> context) {
        var settings = InformerEventSourceConfiguration.from(kind, OmniSqlShardedDatabase.class)
                .withName(kind.getSimpleName())
                .withLabelSelector(labels)
                .withSecondaryToPrimaryMapper(OmniSqlClusterReconciler::clusterOf)
                .withNamespacesInheritedFromController()
                .build();
        return new InformerEventSource<>(settings, context);
    }
}
