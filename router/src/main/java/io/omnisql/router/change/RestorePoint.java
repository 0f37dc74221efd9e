package io.omnisql.router.change;

import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.catalog.Catalog;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.wire.Backend;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A point to which all groups can be restored consistently. */
public final class RestorePoint {
    private RestorePoint() {}

    /**
     * Creates the point in every group while no transaction across groups can be decided. In the restored groups, each such transaction is
     * absent, or has its decision and is at least prepared everywhere. Throws {@link SqlFailure} 42710 if the name has been used.
     */
    public static void create(Catalog catalog, String name) throws IOException {
        List<Backend> sessions = new ArrayList<>();
        try (Change change = Change.begin(catalog, Change.WAIT)) {
            for (int group : change.layout().groups()) {
                sessions.add(catalog.groups().openSystem(group));
            }
            for (Backend system : sessions) {
                system.execute(
                        "BEGIN; SET LOCAL idle_in_transaction_session_timeout = '15s'; LOCK omnisql.decision IN SHARE MODE");
            }
            reserve(catalog, name);
            for (Backend system : sessions) {
                system.query("SELECT pg_create_restore_point($1), pg_current_xact_id()", name);
            }
            for (Backend system :
                    sessions) { // The commit waits until the point is decided, and fails if the lock was lost.
                system.execute("COMMIT");
            }
        } finally {
            sessions.forEach(Backend::close);
        }
    }

    /** Of two points with one name, each group's restore could choose another. A failed call may have created some, so it counts too. */
    private static void reserve(Catalog catalog, String name) {
        String insert = "INSERT INTO omnisql.restore_point_name VALUES ($1) ON CONFLICT DO NOTHING RETURNING name";
        if (catalog.groups()
                .ask(Layout.FIRST_GROUP, system -> system.query(insert, name))
                .isEmpty()) {
            throw new SqlFailure(SqlError.withHint(
                    "42710",
                    "the name \"" + name + "\" has been used for a restore point",
                    "Choose a new name, also after a failure."));
        }
    }
}
