package io.omnisql.node.cluster.random;

import io.omnisql.node.cluster.random.Schema.Column;
import io.omnisql.node.cluster.random.Schema.Source;
import io.omnisql.node.cluster.random.Schema.Table;
import java.util.ArrayList;
import java.util.List;

/** Random DDL statements that change relations between tables and their replica identity. */
final class Structures {
    private final Choice choice;

    Structures(Choice choice) {
        this.choice = choice;
    }

    List<Step> next(Schema schema, Table table) {
        int number = schema.created() + 1;
        return switch (choice.below(9)) {
            case 0 -> List.of(child(schema, table, number));
            case 1 -> swap(schema, table, number);
            case 2 -> again(schema, table);
            case 3 -> identity(schema, table, number);
            case 4 -> withType(schema, number);
            case 5 -> withRole(schema, table, number);
            case 6 -> range(schema, number);
            case 7 ->
                steps(
                        schema,
                        "CREATE VIEW \"view " + number + "\" AS SELECT * FROM " + table.name(),
                        "INSERT INTO \"view " + number + "\" DEFAULT VALUES",
                        "DROP VIEW \"view " + number + "\"");
            default ->
                steps(
                        schema.named(1),
                        "ALTER TABLE " + table.name() + " ADD PRIMARY KEY ("
                                + Creations.names(choice.some(table.columns())) + ")",
                        "ALTER TABLE " + table.name() + " ADD COLUMN late" + number + " int, ALTER late" + number
                                + " SET DEFAULT 7, ADD COLUMN later" + number + " timestamptz DEFAULT now()");
        };
    }

    private static List<Step> steps(Schema schema, String... statements) {
        return List.of(statements).stream()
                .map(sql -> Step.withOwnRows(sql, schema))
                .toList();
    }

    private Step child(Schema schema, Table table, int number) {
        var columns = new ArrayList<>(table.columns());
        columns.add(new Column("own", ColumnType.INT, Source.WRITTEN));
        return Step.of(
                "CREATE TABLE child" + number + " (own int) INHERITS (" + table.name() + ")",
                schema.named(1)
                        .with(new Table("child" + number, List.copyOf(columns), List.of(), table.isTemporary())));
    }

    /** Two tables exchange their names, with changes before and after. */
    private List<Step> swap(Schema schema, Table table, int number) {
        Table other = choice.of(schema.tables());
        if (other.equals(table) || other.isTemporary() != table.isTemporary()) {
            return steps(schema, "ALTER TABLE " + table.name() + " RENAME TO " + table.name());
        }
        Schema after = schema.named(1)
                .replace(table, each -> new Table("swapped", each.columns(), each.key(), each.isTemporary()))
                .replace(other, each -> new Table(table.name(), each.columns(), each.key(), each.isTemporary()))
                .replace(
                        new Table("swapped", List.of(), List.of(), false),
                        each -> new Table(other.name(), each.columns(), each.key(), each.isTemporary()));
        return steps(
                after,
                "DO $$ BEGIN DELETE FROM " + table.name() + "; ALTER TABLE " + table.name() + " RENAME TO swap" + number
                        + "; ALTER TABLE "
                        + other.name() + " RENAME TO " + table.name() + "; DELETE FROM " + table.name()
                        + "; ALTER TABLE swap" + number
                        + " RENAME TO " + other.name() + "; END $$");
    }

    /** Drops a table and creates one with the same name and other columns. */
    private List<Step> again(Schema schema, Table table) {
        List<Column> columns = List.of(
                new Column("k1", ColumnType.TEXT, Source.WRITTEN), new Column("k2", ColumnType.INT, Source.WRITTEN));
        Schema after = schema.replace(table, each -> new Table(each.name(), columns, List.of(), false));
        return List.of(
                Step.of("DROP TABLE " + table.name() + " CASCADE", schema.without(table)),
                Step.of("CREATE TABLE " + table.name() + " (k1 text, k2 int)", after),
                Step.of("INSERT INTO " + table.name() + " VALUES ('a', 1), ('a', 1), (NULL, NULL)", after),
                Step.of("DELETE FROM " + table.name() + " WHERE k2 = 1", after));
    }

    private List<Step> identity(Schema schema, Table table, int number) {
        if (table.columns().isEmpty()) {
            return steps(schema, "ALTER TABLE " + table.name() + " REPLICA IDENTITY NOTHING");
        }
        Column column = choice.of(table.key().isEmpty() ? table.columns() : table.key());
        return steps(
                schema.named(1),
                "CREATE UNIQUE INDEX i" + number + " ON " + table.name() + " (" + column.name() + ")",
                "ALTER TABLE " + table.name() + " ALTER " + column.name() + " SET NOT NULL",
                "ALTER TABLE " + table.name() + " REPLICA IDENTITY USING INDEX i" + number,
                "DELETE FROM " + table.name() + " WHERE " + column.name() + " IS NOT NULL",
                choice.of(
                        "DROP INDEX i" + number,
                        "ALTER TABLE " + table.name() + " ALTER " + column.name() + " DROP NOT NULL",
                        "ALTER TABLE " + table.name() + " REPLICA IDENTITY DEFAULT"));
    }

    private List<Step> withType(Schema schema, int number) {
        var column = new Column("c1", ColumnType.TEXT, Source.WRITTEN);
        Schema after = schema.named(1).with(new Table("typed" + number, List.of(column), List.of(), false));
        return List.of(
                Step.of("CREATE TYPE color" + number + " AS ENUM ('red', 'green')", schema.named(1)),
                Step.of(
                        "CREATE DOMAIN short" + number + " AS text DEFAULT 'd' CHECK (length(VALUE) < 90000)",
                        schema.named(1)),
                Step.of(
                        "CREATE TABLE typed" + number + " (c1 short" + number + ", c2 color" + number
                                + "[] DEFAULT '{red,green}')",
                        after),
                Step.of("INSERT INTO typed" + number + " SELECT i FROM generate_series(1, 700) i", after),
                Step.of("UPDATE typed" + number + " SET c2 = c2 || 'green'::color" + number + " WHERE c1 < '2'", after),
                Step.of("ALTER TYPE color" + number + " RENAME VALUE 'red' TO 'blue'", after));
    }

    /** Row security and privileges of another role. */
    private List<Step> withRole(Schema schema, Table table, int number) {
        return steps(
                schema.named(1),
                "GRANT ALL ON " + table.name() + ", audit TO CURRENT_USER WITH GRANT OPTION",
                "ALTER TABLE " + table.name() + " ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY",
                "DELETE FROM " + table.name(),
                "CREATE POLICY \"some " + number + "\" ON " + table.name() + " USING (random() < 2)",
                "DELETE FROM " + table.name(),
                "ALTER TABLE " + table.name() + " DISABLE ROW LEVEL SECURITY, NO FORCE ROW LEVEL SECURITY");
    }

    /** A partitioned table without a key, whose partitions are created and dropped. */
    private List<Step> range(Schema schema, int number) {
        String name = "range" + number;
        List<Column> columns = List.of(
                new Column("n", ColumnType.INT, Source.WRITTEN),
                new Column("t", ColumnType.TEXT, Source.WRITTEN),
                new Column("chance", ColumnType.FLOAT, Source.VOLATILE));
        Schema after = schema.named(1).with(new Table(name, columns, List.of(), false));
        return List.of(
                Step.of(
                        "CREATE TABLE " + name
                                + " (n int, t text, chance float8 DEFAULT random()) PARTITION BY RANGE (n)",
                        after),
                Step.of(
                        "CREATE TABLE " + name + "_low PARTITION OF " + name + " FOR VALUES FROM (MINVALUE) TO (50)",
                        after),
                Step.of("CREATE TABLE " + name + "_high (t text, chance float8, dropped int, n int)", after),
                Step.of("ALTER TABLE " + name + "_high DROP dropped", after),
                Step.of(
                        "ALTER TABLE " + name + " ATTACH PARTITION " + name
                                + "_high FOR VALUES FROM (50) TO (MAXVALUE)",
                        after),
                Step.of("INSERT INTO " + name + " (n, t) SELECT i, i % 3 FROM generate_series(1, 99) i", after),
                Step.of("UPDATE " + name + " SET n = n + 10 WHERE t = '1'", after),
                Step.of("ALTER TABLE " + name + " ADD COLUMN u uuid DEFAULT gen_random_uuid()", after),
                Step.of("ALTER TABLE " + name + " DETACH PARTITION " + name + "_low", after),
                Step.of("DELETE FROM " + name + "_low WHERE n > 20", after));
    }
}
