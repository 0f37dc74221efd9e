package io.omnisql.node.cluster.random;

import io.omnisql.node.cluster.random.Schema.Column;
import io.omnisql.node.cluster.random.Schema.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Random statements that change or read rows. Their effects do not depend on the order in which PostgreSQL finds the rows. */
final class Changes {
    private static final int ROWS_MAX = 200;

    private final Choice choice;

    Changes(Choice choice) {
        this.choice = choice;
    }

    Step next(Schema schema) {
        Table table = choice.of(schema.tables());
        if (table.written().isEmpty()) {
            return Step.of("INSERT INTO " + table.name() + " DEFAULT VALUES", schema);
        }
        return switch (choice.below(22)) {
            case 0, 1, 2, 3, 4 -> Step.of(insert(table) + returning(table), schema);
            case 5, 6, 7 -> Step.of(insertSelect(schema, table), schema);
            case 8, 9, 10 -> Step.of(update(table) + returning(table), schema);
            case 11 -> Step.of(updateKey(table), schema);
            case 12 -> Step.of("DELETE FROM " + table.name() + where(table) + returning(table), schema);
            case 13 -> Step.of(deleteUsing(schema, table), schema);
            case 14 -> Step.of(merge(table), schema);
            case 15 -> Step.of(moving(table), schema);
            case 16 -> copy(schema, table);
            case 17 -> Step.of(block(table), schema);
            case 18 -> Step.withOwnRows(function(), schema);
            case 19 ->
                Step.of(
                        "SELECT " + list(table) + " FROM " + table.name() + where(table)
                                + choice.of("", " FOR UPDATE", " FOR KEY SHARE"),
                        schema);
            default -> Step.of(insert(table) + conflict(table) + returning(table), schema);
        };
    }

    private String insert(Table table) {
        List<Column> columns = columns(table);
        var rows = new ArrayList<String>();
        for (int i = choice.of(1, 1, 1, 2, 5); i > 0; i--) {
            rows.add("(" + columns.stream().map(this::valueOrDefault).collect(Collectors.joining(", ")) + ")");
        }
        return "INSERT INTO " + table.name() + " (" + Creations.names(columns) + ") VALUES " + String.join(", ", rows);
    }

    /** Returns all key columns and some others, in random order. */
    private List<Column> columns(Table table) {
        List<Column> columns = new ArrayList<>(table.key());
        columns.addAll(choice.some(table.free()));
        return columns.isEmpty() ? table.written() : choice.shuffled(columns);
    }

    private String valueOrDefault(Column column) {
        return choice.oneIn(12) ? choice.of("NULL", "DEFAULT") : value(column);
    }

    private String value(Column column) {
        boolean isNumber = column.type() == ColumnType.INT
                || column.type() == ColumnType.BIGINT
                || column.type() == ColumnType.NUMERIC;
        return isNumber && !choice.oneIn(5)
                ? Integer.toString(choice.below(60))
                : column.type().value(choice);
    }

    private String insertSelect(Schema schema, Table table) {
        List<Column> columns = columns(table);
        if (choice.oneIn(3)) {
            Table source = choice.of(schema.tables());
            List<String> values =
                    columns.stream().map(each -> from(source, each)).toList();
            // Compares the text, because equal values may have different texts.
            String order = values.stream().map(each -> "(" + each + ")::text").collect(Collectors.joining(", "));
            return "INSERT INTO " + table.name() + " (" + Creations.names(columns) + ") SELECT "
                    + String.join(", ", values) + " FROM " + source.name() + " s ORDER BY " + order + " LIMIT "
                    + ROWS_MAX
                    + conflictOrNothing();
        }
        return "INSERT INTO " + table.name() + " (" + Creations.names(columns) + ") SELECT "
                + columns.stream()
                        .map(each -> isNumber(each) ? "i" : each.type().typed(choice))
                        .collect(Collectors.joining(", "))
                + " FROM generate_series(" + choice.between(0, 100) + ", " + choice.between(60, ROWS_MAX) + ") i"
                + conflictOrNothing();
    }

    private String conflictOrNothing() {
        return choice.oneIn(4) ? "" : " ON CONFLICT DO NOTHING";
    }

    private static boolean isNumber(Column column) {
        return column.type() == ColumnType.INT
                || column.type() == ColumnType.BIGINT
                || column.type() == ColumnType.NUMERIC
                || column.type() == ColumnType.TEXT
                || column.type() == ColumnType.FLOAT;
    }

    private String from(Table source, Column target) {
        List<Column> same = source.comparable().stream()
                .filter(each -> each.type() == target.type() && each.type().hasEquality)
                .toList();
        return same.isEmpty()
                ? target.type().hasEquality ? target.type().typed(choice) : "NULL"
                : "s." + choice.of(same).name();
    }

    private String update(Table table) {
        List<Column> free = table.free();
        if (free.isEmpty()) {
            return "DELETE FROM " + table.name() + where(table);
        }
        List<Column> set = choice.oneIn(2) ? List.of(choice.of(free)) : choice.some(free);
        return "UPDATE " + table.name() + " SET "
                + (set.isEmpty() ? List.of(free.getFirst()) : set)
                        .stream().map(this::assignment).collect(Collectors.joining(", "))
                + where(table);
    }

    private String assignment(Column column) {
        String name = column.name();
        return name + " = "
                + switch (column.type()) {
                    case INT, EVEN -> choice.of(name, "coalesce(" + name + ", 0) / 2 * 2", value(column), "NULL");
                    case NUMERIC -> choice.of(name + " * 1.00", name + " + 0.1", value(column));
                    case TEXT, LONG_TEXT -> choice.of(name + " || 'x'", "left(" + name + ", 3)", name, value(column));
                    case INT_ARRAY -> choice.of(name + " || 4", value(column));
                    case TIMESTAMPTZ -> choice.of(name + " + interval '1 month'", value(column));
                    default -> choice.of(value(column), value(column), name, "DEFAULT");
                };
    }

    private String updateKey(Table table) {
        if (table.key().isEmpty()) {
            return update(table);
        }
        Column column = choice.of(table.key());
        String name = column.name();
        return "UPDATE " + table.name() + " SET " + name + " = "
                + switch (column.type()) {
                    case INT, BIGINT, FLOAT, EVEN -> choice.of(name + " + 1000", "-" + name);
                    case NUMERIC -> choice.of(name + " + 1000", name + " * 1.0");
                    case TEXT -> name + " || 'k'";
                    default -> value(column);
                }
                + where(table);
    }

    private String deleteUsing(Schema schema, Table table) {
        Table other = choice.of(schema.tables());
        Column column = choice.of(table.written());
        return "DELETE FROM " + table.name() + " d USING " + other.name() + " u WHERE d." + column.name() + "::text = "
                + (other.comparable().isEmpty()
                        ? "''"
                        : "u." + choice.of(other.comparable()).name() + "::text");
    }

    /** Each key is unique in the source, so that no row is changed twice. */
    private String merge(Table table) {
        List<Column> columns = columns(table);
        Column by = columns.getFirst();
        if (!by.type().hasEquality) {
            return insert(table);
        }
        String rows = "SELECT DISTINCT ON (1) * FROM (VALUES "
                + List.of(1, 2, 3).stream()
                        .map(i -> "("
                                + columns.stream()
                                        .map(each -> each.type().typed(choice))
                                        .collect(Collectors.joining(", "))
                                + ")")
                        .collect(Collectors.joining(", "))
                + ") v (" + Creations.names(columns) + ") ORDER BY 1, v::text";
        Column set = columns.getLast();
        return "MERGE INTO " + table.name() + " t USING (" + rows + ") s ON t." + by.name() + " = s." + by.name()
                + " WHEN MATCHED THEN " + choice.of("DELETE", "UPDATE SET " + set.name() + " = s." + set.name())
                + " WHEN NOT MATCHED THEN INSERT (" + Creations.names(columns) + ") VALUES ("
                + columns.stream().map(each -> "s." + each.name()).collect(Collectors.joining(", ")) + ")";
    }

    /** Deletes rows and inserts them again in one statement. */
    private String moving(Table table) {
        return "WITH gone AS (DELETE FROM " + table.name() + where(table)
                + " RETURNING *) INSERT INTO audit (source, number)" + " SELECT 'moved', count(*) FROM gone";
    }

    private Step copy(Schema schema, Table table) {
        List<Column> columns = table.written().stream()
                .filter(each -> isNumber(each) || table.key().contains(each))
                .toList();
        if (columns.isEmpty() || !columns.stream().allMatch(Changes::isNumber)) {
            return Step.of("SELECT count(*) FROM " + table.name(), schema);
        }
        var lines = new StringBuilder();
        int first = choice.below(3000);
        for (int i = choice.between(1, ROWS_MAX); i > 0; i--) {
            lines.append(("\t" + (first + i)).repeat(columns.size()).substring(1))
                    .append('\n');
        }
        return new Step(
                "COPY " + table.name() + " (" + Creations.names(columns) + ") FROM STDIN",
                lines.toString(),
                true,
                schema);
    }

    /** A block with exceptions, whose changes are subtransactions. */
    private String block(Table table) {
        return "DO $do$ BEGIN FOR i IN 1.." + choice.between(1, 5) + " LOOP BEGIN " + insert(table) + "; "
                + choice.of("", "PERFORM 1 / (i % 2); ") + update(table)
                + "; EXCEPTION WHEN division_by_zero OR unique_violation"
                + " OR not_null_violation OR check_violation OR foreign_key_violation THEN INSERT INTO audit (source, operation)"
                + " VALUES ('block', SQLSTATE); END; END LOOP; END $do$";
    }

    private String function() {
        return choice.of(
                "SELECT add_audit(" + choice.between(0, 9) + ")",
                "SELECT nextval('numbers') FROM generate_series(1, " + choice.between(1, 12) + ")",
                "SELECT setval('numbers', " + choice.between(1, 99) + ", " + choice.of("true", "false") + ")",
                "INSERT INTO audit (source, chance, number) SELECT gen_random_uuid(), random(), nextval('numbers')"
                        + " FROM generate_series(1, 3)",
                "UPDATE audit SET at = clock_timestamp(), chance = random() WHERE number = 1 RETURNING at",
                "SELECT pg_notify('news', 'text')");
    }

    private String conflict(Table table) {
        if (table.key().isEmpty() || choice.oneIn(3)) {
            return " ON CONFLICT DO NOTHING";
        }
        String target = " ON CONFLICT (" + Creations.names(table.key()) + ") DO ";
        if (table.free().isEmpty()) {
            return target + "NOTHING";
        }
        String column = choice.of(table.free()).name();
        return target + "UPDATE SET " + column + " = excluded." + column;
    }

    private String where(Table table) {
        List<Column> columns = table.comparable().stream()
                .filter(each -> each.type().hasEquality)
                .toList();
        if (columns.isEmpty() || choice.oneIn(12)) {
            return "";
        }
        Column column = !table.key().isEmpty() && choice.oneIn(2) ? table.key().getFirst() : choice.of(columns);
        return " WHERE " + column.name()
                + switch (choice.below(6)) {
                    case 0 -> " IS NULL";
                    case 1 -> " IN (" + value(column) + ", " + value(column) + ")";
                    case 2 -> " > " + value(column);
                    default -> " = " + value(column);
                };
    }

    private String returning(Table table) {
        return choice.oneIn(4) && !table.comparable().isEmpty() ? " RETURNING " + list(table) : "";
    }

    private static String list(Table table) {
        return table.comparable().isEmpty() ? "1" : Creations.names(table.comparable());
    }
}
