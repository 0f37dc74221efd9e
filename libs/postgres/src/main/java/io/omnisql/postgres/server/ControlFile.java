package io.omnisql.postgres.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * The fields of PostgreSQL 17's file {@code global/pg_control} that the node needs. PostgreSQL has no other way to tell them while it
 * is stopped.
 *
 * @param systemId identifies the data of one initdb and all their copies
 * @param isInProduction whether PostgreSQL has ended its recovery and was not shut down since
 * @param isShutDown whether a primary has shut down cleanly
 * @param checkpoint position of the last checkpoint record
 * @param recoveryPoint position up to which a standby must replay before its data are consistent; 0 on a primary, from its
 *     first checkpoint on
 * @param redo where the replay of the last checkpoint begins; all earlier changes of pages are on the disk
 * @param nextTransaction the lower 32 bits of the next transaction id at that checkpoint
 * @param hasChecksums whether the pages have checksums
 * @param limits the primary's values, as far as these data know them, of the settings that must not be lower on a standby
 */
public record ControlFile(
        long systemId,
        boolean isInProduction,
        boolean isShutDown,
        long checkpoint,
        int checkpointTimeline,
        long recoveryPoint,
        int recoveryTimeline,
        long redo,
        int nextTransaction,
        boolean hasChecksums,
        Map<String, Integer> limits) {
    static final int BYTES = 292;

    private static final int VERSION = 1700;
    private static final int SHUT_DOWN = 1;
    private static final int IN_PRODUCTION = 6;

    /** Whether the bytes end with their checksum. A read during a write may not. */
    static boolean isIntact(ByteBuffer bytes) {
        if (bytes.limit() < BYTES) {
            return false;
        }
        var checksum = new CRC32C();
        checksum.update(bytes.slice(0, BYTES - Integer.BYTES));
        return (int) checksum.getValue() == bytes.order(ByteOrder.LITTLE_ENDIAN).getInt(BYTES - Integer.BYTES);
    }

    static ControlFile decode(ByteBuffer bytes) throws IOException {
        bytes.order(ByteOrder.LITTLE_ENDIAN);
        if (bytes.limit() < BYTES || bytes.getInt(8) != VERSION) {
            throw new IOException("pg_control is damaged, or is not that of PostgreSQL 17");
        }
        return new ControlFile(
                bytes.getLong(0),
                bytes.getInt(16) == IN_PRODUCTION,
                bytes.getInt(16) == SHUT_DOWN,
                bytes.getLong(32),
                bytes.getInt(48),
                bytes.getLong(136),
                bytes.getInt(144),
                bytes.getLong(40),
                bytes.getInt(64),
                bytes.getInt(252) != 0,
                Map.of(
                        "max_connections", bytes.getInt(180),
                        "max_worker_processes", bytes.getInt(184),
                        "max_wal_senders", bytes.getInt(188),
                        "max_prepared_transactions", bytes.getInt(192),
                        "max_locks_per_transaction", bytes.getInt(196)));
    }
}
