package io.omnisql.node.upgrade.schema;

import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.jdbc.Queries;
import java.io.IOException;
import java.util.List;

/** The indexes of one database that depend on {@link TextFunctions}, through an operator class, an expression or a predicate. */
final class TextIndexes {
    private static final String INDEXES =
            """
            SELECT indexrelid::regclass::text, pg_relation_size(indexrelid), indexrelid::bigint
              FROM pg_index JOIN pg_class c ON c.oid = indexrelid
             WHERE indexrelid >= 16384 AND indisvalid AND relkind = 'i' AND relpersistence <> 't'
               AND (EXISTS (SELECT FROM (%s) AS member WHERE classid = 'pg_opclass'::regclass AND objid = ANY (indclass)) OR %s)
             ORDER BY 1""".formatted(TextFunctions.MEMBERS, TextFunctions.areCalledIn("concat(indexprs, indpred)"));

    /** @param name quoted, with its schema */
    record Index(String name, long bytes, long oid) {}

    private TextIndexes() {}

    /** The indexes that the new version could misread. */
    static List<Index> affected(Queries database) throws IOException {
        return database.list(INDEXES, row -> new Index(row.getString(1), row.getLong(2), row.getLong(3)));
    }

    /** Rebuilds them. */
    static void rebuild(Queries database) throws IOException {
        for (Index index : affected(database)) {
            try {
                TableOwner.reindex(database, index.oid);
            } catch (PostgresError e) {
                throw new IOException(
                        "the index " + index.name + " cannot be rebuilt: "
                                + e.error().message(),
                        e);
            }
        }
    }
}
