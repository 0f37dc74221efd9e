package io.omnisql.omnipaxos;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class OmniPaxosTest {

    @Test
    void threeReplicasElectALeaderAndDecideItsProposals() {
        ReplicaGroup group = ReplicaGroup.of(1, 2, 3);
        long leader = group.elect();

        ProposeResult result = group.propose(leader, 7, "a");
        group.deliverAll();

        assertThat(result).isEqualTo(new ProposeResult.Accepted());
        for (long node = 1; node <= 3; node++) {
            assertThat(group.node(node).decided).containsExactly(ReplicaGroup.entry("a"));
            assertThat(group.node(node).log()).containsExactly(ReplicaGroup.entry("a"));
        }
        Ballot ballot = group.node(leader).status().promise();
        assertThat(group.node(leader).proposals)
                .containsExactly(
                        new Output.ProposalOutcome.Placed(7, ballot, 0), new Output.ProposalOutcome.Decided(7, 0));
    }

    @Test
    void followerLearnsTheOutcomeOfItsForwardedProposal() {
        ReplicaGroup group = ReplicaGroup.of(1, 2, 3);
        long leader = group.elect();
        long follower = leader == 1 ? 2 : 1;

        group.propose(follower, 7, "a");
        group.deliverAll();

        Ballot ballot = group.node(leader).status().promise();
        assertThat(group.node(follower).proposals)
                .containsExactly(
                        new Output.ProposalOutcome.Placed(7, ballot, 0), new Output.ProposalOutcome.Decided(7, 0));
        assertThat(group.node(follower).decided).containsExactly(ReplicaGroup.entry("a"));
    }

    @Tag("reference-defect-17")
    @Test
    void singleReplicaElectsItselfAndDecidesDurableEntries() {
        ReplicaGroup group = ReplicaGroup.of(4);
        long leader = group.elect();
        group.node(leader).isDiskHeld = true;

        group.propose(leader, 1, "a");
        assertThat(group.node(leader).decided).isEmpty();
        group.node(leader).sync();
        group.node(leader).settle();

        assertThat(group.node(leader).decided).containsExactly(ReplicaGroup.entry("a"));
    }
}
