package io.omnisql.node.replication.damage;

import java.io.IOException;
import java.time.Duration;

/** A check of this node's copy, as one who copies the files meanwhile sees it. */
public interface RunningCheck {
    /**
     * Returns whether the check has read so many bytes or has ended, if necessary after a wait of up to {@code time}. After the end it
     * throws like {@link #awaitIntact()}.
     */
    boolean awaitRead(long bytes, Duration time) throws IOException;

    /** Waits for the end. Throws {@link IOException} unless the copy is intact. */
    void awaitIntact() throws IOException;
}
