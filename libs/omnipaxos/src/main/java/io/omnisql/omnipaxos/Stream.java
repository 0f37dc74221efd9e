package io.omnisql.omnipaxos;

import io.omnisql.omnipaxos.Message.AcceptDecide;
import io.omnisql.omnipaxos.Message.AcceptSync;
import io.omnisql.omnipaxos.Message.Decide;
import io.omnisql.omnipaxos.Message.LogSync;
import io.omnisql.omnipaxos.Message.Sequence;
import java.util.List;

/**
 * The sequence of messages from a leader to one follower: the last message and the index that it reached.
 *
 * <p>Each (ballot, session, counter) always has the same content. An entry belongs to the stream as soon as a message with
 * it was created, so a message in a queue never has to change.
 */
final class Stream {
    private final Ballot ballot;
    private Sequence last = Sequence.NONE;
    private long sentIndex;
    private long sentDecidedIndex;
    private long syncEnd;
    private boolean isAnswered;

    Stream(Ballot ballot) {
        this.ballot = ballot;
    }

    Sequence last() {
        return last;
    }

    long sentIndex() {
        return sentIndex;
    }

    boolean isBehind(ReplicatedLog log) {
        return sentIndex < log.acceptedIndex() || sentDecidedIndex < log.decidedIndex();
    }

    /** Starts a session. */
    AcceptSync sync(long decidedIndex, LogSync sync) {
        last = new Sequence(last.session() + 1, 1);
        sentIndex = sync.end();
        syncEnd = sync.end();
        isAnswered = false;
        sentDecidedIndex = decidedIndex;
        return new AcceptSync(ballot, last, decidedIndex, sync);
    }

    /**
     * The follower has the log up to {@code index} on its disk. If this covers the AcceptSync, the follower has received the
     * session.
     */
    void acknowledged(long index) {
        isAnswered |= index >= syncEnd;
    }

    /** Whether the follower has acknowledged the current session. */
    boolean isAnswered() {
        return isAnswered;
    }

    AcceptDecide append(long decidedIndex, List<Entry> entries) {
        last = last.next();
        sentIndex += entries.size();
        sentDecidedIndex = decidedIndex;
        return new AcceptDecide(ballot, last, decidedIndex, entries);
    }

    Decide decide(long decidedIndex) {
        last = last.next();
        sentDecidedIndex = decidedIndex;
        return new Decide(ballot, last, decidedIndex);
    }
}
