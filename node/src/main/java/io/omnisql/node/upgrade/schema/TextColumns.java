package io.omnisql.node.upgrade.schema;

import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.jdbc.Queries;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The columns of one database that store results of {@link TextFunctions}. The upgrade computes a generated column again. Only the
 * application knows how to compute the others, so the administrator must choose to keep them.
 */
final class TextColumns {
    private static final String CHOICE =
            "--keep-lexemes (admin API: keepLexemes; Kubernetes: spec.postgresql.keepLexemes)";

    /** Also within domains, arrays and composite types. */
    private static final String STORED = """
            WITH RECURSIVE parts (whole, part) AS (
                SELECT oid, unnest(ARRAY[typbasetype, typelem]) FROM pg_type
                UNION ALL SELECT reltype, atttypid FROM pg_attribute JOIN pg_class c ON c.oid = attrelid WHERE attnum > 0 AND c.oid >= 16384),
            lexemes (id) AS (
                SELECT unnest('{tsvector,tsquery}'::regtype[]::oid[]) UNION SELECT whole FROM parts JOIN lexemes ON id = part)
            SELECT format('%s.%I', attrelid::regclass, attname) FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
             WHERE atttypid IN (TABLE lexemes) AND relkind IN ('r', 'm', 'p') AND NOT relispartition AND relpersistence <> 't'
               AND NOT attisdropped AND attgenerated = ''
             ORDER BY 1""";

    /**
     * SET EXPRESSION rewrites the table and fires no trigger. It gives all partitions and children the same expression, needs their owner,
     * and refuses a table whose row type is that of a column. A table whose values are all right stays as it is.
     */
    private static final String GENERATED = """
            WITH RECURSIVE generated AS (
                SELECT attrelid, attname, attinhcount, format_type(atttypid, atttypmod) AS type, pg_get_expr(adbin, adrelid) AS expression,
                       relowner, reltype, %s AS is_affected
                  FROM pg_attribute JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum) JOIN pg_class c ON c.oid = attrelid
                 WHERE attgenerated = 's' AND relkind IN ('r', 'p') AND relpersistence <> 't'),
            tree (root, attname, attrelid) AS (
                SELECT attrelid, attname, attrelid FROM generated WHERE attinhcount = 0
                UNION SELECT root, attname, inhrelid FROM tree JOIN pg_inherits ON inhparent = attrelid)
            SELECT format('%%s.%%I', root::regclass, attname), root::bigint, sum(pg_total_relation_size(attrelid))::bigint,
                   count(DISTINCT (expression, relowner)) = 1 AND NOT bool_or(reltype IN (
                       SELECT atttypid FROM pg_attribute JOIN pg_class c ON c.oid = attrelid WHERE relkind IN ('r', 'm', 'p'))),
                   format('DECLARE differs boolean := row_security_active(%%s::oid); BEGIN
                               IF NOT differs THEN EXECUTE %%L INTO differs; END IF;
                               IF differs THEN EXECUTE %%L; END IF;
                           END;', root,
                       format('SELECT EXISTS (SELECT FROM %%s WHERE %%I::text COLLATE "C" IS DISTINCT FROM (%%s)::%%s::text COLLATE "C")',
                              root::regclass, attname, min(expression), min(type)),
                       format('ALTER TABLE %%s ALTER COLUMN %%I SET EXPRESSION AS (%%s)', root::regclass, attname, min(expression)))
              FROM tree JOIN generated USING (attrelid, attname)
             GROUP BY root, attname HAVING bool_or(is_affected) ORDER BY 1""".formatted(TextFunctions.areCalledIn("adbin::text"));

    /**
     * @param name quoted, with its table and schema
     * @param bytes of the table with its partitions and indexes
     * @param code recomputes it, as {@link TableOwner#run} needs it
     */
    record Generated(String name, long table, long bytes, boolean isComputable, String code) {}

    private TextColumns() {}

    /** The columns that the upgrade computes again. */
    static List<Generated> computable(Queries database) throws IOException {
        return generated(database).stream().filter(Generated::isComputable).toList();
    }

    /** Why the upgrade must be refused unless the administrator keeps the old lexemes. */
    static List<String> obstacles(Queries database) throws IOException {
        List<String> kept = kept(database);
        return kept.isEmpty()
                ? List.of()
                : List.of("the new version has other lexemes for some words, so a search can miss rows in columns"
                        + " that the upgrade cannot compute again. Make them generated columns, or upgrade with "
                        + CHOICE + " and compute them afterwards: " + String.join(", ", kept));
    }

    /** A warning for each column that keeps its values. */
    static List<String> warnings(Queries database) throws IOException {
        return kept(database).stream().map(TextColumns::warning).toList();
    }

    /** Computes the generated columns again. Returns a warning for each failure if {@code keepsLexemes}, and throws otherwise. */
    static List<String> recompute(Queries database, boolean keepsLexemes) throws IOException {
        List<String> warnings = new ArrayList<>();
        for (Generated column : computable(database)) {
            try {
                TableOwner.run(database, column.table, column.code);
            } catch (PostgresError e) {
                String cause = e.error().message();
                if (!keepsLexemes) {
                    throw new IOException(
                            "the column " + column.name + " cannot be computed again: " + cause
                                    + ". Correct that, or upgrade with " + CHOICE,
                            e);
                }
                warnings.add(warning(column.name) + ". The upgrade could not: " + cause);
            }
        }
        return warnings;
    }

    private static String warning(String column) {
        return "the column " + column + " keeps the lexemes of the old version, so a search can miss rows."
                + " Compute its values again after the upgrade";
    }

    private static List<String> kept(Queries database) throws IOException {
        List<String> names = new ArrayList<>(database.list(STORED, row -> row.getString(1)));
        generated(database).stream().filter(column -> !column.isComputable).forEach(column -> names.add(column.name));
        return names;
    }

    private static List<Generated> generated(Queries database) throws IOException {
        return database.list(
                GENERATED,
                row -> new Generated(
                        row.getString(1), row.getLong(2), row.getLong(3), row.getBoolean(4), row.getString(5)));
    }
}
