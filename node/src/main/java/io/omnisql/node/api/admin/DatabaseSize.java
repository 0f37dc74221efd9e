package io.omnisql.node.api.admin;

import io.omnisql.node.postgres.jdbc.Queries;
import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;

/** The size of the clients' databases. PostgreSQL visits every file for it, so it is asked less often the longer that takes. For one thread. */
final class DatabaseSize {
    private static final int PAUSE_FACTOR = 200;
    private static final Duration PAUSE_MAX = Duration.ofMinutes(1);
    private static final String QUERY =
            "SELECT coalesce(sum(pg_database_size(oid)), 0) FROM pg_database WHERE oid >= 16384";

    private final LongSupplier nanoTime;
    private long dueNanos;
    private long bytes;

    DatabaseSize(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.dueNanos = nanoTime.getAsLong();
    }

    long bytes(Queries queries) throws IOException {
        long start = nanoTime.getAsLong();
        if (start - dueNanos >= 0) {
            bytes = queries.single(QUERY, row -> row.getLong(1));
            long end = nanoTime.getAsLong();
            dueNanos = end + Math.min(PAUSE_FACTOR * (end - start), PAUSE_MAX.toNanos());
        }
        return bytes;
    }
}
