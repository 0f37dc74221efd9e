package io.omnisql.admin.backup;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A base backup or a verification, from its request to its end. Kind and state are texts, because a later release may add some.
 *
 * @param kind {@code backup} or {@code verification}
 * @param state {@code waiting}, {@code running}, {@code succeeded} or {@code failed}
 * @param phase what a running job does, for people
 * @param totalBytes 0 if it is unknown
 * @param message the result or the cause of the failure; empty until the job has ended
 * @param json the whole answer that had the job, with the fields that this release does not know
 */
public record Job(
        String id,
        String kind,
        String state,
        @JsonSetter(nulls = Nulls.SET) @Nullable String phase,
        @Nullable Instant startedAt,
        @Nullable Instant finishedAt,
        long doneBytes,
        long totalBytes,
        String message,
        @JacksonInject JsonNode json) {

    /** Whether the job has ended without an error. */
    public boolean hasSucceeded() {
        return state.equals("succeeded");
    }

    /** Whether the job has ended with an error. */
    public boolean hasFailed() {
        return state.equals("failed");
    }
}
