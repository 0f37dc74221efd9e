package io.omnisql.node.postgres.guard;

import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.postgres.server.TemporaryFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jboss.logging.Logger;

/**
 * Cancels the statement with the largest temporary files before they take the space that the WAL and the log need. {@code temp_file_limit}
 * cannot do that: it counts for each process, whatever the disk has free. One thread runs it; any thread may ask it.
 */
public final class TemporaryFileGuard {
    private static final Logger LOG = Logger.getLogger(TemporaryFileGuard.class);

    /** The reserve is this share of the volume, within the following bounds. */
    private static final int RESERVE_SHARE = 20;

    private static final long RESERVE_BYTES_MIN = 96L << 20;
    private static final long RESERVE_BYTES_MAX = 1L << 30;

    /** Temporary files below this share of the free space are not what fills the disk. */
    private static final int HARMLESS_SHARE = 8;

    /** A session that still has its files after this time is ended: it has caught the error, does not read, or holds a cursor. */
    private static final Duration CANCEL_MAX = Duration.ofSeconds(1);

    private static final Duration REMEMBERED = Duration.ofSeconds(5);
    private static final String SESSION = "SELECT coalesce(leader_pid, pid) FROM pg_stat_activity WHERE pid = ?";

    private final PostgresServer server;
    private final Map<Integer, Long> cancelledNanos = new ConcurrentHashMap<>();

    /** Does nothing before {@link #run}. */
    public TemporaryFileGuard(PostgresServer server) {
        this.server = server;
    }

    /** Looks at the files only if the disk is nearly full, so it can run several times a second. */
    public void run() throws IOException {
        cancelledNanos.values().removeIf(since -> System.nanoTime() - since > REMEMBERED.toNanos());
        long freeBytes = server.files().usableBytes();
        if (freeBytes
                >= Math.clamp(server.files().totalBytes() / RESERVE_SHARE, RESERVE_BYTES_MIN, RESERVE_BYTES_MAX)) {
            return;
        }
        Map<Integer, Long> owners = new TemporaryFiles(server.files()).bytesByProcess();
        long leftBytes = owners.values().stream().mapToLong(Long::longValue).sum();
        for (var owner : owners.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .toList()) {
            if (leftBytes <= freeBytes / HARMLESS_SHARE) {
                return;
            }
            for (int backend : server.queries().list(SESSION, row -> row.getInt(1), owner.getKey())) {
                stop(backend, owner.getValue());
            }
            leftBytes -= owner.getValue();
            freeBytes += owner.getValue();
        }
    }

    private void stop(int backend, long bytes) throws IOException {
        Long since = cancelledNanos.putIfAbsent(backend, System.nanoTime());
        if (since == null) {
            LOG.warnf("Cancelling a statement whose temporary files fill the disk: pid=%d bytes=%d", backend, bytes);
            server.queries().execute("SELECT pg_cancel_backend(?)", backend);
        } else if (System.nanoTime() - since > CANCEL_MAX.toNanos()) {
            LOG.warnf("Ending a session whose temporary files fill the disk: pid=%d bytes=%d", backend, bytes);
            server.queries().execute("SELECT pg_terminate_backend(?)", backend);
        }
    }

    /** A statement of this backend was cancelled. Returns whether this guard has done that, and forgets it. */
    public boolean takeCancellation(int backend) {
        return cancelledNanos.remove(backend) != null;
    }
}
