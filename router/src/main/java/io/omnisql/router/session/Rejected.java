package io.omnisql.router.session;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.SqlError;
import io.vertx.core.buffer.Buffer;

/** An ErrorResponse for the client. It is an expected outcome, so it has no stack trace. */
final class Rejected extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Buffer message;

    Rejected(Buffer message) {
        super(null, null, false, false);
        this.message = message;
    }

    Buffer message() {
        return message;
    }

    SqlError error() {
        return BackendMessage.toError(message);
    }
}
