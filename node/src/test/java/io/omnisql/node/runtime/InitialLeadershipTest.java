package io.omnisql.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.runtime.InitialLeadership.Step;
import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import io.omnisql.omnipaxos.Status.Phase;
import io.omnisql.omnipaxos.Status.Role;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class InitialLeadershipTest {
    private static final Configuration FIVE = Configuration.ofMajorities(1, nodes(1, 2, 3, 4, 5));

    private static List<NodeId> nodes(long... ids) {
        return LongStream.of(ids).mapToObj(NodeId::new).toList();
    }

    /** Returns the status of node 1 in a group of five. */
    private static Status status(Role role, Phase phase, long leader, int connectedPeers) {
        List<Status.Peer> peers = LongStream.rangeClosed(2, 5)
                .mapToObj(peer -> new Status.Peer(new NodeId(peer), peer < 2 + connectedPeers, -1))
                .toList();
        Ballot ballot = new Ballot(1, 2, 0, leader);
        return new Status(
                new NodeId(1), FIVE, role, phase, ballot, ballot, new NodeId(leader), 0, 0, 0, 0, true, false, peers);
    }

    @Test
    void preferredNodeTakesOverLeadership() {
        assertThat(InitialLeadership.step(status(Role.FOLLOWER, Phase.ACCEPT, 2, 4)))
                .isEqualTo(Step.CLAIM);
    }

    @Test
    void waitsForAnActiveLeader() {
        assertThat(InitialLeadership.step(status(Role.FOLLOWER, Phase.PREPARE, 2, 4)))
                .isEqualTo(Step.WAIT);
        assertThat(InitialLeadership.step(status(Role.LEADER, Phase.PREPARE, 1, 4)))
                .isEqualTo(Step.WAIT);
    }

    /**
     * Regression: a former leader that was connected only to the hub took over leadership from it, but had no quorum.
     */
    @Test
    void nodeWithoutAQuorumDoesNotTakeOver() {
        assertThat(InitialLeadership.step(status(Role.FOLLOWER, Phase.ACCEPT, 2, 1)))
                .isEqualTo(Step.WAIT);
        assertThat(InitialLeadership.step(status(Role.FOLLOWER, Phase.ACCEPT, 2, 2)))
                .isEqualTo(Step.CLAIM);
    }

    @Test
    void leaderNeedNotTakeOver() {
        assertThat(InitialLeadership.step(status(Role.LEADER, Phase.ACCEPT, 1, 4)))
                .isEqualTo(Step.LEADING);
    }
}
