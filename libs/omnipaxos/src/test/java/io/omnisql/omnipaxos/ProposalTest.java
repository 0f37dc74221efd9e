package io.omnisql.omnipaxos;

import static io.omnisql.omnipaxos.ReplicaGroup.entry;
import static io.omnisql.omnipaxos.ReplicaGroup.kind;
import static io.omnisql.omnipaxos.ReplicaGroup.touching;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.Message.ForwardOutcome;
import io.omnisql.omnipaxos.Message.ForwardedProposal;
import io.omnisql.omnipaxos.Message.Promise;
import io.omnisql.omnipaxos.Output.ProposalOutcome;
import io.omnisql.omnipaxos.Status.Phase;
import org.junit.jupiter.api.Test;

/** Every accepted proposal has exactly one outcome (R14 and F15, for proposals). */
class ProposalTest {
    private final ReplicaGroup group = ReplicaGroup.of(new Settings(0, 1, 10, 1L << 20, 100, 3, 1L << 20), 1, 2, 3);

    @Test
    void appendedEntryIsNeverForwardedAndCountsOnlyForItsBallot() {
        ReplicaGroup three = ReplicaGroup.of(1, 2, 3);
        three.elect(1);
        Ballot first = three.node(1).status().promise();
        Entry.Command entry = ReplicaGroup.entry("wal");

        assertThat(three.node(2).core.append(first, 1, entry)).isEqualTo(new ProposeResult.NoLeader());
        three.elect(2);
        three.elect(1);
        assertThat(three.node(1).core.append(first, 2, entry)).isEqualTo(new ProposeResult.NoLeader());
        assertThat(three.node(1).core.append(three.node(1).status().promise(), 3, entry))
                .isEqualTo(new ProposeResult.Accepted());
        three.node(1).settle();
        three.deliverAll();

        assertThat(three.node(1).status().decidedIndex()).isEqualTo(1);
    }

    @Test
    void proposalWithoutALeaderIsRefusedForGood() {
        ProposeResult result = group.propose(1, 1, "a");
        group.elect();
        group.ticks(20);

        assertThat(result).isEqualTo(new ProposeResult.NoLeader());
        assertThat(group.node(1).log()).isEmpty();
        assertThat(group.node(1).proposals).isEmpty();
    }

    @Test
    void proposalDuringThePreparePhaseIsPlacedOnceAfterIt() {
        group.elect(3);
        group.node(1).core.tryBecomeLeader();
        group.node(1).settle();

        ProposeResult result = group.propose(1, 1, "a");
        Phase phase = group.node(1).status().phase();
        group.ticks(20);

        assertThat(phase).isEqualTo(Phase.PREPARE);
        assertThat(result).isEqualTo(new ProposeResult.Accepted());
        assertThat(group.node(2).decided).containsExactly(entry("a"));
        Ballot ballot = group.node(1).status().promise();
        assertThat(group.node(1).proposals)
                .containsExactly(new ProposalOutcome.Placed(1, ballot, 0), new ProposalOutcome.Decided(1, 0));
    }

    @Test
    void bufferedProposalOfALosingCandidateIsSuperseded() {
        group.elect(3);
        group.node(1).core.tryBecomeLeader();
        group.node(1).settle();
        group.drop(touching(1));
        group.propose(1, 1, "a");
        group.node(2).core.tryBecomeLeader();
        group.node(2).settle();
        group.ticks(20);

        assertThat(group.node(1).proposals).containsExactly(new ProposalOutcome.Superseded(1));
        assertThat(group.node(1).log()).isEmpty();
    }

    @Test
    void lostForwardIsSupersededAfterTwoResendPeriods() {
        group.elect(3);

        group.propose(1, 1, "a");
        group.drop(kind(ForwardedProposal.class));
        group.ticks(20);

        assertThat(group.node(1).proposals).containsExactly(new ProposalOutcome.Superseded(1));
    }

    @Test
    void forwardIsSupersededWhenTheLinkBreaks() {
        group.elect(3);

        group.propose(1, 1, "a");
        group.node(1).core.reconnected(new NodeId(3));
        group.node(1).settle();
        group.deliverAll();

        assertThat(group.node(1).proposals).containsExactly(new ProposalOutcome.Superseded(1));
    }

    @Test
    void placedForwardIsSupersededByANewBallot() {
        group.elect(3);
        group.propose(1, 1, "a");
        group.deliver(kind(ForwardedProposal.class).or(kind(ForwardOutcome.class)));

        group.node(2).core.tryBecomeLeader();
        group.node(2).settle();
        group.deliver(kind(Message.Prepare.class));

        assertThat(group.node(1).proposals).last().isEqualTo(new ProposalOutcome.Superseded(1));
    }

    @Test
    void followerRefusesAForwardedProposal() {
        group.elect(3);
        Ballot ballot = group.node(3).status().promise();

        group.arrive(new ReplicaGroup.MessageInFlight(1, 2, new ForwardedProposal(ballot, 5, entry("a"))));

        assertThat(group.wire())
                .containsExactly(new ReplicaGroup.MessageInFlight(2, 1, new ForwardOutcome(ballot, 5, -1)));
    }

    @Test
    void refusedForwardIsSuperseded() {
        group.elect(3);
        Ballot ballot = group.node(3).status().promise();
        group.propose(1, 5, "a");
        group.drop(kind(ForwardedProposal.class));

        group.arrive(new ReplicaGroup.MessageInFlight(3, 1, new ForwardOutcome(ballot, 5, -1)));
        group.arrive(new ReplicaGroup.MessageInFlight(3, 1, new ForwardOutcome(ballot, 5, 0)));

        assertThat(group.node(1).proposals).containsExactly(new ProposalOutcome.Superseded(5));
    }

    @Test
    void proposalsInFlightAreBoundedAtLeaderAndFollower() {
        group.elect(3);

        for (int i = 0; i < 3; i++) {
            assertThat(group.propose(3, i, "l" + i)).isEqualTo(new ProposeResult.Accepted());
            assertThat(group.propose(1, i, "f" + i)).isEqualTo(new ProposeResult.Accepted());
        }

        assertThat(group.propose(3, 9, "more")).isEqualTo(new ProposeResult.Overloaded());
        assertThat(group.propose(1, 9, "more")).isEqualTo(new ProposeResult.Overloaded());
        group.deliverAll();
        assertThat(group.propose(3, 9, "more")).isEqualTo(new ProposeResult.Accepted());
        assertThat(group.propose(1, 9, "more")).isEqualTo(new ProposeResult.Accepted());
    }

    @Test
    void leaderWithoutAQuorumLimitsForwardedProposals() {
        group.elect(3);
        Ballot ballot = group.node(3).status().promise();

        for (int i = 0; i < 20; i++) {
            group.arrive(new ReplicaGroup.MessageInFlight(1, 3, new ForwardedProposal(ballot, i, entry("f" + i))));
        }

        assertThat(group.node(3).status().acceptedIndex()).isEqualTo(9);
        assertThat(group.wire()).contains(new ReplicaGroup.MessageInFlight(3, 1, new ForwardOutcome(ballot, 19, -1)));
    }

    @Test
    void forwardDuringThePreparePhaseIsPlacedAfterIt() {
        group.elect(3);
        group.node(1).core.tryBecomeLeader();
        group.node(1).settle();
        group.deliver(kind(Message.Prepare.class));
        group.propose(2, 1, "a");
        group.deliver(kind(Promise.class).negate());
        boolean isPreparing = group.node(1).status().phase() == Phase.PREPARE;

        group.deliverAll();

        assertThat(isPreparing).isTrue();
        assertThat(group.node(2).proposals).last().isEqualTo(new ProposalOutcome.Decided(1, 0));
    }
}
