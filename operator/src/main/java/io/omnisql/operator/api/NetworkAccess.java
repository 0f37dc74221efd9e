package io.omnisql.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Rules for network access to the nodes, applied as NetworkPolicies. */
public record NetworkAccess(
        @Default("true")
        @JsonPropertyDescription(
                "Whether NetworkPolicies admit only the cluster's nodes, the operator, Prometheus and the clients below.")
        boolean enabled,

        @Default("[]")
        @Size(max = 32)
        @JsonPropertyDescription(
                "Pods that may connect as clients. If empty: all pods in the namespace of the cluster.")
        List<Client> clients,

        @Default("[]")
        @Size(max = 32)
        @JsonPropertyDescription(
                "Servers to which PostgreSQL may connect, such as the publisher of a subscription. If empty: none.")
        List<Destination> egress) {

    /** Servers outside the cluster: a range of addresses, or pods. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    @ValidationRule(
            value = "has(self.cidr) != (has(self.podLabels) || has(self.namespaceLabels))",
            message = "set either cidr, or podLabels and namespaceLabels")
    public record Destination(
            @Size(max = 43)
            @Pattern("^[0-9a-fA-F:.]+/[0-9]{1,3}$")
            @JsonPropertyDescription("Addresses outside Kubernetes, such as 10.1.2.3/32.")
            @Nullable
            String cidr,

            @JsonPropertyDescription("Labels of the pods. If missing: all pods.") @Nullable
            Map<String, String> podLabels,

            @JsonPropertyDescription("Labels of the namespaces. If missing: the namespace of the cluster.") @Nullable
            Map<String, String> namespaceLabels,

            @Default("5432") @Min(1) @Max(65535) @JsonPropertyDescription("TCP port of the server.")
            int port) {}

    /** Selects client pods. A pod must match both the pod labels and the namespace labels. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Client(
            @JsonPropertyDescription("Labels of the pods. If missing: all pods.") @Nullable
            Map<String, String> podLabels,

            @JsonPropertyDescription("Labels of the namespaces. If missing: the namespace of the cluster.") @Nullable
            Map<String, String> namespaceLabels) {}
}
