package io.omnisql.node.log.storage;

import java.io.IOException;
import java.nio.file.Path;

/**
 * The log is damaged in a way that no crash explains. Nothing is repaired, because the log may have lost promises of this node, and
 * then the node must not start. Replace the replica by a reconfiguration.
 */
public final class LogCorruptionException extends IOException {
    private static final long serialVersionUID = 1L;

    /** Names the offset of the first byte in doubt, and what is wrong there. */
    public LogCorruptionException(Path file, long offset, String reason) {
        super("Corrupt log: " + file + " at offset " + offset + ": " + reason);
    }
}
