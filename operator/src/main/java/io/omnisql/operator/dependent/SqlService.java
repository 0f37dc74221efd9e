package io.omnisql.operator.dependent;

import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServicePort;
import java.util.List;

/**
 * The Service for reads and writes. It selects all ready members, because each accepts both. A change of the leader does not affect it.
 */
final class SqlService {
    private SqlService() {}

    static Service desired(DesiredState desired) {
        var client = desired.spec().services().client();
        var metadata = new ObjectMetaBuilder(desired.owned(desired.names().cluster()));
        if (!client.annotations().isEmpty()) {
            metadata.withAnnotations(client.annotations());
        }
        return new ServiceBuilder()
                .withMetadata(metadata.build())
                .withNewSpec()
                .withType(client.type().name())
                .withSelector(desired.names().selector())
                .withPorts(ports(desired))
                .addAllToPorts(PoolerContainers.servicePorts(desired))
                .endSpec()
                .build();
    }

    private static List<ServicePort> ports(DesiredState desired) {
        var sql = PeerService.port("sql", Ports.SQL);
        return desired.spec().tls().asksClients() ? List.of(sql) : List.of(sql, PeerService.port("http", Ports.HTTP));
    }
}
