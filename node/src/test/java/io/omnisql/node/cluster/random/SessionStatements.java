package io.omnisql.node.cluster.random;

import io.omnisql.node.cluster.random.Schema.Column;
import io.omnisql.node.cluster.random.Schema.Source;
import io.omnisql.node.cluster.random.Schema.Table;
import java.util.List;
import java.util.stream.Stream;

/** Random statements that use the state of a session: settings, cursors, prepared statements, temporary tables. */
final class SessionStatements {
    private final Choice choice;
    private final Changes changes;

    SessionStatements(Choice choice, Changes changes) {
        this.choice = choice;
        this.changes = changes;
    }

    List<Step> next(Schema schema) {
        Table table = choice.of(schema.tables());
        return switch (choice.below(6)) {
            case 0, 1 -> steps(schema, setting());
            case 2 -> cursor(schema, table);
            case 3 -> prepared(schema);
            case 4 -> List.of(copied(schema, table));
            default ->
                steps(
                        schema,
                        choice.of(
                                "LOCK TABLE " + table.name() + " IN "
                                        + choice.of("SHARE ROW EXCLUSIVE", "ROW EXCLUSIVE") + " MODE",
                                "SET CONSTRAINTS ALL " + choice.of("DEFERRED", "IMMEDIATE"),
                                "SELECT pg_advisory_xact_lock(" + choice.below(3) + ")",
                                "ANALYZE " + table.name(),
                                "EXPLAIN (COSTS OFF) " + changes.next(schema).sql()));
        };
    }

    private static List<Step> steps(Schema schema, String... statements) {
        return Stream.of(statements).map(sql -> Step.withOwnRows(sql, schema)).toList();
    }

    private String setting() {
        return choice.of("SET ", "SET LOCAL ")
                + choice.of(
                        "TimeZone = " + choice.of("'America/New_York'", "'Asia/Kathmandu'", "'UTC'"),
                        "DateStyle = " + choice.of("'German'", "'SQL, DMY'", "'ISO, YMD'"),
                        "IntervalStyle = " + choice.of("sql_standard", "iso_8601"),
                        "bytea_output = escape",
                        "extra_float_digits = 0",
                        "xmloption = document",
                        "standard_conforming_strings = on",
                        "default_transaction_isolation = 'repeatable read'",
                        "lc_monetary = 'C'",
                        "row_security = on");
    }

    private List<Step> cursor(Schema schema, Table table) {
        if (table.key().isEmpty()) {
            return steps(schema, "DECLARE c CURSOR FOR SELECT * FROM " + table.name(), "MOVE 3 FROM c", "CLOSE c");
        }
        return steps(
                schema,
                "DECLARE c CURSOR FOR SELECT * FROM " + table.name() + " ORDER BY " + Creations.names(table.key())
                        + " FOR UPDATE",
                "FETCH " + choice.between(1, 4) + " FROM c",
                choice.of("DELETE FROM ", "DELETE FROM ONLY ") + table.name() + " WHERE CURRENT OF c",
                "CLOSE c");
    }

    private List<Step> prepared(Schema schema) {
        String sql = changes.next(schema).sql();
        if (!sql.startsWith("INSERT")
                && !sql.startsWith("UPDATE")
                && !sql.startsWith("DELETE")
                && !sql.startsWith("MERGE")) {
            return steps(schema, "SELECT currval('numbers') IS NULL");
        }
        // The driver remembers that a text returned no rows, and fails if it does later. It does so with any
        // PostgreSQL.
        String name = sql.contains("RETURNING") ? "with_rows" : "p";
        return steps(
                schema, "PREPARE " + name + " AS " + sql, "EXECUTE " + name, "EXECUTE " + name, "DEALLOCATE " + name);
    }

    /** A temporary table with another table's rows. */
    private Step copied(Schema schema, Table table) {
        String name = "tmp" + (schema.created() + 1);
        List<Column> columns = table.comparable().stream()
                .map(each -> new Column(each.name(), each.type(), Source.WRITTEN))
                .toList();
        return Step.of(
                "CREATE TEMP TABLE " + name + " AS SELECT " + Creations.names(columns) + " FROM " + table.name(),
                schema.named(1).with(new Table(name, columns, List.of(), true)));
    }
}
