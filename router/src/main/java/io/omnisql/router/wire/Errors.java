package io.omnisql.router.wire;

import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** The errors that any part of a session can raise. */
public final class Errors {
    /** Ends a session that cannot go on. */
    public static final SqlError STATE_LOST = SqlError.of(
            SqlState.ADMIN_SHUTDOWN,
            "the session ends, because a server with its settings, locks or temporary objects was lost");

    /** For a request beyond the limit of {@link Memory}. */
    public static final SqlError TOO_LARGE = SqlError.withHint(
            SqlState.OUT_OF_MEMORY,
            "the router has too little memory for this message",
            "Use COPY for large data, and close prepared statements that are not needed.");

    private Errors() {}

    /** For a connection that has failed before the commit. */
    public static SqlError lost(Exception cause) {
        return SqlError.withHint(
                SqlState.SERIALIZATION_FAILURE,
                "the transaction was rolled back, because a connection of the router was lost: " + cause.getMessage(),
                "Repeat the transaction.");
    }

    /** An ErrorResponse with these raw fields. */
    public static Buffer of(Map<Character, String> fields) {
        Buffer message = Messages.begin('E');
        fields.forEach((code, text) -> message.appendBytes((code + text + '\0').getBytes(StandardCharsets.ISO_8859_1)));
        return Messages.end(message.appendByte((byte) 0));
    }
}
