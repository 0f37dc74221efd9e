package io.omnisql.node.replication.reads;

import io.omnisql.node.log.replica.AppliedIndex;
import io.omnisql.node.log.replica.ReplicaLoop;
import io.omnisql.node.postgres.protocol.SqlError;
import io.omnisql.omnipaxos.Output.ReadOutcome;
import io.omnisql.omnipaxos.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/** Makes a read wait until this node has applied the entries that its read level requires. */
final class ReadPath {
    private static final long RETRY_NANOS = Duration.ofMillis(20).toNanos();

    private final ReplicaLoop loop;
    private final AppliedIndex appliedIndex;
    private final StalenessTracker.ReadIndexRequests readIndexRequests;
    private final Removal removal;
    private final int waitingMax;
    private final StalenessTracker staleness;
    private final ConcurrentMap<Long, PendingRead> pending = new ConcurrentHashMap<>();

    ReadPath(
            ReplicaLoop loop,
            AppliedIndex appliedIndex,
            StalenessTracker.ReadIndexRequests readIndexRequests,
            Removal removal,
            int waitingMax) {
        this.loop = loop;
        this.appliedIndex = appliedIndex;
        this.readIndexRequests = readIndexRequests;
        this.removal = removal;
        this.waitingMax = waitingMax;
        this.staleness = new StalenessTracker(readIndexRequests, new SteadyClock(), appliedIndex);
    }

    CompletionStage<ReadGrant> await(ReadRequest request) {
        long applied = applied();
        if (request.level() == ReadLevel.LOCAL
                && request.notBefore() <= applied
                && staleness.isWithin(request.maxStaleness(), applied)) {
            return CompletableFuture.completedFuture(new ReadGrant.Local(applied));
        }
        if (pending.size() >= waitingMax) {
            return CompletableFuture.completedFuture(new ReadGrant.Refused(
                    SqlError.of("53400", "more than " + waitingMax + " reads of this node are waiting")));
        }
        var read = new PendingRead(readIndexRequests.ids().getAsLong(), request, staleness.now());
        pending.put(read.id, read);
        begin(read);
        return read.grant;
    }

    private long applied() {
        return appliedIndex.get();
    }

    private void begin(PendingRead read) {
        switch (read.request.level()) {
            case LOCAL -> here(read);
            case LEADER -> atLeader(read);
            case LINEARIZABLE -> confirm(read);
        }
    }

    /**
     * A read with a staleness bound must see everything that was decided up to that long before it arrived. Its waiting time here does not
     * count.
     */
    private void here(PendingRead read) {
        Status status = loop.status();
        if (status != null
                && status.role() == Status.Role.FOLLOWER
                && read.request.notBefore() > status.decidedIndex()) {
            // The answer is not needed. The request makes the leader send its decided index without a delay.
            boolean _ = loop.requestReadIndex(readIndexRequests.ids().getAsLong());
        }
        Duration bound = read.request.maxStaleness();
        if (staleness.isWithin(bound, applied())) {
            awaitApplied(read, read.request.notBefore());
            return;
        }
        var _ = staleness.readIndexSince(read.arrivedNanos - bound.toNanos()).thenAccept(readIndex -> {
            if (!pending.containsKey(read.id)) {
                return; // The read has ended meanwhile.
            }
            if (readIndex.isPresent()) {
                awaitApplied(read, readIndex.getAsLong());
            } else {
                read.retryAt(System.nanoTime() + RETRY_NANOS);
            }
        });
    }

    private void confirm(PendingRead read) {
        if (!readIndexRequests.ask().test(read.id)) {
            read.retryAt(System.nanoTime() + RETRY_NANOS);
        }
    }

    private void atLeader(PendingRead read) {
        Status status = loop.status();
        if (status != null && status.isLeading()) {
            // The previous leader may have acknowledged entries that this one does not know as decided yet. They lie
            // below the round start index.
            awaitApplied(read, Math.max(status.decidedIndex(), status.roundStartIndex()));
        } else {
            confirm(read);
        }
    }

    private void awaitApplied(PendingRead read, long index) {
        CompletableFuture<Long> reached = appliedIndex.await(Math.max(index, read.request.notBefore()));
        read.awaited(reached);
        var _ = reached.whenComplete((applied, failure) -> {
            if (failure == null) {
                finish(read, new ReadGrant.Local(applied));
            } else if (!reached.isCancelled()) {
                finish(read, new ReadGrant.Refused(SqlError.of("53400", String.valueOf(failure.getMessage()))));
            }
        });
    }

    void read(ReadOutcome outcome) {
        if (staleness.ended(outcome)) {
            return;
        }
        PendingRead read = pending.get(outcome.readId());
        if (read == null) {
            return; // The read has ended meanwhile.
        }
        switch (outcome) {
            case ReadOutcome.Ready(long id, long readIndex) -> {
                staleness.learned(readIndex, read.arrivedNanos);
                awaitApplied(read, readIndex);
            }
            case ReadOutcome.Failed(long id) -> read.retryAt(System.nanoTime() + RETRY_NANOS);
        }
    }

    /** Retries the reads that are due, and ends those whose deadline has passed. Called every few milliseconds. */
    void sweep(long nowNanos) {
        for (PendingRead read : pending.values()) {
            if (removal.isLate(read.request.deadlineNanos(), nowNanos)) {
                finish(read, new ReadGrant.Refused(removal.reason(late(read.request))));
            } else if (read.isDue(nowNanos)) {
                begin(read);
            }
        }
    }

    private SqlError late(ReadRequest request) {
        boolean isHere = request.level() == ReadLevel.LOCAL;
        if (isHere && request.notBefore() <= applied()) {
            return SqlError.withHint(
                    "57P03",
                    "this node could not show in time that it is at most "
                            + request.maxStaleness().toMillis() + " ms behind (omnisql.max_staleness)",
                    "Check that it reaches its leader and a majority is up, read at another node, or without a bound.");
        }
        if (isHere) {
            return SqlError.withHint(
                    "57P03",
                    "this node has executed " + applied() + " entries; " + request.notBefore()
                            + " (omnisql.not_before, or a write of this session) were not reached in time",
                    "Check that the number came from this cluster, and that the node follows its leader.");
        }
        return SqlError.withHint(
                "57P03",
                "the read could not be answered at level " + request.level().text() + " in time",
                "Check that a majority of nodes is up, or read at level local.");
    }

    private void finish(PendingRead read, ReadGrant grant) {
        if (pending.remove(read.id, read)) {
            read.finish(grant);
        }
    }

    int size() {
        return pending.size();
    }

    /** Number of read indexes requested to measure the staleness of local reads. */
    long stalenessChecks() {
        return staleness.rounds();
    }

    private static final class PendingRead {
        final long id;
        final ReadRequest request;
        /**
         * Arrival time on the clock of {@link StalenessTracker}. Retries keep it and the id, so an answer may belong to an earlier
         * attempt.
         */
        final long arrivedNanos;

        final CompletableFuture<ReadGrant> grant = new CompletableFuture<>();
        private @Nullable CompletableFuture<Long> awaited;
        private boolean due;
        private long dueAtNanos;

        PendingRead(long id, ReadRequest request, long arrivedNanos) {
            this.id = id;
            this.request = request;
            this.arrivedNanos = arrivedNanos;
        }

        synchronized void awaited(CompletableFuture<Long> reached) {
            awaited = reached;
        }

        synchronized void retryAt(long nanos) {
            due = true;
            dueAtNanos = nanos;
        }

        synchronized boolean isDue(long nowNanos) {
            boolean now = due && nowNanos - dueAtNanos >= 0;
            if (now) {
                due = false;
            }
            return now;
        }

        void finish(ReadGrant given) {
            CompletableFuture<Long> waiting;
            synchronized (this) {
                waiting = awaited;
            }
            if (waiting != null) {
                waiting.cancel(false);
            }
            grant.complete(given);
        }
    }
}
