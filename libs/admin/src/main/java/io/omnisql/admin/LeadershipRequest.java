package io.omnisql.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/** The member that should become the leader; null for the most suitable one. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record LeadershipRequest(@Nullable Long memberId) {}
