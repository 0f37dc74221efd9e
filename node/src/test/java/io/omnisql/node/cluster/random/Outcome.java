package io.omnisql.node.cluster.random;

import java.io.IOException;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.PGStatement;

/**
 * The result of a statement.
 *
 * @param state SQLSTATE; null if the statement has succeeded
 * @param message the error's text, else the number of changed rows
 * @param rows sorted, columns joined by '|'
 */
record Outcome(@Nullable String state, String message, List<String> rows) {
    /** Executes a step, perhaps as a prepared statement with binary values. */
    static Outcome of(Connection connection, Step step, boolean isPrepared) throws SQLException {
        String copied = step.copied();
        if (copied == null) {
            return isPrepared ? ofPrepared(connection, step.sql()) : of(connection, step.sql());
        }
        try {
            long count =
                    connection.unwrap(PGConnection.class).getCopyAPI().copyIn(step.sql(), new StringReader(copied));
            return new Outcome(null, Long.toString(count), List.of());
        } catch (IOException e) {
            throw new SQLException(e);
        } catch (SQLException e) {
            return failed(e);
        }
    }

    static Outcome of(Connection connection, String sql) {
        try (Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            return succeeded(statement, statement.execute(sql));
        } catch (SQLException e) {
            return failed(e);
        }
    }

    private static Outcome ofPrepared(Connection connection, String sql) {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.unwrap(PGStatement.class).setPrepareThreshold(1);
            return succeeded(statement, statement.execute());
        } catch (SQLException e) {
            return failed(e);
        } catch (IllegalStateException e) {
            throw new IllegalStateException("The driver failed at " + sql + ": " + e.getMessage(), e);
        }
    }

    private static Outcome succeeded(Statement statement, boolean hasRows) throws SQLException {
        List<String> rows = new ArrayList<>();
        List<Integer> counts = new ArrayList<>();
        boolean isResultSet = hasRows;
        while (isResultSet || statement.getUpdateCount() >= 0) {
            counts.add(statement.getUpdateCount());
            if (isResultSet) {
                read(statement, rows);
            }
            isResultSet = statement.getMoreResults();
        }
        rows.sort(null);
        return new Outcome(null, counts.toString(), rows);
    }

    private static void read(Statement statement, List<String> rows) throws SQLException {
        try (ResultSet result = statement.getResultSet()) {
            int columns = result.getMetaData().getColumnCount();
            while (result.next()) {
                var line = new StringBuilder();
                for (int column = 1; column <= columns; column++) {
                    line.append(column == 1 ? "" : "|").append(text(result, column));
                }
                rows.add(line.toString());
            }
        }
    }

    /** The driver cannot convert every binary value to text, for example the time 24:00. Then the bytes are compared. */
    private static @Nullable String text(ResultSet result, int column) throws SQLException {
        try {
            return result.getString(column);
        } catch (DateTimeException notInJava) {
            return HexFormat.of().formatHex(result.getBytes(column));
        }
    }

    private static Outcome failed(SQLException e) {
        return new Outcome(String.valueOf(e.getSQLState()), String.valueOf(e.getMessage()), List.of());
    }

    boolean equals(Outcome other, boolean comparesRows) {
        return Objects.equals(state, other.state)
                && (state != null || (message.equals(other.message) && (!comparesRows || rows.equals(other.rows))));
    }

    @Override
    public String toString() {
        return state == null
                ? message + " " + rows.size() + " rows " + (rows.size() > 10 ? "" : rows)
                : state + " " + message;
    }
}
