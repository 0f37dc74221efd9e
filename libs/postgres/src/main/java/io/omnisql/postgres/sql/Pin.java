package io.omnisql.postgres.sql;

import java.util.Locale;

/**
 * Why a session cannot move to another server.
 *
 * @param object the function or relation that has the code, in ASCII; empty if there is none
 */
public record Pin(Reason reason, String object) {
    /** The kinds of state that tie a session to its backend. A session with several shows the first. */
    public enum Reason {
        /** A setting was changed whose name the node cannot read. PostgreSQL has no list of custom settings. */
        COMPUTED_SETTING,
        /** SQL was built or prepared at run time. */
        DYNAMIC_SQL,
        /** Code has run that is neither SQL nor PL/pgSQL, and that may keep state. */
        FOREIGN_CODE,
        /** The node could not read a statement or the stored code, for example because of its size. */
        UNREAD_CODE,
        /** A write may have stored the id of the session's process, which no other backend has. */
        PROCESS_ID,
        /** The session has temporary tables, functions, types or replication slots. */
        TEMPORARY_OBJECTS,
        /** It has cursors WITH HOLD. */
        HELD_CURSORS,
        /** It has advisory locks that outlast their transaction. */
        ADVISORY_LOCKS,
        /** It listens on a channel. */
        LISTENER
    }

    /** A pin that belongs to no stored object. */
    public Pin(Reason reason) {
        this(reason, "");
    }

    /** The value of {@code SHOW omnisql.pinned}. */
    public String text() {
        return reason.name().toLowerCase(Locale.ROOT) + (object.isEmpty() ? "" : " in " + object);
    }
}
