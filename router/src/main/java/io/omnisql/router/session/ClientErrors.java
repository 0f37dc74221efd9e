package io.omnisql.router.session;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.protocol.WrongGroup;
import io.omnisql.router.catalog.Refusal;
import io.omnisql.router.reference.Permit;
import io.omnisql.router.transaction.Transaction;
import io.vertx.core.buffer.Buffer;

/** The errors that a client gets in place of internal ones. */
final class ClientErrors {
    private ClientErrors() {}

    /** Explains a guard's error, what partitioned tables lack, and the router's lock timeout. Returns all other errors as they are. */
    static Buffer explained(Buffer message, boolean hasOwnTimeout) {
        SqlError error = BackendMessage.toError(message);
        if (WrongGroup.matches(error.sqlState(), error.message())) {
            return BackendMessage.error(Refusal.unsupported(error.message() + ", which it cannot reach from here")
                    .error());
        }
        if (Refusal.isOfGuard(message) || Permit.isMissing(error)) {
            return BackendMessage.error(
                    new SqlError(SqlState.FEATURE_NOT_SUPPORTED, error.message(), null, error.hint()));
        }
        if (error.sqlState().equals("42809") && error.message().startsWith("cannot copy from partitioned table")) {
            return BackendMessage.error(
                    SqlError.withHint(SqlState.FEATURE_NOT_SUPPORTED, error.message(), "Use COPY (TABLE name) TO."));
        }
        if (error.sqlState().equals("42809")
                && error.message().startsWith("cannot add NOT VALID foreign key on partitioned table")) {
            return BackendMessage.error(SqlError.withHint(
                    SqlState.FEATURE_NOT_SUPPORTED, error.message(), "Validate the key, or leave NOT VALID out."));
        }
        if (hasOwnTimeout && error.sqlState().equals("55P03") && error.message().endsWith("lock timeout")) {
            return BackendMessage.error(SqlError.withHint(
                    SqlState.DEADLOCK_DETECTED,
                    "a transaction across groups has waited " + Transaction.LOCK_TIMEOUT
                            + " for a lock, which may be a deadlock",
                    "Repeat the transaction. Set lock_timeout to wait longer."));
        }
        return message;
    }
}
