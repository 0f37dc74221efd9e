package io.omnisql.operator.reconcile;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderCallbacks;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.config.LeaderElectionConfiguration;
import io.javaoperatorsdk.operator.api.config.LeaderElectionConfigurationBuilder;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.omnisql.operator.dependent.desired.Ports;
import io.omnisql.operator.reconcile.admin.NodeAdminClient;
import io.omnisql.operator.reconcile.kubernetes.OptionalResource;
import io.quarkiverse.operatorsdk.runtime.QuarkusConfigurationService;
import io.quarkus.arc.lookup.LookupIfProperty;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.ShutdownEvent;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import jakarta.interceptor.Interceptor;
import java.time.Clock;
import java.util.concurrent.ThreadPoolExecutor;
import org.jboss.logging.Logger;

/** CDI producers for the components of the operator. */
@Singleton
class OperatorParts {
    private static final Logger LOG = Logger.getLogger(OperatorParts.class);

    private volatile boolean isStopping;

    /** Replaces the default client, which takes a platform thread for each informer that has an event. */
    @Produces
    @Singleton
    KubernetesClient client(Config config, KubernetesSerialization serialization) {
        return new KubernetesClientBuilder()
                .withConfig(config)
                .withKubernetesSerialization(serialization)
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

    /** Replaces the SDK's own producer, whose operator would not start without the resource for sharding. */
    @Produces
    @Singleton
    Operator operator(
            QuarkusConfigurationService configuration, Instance<Reconciler<? extends HasMetadata>> reconcilers) {
        // The SDK starts all informers at once, with two threads for each, and has no setting for that pool.
        if (configuration.getExecutorServiceManager().cachingExecutorService() instanceof ThreadPoolExecutor pool) {
            pool.setThreadFactory(Thread.ofVirtual().factory());
        }
        var operator = new Operator(configuration);
        for (Reconciler<? extends HasMetadata> reconciler : reconcilers) {
            if (!(reconciler instanceof OmniSqlShardedDatabaseReconciler)
                    || OptionalResource.isInstalled(
                            configuration.getKubernetesClient(), configuration.getConfigurationFor(reconciler))) {
                operator.register(reconciler);
            }
        }
        return operator;
    }

    /** Only one operator instance is active. If it fails, another one takes over within seconds. */
    @Produces
    @Singleton
    @LookupIfProperty(name = "omnisql.operator.leader-election", stringValue = "true", lookupIfMissing = true)
    LeaderElectionConfiguration leaderElection() {
        return LeaderElectionConfigurationBuilder.aLeaderElectionConfiguration("omnisql-operator")
                .withLeaderCallbacks(new LeaderCallbacks(() -> {}, this::leaseEnded, leader -> {}))
                .withExitOnStopLeading(false)
                .build();
    }

    void stopping(@Observes @Priority(Interceptor.Priority.PLATFORM_BEFORE) ShutdownEvent event) {
        isStopping = true;
    }

    /** The SDK would end the process on the thread of the election, for which the shutdown waits, so it would never end. */
    private void leaseEnded() {
        if (!isStopping) {
            LOG.error("The lease is lost, so the operator ends");
            Quarkus.asyncExit(1);
        }
    }
}
