package io.omnisql.node.api.insights;

import io.omnisql.node.api.admin.NodeFacts;
import io.omnisql.node.api.client.LocalClient;
import io.omnisql.node.api.client.Result;
import io.omnisql.node.api.client.TransactionEnd;
import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.sql.OwnStatements;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/**
 * Asks PostgreSQL for the generic plan of a statement, without executing it. The planner may still call immutable and stable functions of a client. So
 * it works in a read-only transaction that is never committed, in a session of a role that cannot become a superuser. Methods block.
 */
final class Planner {
    private static final Duration PLANNING_MAX = Duration.ofSeconds(8);
    private static final int ATTEMPTS_MAX = 50;
    private static final String INDETERMINATE_TYPE = "42P18";
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$(\\d{1,5})");
    private static final String IS_SUPERUSER =
            "SELECT EXISTS (SELECT FROM pg_roles WHERE rolsuper AND pg_has_role(?::name, oid, 'SET'))";
    private static final String MAY_BECOME =
            "SELECT EXISTS (SELECT FROM pg_roles WHERE pg_has_role(?::name, oid, 'SET') AND rolname = ?::name)";

    private final NodeFacts node;

    Planner(NodeFacts node) {
        this.node = node;
    }

    /** Plans as the role that has run the statement, because its code must not run with the viewer's privileges. */
    GenericPlan plan(Findings.Text statement, String viewer, PlanRequest.Format format) throws IOException {
        String role = statement.role();
        PlannableText text = PlannableText.of(statement.text()).orElse(null);
        String problem;
        if (isSuperuser(role)) {
            problem = "A superuser has run this statement, and Insights plans nothing as a superuser.";
        } else if (!node.replicator().queries().single(MAY_BECOME, row -> row.getBoolean(1), viewer, role)) {
            problem = "Only a role that may SET ROLE to " + role + " gets this plan. Use: omnisql insights plan";
        } else if (statement.cut()) {
            problem = "The statement is too long to be planned here.";
        } else if (text == null) {
            problem = "Only a single query, INSERT, UPDATE, DELETE or MERGE without a semicolon is planned here.";
        } else {
            try {
                return new GenericPlan(
                        statement.database(),
                        statement.text(),
                        role,
                        explain(statement.database(), role, text, format),
                        null);
            } catch (PostgresError e) {
                problem = describe(e.error());
            }
        }
        return new GenericPlan(statement.database(), statement.text(), role, null, problem);
    }

    /** Errors of the class 42 other than a missing privilege come from the text. */
    private static String describe(SqlError error) {
        boolean isOfText =
                error.sqlState().startsWith("42") && !error.sqlState().equals(SqlState.INSUFFICIENT_PRIVILEGE);
        return "PostgreSQL cannot plan the statement: " + error.message() + "."
                + (isOfText
                        ? " Run EXPLAIN yourself, with values for the placeholders and the application's search_path."
                        : "");
    }

    private boolean isSuperuser(String role) throws IOException {
        return node.replicator().queries().single(IS_SUPERUSER, row -> row.getBoolean(1), role);
    }

    private String explain(String database, String role, PlannableText first, PlanRequest.Format format)
            throws PostgresError {
        long deadline = System.nanoTime() + PLANNING_MAX.toNanos();
        ReadLevel level = node.replicator().isReadReplica() ? ReadLevel.LOCAL : ReadLevel.LEADER;
        Map<String, String> startup = Map.of(
                "user",
                role,
                "database",
                database,
                "application_name",
                "omnisql-insights",
                "omnisql.read_level",
                level.text(),
                "lock_timeout",
                "2s");
        try (LocalClient client = LocalClient.open(node.sqlServer(), startup, deadline)) {
            PlannableText text = first;
            for (int attempt = 1; ; attempt++) {
                try {
                    String _ = run(client, "BEGIN ISOLATION LEVEL READ COMMITTED READ ONLY", deadline);
                    // The extended protocol would demand values for the placeholders, and plan for these.
                    return run(client, "EXPLAIN (GENERIC_PLAN, FORMAT " + format + ") " + text.sql(), deadline);
                } catch (PostgresError e) {
                    Matcher placeholder = PLACEHOLDER.matcher(e.error().message());
                    if (attempt == ATTEMPTS_MAX || !e.sqlState().equals(INDETERMINATE_TYPE) || !placeholder.find()) {
                        throw e;
                    }
                    text = text.withText(Integer.parseInt(placeholder.group(1)));
                    String _ = run(client, "ROLLBACK", deadline);
                }
            }
        }
    }

    /** Returns the lines of the first column. */
    private static String run(LocalClient client, String sql, long deadlineNanos) throws PostgresError {
        return switch (client.query(OwnStatements.marked(sql), deadlineNanos)) {
            case TransactionEnd.Committed(List<Result> results) ->
                results.stream()
                        .flatMap(result -> StreamSupport.stream(result.rows().spliterator(), false))
                        .map(row -> String.valueOf(row.getFirst()))
                        .collect(Collectors.joining("\n"));
            case TransactionEnd.Failed failed ->
                throw new PostgresError(failed.error().toError());
            case TransactionEnd.TooLarge _ -> throw new PostgresError(SqlState.OUT_OF_MEMORY, "the plan is too large");
            case TransactionEnd.Unknown(String reason) -> throw new PostgresError(SqlState.CANNOT_CONNECT_NOW, reason);
        };
    }
}
