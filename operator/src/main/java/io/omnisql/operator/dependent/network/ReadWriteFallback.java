package io.omnisql.operator.dependent.network;

import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.desired.Ports;
import io.omnisql.operator.dependent.node.PoolerContainers;
import java.util.List;
import java.util.Optional;

/**
 * Further endpoints of the Service that leads to the leader: the followers, marked as terminating. Kubernetes uses such endpoints only
 * while a Service has no ready one. So clients can write as soon as the leader's pod is gone, also when no operator runs.
 */
public final class ReadWriteFallback {
    private ReadWriteFallback() {}

    /** The endpoints for these IP addresses of ready followers; empty if the Service selects all members anyway. */
    public static Optional<EndpointSlice> desired(DesiredState desired, List<String> followers) {
        if (desired.leader() == null || followers.isEmpty()) {
            return Optional.empty();
        }
        String service = desired.names().readWrite();
        var slice = new EndpointSliceBuilder()
                .withMetadata(new ObjectMetaBuilder(desired.owned(service + "-fallback"))
                        .addToLabels("kubernetes.io/service-name", service)
                        .addToLabels("endpointslice.kubernetes.io/managed-by", Names.OPERATOR)
                        .build())
                .withAddressType(followers.getFirst().contains(":") ? "IPv6" : "IPv4")
                .withEndpoints(followers.stream()
                        .sorted()
                        .map(ReadWriteFallback::endpoint)
                        .toList())
                .withPorts(new EndpointPort(null, "sql", Ports.SQL, "TCP"));
        if (desired.pooled()) {
            slice.addToPorts(new EndpointPort(null, PoolerContainers.NAME, Ports.POOLER, "TCP"));
        }
        return Optional.of(slice.build());
    }

    private static Endpoint endpoint(String address) {
        return new EndpointBuilder()
                .withAddresses(address)
                .withNewConditions()
                .withReady(false)
                .withServing(true)
                .withTerminating(true)
                .endConditions()
                .build();
    }
}
