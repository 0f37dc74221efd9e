package io.omnisql.node.postgres.guard;

import io.omnisql.postgres.jdbc.Queries;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import org.jboss.logging.Logger;

/**
 * Drops the replication slots of clients that could fill the disk. On the primary a slot may keep as much WAL as the administrator allows,
 * and no more than the disk has free. On a standby nothing reads from a slot. The temporary slot with which the node takes a snapshot
 * is limited only by the disk.
 */
public record SlotGuard(PostgresServer server) {
    private static final Logger LOG = Logger.getLogger(SlotGuard.class);

    /** PostgreSQL keeps this much WAL anyway. */
    private static final long KEPT_BYTES = 32L << 20;

    private static final String HARMFUL = """
            SELECT slot_name, active_pid FROM pg_replication_slots,
                 LATERAL (SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn()
                                      ELSE pg_current_wal_lsn() END - restart_lsn) AS kept (bytes)
            WHERE CASE WHEN temporary AND (SELECT pg_get_userbyid(usesysid) FROM pg_stat_get_activity(active_pid)
                                           WHERE pid = active_pid) = session_user THEN bytes > ?
                       WHEN pg_is_in_recovery() THEN true
                       ELSE slot_name <> ? AND bytes > ? END""";

    /** @param pid of the process that uses it; 0 for none */
    private record Slot(String name, int pid) {}

    /** Checks all slots once. */
    public void run() throws IOException {
        Queries queries = server.queries();
        long freeBytes = Math.max(KEPT_BYTES, server.files().usableBytes());
        long bytesMax = Math.min(server.slotBytesMax(), freeBytes);
        for (Slot slot : queries.list(
                HARMFUL,
                row -> new Slot(row.getString(1), row.getInt(2)),
                freeBytes,
                PostgresServer.SYNCHRONOUS_STANDBY,
                bytesMax)) {
            queries.execute("SELECT pg_terminate_backend(nullif(?, 0), 1000)", slot.pid);
            // A temporary slot has ended with its process.
            queries.execute(
                    "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = ?",
                    slot.name);
            LOG.warnf(
                    "Replication slot dropped, because it kept too much WAL or was not on the leader: slot=%s bytesMax=%d",
                    slot.name, bytesMax);
        }
    }
}
