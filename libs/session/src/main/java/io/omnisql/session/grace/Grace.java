package io.omnisql.session.grace;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The start of a term, in which only sessions of the former term may take locks, and only those that they had. Locks that were held together
 * do not conflict, so claims need no order. Times are nanoseconds. Not thread-safe.
 */
public final class Grace {
    /** It ends when no claim has made progress for this long, so that a silent node or a slow replay does not hold up all others. */
    public static final Duration SILENCE_MAX = Duration.ofSeconds(1);

    /** It ends after this time in any case. A session waits longer for a new backend. */
    public static final Duration LENGTH_MAX = Duration.ofSeconds(4);

    private final @Nullable FormerTerm former;
    private final long beginNanos;
    private long progressNanos;
    private boolean isOver;

    /** Without a former term no claim can be judged, so the period is over at once. */
    public Grace(@Nullable FormerTerm former, long nowNanos) {
        this.former = former;
        this.beginNanos = nowNanos;
        this.progressNanos = nowNanos;
        this.isOver = former == null;
    }

    /** Whether a session may begin to take its locks and channels again. */
    public boolean admits(Claim claim, long nowNanos) {
        return former != null && former.honours(claim) && proceed(nowNanos);
    }

    /** A claimant has got a backend, or all that it has claimed. Returns false if that is too late, because others may have had the locks. */
    public boolean proceed(long nowNanos) {
        if (!isOver(nowNanos)) {
            progressNanos = nowNanos;
        }
        return !isOver;
    }

    /** No node has a claim left. */
    public void end() {
        isOver = true;
    }

    /** Whether all sessions may work. That never changes back. */
    public boolean isOver(long nowNanos) {
        isOver |= nowNanos - progressNanos >= SILENCE_MAX.toNanos() || nowNanos - beginNanos >= LENGTH_MAX.toNanos();
        return isOver;
    }
}
