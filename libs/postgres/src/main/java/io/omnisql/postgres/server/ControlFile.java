package io.omnisql.postgres.server;

import io.omnisql.base.settings.PostgresVersion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The fields of PostgreSQL's file {@code global/pg_control} that the node needs. PostgreSQL has no other way to tell them while it
 * is stopped.
 *
 * @param systemId identifies the data of one initdb and all their copies
 * @param isInProduction whether PostgreSQL has ended its recovery and was not shut down since
 * @param isShutDown whether a primary has shut down cleanly
 * @param checkpoint position of the last checkpoint record
 * @param recoveryPoint position up to which a standby must replay before its data are consistent; 0 on a primary, from its
 *     first checkpoint on
 * @param redo where the replay of the last checkpoint begins; all earlier changes of pages are on the disk
 * @param nextTransaction the lower 32 bits of the next transaction id at that checkpoint, or at a later one that was replayed
 * @param oldestWithTimestamp the first transaction that has a commit timestamp at that checkpoint; 0 if none has
 * @param hasChecksums whether the pages have checksums
 * @param limits the primary's values, as far as these data know them, of the settings that must not be lower on a standby
 */
public record ControlFile(
        PostgresVersion version,
        long systemId,
        boolean isInProduction,
        boolean isShutDown,
        long checkpoint,
        int checkpointTimeline,
        long recoveryPoint,
        int recoveryTimeline,
        long redo,
        int nextTransaction,
        int oldestWithTimestamp,
        boolean hasChecksums,
        Map<String, Integer> limits) {
    /** PostgreSQL keeps the fields within one sector. */
    static final int BYTES = 512;

    private static final int SHUT_DOWN = 1;
    private static final int IN_PRODUCTION = 6;

    /** Whether the bytes end with their checksum. A read during a write may not. */
    static boolean isIntact(ByteBuffer bytes) {
        Optional<PostgresVersion> version = versionOf(bytes.order(ByteOrder.LITTLE_ENDIAN));
        if (version.isEmpty()) {
            return false;
        }
        int end = Internals.of(version.get()).control().crc();
        var checksum = new CRC32C();
        checksum.update(bytes.slice(0, end));
        return (int) checksum.getValue() == bytes.getInt(end);
    }

    private static Optional<PostgresVersion> versionOf(ByteBuffer bytes) {
        return Stream.of(PostgresVersion.values())
                .filter(each -> bytes.limit() >= BYTES
                        && bytes.getInt(8) == Internals.of(each).control().version())
                .findFirst();
    }

    static ControlFile decode(ByteBuffer bytes) throws IOException {
        PostgresVersion version = versionOf(bytes.order(ByteOrder.LITTLE_ENDIAN))
                .orElseThrow(() -> new IOException(
                        "pg_control is damaged, or is not that of PostgreSQL " + PostgresVersion.choices()));
        Internals.ControlLayout at = Internals.of(version).control();
        return new ControlFile(
                version,
                bytes.getLong(0),
                bytes.getInt(16) == IN_PRODUCTION,
                bytes.getInt(16) == SHUT_DOWN,
                bytes.getLong(32),
                bytes.getInt(48),
                bytes.getLong(at.minRecoveryPoint()),
                bytes.getInt(at.minRecoveryPoint() + 8),
                bytes.getLong(40),
                bytes.getInt(at.nextXid()),
                bytes.getInt(at.oldestCommitTsXid()),
                bytes.getInt(at.dataChecksumVersion()) != 0,
                Map.of(
                        "max_connections", bytes.getInt(at.maxConnections()),
                        "max_worker_processes", bytes.getInt(at.maxConnections() + 4),
                        "max_wal_senders", bytes.getInt(at.maxConnections() + 8),
                        "max_prepared_transactions", bytes.getInt(at.maxConnections() + 12),
                        "max_locks_per_transaction", bytes.getInt(at.maxConnections() + 16)));
    }
}
