package io.omnisql.postgres.jdbc;

import io.omnisql.postgres.client.PostgresError;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/** One JDBC connection, for one thread. Closing it rolls an open transaction back. */
public final class JdbcSession implements Queries, AutoCloseable {
    private final Connection connection;
    private final Visit visit;

    JdbcSession(Connection connection, Visit visit) {
        this.connection = connection;
        this.visit = visit;
    }

    @Override
    public <T> List<T> list(String sql, RowReader<T> reader, Object... parameters) throws IOException {
        try {
            return run(connection, sql, reader, parameters);
        } catch (SQLException e) {
            throw translate(e);
        }
    }

    static <T> List<T> run(Connection connection, String sql, RowReader<T> reader, Object... parameters)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            List<T> values = new ArrayList<>();
            if (statement.execute()) {
                try (ResultSet rows = statement.getResultSet()) {
                    while (rows.next()) {
                        values.add(reader.read(rows));
                    }
                }
            }
            return values;
        }
    }

    static IOException translate(SQLException failure) {
        ServerErrorMessage error = failure instanceof PSQLException driver ? driver.getServerErrorMessage() : null;
        return error == null
                ? new IOException(failure.getMessage(), failure)
                : new PostgresError(String.valueOf(error.getSQLState()), String.valueOf(error.getMessage()));
    }

    @Override
    public void close() throws IOException {
        try (visit) {
            connection.close();
        } catch (SQLException e) {
            throw translate(e);
        }
    }
}
