package io.omnisql.router.session;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.router.reference.Permit;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;

/** The errors that a client gets in place of internal ones. */
final class Errors {
    static final SqlError STATE_LOST = SqlError.of(
            SqlState.ADMIN_SHUTDOWN,
            "the session ends, because a server with its settings, locks or temporary objects was lost");

    static final SqlError TOO_LARGE = SqlError.withHint(
            SqlState.OUT_OF_MEMORY,
            "the router has too little memory for this message",
            "Use COPY for large data, and close prepared statements that are not needed.");

    private Errors() {}

    static SqlError lost(Exception cause) {
        return SqlError.withHint(
                SqlState.SERIALIZATION_FAILURE,
                "the transaction was rolled back, because a connection of the router was lost: " + cause.getMessage(),
                "Repeat the transaction.");
    }

    /** An ErrorResponse with these raw fields. */
    static Buffer of(Map<Character, String> fields) {
        Buffer message = Messages.begin('E');
        fields.forEach((code, text) -> message.appendBytes((code + text + '\0').getBytes(StandardCharsets.ISO_8859_1)));
        return Messages.end(message.appendByte((byte) 0));
    }

    /** Explains a guard's error, what partitioned tables lack, and the router's lock timeout. Returns all other errors as they are. */
    static Buffer forClient(Buffer message, boolean hasOwnTimeout) {
        SqlError error = BackendMessage.toError(message);
        if (error.sqlState().equals(Refusal.STATE) && error.message().startsWith("the statement needs rows of group")) {
            return BackendMessage.error(Refusal.unsupported(error.message() + ", which it cannot reach from here")
                    .error());
        }
        if (error.sqlState().equals(Refusal.STATE)
                && BackendMessage.field(message, 's').equals("omnisql_engine")) {
            return BackendMessage.error(new SqlError(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    error.message(),
                    error.detail(),
                    Objects.requireNonNullElse(error.hint(), "Name one shard key, or set omnisql.shard_key.")));
        }
        if (Permit.isMissing(error)) {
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
