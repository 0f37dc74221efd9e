package io.omnisql.node.log.replica;

import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The inputs that wait for the next protocol step, bounded in number and in bytes. The protocol treats a refused input like a lost
 * message. The durable token must not be refused, so it is a separate field and takes no place in the queue. Thread-safe.
 */
final class InputQueue {
    private final ArrayBlockingQueue<ReplicaInput> inputs;
    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private final AtomicLong durableToken = new AtomicLong();

    InputQueue(int capacity, long bytesMax) {
        this.bytesMax = bytesMax;
        inputs = new ArrayBlockingQueue<>(capacity);
    }

    /**
     * Adds an input. Returns false, and counts the refusal, when the queue is full. The byte limit does not apply to an input of 0
     * bytes. The input that exceeds the limit is still accepted; otherwise an input larger than the limit could never enter.
     */
    boolean offer(ReplicaInput input) {
        long weight = input.bytes();
        long before = bytes.getAndAdd(weight);
        boolean fits = weight == 0 || before <= bytesMax;
        boolean isTaken = fits && inputs.offer(input);
        if (!isTaken) {
            bytes.addAndGet(-weight);
            refused.incrementAndGet();
        }
        return isTaken;
    }

    /** All batches up to {@code token} are durable. */
    void durable(long token) {
        durableToken.accumulateAndGet(token, Math::max);
    }

    long durableToken() {
        return durableToken.get();
    }

    long refusedCount() {
        return refused.get();
    }

    int size() {
        return inputs.size();
    }

    /** Whether an input waits, or a batch after {@code tokenSeen} is durable. */
    boolean hasMore(long tokenSeen) {
        return durableToken.get() != tokenSeen || !inputs.isEmpty();
    }

    /** Moves at most {@code most} inputs into the batch. */
    void drainTo(List<ReplicaInput> batch, int most) {
        int known = batch.size();
        inputs.drainTo(batch, most);
        long weight = 0;
        for (ReplicaInput input : batch.subList(known, batch.size())) {
            weight += input.bytes();
        }
        bytes.addAndGet(-weight);
    }
}
