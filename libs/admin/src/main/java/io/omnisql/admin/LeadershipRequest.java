package io.omnisql.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * Asks for a handover.
 *
 * @param memberId the member that should become the leader; null for the most suitable one
 * @param immediate true if the primary should stop without a checkpoint
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record LeadershipRequest(
        @Nullable Long memberId, @Nullable Boolean immediate) {}
