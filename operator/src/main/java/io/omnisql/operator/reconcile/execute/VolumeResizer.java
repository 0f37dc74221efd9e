package io.omnisql.operator.reconcile.execute;

import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.plan.volume.VolumePlan;
import io.omnisql.operator.plan.volume.VolumeView;
import io.omnisql.operator.reconcile.kubernetes.ClusterEvents;
import io.omnisql.operator.reconcile.kubernetes.FailureReport;
import io.omnisql.operator.reconcile.kubernetes.Refusals;
import io.omnisql.operator.reconcile.observe.Observation;
import io.omnisql.operator.reconcile.observe.VolumeViews;
import java.util.List;

/** Gives the volumes of members and read replicas their planned size. No pod restarts for it. */
public final class VolumeResizer {
    private final KubernetesClient client;
    private final ClusterEvents events;

    public VolumeResizer(KubernetesClient client, ClusterEvents events) {
        this.client = client;
        this.events = events;
    }

    /** Changes the claims that are due, and returns the refusals. */
    public List<FailureReport> resize(OmniSqlCluster cluster, VolumePlan plan) {
        var refusals = new Refusals();
        String size = VolumePlan.quantity(plan.wantedBytes());
        String field = plan.wantedBytes() > plan.specBytes() ? "autoGrow" : "size";
        for (VolumeView volume : plan.due()) {
            refusals.attempt(() -> {
                var _ = client.persistentVolumeClaims()
                        .inNamespace(cluster.getMetadata().getNamespace())
                        .withName(volume.name())
                        .patch(
                                PatchContext.of(PatchType.JSON_MERGE),
                                "{\"spec\": {\"resources\": {\"requests\": {\"storage\": \"%s\"}}}}".formatted(size));
                events.normal(
                        cluster,
                        "GrowClaim",
                        "volume %s grows to %s because of spec.storage.%s".formatted(volume.name(), size, field));
            });
        }
        return refusals.all();
    }

    /** Deletes the read replicas' StatefulSet without its pods if its template has another size. The next reconciliation recreates it. */
    public void renewReaders(Observation observation) {
        var podSet = observation.readerSet();
        if (podSet != null
                && observation.readers().wanted() > 0
                && VolumeViews.bytes(Observation.requested(Observation.claim(podSet)))
                        != observation.volumes().templateBytes()) {
            client.resource(podSet)
                    .withPropagationPolicy(DeletionPropagation.ORPHAN)
                    .delete();
        }
    }
}
