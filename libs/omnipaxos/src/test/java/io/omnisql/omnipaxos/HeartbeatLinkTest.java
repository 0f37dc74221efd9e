package io.omnisql.omnipaxos;

import static io.omnisql.omnipaxos.ReplicaGroup.touching;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Elections when the host reports links that open and break. By default one tick is one election timeout. */
class HeartbeatLinkTest {
    private ReplicaGroup group = ReplicaGroup.of(1, 2, 3);

    @Test
    void newClusterElectsOneLeaderOnce() {
        group.drop(_ -> true); // The first heartbeats are sent before there are links.
        for (long node = 1; node <= 3; node++) {
            for (long peer = 1; peer <= 3; peer++) {
                report(node, peer, true);
            }
        }
        group.deliverAll();

        timeOut(2);
        assertThat(group.node(2).status().isLeading()).isFalse();
        timeOut(3, 1, 1, 2, 3, 1, 2, 3);

        assertThat(group.node(1).status().promise()).isEqualTo(new Ballot(1, 1, 0, 3));
    }

    @Test
    void deferrableTicksEndBeforeEachTimeoutAndWithinHalfARound() {
        OmniPaxos core = ReplicaGroup.of(new Settings(0, 10, 7, 1L << 20, 100, 1_000, 64L << 20), 1, 2, 3)
                .node(1)
                .core;
        List<Integer> deferrable = new ArrayList<>();

        for (int tick = 0; tick < 10; tick++) {
            deferrable.add(core.deferrableTicks());
            core.tick();
        }

        assertThat(deferrable).containsExactly(4, 4, 4, 3, 2, 1, 0, 2, 1, 0);
    }

    @Test
    void firstTimeoutAfterTheEndOfTheLeaderElectsItsOnlySuccessor() {
        settledBallotOf(3);
        group.node(3).crash();
        report(1, 3, false);
        report(2, 3, false);
        group.deliverAll();

        timeOut(1);
        assertThat(group.node(1).status().isLeading()).isTrue();
        Ballot successor = group.node(1).status().promise();
        timeOut(2, 1, 2, 1, 2);

        assertThat(group.node(2).status().promise()).isEqualTo(successor);
    }

    @Test
    void successorOfAnEndedLeaderWaitsAtMostHalfATimeout() {
        group = ReplicaGroup.of(new Settings(0, 10, 10, 1L << 20, 100, 1_000, 64L << 20), 1, 2, 3);
        group.elect(3);
        group.ticks(30);
        group.node(3).crash();
        report(1, 3, false);
        report(2, 3, false);
        group.deliverAll();

        timeOut(1, 1, 1, 1);
        assertThat(group.node(1).status().isLeading()).isFalse();
        timeOut(1);
        assertThat(group.node(1).status().isLeading()).isTrue();
    }

    @Test
    void nodeThatIsNoCandidateStandsOnlyIfNoOtherDoes() {
        settledBallotOf(3);
        group.node(1).core.setCandidate(false);
        group.node(2).core.setCandidate(false);
        group.node(3).crash();
        report(1, 3, false);
        report(2, 3, false);
        group.deliverAll();

        timeOut(1, 2, 1, 2, 1, 2, 1, 2);
        assertThat(group.node(1).status().isLeading()).isFalse();
        assertThat(group.node(2).status().isLeading()).isFalse();

        timeOut(1);
        assertThat(group.node(1).status().isLeading()).isTrue();
    }

    @Test
    void oneBrokenLinkKeepsTheLeader() {
        Ballot before = settledBallotOf(3);

        report(1, 3, false);
        report(3, 1, false);
        for (int i = 0; i < 12; i++) {
            group.deliver(touching(2));
            group.node(i % 3 + 1).core.tick();
            group.node(i % 3 + 1).settle();
        }

        assertThat(group.node(1).status().promise()).isEqualTo(before);
    }

    @Test
    void linksThatReturnBeforeTheTimeoutKeepTheLeader() {
        Ballot before = settledBallotOf(3);

        for (boolean isUp : new boolean[] {false, true}) {
            report(1, 3, isUp);
            report(2, 3, isUp);
            group.deliverAll();
        }
        timeOut(1, 2, 3, 1, 2, 3);

        assertThat(group.node(1).status().promise()).isEqualTo(before);
    }

    private Ballot settledBallotOf(long leader) {
        group.elect(leader);
        group.ticks(3);
        return group.node(leader).status().promise();
    }

    private void report(long node, long peer, boolean isUp) {
        group.node(node).core.heartbeatLinkChanged(new NodeId(peer), isUp);
        group.node(node).settle();
    }

    private void timeOut(long... nodes) {
        for (long node : nodes) {
            group.node(node).core.tick();
            group.node(node).settle();
            group.deliverAll();
        }
    }
}
