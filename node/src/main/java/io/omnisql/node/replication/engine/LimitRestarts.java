package io.omnisql.node.replication.engine;

import java.time.Duration;
import java.util.Map;

/**
 * Bounds the restarts that shall lower inherited limits. One may lower nothing, for example because a transaction was prepared just before
 * it. For one thread.
 */
final class LimitRestarts {
    private static final Duration PAUSE = Duration.ofMinutes(10);
    private static final int ATTEMPTS_MAX = 3;

    private Map<String, Integer> before = Map.of();
    private long beganNanos;
    private int attempts;

    /** Whether a restart may try to lower these limits now. Other limits than at the last restart get new attempts. */
    boolean isDue(Map<String, Integer> inherited, long nowNanos) {
        if (!inherited.equals(before)) {
            before = inherited;
            attempts = 0;
        }
        return !inherited.isEmpty()
                && attempts < ATTEMPTS_MAX
                && (attempts == 0 || nowNanos - beganNanos > PAUSE.toNanos());
    }

    /** The restarts that may follow those that have begun. */
    int attemptsLeft() {
        return ATTEMPTS_MAX - attempts;
    }

    /** A restart that was due has begun. */
    void began(long nowNanos) {
        attempts++;
        beganNanos = nowNanos;
    }
}
