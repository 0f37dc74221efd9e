package io.omnisql.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/** The answer to a request that has failed. It names the configuration in force if the request conflicts with that. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Refusal(@Nullable ClusterMembership configuration, Cause error) {
    /** A code for programs, and a message for people. */
    public record Cause(String code, String message) {}
}
