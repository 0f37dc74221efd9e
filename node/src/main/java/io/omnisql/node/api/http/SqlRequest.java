package io.omnisql.node.api.http;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The body of a request, not checked yet. docs/openapi.yaml describes the fields. */
record SqlRequest(
        @Nullable String sql,
        @Nullable List<@Nullable Parameter> parameters,
        @Nullable List<Statement> statements,
        @JsonProperty("read_level") @Nullable String readLevel,
        @JsonProperty("not_before") @Nullable Long notBefore,
        @JsonProperty("max_staleness") @Nullable String maxStaleness,
        @Nullable String timeout,
        @Nullable Map<String, String> settings,
        @JsonProperty("idempotency_key") @Nullable String idempotencyKey,
        @Nullable String database) {
    /** One statement of several. */
    record Statement(@Nullable String sql, @Nullable List<@Nullable Parameter> parameters) {
        @JsonCreator(mode = JsonCreator.Mode.PROPERTIES)
        Statement {}

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        static Statement of(String sql) {
            return new Statement(sql, null);
        }
    }
}
