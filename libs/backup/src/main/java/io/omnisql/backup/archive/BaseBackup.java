package io.omnisql.backup.archive;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@code backup.json}: a complete base backup.
 *
 * @param name the name that the request for the backup gave
 * @param node the id of the node whose PostgreSQL was copied
 * @param finishedAt the earliest time to which the backup can be restored
 * @param startLsn where the recovery begins, on {@code timeline}
 * @param endLsn up to where a recovery must replay the WAL
 * @param databaseBytes the size of the tar archive
 * @param storedBytes the size of the objects
 */
public record BaseBackup(
        String id,
        @Nullable String name,
        long node,
        Instant startedAt,
        Instant finishedAt,
        int timeline,
        WalPosition startLsn,
        WalPosition endLsn,
        long databaseBytes,
        long storedBytes,
        boolean encrypted) {}
