package io.omnisql.operator.dependent.sharding;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyBuilder;
import io.omnisql.operator.dependent.desired.DesiredRouters;
import io.omnisql.operator.dependent.desired.Ports;
import io.omnisql.operator.dependent.desired.ShardedNames;
import io.omnisql.operator.dependent.network.NetworkRules;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Routers accept connections from clients, the operator and Prometheus, and connect only to their groups and to DNS. */
final class RouterNetworkPolicy {
    private RouterNetworkPolicy() {}

    static Optional<NetworkPolicy> desired(DesiredRouters desired) {
        var access = desired.spec().networkPolicy();
        if (!access.enabled()) {
            return Optional.empty();
        }
        var names = desired.names();
        var observers = desired.template().monitoring().podMonitor().enabled()
                ? List.of(NetworkRules.operator(), NetworkRules.prometheus())
                : List.of(NetworkRules.operator());
        return Optional.of(new NetworkPolicyBuilder()
                .withMetadata(desired.owned(names.routers()))
                .withNewSpec()
                .withNewPodSelector()
                .withMatchLabels(names.selector())
                .endPodSelector()
                .withPolicyTypes("Ingress", "Egress")
                .addNewIngress()
                .withFrom(NetworkRules.clients(
                        access.clients(), List.of(desired.spec().service())))
                .withPorts(NetworkRules.tcp(Ports.SQL))
                .endIngress()
                .addNewIngress()
                .withFrom(observers)
                .withPorts(NetworkRules.tcp(Ports.ADMIN))
                .endIngress()
                .addNewEgress()
                .withTo(NetworkRules.pods(Map.of(ShardedNames.DATABASE, names.database())))
                .withPorts(NetworkRules.tcp(Ports.SQL))
                .endEgress()
                .addAllToEgress(NetworkRules.dns())
                .endSpec()
                .build());
    }
}
