package io.omnisql.node.replication.damage;

import io.omnisql.postgres.server.DataFolder;
import java.io.IOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jboss.logging.Logger;

/**
 * Keeps the data that a snapshot has replaced while the disk allows it. They are the evidence of what went wrong, and may have rows that
 * the snapshot lacks. One thread calls {@link #check}.
 *
 * @param serves whether the new data work
 */
record ReplacedCopy(DataFolder files, BooleanSupplier serves) {
    /** The pause between two checks. */
    static final Duration PERIOD = Duration.ofSeconds(2);

    private static final Logger LOG = Logger.getLogger(ReplacedCopy.class);

    /** More than the share at which the alert for a full disk fires. */
    private static final int FREE_SHARE_MIN = 5;

    /** Whether the disk is far from full, and has space for one more copy, which the verification of a backup needs. */
    static boolean fits(long copyBytes, long freeBytes, long volumeBytes) {
        return freeBytes >= Math.max(copyBytes, volumeBytes / FREE_SHARE_MIN);
    }

    void check() throws IOException {
        if (!files.hasReplaced()) {
            return;
        }
        long copyBytes = files.replacedBytes();
        long freeBytes = files.usableBytes();
        if (!fits(copyBytes, freeBytes, files.totalBytes()) && serves.getAsBoolean()) {
            LOG.infof(
                    "Deleting the replaced copy, because the disk is short of space: bytes=%d freeBytes=%d",
                    copyBytes, freeBytes);
            files.deleteReplaced();
        }
    }
}
