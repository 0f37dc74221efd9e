package io.omnisql.node.planning;

import io.omnisql.node.apply.DatabaseBootstrap;
import io.omnisql.node.pgclient.PostgresError;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.postgres.PostgresInstance;
import io.omnisql.node.sql.SimpleWrite;
import io.omnisql.node.sql.TableFacts;
import io.omnisql.node.sql.TableFacts.Column;
import io.omnisql.node.sql.TableFacts.Filling;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads from this node's PostgreSQL what {@link TableFacts} says about a table. It asks as the superuser, but of a client PostgreSQL sees
 * only names there, as parameters. Thread-safe; answers one question at a time.
 */
final class TableCatalog implements AutoCloseable {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(5);
    private static final String LIMITS = "SET lock_timeout = '500ms'; SET statement_timeout = '2s'";

    /**
     * $1 schemas in order, $2 name, $3 role: the table, if it is plain. Only functions of PostgreSQL that are immutable take part in its
     * checks, indexes and generated columns. No column has the type timetz, because the meaning of its texts may depend on the day. Clients
     * have defined no operator that could replace one in the statement; operators of extensions are for types of their own.
     */
    private static final String TABLE = """
            WITH found AS (
                SELECT c.* FROM unnest($1::text[]) WITH ORDINALITY AS path(schema, place)
                JOIN pg_namespace n ON n.nspname = path.schema::name
                JOIN pg_class c ON c.relnamespace = n.oid AND c.relname = $2::text::name
                WHERE has_schema_privilege($3::text::name, n.oid, 'USAGE') ORDER BY path.place LIMIT 1)
            SELECT c.oid, EXISTS (SELECT FROM pg_constraint k
                                  WHERE k.confrelid = c.oid AND k.contype = 'f' AND k.confdeltype IN ('c', 'n', 'd'))
            FROM found c
            WHERE c.relkind = 'r' AND c.relpersistence = 'p' AND c.oid >= 16384
              AND NOT (c.relispartition OR c.relhasrules OR c.relrowsecurity)
              AND c.relnamespace::regnamespace::text <> 'omnisql'
              AND NOT EXISTS (SELECT FROM pg_inherits i WHERE c.oid IN (i.inhrelid, i.inhparent))
              AND NOT EXISTS (SELECT FROM pg_trigger t WHERE t.tgrelid = c.oid AND NOT t.tgisinternal)
              AND NOT EXISTS (
                SELECT FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid
                WHERE a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
                  AND NOT (t.typtype = 'e' OR (t.oid < 16384 AND t.typtype IN ('b', 'r', 'm') AND a.attcollation < 16384
                                               AND t.typname !~ '^_?(reg|aclitem|timetz)')))
              AND NOT EXISTS (
                SELECT FROM (
                    SELECT k.conbin::text FROM pg_constraint k WHERE k.conrelid = c.oid
                    UNION ALL SELECT i.indexprs::text FROM pg_index i WHERE i.indrelid = c.oid
                    UNION ALL SELECT i.indpred::text FROM pg_index i WHERE i.indrelid = c.oid
                    UNION ALL SELECT d.adbin::text FROM pg_attrdef d JOIN pg_attribute a ON (a.attrelid, a.attnum) = (d.adrelid, d.adnum)
                              WHERE d.adrelid = c.oid AND a.attgenerated <> '') AS used(tree)
                WHERE NOT omnisql.is_immutable(used.tree))
              AND NOT EXISTS (
                SELECT FROM pg_operator o WHERE o.oid >= 16384
                  AND o.oprname = ANY ('{+,-,*,/,%,||,=,<>,<,>,<=,>=}')
                  AND NOT EXISTS (SELECT FROM pg_depend d
                                  WHERE d.classid = 'pg_operator'::regclass AND d.objid = o.oid AND d.deptype = 'e'))
            """;

    /** $1 table: name, {@link Filling}, whether the type holds dates, whether foreign keys follow a change, number. */
    private static final String COLUMNS = """
            SELECT a.attname,
                   CASE
                     WHEN a.attidentity <> '' OR d.text ~ '^nextval\\(''[^'']+''::regclass\\)$'
                       THEN CASE WHEN s.is_uncached THEN 'SEQUENCE' ELSE 'OTHER' END
                     WHEN d.text IS NULL OR a.attgenerated <> '' THEN 'FIXED'
                     WHEN d.text IN ('now()', 'CURRENT_TIMESTAMP') THEN 'TIME'
                     WHEN d.text = 'gen_random_uuid()' THEN 'UUID'
                     WHEN omnisql.is_immutable(d.tree) THEN 'FIXED'
                     ELSE 'OTHER'
                   END,
                   coalesce(e.typcategory, t.typcategory) IN ('D', 'R'),
                   EXISTS (SELECT FROM pg_constraint k WHERE k.confrelid = a.attrelid AND k.contype = 'f'
                             AND k.confupdtype IN ('c', 'n', 'd') AND a.attnum = ANY (k.confkey)),
                   a.attnum
            FROM pg_attribute a
            JOIN pg_type t ON t.oid = a.atttypid
            LEFT JOIN pg_type e ON e.oid = t.typelem AND t.typcategory = 'A'
            LEFT JOIN LATERAL (SELECT f.oid, pg_get_expr(f.adbin, f.adrelid), f.adbin::text FROM pg_attrdef f
                               WHERE f.adrelid = a.attrelid AND f.adnum = a.attnum) AS d(oid, text, tree) ON true
            CROSS JOIN LATERAL (
                SELECT coalesce(bool_and(q.seqcache = 1), false) FROM pg_sequence q JOIN pg_depend p
                  ON (p.classid = 'pg_attrdef'::regclass AND p.objid = d.oid
                      AND p.refclassid = 'pg_class'::regclass AND p.refobjid = q.seqrelid)
                  OR (p.classid = 'pg_class'::regclass AND p.objid = q.seqrelid AND p.deptype = 'i'
                      AND p.refclassid = 'pg_class'::regclass AND p.refobjid = a.attrelid AND p.refobjsubid = a.attnum)
                ) AS s(is_uncached)
            WHERE a.attrelid = $1::oid AND a.attnum > 0 AND NOT a.attisdropped
            ORDER BY a.attnum
            """;

    /** $1 table: the column numbers of each unique index that holds for all rows at all times. */
    private static final String KEYS = """
            SELECT array_to_string((i.indkey::int2[])[0:i.indnkeyatts - 1], ' ') FROM pg_index i
            WHERE i.indrelid = $1::oid AND i.indisunique AND i.indimmediate AND i.indisvalid
              AND i.indpred IS NULL AND i.indexprs IS NULL
            """;

    private final PostgresInstance postgres;
    private @Nullable PostgresSession session;
    private boolean isClosed;

    TableCatalog(PostgresInstance postgres) {
        this.postgres = postgres;
    }

    /**
     * Returns what is known about the table, or nothing if writes of it need a transaction. This includes a table that does not exist.
     * Blocks.
     *
     * @param schemas where PostgreSQL looks for the table, in order
     * @param role the client's current role
     */
    Optional<TableFacts> facts(SimpleWrite.Table table, List<String> schemas, String role) throws IOException {
        return ask(open -> facts(open, table, schemas, role));
    }

    /** Queries of the catalog. They may be repeated. */
    interface Question<T> {
        T answer(PostgresSession session) throws IOException;
    }

    /** Runs queries in the session of this object. Blocks. */
    synchronized <T> T ask(Question<T> question) throws IOException {
        PostgresSession known = session;
        if (known != null && known.isOpen()) {
            try {
                known.deadline(ANSWER_MAX);
                return question.answer(known);
            } catch (IOException e) {
                if (e instanceof PostgresError error && !error.sqlState().startsWith("57P")) {
                    throw e;
                }
                known.close(); // PostgreSQL may have been restarted since the last question.
            }
        }
        return question.answer(open());
    }

    private PostgresSession open() throws IOException {
        if (isClosed) {
            throw new IOException("the node is stopping");
        }
        PostgresSession fresh = DatabaseBootstrap.session(postgres, DatabaseBootstrap.DATABASE);
        fresh.deadline(ANSWER_MAX);
        fresh.execute(LIMITS);
        session = fresh;
        return fresh;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (session != null) {
            session.close();
        }
    }

    private static Optional<TableFacts> facts(
            PostgresSession session, SimpleWrite.Table table, List<String> schemas, String role) throws IOException {
        List<@Nullable String[]> found = session.rows(TABLE, array(schemas), table.name(), role);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        String oid = found.getFirst()[0];
        SortedMap<String, String> names = new TreeMap<>();
        List<Column> columns = new ArrayList<>();
        for (@Nullable String[] row : session.rows(COLUMNS, oid)) {
            String name = String.valueOf(row[0]);
            names.put(String.valueOf(row[4]), name);
            columns.add(
                    new Column(name, Filling.valueOf(String.valueOf(row[1])), "t".equals(row[2]), "t".equals(row[3])));
        }
        List<SortedSet<String>> keys = new ArrayList<>();
        for (@Nullable String[] row : session.rows(KEYS, oid)) {
            SortedSet<String> key = new TreeSet<>();
            for (String number : String.valueOf(row[0]).split(" ", -1)) {
                key.add(names.getOrDefault(number, ""));
            }
            keys.add(key);
        }
        return Optional.of(new TableFacts(columns, keys, "t".equals(found.getFirst()[1])));
    }

    private static String array(List<String> names) {
        List<String> quoted = new ArrayList<>();
        names.forEach(name -> quoted.add('"' + name.replace("\\", "\\\\").replace("\"", "\\\"") + '"'));
        return "{" + String.join(",", quoted) + "}";
    }
}
