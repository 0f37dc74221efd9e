package io.omnisql.node.replication.primary;

import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.session.cluster.WatchedWrite;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * Slows down statements that write WAL faster than the log or the standbys take it. A commit waits for all earlier WAL, so without this one
 * such statement would delay all others for about as long as it runs.
 *
 * <p>PostgreSQL has no setting for it. But a flush with {@code commit_delay} sleeps while it holds the lock for writing WAL, and meanwhile
 * the other sessions can only fill {@code wal_buffers}. Their commits share that flush. Thread-safe.
 */
final class WalThrottle {
    /** PostgreSQL flushes a segment when it is full, so a backlog of this size arises at once. */
    static final long BACKLOG_BYTES_MAX = Lsn.SEGMENT_BYTES;

    /** The largest {@code commit_delay}. */
    static final Duration PAUSE_MAX = Duration.ofMillis(100);

    /** Later than the pauses of COPY, and before commits must wait for the standbys. */
    static final Duration LAG_MAX = Duration.ofSeconds(2);

    /** A pause is shorter than the time that a fast log needs for the backlog, so that the log never waits for WAL. */
    private static final Duration PAUSE_PER_MIB = Duration.ofMillis(4);

    /** Half of wal_buffers. If the sessions write less between two pauses, another one would only delay their commits. */
    private static final long GROWTH_BYTES_MIN = 512 << 10;

    /** Between two statements of the node, the sessions write at full speed. On a busy machine that takes as long as a pause. */
    private static final int PAUSES_IN_A_ROW = 4;

    private static final String FLUSH_AFTER_PAUSE = """
            SELECT count(pg_logical_emit_message(false, $1, ''::text, true))
            FROM set_config('commit_delay', $2, true) AS delay, set_config('commit_siblings', '0', true) AS siblings,
                 generate_series(1, $3::int)""";

    /** The sender of a new epoch releases no commit until it has once sent all WAL, so it tolerates no backlog. */
    private static final String IS_CATCHING_UP =
            "SELECT count(*) > 0 FROM pg_stat_get_wal_senders() WHERE state = 'catchup' AND sync_priority > 0";

    private final LongFunction<Duration> pauseAt;
    private volatile long lastPausedAt;

    /** @param pauseAt the {@link #pause} for the case that the primary's WAL ends at this position */
    WalThrottle(LongFunction<Duration> pauseAt) {
        this.pauseAt = pauseAt;
    }

    /** The pause for so much undecided WAL and such a lag of the standbys; zero if they need none. */
    static Duration pause(long backlogBytes, Duration lag) {
        if (lag.compareTo(LAG_MAX) > 0) {
            return PAUSE_MAX;
        }
        Duration pause =
                backlogBytes > BACKLOG_BYTES_MAX ? PAUSE_PER_MIB.multipliedBy(backlogBytes >> 20) : Duration.ZERO;
        return pause.compareTo(PAUSE_MAX) < 0 ? pause : PAUSE_MAX;
    }

    /** Whether {@link #run} is needed now that the primary has flushed its WAL up to this position. */
    boolean isDue(long flushed) {
        return flushed - lastPausedAt >= 2 * GROWTH_BYTES_MIN
                && pauseAt.apply(flushed).isPositive();
    }

    /** Pauses the writing of WAL again and again, until the log has caught up or the sessions write little. */
    void run(ReconnectingSession session) throws IOException {
        for (long end = walEnd(session); end - lastPausedAt >= GROWTH_BYTES_MIN; end = walEnd(session)) {
            Duration pause = session.single(IS_CATCHING_UP).equals("t") ? PAUSE_MAX : pauseAt.apply(end);
            if (pause.isZero()) {
                return;
            }
            lastPausedAt = end;
            String micros = Long.toString(TimeUnit.MICROSECONDS.convert(pause));
            int pauses = pause.equals(PAUSE_MAX) ? PAUSES_IN_A_ROW : 1;
            String _ = session.single(FLUSH_AFTER_PAUSE, WatchedWrite.PREFIX, micros, Integer.toString(pauses));
        }
    }

    private static long walEnd(ReconnectingSession session) throws IOException {
        return Lsn.parse(session.single("SELECT pg_current_wal_insert_lsn()"));
    }
}
