package io.omnisql.router;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.TestCluster;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.postgresql.PGConnection;

/** Checks a row of a table of scripts and their outcomes. */
final class Outcomes {
    private Outcomes() {}

    /**
     * A semicolon and a space separate the statements. The outcome of the last is its rows, the number of rows that it has written, or its
     * SQLSTATE.
     */
    static void check(Connection client, String script, String outcome) throws SQLException {
        List<String> statements = List.of(script.split("; ", -1));
        for (String sql : statements.subList(0, statements.size() - 1)) {
            TestCluster.execute(client, sql);
        }
        String name = client.unwrap(PGConnection.class).getPreferQueryMode() + ": " + script;
        try {
            assertThat(run(client, statements.getLast())).as("%s", name).isEqualTo(outcome);
        } catch (SQLException e) {
            assertThat(e.getSQLState()).as("%s: %s", name, e.getMessage()).isEqualTo(outcome);
        }
    }

    private static String run(Connection client, String sql) throws SQLException {
        if (sql.matches("(SELECT|WITH|EXECUTE|FETCH) .*|.* RETURNING .*")) {
            return String.join(" ", TestCluster.query(client, sql));
        }
        try (Statement statement = client.createStatement()) {
            return Integer.toString(statement.executeUpdate(sql));
        }
    }
}
