package io.omnisql.session.execution;

import io.omnisql.postgres.sql.Statement;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.cluster.WatchedWrite;
import io.omnisql.session.leader.Control.Watch;
import io.omnisql.session.server.Server;
import io.omnisql.session.server.Target;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Watches a session's transaction block from its first write on, because the leader can log the id at less cost with a write than at the COMMIT.
 * An id must never serve two transactions. Event loop only.
 */
final class BlockWatch {
    /** A gateway finds an outcome only while the members keep their logs from the start of the watch. An older block gets a new id. */
    private static final Duration AGE_MAX = Duration.ofMillis(500);

    private record Begun(Target target, WatchedWrite write, long nanos) {
        boolean serves(Target current) {
            return target.equals(current) && System.nanoTime() - nanos < AGE_MAX.toNanos();
        }
    }

    private final Replication replication;
    private @Nullable Begun begun;

    BlockWatch(Replication replication) {
        this.replication = replication;
    }

    /** A request that ends with this write and a Sync goes to the target. Returns what it may log; null for nothing. */
    @Nullable
    Watch write(Target target, Statement write) {
        if (begun == null && target.server() instanceof Server.OfTerm primary) {
            begun = new Begun(target, replication.watch(primary.term()), System.nanoTime());
        }
        return begun != null && begun.serves(target)
                ? new Watch(
                        write.insertsRow() ? Watch.Kind.INSERT_IN_BLOCK : Watch.Kind.WRITE_IN_BLOCK, begun.write.id())
                : null;
    }

    /** The watch for the block's COMMIT at this target, which the caller must close; null if it needs a new one. */
    @Nullable
    WatchedWrite takeForCommit(Target target) {
        Begun last = begun;
        if (last == null || !last.serves(target)) {
            clear();
            return null;
        }
        begun = null;
        return last.write;
    }

    /** The transaction may have ended. */
    void clear() {
        if (begun != null) {
            begun.write.close();
            begun = null;
        }
    }
}
