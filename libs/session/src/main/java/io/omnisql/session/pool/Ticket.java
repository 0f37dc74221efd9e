package io.omnisql.session.pool;

import io.omnisql.session.leader.PrimarySessions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A pool's request for a new backend. It travels as a startup parameter.
 *
 * @param pool a random number that identifies the pool
 * @param waited how long the request has waited in its pool
 * @param urgency release 0.2.0 neither sends nor reads it
 */
public record Ticket(long pool, Mode mode, Duration waited, Urgency urgency) {
    /** The name of the startup parameter. */
    public static final String PARAMETER = PrimarySessions.TICKET;

    /** What happens if all backends are in use. */
    public enum Mode {
        /** The request is refused at once. */
        TRY,
        /** It waits for a moment, because a backend of its pool has just been closed. */
        REPLACE,
        /** It waits for a moment, and the other pools are asked to close a backend. */
        CLAIM
    }

    /** The value of the parameter. */
    public String text() {
        return pool + ":" + mode + ":" + waited.toMillis() + ":" + urgency;
    }

    /** Null for a session without a pool. So is a text that this release cannot read. */
    static @Nullable Ticket parse(@Nullable String text) {
        String[] parts = text == null ? new String[0] : text.split(":", -1);
        try {
            return parts.length < 3
                    ? null
                    : new Ticket(
                            Long.parseLong(parts[0]),
                            Mode.valueOf(parts[1]),
                            Duration.ofMillis(Long.parseLong(parts[2])),
                            parts.length > 3 ? Urgency.valueOf(parts[3]) : Urgency.NONE);
        } catch (IllegalArgumentException unknown) {
            return null;
        }
    }
}
