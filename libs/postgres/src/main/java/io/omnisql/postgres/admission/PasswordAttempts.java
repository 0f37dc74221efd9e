package io.omnisql.postgres.admission;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Slows down password guessing. After {@value #FREE_FAILURES} wrong passwords for a role from one network, it admits only one attempt at a
 * time for that pair, with a pause that doubles up to {@link #PAUSE_MAX}. A correct password ends this, and so do {@link #MEMORY} without
 * a failure. Other roles and clients of other networks are not affected. Thread-safe. Never blocks: {@link #admit} returns how long to
 * wait.
 */
public final class PasswordAttempts {
    static final int FREE_FAILURES = 10;
    static final Duration PAUSE_MIN = Duration.ofMillis(100);
    static final Duration PAUSE_MAX = Duration.ofSeconds(5);
    static final Duration MEMORY = Duration.ofMinutes(10);
    /** A waiting client asks again at least this often, so that it notices early when the pause has ended. */
    static final Duration POLL = Duration.ofMillis(250);

    static final int PAIRS_MAX = 10_000;

    /** PostgreSQL ignores the rest of a longer role name. */
    private static final int ROLE_CHARACTERS_MAX = 63;

    private static final int DOUBLINGS_MAX = 16;

    private final LongSupplier nanoTime;
    /** The pair whose last failure is oldest comes first. */
    private final LinkedHashMap<Pair, Failures> failures = new LinkedHashMap<>();

    private record Pair(ClientNetwork client, String role) {
        static Pair of(ClientNetwork client, String role) {
            return new Pair(
                    client, role.length() > ROLE_CHARACTERS_MAX ? role.substring(0, ROLE_CHARACTERS_MAX) : role);
        }
    }

    private record Failures(int count, long lastNanos, long nextNanos) {}

    /** Measures time by {@link System#nanoTime}. */
    public PasswordAttempts() {
        this(System::nanoTime);
    }

    PasswordAttempts(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Zero if a password may be checked now, which counts as the attempt; otherwise how long to wait before asking again. */
    public synchronized Duration admit(ClientNetwork client, String role) {
        long now = nanoTime.getAsLong();
        Pair pair = Pair.of(client, role);
        Failures known = current(pair, now);
        if (known == null || known.count < FREE_FAILURES) {
            return Duration.ZERO;
        }
        long wait = known.nextNanos - now;
        if (wait > 0) {
            return Duration.ofNanos(Math.min(wait, POLL.toNanos()));
        }
        failures.replace(pair, new Failures(known.count, known.lastNanos, now + pauseNanos(known.count)));
        return Duration.ZERO;
    }

    /** Whether {@link #admit} would make the client wait now. It does not count as an attempt. */
    public synchronized boolean isPaused(ClientNetwork client, String role) {
        long now = nanoTime.getAsLong();
        Failures known = current(Pair.of(client, role), now);
        return known != null && known.count >= FREE_FAILURES && known.nextNanos - now > 0;
    }

    /** The password was wrong, or there is no such role. */
    public synchronized void failed(ClientNetwork client, String role) {
        long now = nanoTime.getAsLong();
        Pair pair = Pair.of(client, role);
        Failures known = current(pair, now);
        int count = known == null ? 1 : known.count + 1;
        failures.remove(pair); // Moves the pair to the end.
        failures.put(pair, new Failures(count, now, now + pauseNanos(count)));
        if (failures.size() > PAIRS_MAX) {
            failures.pollFirstEntry();
        }
    }

    /** The password was right. */
    public synchronized void succeeded(ClientNetwork client, String role) {
        failures.remove(Pair.of(client, role));
    }

    private @Nullable Failures current(Pair pair, long now) {
        Failures known = failures.get(pair);
        if (known != null && now - known.lastNanos > MEMORY.toNanos()) {
            failures.remove(pair);
            return null;
        }
        return known;
    }

    private static long pauseNanos(int count) {
        int doublings = Math.clamp(count - FREE_FAILURES, 0, DOUBLINGS_MAX);
        return Math.min(PAUSE_MIN.toNanos() << doublings, PAUSE_MAX.toNanos());
    }
}
