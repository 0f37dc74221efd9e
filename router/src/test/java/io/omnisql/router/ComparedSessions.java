package io.omnisql.router;

import io.omnisql.testkit.TestCluster;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** A session of a plain PostgreSQL and one of a router. Both get each statement, unless the router refuses it with 0A000. */
final class ComparedSessions implements AutoCloseable {
    private static final String REFUSED = "0A000";
    private static final String EMPTY_SCHEMA =
            "DROP SCHEMA IF EXISTS compared CASCADE; CREATE SCHEMA compared; GRANT USAGE ON SCHEMA compared TO PUBLIC";

    /** The results of all comparisons. */
    static final class Counts {
        private int equal;
        private int equalErrors;
        private int refused;
        private int different;

        int equal() {
            return equal;
        }

        @Override
        public String toString() {
            return "%d equal results, %d equal errors, %d refused, %d different"
                    .formatted(equal, equalErrors, refused, different);
        }
    }

    /** Rows and notices are sorted. A failed statement has only its SQLSTATE. */
    private record Outcome(String state, List<String> lines, String message) {
        boolean equalsApartFromMessage(Outcome other) {
            return state.equals(other.state) && lines.equals(other.lines);
        }

        @Override
        public String toString() {
            return state.isEmpty() ? lines.toString() : state + " " + message;
        }
    }

    private final Connection plain;
    private final Connection sharded;
    private final Counts counts;
    private final List<String> differences = new ArrayList<>();
    private final List<String> recent = new ArrayList<>();
    private boolean isInBlock;
    private boolean hasEqualRows = true;

    /** Takes over both connections. */
    ComparedSessions(Connection plain, Connection sharded, Counts counts) {
        this.plain = plain;
        this.sharded = sharded;
        this.counts = counts;
    }

    /** Replaces the schema of the last comparison. Only the router gets the second text. */
    void define(String schema, String sharding) throws SQLException {
        inBoth("SET search_path = compared; SET TimeZone = 'UTC'");
        inBoth("BEGIN; " + EMPTY_SCHEMA + "; " + schema + "; COMMIT");
        TestCluster.execute(sharded, sharding.split(";\n", -1));
    }

    /** Until COMMIT or ROLLBACK, a statement that fails is rolled back alone. */
    void begin() throws SQLException {
        inBoth("BEGIN");
        recent.add("BEGIN");
        isInBlock = true;
    }

    /** Runs a statement, and notes any difference. */
    void compare(String sql) throws SQLException {
        isInBlock &= !sql.equals("COMMIT") && !sql.equals("ROLLBACK");
        Outcome seen = alone(sharded, sql);
        if (seen.state.equals(REFUSED)) {
            counts.refused++;
            if (sql.equals("COMMIT")) {
                TestCluster.execute(plain, "ROLLBACK");
            }
        } else {
            count(sql, alone(plain, sql), seen);
        }
        recent.add(seen.state.isEmpty() ? sql : sql + " -- " + seen.state);
    }

    /** Like {@link #compare}, in a block of its own. */
    void compareAndRollBack(String sql) throws SQLException {
        inBoth("BEGIN");
        compare(sql);
        inBoth("ROLLBACK");
        recent.clear();
    }

    /** Compares the answers of the first role to queries that must not be refused. */
    void compareRows(List<String> queries) throws SQLException {
        inBoth("RESET ROLE");
        for (String query : queries) {
            Outcome right = outcome(plain, query);
            Outcome seen = outcome(sharded, query);
            if (!seen.state.isEmpty() || !seen.equalsApartFromMessage(right)) {
                hasEqualRows = false;
                count("the rows", without(right, seen), without(seen, right));
            }
        }
        recent.clear();
    }

    private static Outcome without(Outcome all, Outcome others) {
        List<String> rest = new ArrayList<>(all.lines);
        others.lines.forEach(rest::remove);
        return new Outcome(all.state, rest, all.message);
    }

    /** Whether the last {@link #compareRows} has found no difference. */
    boolean hasEqualRows() {
        return hasEqualRows;
    }

    /** Each one has the statements since the rows were last equal. */
    List<String> differences() {
        return differences;
    }

    private void count(String sql, Outcome right, Outcome seen) {
        if (!seen.equalsApartFromMessage(right)) {
            counts.different++;
            differences.add("%n%s%n  PostgreSQL: %s%n  router:     %s%n  after:      %s%n"
                    .formatted(sql, right, seen, String.join("\n              ", recent)));
        } else if (seen.state.isEmpty()) {
            counts.equal++;
        } else {
            counts.equalErrors++;
        }
    }

    private void inBoth(String sql) throws SQLException {
        TestCluster.execute(plain, sql);
        TestCluster.execute(sharded, sql);
    }

    private Outcome alone(Connection session, String sql) throws SQLException {
        if (!isInBlock) {
            return outcome(session, sql);
        }
        TestCluster.execute(session, "SAVEPOINT compared");
        Outcome outcome = outcome(session, sql);
        TestCluster.execute(session, (outcome.state.isEmpty() ? "" : "ROLLBACK TO compared; ") + "RELEASE compared");
        return outcome;
    }

    private static Outcome outcome(Connection session, String sql) throws SQLException {
        try (Statement statement = session.createStatement()) {
            statement.setEscapeProcessing(false);
            List<String> lines = new ArrayList<>();
            for (boolean hasRows = statement.execute(sql);
                    hasRows || statement.getUpdateCount() >= 0;
                    hasRows = statement.getMoreResults()) {
                lines.addAll(hasRows ? rows(statement.getResultSet()) : List.of(statement.getUpdateCount() + " rows"));
            }
            Stream<String> notices = Stream.iterate(
                            statement.getWarnings(), Objects::nonNull, SQLWarning::getNextWarning)
                    .map(notice -> "notice: " + notice.getMessage());
            return new Outcome(
                    "", Stream.concat(lines.stream(), notices).sorted().toList(), "");
        } catch (SQLException e) {
            if (session.isClosed()) {
                throw new SQLException("The session has ended in: " + sql, e);
            }
            return new Outcome(e.getSQLState(), List.of(), String.valueOf(e.getMessage()));
        }
    }

    private static List<String> rows(ResultSet rows) throws SQLException {
        List<String> lines = new ArrayList<>();
        while (rows.next()) {
            var line = new StringJoiner("|");
            for (int column = 1; column <= rows.getMetaData().getColumnCount(); column++) {
                line.add(rows.getString(column));
            }
            lines.add(line.toString());
        }
        return lines;
    }

    @Override
    public void close() throws SQLException {
        try (plain) {
            sharded.close();
        }
    }
}
