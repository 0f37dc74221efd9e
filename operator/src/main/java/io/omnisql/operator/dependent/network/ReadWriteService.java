package io.omnisql.operator.dependent.network;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Ports;

/**
 * The Service for transactions. It leads to the leader, so that no other node forwards them. While no leader is known, it selects all
 * members, because each accepts writes.
 */
public final class ReadWriteService {
    /** Label that Kubernetes gives each pod of a StatefulSet. */
    public static final String POD = "statefulset.kubernetes.io/pod-name";

    private ReadWriteService() {}

    /** The wanted Service. */
    public static Service desired(DesiredState desired) {
        var names = desired.names();
        var selector = names.selector();
        if (desired.leader() != null) {
            selector.put(POD, desired.leader());
        }
        return new ServiceBuilder()
                .withMetadata(desired.owned(names.readWrite()))
                .withNewSpec()
                .withType("ClusterIP")
                .withSelector(selector)
                .withPorts(PeerService.port("sql", Ports.SQL))
                .addAllToPorts(PeerService.poolerPorts(desired))
                .endSpec()
                .build();
    }
}
