package io.omnisql.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.ClusterMembership;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SurvivorCheckTest {
    private static final UUID CLUSTER = new UUID(1, 1);
    private static final ClusterMembership FIVE = Memberships.of(3, 6, 1, 2, 3, 4, 5);

    private final FakePeers nodes = new FakePeers();

    /** Returns the reason why member 1 with 100 entries must not form a new cluster. */
    private String objection() {
        var request = new DiscoveryMessage(CLUSTER, 1, Memberships.incarnation(1), null);
        return new SurvivorCheck(request, nodes)
                .objection(FIVE, 100)
                .map(reply -> reply instanceof Reply.Refused refused ? refused.code() : "no refusal")
                .orElse("none");
    }

    private void answers(long memberId, UUID cluster, UUID incarnation, long acceptedIndex) {
        String address = Memberships.member(memberId).address();
        var learning = new DiscoveryMessage.Learning(false, true, 0, acceptedIndex);
        nodes.answers(new DiscoveryMessage.Answer(cluster, memberId, incarnation, address, null, FIVE, learning));
    }

    private void answers(long memberId, long acceptedIndex) {
        answers(memberId, CLUSTER, Memberships.incarnation(memberId), acceptedIndex);
    }

    @Test
    void onlyReachableMemberMayRecover() {
        assertThat(objection()).isEqualTo("none");
    }

    @Test
    void noRecoveryWhileAQuorumAnswers() {
        answers(2, 50);
        assertThat(objection()).isEqualTo("none");

        answers(3, 50);
        assertThat(objection()).isEqualTo("quorum_answers");
    }

    @Test
    void noRecoveryWhileAnotherMemberHasMoreEntries() {
        answers(4, 101);

        assertThat(objection()).isEqualTo("another_holds_more");
    }

    @Test
    void emptiedDisksAndOtherClustersDoNotCount() {
        answers(2, CLUSTER, new UUID(9, 9), 500);
        answers(3, new UUID(2, 2), Memberships.incarnation(3), 500);
        answers(4, CLUSTER, new UUID(9, 8), 500);

        assertThat(objection()).isEqualTo("none");
    }
}
