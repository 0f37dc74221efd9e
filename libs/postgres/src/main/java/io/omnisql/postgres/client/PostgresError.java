package io.omnisql.postgres.client;

import io.omnisql.postgres.protocol.SqlError;
import java.io.IOException;

/** PostgreSQL returned an ErrorResponse. The session may still be usable. */
public final class PostgresError extends IOException {
    private static final long serialVersionUID = 1L;
    private final transient SqlError error;

    /** With this SQLSTATE and message. */
    public PostgresError(String sqlState, String message) {
        this(SqlError.of(sqlState, message));
    }

    /** With this error. */
    public PostgresError(SqlError error) {
        super(error.sqlState() + ": " + error.message());
        this.error = error;
    }

    /** The SQLSTATE, five characters. */
    public String sqlState() {
        return error.sqlState();
    }

    /** The error as PostgreSQL reported it. */
    public SqlError error() {
        return error;
    }
}
