package io.omnisql.router.change;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.catalog.HistoryEntry;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.engine.Engine;
import io.omnisql.router.statement.Tokens;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/**
 * NOT NULL constraints have names from PostgreSQL 18 on. An upgrade derives them from the present names of table and column, and a replay of
 * the history from the first ones. So after a rename, one name can mean different constraints in the groups and in the routers' schema.
 */
final class NotNullNames {
    private static final String CONSTRAINTS = """
            SELECT format('%s %s.%I', conname, conrelid::regclass, attname) COLLATE "C"
            FROM pg_constraint JOIN pg_class c ON c.oid = conrelid JOIN pg_attribute ON (attrelid, attnum) = (conrelid, conkey[1])
            WHERE contype = 'n' AND conname = ANY ($1::name[]) AND relpersistence <> 't' AND relnamespace::regnamespace::text <> 'omnisql_ranges'
            ORDER BY 1""";

    private NotNullNames() {}

    /** Throws 0A000 if these statements have such a name. The engine must have followed the history up to them. */
    static void check(List<HistoryEntry.Step> steps, Groups groups, Engine engine) throws IOException {
        List<String> names = steps.stream()
                .map(step -> Tokens.of(step.sql()))
                .filter(statement -> statement.count("constraint") > 0)
                .flatMap(statement -> IntStream.range(0, statement.size()).mapToObj(statement::name))
                .distinct()
                .toList();
        if (names.isEmpty() || groups.ask(Layout.FIRST_GROUP, Backend::majorVersion) == PostgresVersion.V17.major()) {
            return;
        }
        try (Backend schema = engine.openSystem(Engine.SCHEMA_DATABASE)) {
            if (!read(schema, names).equals(groups.ask(Layout.FIRST_GROUP, first -> read(first, names)))) {
                throw Sql.unsupported(
                        "the routers know this NOT NULL constraint by another name",
                        "Use ALTER COLUMN ... DROP NOT NULL, and then add the constraint again.");
            }
        }
    }

    private static List<String> read(Backend system, List<String> names) throws IOException {
        return system.query(CONSTRAINTS, Sql.array(names)).stream()
                .map(row -> row.text(0))
                .toList();
    }
}
