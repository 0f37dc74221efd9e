package io.omnisql.node.upgrade;

import io.omnisql.base.file.DurableFile;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.replication.slots.InheritedSlots;
import io.omnisql.node.upgrade.schema.ExtensionOwner;
import io.omnisql.node.upgrade.schema.Schemas;
import io.omnisql.postgres.server.PgUpgrade;
import io.omnisql.postgres.server.PostgresServer;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jboss.logging.Logger;

/** Converts the data of the stopped source. Each step can be repeated after a crash, until the next one begins. */
record Conversion(UpgradeHost host, MemberState state) {
    private static final Logger LOG = Logger.getLogger(Conversion.class);

    /** pg_dump leaves out schemas whose name begins with pg_, so this one has another name while pg_upgrade runs. */
    private static final String KEY_SCHEMA = "pg_omnisql";

    private static final String RENAME = """
            DO $$ BEGIN
                SET LOCAL allow_system_table_mods = on;
                IF to_regnamespace('%1$s') IS NOT NULL THEN
                    ALTER SCHEMA %1$s RENAME TO %2$s;
                END IF;
            END $$""";

    private Path slotsFile() {
        return workFile("slots");
    }

    private Path ownersFile() {
        return workFile("owners");
    }

    private Path workFile(String name) {
        return new UpgradeFolder(host.folder())
                .work()
                .resolve(name + "-" + state.attempt().id() + ".json");
    }

    private String temporarySchema() {
        return "omnisql_" + state.attempt().id().toString().replace("-", "");
    }

    /** Removes from the old data what pg_upgrade cannot handle, and runs it. */
    void link() throws IOException {
        try (PostgresServer old = host.openOwn(state.former(), Maintenance.PARAMETERS);
                PostgresServer next = host.openNext(state.attempt().target(), Maintenance.PARAMETERS);
                Closeable _ = old::kill;
                Closeable _ = next::kill) {
            PgUpgrade upgrade = state.attempt().pgUpgrade(old, next);
            upgrade.undoLink();
            Maintenance.run(old, () -> {
                saveSlots(old);
                DurableFile.write(
                        ownersFile(),
                        Json.write(state.attempt()
                                .schemas(old, Maintenance.STEP_MAX)
                                .prepare()));
                old.queries().execute("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
                old.queries().execute("DROP SCHEMA IF EXISTS pg_omnisql_slots CASCADE");
                Maintenance.inAllDatabases(old, RENAME.formatted(KEY_SCHEMA, temporarySchema()));
            });
            upgrade.initialise();
            Schemas.link(upgrade);
        }
    }

    /** Ends the programs of an interrupted step. A sidecar keeps them running when the node ends. */
    void stop() throws IOException {
        try (PostgresServer next = host.openNext(state.former(), Map.of()); // The new programs may be what has failed.
                PostgresServer old = host.openOwn(state.former(), Map.of())) {
            next.kill();
            old.kill();
        }
    }

    /** Only this check of the consumers is exact, because nothing writes any more. */
    private void saveSlots(PostgresServer old) throws IOException {
        if (Files.exists(slotsFile())) {
            return;
        }
        List<ClientSlot> slots = ClientSlot.all(old);
        for (ClientSlot slot : slots) {
            if (slot.hasUnreadChanges(old)) {
                throw new IOException(slot.unreadProblem());
            }
        }
        DurableFile.force(host.folder().resolve("postgresql"));
        DurableFile.write(slotsFile(), Json.write(slots));
    }

    /** Adds to the new data what {@link #link} has removed or lost. Returns whether they have logical slots. */
    boolean complete() throws IOException {
        ClientSlot[] slots = Json.read(Files.readAllBytes(slotsFile()), ClientSlot[].class);
        List<ExtensionOwner> owners = Files.exists(ownersFile()) // An earlier release may have run pg_upgrade.
                ? List.of(Json.read(Files.readAllBytes(ownersFile()), ExtensionOwner[].class))
                : List.of();
        try (PostgresServer next = host.openNext(state.attempt().target(), Maintenance.PARAMETERS)) {
            Maintenance.run(next, () -> {
                Maintenance.inAllDatabases(next, RENAME.formatted(temporarySchema(), KEY_SCHEMA));
                List<String> warnings =
                        state.attempt().schemas(next, Maintenance.STEP_MAX).complete(owners);
                warnings.forEach(text -> LOG.warnf("The major upgrade leaves work to do: detail=%s", text));
                new UpgradeFolder(host.folder()).keepWarnings(warnings);
                for (ClientSlot slot : slots) {
                    slot.create(next);
                }
                if (slots.length > 0) {
                    InheritedSlots.record(next);
                }
            });
        }
        return slots.length > 0;
    }
}
