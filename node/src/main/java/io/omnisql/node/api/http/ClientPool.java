package io.omnisql.node.api.http;

import io.omnisql.node.api.client.LocalClient;
import io.omnisql.node.api.client.TransactionEnd;
import io.omnisql.postgres.client.PostgresError;
import io.omnisql.session.PgServer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Keeps sessions between requests, because PostgreSQL starts a process for each session. Thread-safe. */
public final class ClientPool implements AutoCloseable {
    private static final int IDLE_MAX = 32;

    /** An idle session counts against its role's connection limit, and DROP DATABASE waits only five seconds for it. */
    private static final Duration UNUSED_MAX = Duration.ofSeconds(4);

    /** A new session is faster than a reset that takes longer. */
    private static final Duration RESET_MAX = Duration.ofMillis(100);

    private final PgServer sessions;
    private final Duration lifetime;
    /** The most recently used session is the last. Guarded by this. */
    private final Deque<Idle> idle = new ArrayDeque<>();

    private boolean isClosed;

    /** Sessions are interchangeable if their keys are equal. The login distinguishes a role from a dropped one of the same name. */
    public record Key(Login login, Map<String, String> startup) {}

    private record Idle(Lease lease, CompletableFuture<TransactionEnd> reset) {}

    /**
     * Creates an empty pool.
     *
     * @param lifetime how long after its start a session is reused. PostgreSQL reads a role's settings and its right to connect only at
     *     the start
     */
    public ClientPool(PgServer sessions, Duration lifetime) {
        this.sessions = sessions;
        this.lifetime = lifetime;
    }

    /** Returns a session in its initial state. Blocks. */
    public Lease acquire(Key key, long deadlineNanos) throws PostgresError {
        Idle known = take(key);
        if (known != null) {
            TransactionEnd reset = known.reset
                    .completeOnTimeout(new TransactionEnd.Unknown("late"), RESET_MAX.toNanos(), TimeUnit.NANOSECONDS)
                    .join();
            if (reset instanceof TransactionEnd.Committed && known.lease.client.isReusable()) {
                return known.lease;
            }
            known.lease.client.close();
        }
        var lease = new Lease(key, LocalClient.open(sessions, key.startup, deadlineNanos));
        expireWhenDue(lease);
        return lease;
    }

    /** Closes the idle sessions. The others close when their requests end. */
    @Override
    public synchronized void close() {
        isClosed = true;
        List.copyOf(idle).forEach(entry -> expire(entry.lease));
    }

    private synchronized @Nullable Idle take(Key key) {
        for (var entries = idle.descendingIterator(); entries.hasNext(); ) {
            Idle entry = entries.next();
            if (entry.lease.key.equals(key)) {
                entries.remove();
                entry.lease.takenNanos = System.nanoTime();
                return entry;
            }
        }
        return null;
    }

    private synchronized void release(Lease lease) {
        if (isClosed || lease.isExpired || !lease.client.isReusable()) {
            lease.client.close();
            return;
        }
        idle.addLast(new Idle(lease, lease.client.start("DISCARD ALL")));
        if (idle.size() > IDLE_MAX) {
            expire(idle.getFirst().lease);
        }
    }

    /** Each session has one timer at a time, however often it is used. */
    private synchronized void expireWhenDue(Lease lease) {
        long now = System.nanoTime();
        long left = Math.min(
                lifetime.toNanos() - (now - lease.openedNanos), UNUSED_MAX.toNanos() - (now - lease.takenNanos));
        if (left <= 0) {
            expire(lease);
        } else {
            CompletableFuture.delayedExecutor(left, TimeUnit.NANOSECONDS).execute(() -> expireWhenDue(lease));
        }
    }

    private synchronized void expire(Lease lease) {
        lease.isExpired = true;
        if (idle.removeIf(entry -> entry.lease.equals(lease))) {
            lease.client.close();
        }
    }

    /** A session that one request uses until it closes the lease. */
    public final class Lease implements AutoCloseable {
        private final Key key;
        private final LocalClient client;
        private final long openedNanos = System.nanoTime();
        /** Guarded by the pool. */
        private long takenNanos = openedNanos;
        /** Guarded by the pool. */
        private boolean isExpired;

        private Lease(Key key, LocalClient client) {
            this.key = key;
            this.client = client;
        }

        /** The session. It must not be used after the lease is closed. */
        public LocalClient client() {
            return client;
        }

        @Override
        public void close() {
            release(this);
        }
    }
}
