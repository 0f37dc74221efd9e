package io.omnisql.node.api.http;

import io.omnisql.node.postgres.protocol.SqlError;

/** The request cannot be executed and had no effect. {@link SqlResource} converts this exception into a response. */
final class RequestRefused extends Exception {
    private static final long serialVersionUID = 1L;
    private final transient SqlError error;

    RequestRefused(SqlError error) {
        super(error.message());
        this.error = error;
    }

    /** The request itself is malformed. */
    static RequestRefused malformed(String message) {
        return new RequestRefused(SqlError.of("08P01", message));
    }

    SqlError error() {
        return error;
    }
}
