package io.omnisql.operator.dependent.network;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyIngressRule;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Ports;
import java.util.List;
import java.util.Optional;

/**
 * Nodes accept connections from their peers, their gateways and the operator, and connect only to their peers and to DNS. Other connections need
 * another policy, such as the one for clients.
 */
public final class NodeNetworkPolicy {
    /** The end of the policy's name. */
    public static final String SUFFIX = "nodes";

    private NodeNetworkPolicy() {}

    /** The wanted NetworkPolicy; empty if the cluster needs none. */
    public static Optional<NetworkPolicy> desired(DesiredState desired) {
        if (!desired.spec().networkPolicy().enabled()) {
            return Optional.empty();
        }
        var peers = NetworkRules.pods(desired.names().everyNode());
        var operator = NetworkRules.operator();
        // PgBouncer forwards cancel requests to the pod of their session.
        var betweenPeers = desired.pooled()
                ? List.of(NetworkRules.tcp(Ports.PEER), NetworkRules.tcp(Ports.POOLER))
                : List.of(NetworkRules.tcp(Ports.PEER));
        return Optional.of(NetworkRules.of(desired, SUFFIX)
                .editSpec()
                .withPolicyTypes("Ingress", "Egress")
                .addNewIngress()
                .withFrom(peers)
                .withPorts(betweenPeers)
                .endIngress()
                .addNewIngress()
                .withFrom(operator)
                .withPorts(NetworkRules.tcp(Ports.ADMIN))
                .endIngress()
                .addAllToIngress(fromGateways(desired))
                .addNewEgress()
                .withTo(peers)
                .withPorts(betweenPeers)
                .endEgress()
                .addAllToEgress(NetworkRules.dns())
                .endSpec()
                .build());
    }

    private static List<NetworkPolicyIngressRule> fromGateways(DesiredState desired) {
        return desired.gateways() == null
                ? List.of()
                : List.of(new NetworkPolicyIngressRule(
                        List.of(NetworkRules.pods(desired.names().gatewaySelector())),
                        List.of(NetworkRules.tcp(Ports.PEER))));
    }
}
