package io.omnisql.router.pushdown;

import io.omnisql.router.catalog.Range;
import java.util.List;

/**
 * A table of a {@link Select}.
 *
 * @param name as the query prints it
 * @param id that of a sharded table; 0 for a reference table
 * @param primaryKey empty unless postgres_fdw can send conditions on all its columns
 */
record Table(String name, long id, long distribution, String key, List<String> primaryKey) {
    boolean isSharded() {
        return id != 0;
    }

    /** The name of the table that a group reads for this range. */
    String nameWithin(Range range) {
        return isSharded() ? "omnisql_ranges.t" + id + "_r" + range.id() : name;
    }
}
