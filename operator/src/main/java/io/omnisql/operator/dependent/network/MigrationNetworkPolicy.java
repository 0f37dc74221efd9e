package io.omnisql.operator.dependent.network;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.desired.Ports;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The NetworkPolicy that lets the operator query the nodes of the old engine over HTTP. It exists only while they are prepared. */
public final class MigrationNetworkPolicy {
    private MigrationNetworkPolicy() {}

    /** The policy; empty if the cluster has no NetworkPolicies. */
    public static Optional<NetworkPolicy> desired(DesiredState desired) {
        if (!desired.spec().networkPolicy().enabled()) {
            return Optional.empty();
        }
        return Optional.of(NetworkRules.ingress(
                desired,
                "migration",
                List.of(NetworkRules.podsAnywhere(Map.of(Names.SOFTWARE, Names.OPERATOR))),
                List.of(NetworkRules.tcp(Ports.HTTP))));
    }
}
