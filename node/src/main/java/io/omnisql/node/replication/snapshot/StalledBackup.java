package io.omnisql.node.replication.snapshot;

import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.time.Duration;
import org.jboss.logging.Logger;

/**
 * Ends a snapshot that stands still while {@code DROP DATABASE} or its replay waits for it. That statement needs a sign from every
 * process, and a backup gives none while it waits for its receiver. One thread calls {@link #check}.
 */
final class StalledBackup {
    /** The pause between two checks. */
    static final Duration PERIOD = Duration.ofSeconds(1);

    private static final Logger LOG = Logger.getLogger(StalledBackup.class);

    /** Less than the time after which a standby that does not replay fails its self-check. */
    private static final int CHECKS_MAX = 5;

    private static final String IS_AWAITED =
            "SELECT EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'ProcSignalBarrier')";

    private final PostgresServer server;
    private final Upload upload;
    private long lastBytes;
    private int stalledChecks;

    StalledBackup(PostgresServer server, Upload upload) {
        this.server = server;
        this.upload = upload;
    }

    void check() {
        long bytes = upload.bytes();
        stalledChecks = bytes > 0 && bytes == lastBytes ? stalledChecks + 1 : 0;
        lastBytes = bytes;
        try {
            if (stalledChecks >= CHECKS_MAX && server.queries().single(IS_AWAITED, row -> row.getBoolean(1))) {
                LOG.infof("A stalled snapshot ends, because it delays DROP DATABASE: id=%016x", upload.id());
                upload.fail("It stood still, and delayed DROP DATABASE");
            }
        } catch (IOException e) {
            LOG.debugf("The waits for a stalled snapshot could not be read: cause=%s", e.getMessage());
        }
    }
}
