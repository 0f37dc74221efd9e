package io.omnisql.router.snapshot;

import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.router.catalog.Catalog;
import io.omnisql.router.wire.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/**
 * Creates moments in which each transaction across groups is visible in all its groups or in none. Sessions of the router hold the locks,
 * and the groups limit their time, so neither a client nor a router that is cut off can extend it. Thread-safe.
 */
public final class CommitBarrier {
    /**
     * Precedes a statement that takes a snapshot. Without it, a standby or a former leader could lack commits from before the barrier.
     * It also overrides the client's {@code not_before}, which could make the barrier wait for an index that never comes.
     */
    public static final String CURRENT = "/* omnisql: not_before=0 read_level=linearizable */ ";

    private static final Logger LOG = Logger.getLogger(CommitBarrier.class);

    /** How long a reader makes new attempts. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /** Each has a session in every group, and at times two. */
    private static final int HOLDERS_MAX = 8;

    /** Takes a reader's snapshots. */
    public interface Snapshots {
        /** Discards those of an earlier attempt, and does all that can precede the barrier. */
        void prepare(List<Integer> groups) throws IOException;

        /** Takes one in each of those groups. */
        void take() throws IOException;
    }

    private final Catalog catalog;
    private final Semaphore places = new Semaphore(HOLDERS_MAX, true);
    private final Queue<BarrierHolder> idle = new ConcurrentLinkedQueue<>();

    /** It opens its sessions when it first needs them. */
    public CommitBarrier(Catalog catalog) {
        this.catalog = catalog;
    }

    /** Returns when the last snapshots were all taken within one barrier. Throws their failures, or 40001 if no attempt succeeds. */
    public void run(Snapshots snapshots) throws IOException {
        Deadline deadline = Deadline.after(PATIENCE);
        for (int attempt = 0; ; attempt++) {
            List<Integer> groups = catalog.layout().groups();
            snapshots.prepare(groups);
            BarrierHolder holder = borrow();
            try {
                holder.acquire(groups, attempt);
                snapshots.take();
                holder.confirm();
                return;
            } catch (BarrierHolder.NotHeld e) {
                LOG.debugf("An attempt at a common snapshot has failed: cause=%s", e.getMessage());
                if (deadline.isOver()) {
                    throw failure(String.valueOf(e.getMessage()));
                }
            } finally {
                holder.release();
                idle.add(holder);
                places.release();
            }
            boolean _ = deadline.pause();
        }
    }

    private BarrierHolder borrow() {
        try {
            if (!places.tryAcquire(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                throw failure("too many sessions wait for one");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure("the router stops");
        }
        return Objects.requireNonNullElseGet(idle.poll(), () -> new BarrierHolder(catalog.groups()));
    }

    private static SqlFailure failure(String cause) {
        return new SqlFailure(SqlError.withHint(
                SqlState.SERIALIZATION_FAILURE,
                "the router cannot take a common snapshot of all groups: " + cause,
                "Repeat the transaction, or set omnisql.shard_snapshot to separate."));
    }
}
