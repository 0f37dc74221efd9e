package io.omnisql.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import io.omnisql.node.cluster.membership.NodeIdentity.Belonging;
import io.omnisql.omnipaxos.NodeId;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReaderWatchTest {
    private static final UUID CLUSTER = new UUID(1, 1);
    private static final UUID OTHER = new UUID(2, 2);
    private static final ClusterMembership CURRENT = Memberships.of(3, 6, 1, 2, 5);
    private static final ClusterMembership LATER = Memberships.of(9, 9, 6, 7, 8);

    private final FakePeers nodes = new FakePeers();
    private boolean hasRecentReport;
    private final ReaderWatch watch = new ReaderWatch(
            new Belonging(
                    CLUSTER, new NodeId(ReaderId.FIRST), UUID.randomUUID(), new NodeIdentity.Beginning(false, CURRENT)),
            () -> CURRENT,
            List.of(Memberships.member(6).address(), Memberships.member(1).address()),
            () -> hasRecentReport,
            nodes);

    private void answers(long memberId, UUID cluster, ClusterMembership configuration) {
        Member member = Memberships.member(memberId);
        nodes.answers(new DiscoveryMessage.Answer(
                cluster, memberId, member.incarnation(), member.address(), null, configuration, null));
    }

    private boolean isLostAfter(int checks) {
        boolean isLost = false;
        for (int check = 0; check < checks; check++) {
            isLost = watch.check();
        }
        return isLost;
    }

    @Test
    void unreachableMembersAreNotALostCluster() {
        assertThat(isLostAfter(10 * ReaderWatch.CHECKS_NEEDED)).isFalse();
    }

    @Test
    void replacedClusterIsDetectedAfterSomeChecks() {
        answers(1, OTHER, Memberships.of(1003, 6, 1));

        assertThat(isLostAfter(ReaderWatch.CHECKS_NEEDED - 1)).isFalse();
        assertThat(watch.check()).isTrue();
    }

    @Test
    void clusterOfUnknownLaterMembersCountsAsLost() {
        answers(6, CLUSTER, LATER);

        assertThat(isLostAfter(ReaderWatch.CHECKS_NEEDED)).isTrue();
    }

    @Test
    void notLostWhileAKnownMemberAnswers() {
        answers(6, CLUSTER, LATER);
        answers(1, OTHER, Memberships.of(1003, 6, 1));
        answers(5, CLUSTER, CURRENT);

        assertThat(isLostAfter(10 * ReaderWatch.CHECKS_NEEDED)).isFalse();
    }

    @Test
    void removedMemberDoesNotCount() {
        answers(6, CLUSTER, LATER);
        answers(5, CLUSTER, LATER);

        assertThat(isLostAfter(ReaderWatch.CHECKS_NEEDED)).isTrue();
    }

    @Test
    void notLostWhileEntriesArrive() {
        answers(1, OTHER, Memberships.of(1003, 6, 1));
        assertThat(isLostAfter(ReaderWatch.CHECKS_NEEDED - 1)).isFalse();
        hasRecentReport = true;
        assertThat(watch.check()).isFalse();
        hasRecentReport = false;

        assertThat(isLostAfter(ReaderWatch.CHECKS_NEEDED - 1))
                .as("the count restarts")
                .isFalse();
        assertThat(watch.check()).isTrue();
    }

    @Test
    void earlierConfigurationIsIgnored() {
        answers(6, CLUSTER, Memberships.of(2, 7, 6));

        assertThat(isLostAfter(10 * ReaderWatch.CHECKS_NEEDED)).isFalse();
    }
}
