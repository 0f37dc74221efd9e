package io.omnisql.postgres.protocol;

import org.jspecify.annotations.Nullable;

/** An error that OmniSQL itself reports, with the fields of a PostgreSQL error. */
public record SqlError(
        String sqlState,
        String message,
        @Nullable String detail,
        @Nullable String hint) {

    /** The error for a session whose login role no longer has its name. */
    public static final SqlError ROLE_REPLACED = withHint(
            SqlState.INVALID_AUTHORIZATION_SPECIFICATION,
            "the role of this session was dropped or renamed",
            "Connect again.");

    /** Without detail and hint. */
    public static SqlError of(String sqlState, String message) {
        return new SqlError(sqlState, message, null, null);
    }

    /** With a hint. */
    public static SqlError withHint(String sqlState, String message, String hint) {
        return new SqlError(sqlState, message, null, hint);
    }
}
