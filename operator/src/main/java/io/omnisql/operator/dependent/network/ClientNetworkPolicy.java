package io.omnisql.operator.dependent.network;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPort;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Ports;
import io.omnisql.operator.dependent.desired.ShardedNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The NetworkPolicy that admits clients to the SQL ports, and to the HTTP port unless client certificates are required. */
public final class ClientNetworkPolicy {
    private ClientNetworkPolicy() {}

    /** The wanted NetworkPolicy; empty if the cluster needs none. */
    public static Optional<NetworkPolicy> desired(DesiredState desired) {
        var access = desired.spec().networkPolicy();
        if (!access.enabled()) {
            return Optional.empty();
        }
        return Optional.of(NetworkRules.ingress(desired, "clients", clients(desired), ports(desired)));
    }

    /** The spec of a cluster that has become a group does not name the routers. */
    static List<NetworkPolicyPeer> clients(DesiredState desired) {
        var metadata = desired.cluster().getMetadata();
        var routers = Optional.ofNullable(metadata.getLabels().get(ShardedNames.DATABASE))
                .map(database ->
                        NetworkRules.pods(new ShardedNames(metadata.getNamespace(), database).selector(), null));
        var spec = desired.spec();
        var named = NetworkRules.clients(
                spec.networkPolicy().clients(), spec.services().enabled());
        return Stream.concat(named.stream(), routers.stream()).distinct().toList();
    }

    static List<NetworkPolicyPort> ports(DesiredState desired) {
        var ports = new ArrayList<>(List.of(NetworkRules.tcp(Ports.SQL)));
        if (!desired.spec().tls().asksClients()) {
            ports.add(NetworkRules.tcp(Ports.HTTP));
        }
        if (desired.pooled()) {
            ports.add(NetworkRules.tcp(Ports.POOLER));
        }
        return ports;
    }
}
