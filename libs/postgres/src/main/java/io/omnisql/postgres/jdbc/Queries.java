package io.omnisql.postgres.jdbc;

import java.io.IOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;

/** Runs the node's own statements through JDBC. Calls block for a bounded time. An error of PostgreSQL is a {@code PostgresError}. */
public interface Queries {
    /** Turns the current row into a value. */
    @FunctionalInterface
    interface RowReader<T> {
        /** Must not move to another row. */
        T read(ResultSet row) throws SQLException;
    }

    /** Runs one statement, with a parameter for each {@code ?}, and returns its rows. */
    <T> List<T> list(String sql, RowReader<T> reader, Object... parameters) throws IOException;

    /** Runs a query that must return exactly one row. */
    default <T> T single(String sql, RowReader<T> reader, Object... parameters) throws IOException {
        List<T> rows = list(sql, reader, parameters);
        if (rows.size() != 1) {
            throw new IOException("Expected one row, got " + rows.size() + " from: " + sql);
        }
        return rows.getFirst();
    }

    /** Runs a statement whose rows are not needed. */
    default void execute(String sql, Object... parameters) throws IOException {
        var _ = list(sql, _ -> true, parameters);
    }
}
