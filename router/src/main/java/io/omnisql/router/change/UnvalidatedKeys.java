package io.omnisql.router.change;

import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.router.statement.Tokens;
import io.omnisql.router.wire.Backend;
import java.io.IOException;
import java.util.Optional;

/** PostgreSQL 17 has no NOT VALID foreign keys on partitioned tables. So a sharded table gets a valid one, which VALIDATE CONSTRAINT accepts. */
public final class UnvalidatedKeys {
    /** Tells the client about it. */
    public static final SqlError WARNING =
            SqlError.of("01000", "a foreign key of a sharded table is validated at once, in spite of NOT VALID");

    private static final String LACKS_SUPPORT = """
            SELECT FROM omnisql.sharded_table
            WHERE relation = pg_catalog.to_regclass($1) AND pg_catalog.current_setting('server_version_num')::int < 180000""";

    private UnvalidatedKeys() {}

    /** An ALTER TABLE without the NOT VALID of its foreign keys. Empty if the statement can run as it is. */
    public static Optional<String> validated(Tokens statement, Backend group) throws IOException {
        if (!statement.has(0, "alter", "table")) {
            return Optional.empty();
        }
        Tokens.Edit edit = statement.edit();
        boolean isInKey = false;
        for (int at = 0; at < statement.size(); at = statement.after(at)) {
            isInKey = statement.has(at, "foreign", "key") || (isInKey && !statement.has(at, ","));
            if (isInKey && statement.has(at, "not", "valid")) {
                edit.replace(at, at + 2, "");
            }
        }
        int name = statement.has(2, "if", "exists") ? 4 : 2;
        String table = statement.slice(name, statement.afterName(name)).toString();
        return edit.hasChanges() && !group.query(LACKS_SUPPORT, table).isEmpty()
                ? Optional.of(edit.toString())
                : Optional.empty();
    }

    /** Throws 0A000 if that statement has failed with a violation, which NOT VALID would have tolerated. */
    public static void explain(SqlError error) {
        if (error.sqlState().equals("23503")) {
            throw new SqlFailure(new SqlError(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "a sharded table cannot have rows that violate a NOT VALID foreign key",
                    error.detail(),
                    "Correct those rows before you add the key."));
        }
    }
}
