package io.omnisql.operator.reconcile;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.operator.dependent.desired.DesiredState.ReleaseImages;
import io.omnisql.operator.reconcile.admin.NodeAdminClient;
import io.omnisql.operator.reconcile.certificate.CertificateWork;
import io.omnisql.operator.reconcile.kubernetes.ClientRetries;
import io.omnisql.operator.reconcile.kubernetes.ClusterEvents;
import io.omnisql.operator.reconcile.kubernetes.ObjectApplier;
import io.omnisql.operator.reconcile.observe.ClusterObserver;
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
