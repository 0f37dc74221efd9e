package io.omnisql.node.api.http;

import com.fasterxml.jackson.annotation.JsonProperty;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** Whether a request took effect. */
@Schema(
        enumeration = {"done", "not_done", "unknown"},
        description = "not_done: no effect, so it can be repeated; unknown: it may have an effect, now or later")
enum Outcome {
    @JsonProperty("done")
    DONE,
    @JsonProperty("not_done")
    NOT_DONE,
    @JsonProperty("unknown")
    UNKNOWN
}
