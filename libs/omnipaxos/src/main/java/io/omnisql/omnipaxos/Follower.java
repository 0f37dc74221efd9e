package io.omnisql.omnipaxos;

import io.omnisql.omnipaxos.Message.Accepted;
import io.omnisql.omnipaxos.Message.LogSync;
import io.omnisql.omnipaxos.Message.NotAccepted;
import io.omnisql.omnipaxos.Message.Prepare;
import io.omnisql.omnipaxos.Message.PrepareRequest;
import io.omnisql.omnipaxos.Message.Promise;
import io.omnisql.omnipaxos.Message.Sequence;
import io.omnisql.omnipaxos.Status.Phase;
import org.jspecify.annotations.Nullable;

/** The follower part of Sequence Paxos: promises, takes over the leader's log and acknowledges the entries that are on disk. */
final class Follower {
    private final Shared shared;
    private Phase phase;
    private Sequence sequence = Sequence.NONE;
    private @Nullable Prepare answered;
    private boolean acknowledgementDue;
    private boolean cameNearer;

    Follower(Shared shared) {
        this.shared = shared;
        this.phase = acceptor().promise().isNone() ? Phase.NONE : Phase.RECOVER;
    }

    Phase phase() {
        return phase;
    }

    /** Discards the state of the earlier round: this node became the leader, or it starts again as a follower. */
    void reset() {
        phase = Phase.NONE;
        sequence = Sequence.NONE;
        answered = null;
        acknowledgementDue = false;
        cameNearer = false;
    }

    /**
     * Answers a Prepare whose ballot is promised. A promise may be repeated in any phase; after a message loss this is
     * necessary.
     */
    void onPrepare(Prepare prepare) {
        reset();
        phase = Phase.PREPARE;
        answered = prepare;
        answer(prepare);
    }

    void onAcceptSync(int from, Message.AcceptSync message) {
        if (!follows(from, message.ballot()) || !isExpected(message) || !fits(message)) {
            return; // In the prepare phase the resend timer repeats the promise. The leader answers it.
        }
        acceptor().install(message.sync());
        acceptor().enterRound();
        shared.decide(Math.min(message.decidedIndex(), log().acceptedIndex()));
        phase = Phase.ACCEPT;
        answered = null;
        sequence = message.sequence();
        acknowledgementDue = true;
    }

    void onAcceptDecide(int from, Message.AcceptDecide message) {
        if (!follows(from, message.ballot()) || phase != Phase.ACCEPT || !isNext(from, message.sequence())) {
            return;
        }
        for (Entry entry : message.entries()) {
            acceptor().append(entry);
        }
        acknowledgementDue = true;
        shared.decide(Math.min(message.decidedIndex(), log().acceptedIndex()));
    }

    void onDecide(int from, Message.Decide message) {
        if (follows(from, message.ballot()) && phase == Phase.ACCEPT && isNext(from, message.sequence())) {
            shared.decide(Math.min(message.decidedIndex(), log().acceptedIndex()));
        }
    }

    /**
     * Detects that the last messages of the leader were lost. A probe never changes {@code sequence}, because each sequence
     * number belongs to one message with content and a probe has none.
     */
    void onProbe(int from, Message.Probe probe) {
        if (!follows(from, probe.ballot()) || phase != Phase.ACCEPT) {
            return;
        }
        int order = probe.lastSequence().compareTo(sequence);
        if (order == 0) {
            shared.decide(Math.min(probe.decidedIndex(), log().acceptedIndex()));
            acknowledgementDue = true;
        } else if (order > 0) {
            recover(from);
        }
    }

    void onDecidedEntries(Message.DecidedEntries entries) {
        Prepare prepare = answered;
        boolean isExpected =
                phase == Phase.PREPARE && entries.ballot().equals(acceptor().promise());
        if (!isExpected || prepare == null) {
            return;
        }
        if (acceptor().installDecided(entries.from(), entries.entries(), entries.ballot())) {
            cameNearer = true;
            shared.proposals().settle(log().decidedIndex());
            answer(prepare); // The leader then sends more decided entries or an AcceptSync.
        }
    }

    /** A snapshot was installed, and the log continues after it. The leader has to start a new session with this node. */
    void onSnapshotInstalled() {
        Prepare prepare = answered;
        if (phase == Phase.PREPARE && prepare != null) {
            answer(prepare);
        } else if (phase == Phase.ACCEPT) {
            recover(leader());
        }
    }

    /** Behaves as after a crash: follows no leader until a Prepare arrives. */
    void restartRecovery() {
        reset();
        phase = Phase.RECOVER;
    }

    /** Messages to or from the leader may be lost, so this node asks the leader for a new Prepare. */
    void recover(int leader) {
        reset();
        phase = Phase.RECOVER;
        shared.outbox().send(leader, new PrepareRequest(acceptor().promise()));
    }

    /**
     * Repeats the last request if it may be lost. During a catch-up that makes progress it sends nothing, because each
     * repetition would make the leader's host read the same entries again.
     */
    void resend() {
        Prepare prepare = answered;
        if (cameNearer) {
            cameNearer = false;
        } else if (phase == Phase.PREPARE && prepare != null) {
            answer(prepare);
        } else if (phase == Phase.RECOVER) {
            shared.outbox().sendToPeers(new PrepareRequest(acceptor().promise()));
        }
    }

    boolean hasUnsent() {
        return acknowledgementDue;
    }

    /** Sends one acknowledgement for all entries since the last output, after they are on disk. */
    void flush() {
        if (acknowledgementDue) {
            acknowledgementDue = false;
            Accepted accepted = new Accepted(acceptor().acceptedRound(), log().acceptedIndex());
            shared.outbox().sendWhenDurable(leader(), accepted);
        }
    }

    /**
     * Sends a promise with the entries that the leader's log lacks. If these are no longer in memory, sends decided entries
     * first.
     */
    private void answer(Prepare prepare) {
        LogSync sync = null;
        if (isBetterThan(prepare)) {
            boolean sameRound = acceptor().acceptedRound().equals(prepare.acceptedRound());
            long from = sameRound ? prepare.acceptedIndex() : prepare.decidedIndex();
            if (from < log().retainedFrom()) {
                shared.catchUp(leader(), prepare.ballot(), prepare.decidedIndex());
                return;
            }
            // A log that is shorter than the leader's decided index cannot be the best of any quorum.
            sync = from <= log().acceptedIndex() ? new LogSync(from, log().entries(from, log().acceptedIndex())) : null;
        }
        Promise promise = new Promise(
                prepare.ballot(), acceptor().acceptedRound(), log().acceptedIndex(), log().decidedIndex(), sync);
        shared.outbox().sendWhenDurable(leader(), promise);
    }

    private boolean isBetterThan(Prepare prepare) {
        if (acceptor().acceptedRound().equals(prepare.ballot())) {
            return false; // Already synchronised in this round: this log is a copy of the leader's.
        }
        int byRound = acceptor().acceptedRound().compareTo(prepare.acceptedRound());
        return byRound > 0 || (byRound == 0 && log().acceptedIndex() > prepare.acceptedIndex());
    }

    /**
     * Whether this node accepts the AcceptSync. In the accept phase it accepts a newer session too: the leader opened the
     * session because it received a promise twice, and it sends the following entries only there. If this node refused,
     * every repeated promise would cause another recovery, forever if the round trip takes longer than the resend timer.
     */
    private boolean isExpected(Message.AcceptSync message) {
        return phase == Phase.PREPARE
                || (phase == Phase.ACCEPT && message.sequence().compareTo(sequence) > 0);
    }

    /** Rejects a delayed or repeated AcceptSync of an older session. */
    private boolean fits(Message.AcceptSync message) {
        LogSync sync = message.sync();
        boolean hasHole = sync.syncIndex() > log().acceptedIndex();
        boolean shrinksDecided = sync.end() < log().decidedIndex();
        boolean shrinksAcknowledged =
                acceptor().acceptedRound().equals(message.ballot()) && sync.end() < log().acceptedIndex();
        return !hasHole && !shrinksDecided && !shrinksAcknowledged;
    }

    /**
     * Whether the sender's ballot is the promised one. If not, one of the two nodes has missed a message, and this node
     * sends the other its promise.
     */
    private boolean follows(int from, Ballot ballot) {
        Ballot promise = acceptor().promise();
        int order = ballot.compareTo(promise);
        if (order < 0) {
            shared.outbox().send(from, new NotAccepted(promise));
        } else if (order > 0) {
            shared.outbox().send(from, new PrepareRequest(promise));
        }
        return order == 0;
    }

    private boolean isNext(int from, Sequence arrived) {
        if (arrived.equals(sequence.next())) {
            sequence = arrived;
            return true;
        }
        if (arrived.compareTo(sequence) > 0) {
            recover(from); // An earlier message was lost.
        }
        return false;
    }

    private int leader() {
        return shared.members().leaderOf(acceptor().promise());
    }

    private Acceptor acceptor() {
        return shared.acceptor();
    }

    private ReplicatedLog log() {
        return shared.log();
    }
}
