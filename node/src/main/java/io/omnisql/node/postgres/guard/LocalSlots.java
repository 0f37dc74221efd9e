package io.omnisql.node.postgres.guard;

import io.omnisql.base.health.Warning;
import io.omnisql.postgres.jdbc.Queries;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.session.cluster.Replication;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jboss.logging.Logger;

/**
 * Watches the permanent slots that no later leader would have: physical ones, and those with {@code two_phase}. A request that creates one
 * fails, and the slot is dropped before its client learns of it. Any other such slot may have a consumer, so it stays and prevents planned
 * handovers. There is one instance for each run of a primary. Thread-safe.
 */
public final class LocalSlots {
    private static final Logger LOG = Logger.getLogger(LocalSlots.class);

    private static final Warning WARNING = new Warning(
            "slot_cannot_survive",
            "The leader has a physical replication slot, or one with two_phase. A failover loses it, and handovers are refused."
                    + " Move its consumer to another kind of slot, and drop it");

    /** Without those that are still being created. From 19 on PostgreSQL creates one for itself on each primary. */
    private static final String SLOTS = """
            SELECT slot_name, slot_type = 'physical' OR two_phase FROM pg_replication_slots
             WHERE NOT temporary AND (slot_type = 'physical' OR confirmed_flush_lsn IS NOT NULL)
               AND slot_name NOT IN (?, 'pg_conflict_detection') ORDER BY slot_name""";

    private final Queries queries;
    private final long startNanos = System.nanoTime();
    private volatile List<String> local = List.of();

    // Guarded by this.
    private Map<String, Long> firstSeenNanos = Map.of();
    private boolean hasLooked;
    private long refusedNanos = startNanos;

    private record Slot(String name, boolean isLocal) {}

    /** For a primary that has admitted no client yet. The slots of its first {@link #refresh} count as old ones. */
    public LocalSlots(Queries queries) {
        this.queries = queries;
    }

    /** Notes which slots exist. Blocks. */
    public synchronized void refresh() throws IOException {
        List<Slot> slots = queries.list(
                SLOTS, row -> new Slot(row.getString(1), row.getBoolean(2)), PostgresServer.SYNCHRONOUS_STANDBY);
        long now = hasLooked ? System.nanoTime() : startNanos;
        Map<String, Long> seen = new HashMap<>();
        slots.forEach(slot -> seen.put(slot.name, firstSeenNanos.getOrDefault(slot.name, now)));
        firstSeenNanos = seen;
        hasLooked = true;
        local = slots.stream().filter(Slot::isLocal).map(Slot::name).toList();
    }

    /**
     * Drops the local slots that have appeared since a request began. PostgreSQL does not tell who has created a slot, so each request for
     * slots that ran meanwhile gets the {@link SqlFailure}. Blocks.
     */
    public synchronized void refuseNew(long sinceNanos) throws IOException {
        refresh();
        for (String slot : local) {
            if (firstSeenNanos.getOrDefault(slot, startNanos) - sinceNanos > 0) {
                refusedNanos = System.nanoTime();
                SlotGuard.drop(queries, slot);
                LOG.infof("A new replication slot is refused, because no later leader would have it: slot=%s", slot);
            }
        }
        if (refusedNanos - sinceNanos > 0) {
            refresh();
            throw new SqlFailure(Replication.LOCAL_SLOT);
        }
    }

    /** What a planned handover would lose. Does not block. */
    public Optional<String> obstacle() {
        return local.stream()
                .findFirst()
                .map(slot -> "the replication slot " + slot + " is physical or has two_phase; drop it first");
    }

    /** One warning while such a slot exists. Does not block. */
    public List<Warning> warnings() {
        return local.isEmpty() ? List.of() : List.of(WARNING);
    }
}
