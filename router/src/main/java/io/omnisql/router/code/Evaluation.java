package io.omnisql.router.code;

import io.omnisql.postgres.protocol.Messages;
import io.omnisql.router.code.Reference.Use;
import io.omnisql.router.statement.Tokens;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** What DDL or TRUNCATE evaluates at once, such as the default of a new column. Most DDL only stores the code that it names. */
public final class Evaluation {
    private final StringBuilder expressions = new StringBuilder();
    private final Set<Reference> stored = new HashSet<>();

    /** The raw name of the table for whose rows it runs; empty if it may run in any group. */
    private String table = "";

    private Evaluation() {}

    /** Empty if the statement evaluates nothing. */
    public static Optional<Evaluation> of(Tokens statement) {
        var found = new Evaluation();
        if (statement.has(0, "alter", "table")) {
            found.afterTable(statement.from(statement.has(2, "if", "exists") ? 4 : 2))
                    .split(",")
                    .forEach(action -> found.addAction(action, new Reference(Use.VALIDATE, found.table)));
        } else if (statement.has(0, "alter", "domain")) {
            int end = statement.afterName(2);
            found.addAction(statement.from(end), new Reference(Use.TYPE, Messages.raw(statement.name(end - 1))));
        } else if (statement.has(0, "create", "index") || statement.has(0, "create", "unique", "index")) {
            found.add(found.afterTable(statement.from(statement.find("on") + 1)));
        } else if (statement.has(0, "create")) {
            found.add(statement.from(statement.find("for", "values")));
        } else if (statement.has(0, "truncate")) {
            for (int at = 1; at < statement.size(); at++) {
                if (!statement.name(at).isEmpty()) {
                    String name = statement.has(at, "cascade") ? "" : statement.name(at);
                    found.stored.add(new Reference(Use.TRUNCATE, Messages.raw(name)));
                }
            }
        }
        return found.stored.isEmpty() ? Optional.empty() : Optional.of(found);
    }

    private Tokens afterTable(Tokens rest) {
        int end = rest.afterName(rest.has(0, "only") ? 1 : 0);
        table = Messages.raw(rest.name(end - 1));
        return rest.from(rest.has(end, "*") ? end + 1 : end);
    }

    private void addAction(Tokens action, Reference checks) {
        Tokens change = action.has(0, "alter") ? action.from(action.has(1, "column") ? 3 : 2) : action;
        boolean rewrites = change.has(0, "type") || change.has(0, "set", "data") || change.has(0, "set", "expression");
        boolean isKey = action.hasAny(action.has(1, "constraint") ? 3 : 1, "primary", "unique", "foreign");
        if (rewrites || action.hasAny(0, "validate", "attach")) {
            stored.add(checks);
            add(change);
        } else if (action.has(0, "add") && !isKey && action.count("not", "valid") == 0) {
            add(action.from(action.has(1, "column") ? 2 : 1));
        }
    }

    private void add(Tokens expression) {
        if (!expression.isEmpty()) {
            expressions.append("SELECT ").append(expression).append(';');
            stored.add(new Reference(Use.ALTER, table));
        }
    }

    /** Throws 0A000 if the result could differ from that in one PostgreSQL. */
    public void check(StoredCode code) {
        Limits.checkEvaluation(
                code.reachOf(expressions.toString().getBytes(StandardCharsets.UTF_8), stored),
                table.isEmpty() || code.isInSeveralGroups(table));
    }
}
