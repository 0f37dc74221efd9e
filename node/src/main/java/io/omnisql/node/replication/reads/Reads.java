package io.omnisql.node.replication.reads;

import io.omnisql.base.concurrent.Idleness;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.node.log.replica.AppliedIndex;
import io.omnisql.node.log.replica.ReplicaLoop;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Output.ReadOutcome;
import io.omnisql.omnipaxos.Status;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.session.cluster.ReadGrant;
import io.omnisql.session.cluster.ReadRequest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Makes a read wait until this node, a member or a read replica, has applied what its level requires. Thread-safe; no method blocks. */
public final class Reads {
    private static final Duration SWEEP = Duration.ofMillis(20);
    private static final Duration IDLE_SWEEP = Duration.ofSeconds(5);
    private static final SqlError REMOVED = SqlError.withHint(
            SqlState.CANNOT_CONNECT_NOW,
            "this node was removed from the cluster; nothing was done",
            "Connect to another node.");
    private static final long RETRY_NANOS = Duration.ofMillis(20).toNanos();

    private final ReplicaLoop loop;
    private final AppliedIndex appliedIndex;
    private final StalenessTracker.ReadIndexRequests readIndexRequests;
    private final PeerReadIndexes readIndexes;
    private final int waitingMax;
    private final StalenessTracker staleness;
    private final ConcurrentMap<Long, PendingRead> pending = new ConcurrentHashMap<>();
    private final Idleness idleness = new Idleness();
    private volatile @Nullable Long refusesFromNanos;

    /** Accepts reads at once. {@code askedMembers} returns those that a read replica asks for read indexes; null on a member. */
    public Reads(
            ReplicaLoop loop,
            AppliedIndex applied,
            PeerCalls peers,
            @Nullable Supplier<List<NodeId>> askedMembers,
            int waitingMax) {
        // Starts at a random number: after a restart, a late answer to an old id must not match a new read, which would
        // then be stale.
        var ids = new AtomicLong(new SecureRandom().nextLong());
        LongPredicate core = loop::requestReadIndex;
        var asked = new PeerReadIndexes.Asked(peers, askedMembers == null ? List::of : askedMembers, this::ended);
        this.readIndexes = new PeerReadIndexes(ids::incrementAndGet, core, asked, waitingMax);
        this.readIndexRequests = new StalenessTracker.ReadIndexRequests(
                ids::incrementAndGet, askedMembers == null ? core : readIndexes::ask);
        this.staleness = new StalenessTracker(readIndexRequests, new SteadyClock(), applied);
        this.loop = loop;
        this.appliedIndex = applied;
        this.waitingMax = waitingMax;
    }

    /** Retries and ends waiting reads from now on, until {@code periodic} is closed. */
    public void start(Periodic periodic) {
        periodic.start("waiting-reads", SWEEP, idleness, IDLE_SWEEP, () -> sweep(System.nanoTime()));
    }

    /** Requests a read index for which no read waits. The caller repeats it if there is no answer. */
    public void probe() {
        boolean _ = loop.requestReadIndex(readIndexRequests.ids().getAsLong());
    }

    /** Answers a read replica's request for a read index. */
    public CompletionStage<byte[]> answerReadReplica() {
        return readIndexes.answer();
    }

    /** This node was removed from the cluster, so reads fail after this time instead of waiting for their deadlines. */
    public void removed(Duration grace) {
        refusesFromNanos = System.nanoTime() + grace.toNanos();
    }

    /** The reason why clients should use another node; empty when there is none. */
    public Optional<SqlError> unavailability() {
        Long from = refusesFromNanos;
        return from != null && System.nanoTime() - from >= 0 ? Optional.of(REMOVED) : Optional.empty();
    }

    /** Waits until this node has applied the entries that the read requires. */
    public CompletionStage<ReadGrant> await(ReadRequest request) {
        long applied = appliedIndex.get();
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
        idleness.end();
        begin(read);
        return read.grant;
    }

    private void begin(PendingRead read) {
        switch (read.request.level()) {
            case LOCAL -> here(read);
            case LEADER -> atLeader(read);
            case LINEARIZABLE -> confirm(read);
        }
    }

    /** A staleness bound counts from the arrival of the read, so its waiting time here does not count. */
    private void here(PendingRead read) {
        Status status = loop.status();
        if (status != null
                && status.role() == Status.Role.FOLLOWER
                && read.request.notBefore() > status.decidedIndex()) {
            // The answer is not needed. The request makes the leader send its decided index without a delay.
            boolean _ = loop.requestReadIndex(readIndexRequests.ids().getAsLong());
        }
        Duration bound = read.request.maxStaleness();
        if (staleness.isWithin(bound, appliedIndex.get())) {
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

    /** Takes the answer to a request for a read index. */
    public void ended(ReadOutcome outcome) {
        if (readIndexes.ended(outcome) || staleness.ended(outcome)) {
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
    private void sweep(long nowNanos) {
        if (!pending.isEmpty()) {
            idleness.end();
        }
        for (PendingRead read : pending.values()) {
            if (nowNanos - read.request.deadlineNanos() >= 0 || unavailability().isPresent()) {
                finish(read, new ReadGrant.Refused(refusesFromNanos == null ? late(read.request) : REMOVED));
            } else if (read.isDue(nowNanos)) {
                begin(read);
            }
        }
    }

    private SqlError late(ReadRequest request) {
        boolean isHere = request.level() == ReadLevel.LOCAL;
        if (isHere && request.notBefore() <= appliedIndex.get()) {
            return SqlError.withHint(
                    SqlState.CANNOT_CONNECT_NOW,
                    "this node could not show in time that it is at most "
                            + request.maxStaleness().toMillis() + " ms behind (omnisql.max_staleness)",
                    "Check that it reaches its leader and a majority is up, read at another node, or without a bound.");
        }
        if (isHere) {
            return SqlError.withHint(
                    SqlState.CANNOT_CONNECT_NOW,
                    "this node has executed " + appliedIndex.get() + " entries; " + request.notBefore()
                            + " (omnisql.not_before, or a write of this session) were not reached in time",
                    "Check that the number came from this cluster, and that the node follows its leader.");
        }
        return SqlError.withHint(
                SqlState.CANNOT_CONNECT_NOW,
                "the read could not be answered at level " + request.level().text() + " in time",
                "Check that a majority of nodes is up, or read at level local.");
    }

    private void finish(PendingRead read, ReadGrant grant) {
        if (pending.remove(read.id, read)) {
            read.finish(grant);
        }
    }

    /** Number of reads that wait. */
    public int waiting() {
        return pending.size();
    }

    /** Number of read indexes requested to measure the staleness of local reads. */
    public long stalenessChecks() {
        return staleness.rounds();
    }

    private static final class PendingRead {
        final long id;
        final ReadRequest request;
        /** On the clock of {@link StalenessTracker}. Retries keep it and the id, so an answer may be that of an earlier attempt. */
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
