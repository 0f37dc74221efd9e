package io.omnisql.node.api.insights;

import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * Asks for the plan of a statement of the {@link InsightsReport}.
 *
 * @param format null means text
 */
public record PlanRequest(String id, @Nullable Format format) {
    /** The formats of EXPLAIN that can be chosen. */
    public enum Format {
        @JsonProperty("text")
        TEXT,
        @JsonProperty("json")
        JSON
    }

    /** Throws {@link IllegalArgumentException} if no statement can have this id. */
    public PlanRequest {
        if (!String.valueOf(id).matches("[0-9a-f]{12}")) {
            throw new IllegalArgumentException("id must be the 12 hexadecimal digits from the list of statements");
        }
    }
}
