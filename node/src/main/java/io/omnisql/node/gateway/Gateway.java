package io.omnisql.node.gateway;

import io.omnisql.node.gateway.SqlReader.Reading;
import io.omnisql.node.replica.ReplicaListener;
import io.omnisql.node.sql.RequestId;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Output.ProposalOutcome;
import io.omnisql.omnipaxos.Output.ReadOutcome;
import io.omnisql.omnipaxos.ProposeResult;
import io.omnisql.omnipaxos.Status;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Executes clients' statements for one group: writes go through the log, reads are answered at their read level. This class does no
 * network or disk I/O itself. Each request ends at its deadline at the latest, with the outcome done, not done or unknown. Only a write
 * that the leader must cancel may take a few seconds longer.
 */
public final class Gateway implements ReplicaListener, PeerCalls.Handler, AutoCloseable {
    private static final Logger LOG = Logger.getLogger(Gateway.class);
    private static final long SWEEP_MILLIS = 10;
    private static final long COMPARE_MILLIS = 1_000;

    private final WritePlanner planner;
    private final WritePath writePath;
    private final ReadPath readPath;
    private final PeerReads peerReads;
    private final PeerWrites peerWrites;
    private final PeerReadIndexes readIndexes;
    private final boolean isReader;
    private final DivergenceMonitor divergence;
    private final Removal removal = new Removal();
    private volatile RequestListener listener = RequestListener.NONE;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("gateway-timer").daemon().factory());

    /**
     * The components that the gateway uses.
     *
     * @param askedMembers returns the members that a read replica asks for read indexes; null on a member, which asks its own core
     */
    public record Parts(
            ReplicaAccess replica,
            WritePlanner planner,
            TransactionalWriter writer,
            PendingWrites pendingWrites,
            SqlReader reader,
            PeerCalls peers,
            DivergenceMonitor divergence,
            @Nullable Supplier<List<NodeId>> askedMembers) {}

    /** Bounds: see {@link io.omnisql.node.settings.Limits}. */
    public record Bounds(int entryBytesMax, int writesInFlightMax, int readsWaitingMax) {}

    /** Accepts requests at once. Retries begin with {@link #start}. */
    public Gateway(Parts parts, Bounds bounds) {
        this.isReader = parts.askedMembers != null;
        Supplier<List<NodeId>> members = parts.askedMembers == null ? List::of : parts.askedMembers;
        // Starts at a random number: after a restart, a late answer to an old id must not match a new read, which
        // would then be stale.
        var readIds = new AtomicLong(new SecureRandom().nextLong());
        LongPredicate core = parts.replica.loop()::requestReadIndex;
        this.readIndexes = new PeerReadIndexes(
                readIds::incrementAndGet,
                core,
                new PeerReadIndexes.Asked(parts.peers, members, this::read),
                bounds.readsWaitingMax);
        var readIndexRequests =
                new StalenessTracker.ReadIndexRequests(readIds::incrementAndGet, isReader ? readIndexes::ask : core);
        this.readPath = new ReadPath(parts.replica, readIndexRequests, isReader, removal, bounds.readsWaitingMax);
        this.peerWrites = new PeerWrites(parts.replica, parts.writer, parts.peers, timer);
        this.writePath = new WritePath(
                parts.replica,
                parts.planner,
                peerWrites,
                parts.pendingWrites,
                removal,
                new WritePath.WriteLimits(bounds.entryBytesMax, bounds.writesInFlightMax));
        this.peerReads = new PeerReads(readPath::await, parts.reader, parts.peers, timer);
        this.divergence = parts.divergence;
        this.planner = parts.planner;
    }

    /** Starts the retries and the comparison of digests. Must be called only once. */
    public void start() {
        var _ = timer.scheduleWithFixedDelay(this::sweep, SWEEP_MILLIS, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
        var _ = timer.scheduleWithFixedDelay(this::compare, COMPARE_MILLIS, COMPARE_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Executes statements as one atomic entry of the log. Completes exceptionally only after an internal failure of this node. */
    public CompletionStage<WriteOutcome> write(WriteCommand command) {
        if (isReader) {
            return CompletableFuture.completedFuture(new WriteOutcome.NotDone(ReadReplica.WRITE_REFUSED));
        }
        long began = System.nanoTime();
        return writePath.write(command).whenComplete((outcome, failure) -> {
            if (failure == null) {
                listener.writeEnded(outcome, Duration.ofNanos(System.nanoTime() - began));
            }
        });
    }

    /** Cancels a write on the node that executes it. The outcome of the write shows whether the cancellation came in time. */
    public void cancel(RequestId write) {
        peerWrites.cancel(write);
    }

    /** Proposes an entry that the caller has encoded. Completes when this node has applied it, or at the deadline. */
    public CompletionStage<WriteOutcome> propose(RequestId requestId, byte[] entry, long deadlineNanos) {
        return writePath.propose(requestId, entry, deadlineNanos);
    }

    /** Whether this node is the leader and has applied all entries of earlier leaders. */
    public boolean isCurrentLeader() {
        return readPath.isCurrentLeader();
    }

    /** Waits until a read may be executed, and returns where. */
    public CompletionStage<ReadGrant> awaitRead(ReadRequest request) {
        long began = System.nanoTime();
        return readPath.await(request).whenComplete((grant, failure) -> {
            if (failure == null) {
                listener.readGranted(request.level(), grant, Duration.ofNanos(System.nanoTime() - began));
            }
        });
    }

    /** The functions and tables for which a query needs the leader. A read replica executes all queries itself. */
    public CompletionStage<LeaderObjects> leaderObjects() {
        return isReader ? CompletableFuture.completedFuture(LeaderObjects.UNKNOWN) : planner.leaderObjects();
    }

    /** Executes reads at the current leader and returns the results. */
    public CompletionStage<ReadAnswer> readAtLeader(Reading reading, ReadRequest request) {
        return peerReads.readAtLeader(reading, request);
    }

    /** This node was removed from the cluster. After a short grace period, waiting requests fail. */
    public void removed() {
        removal.begin(System.nanoTime());
    }

    /** This node had been removed before it started. Requests that need the log fail at once. */
    public void startedRemoved() {
        removal.beganLongAgo(System.nanoTime());
    }

    /** The reason why clients should use another node; empty when there is none. */
    public Optional<SqlError> unavailability() {
        return removal.refusal(System.nanoTime());
    }

    /** Number of reads that wait until they may be executed. */
    public int readsWaiting() {
        return readPath.size();
    }

    /** Number of read indexes requested since the start to measure the staleness of local reads. */
    public long stalenessChecks() {
        return readPath.stalenessChecks();
    }

    /** Reports the end of each request to this listener from now on, instead of the previous one. */
    public void setListener(RequestListener listener) {
        this.listener = listener;
    }

    @Override
    public void notProposed(long proposalId, ProposeResult reason) {
        writePath.refused(proposalId);
    }

    @Override
    public void proposal(ProposalOutcome outcome) {
        writePath.proposal(outcome);
    }

    @Override
    public void read(ReadOutcome outcome) {
        if (!readIndexes.ended(outcome)) {
            readPath.read(outcome);
        }
    }

    @Override
    public void changed(Status status) {
        timer.execute(this::sweep);
    }

    @Override
    public CompletionStage<byte[]> handle(NodeId from, PeerCalls.Kind kind, byte[] payload) {
        return switch (kind) {
            case SNAPSHOT_OPEN, SNAPSHOT_READ, HAND_OVER, PROGRESS, HOLD, TABLE_CHECKSUMS ->
                CompletableFuture.failedFuture(new IllegalArgumentException("Not handled by the gateway: " + kind));
            case READ_AT_LEADER -> peerReads.answer(payload);
            case READ_INDEX -> readIndexes.answer();
            case WRITE_AT_LEADER -> peerWrites.answer(payload, false);
            case REPEAT_WRITE -> peerWrites.answer(payload, true);
            case CANCEL_WRITE -> peerWrites.answerCancel(payload);
            case DIGESTS -> CompletableFuture.completedFuture(divergence.answer());
        };
    }

    private void sweep() {
        try {
            long now = System.nanoTime();
            writePath.sweep(now);
            peerWrites.sweep(now);
            readPath.sweep(now);
        } catch (RuntimeException | Error e) {
            // An exception would stop the timer, and clients would wait forever.
            LOG.error("Retrying and timing out the waiting requests failed; the next attempt follows", e);
        }
    }

    private void compare() {
        try {
            divergence.compare();
        } catch (RuntimeException | Error e) {
            LOG.error("Comparing result digests with the peers failed; the next attempt follows", e);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
