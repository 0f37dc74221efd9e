package io.omnisql.node.replication.primary;

import java.time.Duration;
import java.util.Arrays;

/**
 * Chooses PostgreSQL's {@code commit_delay}. Each flush of the primary costs a round of the log, so on a busy machine many small rounds
 * wait for processors and disks. If commits spend that time before their flush instead, they share a round.
 *
 * <p>The delay follows the queueing time: by how much the upper quartile of the rounds exceeds the fastest. So neither distance nor an idle
 * machine causes one. Thread-safe.
 */
final class GroupCommit {
    /** With a longer delay all of a few clients wait at once, and the processors are idle meanwhile. */
    static final Duration DELAY_MAX = Duration.ofMillis(1);

    /** Each change makes all sessions read the settings again. So a delay falls only after so many periods that needed less. */
    static final int PERIODS = 10;

    /** With fewer rounds in a period, sharing them saves nothing. */
    static final int ROUNDS_MIN = 50;

    private static final Duration DELAY_MIN = DELAY_MAX.dividedBy(4);
    private static final int ROUNDS_MAX = 1_024;

    private final long[] roundNanos = new long[ROUNDS_MAX];
    private final long[] queueingNanos = new long[PERIODS];
    private int rounds;
    private int period;

    /** The end of the WAL whose round is being timed; 0 if there is none. */
    private long timedEnd;

    private long appendedNanos;

    /** The WAL before this position is on its way into the log. */
    synchronized void appended(long position, long nowNanos) {
        if (timedEnd == 0 && rounds < ROUNDS_MAX) {
            timedEnd = position;
            appendedNanos = nowNanos;
        }
    }

    /** The WAL before this position is decided. */
    synchronized void decided(long position, long nowNanos) {
        if (timedEnd != 0 && position >= timedEnd) {
            roundNanos[rounds++] = nowNanos - appendedNanos;
            timedEnd = 0;
        }
    }

    /** Ends a period, and returns the delay for the next one: zero, or the maximum divided by a power of two. */
    synchronized Duration endPeriod() {
        Arrays.sort(roundNanos, 0, rounds);
        queueingNanos[period] = rounds < ROUNDS_MIN ? 0 : roundNanos[rounds * 3 / 4] - roundNanos[0];
        period = (period + 1) % PERIODS;
        rounds = 0;
        long longest = Math.min(Arrays.stream(queueingNanos).max().orElseThrow(), DELAY_MAX.toNanos());
        return DELAY_MIN.multipliedBy(Long.highestOneBit(longest / DELAY_MIN.toNanos()));
    }
}
