package io.omnisql.router.code;

import io.omnisql.postgres.protocol.Messages;
import io.omnisql.router.code.Reference.Use;
import io.omnisql.router.code.UsageScanner.Strings;
import io.omnisql.router.statement.Tokens;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** What DDL or TRUNCATE evaluates at once, such as the default of a new column. Most DDL only stores the code that it names. */
public final class Evaluation {
    /** Whether expressions with these names could run a client's code. Any type can contain a domain, and operators and casts need no name. */
    private static final String MAY_RUN_CODE = """
            SELECT FROM pg_catalog.pg_proc WHERE oid >= 16384 AND proname = ANY ($1::pg_catalog.name[])
            UNION ALL SELECT FROM pg_catalog.pg_type WHERE oid >= 16384 AND typname = ANY ($1::pg_catalog.name[])
              AND EXISTS (SELECT FROM pg_catalog.pg_type WHERE oid >= 16384 AND typtype = 'd')
            UNION ALL SELECT FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_language l ON l.oid = prolang
            WHERE p.oid >= 16384 AND lanname NOT IN ('c', 'internal')
              AND p.oid IN (SELECT castfunc FROM pg_catalog.pg_cast UNION ALL SELECT oprcode FROM pg_catalog.pg_operator)""";

    /** The scanner takes the ON UPDATE of a foreign key for a write. */
    private static final Set<Feature> HARMLESS = Set.of(Feature.WRITE, Feature.NEXT_VALUE);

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
        } else if (action.has(0, "add") && !isKey && action.find("not", "valid") == action.size()) {
            if (action.find("default") == action.size()) {
                stored.add(new Reference(Use.ALTER, ""));
            }
            add(action.from(action.has(1, "column") ? 2 : 1));
        }
    }

    private void add(Tokens expression) {
        if (!expression.isEmpty()) {
            expressions.append("SELECT ").append(expression).append(';');
            stored.add(new Reference(Use.ALTER, table));
        }
    }

    /** Whether {@link #check} could fail in this session's schema. It is much quicker than reading the stored code after each DDL. */
    public boolean needsCheck(Backend session) throws IOException {
        Tokens tokens = Tokens.of(text());
        List<String> names = IntStream.range(0, tokens.size())
                .mapToObj(tokens::name)
                .distinct()
                .toList();
        return stored.stream().anyMatch(each -> each.use() != Use.ALTER)
                || !UsageScanner.ofStatement(text(), Strings.VALUES, Set.of()).features().stream()
                        .allMatch(feature -> HARMLESS.contains(feature) || feature.isHarmlessAlone())
                || !session.query(MAY_RUN_CODE, Sql.array(names)).isEmpty();
    }

    private byte[] text() {
        return expressions.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Throws 0A000 if the result could differ from that in one PostgreSQL. */
    public void check(SchemaCode code) {
        Limits.checkEvaluation(code.reachOf(text(), stored), table.isEmpty() || code.isInSeveralGroups(table));
    }
}
