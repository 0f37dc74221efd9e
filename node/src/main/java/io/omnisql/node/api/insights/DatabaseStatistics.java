package io.omnisql.node.api.insights;

import io.omnisql.postgres.jdbc.JdbcSession;
import io.omnisql.postgres.jdbc.QueryPool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the statistics of indexes and tables of this node's PostgreSQL. PostgreSQL shows them to every role that can connect to their
 * database. Methods block.
 */
final class DatabaseStatistics {
    /** The number of indexes, and of tables, that a node reports for a database. */
    static final int ENTRIES_MAX = 500;

    private static final int DATABASES_MAX = 100;
    private static final Duration QUERY_MAX = Duration.ofSeconds(2);
    private static final String UNSCANNED = SqlFiles.read("unscanned-indexes.sql");
    private static final String OVERDUE = SqlFiles.read("overdue-tables.sql");

    private static final String DATABASES = """
            SELECT datname FROM pg_database
            WHERE datallowconn AND datconnlimit <> -2 AND NOT datistemplate AND ?::text IN ('', datname) AND has_database_privilege(?::name, oid, 'CONNECT')
            ORDER BY datname""";

    /** A crash, a rewind and a snapshot discard all statistics, which only those of the whole server show. */
    private static final String COUNTED_SECONDS = """
            SELECT CASE WHEN current_setting('track_counts')::boolean
                        THEN extract(epoch FROM now() - greatest(pg_stat_get_db_stat_reset_time(oid), pg_stat_get_bgwriter_stat_reset_time()))::bigint END
            FROM pg_database WHERE datname = current_database()""";

    private final QueryPool queries;
    private final Path data;
    private final boolean isPrimary;

    DatabaseStatistics(QueryPool queries, Path data, boolean isPrimary) {
        this.queries = queries;
        this.data = data;
        this.isPrimary = isPrimary;
    }

    /** The databases of the question. It opens none after the deadline, a value of {@link System#nanoTime}. */
    List<Findings.Database> read(Question question, long deadlineNanos) throws IOException {
        List<Findings.Database> databases = new ArrayList<>();
        for (String name : queries.list(DATABASES, row -> row.getString(1), question.database(), question.role())) {
            boolean hasRoom = databases.size() < DATABASES_MAX && System.nanoTime() - deadlineNanos < 0;
            databases.add(
                    hasRoom
                            ? read(name)
                            : Findings.Database.missing(name, "there are too many for one report, so choose one"));
        }
        return databases;
    }

    private Findings.Database read(String name) {
        try (JdbcSession session = queries.open(name, QUERY_MAX)) {
            return new Findings.Database(
                    name,
                    session.single(COUNTED_SECONDS, row -> Math.max(0, row.getLong(1))),
                    session.list(UNSCANNED, this::index, ENTRIES_MAX),
                    isPrimary ? session.list(OVERDUE, DatabaseStatistics::table, ENTRIES_MAX) : List.of(),
                    null);
        } catch (IOException e) {
            return Findings.Database.missing(name, String.valueOf(e.getMessage()));
        }
    }

    private Findings.Index index(ResultSet row) throws SQLException {
        return new Findings.Index(
                row.getLong(1),
                row.getString(2),
                row.getString(3),
                row.getLong(4),
                ageSeconds(data.resolve(row.getString(5))));
    }

    /** PostgreSQL does not record when an index was built. A file system without a time of creation gives that of the last change. */
    private static long ageSeconds(Path file) {
        try {
            Instant created = Files.readAttributes(file, BasicFileAttributes.class)
                    .creationTime()
                    .toInstant();
            return Math.max(0, Duration.between(created, Instant.now()).toSeconds());
        } catch (IOException replaced) {
            return 0;
        }
    }

    private static Findings.Table table(ResultSet row) throws SQLException {
        return new Findings.Table(
                row.getString(1),
                row.getLong(2),
                row.getLong(3),
                row.getLong(4),
                row.getBoolean(5),
                row.getObject(6, Long.class),
                row.getBoolean(7));
    }
}
