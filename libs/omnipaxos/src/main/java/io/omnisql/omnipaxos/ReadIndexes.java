package io.omnisql.omnipaxos;

import io.omnisql.omnipaxos.Output.ReadOutcome;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Iterator;

/**
 * The linearizable reads that a leader must confirm, in one round.
 *
 * <p>Only one confirmation is in progress at a time. It serves all reads that arrived before it was sent. Later reads share
 * the next confirmation, which starts when the current one ends. So the number of messages does not grow with the number of
 * reads.
 *
 * <p>A read sees every write that was decided before the read arrived at its member. Writes of earlier rounds lie below the
 * round start index. Writes of this round are decided by this leader only. A later round cannot have begun: after the read
 * arrived, so many members confirmed their promise that every prepare quorum contains one of them. The next configuration
 * cannot have begun either, because its stop sign would be decided. If an earlier round decided the stop sign, it lies below
 * the round start index; otherwise this leader decided it.
 *
 * <p>A follower's read request names the ballot that the follower promised, so the request is also its confirmation. With
 * three replicas, the follower and the leader are enough, and the leader asks no other replica.
 */
final class ReadIndexes {

    private record Read(int member, long readId, long period) {}

    private final Shared shared;
    private final Ballot ballot;
    private final int confirmationsNeeded;
    /** Reads for which the confirmations of their member and of the leader are enough. */
    private final ArrayDeque<Read> selfConfirmed = new ArrayDeque<>();

    private final ArrayDeque<Read> waiting = new ArrayDeque<>();
    private final ArrayDeque<Read> confirming = new ArrayDeque<>();
    private final boolean[] confirmed;
    private long confirmation;
    private long readIndex;

    ReadIndexes(Shared shared, Ballot ballot) {
        this.shared = shared;
        this.ballot = ballot;
        this.confirmed = new boolean[shared.members().count()];
        this.confirmationsNeeded = shared.quorum().confirm(confirmed.length);
    }

    void request(int member, long readId, long period) {
        Read read = new Read(member, readId, period);
        if (selfConfirmed.size() + waiting.size() >= shared.settings().proposalsInFlightMax()) {
            fail(read);
        } else if ((isOwn(read) ? 1 : 2) >= confirmationsNeeded) {
            selfConfirmed.addLast(read);
        } else {
            waiting.addLast(read);
        }
    }

    private boolean isOwn(Read read) {
        return read.member() == shared.members().self();
    }

    /**
     * Whether reads can be answered or confirmed now. This is never possible after the stop sign is decided: this leader may
     * have adopted the stop sign and be the last to decide it, long after the next configuration began on other nodes and
     * decided more. The waiting reads then fail.
     */
    boolean canStart(long roundStartIndex) {
        boolean hasReads = !selfConfirmed.isEmpty() || (confirming.isEmpty() && !waiting.isEmpty());
        return hasReads
                && shared.log().decidedIndex() >= roundStartIndex
                && !shared.log().isEndDecided();
    }

    /** Answers the reads that need no other member, and starts a confirmation for the others if none is in progress. */
    void start() {
        selfConfirmed.forEach(read -> answer(read, shared.log().decidedIndex()));
        selfConfirmed.clear();
        if (confirming.isEmpty() && !waiting.isEmpty()) {
            confirm();
        }
    }

    /** Determines the read index for all waiting reads, and only then asks the peers. */
    private void confirm() {
        confirming.addAll(waiting);
        waiting.clear();
        readIndex = shared.log().decidedIndex();
        confirmation++;
        Arrays.fill(confirmed, false);
        ask();
        confirmed(shared.members().self(), confirmation);
    }

    void confirmed(int member, long confirmation) {
        if (confirming.isEmpty() || confirmation != this.confirmation) {
            return;
        }
        confirmed[member] = true;
        int count = 0;
        for (boolean has : confirmed) {
            count += has ? 1 : 0;
        }
        answerConfirmed(count);
    }

    private void answerConfirmed(int confirmations) {
        Iterator<Read> reads = confirming.iterator();
        while (reads.hasNext()) {
            Read read = reads.next();
            int confirmedBy = confirmations + (confirmed[read.member()] ? 0 : 1); // The request is a confirmation.
            if (confirmedBy >= confirmationsNeeded) {
                answer(read, readIndex);
                reads.remove();
            }
        }
    }

    /** Repeats the current question to the peers, and fails reads that have waited too long. */
    void resend(long period) {
        expire(selfConfirmed, period);
        expire(confirming, period);
        expire(waiting, period);
        if (!confirming.isEmpty()) {
            ask();
        }
    }

    void failAll() {
        selfConfirmed.forEach(this::fail);
        confirming.forEach(this::fail);
        waiting.forEach(this::fail);
        selfConfirmed.clear();
        confirming.clear();
        waiting.clear();
    }

    private void ask() {
        shared.outbox().sendToPeers(new Message.ConfirmRound(ballot, confirmation));
    }

    private void expire(ArrayDeque<Read> reads, long period) {
        while (!reads.isEmpty() && period - reads.getFirst().period() >= Proposals.UNANSWERED_PERIODS_MAX) {
            fail(reads.removeFirst());
        }
    }

    private void fail(Read read) {
        answer(read, -1);
    }

    private void answer(Read read, long index) {
        if (!isOwn(read)) {
            shared.outbox().send(read.member(), new Message.ReadIndexReply(ballot, read.readId(), index));
        } else if (index < 0) {
            shared.outbox().report(new ReadOutcome.Failed(read.readId()));
        } else {
            shared.outbox().report(new ReadOutcome.Ready(read.readId(), index));
        }
    }
}
