package io.omnisql.node.transaction;

import io.omnisql.node.gateway.SqlError;
import org.jspecify.annotations.Nullable;

/** Why the applier refuses an entry about a prepared transaction. The errors are those of PostgreSQL. */
public enum PreparedRefusal {
    IN_USE("42710", "transaction identifier \"%s\" is already in use"),
    TOO_MANY("53200", "maximum number of prepared transactions reached"),
    MISSING("42704", "prepared transaction with identifier \"%s\" does not exist"),
    NOT_OWNER("42501", "permission denied to finish prepared transaction");

    private final String sqlState;
    private final String format;

    PreparedRefusal(String sqlState, String format) {
        this.sqlState = sqlState;
        this.format = format;
    }

    /** The error for the transaction with this name. */
    public SqlError error(String gid) {
        return new SqlError(
                sqlState,
                format.formatted(gid),
                null,
                this == NOT_OWNER ? "Must be superuser or the user that prepared the transaction." : null);
    }

    /** The error with this SQLSTATE, or {@code otherwise} if it is none of these. */
    public static SqlError of(@Nullable String sqlState, @Nullable String gid, SqlError otherwise) {
        for (PreparedRefusal refusal : values()) {
            if (gid != null && refusal.sqlState.equals(sqlState)) {
                return refusal.error(gid);
            }
        }
        return otherwise;
    }
}
