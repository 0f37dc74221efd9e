package io.omnisql.session.cluster;

import io.omnisql.postgres.protocol.SqlError;

/** Whether a read may be executed now. */
public sealed interface ReadGrant {
    /** Yes: this node's PostgreSQL has reached the state that the read requires. */
    record Local(long appliedIndex) implements ReadGrant {}

    /** No: too many reads wait, or the deadline has passed. */
    record Refused(SqlError error) implements ReadGrant {}
}
