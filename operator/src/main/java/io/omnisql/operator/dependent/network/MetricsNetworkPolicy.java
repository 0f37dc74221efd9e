package io.omnisql.operator.dependent.network;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Ports;
import java.util.List;
import java.util.Optional;

/**
 * The NetworkPolicy that lets Prometheus read metrics if a PodMonitor exists. Its pods are recognized by the label that the Prometheus
 * operator sets.
 */
public final class MetricsNetworkPolicy {
    private MetricsNetworkPolicy() {}

    /** The wanted NetworkPolicy; empty if the cluster needs none. */
    public static Optional<NetworkPolicy> desired(DesiredState desired) {
        var spec = desired.spec();
        if (!spec.networkPolicy().enabled() || !spec.monitoring().podMonitor().enabled()) {
            return Optional.empty();
        }
        return Optional.of(NetworkRules.ingress(
                desired,
                "metrics",
                List.of(NetworkRules.prometheus()),
                desired.hasQueries()
                        ? List.of(NetworkRules.tcp(Ports.ADMIN), NetworkRules.tcp(Ports.QUERIES))
                        : List.of(NetworkRules.tcp(Ports.ADMIN))));
    }
}
