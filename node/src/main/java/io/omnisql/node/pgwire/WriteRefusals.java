package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.ReadReplica;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.gateway.WriteCommand.WriteStatement;
import io.omnisql.node.pgprotocol.ErrorFields;
import io.omnisql.node.pgprotocol.SqlState;
import org.jspecify.annotations.Nullable;

/**
 * The errors for writes that are not executed.
 *
 * @param isReader whether this node is a read replica, which refuses all writes with the same error
 * @param hasTransactions whether transaction blocks may write on this node; then only a block that the client began READ ONLY refuses
 *     writes
 */
record WriteRefusals(boolean isReader, boolean hasTransactions) {
    /** For a statement that the node has read with another value of the setting than PostgreSQL has now. */
    static final SqlError STRING_RULES_CHANGED = SqlError.withHint(
            SqlState.FEATURE_NOT_SUPPORTED,
            "standard_conforming_strings has changed since the statement was parsed",
            "Change the setting in a query of its own, before statements with backslashes are prepared.");

    /** PostgreSQL's error for a write in a READ ONLY transaction. */
    static ErrorFields readOnly(@Nullable Classified statement) {
        String verb = statement == null ? "a write" : statement.verb();
        return ErrorFields.error(
                SqlState.READ_ONLY_SQL_TRANSACTION, "cannot execute " + verb + " in a read-only transaction");
    }

    /** The error for a write in a READ ONLY transaction block. */
    SqlError inBlock(ErrorFields fromPostgres) {
        if (hasTransactions) { // The client itself chose READ ONLY.
            return SqlError.of(SqlState.READ_ONLY_SQL_TRANSACTION, fromPostgres.message());
        }
        return isReader
                ? ReadReplica.WRITE_REFUSED
                : new SqlError(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "a transaction block cannot write on this server:  " + fromPostgres.message(),
                        "A block reads from this node's PostgreSQL; a write must go through the log.",
                        "Send writes outside BEGIN ... COMMIT. Several writes in one string, or in one pipeline before Sync, "
                                + "are atomic together.");
    }

    /** The error if the session must not write outside a transaction block, else null. */
    static @Nullable SqlError ofSession(PgSession session, WriteStatement first) {
        if (session.parts().settings().isReader()) {
            return ReadReplica.WRITE_REFUSED;
        }
        if (!session.state().readsOnly()) {
            return null;
        }
        Classified statement = Script.of(first.sql()).only();
        return SqlError.of(
                SqlState.READ_ONLY_SQL_TRANSACTION, readOnly(statement).message());
    }

    /** The error for LOCK and NOTIFY in a READ ONLY transaction block. */
    static SqlError onlyForLeader(Classified statement) {
        return SqlError.withHint(
                SqlState.FEATURE_NOT_SUPPORTED,
                statement.verb() + " is not supported in a READ ONLY transaction",
                "Use BEGIN without READ ONLY.");
    }

    /** The error for a write that cannot go through the log. */
    SqlError notLoggable(ErrorFields fromPostgres) {
        return isReader
                ? ReadReplica.WRITE_REFUSED
                : new SqlError(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "this statement writes, and in this form it cannot go through the log: "
                                + fromPostgres.message(),
                        null,
                        "Send the write itself.");
    }

    /** The error for a write that was detected after parts of its result had been sent. */
    SqlError tooLate(ErrorFields fromPostgres) {
        return isReader
                ? ReadReplica.WRITE_REFUSED
                : new SqlError(
                        SqlState.SERIALIZATION_FAILURE,
                        "this statement turned out to write after parts of the result had been sent: "
                                + fromPostgres.message(),
                        "It had no effect.",
                        "Send it again: it will go through the log at once.");
    }
}
