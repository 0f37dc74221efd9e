package io.omnisql.node.replay;

import io.omnisql.node.changes.Change;
import io.omnisql.node.changes.Table;
import io.omnisql.node.changes.Table.Column;
import io.omnisql.node.changes.Table.Identity;
import io.omnisql.node.changes.Value;
import io.omnisql.node.replay.TableDescription.ColumnDescription;
import io.omnisql.node.replay.TableDescription.Protection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Builds the statements for the changes of one table, in their order. Consecutive rows share a statement if PostgreSQL may change them in
 * any order: always for inserts and deletes, for updates only if no value of another unique index can change.
 */
final class TableStatements {
    private static final int ROWS_MAX = 500;
    private static final int CHARACTERS_MAX = 1 << 18;

    private static final Set<String> TEXT_TYPES = Set.of("text", "character varying");

    private static final String OLD_ROWS =
            "WITH old AS (SELECT *, pg_catalog.row_number() OVER (PARTITION BY v.texts)" + " AS number FROM (VALUES ";
    private static final String IS_FOUND = " WHERE d.ctid OPERATOR(pg_catalog.=) found.place";

    private final Table table;
    private final TableDescription description;
    private final String name;
    private final List<Integer> key = new ArrayList<>();
    private final Statements statements = new Statements();

    private final List<Integer> all = new ArrayList<>();
    private String head = "";
    private String tail = "";
    /** An equivalent statement for a single row, which takes half the time; empty if there is none. */
    private String single = "";

    private final LargeValues large = new LargeValues();
    private final StringBuilder rows = new StringBuilder();
    private final Set<List<Value>> keys = new HashSet<>();
    private int rowCount;
    private int largeBefore;
    private boolean setsIdentity;

    /**
     * Creates an instance without changes.
     *
     * @throws IllegalArgumentException if this node's table has other columns than the leader's, or no unique index for the key
     */
    TableStatements(Table table, TableDescription description) {
        this.table = table;
        this.description = description;
        this.name = SqlText.qualified(table.schema(), table.name());
        Set<String> names = table.columns().stream().map(Column::name).collect(Collectors.toSet());
        if (!names.equals(description.columns().keySet())) {
            throw new IllegalArgumentException("the leader's columns are " + names + ", this node's "
                    + description.columns().keySet());
        }
        for (int i = 0; i < table.columns().size(); i++) {
            all.add(i);
            if (table.columns().get(i).isKey()) {
                if (table.identity() == Identity.KEY && column(i).equality() == null) {
                    throw new IllegalArgumentException("column " + identifier(i) + " has no unique index");
                }
                key.add(i);
            }
        }
    }

    Table table() {
        return table;
    }

    TableDescription description() {
        return description;
    }

    /** The protection that the statements need. */
    Protection protection() {
        return setsIdentity && description.protection() == Protection.NONE
                ? Protection.UNCHECKED
                : description.protection();
    }

    void insert(Change.Insert change) {
        if (table.columns().isEmpty()) {
            statements.add("INSERT INTO " + name + " DEFAULT VALUES", 1, name);
            return;
        }
        start(
                "INSERT INTO " + name + " ("
                        + SqlText.list(table.columns(), column -> SqlText.identifier(column.name()))
                        + ") OVERRIDING SYSTEM VALUE VALUES ",
                "");
        addRow(SqlText.list(all, i -> literal(i, change.row().get(i))));
    }

    void delete(Change.Delete change) {
        if (table.identity() == Identity.FULL) {
            deleteOneOfEqual(change.old());
            return;
        }
        start("DELETE FROM ONLY " + name + " AS t USING (VALUES ", valuesEnd(key));
        if (rowCount == 0) {
            single = "DELETE FROM ONLY " + name + " WHERE " + hasKey(change.old());
        }
        addRow(typed(key, change.old()));
    }

    void update(Change.Update change) {
        if (table.identity() == Identity.FULL) {
            updateOneOfEqual(change);
            return;
        }
        List<Value> old = change.old().isEmpty() ? change.row() : change.old();
        List<Integer> set = changed(change, old);
        var columns = new ArrayList<>(key);
        columns.addAll(set);
        String end = valuesEnd(columns);
        if (set.isEmpty()) {
            start("SELECT FROM ONLY " + name + " AS t, (VALUES ", end);
        } else {
            start("UPDATE ONLY " + name + " AS t SET " + assignments(set) + " FROM (VALUES ", end);
        }
        List<Value> identity = key.stream().map(old::get).toList();
        boolean isAlone = description.hasOtherUnique() || !change.old().isEmpty();
        if (!keys.add(identity) || (isAlone && rowCount > 0)) {
            end();
            update(change);
            return;
        }
        if (rowCount == 0) {
            single = (set.isEmpty() ? "SELECT FROM ONLY " + name : update(set, change.row())) + " WHERE " + hasKey(old);
        }
        String values = typed(key, old);
        addRow(set.isEmpty() ? values : values + ", " + typed(set, change.row()));
        if (isAlone) {
            end();
        }
    }

    /** All statements for the changes so far. */
    Statements finish() {
        end();
        return statements;
    }

    /** The columns that an UPDATE must set: all except those whose old value is known to be the same. */
    private List<Integer> changed(Change.Update change, List<Value> old) {
        var set = new ArrayList<Integer>();
        for (int i = 0; i < change.row().size(); i++) {
            boolean isKnown = key.contains(i) || table.identity() == Identity.FULL;
            boolean isSame = isKnown && change.row().get(i).equals(old.get(i));
            if (!isSame && !(change.row().get(i) instanceof Value.Unchanged)) {
                set.add(i);
                setsIdentity |= column(i).isAlwaysIdentity();
            }
        }
        return set;
    }

    private void deleteOneOfEqual(List<Value> old) {
        String one = "DELETE FROM ONLY " + name + " WHERE " + oneOfEqual(old);
        if (!isFoundTogether(old)) {
            end();
            add(one, 1);
            return;
        }
        start(OLD_ROWS, foundTogether(List.of()) + "DELETE FROM ONLY " + name + " AS d USING found" + IS_FOUND);
        single = one;
        addRow(texts(old));
    }

    private void updateOneOfEqual(Change.Update change) {
        List<Integer> set = changed(change, change.old());
        String one = (set.isEmpty() ? "SELECT FROM ONLY " + name : update(set, change.row())) + " WHERE "
                + oneOfEqual(change.old());
        if (set.isEmpty() || description.hasOtherUnique() || !isFoundTogether(change.old())) {
            end();
            add(one, 1);
            return;
        }
        if (keys.contains(change.old())) {
            end(); // An earlier change of the same statement may have written this row.
        }
        var assignments = new ArrayList<String>();
        for (int i = 0; i < set.size(); i++) {
            assignments.add(identifier(set.get(i)) + " = found.c" + i);
        }
        start(
                OLD_ROWS,
                foundTogether(set) + "UPDATE ONLY " + name + " AS d SET " + String.join(", ", assignments)
                        + " FROM found" + IS_FOUND);
        single = one;
        addRow(texts(change.old()) + ", " + typed(set, change.row()));
        keys.add(written(change));
    }

    /** The whole row after the change. */
    private static List<Value> written(Change.Update change) {
        var row = new ArrayList<Value>(change.row());
        for (int i = 0; i < row.size(); i++) {
            if (row.get(i) instanceof Value.Unchanged) {
                row.set(i, change.old().get(i));
            }
        }
        return row;
    }

    // ---- rows without a key. Without an index, one scan of the table finds many of them.

    private boolean isFoundTogether(List<Value> old) {
        return !old.isEmpty()
                && old.stream().noneMatch(Value.Unchanged.class::isInstance)
                && all.stream().allMatch(i -> column(i).equality() == null);
    }

    private String texts(List<Value> row) {
        return "ARRAY[" + SqlText.list(row, this::literal) + "]::pg_catalog.text[]";
    }

    /**
     * The text after the old rows: finds as many rows with the same texts as there are old ones.
     *
     * @param set columns whose new values follow the texts
     */
    private String foundTogether(List<Integer> set) {
        var names = new StringBuilder("texts");
        var values = new StringBuilder();
        for (int i = 0; i < set.size(); i++) {
            names.append(", c").append(i);
            values.append(", old.c").append(i);
        }
        String texts = SqlText.list(
                all,
                i -> "CASE WHEN t." + identifier(i) + " IS DISTINCT FROM NULL THEN pg_catalog.format('%s', t."
                        + identifier(i) + ") COLLATE pg_catalog.\"C\" END");
        return ") AS v (" + names + ")), present AS (SELECT t.ctid AS place, k.texts, pg_catalog.row_number() OVER"
                + " (PARTITION BY k.texts) AS number FROM ONLY " + name + " AS t CROSS JOIN LATERAL (SELECT ARRAY["
                + texts + "]::pg_catalog.text[]) AS k (texts)"
                + " WHERE k.texts OPERATOR(pg_catalog.=) ANY (SELECT old.texts FROM old)),"
                + " found AS (SELECT present.place" + values + " FROM present JOIN old ON present.texts"
                + " OPERATOR(pg_catalog.=) old.texts AND present.number OPERATOR(pg_catalog.=) old.number"
                + " ORDER BY present.place) "; // Updated rows then mostly keep the order that they have on the leader.
    }

    /**
     * A condition for one of the rows with these values. It compares texts, because not every type has an equality operator, and equal
     * values may have different texts. Short values come first, so that PostgreSQL need not read the large values of most other rows.
     */
    private String oneOfEqual(List<Value> old) {
        List<String> conditions = IntStream.range(0, old.size())
                .boxed()
                .filter(i -> !(old.get(i) instanceof Value.Unchanged))
                .sorted(Comparator.comparingInt(i -> old.get(i) instanceof Value.Text(String text) ? text.length() : 0))
                .map(i -> hasValue(i, old.get(i)))
                .toList();
        String where = conditions.isEmpty() ? "" : " WHERE " + String.join(" AND ", conditions);
        return "ctid OPERATOR(pg_catalog.=) (SELECT t.ctid FROM ONLY " + name + " AS t" + where + " LIMIT 1)";
    }

    private String hasValue(int i, Value value) {
        String column = "t." + identifier(i);
        if (!(value instanceof Value.Text text)) {
            return column + " IS NOT DISTINCT FROM NULL"; // IS NULL is also true for a row of nothing but NULLs.
        }
        String literal = literal(text);
        String byIndex = column(i).equality() == null
                ? ""
                : column(i).isEqual(column, literal + "::" + column(i).type()) + " AND ";
        if (TEXT_TYPES.contains(column(i).type())) { // PostgreSQL compares the lengths before it reads the value.
            return byIndex + column + "::pg_catalog.text COLLATE pg_catalog.\"C\" OPERATOR(pg_catalog.=) " + literal;
        }
        String notNull = text.text().isEmpty() ? column + " IS DISTINCT FROM NULL AND " : "";
        return byIndex + notNull + "pg_catalog.format('%s', " + column
                + ") COLLATE pg_catalog.\"C\" OPERATOR(pg_catalog.=) " + literal;
    }

    private String update(List<Integer> set, List<Value> row) {
        return "UPDATE ONLY " + name + " SET " + SqlText.list(set, i -> identifier(i) + " = " + literal(i, row.get(i)));
    }

    private String hasKey(List<Value> row) {
        return SqlText.list(
                key,
                " AND ",
                i -> column(i)
                        .isEqual(
                                identifier(i),
                                literal(row.get(i)) + "::" + column(i).type()));
    }

    private String assignments(List<Integer> set) {
        var assignments = new ArrayList<String>();
        for (int i = 0; i < set.size(); i++) {
            assignments.add(identifier(set.get(i)) + " = v.c" + (key.size() + i));
        }
        return String.join(", ", assignments);
    }

    /** The text after the rows of VALUES: the columns' names, of which the first are the key, and the condition. */
    private String valuesEnd(List<Integer> columns) {
        var names = new ArrayList<String>();
        var conditions = new ArrayList<String>();
        for (int i = 0; i < columns.size(); i++) {
            names.add("c" + i);
            if (i < key.size()) {
                conditions.add(column(key.get(i)).isEqual("t." + identifier(key.get(i)), "v.c" + i));
            }
        }
        return ") AS v (" + String.join(", ", names) + ") WHERE " + String.join(" AND ", conditions);
    }

    /** One row for VALUES. The first row has casts, from which the columns take their types. */
    private String typed(List<Integer> columns, List<Value> row) {
        return SqlText.list(
                columns,
                i -> rowCount == 0 ? literal(i, row.get(i)) + "::" + column(i).type() : literal(i, row.get(i)));
    }

    private void start(String wantedHead, String wantedTail) {
        boolean isFull = rowCount == ROWS_MAX || rows.length() > CHARACTERS_MAX || large.count() > largeBefore;
        if (isFull || !head.equals(wantedHead) || !tail.equals(wantedTail)) {
            end();
        }
        head = wantedHead;
        tail = wantedTail;
    }

    private void addRow(String values) {
        rows.append(rowCount == 0 ? "(" : ", (").append(values).append(')');
        rowCount++;
    }

    private void end() {
        if (rowCount > 0) {
            boolean isSingle = rowCount == 1 && !single.isEmpty();
            add(isSingle ? single : head + rows + tail, rowCount);
        }
        largeBefore = large.count();
        single = "";
        rows.setLength(0);
        keys.clear();
        rowCount = 0;
    }

    private void add(String statement, int rowCount) {
        statements.add(large.encode(statement), rowCount, name);
    }

    /** PostgreSQL reads no text as a node tree. Tables get such columns by CREATE TABLE AS SELECT from a catalog. */
    private String literal(int column, Value value) {
        boolean isNodeTree =
                value instanceof Value.Text && column(column).type().equals("pg_node_tree");
        return isNodeTree ? "omnisql.node_tree(" + literal(value) + ", '')" : literal(value);
    }

    private String literal(Value value) {
        return value instanceof Value.Text(String text) ? large.literal(text) : SqlText.literal(value);
    }

    private String identifier(int column) {
        return SqlText.identifier(table.columns().get(column).name());
    }

    private ColumnDescription column(int i) {
        String column = table.columns().get(i).name();
        Map<String, ColumnDescription> columns = description.columns();
        ColumnDescription found = columns.get(column);
        if (found == null) {
            throw new IllegalStateException("The constructor has checked column " + column);
        }
        return found;
    }
}
