package io.omnisql.node.apply;

import io.omnisql.node.pgclient.PostgresSession;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Supports the applier, which has priority over this node's other sessions. Cancels sessions that block the applier, cancels the applier's
 * own statements that must not continue, and regularly makes PostgreSQL flush its commits, so that the log can be trimmed. Has one thread
 * and a session of its own.
 */
final class ApplyWatch implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(ApplyWatch.class);
    private static final long PERIOD_MILLIS = 50;
    private static final long FLUSH_NANOS = Duration.ofMillis(500).toNanos();
    private static final Duration ANSWER_MAX = Duration.ofSeconds(20);
    private static final long INTERRUPTION_NANOS = Duration.ofSeconds(1).toNanos();
    private static final String BLOCKERS =
            "SELECT pid, coalesce(state, '') FROM pg_stat_activity WHERE pid = ANY (pg_blocking_pids($1::int))";
    /** The flush of this message includes everything that was written to the WAL before it. */
    private static final String FLUSH = "SELECT pg_logical_emit_message(false, 'omnisql', '', true)";

    private final Activity activity;
    private final Publication publication;
    private final Counters counters;
    private final SlowCommands slow;
    private final SessionSource sessions;
    private final long patienceNanos;
    private final Set<String> cancelled = new HashSet<>();
    private final Thread thread =
            Thread.ofPlatform().name("apply-watch").daemon().unstarted(this::run);
    private @Nullable PostgresSession session;
    private int watched;
    private long flushedNanos = System.nanoTime();
    private int interrupted;
    private long interruptedNanos;
    private final CountDownLatch closed = new CountDownLatch(1);

    /** Opens the superuser's session. */
    interface SessionSource {
        PostgresSession open() throws IOException;
    }

    /** The state that the watch reads and updates. */
    record Watched(Activity activity, Publication publication, Counters counters, SlowCommands slow) {}

    ApplyWatch(Watched watched, SessionSource sessions, Duration patience) {
        this.activity = watched.activity;
        this.publication = watched.publication;
        this.counters = watched.counters;
        this.slow = watched.slow;
        this.sessions = sessions;
        this.patienceNanos = patience.toNanos();
    }

    void start() {
        thread.start();
    }

    @Override
    public void close() {
        closed.countDown();
        try {
            var _ = thread.join(ANSWER_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            while (!closed.await(PERIOD_MILLIS, TimeUnit.MILLISECONDS)) {
                slow.check();
                check();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            drop();
        }
    }

    private void check() {
        try {
            int busy = activity.busyFor(patienceNanos);
            if (busy == 0 || busy != watched) {
                cancelled.clear();
                watched = busy;
            }
            if (busy != 0) {
                clear(busy);
            }
            interrupt(slow.mustStop() ? activity.busyFor(0) : 0);
            if (System.nanoTime() - flushedNanos >= FLUSH_NANOS && publication.durable() < publication.applied()) {
                flush();
            }
        } catch (IOException e) {
            LOG.debugf("The check for blocking sessions failed: cause=%s", e.getMessage());
            drop();
        }
    }

    /**
     * Cancels the statement of each blocking session. Terminates the session if it is idle or still blocks the applier at the next check.
     */
    private void clear(int busy) throws IOException {
        List<@Nullable String[]> blockers = session().rows(BLOCKERS, Integer.toString(busy));
        for (@Nullable String[] blocker : blockers) {
            String pid = String.valueOf(blocker[0]);
            boolean isIdle = String.valueOf(blocker[1]).startsWith("idle");
            boolean isStubborn = isIdle || !cancelled.add(pid);
            session()
                    .rows(
                            isStubborn ? "SELECT pg_terminate_backend($1::int)" : "SELECT pg_cancel_backend($1::int)",
                            pid);
            LOG.infof("A session that blocked the applier was cancelled: pid=%s terminated=%s", pid, isStubborn);
        }
        counters.cleared(blockers.size());
        // Only the applier can end a prepared transaction, so it must not wait for one.
        session()
                .rows(
                        "SELECT pg_cancel_backend($1::int) WHERE 0 = ANY (pg_blocking_pids($1::int))",
                        Integer.toString(busy));
    }

    /** Cancels the statement of the applier's own session. Terminates the session if the statement still runs a second later. */
    private void interrupt(int pid) throws IOException {
        boolean isStubborn = pid == interrupted;
        if (pid == 0 || (isStubborn && System.nanoTime() - interruptedNanos < INTERRUPTION_NANOS)) {
            interrupted = pid;
            return;
        }
        session()
                .rows(
                        isStubborn ? "SELECT pg_terminate_backend($1::int)" : "SELECT pg_cancel_backend($1::int)",
                        Integer.toString(pid));
        LOG.infof("The applier's own statement was cancelled: pid=%d terminated=%s", pid, isStubborn);
        interrupted = pid;
        interruptedNanos = System.nanoTime();
    }

    private void flush() throws IOException {
        long generation = publication.generation();
        long applied = publication.applied();
        session().rows(FLUSH);
        publication.flushed(generation, applied);
        flushedNanos = System.nanoTime();
    }

    private PostgresSession session() throws IOException {
        if (session == null) {
            session = sessions.open();
        }
        session.deadline(ANSWER_MAX);
        return session;
    }

    private void drop() {
        if (session != null) {
            session.close();
            session = null;
        }
    }
}
