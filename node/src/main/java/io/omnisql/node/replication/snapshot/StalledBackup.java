package io.omnisql.node.replication.snapshot;

import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;

/**
 * Ends a snapshot or a base backup that stands still while {@code DROP DATABASE} or its replay waits for it. That statement needs a sign
 * from every process, and a backup gives none while it waits for its receiver. One thread calls {@link #check}.
 */
public final class StalledBackup {
    /** The pause between two checks. */
    public static final Duration PERIOD = Duration.ofSeconds(1);

    private static final Logger LOG = Logger.getLogger(StalledBackup.class);

    /** Less than the time after which a standby that does not replay fails its self-check. */
    private static final int CHECKS_MAX = 5;

    private static final String IS_AWAITED =
            "SELECT EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'ProcSignalBarrier')";

    private final PostgresServer server;
    private final LongSupplier receivedBytes;
    private final Consumer<String> end;
    private long lastBytes;
    private int stalledChecks;

    /** {@code end} gets the reason, and must make PostgreSQL's backup go on, or end without waiting for the receiver. */
    public StalledBackup(PostgresServer server, LongSupplier receivedBytes, Consumer<String> end) {
        this.server = server;
        this.receivedBytes = receivedBytes;
        this.end = end;
    }

    /** Asks PostgreSQL only during a standstill. */
    public void check() {
        long bytes = receivedBytes.getAsLong();
        stalledChecks = bytes > 0 && bytes == lastBytes ? stalledChecks + 1 : 0;
        lastBytes = bytes;
        try {
            if (stalledChecks >= CHECKS_MAX && server.queries().single(IS_AWAITED, row -> row.getBoolean(1))) {
                LOG.infof("A stalled snapshot or base backup gives way to DROP DATABASE: bytes=%d", bytes);
                stalledChecks = 0;
                end.accept("It stood still, and delayed DROP DATABASE");
            }
        } catch (IOException e) {
            LOG.debugf("The waits for a stalled backup could not be read: cause=%s", e.getMessage());
        }
    }
}
