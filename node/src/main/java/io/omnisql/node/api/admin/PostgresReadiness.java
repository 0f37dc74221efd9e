package io.omnisql.node.api.admin;

import io.omnisql.node.replication.Activity;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Whether the activity of a node's PostgreSQL allows it to be ready. A ready node stays ready during a short promotion: its clients only
 * wait for a moment, and those of all other nodes wait just as long.
 */
final class PostgresReadiness {
    static final Duration PROMOTION_MAX = Duration.ofSeconds(10);

    private boolean wasReady;
    /** When the current promotion was first seen. */
    private @Nullable Long promotionNanos;

    /** Whether PostgreSQL accepts sessions in this activity. */
    static boolean isServing(Activity activity) {
        return activity == Activity.STANDBY || activity == Activity.PRIMARY;
    }

    synchronized boolean isReady(Activity activity, long nowNanos) {
        if (activity == Activity.PROMOTING) {
            if (promotionNanos == null) {
                promotionNanos = nowNanos;
            }
            wasReady &= nowNanos - promotionNanos < PROMOTION_MAX.toNanos();
        } else {
            promotionNanos = null;
            wasReady = isServing(activity);
        }
        return wasReady;
    }
}
