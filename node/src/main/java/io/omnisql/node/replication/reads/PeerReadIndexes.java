package io.omnisql.node.replication.reads;

import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Output.ReadOutcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Read indexes for read replicas, which do not know the leader. This class contains both sides: the read replica sends a request to a
 * member, and the member asks its own core, as for a read of its own.
 *
 * <p>A read replica has one request under way at a time. The request serves all reads that arrived before it was sent; later reads share
 * the next one. It goes to the member that answered last and, after a failure, to the next member. Thread-safe.
 */
final class PeerReadIndexes {
    private static final Duration ATTEMPT_MAX = Duration.ofSeconds(2);
    private static final byte[] NO_BYTES = {};

    private final LongSupplier ids;
    private final LongPredicate core;
    private final Asked asked;
    private final int waitingMax;
    private final ConcurrentMap<Long, CompletableFuture<byte[]>> answers = new ConcurrentHashMap<>();
    private List<Long> waiting = new ArrayList<>(); // Guarded by this, like the next fields.
    private boolean isUnderWay;
    private int failures;

    /** How a read replica requests read indexes: from members that may change, with one outcome for each read. */
    record Asked(PeerCalls peers, Supplier<List<NodeId>> members, Consumer<ReadOutcome> outcomes) {}

    /** {@code core} requests a read index under an unused id, or returns false. The limit holds for each of the two sides. */
    PeerReadIndexes(LongSupplier ids, LongPredicate core, Asked asked, int waitingMax) {
        this.ids = ids;
        this.core = core;
        this.asked = asked;
        this.waitingMax = waitingMax;
    }

    // ---- at the read replica

    /** Requests a read index for a read. Returns false when too many reads wait. */
    boolean ask(long readId) {
        synchronized (this) {
            if (waiting.size() >= waitingMax) {
                return false;
            }
            waiting.add(readId);
        }
        askNext();
        return true;
    }

    private void askNext() {
        List<Long> reads;
        int next;
        synchronized (this) {
            if (isUnderWay || waiting.isEmpty()) {
                return;
            }
            isUnderWay = true;
            reads = waiting;
            waiting = new ArrayList<>();
            next = failures;
        }
        var _ = call(next).whenComplete((bytes, failure) -> answered(reads, failure == null ? index(bytes) : -1));
    }

    private CompletionStage<byte[]> call(int next) {
        try {
            List<NodeId> members = asked.members.get();
            if (members.isEmpty()) {
                return CompletableFuture.failedStage(new IOException("No member is known"));
            }
            NodeId member = members.get(Math.floorMod(next, members.size()));
            return asked.peers.call(member, PeerCalls.Kind.READ_INDEX, NO_BYTES, ATTEMPT_MAX);
        } catch (RuntimeException e) { // Treated as a failed request, so that later reads continue.
            return CompletableFuture.failedStage(e);
        }
    }

    /** A malformed answer counts as none. */
    private static long index(byte[] answer) {
        return answer.length == Long.BYTES ? ByteBuffer.wrap(answer).getLong() : -1;
    }

    private void answered(List<Long> reads, long readIndex) {
        synchronized (this) {
            isUnderWay = false;
            failures += readIndex < 0 ? 1 : 0;
        }
        for (long read : reads) {
            asked.outcomes.accept(
                    readIndex < 0 ? new ReadOutcome.Failed(read) : new ReadOutcome.Ready(read, readIndex));
        }
        askNext();
    }

    // ---- at the member

    /** Answers a read replica when the core confirms a read index. It is asked only now, because an older index could be stale. */
    CompletionStage<byte[]> answer() {
        if (answers.size() >= waitingMax) {
            return CompletableFuture.failedStage(new IOException("Too many read index requests wait here"));
        }
        long id = ids.getAsLong();
        var answer = new CompletableFuture<byte[]>();
        answers.put(id, answer);
        if (!core.test(id)) {
            boolean _ = ended(new ReadOutcome.Failed(id));
        }
        return answer.orTimeout(ATTEMPT_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((bytes, failure) -> answers.remove(id));
    }

    /** Handles an answer of the core. Returns false when it does not belong to a request of {@link #answer}. */
    boolean ended(ReadOutcome outcome) {
        CompletableFuture<byte[]> answer = answers.remove(outcome.readId());
        if (answer == null) {
            return false;
        }
        switch (outcome) {
            case ReadOutcome.Ready(long id, long readIndex) ->
                answer.complete(
                        ByteBuffer.allocate(Long.BYTES).putLong(readIndex).array());
            case ReadOutcome.Failed(long id) -> answer.completeExceptionally(new IOException("No leader answered"));
        }
        return true;
    }
}
