package io.omnisql.node.replication.engine;

import io.omnisql.base.concurrent.Periodic;
import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Has the kernel write PostgreSQL's files back in small steps during a bulk load. Otherwise it collects gigabytes, and while it writes those
 * every flush of a commit waits for seconds. {@code backend_flush_after} would do the same, but for any load, and a running statement does
 * not notice a change of it. Used by one thread.
 */
final class Writeback implements Periodic.Task {
    static final Duration PERIOD = Duration.ofMillis(500);

    /** A period with less WAL is no bulk load. Its pages stay in the kernel's cache, where they may change again. */
    static final long BULK_BYTES_MIN = 8L << 20;

    private final LongSupplier walEnd;
    private final Periodic.Task writeBack;
    private long lastEnd;

    Writeback(LongSupplier walEnd, Periodic.Task writeBack) {
        this.walEnd = walEnd;
        this.writeBack = writeBack;
        this.lastEnd = walEnd.getAsLong();
    }

    @Override
    public void run() throws IOException {
        long end = walEnd.getAsLong();
        long written = end - lastEnd;
        lastEnd = end;
        if (written >= BULK_BYTES_MIN) {
            writeBack.run();
        }
    }
}
