package io.omnisql.operator.dependent.network;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Ports;
import java.util.Optional;

/**
 * The Service for reads. It prefers the nearest read replica or, while none is ready, the nearest member. Every node can answer local
 * reads alone.
 */
public final class ReadOnlyService {
    private ReadOnlyService() {}

    /** The wanted Service; empty if the cluster needs none. */
    public static Optional<Service> desired(DesiredState desired) {
        if (!desired.spec().services().readOnly().enabled()) {
            return Optional.empty();
        }
        var names = desired.names();
        return Optional.of(new ServiceBuilder()
                .withMetadata(desired.owned(names.readOnly()))
                .withNewSpec()
                .withType("ClusterIP")
                .withTrafficDistribution("PreferClose")
                .withSelector(desired.readsAtReaders() ? names.readerSelector() : names.selector())
                .withPorts(PeerService.port("sql", Ports.SQL))
                .addAllToPorts(PeerService.poolerPorts(desired))
                .endSpec()
                .build());
    }
}
