package io.omnisql.node.transaction;

import io.omnisql.node.changes.Table;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.transaction.PreparedState.Lock;
import io.omnisql.node.transaction.TransactionEntry.Prepare;
import io.omnisql.node.transaction.TransactionEntry.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Protects the prepared transactions of clients while this node is the executor. Mostly its PostgreSQL holds their locks. Where a new executor
 * could not restore a lock, this class refuses all commits that change the table. Thread-safe.
 */
public final class PreparedLocks {
    private final LongSupplier clock;
    private final Set<String> held = new HashSet<>();
    private final Map<String, String> obstacles = new HashMap<>();
    private final List<Guard> guards = new ArrayList<>();

    /** Takes the place of locks. It outlives its transaction: another one may have read the old rows, and commit later. */
    private static final class Guard {
        private final String gid;
        private final Predicate<Table> covers;
        private @Nullable Long liftedNanos;

        Guard(String gid, Predicate<Table> covers) {
            this.gid = gid;
            this.covers = covers;
        }

        boolean appliesTo(OpenTransaction transaction) {
            return liftedNanos == null || transaction.beganNanos() - liftedNanos <= 0;
        }
    }

    PreparedLocks(LongSupplier clock) {
        this.clock = clock;
    }

    /** The transaction was prepared in this epoch, and has all its locks. */
    public synchronized void prepared(String gid) {
        held.add(gid);
    }

    /** The transaction is prepared again in this node's PostgreSQL, but without the locks of rows that it has not changed. */
    public synchronized void restored(Prepare entry) {
        held.add(entry.gid());
        List<Lock> missing =
                entry.state().locks().stream().filter(Lock::coversUnknownRows).toList();
        if (!missing.isEmpty()) {
            guards.add(new Guard(entry.gid(), tablesOf(missing)));
        }
    }

    /** This node's PostgreSQL has none of the transaction's locks. */
    public synchronized void notRestored(Prepare entry) {
        guards.add(new Guard(
                entry.gid(),
                entry.transaction().hasDdl()
                        ? table -> true
                        : tablesOf(entry.state().locks())));
    }

    private static Predicate<Table> tablesOf(List<Lock> locks) {
        return table -> locks.stream()
                .anyMatch(lock ->
                        lock.schema().equals(table.schema()) && lock.name().equals(table.name()));
    }

    /** No node could apply the changes of the transaction any more, for example because its role has lost a privilege. */
    public synchronized void cannotCommit(String gid, String cause) {
        obstacles.put(gid, cause);
    }

    /** Why the transaction cannot commit; null if it can. */
    synchronized @Nullable String obstacle(String gid) {
        return obstacles.get(gid);
    }

    /** Whether the transaction is prepared in this node's PostgreSQL. */
    public synchronized boolean holds(String gid) {
        return held.contains(gid);
    }

    /** The transaction has committed, or was rolled back. */
    public synchronized void finished(String gid) {
        held.remove(gid);
        obstacles.remove(gid);
        for (Guard guard : guards) {
            if (guard.liftedNanos == null && guard.gid.equals(gid)) {
                guard.liftedNanos = clock.getAsLong();
            }
        }
    }

    /** Forgets all transactions, because PostgreSQL rolls them back. */
    public synchronized void clear() {
        held.clear();
        obstacles.clear();
        guards.clear();
    }

    /** Whether no transaction needs protection, so that the node may leave the executor's role. */
    synchronized boolean isEmpty() {
        return held.isEmpty() && guards.stream().allMatch(guard -> guard.liftedNanos != null);
    }

    /** The error for a transaction whose changes may violate a missing lock; otherwise null. */
    synchronized @Nullable SqlError conflict(OpenTransaction transaction, Transaction entry) {
        for (Guard guard : guards) {
            if (guard.appliesTo(transaction)
                    && (entry.hasDdl()
                            || entry.parts().count() > 0
                            || entry.changes().tables().stream().anyMatch(guard.covers))) {
                return new SqlError(
                        "55P03",
                        "the transaction was rolled back: it may conflict with prepared transaction \"" + guard.gid
                                + "\"",
                        "After a failover, a prepared transaction can lock whole tables instead of rows.",
                        "Try again after its COMMIT PREPARED or ROLLBACK PREPARED.");
            }
        }
        return null;
    }
}
