package io.omnisql.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.ClusterMembership;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class NewMemberCheckTest {
    private static final UUID CLUSTER = new UUID(1, 1);
    private static final ClusterMembership CURRENT = Memberships.of(3, 6, 1, 2, 5);
    private static final ClusterMembership NEXT = Memberships.of(4, 8, 1, 2, 7);

    private final FakePeers nodes = new FakePeers();

    private String objection(ClusterMembership next) {
        var request = new DiscoveryMessage(CLUSTER, 1, Memberships.incarnation(1), null);
        return new NewMemberCheck(request, nodes).objection(CURRENT, next).orElse("none");
    }

    private void answers(UUID cluster, long memberId, UUID incarnation, DiscoveryMessage.Learning learning) {
        String address = Memberships.member(7).address();
        nodes.answers(new DiscoveryMessage.Answer(cluster, memberId, incarnation, address, null, CURRENT, learning));
    }

    @Test
    void caughtUpLearnerMayVote() {
        answers(CLUSTER, 7, Memberships.incarnation(7), new DiscoveryMessage.Learning(true, true, 3, 9));

        assertThat(objection(NEXT)).isEqualTo("none");
    }

    @Test
    void onlyNewMembersAreChecked() {
        assertThat(objection(Memberships.of(4, 6, 1, 2))).isEqualTo("none");
    }

    @Test
    void unreachableNodeMayNotVote() {
        assertThat(objection(NEXT))
                .isEqualTo("memberId 7 cannot get a vote: node-7.example:7000 does not answer (connection refused)");
    }

    @Test
    void laggingLearnerMayNotVote() {
        answers(CLUSTER, 7, Memberships.incarnation(7), new DiscoveryMessage.Learning(true, false, 125, 9));

        assertThat(objection(NEXT))
                .isEqualTo("memberId 7 cannot get a vote: it has not caught up, 125 entries are missing");
    }

    @Test
    void anotherNodeAtTheAddressMayNotVote() {
        answers(CLUSTER, 7, Memberships.incarnation(8), new DiscoveryMessage.Learning(true, true, 0, 9));
        assertThat(objection(NEXT)).contains("with incarnation " + Memberships.incarnation(8));

        answers(CLUSTER, 6, Memberships.incarnation(7), new DiscoveryMessage.Learning(true, true, 0, 9));
        assertThat(objection(NEXT)).contains("is memberId 6");
    }

    @Test
    void learnerOfAnotherClusterMayNotVote() {
        answers(new UUID(2, 2), 7, Memberships.incarnation(7), new DiscoveryMessage.Learning(true, true, 0, 9));
        assertThat(objection(NEXT)).contains("no learner of cluster " + CLUSTER);

        nodes.stopAnswering();
        answers(CLUSTER, 7, Memberships.incarnation(7), new DiscoveryMessage.Learning(false, true, 0, 9));
        assertThat(objection(NEXT)).contains("join first");
    }
}
