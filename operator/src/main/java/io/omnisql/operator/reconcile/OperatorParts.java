package io.omnisql.operator.reconcile;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.vertx.VertxHttpClientFactory;
import io.omnisql.operator.dependent.desired.Ports;
import io.omnisql.operator.reconcile.admin.NodeAdminClient;
import io.vertx.core.Vertx;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.time.Clock;

/** CDI producers for the components of the operator. */
@Singleton
class OperatorParts {
    /** By default a client starts its own event loops, and takes a platform thread for each informer that has an event. */
    @Produces
    @Singleton
    KubernetesClient client(Vertx vertx) {
        return new KubernetesClientBuilder()
                .withHttpClientFactory(new VertxHttpClientFactory(vertx))
                .withTaskExecutor(Thread::startVirtualThread)
                .build();
    }

    void close(@Disposes KubernetesClient client) {
        client.close();
    }

    @Produces
    @Singleton
    NodeAdminClient admin(OperatorConfig config) {
        return new NodeAdminClient(config.adminPort(), Ports.HTTP);
    }

    @Produces
    @Singleton
    ReconcilerParts parts(KubernetesClient client, NodeAdminClient admin, OperatorConfig config) {
        return ReconcilerParts.of(client, admin, config.releaseImages(), Clock.systemUTC());
    }

    @Produces
    @Singleton
    ClusterParts clusters(KubernetesClient client, NodeAdminClient admin, ReconcilerParts shared) {
        return ClusterParts.of(client, admin, shared);
    }

    @Produces
    @Singleton
    ShardingParts sharding(KubernetesClient client, OperatorConfig config) {
        return ShardingParts.of(client, config.adminPort(), Clock.systemUTC());
    }
}
