package io.omnisql.admin;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import org.jspecify.annotations.Nullable;

/**
 * What a node asks another about the sessions of its clients. The answer lists those that match. Release 0.2.0 sends an empty query, and
 * reads none.
 *
 * @param id null for any session
 * @param loginPid null for any session
 * @param signal what happens to the session with that id; null for nothing. The sender has checked the privileges
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record SessionQuery(
        @Nullable String id,
        @Nullable Integer loginPid,
        @Nullable Signal signal,
        @Nullable Boolean delaysHandover) {
    /** Lists all sessions. */
    public static final SessionQuery ALL = new SessionQuery(null, null, null);

    /** Lists the sessions for which a handover waits. */
    public static final SessionQuery DELAYING = new SessionQuery(null, null, null, true);

    /** The effects of pg_cancel_backend and pg_terminate_backend. */
    public enum Signal {
        CANCEL,
        TERMINATE
    }

    /** Refuses a signal without an id. */
    public SessionQuery {
        if (signal != null && id == null) {
            throw new IllegalArgumentException("A signal needs the id of a session");
        }
    }

    /** A query for the sessions with these ids. */
    public SessionQuery(@Nullable String id, @Nullable Integer loginPid, @Nullable Signal signal) {
        this(id, loginPid, signal, null);
    }

    /** Whether it concerns a session with these values. */
    public boolean matches(@Nullable String sessionId, @Nullable Integer sessionLoginPid) {
        return (id == null || id.equals(sessionId)) && (loginPid == null || loginPid.equals(sessionLoginPid));
    }
}
