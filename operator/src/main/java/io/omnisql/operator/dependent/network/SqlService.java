package io.omnisql.operator.dependent.network;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.omnisql.operator.api.ServiceExposure;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Ports;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The Service for reads and writes. It selects the gateways while one is ready, and otherwise all ready members, because each accepts
 * both. A change of the leader does not affect it.
 */
public final class SqlService {
    private SqlService() {}

    /** The wanted Service. */
    public static Service desired(DesiredState desired) {
        var names = desired.names();
        var ports = new ArrayList<>(ports(desired));
        ports.addAll(PeerService.poolerPorts(desired));
        var pods = desired.servesAtGateways() ? names.gatewaySelector() : names.selector();
        return of(desired.owned(names.cluster()), desired.spec().services().client(), pods, ports);
    }

    /** A Service for clients that selects the pods with these labels. */
    public static Service of(
            ObjectMeta owned, ServiceExposure exposure, Map<String, String> pods, List<ServicePort> ports) {
        var metadata = new ObjectMetaBuilder(owned);
        if (!exposure.annotations().isEmpty()) {
            metadata.withAnnotations(exposure.annotations());
        }
        return new ServiceBuilder()
                .withMetadata(metadata.build())
                .withNewSpec()
                .withType(exposure.type().name())
                .withLoadBalancerSourceRanges(exposure.loadBalancerSourceRanges())
                .withExternalTrafficPolicy(trafficPolicy(exposure))
                .withSelector(pods)
                .withPorts(ports)
                .endSpec()
                .build();
    }

    /** A network policy can admit the source ranges only if the packets keep their source address. */
    private static @Nullable String trafficPolicy(ServiceExposure exposure) {
        var chosen = exposure.externalTrafficPolicy();
        if (chosen != null) {
            return chosen.name();
        }
        return exposure.loadBalancerSourceRanges().isEmpty() ? null : ServiceExposure.TrafficPolicy.Local.name();
    }

    /** The ports with PostgreSQL's protocol. */
    static List<ServicePort> sqlPorts(DesiredState desired) {
        var ports = new ArrayList<>(List.of(PeerService.port("sql", Ports.SQL)));
        ports.addAll(PeerService.poolerPorts(desired));
        return ports;
    }

    private static List<ServicePort> ports(DesiredState desired) {
        var sql = PeerService.port("sql", Ports.SQL);
        var http = PeerService.port("http", Ports.HTTP);
        if (desired.encrypted()) {
            // Istio takes the name for plain HTTP. With "https", a load balancer could begin to check a path.
            http.setAppProtocol("tcp");
        }
        return desired.spec().tls().asksClients() ? List.of(sql) : List.of(sql, http);
    }
}
