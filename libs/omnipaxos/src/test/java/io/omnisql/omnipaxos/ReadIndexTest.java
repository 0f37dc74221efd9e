package io.omnisql.omnipaxos;

import static io.omnisql.omnipaxos.ReplicaGroup.kind;
import static io.omnisql.omnipaxos.ReplicaGroup.sentBy;
import static io.omnisql.omnipaxos.ReplicaGroup.sentTo;
import static io.omnisql.omnipaxos.ReplicaGroup.touching;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.Message.AcceptDecide;
import io.omnisql.omnipaxos.Message.Accepted;
import io.omnisql.omnipaxos.Message.ConfirmRound;
import io.omnisql.omnipaxos.Message.Decide;
import io.omnisql.omnipaxos.Message.ReadIndexReply;
import io.omnisql.omnipaxos.Message.ReadIndexRequest;
import io.omnisql.omnipaxos.Output.ReadOutcome;
import org.junit.jupiter.api.Test;

class ReadIndexTest {
    private final ReplicaGroup group = ReplicaGroup.of(1, 2, 3);

    @Test
    void readAtTheLeaderNeedsConfirmationByAQuorum() {
        group.elect(3);
        group.propose(3, 1, "a");
        group.deliverAll();

        read(3, 7);
        boolean early = !group.node(3).reads.isEmpty();
        group.deliverAll();

        assertThat(early).isFalse();
        assertThat(group.node(3).reads).containsExactly(new ReadOutcome.Ready(7, 1));
    }

    @Test
    void readAtAFollowerGetsTheLeadersIndex() {
        group.elect(3);
        group.propose(3, 1, "a");
        group.deliverAll();

        read(1, 7);
        group.deliverAll();

        assertThat(group.node(1).reads).containsExactly(new ReadOutcome.Ready(7, 1));
    }

    /**
     * The request shows that the follower promised no higher ballot. In a group of three, the follower and the leader
     * are a quorum.
     */
    @Test
    void followerReadInAGroupOfThreeNeedsOnlyTheLeader() {
        group.elect(3);
        group.propose(3, 1, "a");
        group.deliverAll();

        read(1, 7);
        group.deliver(kind(ReadIndexRequest.class));
        long confirmations =
                group.wire().stream().filter(kind(ConfirmRound.class)).count();
        group.deliver(kind(ReadIndexReply.class));

        assertThat(confirmations).isZero();
        assertThat(group.node(1).reads).containsExactly(new ReadOutcome.Ready(7, 1));
    }

    @Test
    void followerReadInAGroupOfFiveNeedsAThirdNode() {
        ReplicaGroup five = ReplicaGroup.of(1, 2, 3, 4, 5);
        five.elect(5);

        five.node(1).core.requestReadIndex(7);
        five.node(1).settle();
        five.deliver(kind(ReadIndexRequest.class));
        boolean early = five.wire().stream().anyMatch(kind(ReadIndexReply.class));
        five.drop(sentTo(1).or(sentTo(3)).or(sentTo(4)));
        five.deliverAll();

        assertThat(early).isFalse();
        assertThat(five.node(1).reads).hasSize(1);
    }

    @Test
    void requestingFollowerCountsOnceForTheQuorum() {
        ReplicaGroup five = ReplicaGroup.of(1, 2, 3, 4, 5);
        five.elect(5);

        five.node(1).core.requestReadIndex(7);
        five.node(1).settle();
        five.deliver(kind(ReadIndexRequest.class));
        five.drop(sentTo(2).or(sentTo(3)).or(sentTo(4)));
        five.deliverAll();

        assertThat(five.node(1).reads).isEmpty();
    }

    /** The follower's read does not wait for the confirmation that the leader's own read needs. */
    @Test
    void followerReadDoesNotWaitForALeaderRead() {
        group.elect(3);

        read(3, 6);
        read(1, 7);
        group.deliver(kind(ReadIndexRequest.class).or(kind(ReadIndexReply.class)));

        assertThat(group.node(3).reads).isEmpty();
        assertThat(group.node(1).reads).containsExactly(new ReadOutcome.Ready(7, 0));
    }

    /** The follower knows the new leader, so that it must not ask the deposed one. */
    @Test
    void followerWithANewerPromiseDoesNotAskTheOldLeader() {
        group.elect(3);
        Ballot old = group.node(3).status().promise();
        group.node(1).core.tryBecomeLeader();
        group.node(1).settle();
        group.deliver(touching(3).negate());
        group.drop(touching(3));

        read(2, 7);

        assertThat(group.wire()).noneMatch(flight -> flight.to() == 3);
        assertThat(group.node(2).status().promise()).isGreaterThan(old);
    }

    @Test
    void waitingReadsShareOneConfirmation() {
        group.elect(3);

        for (int id = 0; id < 10; id++) {
            read(3, id);
        }
        long first = group.wire().stream().filter(kind(ConfirmRound.class)).count();
        group.deliverAll();
        long later = group.wire().stream().filter(kind(ConfirmRound.class)).count();

        assertThat(first)
                .isEqualTo(2); // One per peer for the first read. The other nine reads wait for the next confirmation.
        assertThat(later).isZero();
        assertThat(group.node(3).reads).hasSize(10);
    }

    @Test
    void deposedLeaderCannotConfirmReads() {
        group.elect(3);
        group.node(1).core.tryBecomeLeader();
        group.node(1).settle();
        group.deliver(touching(3).negate());
        group.drop(touching(3));

        read(3, 7);
        group.deliver(kind(ConfirmRound.class));
        group.deliver(sentTo(3));

        assertThat(group.node(3).reads).isEmpty();
        group.ticks(20);
        assertThat(group.node(3).reads).containsExactly(new ReadOutcome.Failed(7));
    }

    /** The decided index of a new leader may be lower than what its predecessor acknowledged. */
    @Test
    void readWaitsUntilTheAdoptedLogIsDecided() {
        group.elect(3);
        group.propose(3, 1, "a");
        group.deliver(kind(AcceptDecide.class).or(kind(Accepted.class)));
        group.drop(kind(Decide.class));
        group.node(1).core.tryBecomeLeader();
        group.node(1).settle();
        group.deliver(kind(Accepted.class).or(touching(3)).negate());
        group.drop(touching(3));

        read(1, 7);
        group.deliver(kind(Accepted.class).negate());
        boolean early = !group.node(1).reads.isEmpty();
        group.deliverAll();

        assertThat(early).isFalse();
        assertThat(group.node(1).reads).containsExactly(new ReadOutcome.Ready(7, 1));
    }

    @Test
    void readWithoutALeaderFailsImmediately() {
        read(1, 7);

        assertThat(group.node(1).reads).containsExactly(new ReadOutcome.Failed(7));
    }

    @Test
    void lostConfirmationsAreRequestedAgain() {
        group.elect(3);

        read(3, 7);
        group.drop(kind(ConfirmRound.class));
        group.ticks(10);

        assertThat(group.node(3).reads).containsExactly(new ReadOutcome.Ready(7, 0));
    }

    @Test
    void unansweredReadFailsAfterTwoResendPeriods() {
        group.elect(3);

        read(1, 7);
        group.drop(sentBy(1));
        group.ticks(20);

        assertThat(group.node(1).reads).containsExactly(new ReadOutcome.Failed(7));
    }

    @Test
    void lateAnswerToAFailedReadIsIgnored() {
        group.elect(3);
        read(1, 7);
        group.deliver(kind(ReadIndexReply.class).negate());

        group.node(1).core.reconnected(new NodeId(3));
        group.node(1).settle();
        group.deliverAll();

        assertThat(group.node(1).reads).containsExactly(new ReadOutcome.Failed(7));
    }

    @Test
    void followerRefusesAReadIndexRequest() {
        group.elect(3);
        Ballot ballot = group.node(3).status().promise();

        group.arrive(new ReplicaGroup.MessageInFlight(1, 2, new Message.ReadIndexRequest(ballot, 9)));

        assertThat(group.wire()).contains(new ReplicaGroup.MessageInFlight(2, 1, new ReadIndexReply(ballot, 9, -1)));
    }

    @Test
    void singleReplicaConfirmsReadsImmediately() {
        ReplicaGroup alone = ReplicaGroup.of(4);
        alone.elect();

        alone.node(4).core.requestReadIndex(1);
        alone.node(4).settle();

        assertThat(alone.node(4).reads).containsExactly(new ReadOutcome.Ready(1, 0));
    }

    private void read(long node, long readId) {
        group.node(node).core.requestReadIndex(readId);
        group.node(node).settle();
    }
}
