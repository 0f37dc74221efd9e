package io.omnisql.operator.dependent.network;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.ServicePortBuilder;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Ports;
import io.omnisql.operator.dependent.node.PoolerContainers;
import java.util.List;

/**
 * The headless Service that gives every pod a host name, including read replicas. It also publishes pods that are not ready, because a
 * node needs its peers to become ready.
 */
public final class PeerService {
    private PeerService() {}

    /** The wanted Service. */
    public static Service desired(DesiredState desired) {
        return new ServiceBuilder()
                .withMetadata(desired.owned(desired.names().peers()))
                .withNewSpec()
                .withType("ClusterIP")
                .withClusterIP("None")
                .withPublishNotReadyAddresses(true)
                .withSelector(desired.names().everyNode())
                .withPorts(port("peer", Ports.PEER), port("admin", Ports.ADMIN))
                .endSpec()
                .build();
    }

    /** A TCP port that leads to the container port with the same name. */
    public static ServicePort port(String name, int port) {
        return new ServicePortBuilder()
                .withName(name)
                .withPort(port)
                .withNewTargetPort(name)
                .withProtocol("TCP")
                .build();
    }

    /**
     * The port for a Service, if the spec asks for pooling. Its target is a name, so that the Service leaves out pods that have no PgBouncer
     * yet.
     */
    static List<ServicePort> poolerPorts(DesiredState desired) {
        return desired.pooled() ? List.of(port(PoolerContainers.NAME, Ports.POOLER)) : List.of();
    }
}
