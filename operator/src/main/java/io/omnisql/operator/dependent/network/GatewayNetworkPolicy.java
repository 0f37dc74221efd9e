package io.omnisql.operator.dependent.network;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyIngressRule;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Ports;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Gateways accept the clients of the members, and connect only to the nodes' peer ports and to DNS. */
public final class GatewayNetworkPolicy {
    private GatewayNetworkPolicy() {}

    /** The wanted NetworkPolicy for a cluster with gateways; empty if it has no NetworkPolicies. */
    public static Optional<NetworkPolicy> desired(DesiredState desired) {
        if (!desired.spec().networkPolicy().enabled()) {
            return Optional.empty();
        }
        return Optional.of(new NetworkPolicyBuilder()
                .withMetadata(desired.ofGateways())
                .withNewSpec()
                .withNewPodSelector()
                .withMatchLabels(desired.names().gatewaySelector())
                .endPodSelector()
                .withPolicyTypes("Ingress", "Egress")
                .withIngress(ingress(desired))
                .addNewEgress()
                .withTo(NetworkRules.pods(desired.names().everyNode()))
                .withPorts(NetworkRules.tcp(Ports.PEER))
                .endEgress()
                .addAllToEgress(NetworkRules.dns())
                .endSpec()
                .build());
    }

    private static List<NetworkPolicyIngressRule> ingress(DesiredState desired) {
        var rules = new ArrayList<>(List.of(new NetworkPolicyIngressRule(
                ClientNetworkPolicy.clients(desired), ClientNetworkPolicy.ports(desired))));
        if (desired.spec().fromImport().isPresent()) {
            rules.add(new NetworkPolicyIngressRule(
                    List.of(NetworkRules.pods(desired.names().importLabels())), List.of(NetworkRules.tcp(Ports.SQL))));
        }
        if (desired.spec().monitoring().podMonitor().enabled()) {
            rules.add(new NetworkPolicyIngressRule(
                    List.of(NetworkRules.prometheus()), List.of(NetworkRules.tcp(Ports.ADMIN))));
        }
        return rules;
    }
}
