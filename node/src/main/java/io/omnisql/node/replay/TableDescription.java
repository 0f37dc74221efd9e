package io.omnisql.node.replay;

import io.omnisql.node.pgclient.PostgresSession;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The properties of a table in this node's catalog.
 *
 * @param knownUntil the index after the last DDL statement when this was read
 * @param id the table's object id on this node
 * @param isPartitioned the table holds rows only in its partitions
 * @param hasOtherUnique the table has several unique indexes, so a row can conflict in more than one way
 * @param protection how a change is executed so that it neither fails nor runs a client's code as superuser
 * @param columns the columns with values of their own, by name
 */
record TableDescription(
        long knownUntil,
        long id,
        boolean isPartitioned,
        boolean hasOtherUnique,
        Protection protection,
        Map<String, ColumnDescription> columns) {
    private static final String QUERY = "SELECT * FROM omnisql.describe_table($1, $2)";

    private static final int KNOWN_UNTIL = 0;
    private static final int ID = 1;
    private static final int KIND = 2;
    private static final int OTHER_UNIQUE = 3;
    private static final int SUSPENDS_CHECKS = 4;
    private static final int RUNS_AS_OWNER = 5;
    private static final int COLUMN = 6;
    private static final int TYPE = 7;
    private static final int ALWAYS_IDENTITY = 8;
    private static final int EQUALITY = 9;

    /** How statements for the table are executed. */
    enum Protection {
        /** Only PostgreSQL's own functions are called, and they return the same on every node. */
        NONE,
        /** Its CHECK constraints must not run, or its deferrable unique constraints must be checked at the end. */
        UNCHECKED,
        /** Clients' functions must run, with the rights of the table's owner. */
        AS_OWNER
    }

    /**
     * A column.
     *
     * @param type the type's name in SQL; for a domain, its base type
     * @param isAlwaysIdentity GENERATED ALWAYS AS IDENTITY
     * @param equality the operator by which an index finds equal values, or its function; null if no index has the column
     */
    record ColumnDescription(
            String type, boolean isAlwaysIdentity, @Nullable String equality) {
        /**
         * Compares the column with a value of its base type. A domain is cast to that type: PostgreSQL might otherwise find no operator, or
         * one of a client.
         */
        String isEqual(String column, String value) {
            String left = column + "::" + type;
            return Objects.requireNonNull(equality).startsWith("OPERATOR(")
                    ? left + " " + equality + " " + value
                    : equality + "(" + left + ", " + value + ")";
        }
    }

    /** Reads the description; null if there is no such table. */
    static @Nullable TableDescription read(PostgresSession session, String schema, String table) throws IOException {
        List<@Nullable String[]> rows = session.rows(QUERY, schema, table);
        if (rows.isEmpty()) {
            return null;
        }
        var columns = new LinkedHashMap<String, ColumnDescription>();
        for (@Nullable String[] row : rows) {
            String name = row[COLUMN];
            if (name != null) {
                columns.put(
                        name,
                        new ColumnDescription(String.valueOf(row[TYPE]), isTrue(row, ALWAYS_IDENTITY), row[EQUALITY]));
            }
        }
        @Nullable String[] first = rows.getFirst();
        return new TableDescription(
                Long.parseLong(String.valueOf(first[KNOWN_UNTIL])),
                Long.parseLong(String.valueOf(first[ID])),
                "p".equals(first[KIND]),
                isTrue(first, OTHER_UNIQUE),
                protection(first),
                columns);
    }

    private static Protection protection(@Nullable String[] row) {
        if (isTrue(row, RUNS_AS_OWNER)) {
            return Protection.AS_OWNER;
        }
        return isTrue(row, SUSPENDS_CHECKS) ? Protection.UNCHECKED : Protection.NONE;
    }

    private static boolean isTrue(@Nullable String[] row, int column) {
        return "t".equals(row[column]);
    }
}
