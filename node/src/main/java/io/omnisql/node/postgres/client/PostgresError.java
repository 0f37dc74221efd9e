package io.omnisql.node.postgres.client;

import io.omnisql.node.postgres.protocol.SqlError;
import java.io.IOException;

/** PostgreSQL returned an ErrorResponse. The session may still be usable. */
public final class PostgresError extends IOException {
    private static final long serialVersionUID = 1L;
    private final String sqlState;
    private final String serverMessage;

    /** With PostgreSQL's own SQLSTATE and message. */
    public PostgresError(String sqlState, String message) {
        super(sqlState + ": " + message);
        this.sqlState = sqlState;
        this.serverMessage = message;
    }

    /** With the SQLSTATE and the message of this error. */
    public PostgresError(SqlError error) {
        this(error.sqlState(), error.message());
    }

    /** The SQLSTATE, five characters. */
    public String sqlState() {
        return sqlState;
    }

    /** PostgreSQL's message without the SQLSTATE. */
    public String serverMessage() {
        return serverMessage;
    }
}
