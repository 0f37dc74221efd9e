package io.omnisql.node.replication.engine;

import io.omnisql.node.replication.primary.RunningPrimary;
import io.omnisql.session.cluster.Replication;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Derives {@link Replication#catalogVersion} from the decided commits. Thread-safe. */
final class CatalogVersion {
    private final AtomicLong awaited = new AtomicLong();
    private final AtomicLong visible = new AtomicLong();
    private volatile long decided;

    /** A commit in the last of the first {@code index} entries has changed a catalog. */
    void changed(long index) {
        decided = index;
    }

    /** @param primary this node's primary, which shows a commit a moment after it is decided */
    long at(long appliedIndex, @Nullable RunningPrimary primary) {
        long version = decided;
        if (appliedIndex < version) {
            return Replication.CATALOG_CHANGING;
        }
        if (primary != null && visible.get() < version && awaited.getAndSet(version) != version) {
            // The wait fails if the term ends. The next run of PostgreSQL shows the commit from its start.
            var _ = primary.awaitVisible().whenComplete((shown, ended) -> visible.accumulateAndGet(version, Math::max));
        }
        return primary == null || visible.get() >= version ? version : Replication.CATALOG_CHANGING;
    }
}
