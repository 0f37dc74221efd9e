package io.omnisql.node.api.http;

import io.omnisql.postgres.protocol.SqlError;

/** The request cannot be executed and had no effect. The endpoint converts this exception into a response. */
public final class RequestRefused extends Exception {
    private static final long serialVersionUID = 1L;
    private final transient SqlError error;

    RequestRefused(SqlError error) {
        super(error.message());
        this.error = error;
    }

    RequestRefused(String sqlState, String message) {
        this(SqlError.of(sqlState, message));
    }

    /** This node cannot execute the request now. */
    static RequestRefused tryAgain(String sqlState, String message) {
        return new RequestRefused(SqlError.withHint(sqlState, message, "Try again, or another node."));
    }

    /** The request itself is malformed. */
    static RequestRefused malformed(String message) {
        return new RequestRefused("08P01", message);
    }

    /** The reason. */
    public SqlError error() {
        return error;
    }
}
