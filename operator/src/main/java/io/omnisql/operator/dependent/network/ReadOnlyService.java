package io.omnisql.operator.dependent.network;

import io.fabric8.kubernetes.api.model.Service;
import io.omnisql.operator.dependent.desired.DesiredState;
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
        var service = SqlService.of(
                desired.owned(names.readOnly()),
                desired.spec().services().readOnly(),
                desired.readsAtReaders() ? names.readerSelector() : names.selector(),
                SqlService.sqlPorts(desired));
        service.getSpec().setTrafficDistribution("PreferClose");
        return Optional.of(service);
    }
}
