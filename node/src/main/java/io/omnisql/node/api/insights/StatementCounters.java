package io.omnisql.node.api.insights;

import io.omnisql.node.api.admin.NodeFacts;
import io.omnisql.node.api.roles.AdminSession;
import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.jdbc.JdbcSession;
import io.omnisql.postgres.jdbc.Queries;
import io.omnisql.postgres.log.Secrets;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.sql.OwnStatements;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Reads pg_stat_statements of this node's PostgreSQL as the role that asks, so PostgreSQL decides what it sees. Methods block. */
final class StatementCounters {
    private static final int STATEMENTS_MAX = 10_000;
    private static final Duration QUERY_MAX = Duration.ofSeconds(3);
    private static final Duration INSTALLATION_MAX = Duration.ofSeconds(2);
    private static final Duration POLL = Duration.ofMillis(50);
    private static final String INSTALL = SqlFiles.read("install.sql");

    private static final String NOT_LOADED =
            "PostgreSQL has not loaded pg_stat_statements. Install PostgreSQL's contrib if it is missing,"
                    + " add pg_stat_statements to the parameter shared_preload_libraries, set pg_stat_statements.track_utility to off, and restart the node.";
    private static final String NOT_INSTALLED =
            "The functions that read pg_stat_statements are missing. The leader creates them at the first use"
                    + " of Insights, if it has loaded the library and accepts writes. For a standby cluster, use Insights once at its source.";
    private static final String TURNED_OFF =
            "Statements are not counted. Set the parameter pg_stat_statements.track to top, and remove compute_query_id if you have set it."
                    + " That needs no restart.";
    private static final String DISCARDING =
            "Rarely used statements were discarded, so their sums are too low. Raise pg_stat_statements.max.";

    private static final String IS_LOADED =
            "SELECT EXISTS (SELECT FROM pg_settings WHERE name = 'pg_stat_statements.max')";
    private static final String IS_INSTALLED =
            "SELECT to_regproc('pg_omnisql_insights.statement_counters') IS NOT NULL";

    /** The node's own sessions are never tracked, so only the file has the value for clients. */
    private static final String STATE = """
            SELECT (extract(epoch FROM stats_reset) * 1000)::bigint, dealloc > 0,
                   current_setting('compute_query_id') = 'off'
                   OR EXISTS (SELECT FROM pg_file_settings WHERE name = 'pg_stat_statements.track' AND applied AND lower(setting) = 'none')
            FROM pg_omnisql_insights.statement_counters_info()""";

    /** A hidden statement has no id. A client's BEGIN or COMMIT shares its entry with those that the node adds. */
    private static final String OF_CLIENTS =
            """
            (SELECT left(encode(sha256((dbid || ' ' || userid || ' ' || queryid)::bytea), 'hex'), 12) AS id, datname, rolname, s.*
             FROM pg_omnisql_insights.statement_counters(true) s JOIN pg_database d ON d.oid = dbid JOIN pg_roles r ON r.oid = userid
             WHERE toplevel AND calls > 0 AND rolname <> '%s' AND right(query, %d) <> '%s'
               AND left(query, 40) !~* '^(begin|commit|rollback)( /[*] omnisql:node [*]/)?$') statements
            """.formatted(Names.SUPERUSER, OwnStatements.MARK.length(), OwnStatements.MARK);

    private static final String COUNTERS = """
            SELECT coalesce(id, ''), calls, total_exec_time, max_exec_time, rows, shared_blks_hit, shared_blks_read FROM %s
            WHERE ?::text IN ('', datname) ORDER BY id IS NULL, total_exec_time DESC LIMIT ?""".formatted(OF_CLIENTS);

    private static final String TEXTS = """
            SELECT id, datname, rolname, left(query, ?), length(query) > ? FROM %s
            WHERE id = ANY (string_to_array(?, ','))""".formatted(OF_CLIENTS);

    private final NodeFacts node;

    private record State(long since, boolean hasDiscarded, boolean isOff) {
        @Nullable
        String problem() {
            if (isOff) {
                return TURNED_OFF;
            }
            return hasDiscarded ? DISCARDING : null;
        }
    }

    StatementCounters(NodeFacts node) {
        this.node = node;
    }

    /** The counters of the costliest statements, or what the administrator must do to get them. */
    Findings.Statements counters(Question question) {
        try (JdbcSession session = open()) {
            if (!holds(session, IS_LOADED)) {
                return Findings.Statements.missing(NOT_LOADED);
            }
            if (!holds(session, IS_INSTALLED) && !awaitInstallation(session)) {
                return Findings.Statements.missing(NOT_INSTALLED);
            }
            return counters(session, question);
        } catch (IOException e) {
            return Findings.Statements.missing("pg_stat_statements cannot be read: " + e.getMessage());
        }
    }

    private static Findings.Statements counters(JdbcSession session, Question question) throws IOException {
        State state = session.single(STATE, row -> new State(row.getLong(1), row.getBoolean(2), row.getBoolean(3)));
        become(session, question.role());
        List<Findings.Counters> all = session.list(
                COUNTERS,
                row -> new Findings.Counters(
                        row.getString(1),
                        row.getLong(2),
                        row.getDouble(3),
                        row.getDouble(4),
                        row.getLong(5),
                        row.getLong(6),
                        row.getLong(7)),
                question.database(),
                STATEMENTS_MAX);
        var visible = all.stream().filter(counters -> !counters.id().isEmpty()).toList();
        String problem = visible.size() < STATEMENTS_MAX
                ? state.problem()
                : "Only the " + STATEMENTS_MAX + " costliest statements are added up. Choose one database.";
        return new Findings.Statements(state.since, visible, visible.size() < all.size(), problem);
    }

    /** The texts that the question names, as far as this node has them and the role may see them. */
    List<Findings.Text> texts(Question question) throws IOException {
        try (JdbcSession session = open()) {
            if (!holds(session, IS_LOADED) || !holds(session, IS_INSTALLED)) {
                return List.of();
            }
            become(session, question.role());
            return session.list(
                    TEXTS,
                    row -> new Findings.Text(
                            row.getString(1),
                            row.getString(2),
                            row.getString(3),
                            Secrets.removedFrom(row.getString(4)),
                            row.getBoolean(5)),
                    question.textCharsMax(),
                    question.textCharsMax(),
                    String.join(",", question.textsOf()));
        }
    }

    private JdbcSession open() throws IOException {
        return node.replicator().queries().open(Names.MAINTENANCE_DATABASE, QUERY_MAX);
    }

    /** The session then runs only the node's own query, which calls no code of a client. */
    static void become(JdbcSession session, String role) throws IOException {
        session.execute("SELECT set_config('role', ?, false)", role);
    }

    private static boolean holds(Queries session, String condition) throws IOException {
        return session.single(condition, row -> row.getBoolean(1));
    }

    /** All nodes get the question at once: the leader creates the functions, and the others wait for its WAL. */
    private boolean awaitInstallation(Queries session) throws IOException {
        long deadline = System.nanoTime() + INSTALLATION_MAX.toNanos();
        if (node.replicator().primary() != null) {
            try (var leader =
                    AdminSession.open(node.sqlServer(), Names.SUPERUSER, Names.MAINTENANCE_DATABASE, deadline)) {
                var _ = leader.rows(INSTALL);
            } catch (PostgresError e) {
                if (!holds(session, IS_INSTALLED)) { // Otherwise another request was faster.
                    throw e;
                }
            }
        }
        while (!holds(session, IS_INSTALLED)) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
        return true;
    }
}
