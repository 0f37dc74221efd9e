package io.omnisql.session.plan;

import io.omnisql.postgres.protocol.SqlError;

/** How a {@link Step.Prepare} has ended. */
public sealed interface Readiness {
    /**
     * The target has the session's state.
     *
     * @param callsWriter whether the catalog has a function of the request that may write; only after a {@link Step.Recheck} of a query
     * @param hasSlots whether the database may have replication slots; only after a {@link Step.Recheck}
     */
    record Ready(Findings.Code code, boolean callsWriter, boolean hasSlots) implements Readiness {}

    /** The servers or the session have changed. */
    record Retry() implements Readiness {}

    /** The session has another member for its reads now. */
    record Moved() implements Readiness {}

    /** The server has failed the request. */
    record Unreachable() implements Readiness {}

    /** The request must not run because of what it contains, as if PostgreSQL had found an error in it. */
    record Invalid(SqlError error) implements Readiness {}

    /** The request must not run, for a reason that it would not meet in PostgreSQL, such as a timeout of the cluster. */
    record Refused(SqlError error) implements Readiness {}

    /** The session cannot continue. */
    record Fatal(SqlError error) implements Readiness {}
}
