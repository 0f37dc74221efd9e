package io.omnisql.postgres.sql;

import java.util.Locale;

/**
 * Why a session cannot move to another server.
 *
 * @param object the function or relation that has the code, in ASCII; empty if there is none
 */
public record Pin(Reason reason, String object) {
    /** The kinds of state that the node cannot copy. */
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
        /** The session has temporary objects or slots, subscriptions, held cursors or session locks. */
        RESOURCES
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
