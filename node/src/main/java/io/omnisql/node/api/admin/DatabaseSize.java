package io.omnisql.node.api.admin;

import io.omnisql.postgres.jdbc.Queries;
import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;

/** The size of the clients' databases. PostgreSQL visits every file for it, so it is asked less often the longer that takes. For one thread. */
final class DatabaseSize {
    private static final int PAUSE_FACTOR = 1_000;
    private static final Duration PAUSE_MAX = Duration.ofMinutes(1);
    private static final String QUERY =
            "SELECT coalesce(sum(pg_database_size(oid)), 0) FROM pg_database WHERE oid >= 16384";

    private final LongSupplier nanoTime;
    private long dueNanos;
    private long bytes;
    private long measuredIndex = -1;

    DatabaseSize(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.dueNanos = nanoTime.getAsLong();
    }

    /** @param appliedIndex of the log. While it stays, the size is not measured again */
    long bytes(Queries queries, long appliedIndex) throws IOException {
        long start = nanoTime.getAsLong();
        if (appliedIndex != measuredIndex && start - dueNanos >= 0) {
            bytes = queries.single(QUERY, row -> row.getLong(1));
            measuredIndex = appliedIndex;
            long end = nanoTime.getAsLong();
            dueNanos = end + Math.min(PAUSE_FACTOR * (end - start), PAUSE_MAX.toNanos());
        }
        return bytes;
    }
}
