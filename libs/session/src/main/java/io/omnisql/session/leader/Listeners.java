package io.omnisql.session.leader;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.session.cluster.ReadGrant;
import io.omnisql.session.cluster.ReadRequest;
import io.omnisql.session.cluster.Replication;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jboss.logging.Logger;

/**
 * Tells the listeners of one term how far they have heard, whenever commits have paused. Notifications are not in the WAL, so after a crash
 * only a listener that has heard the last commit can go on. Thread-safe.
 */
final class Listeners {
    private static final Logger LOG = Logger.getLogger(Listeners.class);
    private static final Duration PERIOD = Duration.ofMillis(500);
    private static final Duration WAIT_MAX = Duration.ofSeconds(1);

    /** A backend signals the listeners after its commit has become visible. Meanwhile it works without an id and a snapshot. */
    private static final String MAY_SIGNAL = """
            SELECT EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()
              AND backend_xid IS NULL AND backend_xmin IS NULL AND coalesce(wait_event_type, '') NOT IN ('Client', 'Lock'))""";

    private final AtomicBoolean isWatching = new AtomicBoolean();

    /** A session of the term listens. */
    void watch(PrimarySessions.Tenure tenure) {
        if (isWatching.compareAndSet(false, true)) {
            var _ = Thread.ofVirtual().name("listeners").start(() -> run(tenure));
        }
    }

    private static void run(PrimarySessions.Tenure tenure) {
        long earlierCommit = -1;
        while (tenure.isCurrent()) {
            LockSupport.parkNanos(PERIOD.toNanos());
            long commit = tenure.replication().terms().commitIndex();
            try {
                if (commit == earlierCommit) {
                    catchUp(tenure, commit);
                }
            } catch (IOException e) {
                LOG.debugf("The listeners may not outlast a crash: cause=%s", e.getMessage());
            }
            earlierCommit = commit;
        }
    }

    private static void catchUp(PrimarySessions.Tenure tenure, long commit) throws IOException {
        List<PrimaryLink> behind = tenure.links().stream()
                .filter(link -> link.standing().mayMiss(commit))
                .toList();
        if (behind.isEmpty()) {
            return;
        }
        Replication replication = tenure.replication();
        long index = replication.appliedIndex();
        var read = new ReadRequest(ReadLevel.LINEARIZABLE, 0, Duration.ZERO, System.nanoTime() + WAIT_MAX.toNanos());
        if (Blocking.await(replication.awaitRead(read), WAIT_MAX, "Commits are not visible") instanceof ReadGrant.Local
                && !replication.queries().single(MAY_SIGNAL, row -> row.getBoolean(1))) {
            flush(behind, index);
        }
    }

    /** Blocks until the idle ones among these listeners have heard the commits up to this index, whose backends must have signalled them. */
    static void flush(List<PrimaryLink> links, long index) throws IOException {
        CompletableFuture<?>[] flushes =
                links.stream().map(link -> link.flushNotifications(index)).toArray(CompletableFuture[]::new);
        Blocking.await(CompletableFuture.allOf(flushes), WAIT_MAX, "A listener does not take its notifications");
    }
}
