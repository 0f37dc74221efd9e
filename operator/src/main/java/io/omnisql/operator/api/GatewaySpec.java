package io.omnisql.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import io.omnisql.operator.api.OmniSqlClusterSpec.Resources;
import org.jspecify.annotations.Nullable;

/** Gateways: pods without a database that keep the clients' sessions. They have their own fields, so that a change of the members restarts none. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record GatewaySpec(
        @Default("2") @Min(0) @Max(32) @JsonPropertyDescription("Number of gateways.")
        int replicas,

        @Size(min = 1)
        @JsonPropertyDescription(
                "Image of the node for the gateways. If missing: they begin with the members' image, and keep it when the members are updated.")
        @Nullable
        String image,

        @Default("500") @Min(1) @Max(10000) @JsonPropertyDescription("Number of clients of each gateway.")
        int maxConnections,

        @Default("1800")
        @Min(1)
        @Max(86400)
        @JsonPropertyDescription("How long a gateway that stops waits for its clients to disconnect.")
        int stopTimeoutSeconds,

        @Default("{}")
        @ValidationRule(
                value =
                        "!has(self.memory) || !isQuantity(self.memory) || quantity(self.memory).compareTo(quantity('512Mi')) >= 0",
                message = "memory of a gateway must be at least 512Mi")
        @JsonPropertyDescription("Resource requests. The memory limit equals the request.")
        Resources.Container resources) {}
