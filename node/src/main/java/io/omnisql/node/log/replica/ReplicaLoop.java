package io.omnisql.node.log.replica;

import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.Message;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.OmniPaxos;
import io.omnisql.omnipaxos.ProposeResult;
import io.omnisql.omnipaxos.SnapshotMark;
import io.omnisql.omnipaxos.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@link OmniPaxos} for one group. Inputs wait in a bounded queue; one protocol step runs at a time; its output goes to the
 * log, the peers and the applier. No method waits for any of these or for a step. A call may run a step itself (see
 * {@link StepExecutor}), so all listeners must only enqueue.
 */
public final class ReplicaLoop implements ReplicaInbox, DurableLog.Listener, AutoCloseable {
    private final InputQueue inputs;
    private final FatalError fatalError;
    private final AtomicLong proposalIds = new AtomicLong();
    private final ExecutorService blocking = Executors.newVirtualThreadPerTaskExecutor();
    private volatile @Nullable StepExecutor steps;

    /** Only collects inputs until {@link #start}. At most so many may wait, with at most so many bytes of log entries. */
    public ReplicaLoop(int inputsMax, long inputBytesMax, FatalError fatalError) {
        this.inputs = new InputQueue(inputsMax, inputBytesMax);
        this.fatalError = fatalError;
    }

    /**
     * The protocol core and the components around it.
     *
     * @param soon runs a task on the calling thread after that thread's current work, so that inputs that arrive together share a
     *     step; runs it at once if the thread has no task queue
     * @param tick interval between two ticks of the protocol
     */
    public record Parts(
            OmniPaxos core,
            DurableLog log,
            PeerLinks links,
            Applier applier,
            ReplicaListener listener,

            Executor soon,
            Duration tick) {}

    /** Starts to run protocol steps. May be called once only. */
    public void start(Parts parts) {
        var started = new StepExecutor(parts, inputs, fatalError, blocking);
        steps = started;
        started.start();
    }

    /** Proposes an entry: see {@link OmniPaxos#append}. Returns false when too many requests wait. The listener gets a refusal. */
    public boolean append(Ballot ballot, Entry.Command command) {
        return enqueue(ReplicaInput.proposal(ballot, proposalIds.incrementAndGet(), command));
    }

    /** Requests a linearizable read. Returns false when too many requests wait. The listener gets the result. */
    public boolean requestReadIndex(long readId) {
        return call(core -> core.requestReadIndex(readId));
    }

    /** Sets whether this node stands in elections: see {@link OmniPaxos#setCandidate}. Returns false when too many requests wait. */
    public boolean setCandidate(boolean isCandidate) {
        return call(core -> core.setCandidate(isCandidate));
    }

    /**
     * Continues from a snapshot: see {@link OmniPaxos#snapshotInstalled}. Returns false when too many requests wait.
     *
     * @param installed runs in the protocol step, before the applier gets the entries that follow the snapshot
     */
    public boolean installSnapshot(SnapshotMark mark, Runnable installed) {
        return call(core -> {
            core.snapshotInstalled(mark);
            installed.run();
        });
    }

    /** Starts a transfer to this node, or to the best follower; {@link #status} shows its end. False when too many requests wait. */
    public boolean transferLeadership(@Nullable NodeId to) {
        return call(core -> core.transferLeadership(to));
    }

    /** See {@link OmniPaxos#reconfigure}; {@link #status} shows when it is in force. Fails when too many requests wait. */
    public CompletableFuture<ProposeResult> reconfigure(long proposalId, Configuration next) {
        return answered((core, answer) -> answer.complete(core.reconfigure(proposalId, next)));
    }

    /** Sets the election priority, effective from this node's next ballot on. Returns false when too many requests wait. */
    public boolean setPriority(int priority) {
        return call(core -> core.setPriority(priority));
    }

    private boolean call(Consumer<OmniPaxos> call) {
        return enqueue(ReplicaInput.call(call));
    }

    private boolean enqueue(ReplicaInput input) {
        boolean isTaken = inputs.offer(input);
        StepExecutor started = steps;
        if (isTaken && started != null) {
            started.inputQueued(input.isProposal());
        }
        return isTaken;
    }

    private <T> CompletableFuture<T> answered(BiConsumer<OmniPaxos, CompletableFuture<T>> request) {
        var answer = new CompletableFuture<T>();
        if (!call(core -> request.accept(core, answer))) {
            answer.completeExceptionally(new IllegalStateException("Too many requests wait for the replica"));
        }
        return answer;
    }

    /**
     * Returns the mark to store with a snapshot that covers {@code index} entries: see {@link OmniPaxos#mark}. Empty when an
     * earlier configuration was in force at that index. The future fails when the core has not yet reported that many entries as
     * decided, or when too many requests wait.
     */
    public CompletableFuture<Optional<SnapshotMark>> mark(long index) {
        return answered((core, answer) -> {
            try {
                answer.complete(Optional.ofNullable(core.mark(index)));
            } catch (IllegalArgumentException tooEarly) {
                answer.completeExceptionally(tooEarly);
            }
        });
    }

    /** Trims the entries below {@code index} as far as the core allows. Returns false when too many requests wait. */
    public boolean trim(long index) {
        return call(core -> core.trim(index));
    }

    @Override
    public void received(NodeId from, Message message) {
        boolean _ = enqueue(ReplicaInput.message(from, message));
    }

    @Override
    public void reconnected(NodeId peer) {
        boolean _ = call(core -> core.reconnected(peer));
    }

    @Override
    public void heartbeatLinkChanged(NodeId peer, boolean isUp) {
        boolean _ = call(core -> core.heartbeatLinkChanged(peer, isUp));
    }

    @Override
    public void durable(long token) {
        inputs.durable(token);
        StepExecutor started = steps;
        if (started != null) {
            started.batchIsDurable();
        }
    }

    @Override
    public void failed(IOException cause) {
        fatalError.stop("The log cannot be written or read: " + cause.getMessage(), cause);
    }

    /** The protocol's state after the last step; null before the start. */
    public @Nullable Status status() {
        StepExecutor started = steps;
        return started == null ? null : started.status();
    }

    @Override
    public boolean isOverloaded() {
        StepExecutor started = steps;
        return started != null && started.isOverloaded();
    }

    /** The timeout in force and the recent elections. The loop must have been started. */
    public Elections elections() {
        return Objects.requireNonNull(steps).elections();
    }

    /** Whether this node has reported within this time to a peer that the peer needs a snapshot. */
    boolean hasReportedSnapshot(Duration within) {
        StepExecutor started = steps;
        return started != null && started.hasReportedSnapshot(within);
    }

    /** Whether the replica's thread was started and has ended, for any reason. */
    public boolean hasEnded() {
        StepExecutor started = steps;
        return started != null && started.hasEnded();
    }

    /** The number of inputs that the full queue has refused since the start. */
    public long refusedInputs() {
        return inputs.refusedCount();
    }

    /** The number of inputs that wait. */
    public int queuedInputs() {
        return inputs.size();
    }

    @Override
    public void close() {
        StepExecutor started = steps;
        if (started != null) {
            started.stop();
        }
        blocking.shutdown();
    }
}
