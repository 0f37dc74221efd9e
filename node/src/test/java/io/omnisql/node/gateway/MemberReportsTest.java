package io.omnisql.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.gateway.GatewayMessages.Bookmark;
import io.omnisql.node.gateway.GatewayMessages.Report;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.omnipaxos.NodeId;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MemberReportsTest {
    private static final UUID CLUSTER = new UUID(0, 1);
    private static final long LINGER = MemberReports.LINGER.toNanos();

    private final MemberReports reports = new MemberReports();

    private void receive(int member, UUID cluster, long index, boolean lacksLeader, @Nullable String refusal) {
        var decided = new Bookmark(cluster, index, LogPoint.ORIGIN);
        reports.received(
                "m" + member, new Report(new NodeId(member), decided, 0, lacksLeader, List.of(), 0, 0, refusal), 0);
    }

    private MemberReports.Belief belief(long nanos) {
        return Objects.requireNonNull(reports.belief(nanos));
    }

    private long believedMember(long nanos) {
        return belief(nanos).report().member().value();
    }

    @Test
    void longestLogCountsForAWhileAfterItsMemberIsGone() {
        receive(1, CLUSTER, 9, false, null);
        receive(2, CLUSTER, 5, false, null);
        assertThat(believedMember(0)).isEqualTo(1);

        reports.disconnected("m1");

        assertThat(believedMember(LINGER)).isEqualTo(1);
        assertThat(believedMember(LINGER + 1)).isEqualTo(2);
    }

    @Test
    void oneConnectedMemberWithALeaderIsEnough() {
        receive(1, CLUSTER, 9, true, null);
        receive(2, CLUSTER, 5, false, null);
        assertThat(belief(0).lacksLeader()).isFalse();

        reports.disconnected("m2");

        assertThat(belief(0).lacksLeader()).isTrue();
    }

    @Test
    void anotherClusterCountsOnlyWhenTheFirstIsGone() {
        receive(1, CLUSTER, 5, false, null);
        assertThat(believedMember(0)).isEqualTo(1);

        receive(2, new UUID(0, 2), 9, false, null);
        assertThat(believedMember(0)).isEqualTo(1);

        reports.disconnected("m1");
        assertThat(believedMember(LINGER + 1)).isEqualTo(2);
    }

    @Test
    void memberThatRefusesGatewaysDoesNotCount() {
        receive(1, CLUSTER, 5, false, "removed");

        assertThat(reports.belief(0)).isNull();
    }
}
