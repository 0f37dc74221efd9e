package io.omnisql.node.replication.role;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The time in which no later term can open, as the leader of one term knows it. A confirmation by a quorum proves that for {@link
 * #DURATION} from the moment before it was requested, because each later leader waits longer than that ({@link FormerLease}).
 *
 * <p>An answer of the primary is current if it was read within that time, however late it leaves. So the caller asks after it has read the
 * answer, and a pause of the process does no harm. Thread-safe; no method blocks.
 */
public final class LeaderLease {
    /** A later release must not raise this without a change of the protocol, because its successor may be of this release. */
    public static final Duration DURATION = Duration.ofMillis(160);

    /** How often {@link #tick} should run. */
    public static final Duration TICK = Duration.ofMillis(40);

    /** The second tick after a request renews the lease, which leaves half of it for the round trip. */
    private static final long RENEWAL_NANOS = Duration.ofMillis(60).toNanos();

    /** The lease is renewed for this long after the last request of a client, so that an idle cluster can rest. */
    private static final long KEPT_NANOS = Duration.ofSeconds(10).toNanos();

    private final LongSupplier clock;
    private final Supplier<CompletionStage<Boolean>> confirmation;
    private final Deque<Waiter> waiters = new ArrayDeque<>(); // Guarded by this, like the next field. The oldest first.
    private boolean isAsking;
    private volatile boolean hasEnded;
    private volatile long usedNanos;

    /** When the last successful confirmation was requested. */
    private volatile long confirmedNanos;

    private record Waiter(long sinceNanos, CompletableFuture<Void> covered) {}

    /**
     * Begins without a lease.
     *
     * @param clock in nanoseconds; it must also count the time in which the machine is suspended
     * @param confirmation see {@link Confirmations#request}
     */
    public LeaderLease(LongSupplier clock, Supplier<CompletionStage<Boolean>> confirmation) {
        this.clock = clock;
        this.confirmation = confirmation;
        this.usedNanos = clock.getAsLong() - KEPT_NANOS;
        this.confirmedNanos = usedNanos;
    }

    /** A request begins whose answer needs the lease. A renewal that is due runs beside it. */
    public void keep() {
        long now = clock.getAsLong();
        if (now - usedNanos >= TICK.toNanos()) {
            usedNanos = now;
            renewIfDue(now);
        }
    }

    /** Whether no later term has opened until now. */
    public boolean isHeld() {
        return covers(clock.getAsLong()) && !hasEnded;
    }

    private boolean covers(long nanos) {
        return nanos - confirmedNanos < DURATION.toNanos();
    }

    /** Completes when it is proven that no later term had opened at the call. Fails with the term. The caller bounds it by completing it. */
    public CompletableFuture<Void> await() {
        var covered = new CompletableFuture<Void>();
        synchronized (this) {
            waiters.add(new Waiter(clock.getAsLong(), covered));
        }
        release();
        return covered;
    }

    /** Renews a lease that is in use, and repeats a confirmation that has failed. */
    public void tick() {
        synchronized (this) {
            waiters.removeIf(waiter -> waiter.covered.isDone());
        }
        release();
        long now = clock.getAsLong();
        if (now - usedNanos < KEPT_NANOS) {
            renewIfDue(now);
        }
    }

    /** The term has ended. Gives the lease up for good. */
    public void end() {
        hasEnded = true;
        release();
    }

    private void renewIfDue(long now) {
        if (now - confirmedNanos >= RENEWAL_NANOS) {
            renew();
        }
    }

    private void renew() {
        synchronized (this) {
            if (isAsking || hasEnded) {
                return;
            }
            isAsking = true;
        }
        long askedNanos = clock.getAsLong();
        var _ = confirmation.get().thenAccept(isConfirmed -> answered(askedNanos, isConfirmed));
    }

    private void answered(long askedNanos, boolean isConfirmed) {
        synchronized (this) {
            isAsking = false;
            if (!isConfirmed) {
                return;
            }
            confirmedNanos = askedNanos;
        }
        release();
    }

    /** Ends the waits that can end, and asks for the others. */
    private void release() {
        List<CompletableFuture<Void>> released = new ArrayList<>();
        boolean isAwaited;
        synchronized (this) {
            while (!waiters.isEmpty() && (hasEnded || covers(waiters.element().sinceNanos))) {
                released.add(waiters.remove().covered);
            }
            isAwaited = !waiters.isEmpty();
        }
        for (CompletableFuture<Void> covered : released) {
            boolean _ = hasEnded
                    ? covered.completeExceptionally(new IOException("The primary's term has ended"))
                    : covered.complete(null);
        }
        if (isAwaited) {
            renew();
        }
    }
}
