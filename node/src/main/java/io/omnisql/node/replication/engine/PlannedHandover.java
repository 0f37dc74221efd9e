package io.omnisql.node.replication.engine;

import io.omnisql.admin.SessionList;
import io.omnisql.base.concurrent.Blocking;
import io.omnisql.node.replication.primary.RunningPrimary;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.session.cluster.ClientSessions;
import io.omnisql.session.cluster.Primary;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Finds a moment for a handover in which all open transactions can continue at the next primary. Until then the primary serves all its
 * clients. Thread-safe.
 */
final class PlannedHandover {
    private static final Logger LOG = Logger.getLogger(PlannedHandover.class);
    private static final Duration POLL = Duration.ofMillis(100);

    /** The wait for transactions ends this long after the last request. The caller repeats that while it wants the handover. */
    private static final Duration REQUEST_VALIDITY = Duration.ofMillis(1_500);

    /** New transactions wait this long for those that have begun just before their pause. Each further attempt doubles it, up to the maximum. */
    private static final Duration PAUSE_MIN = Duration.ofSeconds(1);

    private static final Duration PAUSE_MAX = Duration.ofSeconds(4);

    /** The pause ends after this time if the primary has not stopped. */
    private static final Duration STOP_MAX = Duration.ofSeconds(10);

    private static final Duration LISTING_MAX = Duration.ofSeconds(15);

    /** For a checkpoint, and for the rewinds of peers. */
    private static final Duration PREPARATION_MAX = Duration.ofMinutes(5);

    private record Request(NodeId successor, long nanos) {}

    private final LocalDatabase database;
    private final Supplier<ClientSessions> sessions;
    private final Consumer<NodeId> stop;
    private final AtomicReference<@Nullable Request> request = new AtomicReference<>();
    private volatile List<SessionList.Session> delays = List.of();

    /** @param stop makes the primary stop, and hands the leadership to that member */
    PlannedHandover(LocalDatabase database, Supplier<ClientSessions> sessions, Consumer<NodeId> stop) {
        this.database = database;
        this.sessions = sessions;
        this.stop = stop;
    }

    /** Begins or prolongs the wait. Does not block, and does nothing unless this node runs the primary. */
    void request(NodeId successor) {
        Primary primary = database.primary();
        RunningPrimary running = database.running();
        if (primary != null
                && running != null
                && request.getAndSet(new Request(successor, System.nanoTime())) == null) {
            var _ = Thread.ofVirtual().name("planned-handover").start(() -> {
                try {
                    run(primary, running);
                } catch (IOException e) {
                    LOG.infof("The handover has not begun: cause=%s", e.getMessage());
                } finally {
                    running.cancelShutdown();
                    database.forgetSequences();
                    delays = List.of();
                    request.set(null);
                }
            });
        }
    }

    /** The sessions for which it waits now. */
    List<SessionList.Session> delays() {
        return delays;
    }

    private void run(Primary primary, RunningPrimary running) throws IOException {
        long beginNanos = System.nanoTime();
        Duration pause = PAUSE_MIN;
        boolean hasWaited = false;
        while (primary.equals(database.primary()) && (!hasWaited || isWanted())) {
            boolean awaitsRewind =
                    database.servesRewind() && System.nanoTime() - beginNanos < PREPARATION_MAX.toNanos();
            if (!awaitsRewind && hasNoLastingWork(primary)) {
                Blocking.await(running.prepareShutdown(), PREPARATION_MAX, "A checkpoint runs");
                database.findSequences();
                if (hasNoLastingWork(primary)) {
                    if (handOver(primary, pause, hasWaited)) {
                        return;
                    }
                    pause = Collections.min(List.of(pause.multipliedBy(2), PAUSE_MAX));
                }
                running.cancelShutdown();
            }
            hasWaited |= !delays.isEmpty();
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    private boolean isWanted() {
        Request last = request.get();
        return last != null && System.nanoTime() - last.nanos < REQUEST_VALIDITY.toNanos();
    }

    private boolean hasNoLastingWork(Primary primary) throws IOException {
        return note(Blocking.await(sessions.get().lastingWork(primary), LISTING_MAX, "The sessions are unknown"));
    }

    /** Returns false if a transaction has begun meanwhile that cannot continue. */
    private boolean handOver(Primary primary, Duration pause, boolean hasWaited) throws IOException {
        var end = new CompletableFuture<Void>();
        try {
            Request last = request.get();
            if (last == null
                    || (hasWaited && !isWanted())
                    || !note(Blocking.await(
                            sessions.get().settle(primary, end, pause), LISTING_MAX, "The sessions are unknown"))) {
                return false;
            }
            stop.accept(last.successor);
            long deadline = System.nanoTime() + STOP_MAX.toNanos();
            while (primary.equals(database.primary()) && System.nanoTime() - deadline < 0) {
                LockSupport.parkNanos(POLL.toNanos());
            }
            return true;
        } finally {
            end.complete(null);
        }
    }

    private boolean note(List<SessionList.Session> work) {
        if (delays.isEmpty() && !work.isEmpty()) {
            LOG.infof(
                    "The handover waits for transactions that could not continue: sessions=%d first=%s",
                    work.size(), work.getFirst().description());
        }
        delays = work;
        return work.isEmpty();
    }
}
