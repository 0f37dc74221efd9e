package io.omnisql.postgres.protocol;

/** Carries an error for the client through calls and futures. It is an expected outcome, so it has no stack trace. */
public sealed class SqlFailure extends RuntimeException permits ProtocolViolation {
    private static final long serialVersionUID = 1L;
    private final transient SqlError error;

    /** Wraps the error. */
    public SqlFailure(SqlError error) {
        super(error.sqlState() + ": " + error.message(), null, false, false);
        this.error = error;
    }

    /** Wraps an error without detail and hint. */
    public SqlFailure(String sqlState, String message) {
        this(SqlError.of(sqlState, message));
    }

    /** The error for the client. */
    public SqlError error() {
        return error;
    }
}
