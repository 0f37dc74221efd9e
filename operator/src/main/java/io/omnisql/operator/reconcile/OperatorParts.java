package io.omnisql.operator.reconcile;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.config.LeaderElectionConfiguration;
import io.omnisql.operator.dependent.Ports;
import io.quarkus.arc.lookup.LookupIfProperty;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.time.Clock;

/** CDI producers for the components of the operator. */
class OperatorParts {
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

    /** Only one operator instance is active. If it fails, another one takes over within seconds. */
    @Produces
    @Singleton
    @LookupIfProperty(name = "omnisql.operator.leader-election", stringValue = "true", lookupIfMissing = true)
    LeaderElectionConfiguration leaderElection() {
        return new LeaderElectionConfiguration("omnisql-operator");
    }
}
