package io.omnisql.operator.reconcile;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.operator.dependent.DesiredState.ReleaseImages;
import java.time.Clock;

/** The components that several reconcilers use. */
public record ReconcilerParts(
        ClusterObserver observer,
        CertificateWork certificates,
        ObjectApplier objects,
        ClusterEvents events,
        ReleaseImages images,
        Clock clock) {
    /** Creates the components. */
    public static ReconcilerParts of(
            KubernetesClient client, NodeAdminClient admin, ReleaseImages images, Clock clock) {
        return new ReconcilerParts(
                new ClusterObserver(client, admin, clock),
                new CertificateWork(),
                new ObjectApplier(ClientRetries.limited(client)),
                new ClusterEvents(ClientRetries.limited(client), clock),
                images,
                clock);
    }
}
