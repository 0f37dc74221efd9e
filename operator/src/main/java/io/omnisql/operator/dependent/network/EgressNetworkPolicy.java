package io.omnisql.operator.dependent.network;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyEgressRule;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyEgressRuleBuilder;
import io.omnisql.operator.api.NetworkAccess.Destination;
import io.omnisql.operator.dependent.desired.DesiredState;
import java.util.Optional;

/** The NetworkPolicy that lets PostgreSQL connect to other servers, such as the publisher of a subscription. */
public final class EgressNetworkPolicy {
    private EgressNetworkPolicy() {}

    /** The wanted NetworkPolicy; empty if the cluster needs none. */
    public static Optional<NetworkPolicy> desired(DesiredState desired) {
        var access = desired.spec().networkPolicy();
        if (!access.enabled() || access.egress().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(NetworkRules.of(desired, "egress")
                .editSpec()
                .withPolicyTypes("Egress")
                .withEgress(
                        access.egress().stream().map(EgressNetworkPolicy::rule).toList())
                .endSpec()
                .build());
    }

    private static NetworkPolicyEgressRule rule(Destination destination) {
        var peer = destination.cidr() == null
                ? NetworkRules.pods(destination.podLabels(), destination.namespaceLabels())
                : NetworkRules.addresses(destination.cidr());
        return new NetworkPolicyEgressRuleBuilder()
                .withTo(peer)
                .withPorts(NetworkRules.tcp(destination.port()))
                .build();
    }
}
