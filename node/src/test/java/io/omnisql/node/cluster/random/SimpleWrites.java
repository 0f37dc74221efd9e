package io.omnisql.node.cluster.random;

import io.omnisql.node.cluster.random.Schema.Column;
import io.omnisql.node.cluster.random.Schema.Source;
import io.omnisql.node.cluster.random.Schema.Table;
import java.util.ArrayList;
import java.util.List;

/** Random writes that can be replicated as statements, because their result depends only on the table. */
public final class SimpleWrites {
    private static final int TABLES = 3;
    private static final List<ColumnType> KEYS = List.of(
            ColumnType.INT,
            ColumnType.BIGINT,
            ColumnType.TEXT,
            ColumnType.VARCHAR,
            ColumnType.DATE,
            ColumnType.NUMERIC,
            ColumnType.FLOAT);

    /** Excludes domains, whose constraints may depend on other data. */
    private static final List<ColumnType> TYPES = ColumnType.ALL.stream()
            .filter(type -> type.compareTo(ColumnType.EVEN) < 0)
            .toList();

    private final Choice choice;
    private final List<Table> tables = new ArrayList<>();
    private final List<String> definitions = new ArrayList<>();

    /** Chooses the tables. */
    public SimpleWrites(long seed) {
        this.choice = new Choice(seed);
        for (int i = 0; i < TABLES; i++) {
            define("simple" + i);
        }
    }

    private void define(String name) {
        var columns = new ArrayList<Column>();
        var key = new Column("k", choice.of(KEYS), Source.WRITTEN);
        columns.add(key);
        var definition = new StringBuilder("CREATE TABLE " + name + " (k " + key.type().sql + " PRIMARY KEY");
        for (int i = choice.between(1, 5); i > 0; i--) {
            String column = "c" + i;
            ColumnType type = choice.of(TYPES);
            columns.add(new Column(column, type, Source.WRITTEN));
            definition
                    .append(", ")
                    .append(column)
                    .append(' ')
                    .append(type.sql)
                    .append(choice.oneIn(3) ? " DEFAULT " + type.typed(choice) : "");
        }
        definition.append(
                choice.of("", ", at timestamptz DEFAULT now()", ", id uuid DEFAULT gen_random_uuid()", ", n serial"));
        if (choice.oneIn(4)) {
            definition.append(", UNIQUE (c1)");
        }
        definitions.add(definition + ")");
        tables.add(new Table(name, List.copyOf(columns), List.of(key), false));
    }

    /** The statements that create the tables. */
    public List<String> definitions() {
        return definitions;
    }

    /** Queries for all values that do not differ between servers. */
    public List<String> comparableRows() {
        return tables.stream()
                .map(each -> "SELECT " + Creations.names(each.columns()) + " FROM " + each.name())
                .toList();
    }

    /** The next write. */
    public Step next() {
        Table table = choice.of(tables);
        String name = table.name();
        String sql = switch (choice.below(8)) {
            case 0, 1 -> "DELETE FROM " + name + found(table);
            case 2, 3, 4 -> "UPDATE " + name + " SET " + assignment(choice.of(table.columns())) + found(table);
            default -> insert(table);
        };
        return Step.of(sql + (choice.oneIn(4) ? " RETURNING k" : ""), Schema.EMPTY);
    }

    private String insert(Table table) {
        List<Column> columns = new ArrayList<>(table.key());
        columns.addAll(choice.some(table.free()));
        var rows = new ArrayList<String>();
        for (int i = choice.of(1, 1, 1, 3); i > 0; i--) {
            rows.add("("
                    + String.join(
                            ", ",
                            columns.stream()
                                    .map(each -> choice.oneIn(9) ? "DEFAULT" : value(each))
                                    .toList())
                    + ")");
        }
        Column changed = choice.of(columns);
        return "INSERT INTO " + table.name() + " (" + Creations.names(columns) + ") VALUES " + String.join(", ", rows)
                + choice.of(
                        "",
                        " ON CONFLICT DO NOTHING",
                        " ON CONFLICT (k) DO UPDATE SET " + changed.name() + " = excluded." + changed.name(),
                        " ON CONFLICT (k) DO UPDATE SET " + changed.name() + " = " + table.name() + "."
                                + changed.name());
    }

    private String found(Table table) {
        return " WHERE k = " + value(table.key().getFirst())
                + (choice.oneIn(4)
                        ? " AND " + choice.of(table.columns()).name() + choice.of(" IS NULL", " IS NOT NULL")
                        : "");
    }

    private String assignment(Column column) {
        String name = column.name();
        return name + " = "
                + switch (column.type()) {
                    case INT, BIGINT, NUMERIC, FLOAT, MONEY_LIKE, SMALLINT ->
                        choice.of(name + " + 1", name + " * 2", "coalesce(" + name + ", 7)", value(column));
                    case TEXT, VARCHAR, CHAR -> choice.of(name + " || 'x'", "'y' || " + name, value(column));
                    default -> choice.of(value(column), value(column), "NULL", "DEFAULT");
                };
    }

    private String value(Column column) {
        return switch (column.type()) {
            case INT, BIGINT, NUMERIC, FLOAT ->
                choice.oneIn(4) ? column.type().value(choice) : Integer.toString(choice.below(9));
            default -> column.type().value(choice);
        };
    }
}
