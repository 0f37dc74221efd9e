package io.omnisql.operator.reconcile;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderCallbacks;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.config.LeaderElectionConfiguration;
import io.javaoperatorsdk.operator.api.config.LeaderElectionConfigurationBuilder;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.omnisql.operator.api.OmniSqlShardedDatabase;
import io.omnisql.operator.reconcile.admin.NodeAdminClient;
import io.omnisql.operator.reconcile.kubernetes.OptionalResource;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.Set;
import java.util.concurrent.ThreadPoolExecutor;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;
import org.jboss.logging.Logger;

/** Starts the reconcilers with the process and stops them with it. The operator is ready while all its informers work. */
@Singleton
@Readiness
class OperatorLifecycle implements HealthCheck {
    private static final Logger LOG = Logger.getLogger(OperatorLifecycle.class);

    /** Each thread costs memory, and the default is fifty. */
    private static final int RECONCILIATION_THREADS = 8;

    private final Operator operator;

    /** Empty for all namespaces. */
    private final Set<String> namespaces;

    private volatile boolean isStopping;

    OperatorLifecycle(KubernetesClient client, OperatorConfig config) {
        namespaces = config.namespaces().orElse(Set.of());
        operator = new Operator(settings -> {
            settings.withKubernetesClient(client)
                    .withCloseClientOnStop(false)
                    .withConcurrentReconciliationThreads(RECONCILIATION_THREADS);
            if (config.leaderElection()) {
                settings.withLeaderElectionConfiguration(leaderElection());
            }
        });
        // The SDK starts all informers at once, with two threads for each, and has no setting for that pool.
        var pools = operator.getConfigurationService().getExecutorServiceManager();
        if (pools.cachingExecutorService() instanceof ThreadPoolExecutor pool) {
            pool.setThreadFactory(Thread.ofVirtual().factory());
        }
    }

    void start(
            @Observes StartupEvent event,
            ReconcilerParts shared,
            NodeAdminClient admin,
            ClusterParts clusters,
            ShardingParts sharding) {
        register(new OmniSqlClusterReconciler(clusters));
        register(new OmniSqlBackupReconciler(shared, admin));
        if (OptionalResource.isInstalled(operator.getKubernetesClient(), OmniSqlShardedDatabase.class, namespaces)) {
            register(new OmniSqlShardedDatabaseReconciler(shared, sharding));
        }
        operator.start();
    }

    private void register(Reconciler<?> reconciler) {
        operator.register(reconciler, controller -> {
            if (!namespaces.isEmpty()) {
                controller.settingNamespaces(namespaces);
            }
        });
    }

    void stop(@Observes ShutdownEvent event) {
        isStopping = true;
        operator.stop();
    }

    @Override
    public HealthCheckResponse call() {
        var state = operator.getRuntimeInfo();
        return HealthCheckResponse.named("informers")
                .status(state.isStarted() && state.allEventSourcesAreHealthy())
                .build();
    }

    /** Only one operator instance is active. If it fails, another one takes over within seconds. */
    private LeaderElectionConfiguration leaderElection() {
        return LeaderElectionConfigurationBuilder.aLeaderElectionConfiguration("omnisql-operator")
                .withLeaderCallbacks(new LeaderCallbacks(() -> {}, this::leaseEnded, leader -> {}))
                .buildForTest(false); // Leaves the exit to leaseEnded. The default differs between versions.
    }

    /** The SDK would end the process on the thread of the election, for which the shutdown waits, so it would never end. */
    private void leaseEnded() {
        if (!isStopping) {
            LOG.error("The lease is lost, so the operator ends");
            Quarkus.asyncExit(1);
        }
    }
}
