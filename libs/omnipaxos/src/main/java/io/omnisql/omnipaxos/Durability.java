package io.omnisql.omnipaxos;

import java.util.ArrayDeque;

/**
 * Tracks how much of the log is on disk, and in which round it was accepted. Memory is ahead of the disk by the batches in
 * flight.
 */
final class Durability {

    private record Batch(long token, long acceptedIndex, Ballot acceptedRound) {
        Batch cutAt(long index) {
            return acceptedIndex <= index ? this : new Batch(token, index, acceptedRound);
        }
    }

    private final ArrayDeque<Batch> inFlight = new ArrayDeque<>();
    private long lastToken;
    private long durableIndex;
    private Ballot durableRound;

    Durability(long durableIndex, Ballot durableRound) {
        this.durableIndex = durableIndex;
        this.durableRound = durableRound;
    }

    /** Length of the log prefix that is equal on disk and in memory. */
    long durableIndex() {
        return durableIndex;
    }

    /** The accepted round on disk. */
    Ballot durableRound() {
        return durableRound;
    }

    /** Creates the token of the next batch. When that batch is durable, the disk holds the log up to {@code acceptedIndex}. */
    long nextBatch(long acceptedIndex, Ballot acceptedRound) {
        lastToken++;
        inFlight.addLast(new Batch(lastToken, acceptedIndex, acceptedRound));
        return lastToken;
    }

    /** The log changed from {@code index} on. The disk and the batches in flight hold outdated entries there. */
    void cutAt(long index) {
        durableIndex = Math.min(durableIndex, index);
        for (int i = inFlight.size(); i > 0; i--) {
            inFlight.addLast(inFlight.removeFirst().cutAt(index));
        }
    }

    /** The batch with this token and all earlier ones are durable. */
    void persisted(long token) {
        Invariants.check(token <= lastToken, "persisted batch %d of %d", token, lastToken);
        while (!inFlight.isEmpty() && inFlight.getFirst().token() <= token) {
            Batch batch = inFlight.removeFirst();
            durableIndex = batch.acceptedIndex();
            durableRound = batch.acceptedRound();
        }
    }
}
