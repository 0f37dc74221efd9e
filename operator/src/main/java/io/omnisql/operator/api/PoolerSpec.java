package io.omnisql.operator.api;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;

/** Connection pooling by a PgBouncer in the pod of each node. */
public record PoolerSpec(
        @Default("false")
        @JsonPropertyDescription(
                "Whether the Services have the port 6432, which leads to PgBouncer in transaction mode.")
        boolean enabled,

        @Default("20")
        @Min(1)
        @Max(200)
        @JsonPropertyDescription(
                "Maximum number of sessions that PgBouncer opens for one role and database on each node.")
        int poolSize,

        @Default("1000")
        @Min(1)
        @Max(10000)
        @JsonPropertyDescription("Maximum number of client connections to the PgBouncer of each node.")
        int maxClientConnections) {}
