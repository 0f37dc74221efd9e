package io.omnisql.router.statement;

import io.omnisql.postgres.sql.Classifier;
import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.Statement.Kind;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The parts of a statement that creates a relation from a query: CREATE TABLE AS, SELECT INTO or CREATE MATERIALIZED VIEW. They are
 * right only if PostgreSQL accepts the statement.
 *
 * @param explain the EXPLAIN ANALYZE before it, if any
 * @param columns the list of names with its parentheses, if any
 * @param options the access method, storage parameters and tablespace
 * @param query without WITH DATA or WITH NO DATA
 */
public record QueryRelation(
        Tokens explain, Form form, Tokens name, Tokens columns, Tokens options, Tokens query, boolean hasData) {
    /** What the statement creates, in the words of CREATE. */
    public enum Form {
        TABLE,
        UNLOGGED_TABLE,
        TEMPORARY_TABLE,
        MATERIALIZED_VIEW
    }

    private static final String[] MODIFIERS = {"global", "local", "temp", "temporary", "unlogged"};
    private static final String[] QUERIES = {"select", "values", "table", "with", "("};
    private static final String[] ANALYZE = {"analyze", "analyse"};
    private static final Pattern OFF = Pattern.compile("(?i)e?\\W*(false|off|0+)\\W*");
    private static final Tokens NONE = Tokens.of("");

    /** Empty for any other statement. It can be the body of a PREPARE. */
    public static Optional<QueryRelation> of(Outline outline, byte[] sql) {
        if (outline.traits().kind() != Kind.OTHER) {
            return Optional.empty();
        }
        Tokens all = withoutPrepare(sql);
        int start = afterAnalyze(all);
        if (all.has(start, "create")) {
            return ofCreate(all.slice(0, start), all.from(start + 1));
        }
        return all.hasAny(start, QUERIES) ? ofSelect(all.slice(0, start), all.from(start)) : Optional.empty();
    }

    /** The position of the statement that an EXPLAIN ANALYZE runs; otherwise 0. */
    public static int afterAnalyze(Tokens statement) {
        if (!statement.has(0, "explain", "(")) {
            boolean analyzes = statement.has(0, "explain") && statement.hasAny(1, ANALYZE);
            return !analyzes ? 0 : statement.has(2, "verbose") ? 3 : 2;
        }
        return statement.inside(1).split(",").reversed().stream()
                .filter(option -> option.hasAny(0, ANALYZE))
                .findFirst()
                .filter(last -> !OFF.matcher(last.from(1).toString()).matches())
                .map(_ -> statement.after(1))
                .orElse(0);
    }

    private static Tokens withoutPrepare(byte[] sql) {
        Tokens all = Tokens.of(sql);
        return all.has(0, "prepare") ? all.from(all.find("as") + 1) : all;
    }

    private static Optional<QueryRelation> ofCreate(Tokens explain, Tokens rest) {
        int at = 0;
        while (rest.hasAny(at, MODIFIERS)) {
            at++;
        }
        boolean isView = rest.has(at, "materialized", "view");
        int as = rest.find("as");
        if (!(isView || rest.has(at, "table")) || as == rest.size()) {
            return Optional.empty();
        }
        Tokens modifiers = rest.slice(0, at);
        at += isView ? 2 : 1;
        Tokens target = rest.slice(rest.has(at, "if", "not", "exists") ? at + 3 : at, as);
        Tokens name = nameAt(target);
        int options = target.has(name.size(), "(") ? target.after(name.size()) : name.size();
        boolean hasData = !rest.has(rest.size() - 3, "with", "no", "data");
        int end = rest.size() - (!hasData ? 3 : rest.has(rest.size() - 2, "with", "data") ? 2 : 0);
        return Optional.of(new QueryRelation(
                explain,
                isView ? Form.MATERIALIZED_VIEW : formOf(modifiers, name),
                name,
                target.slice(name.size(), options),
                target.from(options),
                rest.slice(as + 1, end),
                hasData));
    }

    private static Optional<QueryRelation> ofSelect(Tokens explain, Tokens select) {
        int into = 0;
        while (into < select.size() && !isIntoClause(select, into)) {
            into++;
        }
        if (into == select.size()) {
            return Optional.empty();
        }
        int at = into + 1;
        while (select.hasAny(at, MODIFIERS) && !endsName(select, at + 1)) {
            at++;
        }
        Tokens modifiers = select.slice(into + 1, at);
        at += select.has(at, "table") ? 1 : 0;
        Tokens name = nameAt(select.from(at));
        Tokens query =
                Tokens.of(select.edit().replace(into, at + name.size(), "").toString());
        return Optional.of(new QueryRelation(explain, formOf(modifiers, name), name, NONE, NONE, query, true));
    }

    private static boolean isIntoClause(Tokens select, int at) {
        boolean isOfWrite = select.hasAny(at - 1, "insert", "merge") && select.hasAny(at - 2, "(", ")");
        return select.has(at, "into") && !isOfWrite && !select.hasAny(at - 1, "as", ".");
    }

    /** A modifier such as TEMP can also be the name of the table. */
    private static boolean endsName(Tokens select, int at) {
        return select.name(at).isEmpty()
                || select.hasAny(at, "from", "where", "group", "having", "window", "union", "intersect", "except")
                || select.hasAny(at, "order", "limit", "offset", "fetch", "for");
    }

    /** Each part of a name can have Unicode escapes. */
    private static Tokens nameAt(Tokens start) {
        int end = -1;
        do {
            end += start.has(end + 1, "u", "&") ? 4 : 2;
            end += start.has(end, "uescape") ? 2 : 0;
        } while (start.has(end, "."));
        return start.slice(0, end);
    }

    private static Form formOf(Tokens modifiers, Tokens name) {
        if (modifiers.has(0, "unlogged")) {
            return Form.UNLOGGED_TABLE;
        }
        return modifiers.isEmpty() && !name.name(name.size() - 3).equals("pg_temp") ? Form.TABLE : Form.TEMPORARY_TABLE;
    }

    /** This statement with the text of the prepared statement that its query executes. */
    public QueryRelation withQuery(byte[] prepared) {
        return new QueryRelation(explain, form, name, columns, options, withoutPrepare(prepared), hasData);
    }

    /** The statement that creates the relation without running the query. */
    public String withoutData() {
        return definition(columns.toString()) + " AS " + query + " WITH NO DATA";
    }

    /** The CREATE with this list of columns in parentheses, and without the query. */
    public String definition(String columnList) {
        return "CREATE %s %s %s %s".formatted(form.name().replace('_', ' '), name, columnList, options);
    }

    /** The statement that adds the rows of the query to this table. A WITH that writes must stay at the top level. */
    public String insertInto(String table) {
        Tokens whole = query.unwrapped();
        boolean writes = whole.has(0, "with")
                && Classifier.classify(whole.toString().getBytes(StandardCharsets.UTF_8), Dialect.STANDARD)
                                .getFirst()
                                .kind()
                        == Kind.WRITE;
        int main = 0;
        while (writes && main < whole.size() && !beginsMainQuery(whole, main)) {
            main = whole.after(main);
        }
        return "%s %s INSERT INTO %s %s".formatted(explain, whole.slice(0, main), table, whole.from(main));
    }

    private static boolean beginsMainQuery(Tokens with, int at) {
        return with.hasAny(at, "select", "values", "table") || with.has(at - 1, ")", "(");
    }
}
