package io.omnisql.node.upgrade.schema;

import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.jdbc.Queries;
import java.io.IOException;

/** The partitions of one database whose keys call {@link TextFunctions}. Queries would miss a row that now belongs to another one. */
final class TextPartitions {
    /** Row security must not hide such a row. */
    private static final String PARTITIONS = """
            SELECT c.oid::regclass::text, c.oid::bigint,
                   format('DECLARE misplaced boolean; BEGIN
                               SET LOCAL row_security = off;
                               EXECUTE %%L INTO misplaced;
                               IF misplaced THEN RAISE ''a row now belongs to another partition''; END IF;
                           END;', format('SELECT EXISTS (SELECT FROM %%s WHERE NOT (%%s))', c.oid::regclass, bounds))
              FROM pg_class c, pg_get_partition_constraintdef(c.oid) AS bounds
             WHERE relkind = 'r' AND relpersistence <> 't' AND bounds IS NOT NULL AND c.oid IN (
                 SELECT relid FROM pg_partitioned_table, pg_partition_tree(partrelid) WHERE %s)
             ORDER BY 1""".formatted(TextFunctions.areCalledIn("partexprs::text"));

    private record Partition(String name, long oid, String check) {}

    private TextPartitions() {}

    /** Throws {@link IOException} unless each row is in the partition in which the new version looks for it. */
    static void verify(Queries database) throws IOException {
        for (Partition partition :
                database.list(PARTITIONS, row -> new Partition(row.getString(1), row.getLong(2), row.getString(3)))) {
            try {
                TableOwner.run(database, partition.oid, partition.check);
            } catch (PostgresError e) {
                throw new IOException(
                        "the key of the partition " + partition.name + " cannot be confirmed: "
                                + e.error().message() + ". Detach it until after the upgrade",
                        e);
            }
        }
    }
}
