package io.omnisql.router.change;

import io.omnisql.router.wire.Backend;
import java.io.IOException;

/** Passes fillfactor and the like from a table to its ranges, and from a range to its successors. A partitioned table cannot keep them. */
final class StorageParameters {
    private static final String LIST = """
            SELECT pg_catalog.string_agg(pg_catalog.format('%s%I = %L', prefix, option_name, option_value), ', ')
            FROM pg_catalog.pg_class c LEFT JOIN pg_catalog.pg_class toast ON toast.oid = c.reltoastrelid,
            LATERAL (VALUES ('', c.reloptions), ('toast.', toast.reloptions)) AS lists (prefix, options), pg_catalog.pg_options_to_table(options)
            WHERE c.oid = $1::pg_catalog.regclass""";

    private StorageParameters() {}

    /** The names are qualified and quoted. */
    static void copy(Backend source, String from, Backend target, String to) throws IOException {
        String parameters = source.row(LIST, from).optional(0);
        if (parameters != null) {
            target.execute("ALTER TABLE " + to + " SET (" + parameters + ")");
        }
    }
}
