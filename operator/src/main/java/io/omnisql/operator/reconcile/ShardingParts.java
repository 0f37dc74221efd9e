package io.omnisql.operator.reconcile;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.operator.reconcile.certificate.CertificateObserver;
import io.omnisql.operator.reconcile.kubernetes.ClientRetries;
import io.omnisql.operator.reconcile.kubernetes.MonitoringApplier;
import io.omnisql.operator.reconcile.observe.CredentialsGenerator;
import io.omnisql.operator.reconcile.sharding.GroupClusters;
import io.omnisql.operator.reconcile.sharding.RouterObserver;
import java.time.Clock;

/** The components that only the reconciler of sharded databases uses. */
public final class ShardingParts {
    final CredentialsGenerator credentials;
    final CertificateObserver certificates;
    final RouterObserver routers;
    final GroupClusters groups;
    final MonitoringApplier monitoring;

    private ShardingParts(KubernetesClient client, int adminPort, Clock clock) {
        this.credentials = new CredentialsGenerator(client);
        this.certificates = new CertificateObserver(client, clock);
        this.routers = new RouterObserver(client, adminPort, clock);
        this.groups = new GroupClusters(ClientRetries.limited(client));
        this.monitoring = new MonitoringApplier(ClientRetries.limited(client), clock);
    }

    /** Creates the components. They ask routers at this port. */
    public static ShardingParts of(KubernetesClient client, int adminPort, Clock clock) {
        return new ShardingParts(client, adminPort, clock);
    }
}
