package io.omnisql.node.postgres.guard;

import io.omnisql.node.postgres.PostgresServer;
import io.omnisql.node.postgres.client.PostgresSession;
import java.io.IOException;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Drops the replication slots of clients that could fill the disk. On the primary a slot may keep as much WAL as the administrator allows,
 * and no more than the disk has free. On a standby nothing reads from a slot.
 */
public record SlotGuard(PostgresServer server) {
    private static final Logger LOG = Logger.getLogger(SlotGuard.class);

    /** PostgreSQL keeps this much WAL anyway. */
    private static final long KEPT_BYTES = 32L << 20;

    private static final String HARMFUL = """
            SELECT slot_name, active_pid FROM pg_replication_slots
             WHERE CASE WHEN pg_is_in_recovery() THEN true
                        ELSE slot_name <> $1::text AND pg_current_wal_lsn() - restart_lsn > $2::numeric END""";

    /** Runs in a session of the superuser. */
    public void run(PostgresSession session) throws IOException {
        long bytesMax = Math.min(
                server.slotBytesMax(), Math.max(KEPT_BYTES, server.files().usableBytes()));
        for (@Nullable
        String[] slot : session.rows(HARMFUL, PostgresServer.SYNCHRONOUS_STANDBY, Long.toString(bytesMax))) {
            var _ = session.rows("SELECT pg_terminate_backend($1::int, 1000)", slot[1]);
            // A temporary slot has ended with its process.
            var _ = session.rows(
                    "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = $1::text",
                    slot[0]);
            LOG.warnf(
                    "Replication slot dropped, because it kept too much WAL or was not on the leader: slot=%s bytesMax=%d",
                    slot[0], bytesMax);
        }
    }
}
