package io.omnisql.node.api.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** The response when all statements succeeded. */
@Schema(description = "All statements succeeded. Writes are decided, and applied at the node that answers.")
record SqlResponse(
        Outcome outcome,

        @Schema(description = "One result for each statement, in the same order.")
        List<ResultTable> results,

        @Schema(
                description =
                        "Applied index of the answering node. Send it as not_before to any node to see at least this state. "
                                + "Missing if the node could not determine it.")
        @JsonProperty("applied_index")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable
        Long appliedIndex)
        implements ResponseBody {}
