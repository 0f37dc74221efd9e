package io.omnisql.node.postgres.guard;

import io.omnisql.postgres.jdbc.Queries;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.util.List;
import org.jboss.logging.Logger;

/**
 * Drops the replication slots of clients that could fill the disk. On the primary a slot may keep as much WAL as the administrator allows,
 * and no more than the disk has free. On a standby nothing reads from a slot. The temporary slot with which the node takes a snapshot
 * is limited only by the disk. The anchor stays while it follows the slots of clients.
 */
public record SlotGuard(PostgresServer server) {
    private static final Logger LOG = Logger.getLogger(SlotGuard.class);

    /** PostgreSQL keeps this much WAL anyway. */
    private static final long KEPT_BYTES = 32L << 20;

    private static final String HARMFUL = """
            SELECT slot_name FROM pg_replication_slots,
                 LATERAL (SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn()
                                      ELSE pg_current_wal_lsn() END - restart_lsn) AS kept (bytes)
            WHERE CASE WHEN slot_name = ? AND database = current_database() AND NOT temporary THEN ? AND bytes > ?
                WHEN temporary AND (SELECT pg_get_userbyid(usesysid) FROM pg_stat_get_activity(active_pid)
                                           WHERE pid = active_pid) = session_user THEN bytes > ?
                       WHEN pg_is_in_recovery() THEN true
                       WHEN slot_type = 'logical' AND NOT temporary THEN bytes > ?
                ELSE slot_name <> ? AND bytes > ? END""";

    private static final String DROP_INVALID = """
            SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots
            WHERE slot_name = ? AND invalidation_reason IS NOT NULL""";

    private static final String RESERVE = """
            SELECT pg_create_physical_replication_slot(?, true)
            WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = ?)""";

    /**
     * Gives a starting primary a valid slot for the node's WAL stream, before restored slots can take its place. The old one is invalid if
     * the recovery took longer than {@code idle_replication_slot_timeout}.
     */
    public void reserveForStream() throws IOException {
        String slot = PostgresServer.SYNCHRONOUS_STANDBY;
        server.queries().execute(DROP_INVALID, slot);
        server.queries().execute(RESERVE, slot, slot);
    }

    /** Checks all slots once against this node's limits. */
    public void run() throws IOException {
        var _ = run(Long.MAX_VALUE, false);
    }

    /**
     * Checks all slots once, also against the least free space of the other members, which keep the WAL of logical slots too. Returns the dropped
     * names.
     *
     * @param isAnchorStuck whether the node cannot read its table of slots, so that nothing advances the anchor
     */
    public List<String> run(long membersFreeBytes, boolean isAnchorStuck) throws IOException {
        long freeBytes = Math.max(KEPT_BYTES, server.files().usableBytes());
        long bytesMax = Math.min(server.slotBytesMax(), freeBytes);
        long logicalBytesMax = Math.min(bytesMax, Math.max(KEPT_BYTES, membersFreeBytes));
        List<String> harmful = server.queries()
                .list(
                        HARMFUL,
                        row -> row.getString(1),
                        Names.ANCHOR_SLOT,
                        isAnchorStuck,
                        logicalBytesMax,
                        freeBytes,
                        logicalBytesMax,
                        PostgresServer.SYNCHRONOUS_STANDBY,
                        bytesMax);
        for (String slot : harmful) {
            drop(server.queries(), slot);
            LOG.warnf(
                    "Replication slot dropped, because it kept too much WAL or was not on the leader: slot=%s bytesMax=%d",
                    slot, logicalBytesMax);
        }
        return harmful;
    }

    /** Drops a slot if it exists, and ends the process that uses it. */
    public static void drop(Queries queries, String slot) throws IOException {
        queries.execute(
                "SELECT pg_terminate_backend(active_pid, 1000) FROM pg_replication_slots WHERE slot_name = ?", slot);
        // A temporary slot has ended with its process.
        queries.execute(
                "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = ?", slot);
    }
}
