package io.omnisql.omnipaxos;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Records in the prepare phase which members promised this round, and with which log. */
final class Promises {

    /** What a leader knows of a member. */
    enum State {
        NOT_PROMISED,
        /** It promised; in the accept phase its log is not yet equal to the leader's. */
        PROMISED,
        /** The leader has sent it an AcceptSync and sends it every entry since. */
        SYNCED,
        /** It promised a higher ballot. It does not take part in this round any more, unless it requests a Prepare. */
        PROMISED_HIGHER
    }

    private final State[] states;
    private final Message.@Nullable Promise[] promises;
    private final boolean[] hasReplied;
    private boolean needsLogs = true;

    Promises(int members) {
        states = new State[members];
        promises = new Message.Promise[members];
        hasReplied = new boolean[members];
        Arrays.fill(states, State.NOT_PROMISED);
    }

    State of(int member) {
        return states[member];
    }

    boolean isSynced(int member) {
        return states[member] == State.SYNCED;
    }

    void promised(int member, Message.Promise promise) {
        states[member] = State.PROMISED;
        promises[member] = needsLogs ? promise : promise.withoutSync();
        hasReplied[member] = true;
    }

    /** Drops the log entries in the promises. The leader has adopted its log, and the entries may be large. */
    void forgetLogs() {
        needsLogs = false;
        for (int member = 0; member < promises.length; member++) {
            Message.Promise promise = promises[member];
            promises[member] = promise == null ? null : promise.withoutSync();
        }
    }

    /**
     * Whether the leader must send a member a Prepare (again): the member has not promised, or the leader waits for its next
     * promise and has received none since the last call. The second case also repairs the state of a member after an old,
     * duplicated promise.
     */
    boolean mustBeAsked(int member) {
        boolean isSilent = states[member] == State.PROMISED && !hasReplied[member];
        hasReplied[member] = false;
        return isSilent || states[member] == State.NOT_PROMISED;
    }

    void become(int member, State state) {
        states[member] = state;
    }

    int count() {
        int count = 0;
        for (State state : states) {
            count += state == State.PROMISED || state == State.SYNCED ? 1 : 0;
        }
        return count;
    }

    /**
     * The promise with the best log, by accepted round and then length. If {@code own} is equally good, it wins, because it
     * needs no sync.
     */
    Message.Promise best(Message.Promise own) {
        Message.Promise best = own;
        for (int member = 0; member < states.length; member++) {
            Message.Promise promise = promises[member];
            if (states[member] == State.PROMISED && promise != null && isBetter(promise, best)) {
                best = promise;
            }
        }
        return best;
    }

    /** The highest decided index in the promises. */
    long decidedIndexMax() {
        long highest = 0;
        for (int member = 0; member < states.length; member++) {
            Message.Promise promise = promises[member];
            if (states[member] == State.PROMISED && promise != null) {
                highest = Math.max(highest, promise.decidedIndex());
            }
        }
        return highest;
    }

    Message.Promise promiseOf(int member) {
        Message.Promise promise = promises[member];
        if (promise == null) {
            throw new InvariantViolation("member " + member + " has not promised");
        }
        return promise;
    }

    private static boolean isBetter(Message.Promise one, Message.Promise other) {
        int byRound = one.acceptedRound().compareTo(other.acceptedRound());
        return byRound > 0 || (byRound == 0 && one.acceptedIndex() > other.acceptedIndex());
    }
}
