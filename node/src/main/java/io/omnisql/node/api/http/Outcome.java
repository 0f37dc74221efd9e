package io.omnisql.node.api.http;

import com.fasterxml.jackson.annotation.JsonProperty;

/** Whether a request took effect. After {@code not_done} it can be repeated; after {@code unknown} it may have an effect, now or later. */
enum Outcome {
    @JsonProperty("done")
    DONE,
    @JsonProperty("not_done")
    NOT_DONE,
    @JsonProperty("unknown")
    UNKNOWN
}
