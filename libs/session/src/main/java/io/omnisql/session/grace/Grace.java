package io.omnisql.session.grace;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The start of a term, in which only sessions of the former term may take locks, and only those that they had. Locks that were held together
 * do not conflict, so claims need no order. Times are nanoseconds. Not thread-safe.
 */
public final class Grace {

    /** It ends after this time in any case. A login waits longer. */
    public static final Duration LENGTH_MAX = Duration.ofSeconds(8);

    private final @Nullable FormerTerm former;
    private final Duration silenceMax;
    private final long beginNanos;
    private long progressNanos;
    private boolean isOver;

    /**
     * Without a former term no claim can be judged, so the period is over at once.
     *
     * @param silenceMax it ends when no claim has made progress for this long, so that a silent node or a slow replay does not hold up all others
     */
    public Grace(@Nullable FormerTerm former, Duration silenceMax, long nowNanos) {
        this.silenceMax = silenceMax;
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
        isOver |= nowNanos - progressNanos >= silenceMax.toNanos() || nowNanos - beginNanos >= LENGTH_MAX.toNanos();
        return isOver;
    }
}
