package io.omnisql.node.replication.slots;

import io.omnisql.base.concurrent.Periodic;
import io.omnisql.node.postgres.guard.SlotGuard;
import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.jdbc.JdbcSession;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jboss.logging.Logger;

/**
 * Brings the slots of a starting primary to their positions in the table. A failure loses the slot, so a step is repeated if its cause
 * may be transient.
 */
final class SlotRestoration {
    private static final Logger LOG = Logger.getLogger(SlotRestoration.class);
    private static final Duration COPY_MAX = Duration.ofSeconds(10);

    /** It doubles after each attempt. */
    private static final Duration FIRST_PAUSE = Duration.ofMillis(100);

    /** All clients wait for the copies, so these share their retries. The pauses add up to 3 s. */
    private static final int COPY_RETRIES_MAX = 5;

    /** Only feeds wait for an advance. The pauses add up to 51 s. */
    private static final int ADVANCE_RETRIES_MAX = 9;

    /** A refused request or plugin, no free slot, an invalidated slot or a closed database, and missing or damaged files. */
    private static final Pattern PERMANENT = Pattern.compile("(0A|22|42)...|53400|55000|58P01|XX...");

    /** The second advance releases the WAL that the first has passed. */
    private static final String ADVANCE = """
            SELECT pg_replication_slot_advance(slot_name, ?::pg_lsn) FROM pg_replication_slots, generate_series(1, 2)
            WHERE slot_name = ? AND confirmed_flush_lsn < ?::pg_lsn""";

    private final PostgresServer server;
    private final BooleanSupplier hasEnded;
    private final AtomicInteger copyRetries = new AtomicInteger();

    /** @param hasEnded whether this run of the primary has ended */
    SlotRestoration(PostgresServer server, BooleanSupplier hasEnded) {
        this.server = server;
        this.hasEnded = hasEnded;
    }

    /** The name of the slot's database; empty if that was dropped, and the slot with it. */
    Optional<String> databaseOf(SlotState.Slot slot) throws IOException {
        return server
                .queries()
                .list(
                        "SELECT datname FROM pg_database WHERE oid = ?::oid",
                        row -> row.getString(1),
                        slot.definition().database())
                .stream()
                .findFirst();
    }

    /**
     * Creates the slot at the anchor's position, which reads no WAL. The copy belongs to the database of the session. A slot is never
     * created at a later position than its own.
     */
    void copy(SlotState.Slot slot, String database) throws IOException {
        retry(slot, copyRetries, COPY_RETRIES_MAX, () -> copyOnce(slot, database));
    }

    private void copyOnce(SlotState.Slot slot, String database) throws IOException {
        SlotGuard.drop(server.queries(), slot.name()); // An interrupted attempt may have left it.
        try (JdbcSession session = server.queries().open(database, COPY_MAX)) {
            long position = session.single(
                    "SELECT lsn - '0/0' FROM pg_copy_logical_replication_slot(?, ?, false, ?)",
                    row -> row.getLong(1),
                    Names.ANCHOR_SLOT,
                    slot.name(),
                    slot.definition().plugin());
            if (position > slot.position()) {
                throw new IOException("the anchor slot has passed the slot");
            }
        }
        if (slot.definition().failover()) {
            try (PostgresSession session = server.replicationSession("omnisql", COPY_MAX)) {
                session.deadline(COPY_MAX);
                session.execute("ALTER_REPLICATION_SLOT " + Names.quoted(slot.name()) + " (FAILOVER true)");
            }
        }
    }

    /** Starts to advance the slot, which reads all WAL since the anchor. */
    CompletableFuture<Void> advance(SlotState.Slot slot, Consumer<IOException> onFailure) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        retry(slot, new AtomicInteger(), ADVANCE_RETRIES_MAX, () -> advanceOnce(slot));
                    } catch (IOException e) {
                        onFailure.accept(e);
                    }
                },
                Thread.ofVirtual().name("slot-restoration")::start);
    }

    /** A slot can be advanced from any database, and clients may rename or lock their own meanwhile. */
    private void advanceOnce(SlotState.Slot slot) throws IOException {
        String position = Lsn.text(slot.position());
        try (JdbcSession session = Anchor.openForDecoding(server.queries(), Names.MAINTENANCE_DATABASE)) {
            session.execute(ADVANCE, position, slot.name(), position);
        }
        LOG.infof("Replication slot restored: slot=%s position=%s", slot.name(), position);
    }

    private void retry(SlotState.Slot slot, AtomicInteger retries, int retriesMax, Periodic.Task step)
            throws IOException {
        while (!hasEnded.getAsBoolean()) {
            try {
                step.run();
                return;
            } catch (IOException e) {
                if (retries.get() == retriesMax || isPermanent(e) || !server.acceptsSessions()) {
                    throw e;
                }
                LOG.warnf("Replication slot not restored yet, retrying: slot=%s cause=%s", slot.name(), e.getMessage());
                LockSupport.parkNanos(FIRST_PAUSE.toNanos() << retries.getAndIncrement());
            }
        }
        throw new IOException("The primary's term has ended");
    }

    private static boolean isPermanent(IOException failure) {
        return failure instanceof PostgresError error
                && PERMANENT.matcher(error.sqlState()).matches();
    }
}
