package io.omnisql.node.transaction;

import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.sql.RequestId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The transactions that may write on this node, and which of them wait for the log. Thread-safe. */
final class OpenTransactions {
    private static final SqlError BLOCKS_CAPTURE = SqlError.withHint(
            "0A000",
            "the transaction was rolled back: it locks a composite type while rows with values of that type are written",
            "Commit CREATE TYPE and ALTER TYPE before you write such rows. Try again if another session wrote them.");

    private final Map<OpenTransaction, Proposed> all = new LinkedHashMap<>();
    private final Map<RequestId, OpenTransaction> byRequest = new HashMap<>();
    private final Set<OpenTransaction> blockers = new HashSet<>();
    private boolean isAccepting;
    private long rollbacks;

    /**
     * A transaction's progress. {@code requestId} is null until it is proposed. {@code xid} is PostgreSQL's transaction id, or -1 until it
     * is prepared.
     */
    private record Proposed(@Nullable RequestId requestId, long xid) {
        static final Proposed NOT = new Proposed(null, -1);
    }

    synchronized void accept(boolean accepts) {
        isAccepting = accepts;
    }

    /** Adds a transaction. Returns false if the epoch has ended. */
    synchronized boolean add(OpenTransaction transaction) {
        if (isAccepting) {
            all.put(transaction, Proposed.NOT);
        }
        return isAccepting;
    }

    /** Replaces a transaction that goes on in another form. Returns false if it was removed meanwhile. */
    synchronized boolean replace(OpenTransaction before, OpenTransaction after) {
        Proposed known = all.remove(before);
        if (known != null) {
            all.put(after, known);
        }
        return known != null;
    }

    /** The transaction has done its last write. From now on {@link #rolledBack} recognises it. */
    synchronized void prepared(OpenTransaction transaction, long xid) {
        all.computeIfPresent(transaction, (key, known) -> new Proposed(known.requestId, xid));
    }

    /** Marks the transaction as proposed: from now on only the log decides on it. Returns false if it may not be proposed any more. */
    synchronized boolean propose(OpenTransaction transaction, RequestId requestId) {
        Proposed known = all.get(transaction);
        if (!isAccepting || known == null || blockers.contains(transaction) || byRequest.containsKey(requestId)) {
            return false; // Not two under one id: the log could not distinguish them.
        }
        all.put(transaction, new Proposed(requestId, known.xid));
        byRequest.put(requestId, transaction);
        return true;
    }

    /** The log has decided that the transaction does not commit. Its rollback is harmless from now on. */
    synchronized void refused(OpenTransaction transaction) {
        Proposed proposed = all.get(transaction);
        if (proposed != null && proposed.requestId != null) {
            byRequest.remove(proposed.requestId);
            all.put(transaction, new Proposed(null, proposed.xid));
        }
    }

    synchronized void remove(OpenTransaction transaction) {
        blockers.remove(transaction);
        Proposed proposed = all.remove(transaction);
        if (proposed != null && proposed.requestId != null) {
            byRequest.remove(proposed.requestId);
        } else if (proposed != null && transaction.isNeeded()) {
            rollbacks++;
        }
    }

    /** Counts transactions that ended without a log entry, although their clients may have seen values of sequences. */
    synchronized long rollbacks() {
        return rollbacks;
    }

    /** Removes a transaction whose session is lost. Returns whether it had been proposed. */
    synchronized boolean lost(OpenTransaction transaction) {
        Proposed proposed = all.get(transaction);
        remove(transaction);
        return proposed != null && proposed.requestId != null;
    }

    /** PostgreSQL has rolled a transaction back and released its locks. Returns whether it had been proposed; if not, it never will be. */
    synchronized boolean rolledBack(long xid) {
        boolean wasProposed = isProposed(xid);
        if (!wasProposed && all.values().removeIf(each -> each.xid == xid)) {
            rollbacks++;
        }
        return wasProposed;
    }

    private boolean isProposed(long xid) {
        return all.values().stream().anyMatch(each -> each.xid == xid && each.requestId != null);
    }

    synchronized @Nullable OpenTransaction of(RequestId requestId) {
        return byRequest.get(requestId);
    }

    synchronized boolean contains(OpenTransaction transaction) {
        return all.containsKey(transaction);
    }

    synchronized boolean isEmpty() {
        return all.isEmpty();
    }

    /** Whether all transactions could have been executed as statements, and began after the given time. */
    synchronized boolean areBrief(long sinceNanos) {
        return all.keySet().stream().noneMatch(each -> each.isNeeded() || each.beganNanos() - sinceNanos < 0);
    }

    synchronized int size() {
        return all.size();
    }

    /** Aborts the transactions that are not proposed. */
    void abortUnproposed(SqlError reason) {
        List<OpenTransaction> ending = new ArrayList<>();
        synchronized (this) {
            all.forEach((transaction, proposed) -> {
                if (proposed.requestId == null) {
                    ending.add(transaction);
                }
            });
        }
        abort(ending, reason);
    }

    /** Aborts the transaction with this session or id unless it is proposed. Its changes may still arrive, but it is never proposed. */
    void abortBlocker(int pid, long xid) {
        List<OpenTransaction> ending = new ArrayList<>();
        synchronized (this) {
            all.forEach((transaction, proposed) -> {
                boolean isBlocker =
                        pid == 0 ? proposed.xid == xid : transaction.session().backendPid() == pid;
                if (isBlocker && proposed.requestId == null && blockers.add(transaction)) {
                    ending.add(transaction);
                }
            });
        }
        abort(ending, BLOCKS_CAPTURE);
    }

    private void abort(List<OpenTransaction> ending, SqlError reason) {
        for (OpenTransaction transaction : ending) {
            var _ = transaction.session().abort(reason).whenComplete((ended, lost) -> remove(transaction));
        }
    }

    private synchronized List<OpenTransaction> list() {
        return List.copyOf(all.keySet());
    }

    /** Aborts all transactions. Returns the process ids of the sessions that did not end in time. Blocks. */
    List<Integer> abortAll(SqlError reason, Duration timeout) throws InterruptedException {
        List<OpenTransaction> ending = list();
        List<CompletableFuture<Void>> ends = new ArrayList<>();
        for (OpenTransaction transaction : ending) {
            ends.add(transaction.session().abort(reason).toCompletableFuture());
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        List<Integer> late = new ArrayList<>();
        for (int i = 0; i < ending.size(); i++) {
            try {
                ends.get(i).get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
            } catch (ExecutionException | TimeoutException notEnded) {
                late.add(ending.get(i).session().backendPid());
            }
            remove(ending.get(i));
        }
        return late;
    }
}
