package io.omnisql.omnipaxos;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Collects the content of the next {@link Output}. Messages never change after they are added. */
final class Outbox {
    private @Nullable Members members;
    private final List<Output.Outgoing> immediate = new ArrayList<>();
    private final List<Output.Outgoing> afterDurable = new ArrayList<>();
    private final List<Output.CatchUp> catchUps = new ArrayList<>();
    private final List<Output.SnapshotRequired> snapshotsRequired = new ArrayList<>();
    private final List<Output.ReadOutcome> reads = new ArrayList<>();
    private final List<Output.ProposalOutcome> proposals = new ArrayList<>();

    /** Switches to the members of another configuration. Messages that were added before do not change. */
    void serve(Members members) {
        this.members = members;
    }

    /** Sends a message that does not depend on this node's disk. */
    void send(NodeId to, Message message) {
        immediate.add(new Output.Outgoing(to, message));
    }

    /** Sends a message that does not depend on this node's disk. */
    void send(int member, Message message) {
        send(node(member), message);
    }

    /** Sends a message about promises or entries of this node after they are on disk. */
    void sendWhenDurable(int member, Message message) {
        afterDurable.add(new Output.Outgoing(node(member), message));
    }

    void sendToPeers(Message message) {
        Members all = members();
        for (int member = 0; member < all.count(); member++) {
            if (member != all.self()) {
                send(member, message);
            }
        }
    }

    void catchUp(int member, Ballot ballot, long from, long until) {
        catchUp(new Output.CatchUp(node(member), ballot, from, until, false));
    }

    void catchUp(Output.CatchUp catchUp) {
        Invariants.check(
                catchUp.from() < catchUp.until(), "catch-up from %d until %d", catchUp.from(), catchUp.until());
        catchUps.add(catchUp);
    }

    void requireSnapshot(int sender, long minimumIndex) {
        requireSnapshot(node(sender), minimumIndex);
    }

    void requireSnapshot(NodeId sender, long minimumIndex) {
        snapshotsRequired.add(new Output.SnapshotRequired(sender, minimumIndex));
    }

    private NodeId node(int member) {
        return members().node(member);
    }

    private Members members() {
        return Objects.requireNonNull(members, "no configuration has begun");
    }

    void report(Output.ReadOutcome outcome) {
        reads.add(outcome);
    }

    void report(Output.ProposalOutcome outcome) {
        proposals.add(outcome);
    }

    boolean waitsForDisk() {
        return !afterDurable.isEmpty();
    }

    boolean isEmpty() {
        return immediate.isEmpty()
                && afterDurable.isEmpty()
                && catchUps.isEmpty()
                && snapshotsRequired.isEmpty()
                && reads.isEmpty()
                && proposals.isEmpty();
    }

    Output take(long token, List<LogWrite> writes, long decidedFrom, List<Entry> decided) {
        Output output = new Output(
                token,
                writes,
                immediate,
                afterDurable,
                decidedFrom,
                decided,
                catchUps,
                snapshotsRequired,
                reads,
                proposals);
        immediate.clear();
        afterDurable.clear();
        catchUps.clear();
        snapshotsRequired.clear();
        reads.clear();
        proposals.clear();
        return output;
    }
}
