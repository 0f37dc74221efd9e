package io.omnisql.session.pool;

/** Why a request must not wait for a backend: those who have all backends may be waiting for it. Each reason has reserved places. */
public enum Urgency {
    NONE,
    /** COMMIT PREPARED or ROLLBACK PREPARED. */
    ENDS_TRANSACTION,
    /** A query that signals sessions, or lists what to end. It can last long, so it must not take the places of the former. */
    INTERVENES
}
