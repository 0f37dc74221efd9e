package io.omnisql.router.wire;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.SqlError;
import io.vertx.core.buffer.Buffer;

/** An ErrorResponse for the client. It is an expected outcome, so it has no stack trace. */
public final class Rejected extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Buffer message;

    /** Takes a whole ErrorResponse. */
    public Rejected(Buffer message) {
        super(null, null, false, false);
        this.message = message;
    }

    /** The ErrorResponse with all its fields. */
    public Buffer message() {
        return message;
    }

    /** Its code and texts. */
    public SqlError error() {
        return BackendMessage.toError(message);
    }
}
