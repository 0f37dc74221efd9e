package io.omnisql.operator.dependent;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;

/**
 * The Service for transactions. It leads to the leader, so that no other node forwards them. While no leader is known, it selects all
 * members, because each accepts writes.
 */
final class ReadWriteService {
    /** Label that Kubernetes gives each pod of a StatefulSet. */
    static final String POD = "statefulset.kubernetes.io/pod-name";

    private ReadWriteService() {}

    static Service desired(DesiredState desired) {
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
                .addAllToPorts(PoolerContainers.servicePorts(desired))
                .endSpec()
                .build();
    }
}
