package io.omnisql.node.upgrade.schema;

import io.omnisql.postgres.jdbc.Queries;
import java.io.IOException;
import java.util.List;

/** The steps for a database that is a group of a sharded one. Routers install them as functions, because only they know their tables. */
final class ShardedGroup {
    /** A client can have a schema of this name too, and the superuser must not run its code. */
    private static final String ROUTERS_SCHEMA = """
            SELECT FROM pg_namespace JOIN pg_roles r ON r.oid = nspowner
             WHERE nspname = 'omnisql' AND rolsuper AND to_regclass('omnisql.identity') IS NOT NULL""";

    private static final String HAS_STEPS = "to_regprocedure('omnisql.may_upgrade()') IS NOT NULL";

    private ShardedGroup() {}

    /** Why the upgrade must be refused. */
    static List<String> obstacles(Queries database) throws IOException {
        return !isGroup(database) || (holds(database, HAS_STEPS) && holds(database, "omnisql.may_upgrade()"))
                ? List.of()
                : List.of("no router has replayed the history of this sharded database on the new version."
                        + " Start one with that omnisql.router.postgres.version, and read its log");
    }

    /** Removes from the old data what pg_upgrade would make wrong. May be repeated. */
    static void prepare(Queries database) throws IOException {
        if (isGroup(database)) {
            database.execute("SELECT omnisql.before_upgrade()");
        }
    }

    /** Adds that to the new data. May be repeated. */
    static void complete(Queries database) throws IOException {
        if (isGroup(database)) {
            database.execute("SELECT omnisql.after_upgrade()");
        }
    }

    private static boolean isGroup(Queries database) throws IOException {
        return holds(database, "EXISTS (" + ROUTERS_SCHEMA + ")");
    }

    private static boolean holds(Queries database, String condition) throws IOException {
        return database.single("SELECT " + condition, row -> row.getBoolean(1));
    }
}
