package io.omnisql.session.leader;

import io.omnisql.session.grace.Claim;
import io.omnisql.session.grace.FormerTerm;
import io.omnisql.session.grace.Grace;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Runs the {@link Grace} of one term by the clock. Thread-safe. */
final class GracePeriod {
    private static final Logger LOG = Logger.getLogger(GracePeriod.class);
    private static final long CHECK_MILLIS = 20;
    private static final Duration SILENCE_MIN = Duration.ofSeconds(1);

    private final long beginNanos = System.nanoTime();
    private final CompletableFuture<Void> over = new CompletableFuture<>();
    private final Grace grace;
    private int admitted;
    private int completed;

    /** The election timeout tells how long a healthy node may be silent in this cluster. */
    GracePeriod(@Nullable FormerTerm former, Duration electionTimeout) {
        this.grace = new Grace(former, Collections.max(List.of(SILENCE_MIN, electionTimeout)), beginNanos);
    }

    /** Lets it end when the nodes have no claims left, or at its bound. */
    void endAfter(CompletionStage<?> claims) {
        check();
        var _ = claims.whenComplete((_, _) -> end());
    }

    /** Completes when all sessions may work. */
    CompletableFuture<Void> over() {
        return over;
    }

    /** See {@link Grace#admits}. */
    synchronized boolean admits(Claim claim) {
        boolean admits = grace.admits(claim, System.nanoTime());
        admitted += admits ? 1 : 0;
        return admits;
    }

    /** A claimant asks for a backend. */
    synchronized void claimantArrived() {
        boolean _ = grace.proceed(System.nanoTime());
    }

    /** A claimant has all that it had. Returns whether that was in time. */
    synchronized boolean confirms() {
        boolean isInTime = grace.proceed(System.nanoTime());
        completed += isInTime ? 1 : 0;
        return isInTime;
    }

    private void check() {
        if (isOver()) {
            end();
        } else {
            CompletableFuture.delayedExecutor(CHECK_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(this::check);
        }
    }

    private synchronized boolean isOver() {
        return grace.isOver(System.nanoTime());
    }

    private void end() {
        synchronized (this) {
            grace.end();
        }
        if (over.complete(null)) {
            report();
        }
    }

    private synchronized void report() {
        if (admitted > 0) {
            LOG.infof(
                    "Sessions have taken up their locks and channels again: sessions=%d failed=%d millis=%d",
                    completed, admitted - completed, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos));
        }
    }
}
