package io.omnisql.session.pool;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides how the requests of one pool get their backends. While the server has free places, each starts its own. Otherwise they take, in
 * the order of their arrival, the backends that have been idle longest. A backend passes only between sessions of the same <em>kind</em>;
 * for any other it is closed. Times are nanoseconds. It has no clock or thread.
 *
 * @param <B> a backend
 * @param <W> a waiting request
 */
public final class PoolMachine<B, W> {
    /** A backend is closed only for a request that has waited this much longer than any that can use it, because a start is expensive. */
    static final long GRACE = TimeUnit.MILLISECONDS.toNanos(50);

    /** A request that has waited this much longer gets its place at once. */
    private static final long OVERTAKEN_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    /** A backend without a client is kept this long. DROP DATABASE and its like wait five seconds for it. */
    static final long LINGER = TimeUnit.MILLISECONDS.toNanos(100);

    /** A backend of {@link Tie#ATTACHED} is taken only after this idle time, or for a request that has waited {@link #STARVING}. */
    static final long ATTACHED_IDLE = TimeUnit.SECONDS.toNanos(1);

    static final long STARVING = TimeUnit.SECONDS.toNanos(5);

    /** At most this many backends start at once. Those that take longer than {@link #START_SLOW} do not count: they may wait for a lock. */
    static final int STARTS_MAX = 16;

    private static final long START_SLOW = TimeUnit.MILLISECONDS.toNanos(100);

    /** After a refusal the pool asks again this much later. It forgets the refusal after twice the time. */
    private static final long PROBE_INTERVAL = TimeUnit.SECONDS.toNanos(1);

    private static final long CLAIM_INTERVAL = TimeUnit.MILLISECONDS.toNanos(100);

    /** The pool asks for a reserved place at most once in this time. */
    private static final long URGENT_INTERVAL = TimeUnit.MILLISECONDS.toNanos(10);

    /** What to do next. The waiter and the backend of a decision have left the machine. */
    public sealed interface Decision<B, W> {}

    /** Asks the server for a new backend. {@link #started} or {@link #refused} must follow. */
    public record Start<B, W>(W waiter, Ticket.Mode mode, Duration waited) implements Decision<B, W> {}

    /** The backend passes to the waiter. */
    public record Reuse<B, W>(W waiter, B backend) implements Decision<B, W> {}

    /** {@link #ended} must follow. */
    public record Close<B, W>(B backend) implements Decision<B, W> {}

    /** The backend's session finds its {@link Tie}, and reports the backend again. */
    public record Survey<B, W>(B backend) implements Decision<B, W> {}

    private record Waiting<W>(W waiter, @Nullable Object kind, long since, long number) {}

    private record Idle<B>(B backend, @Nullable Object kind, Tie tie, long since) {}

    /** A request of another pool. */
    private record Claim(long since, long received) {}

    private final Comparator<Waiting<W>> arrival = (one, other) ->
            one.since != other.since ? Long.signum(one.since - other.since) : Long.compare(one.number, other.number);
    private final Map<W, Waiting<W>> waiting = new HashMap<>();
    private final TreeSet<Waiting<W>> queue = new TreeSet<>(arrival);
    private final Map<Object, TreeSet<Waiting<W>>> queuesByKind = new HashMap<>();

    /** The urgent ones among the waiting requests, with the times of their last arrival. */
    private final LinkedHashMap<W, Long> urgent = new LinkedHashMap<>();

    /** The requests that are asking for a reserved place. */
    private final Set<W> outOfTurn = new HashSet<>();

    private final LinkedHashMap<B, Idle<B>> lent = new LinkedHashMap<>();
    private final LinkedHashMap<B, Idle<B>> abandoned = new LinkedHashMap<>();
    private final LinkedHashMap<B, Idle<B>> idle = new LinkedHashMap<>();
    private final LinkedHashMap<B, Idle<B>> attached = new LinkedHashMap<>();
    private final LinkedHashMap<B, Idle<B>> unknown = new LinkedHashMap<>();
    private final List<LinkedHashMap<B, Idle<B>>> byPreference = List.of(abandoned, idle, attached);

    /** The times of the starts that are not slow yet. */
    private final LinkedHashMap<W, Long> starts = new LinkedHashMap<>();

    private long arrivals;
    private boolean wasRefused;
    private long refusedAt;
    private boolean hasClosed;
    private long closedAt;
    private @Nullable Long urgentStartedAt;

    /** The places that this pool has freed since the last refusal. */
    private int freed;

    /** The one request that asks a full server. */
    private @Nullable Start<B, W> probe;

    private @Nullable Claim claim;

    /** A request needs a backend. Without a kind it needs a new one. One that returns after an attempt keeps its place by its time. */
    public void want(W waiter, @Nullable Object kind, long since) {
        var entry = new Waiting<>(waiter, kind, since, arrivals++);
        waiting.put(waiter, entry);
        queue.add(entry);
        if (kind != null) {
            queuesByKind.computeIfAbsent(kind, _ -> new TreeSet<>(arrival)).add(entry);
        }
    }

    /** A waiting request has an {@link Urgency}. Unless it is served within {@link #GRACE}, it asks for a reserved place. */
    public void hurry(W waiter, long now) {
        urgent.put(waiter, now);
    }

    /** Takes the request out of the queue, and returns whether it was there. */
    public boolean withdraw(W waiter) {
        Waiting<W> entry = waiting.remove(waiter);
        if (entry == null) {
            return false;
        }
        queue.remove(entry);
        urgent.remove(waiter);
        if (entry.kind != null) {
            TreeSet<Waiting<W>> ofKind = Objects.requireNonNull(queuesByKind.get(entry.kind));
            ofKind.remove(entry);
            if (ofKind.isEmpty()) {
                queuesByKind.remove(entry.kind);
            }
        }
        return true;
    }

    /** The session of a backend waits for its client. Without a kind the backend can only be closed. */
    public void idle(B backend, @Nullable Object kind, Tie tie, long now) {
        if (tie != Tie.PINNED) {
            listOf(tie).put(backend, new Idle<>(backend, kind, tie, now));
        }
    }

    /** Reverses {@link #idle}. */
    public void busy(B backend, Tie tie) {
        if (tie != Tie.PINNED) {
            listOf(tie).remove(backend);
        }
    }

    private Map<B, Idle<B>> listOf(Tie tie) {
        return switch (tie) {
            case ABANDONED -> abandoned;
            case LENT -> lent;
            case NONE, ANNOUNCED -> idle;
            case ATTACHED -> attached;
            case UNKNOWN -> unknown;
            case PINNED -> throw new IllegalArgumentException("A pinned backend is in no list");
        };
    }

    /** A backend that is not {@link #idle} has ended, so the server has a free place. */
    public void ended() {
        freed += wasRefused ? 1 : 0;
    }

    /** A start has ended in another way than by {@link #refused}. */
    public void started(W waiter, boolean hasSucceeded) {
        starts.remove(waiter);
        outOfTurn.remove(waiter);
        if (probe != null && probe.waiter.equals(waiter)) {
            wasRefused &= !hasSucceeded || probe.mode != Ticket.Mode.TRY;
            probe = null;
        }
    }

    /** The server had no place for a start. */
    public void refused(W waiter, long now) {
        boolean wasInTurn = !outOfTurn.contains(waiter);
        started(waiter, false);
        if (wasInTurn) { // The others would put off the claims for ever.
            wasRefused = true;
            refusedAt = now;
            freed = 0;
        }
    }

    /** A request of another pool has waited this long for a place. */
    public void claimed(Duration waited, long now) {
        long since = now - waited.toNanos();
        claim = new Claim(claim == null || since - claim.since < 0 ? since : claim.since, now);
    }

    /** Whether the server has recently had no free place. */
    public boolean isFull(long now) {
        return wasRefused && now - refusedAt < 2 * PROBE_INTERVAL;
    }

    /** Whether {@link #next} may have a decision later without another input. */
    public boolean dependsOnTime() {
        return !queue.isEmpty() || !abandoned.isEmpty() || !lent.isEmpty() || claim != null;
    }

    /** The next decision; null if there is none now. */
    public @Nullable Decision<B, W> next(long now) {
        if (!lent.isEmpty()) {
            freed -= wasRefused ? 1 : 0; // The place is not for other requests.
            return new Close<>(lent.pollFirstEntry().getKey());
        }
        if (isUrgentDue(now)) {
            W waiter = urgent.firstEntry().getKey();
            urgentStartedAt = now;
            outOfTurn.add(waiter);
            return start(Objects.requireNonNull(waiting.get(waiter)), Ticket.Mode.TRY, now);
        }
        if (!abandoned.isEmpty() && now - abandoned.firstEntry().getValue().since >= LINGER) {
            return close(abandoned.firstEntry().getValue(), now);
        }
        if (claim != null && now - claim.received >= BackendLimit.WAIT_MAX.toNanos()) {
            claim = null;
        }
        if (!unknown.isEmpty() && (claim != null || (!queue.isEmpty() && isFull(now)))) {
            return new Survey<>(unknown.pollFirstEntry().getKey());
        }
        Decision<B, W> forClaim = claim == null ? null : serve(claim, now);
        if (forClaim != null || queue.isEmpty()) {
            return forClaim;
        }
        return isFull(now) ? whenFull(queue.first(), now) : whenFree(queue.first(), now);
    }

    private boolean isUrgentDue(long now) {
        return !urgent.isEmpty()
                && isFull(now)
                && now - urgent.firstEntry().getValue() >= GRACE
                && (urgentStartedAt == null || now - urgentStartedAt >= URGENT_INTERVAL);
    }

    private @Nullable Decision<B, W> serve(Claim foreign, long now) {
        if (!queue.isEmpty() && queue.first().since - foreign.since < 0) {
            return null;
        }
        for (LinkedHashMap<B, Idle<B>> list : byPreference) {
            for (Idle<B> each : list.values()) {
                if (isAvailable(each, foreign.since, now) && mayClose(each, foreign.since, now)) {
                    claim = null;
                    freed -= wasRefused ? 1 : 0; // The place is not for this pool.
                    return close(each, now);
                }
            }
        }
        return null;
    }

    private @Nullable Decision<B, W> whenFree(Waiting<W> first, long now) {
        for (Idle<B> each : abandoned.values()) {
            Waiting<W> user = firstOf(each.kind);
            if (user != null) {
                return reuse(user, each);
            }
        }
        if (canStart(now)) {
            return start(first, Ticket.Mode.TRY, now);
        }
        for (Idle<B> each : idle.values()) {
            Waiting<W> user = each.tie == Tie.NONE ? firstOf(each.kind) : null;
            if (user != null) {
                return reuse(user, each);
            }
        }
        return null;
    }

    private @Nullable Decision<B, W> whenFull(Waiting<W> first, long now) {
        boolean canStart = canStart(now);
        if (canStart && freed > 0) {
            freed--;
            return start(first, Ticket.Mode.REPLACE, now);
        }
        if (probe == null && now - refusedAt >= PROBE_INTERVAL) {
            probe = start(first, Ticket.Mode.TRY, now);
            return probe;
        }
        for (LinkedHashMap<B, Idle<B>> list : byPreference) {
            Decision<B, W> taken = take(list, first, canStart, now);
            if (taken != null) {
                return taken;
            }
        }
        if (probe == null && now - first.since >= GRACE && now - refusedAt >= CLAIM_INTERVAL) {
            probe = start(first, Ticket.Mode.CLAIM, now);
            return probe;
        }
        return null;
    }

    private @Nullable Decision<B, W> take(Map<B, Idle<B>> list, Waiting<W> first, boolean canStart, long now) {
        for (Idle<B> each : list.values()) {
            if (first.kind == null || !isAvailable(each, first.since, now)) {
                break; // The later ones have been idle for less time.
            }
            if (first.kind.equals(each.kind)) {
                return reuse(first, each);
            }
        }
        for (Idle<B> each : list.values()) {
            if (!isAvailable(each, first.since, now)) {
                break;
            }
            if (canStart && mayClose(each, first.since, now)) {
                return close(each, now);
            }
            Waiting<W> user = firstOf(each.kind);
            if (user != null && isAvailable(each, user.since, now)) {
                return reuse(user, each);
            }
        }
        return null;
    }

    private static boolean isAvailable(Idle<?> backend, long waitingSince, long now) {
        long waited = now - waitingSince;
        return backend.tie != Tie.ATTACHED
                || waited >= STARVING
                || (waited >= GRACE && now - backend.since >= ATTACHED_IDLE);
    }

    /**
     * The backend's own session counts as a request that arrives now, unless it has been idle for a while. Backends that are in demand close
     * one at a time, because otherwise the kinds would take all from each other in turn.
     */
    private boolean mayClose(Idle<B> backend, long waitingSince, long now) {
        Waiting<W> user = firstOf(backend.kind);
        if (user != null) {
            long overtaken = user.since - waitingSince;
            return overtaken >= OVERTAKEN_MAX || (overtaken >= GRACE && (!hasClosed || now - closedAt >= GRACE));
        }
        return backend.tie == Tie.ABANDONED || now - backend.since >= GRACE || now - waitingSince >= GRACE;
    }

    private @Nullable Waiting<W> firstOf(@Nullable Object kind) {
        TreeSet<Waiting<W>> ofKind = kind == null ? null : queuesByKind.get(kind);
        return ofKind == null ? null : ofKind.first();
    }

    private boolean canStart(long now) {
        while (!starts.isEmpty() && now - starts.firstEntry().getValue() >= START_SLOW) {
            starts.pollFirstEntry();
        }
        return starts.size() < STARTS_MAX;
    }

    private Start<B, W> start(Waiting<W> entry, Ticket.Mode mode, long now) {
        withdraw(entry.waiter);
        starts.put(entry.waiter, now);
        return new Start<>(entry.waiter, mode, Duration.ofNanos(now - entry.since));
    }

    private Reuse<B, W> reuse(Waiting<W> entry, Idle<B> backend) {
        withdraw(entry.waiter);
        busy(backend.backend, backend.tie);
        return new Reuse<>(entry.waiter, backend.backend);
    }

    private Close<B, W> close(Idle<B> backend, long now) {
        hasClosed = true;
        closedAt = now;
        busy(backend.backend, backend.tie);
        return new Close<>(backend.backend);
    }
}
