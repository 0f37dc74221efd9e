package io.omnisql.router.change;

import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.router.catalog.HistoryEntry;
import io.omnisql.router.wire.Sql;
import java.io.IOException;

/** Finds the errors that DDL gets only because a table has ranges. The router's copy of the schema has none, so it tries the statement there. */
public final class RangeErrors {
    private static final String FOREIGN_KEY_VIOLATION = "23503";

    /** The foreign keys in a message whose rows can refer to another group. */
    private static final String KEYS_ACROSS_GROUPS = """
            SELECT FROM pg_catalog.pg_constraint JOIN omnisql.sharded_table target ON target.relation = confrelid
            WHERE pg_catalog.strpos($1, 'constraint "' || conname || '"') > 0 AND NOT EXISTS (
              SELECT FROM omnisql.sharded_table source WHERE source.relation = conrelid AND source.distribution = target.distribution
                AND source.key = conkey[pg_catalog.array_position(confkey, target.key)])""";

    private final SchemaChange change;
    private final SchemaChange.Mark before;

    /** For the next statement of this change. */
    public RangeErrors(SchemaChange change) {
        this.change = change;
        this.before = change.mark();
    }

    /** Whether {@link #check} can throw for this error. */
    public static boolean isSuspect(SqlError error) {
        return error.sqlState().equals(FOREIGN_KEY_VIOLATION)
                || (error.sqlState().startsWith("42") && (error.message() + error.detail()).contains("partition"));
    }

    /** Throws 0A000 unless one PostgreSQL gives the statement this error too. */
    public void check(HistoryEntry.Step statement, SqlError error) throws IOException {
        if (!error.sqlState().equals(FOREIGN_KEY_VIOLATION)) {
            checkPartitioning(statement, error);
        } else if (refersAcrossGroups(statement, error)) {
            throw Sql.unsupported(
                    "a foreign key needs rows of another group: " + error.message(),
                    "Shard both tables together by a column of that key, or refer to a reference table.");
        }
    }

    private void checkPartitioning(HistoryEntry.Step statement, SqlError error) throws IOException {
        try {
            var _ = change.tryAfter(before, statement, _ -> true);
        } catch (SqlFailure withoutRanges) {
            if (withoutRanges.error().message().equals(error.message())) {
                return;
            }
        }
        throw new SqlFailure(new SqlError(
                SqlState.FEATURE_NOT_SUPPORTED,
                "a sharded table is partitioned by its key: " + error.message(),
                error.detail(),
                "Copy the rows into a new table that has the wanted definition."));
    }

    /** Each group validates a foreign key with its own rows. */
    private boolean refersAcrossGroups(HistoryEntry.Step statement, SqlError error) throws IOException {
        try {
            return !change.tryAfter(before, statement, session -> session.query(KEYS_ACROSS_GROUPS, error.message()))
                    .isEmpty();
        } catch (SqlFailure needsRows) {
            return false;
        }
    }
}
