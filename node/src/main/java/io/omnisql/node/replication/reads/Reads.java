package io.omnisql.node.replication.reads;

import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.node.log.replica.AppliedIndex;
import io.omnisql.node.log.replica.ReplicaLoop;
import io.omnisql.node.postgres.protocol.SqlError;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Output.ReadOutcome;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The read levels of one node, be it a member or a read replica. Thread-safe; no method blocks. */
public final class Reads {
    private static final Logger LOG = Logger.getLogger(Reads.class);
    private static final long SWEEP_MILLIS = 10;

    private final Removal removal = new Removal();
    private final PeerReadIndexes readIndexes;
    private final ReadPath readPath;

    /**
     * Accepts reads at once. Retries and timeouts begin with {@link #start}.
     *
     * @param askedMembers returns the members that a read replica asks for read indexes; null on a member, which asks its own core
     */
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
        var requests = new StalenessTracker.ReadIndexRequests(
                ids::incrementAndGet, askedMembers == null ? core : readIndexes::ask);
        this.readPath = new ReadPath(loop, applied, requests, removal, waitingMax);
    }

    /** Retries and ends waiting reads on this timer from now on. */
    public void start(ScheduledExecutorService timer) {
        var _ = timer.scheduleWithFixedDelay(this::sweep, SWEEP_MILLIS, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void sweep() {
        try {
            readPath.sweep(System.nanoTime());
        } catch (RuntimeException e) { // An exception would stop the timer, and clients would wait forever.
            LOG.error("Retrying and timing out the waiting reads failed; the next attempt follows", e);
        }
    }

    /** Waits until this node has applied the entries that the read requires. */
    public CompletionStage<ReadGrant> await(ReadRequest request) {
        return readPath.await(request);
    }

    /** Takes the answer to a request for a read index. */
    public void ended(ReadOutcome outcome) {
        if (!readIndexes.ended(outcome)) {
            readPath.read(outcome);
        }
    }

    /** Answers a read replica's request for a read index. */
    public CompletionStage<byte[]> answerReadReplica() {
        return readIndexes.answer();
    }

    /** This node was removed from the cluster. After a short grace period, waiting reads fail. */
    public void removed() {
        removal.begin(System.nanoTime());
    }

    /** This node had been removed before it started. */
    public void startedRemoved() {
        removal.beganLongAgo(System.nanoTime());
    }

    /** The reason why clients should use another node; empty when there is none. */
    public Optional<SqlError> unavailability() {
        return removal.refusal(System.nanoTime());
    }

    /** Number of reads that wait. */
    public int waiting() {
        return readPath.size();
    }

    /** Number of read indexes requested since the start to measure the staleness of local reads. */
    public long stalenessChecks() {
        return readPath.stalenessChecks();
    }
}
