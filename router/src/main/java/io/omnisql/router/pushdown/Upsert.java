package io.omnisql.router.pushdown;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.router.code.Reach;
import io.omnisql.router.statement.Tokens;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * An INSERT with a conflict target. postgres_fdw knows only {@code ON CONFLICT DO NOTHING}, so the router's PostgreSQL gets that, and the
 * groups get the client's clause. Rows can conflict only within a range, because every unique index includes the shard key.
 */
public final class Upsert {
    private static final String STAND_IN = "ON CONFLICT DO NOTHING";

    /** No row for a view, whose columns may differ from those of its table. */
    private static final String CONSTRAINT = """
            SELECT (SELECT pg_catalog.string_agg(pg_catalog.quote_ident(attname), ', ')
                    FROM pg_catalog.pg_constraint JOIN pg_catalog.pg_attribute ON attrelid = conrelid AND attnum = ANY (conkey)
                    WHERE conrelid = original AND conname = $2 AND contype IN ('p', 'u') AND conexclop IS NULL)
            FROM omnisql.replaced WHERE successor = pg_catalog.to_regclass($1)""";

    private final Tokens statement;
    private final int start;
    private final int end;
    private final Tokens clause;

    private Upsert(Tokens statement, int start) {
        this.statement = statement;
        this.start = start;
        this.end = statement.find("returning");
        this.clause = statement.slice(start, end);
    }

    /** Empty for any other statement. */
    public static Optional<Upsert> of(Tokens statement) {
        if (!statement.has(0, "insert", "into")) {
            return Optional.empty();
        }
        int start =
                Math.min(statement.find("on", "conflict", "("), statement.find("on", "conflict", "on", "constraint"));
        return start < statement.size() ? Optional.of(new Upsert(statement, start)) : Optional.empty();
    }

    /**
     * This upsert with columns in place of a constraint, whose name differs in each range. Throws 0A000 if the groups cannot run the clause: a
     * query in it would see the rows that the statement has written so far.
     */
    public Upsert resolved(Backend engine, Reach reach) throws IOException {
        boolean namesConstraint = clause.has(2, "on");
        List<Row> found = engine.query(
                CONSTRAINT, statement.slice(2, statement.afterName(2)).toString(), clause.name(4));
        if (found.isEmpty()
                || (namesConstraint && found.getFirst().optional(0) == null)
                || reach.mayWriteInFunctions()
                || reach.code()
                        .reachOf(clause.toString().getBytes(StandardCharsets.UTF_8))
                        .callsStoredCode()
                || clause.count("select") + clause.count("table") > 0) {
            throw Sql.unsupported(
                    "ON CONFLICT across groups needs a table with a unique index, and cannot use subqueries or user-defined functions",
                    "Send one statement for each shard key.");
        }
        if (engine.majorVersion() != PostgresVersion.V17.major() && mayReturnOldRows()) {
            throw Sql.unsupported(
                    "ON CONFLICT across groups cannot return the old values of rows",
                    "Send one statement for each shard key.");
        }
        return namesConstraint
                ? new Upsert(
                        Tokens.of(statement
                                .edit()
                                .replace(
                                        start + 2,
                                        start + 5,
                                        "(" + found.getFirst().text(0) + ")")
                                .toString()),
                        start)
                : this;
    }

    /** The router's PostgreSQL takes each row for a new one. {@code RETURNING WITH (OLD AS …)} has the word too. */
    private boolean mayReturnOldRows() {
        return IntStream.range(end, statement.size())
                .anyMatch(at -> statement.name(at).equals("old") || statement.has(at, "&"));
    }

    /** The whole statement. */
    public Tokens statement() {
        return statement;
    }

    /** From ON CONFLICT to before RETURNING. */
    public Tokens clause() {
        return clause;
    }

    /** Whether the clause has parameters, which the groups would not get. */
    public boolean hasParameters() {
        return clause.count("$") > 0;
    }

    /** The statement for the router's PostgreSQL. */
    public String forEngine() {
        return statement.edit().replace(start, end, STAND_IN).toString();
    }

    /** The statement for a group in place of one of postgres_fdw; empty if that stays. All must run in one new subtransaction. */
    public Optional<String> forGroup(String sql) {
        if (!sql.startsWith("INSERT INTO ")) {
            return Optional.empty();
        }
        Tokens insert = Tokens.of(sql);
        int columns = insert.afterName(2);
        int standIn = insert.find("on", "conflict");
        return standIn == insert.size()
                ? Optional.empty()
                : Optional.of(insert.edit()
                        .replace(columns, columns, "AS " + alias())
                        .replace(standIn, standIn + 4, checkedClause())
                        .toString());
    }

    private String alias() {
        int nameEnd = statement.afterName(2);
        return statement.text(statement.has(nameEnd, "as") ? nameEnd + 1 : nameEnd - 1);
    }

    /** A group gets the rows in several statements, so PostgreSQL would not notice a key that occurs twice. */
    private String checkedClause() {
        int action = clause.find("do", "update");
        if (action == clause.size()) {
            return clause.toString();
        }
        int where = action + clause.from(action).find("where");
        return "%s WHERE CASE WHEN omnisql.check_first_write(%s.xmin) THEN (%s) ELSE false END"
                .formatted(clause.slice(0, where), alias(), where == clause.size() ? "true" : clause.from(where + 1));
    }
}
