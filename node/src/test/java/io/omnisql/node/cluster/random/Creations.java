package io.omnisql.node.cluster.random;

import io.omnisql.node.cluster.random.Schema.Column;
import io.omnisql.node.cluster.random.Schema.Source;
import io.omnisql.node.cluster.random.Schema.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Random CREATE statements. */
final class Creations {
    private static final List<String> NAMES = List.of("t%d", "T%d", "\"T %d\"", "\"it's %d\"", "\"ü%d\"", "\"%d\"");

    private final Choice choice;

    Creations(Choice choice) {
        this.choice = choice;
    }

    /** Types, functions and a table for triggers that all random tables may use. */
    static List<String> common() {
        return List.of(
                "CREATE TYPE mood AS ENUM ('sad', 'ok', 'it''s, \"fine\"')",
                "CREATE DOMAIN even AS int CHECK (VALUE % 2 = 0)",
                "CREATE DOMAIN tags AS text[] CHECK (cardinality(VALUE) < 5)",
                "CREATE TYPE pair AS (a int, \"B\" text, c mood)",
                "CREATE FUNCTION same(text) RETURNS text LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN RETURN $1; END $$",
                "CREATE FUNCTION is_fine(anyelement) RETURNS boolean LANGUAGE sql STABLE AS"
                        + " $$ SELECT clock_timestamp() > '2000-01-01' AND current_user <> 'nobody' $$",
                "CREATE TABLE audit (id bigserial PRIMARY KEY, source text, operation text, at timestamptz DEFAULT clock_timestamp(),"
                        + " chance float8 DEFAULT random(), number int)",
                "CREATE FUNCTION set_chance() RETURNS trigger LANGUAGE plpgsql AS"
                        + " $$ BEGIN NEW.chance := random(); RETURN NEW; END $$",
                "CREATE FUNCTION record_row() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN"
                        + " INSERT INTO audit (source, operation) VALUES (TG_TABLE_NAME, TG_OP); RETURN NULL; END $$",
                "CREATE FUNCTION record_statement() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN"
                        + " INSERT INTO audit (source, operation, number) SELECT TG_TABLE_NAME, TG_OP, count(*) FROM changed; RETURN NULL; END $$",
                "CREATE FUNCTION add_audit(n int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN"
                        + " INSERT INTO audit (source, number) SELECT 'function', i FROM generate_series(1, n) i; RETURN n; END $$",
                "CREATE FUNCTION add_column(name text) RETURNS void LANGUAGE plpgsql AS $$ BEGIN"
                        + " EXECUTE format('ALTER TABLE %s ADD COLUMN IF NOT EXISTS by_function float8 DEFAULT random()', name); END $$",
                "CREATE PROCEDURE change_audit() LANGUAGE sql BEGIN ATOMIC UPDATE audit SET number = number + 1; END",
                "CREATE SEQUENCE numbers INCREMENT BY 3 CACHE 5");
    }

    /** A new table, perhaps with partitions, triggers and indexes. */
    List<Step> table(Schema schema) {
        int number = schema.created() + 1;
        String name = choice.of(NAMES).formatted(number);
        int shape = choice.below(10);
        boolean isTemporary = shape == 0;
        List<Column> columns = new ArrayList<>();
        List<Column> key = key(columns);
        boolean isPartitioned = !key.isEmpty() && !isTemporary && choice.oneIn(4);
        var definition = new ArrayList<String>();
        columns.forEach(each -> definition.add(each.name() + " " + each.type().sql + " NOT NULL"));
        for (int i = choice.between(0, 5); i > 0; i--) {
            definition.add(column(columns, "c" + (columns.size() + 1)));
        }
        if (!key.isEmpty()) {
            definition.add((choice.oneIn(4) ? "UNIQUE (" : "PRIMARY KEY (") + names(key) + ")"
                    + (!isPartitioned && choice.oneIn(6)
                            ? " DEFERRABLE" + (choice.oneIn(2) ? " INITIALLY DEFERRED" : "")
                            : ""));
        }
        reference(schema, columns, isTemporary).ifPresent(definition::add);
        var table = new Table(name, List.copyOf(columns), key, isTemporary);
        Schema after = schema.named(1).with(table);
        List<Step> steps = new ArrayList<>();
        String create =
                "CREATE " + (isTemporary ? "TEMP " : "") + "TABLE " + name + " (" + String.join(", ", definition) + ")";
        if (isPartitioned) {
            steps.add(Step.of(create + partitions(steps, name, key, after), after));
            steps.addFirst(steps.removeLast());
        } else {
            steps.add(Step.of(create, after));
        }
        for (int i = choice.below(4); i > 0; i--) {
            steps.add(Step.of(isTemporary ? index(table) : extra(table), after));
        }
        return steps;
    }

    private List<Column> key(List<Column> columns) {
        for (int i = choice.of(0, 1, 1, 1, 1, 2, 3); i > 0; i--) {
            ColumnType type = choice.oneIn(2) ? ColumnType.INT : choice.of(ColumnType.KEYS);
            columns.add(new Column(choice.oneIn(5) ? "\"K " + i + "\"" : "k" + i, type, Source.WRITTEN));
        }
        return List.copyOf(columns);
    }

    /** Appends the partitions' own statements and returns the end of the parent's. */
    private String partitions(List<Step> steps, String name, List<Column> key, Schema after) {
        String base = name.replace("\"", "");
        Column by = key.getFirst();
        if (choice.oneIn(2)) {
            for (int i = 0; i < 3; i++) {
                steps.add(Step.of(
                        "CREATE TABLE \"" + base + "_" + i + "\" PARTITION OF " + name
                                + " FOR VALUES WITH (MODULUS 3, REMAINDER " + i + ")",
                        after));
            }
            return " PARTITION BY HASH (" + by.name() + ")";
        }
        steps.add(Step.of("CREATE TABLE \"" + base + "_rest\" PARTITION OF " + name + " DEFAULT", after));
        steps.add(Step.of(
                "CREATE TABLE \"" + base + "_one\" PARTITION OF " + name + " FOR VALUES IN ("
                        + by.type().value(choice) + ")",
                after));
        return " PARTITION BY LIST (" + by.name() + ")";
    }

    /** Adds a column and returns its definition. */
    String column(List<Column> columns, String name) {
        ColumnType type = choice.of(ColumnType.ALL);
        return switch (choice.below(14)) {
            case 0 -> add(columns, new Column(name, ColumnType.FLOAT, Source.VOLATILE), " DEFAULT random()");
            case 1 ->
                add(columns, new Column(name, ColumnType.TIMESTAMPTZ, Source.VOLATILE), " DEFAULT clock_timestamp()");
            case 2 -> add(columns, new Column(name, ColumnType.UUID, Source.VOLATILE), " DEFAULT gen_random_uuid()");
            case 3 -> {
                columns.add(new Column(name, ColumnType.INT, Source.VOLATILE));
                yield name + " serial";
            }
            case 4 ->
                add(
                        columns,
                        new Column(name, ColumnType.BIGINT, Source.VOLATILE),
                        " GENERATED " + choice.of("ALWAYS", "BY DEFAULT") + " AS IDENTITY");
            case 5 -> {
                List<Column> texts = columns.stream()
                        .filter(each -> each.source() == Source.WRITTEN && each.type() == ColumnType.TEXT)
                        .toList();
                yield texts.isEmpty()
                        ? add(columns, new Column(name, ColumnType.TIMESTAMPTZ, Source.VOLATILE), " DEFAULT now()")
                        : add(
                                columns,
                                new Column(name, ColumnType.TEXT, Source.GENERATED),
                                " GENERATED ALWAYS AS (same(" + choice.of(texts).name() + ") || '!') STORED");
            }
            case 6 -> add(columns, new Column(name, type, Source.WRITTEN), " CHECK (is_fine(" + name + "))");
            case 7, 8 ->
                add(columns, new Column(name, type, Source.WRITTEN), " NOT NULL DEFAULT " + type.typed(choice));
            default ->
                add(
                        columns,
                        new Column(name, type, Source.WRITTEN),
                        choice.oneIn(3) ? " DEFAULT " + type.typed(choice) : "");
        };
    }

    private static String add(List<Column> columns, Column column, String rest) {
        columns.add(column);
        return column.name() + " " + column.type().sql + rest;
    }

    /** A foreign key from a column of the same type, if there is one. */
    private java.util.Optional<String> reference(Schema schema, List<Column> columns, boolean isTemporary) {
        List<Table> targets = schema.tables().stream()
                .filter(each -> each.key().size() == 1 && each.isTemporary() == isTemporary)
                .toList();
        if (targets.isEmpty() || choice.oneIn(2)) {
            return java.util.Optional.empty();
        }
        Table target = choice.of(targets);
        return columns.stream()
                .filter(each -> each.source() == Source.WRITTEN
                        && each.type() == target.key().getFirst().type())
                .reduce((first, second) -> second)
                .map(each -> "FOREIGN KEY (" + each.name() + ") REFERENCES " + target.name() + " ("
                        + names(target.key()) + ")"
                        + choice.of(
                                "", " ON DELETE CASCADE ON UPDATE CASCADE", " ON DELETE SET NULL", " ON UPDATE CASCADE")
                        + choice.of("", "", " DEFERRABLE INITIALLY DEFERRED"));
    }

    /** An index, a trigger, a policy or the like. */
    String extra(Table table) {
        String name = table.name();
        return switch (choice.below(9)) {
            case 0 ->
                "CREATE TRIGGER " + choice.of("a", "b") + "_row AFTER "
                        + choice.of("INSERT", "UPDATE", "DELETE", "INSERT OR UPDATE OR DELETE") + " ON " + name
                        + " FOR EACH ROW EXECUTE FUNCTION record_row()";
            case 1 ->
                "CREATE TRIGGER a_statement AFTER DELETE ON " + name
                        + " REFERENCING OLD TABLE AS changed FOR EACH STATEMENT EXECUTE FUNCTION record_statement()";
            case 2 ->
                "CREATE TRIGGER b_statement AFTER INSERT ON " + name
                        + " REFERENCING NEW TABLE AS changed FOR EACH STATEMENT EXECUTE FUNCTION record_statement()";
            case 3 -> "ALTER TABLE " + name + " REPLICA IDENTITY " + choice.of("FULL", "DEFAULT", "NOTHING");
            case 4 ->
                "ALTER TABLE " + name + " ENABLE ROW LEVEL SECURITY"
                        + (choice.oneIn(4) ? ", FORCE ROW LEVEL SECURITY" : "");
            case 5 -> "CREATE POLICY p" + choice.below(3) + " ON " + name + " USING (true)";
            default -> index(table);
        };
    }

    private String index(Table table) {
        List<Column> columns =
                table.columns().stream().filter(each -> each.type().hasEquality).toList();
        if (columns.isEmpty()) {
            return "COMMENT ON TABLE " + table.name() + " IS 'it''s without an index'";
        }
        Column column = choice.of(columns);
        return "CREATE " + (column.isComparable() && choice.oneIn(5) ? "UNIQUE " : "") + "INDEX ON " + table.name()
                + switch (choice.below(4)) {
                    case 0 -> " (same(" + column.name() + "::text))";
                    case 1 -> " USING hash (" + column.name() + ")";
                    case 2 -> " (" + column.name() + ") WHERE " + column.name() + " IS NOT NULL";
                    default ->
                        " (" + column.name() + " DESC) INCLUDE ("
                                + choice.of(table.columns()).name() + ")";
                };
    }

    static String names(List<Column> columns) {
        return columns.stream().map(Column::name).collect(Collectors.joining(", "));
    }
}
