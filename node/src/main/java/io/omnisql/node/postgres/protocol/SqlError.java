package io.omnisql.node.postgres.protocol;

import org.jspecify.annotations.Nullable;

/** An error that OmniSQL itself reports, with the fields of a PostgreSQL error. */
public record SqlError(
        String sqlState,
        String message,
        @Nullable String detail,
        @Nullable String hint) {

    /** Without detail and hint. */
    public static SqlError of(String sqlState, String message) {
        return new SqlError(sqlState, message, null, null);
    }

    /** With a hint. */
    public static SqlError withHint(String sqlState, String message, String hint) {
        return new SqlError(sqlState, message, null, hint);
    }
}
