package io.omnisql.router.adoption;

import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.catalog.HistoryEntry;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Scripts;
import io.omnisql.router.change.Membership;
import io.omnisql.router.wire.Backend;
import java.io.IOException;
import java.util.List;
import org.jboss.logging.Logger;

/** Founds a sharded database in the cluster with number 1, while its clients go on reading and writing. */
public final class Adoption {
    private static final Logger LOG = Logger.getLogger(Adoption.class);

    private Adoption() {}

    /**
     * Does nothing if the cluster is a group already. Throws {@link NotAdoptable}; after any other failure it can be repeated.
     *
     * @param server the router's PostgreSQL, which is not in use yet
     */
    public static void run(Groups groups, PostgresServer server) throws IOException {
        try (Backend system = groups.openUnchecked(Layout.FIRST_GROUP)) {
            if (Membership.isInstalled(system)) {
                return;
            }
            if (Membership.anyObject(system).isEmpty()) {
                Membership.found(system, List.of());
                return;
            }
            checkObjects(system);
            var rehearsal = new Rehearsal(server);
            try (var freeze = new SchemaFreeze(system)) {
                if (!Membership.isInstalled(system)) { // Another router may have been faster.
                    freeze.begin();
                    checkObjects(system);
                    List<HistoryEntry> history = InitialHistory.of(SchemaDump.read(groups, server), system);
                    rehearsal.replay(history);
                    Membership.found(system, history);
                    LOG.infof("A cluster with data has become group 1: historyEntries=%d", history.size());
                }
            }
        }
    }

    private static void checkObjects(Backend system) throws IOException {
        List<String> obstacles = system.execute(Scripts.read("adoption/obstacles.sql")).stream()
                .map(row -> row.text(0))
                .toList();
        if (!obstacles.isEmpty()) {
            throw new NotAdoptable("a sharded database cannot have " + String.join(", ", obstacles));
        }
    }
}
