package io.omnisql.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Size;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The Services through which clients connect to the nodes. */
public record Services(
        @Default("{}") @JsonPropertyDescription("Service for reads and writes at all ready members.")
        Client client,

        @Default("{}") @JsonPropertyDescription("Service for reads and writes at the leader.")
        Client readWrite,

        @Default("{}")
        @JsonPropertyDescription(
                "Service for reads at the nearest read replica, or at the nearest member while no read replica is ready.")
        ReadOnly readOnly) {
    private static final String RANGES =
            "Addresses that the load balancer and the network policy admit, such as 192.0.2.0/24.";
    private static final String POLICY =
            "If missing: Local with loadBalancerSourceRanges, so that the network policy sees the client's address; else Cluster.";

    /** The Services that exist. */
    public List<ServiceExposure> enabled() {
        return readOnly.enabled() ? List.of(client, readWrite, readOnly) : List.of(client, readWrite);
    }

    /** A Service that always exists. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Client(
            @Default("ClusterIP") Type type,
            @Default("{}") Map<String, String> annotations,

            @Default("[]") @Size(max = 64) @JsonPropertyDescription(RANGES)
            List<String> loadBalancerSourceRanges,

            @JsonPropertyDescription(POLICY) @Nullable TrafficPolicy externalTrafficPolicy)
            implements ServiceExposure {}

    /** The read-only Service. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record ReadOnly(
            @Default("true") boolean enabled,
            @Default("ClusterIP") Type type,
            @Default("{}") Map<String, String> annotations,

            @Default("[]") @Size(max = 64) @JsonPropertyDescription(RANGES)
            List<String> loadBalancerSourceRanges,

            @JsonPropertyDescription(POLICY) @Nullable TrafficPolicy externalTrafficPolicy)
            implements ServiceExposure {}
}
