package io.omnisql.node.cluster.membership;

import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.node.log.replica.ReplicaLoop;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures how far this node is behind the cluster. A learner only knows the decided entries that it has received, so it regularly asks
 * the members for their decided index. Runs on its own virtual thread.
 */
public final class Progress implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofMillis(500);
    private static final Duration FRESH = Duration.ofSeconds(5);

    private final ReplicaLoop loop;
    private final PeerCalls peers;
    private final LongSupplier appliedIndex;
    private final BooleanSupplier hasDatabase;
    private final LagTracker lagTracker = new LagTracker();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile long reportedIndex;
    private volatile long reportedNanos;
    private volatile boolean hasReport;
    private volatile boolean wasCaughtUp;

    private Progress(ReplicaLoop loop, PeerCalls peers, LongSupplier appliedIndex, BooleanSupplier hasDatabase) {
        this.loop = loop;
        this.peers = peers;
        this.appliedIndex = appliedIndex;
        this.hasDatabase = hasDatabase;
    }

    /** Starts to measure. {@code hasDatabase} says whether this node has usable data. */
    public static Progress start(
            ReplicaLoop loop, PeerCalls peers, LongSupplier appliedIndex, BooleanSupplier hasDatabase) {
        var progress = new Progress(loop, peers, appliedIndex, hasDatabase);
        Thread.ofVirtual().name("progress").start(progress::run);
        return progress;
    }

    private void run() {
        try {
            while (!closed.await(PERIOD.toMillis(), TimeUnit.MILLISECONDS)) {
                Status status = loop.status();
                if (status != null && status.role() == Status.Role.LEARNER) {
                    status.configuration().replicas().forEach(this::ask);
                }
                boolean _ = wasCaughtUp(); // Updates the stored result for later calls.
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void ask(NodeId member) {
        var _ = peers.call(member, PeerCalls.Kind.PROGRESS, new byte[0], FRESH).thenAccept(answer -> {
            reportedIndex = Math.max(reportedIndex, ByteBuffer.wrap(answer).getLong());
            reportedNanos = System.nanoTime();
            hasReport = true;
        });
    }

    /** Answers a peer that asks for this node's decided index. */
    public byte[] answer() {
        Status status = loop.status();
        return ByteBuffer.allocate(Long.BYTES)
                .putLong(status == null ? 0 : status.decidedIndex())
                .array();
    }

    /** Number of entries that this node or a member knows to be decided and that this node has not executed. */
    public long lagEntries() {
        long applied =
                appliedIndex.getAsLong(); // Read first: the known index may grow meanwhile, which must not hide a lag.
        return Math.max(0, knownIndex(loop.status()) - applied);
    }

    private long knownIndex(@Nullable Status status) {
        return Math.max(status == null ? 0 : status.decidedIndex(), reportedIndex);
    }

    /** Whether this node has usable data, has applied nearly all decided entries and keeps up. */
    public boolean isCaughtUp() {
        Status status = loop.status();
        boolean isVoter = status != null && status.role() != Status.Role.LEARNER;
        boolean knows = isVoter || hasRecentReport();
        return knows
                && hasDatabase.getAsBoolean()
                && lagTracker.isCaughtUp(knownIndex(status), appliedIndex.getAsLong(), System.nanoTime());
    }

    /** Whether a member has answered this learner within the last five seconds. */
    public boolean hasRecentReport() {
        return hasReport && System.nanoTime() - reportedNanos < FRESH.toNanos();
    }

    /** Like {@link #isCaughtUp}, but a learner keeps the last result while no member answers. */
    public boolean wasCaughtUp() {
        boolean caughtUp = isCaughtUp();
        if (caughtUp || hasRecentReport()) {
            wasCaughtUp = caughtUp;
        }
        return wasCaughtUp;
    }

    /** The progress that this node reports before it may get a vote. */
    public DiscoveryMessage.Learning learning() {
        Status status = loop.status();
        boolean isLearner = status != null && status.role() == Status.Role.LEARNER;
        return new DiscoveryMessage.Learning(
                isLearner, isCaughtUp(), lagEntries(), status == null ? 0 : status.acceptedIndex());
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
