package io.omnisql.omnipaxos;

import static io.omnisql.omnipaxos.ReplicaGroup.entry;
import static io.omnisql.omnipaxos.ReplicaGroup.kind;
import static io.omnisql.omnipaxos.ReplicaGroup.sentBy;
import static io.omnisql.omnipaxos.ReplicaGroup.sentTo;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.Message.AcceptDecide;
import io.omnisql.omnipaxos.Message.AcceptSync;
import io.omnisql.omnipaxos.Message.Accepted;
import io.omnisql.omnipaxos.Message.Decide;
import io.omnisql.omnipaxos.Message.LogSync;
import io.omnisql.omnipaxos.Message.PrepareRequest;
import io.omnisql.omnipaxos.Message.Probe;
import io.omnisql.omnipaxos.Message.Promise;
import io.omnisql.omnipaxos.Message.Sequence;
import io.omnisql.omnipaxos.Status.Phase;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Lost, repeated and delayed messages between a leader and a follower (R1, R2, R8, R9). */
class StreamRepairTest {
    private static final long LEADER = 3;
    private static final long FOLLOWER = 1;
    private static final long OTHER = 2;
    private static final int TWO_RESEND_PERIODS = 20;

    private final ReplicaGroup group = ReplicaGroup.of(1, 2, 3);

    /** R1: entries are never added to a message that was created before an AcceptSync. */
    @Test
    void entryIsSentOnlyInTheSessionOfItsSlot() {
        group.elect(LEADER);
        Ballot ballot = group.node(LEADER).status().promise();
        Promise repeated = new Promise(ballot, Ballot.none(1), 0, 0, null);
        OmniPaxos leader = group.node(LEADER).core;

        leader.propose(1, entry("a"));
        leader.receive(new NodeId(FOLLOWER), repeated);
        leader.propose(2, entry("b"));
        List<Message> sent = leader.takeOutput().immediate().stream()
                .filter(outgoing -> outgoing.to().value() == FOLLOWER)
                .map(Output.Outgoing::message)
                .toList();

        assertThat(sent)
                .containsExactly(
                        new AcceptSync(ballot, new Sequence(2, 1), 0, new LogSync(0, List.of(entry("a")))),
                        new AcceptDecide(ballot, new Sequence(2, 2), 0, List.of(entry("b"))));
    }

    /** R1: the AcceptSync is lost, the next entry is in flight, and the promise is repeated. */
    @Test
    void followerWithoutASyncIgnoresItsSession() {
        group.elect(LEADER);
        group.node(FOLLOWER).core.reconnected(new NodeId(LEADER));
        group.node(FOLLOWER).settle();
        group.deliver(kind(AcceptSync.class).negate());
        group.drop(kind(AcceptSync.class));
        group.propose(LEADER, 1, "a");
        for (int i = 0; i < 10; i++) {
            group.tick();
        }
        group.deliver(kind(Promise.class));
        group.propose(LEADER, 2, "b");
        group.deliverAll();

        assertThat(group.node(FOLLOWER).decided).containsExactly(entry("a"), entry("b"));
    }

    /** R2: an AcceptSync of an older session of the same ballot would remove acknowledged entries. */
    @Test
    void duplicateOfAnOlderSyncDoesNotTruncateTheLog() {
        group.elect(LEADER);
        proposeMany(0, 7);
        group.node(FOLLOWER).core.reconnected(new NodeId(LEADER));
        group.node(FOLLOWER).settle();
        group.deliver(kind(AcceptSync.class).negate());
        ReplicaGroup.MessageInFlight duplicate = group.wire().getFirst();
        group.deliverAll();
        proposeMany(7, 12);
        proposeWithLostEntryTo(FOLLOWER);
        group.deliver(kind(PrepareRequest.class));
        group.deliver(kind(Message.Prepare.class));
        Status before = group.node(FOLLOWER).status();

        group.arrive(duplicate);

        assertThat(before.phase()).isEqualTo(Phase.PREPARE);
        assertThat(group.node(FOLLOWER).status()).isEqualTo(before);
        assertThat(before.acceptedIndex()).isEqualTo(12);
        group.deliverAll();
        assertThat(group.node(FOLLOWER).decided).isEqualTo(group.node(LEADER).decided);
        assertThat(group.node(FOLLOWER).status().phase()).isEqualTo(Phase.ACCEPT);
    }

    /** A duplicate promise starts a second session. The follower continues with it without another recovery. */
    @Test
    void repeatedPromiseCausesOnlyAnotherSync() {
        group.elect(LEADER);
        proposeMany(0, 3);
        Ballot ballot = group.node(LEADER).status().promise();
        group.arrive(
                new ReplicaGroup.MessageInFlight(FOLLOWER, LEADER, new Promise(ballot, Ballot.none(1), 0, 0, null)));

        group.deliver(sentTo(FOLLOWER));
        group.propose(LEADER, 9, "after");

        assertThat(group.node(FOLLOWER).status().phase()).isEqualTo(Phase.ACCEPT);
        assertThat(group.wire()).noneMatch(flight -> flight.message() instanceof PrepareRequest);
        group.deliverAll();
        assertThat(group.node(FOLLOWER).decided).hasSize(4).isEqualTo(group.node(LEADER).decided);
    }

    /** R2: a sync that starts after the end of the log is refused, and the promise is repeated. */
    @Test
    void syncBeyondTheEndOfTheLogIsRefused() {
        group.elect(LEADER);
        group.node(FOLLOWER).core.reconnected(new NodeId(LEADER));
        group.node(FOLLOWER).settle();
        group.deliver(kind(PrepareRequest.class).or(kind(Message.Prepare.class)));
        group.drop(kind(Promise.class));
        Ballot ballot = group.node(LEADER).status().promise();
        LogSync beyond = new LogSync(12, List.of(entry("z")));

        group.arrive(new ReplicaGroup.MessageInFlight(
                LEADER, FOLLOWER, new AcceptSync(ballot, new Sequence(9, 1), 12, beyond)));

        assertThat(group.node(FOLLOWER).status().acceptedIndex()).isZero();
        group.ticks(10);
        assertThat(group.node(FOLLOWER).status().phase()).isEqualTo(Phase.ACCEPT);
    }

    /** R8: after a repeated PrepareRequest the leader prepares a follower that is already in the accept phase. */
    @Test
    void followerPromisesAgainInTheAcceptPhase() {
        group.elect(LEADER);
        PrepareRequest late = new PrepareRequest(group.node(LEADER).status().promise());

        group.arrive(new ReplicaGroup.MessageInFlight(FOLLOWER, LEADER, late));
        group.ticks(10);
        group.propose(LEADER, 1, "a");
        group.deliverAll();

        assertThat(group.node(FOLLOWER).decided).containsExactly(entry("a"));
    }

    /** R9. */
    @Test
    void lostLastEntryIsResentWithoutFurtherProposals() {
        group.elect(LEADER);

        group.propose(LEADER, 1, "a");
        group.drop(kind(AcceptDecide.class).and(sentTo(FOLLOWER)));
        group.deliver(kind(AcceptDecide.class).or(kind(Accepted.class)));
        group.drop(kind(Decide.class).and(sentTo(FOLLOWER)));
        group.ticks(TWO_RESEND_PERIODS);

        assertThat(group.node(FOLLOWER).decided).containsExactly(entry("a"));
    }

    /** R9. */
    @Test
    void lostLastDecisionIsResentWithoutFurtherProposals() {
        group.elect(LEADER);

        group.propose(LEADER, 1, "a");
        group.deliver(kind(AcceptDecide.class).or(kind(Accepted.class)));
        group.drop(kind(Decide.class));
        group.ticks(TWO_RESEND_PERIODS);

        assertThat(group.node(FOLLOWER).decided).containsExactly(entry("a"));
        assertThat(group.node(OTHER).decided).containsExactly(entry("a"));
    }

    /** R9. */
    @Test
    void lostAcknowledgementsAreResentWithoutFurtherProposals() {
        group.elect(LEADER);

        group.propose(LEADER, 1, "a");
        group.deliver(kind(AcceptDecide.class));
        group.drop(kind(Accepted.class));
        group.ticks(TWO_RESEND_PERIODS);

        assertThat(group.node(LEADER).decided).containsExactly(entry("a"));
        assertThat(group.node(FOLLOWER).decided).containsExactly(entry("a"));
    }

    /** R9: a follower that adopted the sequence number of a probe would skip the missing entry. */
    @Test
    void probeOfAMissingMessageMakesTheFollowerRecover() {
        group.elect(LEADER);
        Ballot ballot = group.node(LEADER).status().promise();

        group.arrive(new ReplicaGroup.MessageInFlight(LEADER, FOLLOWER, new Probe(ballot, new Sequence(1, 2), 0)));
        boolean recovers = group.node(FOLLOWER).status().phase() == Phase.RECOVER;
        AcceptDecide third = new AcceptDecide(ballot, new Sequence(1, 3), 0, List.of(entry("third")));
        group.arrive(new ReplicaGroup.MessageInFlight(LEADER, FOLLOWER, third));

        assertThat(recovers).isTrue();
        assertThat(group.node(FOLLOWER).status().acceptedIndex()).isZero();
    }

    @Test
    void probeOfAReceivedMessageChangesNothing() {
        group.elect(LEADER);
        Ballot ballot = group.node(LEADER).status().promise();

        group.arrive(new ReplicaGroup.MessageInFlight(LEADER, FOLLOWER, new Probe(ballot, new Sequence(1, 1), 0)));
        group.propose(LEADER, 1, "a");
        group.deliver(kind(AcceptDecide.class).and(sentTo(FOLLOWER)));

        assertThat(group.node(FOLLOWER).status().phase()).isEqualTo(Phase.ACCEPT);
        assertThat(group.node(FOLLOWER).status().acceptedIndex()).isEqualTo(1);
    }

    /** After an old duplicate of a promise, the leader assumes that the follower waits for a sync. */
    @Test
    void duplicateOfAPromiseDoesNotBlockTheFollower() {
        group.elect(LEADER);
        Ballot ballot = group.node(LEADER).status().promise();
        group.propose(LEADER, 1, "a");
        group.deliverAll();

        group.arrive(
                new ReplicaGroup.MessageInFlight(FOLLOWER, LEADER, new Promise(ballot, Ballot.none(1), 0, 0, null)));
        group.propose(LEADER, 2, "b");
        group.ticks(TWO_RESEND_PERIODS);

        assertThat(group.node(FOLLOWER).decided).containsExactly(entry("a"), entry("b"));
    }

    @Test
    void proposalsBetweenTwoOutputsShareOneMessage() {
        group.elect(LEADER);

        for (int i = 0; i < 50; i++) {
            group.node(LEADER).core.propose(i, entry("e" + i));
        }
        group.node(LEADER).settle();

        assertThat(group.wire())
                .filteredOn(kind(AcceptDecide.class).and(sentBy(LEADER)))
                .hasSize(2);
    }

    @Test
    void largeBatchesAreSplitIntoMessagesOfAboutAMebibyte() {
        group.elect(LEADER);

        for (int i = 0; i < 5; i++) {
            group.node(LEADER).core.propose(i, new Entry.Command(new byte[400_000]));
        }
        group.node(LEADER).settle();

        assertThat(group.wire())
                .filteredOn(kind(AcceptDecide.class).and(sentTo(FOLLOWER)))
                .extracting(
                        flight -> ((AcceptDecide) flight.message()).entries().size())
                .containsExactly(2, 2, 1);
        group.deliverAll();
        assertThat(group.node(FOLLOWER).decided).hasSize(5);
    }

    private void proposeMany(int from, int until) {
        for (int i = from; i < until; i++) {
            group.propose(LEADER, i, "x" + i);
        }
        group.deliverAll();
    }

    private void proposeWithLostEntryTo(long node) {
        group.propose(LEADER, 101, "lost");
        group.drop(kind(AcceptDecide.class).and(sentTo(node)));
        group.propose(LEADER, 102, "next");
        group.deliver(kind(AcceptDecide.class));
    }
}
