package io.omnisql.operator.reconcile.observe;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.dependent.ClusterObjects;
import io.omnisql.operator.dependent.desired.DesiredState.ReleaseImages;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.desired.ShardedNames;
import io.omnisql.operator.plan.gateway.GatewaysView;
import io.omnisql.operator.reconcile.kubernetes.Ownership;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Observes the gateways of a cluster. */
public final class GatewayObserver {
    /** The reason of the condition Progressing from the end of one rollout until the next. Pods that fail later do not change it. */
    private static final String ROLLED_OUT = "NewReplicaSetAvailable";

    private final KubernetesClient client;
    private final ReleaseImages images;

    public GatewayObserver(KubernetesClient client, ReleaseImages images) {
        this.client = client;
        this.images = images;
    }

    /** Sends no request unless the spec has gateways. {@code pods} are those of the cluster in the cache. */
    public GatewaysView observe(OmniSqlCluster cluster, Stream<Pod> pods) {
        var spec = cluster.getSpec();
        return new GatewaysView(
                spec,
                cluster.getMetadata().getLabels().containsKey(ShardedNames.DATABASE),
                images.nodeFor(spec.images()),
                spec.gateway() == null ? null : deployment(cluster),
                (int) pods.filter(ClusterObjects::isForGateways).count());
    }

    /** Reads it from the API server, because an earlier image in the cache would be applied again. */
    private GatewaysView.@Nullable Deployment deployment(OmniSqlCluster cluster) {
        var names = Names.of(cluster);
        var found = client.apps().deployments().inNamespace(names.namespace()).withName(names.gateways());
        return Ownership.own(found, cluster).map(GatewayObserver::view).orElse(null);
    }

    private static GatewaysView.Deployment view(Deployment deployment) {
        var status = Objects.requireNonNullElseGet(deployment.getStatus(), DeploymentStatus::new);
        return new GatewaysView.Deployment(
                deployment
                        .getSpec()
                        .getTemplate()
                        .getSpec()
                        .getContainers()
                        .getFirst()
                        .getImage(),
                Objects.requireNonNullElse(status.getReadyReplicas(), 0),
                Objects.equals(
                                status.getObservedGeneration(),
                                deployment.getMetadata().getGeneration())
                        && Objects.equals(status.getUpdatedReplicas(), status.getReplicas()),
                status.getConditions().stream().anyMatch(condition -> ROLLED_OUT.equals(condition.getReason())));
    }
}
