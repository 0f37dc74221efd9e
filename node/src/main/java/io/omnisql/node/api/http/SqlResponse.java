package io.omnisql.node.api.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The response when all statements succeeded. */
record SqlResponse(
        Outcome outcome,
        List<ResultTable> results,

        @JsonProperty("applied_index") @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        Long appliedIndex)
        implements ResponseBody {}
