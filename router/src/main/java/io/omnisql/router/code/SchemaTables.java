package io.omnisql.router.code;

import io.omnisql.postgres.protocol.Messages;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Row;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What the checks of code must know about the tables of one version of the schema. The names are raw, and have no schemas.
 *
 * @param shardKeys by the names of the sharded tables
 * @param shardedParts the indexes and sequences of sharded tables, and the foreign keys to them
 * @param reference the reference tables
 * @param timeColumns the columns of any table that have a type for times, in lower case
 */
record SchemaTables(
        Map<String, Set<String>> shardKeys,
        Set<String> shardedParts,
        Set<String> reference,
        Set<String> timeColumns,
        List<LateConstraint> lateConstraints) {
    static final SchemaTables NONE = new SchemaTables(Map.of(), Set.of(), Set.of(), Set.of(), List.of());

    private static final String SHARD_KEYS = """
            SELECT relname, attname FROM omnisql.sharded_table JOIN pg_catalog.pg_class ON oid = relation
            LEFT JOIN pg_catalog.pg_attribute ON (attrelid, attnum) = (relation, key)""";

    /** The categories are those of times and of ranges. */
    private static final String TIME_COLUMNS = """
            SELECT DISTINCT attname FROM pg_catalog.pg_attribute JOIN pg_catalog.pg_type ON atttypid IN (oid, typarray)
            WHERE attrelid >= 16384 AND typcategory IN ('D', 'R')""";

    private static final String INDEXES_AND_SEQUENCES = """
            SELECT relname FROM pg_catalog.pg_class WHERE relkind IN ('i', 'I', 'S') AND oid IN (
              SELECT indexrelid FROM omnisql.sharded_table JOIN pg_catalog.pg_index ON indrelid = relation
              UNION ALL SELECT objid FROM omnisql.sharded_table
              JOIN pg_catalog.pg_depend ON refclassid = 'pg_catalog.pg_class'::pg_catalog.regclass AND refobjid = relation)""";

    private static final String FOREIGN_KEYS =
            "SELECT conname FROM omnisql.sharded_table JOIN pg_catalog.pg_constraint ON confrelid = relation";

    private static final String REFERENCE_TABLES =
            "SELECT relname FROM omnisql.reference_table JOIN pg_catalog.pg_class ON oid = relation";

    private static final String LATE_CONSTRAINTS = """
            SELECT contype = 'f', own.relname, coalesce(other.relname, own.relname)
            FROM pg_catalog.pg_constraint JOIN pg_catalog.pg_class own ON own.oid = conrelid
            LEFT JOIN pg_catalog.pg_class other ON other.oid = confrelid
            WHERE conparentid = 0 AND NOT condeferred AND (contype = 'f' OR (condeferrable AND contype IN ('p', 'u', 'x')))""";

    /** One that PostgreSQL checks at the end of a statement: a foreign key to the other table, or a deferrable key of one table. */
    record LateConstraint(boolean isForeignKey, String table, String other) {}

    static SchemaTables read(Backend session) throws IOException {
        Map<String, Set<String>> keys = new HashMap<>();
        for (Row row : session.execute(SHARD_KEYS)) {
            keys.computeIfAbsent(Messages.raw(row.text(0)), _ -> new HashSet<>())
                    .add(Messages.raw(Objects.requireNonNullElse(row.optional(1), "")));
        }
        return new SchemaTables(
                keys,
                names(session, INDEXES_AND_SEQUENCES + " UNION " + FOREIGN_KEYS),
                names(session, REFERENCE_TABLES),
                names(session, TIME_COLUMNS).stream()
                        .map(name -> name.toLowerCase(Locale.ROOT))
                        .collect(Collectors.toSet()),
                session.execute(LATE_CONSTRAINTS).stream()
                        .map(row ->
                                new LateConstraint(row.flag(0), Messages.raw(row.text(1)), Messages.raw(row.text(2))))
                        .toList());
    }

    private static Set<String> names(Backend session, String query) throws IOException {
        return session.execute(query).stream()
                .map(row -> Messages.raw(row.text(0)))
                .collect(Collectors.toSet());
    }

    Set<String> sharded() {
        return shardKeys.keySet();
    }
}
