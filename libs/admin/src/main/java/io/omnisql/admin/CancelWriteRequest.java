package io.omnisql.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/** The slot of a write to cancel. No write holds up the log, so the answer is always that it is not slow. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record CancelWriteRequest(Long slot, @Nullable Boolean anyway) {}
