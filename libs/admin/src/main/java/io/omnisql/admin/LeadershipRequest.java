package io.omnisql.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * Asks for a handover.
 *
 * @param memberId the member that should become the leader; null for the most suitable one
 * @param immediate true if the primary should stop without a checkpoint
 * @param force true if transactions that cannot continue at the next leader should be ended
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record LeadershipRequest(
        @Nullable Long memberId,
        @Nullable Boolean immediate,
        @Nullable Boolean force) {
    /** The code of the refusal because of such transactions. */
    public static final String OPEN_WORK = "open_work";
}
