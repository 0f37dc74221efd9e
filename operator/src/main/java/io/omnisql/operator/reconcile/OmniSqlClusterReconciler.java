package io.omnisql.operator.reconcile;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.javaoperatorsdk.operator.api.config.informer.InformerEventSourceConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.ErrorStatusUpdateControl;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.MaxReconciliationInterval;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.event.source.informer.InformerEventSource;
import io.javaoperatorsdk.operator.processing.retry.GradualRetry;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.reconcile.admin.NodeRefusal;
import io.omnisql.operator.reconcile.kubernetes.LiveResource;
import io.omnisql.operator.reconcile.kubernetes.ObjectApplier;
import io.omnisql.operator.reconcile.kubernetes.OutdatedDefinition;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Reconciles a cluster: observes it, plans one action, applies the Kubernetes objects, executes the action and updates the status. */
@ControllerConfiguration(
        name = Names.OPERATOR,
        fieldManager = Names.OPERATOR,
        maxReconciliationInterval = @MaxReconciliationInterval(interval = 30, timeUnit = TimeUnit.SECONDS))
@GradualRetry(maxAttempts = Integer.MAX_VALUE, initialInterval = 2000, intervalMultiplier = 1.5, maxInterval = 30_000)
public class OmniSqlClusterReconciler implements Reconciler<OmniSqlCluster> {
    /**
     * Delay until the next reconciliation while a change is in progress; {@link #LATER} applies otherwise. Polling is necessary,
     * because nodes do not notify the operator of a new leader.
     */
    static final Duration SOON = Duration.ofSeconds(2);

    static final Duration LATER = Duration.ofSeconds(10);

    /** Number of failures in a row that are not reported if the next attempt may succeed. */
    static final int PASSING_FAILURES = 2;

    private final ClusterParts parts;

    /** Creates a reconciler that uses these components. */
    public OmniSqlClusterReconciler(ClusterParts parts) {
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
        OutdatedDefinition.check(cluster);
        parts.executor.releaseFinalizer(cluster);
        var planned = parts.planner.plan(cluster, parts.executor.handOverRefusedAt(cluster), context);
        return parts.reporter.report(planned, parts.executor.carryOut(planned, context), context);
    }

    @Override
    public ErrorStatusUpdateControl<OmniSqlCluster> updateErrorStatus(
            OmniSqlCluster cached, Context<OmniSqlCluster> context, Exception failure) {
        return LiveResource.of(cached, context)
                .map(live -> parts.reporter.reportFailure(live, context, failure))
                .orElseGet(ErrorStatusUpdateControl::noStatusUpdate);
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
