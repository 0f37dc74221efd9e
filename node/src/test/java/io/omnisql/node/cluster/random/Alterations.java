package io.omnisql.node.cluster.random;

import io.omnisql.node.cluster.random.Schema.Column;
import io.omnisql.node.cluster.random.Schema.Source;
import io.omnisql.node.cluster.random.Schema.Table;
import java.util.ArrayList;
import java.util.List;

/** Random DDL statements about existing tables. */
final class Alterations {
    private final Choice choice;
    private final Creations definitions;
    private final Structures structures;

    Alterations(Choice choice, Creations definitions) {
        this.choice = choice;
        this.definitions = definitions;
        this.structures = new Structures(choice);
    }

    List<Step> next(Schema schema) {
        if (schema.tables().isEmpty()) {
            return definitions.table(schema);
        }
        Table table = choice.of(schema.tables());
        return switch (choice.below(20)) {
            case 0, 1 -> definitions.table(schema);
            case 2, 3, 4 -> List.of(addColumn(schema, table));
            case 5 -> List.of(dropColumn(schema, table));
            case 6 -> List.of(renameColumn(schema, table));
            case 7, 8 -> List.of(changeType(schema, table));
            case 9 -> List.of(tableAs(schema, table));
            case 10 -> List.of(renameOrDrop(schema, table));
            case 11 -> List.of(Step.of(other(table), schema));
            case 14, 15, 16, 17 -> structures.next(schema, table);
            case 12 -> List.of(Step.of(nested(other(table)), schema));
            case 13 -> List.of(Step.of(aboutTypes(schema), schema.named(1)));
            default -> List.of(Step.of(definitions.extra(table), schema));
        };
    }

    private Step addColumn(Schema schema, Table table) {
        List<Column> columns = new ArrayList<>(table.columns());
        String column = definitions.column(columns, "a" + (schema.created() + 1));
        String sql = "ALTER TABLE " + table.name() + " ADD COLUMN " + column;
        if (choice.oneIn(4)) {
            sql += ", ADD COLUMN " + definitions.column(columns, "b" + (schema.created() + 1));
        }
        return Step.of(choice.oneIn(6) ? nested(sql) : sql, schema.named(1).replace(table, each -> each.with(columns)));
    }

    private Step dropColumn(Schema schema, Table table) {
        Column dropped = choice.of(
                table.columns().isEmpty()
                        ? List.of(new Column("none", ColumnType.INT, Source.WRITTEN))
                        : table.columns());
        List<Column> columns =
                table.columns().stream().filter(each -> !each.equals(dropped)).toList();
        return Step.of(
                "ALTER TABLE " + table.name() + " DROP COLUMN " + dropped.name() + choice.of("", " CASCADE"),
                schema.replace(table, each -> each.with(columns)));
    }

    private Step renameColumn(Schema schema, Table table) {
        List<Column> free = table.free();
        if (free.isEmpty()) {
            return Step.of("COMMENT ON TABLE " + table.name() + " IS NULL", schema);
        }
        Column old = choice.of(free);
        var renamed = new Column("\"R " + (schema.created() + 1) + "\"", old.type(), old.source());
        return Step.of(
                "ALTER TABLE " + table.name() + " RENAME " + old.name() + " TO " + renamed.name(),
                schema.named(1)
                        .replace(
                                table,
                                each -> each.with(each.columns().stream()
                                        .map(one -> one.equals(old) ? renamed : one)
                                        .toList())));
    }

    private Step changeType(Schema schema, Table table) {
        List<Column> free = table.free();
        if (free.isEmpty()) {
            return Step.of("COMMENT ON TABLE " + table.name() + " IS 'without columns'", schema);
        }
        Column old = choice.of(free);
        boolean isVolatile = choice.oneIn(4);
        var changed = new Column(old.name(), ColumnType.TEXT, isVolatile ? Source.VOLATILE : Source.WRITTEN);
        // Random values must not reach a child table, whose column is still compared.
        String target = (isVolatile ? "ONLY " : "") + table.name();
        return Step.of(
                "ALTER TABLE " + target + " ALTER " + old.name() + " DROP DEFAULT, ALTER " + old.name()
                        + " TYPE text USING " + (isVolatile ? "random()::text" : old.name() + "::text || '+'"),
                schema.replace(
                        table,
                        each -> each.with(each.columns().stream()
                                .map(one -> one.equals(old) ? changed : one)
                                .toList())));
    }

    private Step tableAs(Schema schema, Table table) {
        String name = "as" + (schema.created() + 1);
        List<Column> columns = table.comparable().stream()
                .map(each -> new Column(each.name(), each.type(), Source.WRITTEN))
                .toList();
        String query = "SELECT " + Creations.names(columns) + " FROM " + table.name();
        String sql = switch (choice.below(4)) {
            case 0 -> "SELECT " + Creations.names(columns) + " INTO " + name + " FROM " + table.name();
            case 1 -> "CREATE TABLE " + name + " AS " + query + " WITH NO DATA";
            case 2 -> nested("CREATE TABLE " + name + " AS " + query);
            default -> "CREATE TABLE " + name + " AS " + query;
        };
        return Step.of(sql, schema.named(1).with(new Table(name, columns, List.of(), false)));
    }

    private Step renameOrDrop(Schema schema, Table table) {
        if (choice.oneIn(2)) {
            var renamed = new Table("n" + (schema.created() + 1), table.columns(), table.key(), table.isTemporary());
            return Step.of(
                    "ALTER TABLE " + table.name() + " RENAME TO " + renamed.name(),
                    schema.named(1).replace(table, each -> renamed));
        }
        if (schema.tables().size() < 4) {
            return Step.of("TRUNCATE " + table.name() + choice.of(" CASCADE", " RESTART IDENTITY CASCADE"), schema);
        }
        return Step.of("DROP TABLE " + table.name() + choice.of("", " CASCADE"), schema.without(table));
    }

    private String other(Table table) {
        String name = table.name();
        Column column = table.columns().isEmpty()
                ? new Column("none", ColumnType.INT, Source.WRITTEN)
                : choice.of(table.columns());
        return switch (choice.below(15)) {
            case 0 ->
                "ALTER TABLE " + name + " ALTER " + column.name() + " SET DEFAULT "
                        + column.type().typed(choice);
            case 1 ->
                "ALTER TABLE " + name + " ALTER " + column.name()
                        + choice.of(" DROP DEFAULT", " DROP NOT NULL", " SET NOT NULL");
            case 2 -> "TRUNCATE " + name + choice.of("", " CASCADE", " RESTART IDENTITY CASCADE");
            case 3 -> "COMMENT ON COLUMN " + name + "." + column.name() + " IS 'it''s $$ commented'";
            case 4 ->
                "ALTER TABLE " + name + " ALTER " + column.name() + " SET STORAGE " + choice.of("EXTERNAL", "MAIN");
            case 5 -> "ALTER TABLE " + name + choice.of(" DISABLE", " ENABLE") + " TRIGGER USER";
            case 6 -> "GRANT SELECT, INSERT ON " + name + " TO PUBLIC";
            case 7 ->
                "ALTER TABLE " + name
                        + (column.isComparable() ? " ADD UNIQUE (" + column.name() + ")" : " RESET (fillfactor)");
            case 8 ->
                "ALTER TABLE " + name + " ADD CHECK (" + column.name() + " IS NULL OR is_fine(" + column.name()
                        + ")) NOT VALID";
            case 9 -> "SELECT add_column('" + name.replace("'", "''") + "')";
            case 10 -> "CALL change_audit()";
            case 11 -> "CREATE TABLE \"like " + name.replace("\"", "") + "\" (LIKE " + name + " INCLUDING ALL)";
            case 12 ->
                "CREATE MATERIALIZED VIEW \"m " + name.replace("\"", "") + "\" AS SELECT * FROM " + name
                        + " WHERE false";
            case 13 -> "CREATE RULE r AS ON UPDATE TO " + name + " DO ALSO INSERT INTO audit (source) VALUES ('rule')";
            default -> "ALTER TABLE " + name + " SET (fillfactor = " + choice.between(50, 100) + ")";
        };
    }

    private String aboutTypes(Schema schema) {
        int number = schema.created() + 1;
        return switch (choice.below(6)) {
            case 0 -> "ALTER TYPE mood ADD VALUE 'm" + number + "' BEFORE 'ok'";
            case 1 -> "CREATE SEQUENCE s" + number + " START " + number + " CACHE " + choice.between(1, 9);
            case 2 -> "ALTER SEQUENCE numbers RESTART WITH " + choice.between(1, 99);
            case 3 ->
                "CREATE OR REPLACE FUNCTION add_audit(n int) RETURNS int LANGUAGE sql AS $f$"
                        + " INSERT INTO audit (source, number) VALUES ('" + number + "', n) RETURNING n $f$";
            case 4 -> "ALTER TYPE pair ADD ATTRIBUTE d" + number + " int CASCADE";
            default -> "CREATE VIEW v" + number + " AS SELECT source, count(*) FROM audit GROUP BY source";
        };
    }

    /** Returns the statement in a PL/pgSQL block, which an exception may roll back. */
    private String nested(String sql) {
        return choice.oneIn(2)
                ? "DO $do$ BEGIN " + sql + "; END $do$"
                : "DO $do$ BEGIN EXECUTE $sql$" + sql + "$sql$; EXCEPTION WHEN division_by_zero THEN NULL; END $do$";
    }
}
