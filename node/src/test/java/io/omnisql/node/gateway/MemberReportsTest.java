package io.omnisql.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.gateway.GatewayMessages.Bookmark;
import io.omnisql.node.gateway.GatewayMessages.Report;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.decided.Timeline;
import io.omnisql.omnipaxos.NodeId;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberReportsTest {
    private final MemberReports reports = new MemberReports();

    private static Bookmark at(int cluster, int firstTimeline, long index) {
        var timelines = List.of(new Timeline(1, 0, new UUID(0, firstTimeline), 7));
        return new Bookmark(new UUID(0, cluster), index, new LogPoint(index, 1, null, timelines, 0, 0));
    }

    private void receive(int member, Bookmark decided, boolean lacksLeader) {
        reports.received(
                "m" + member, new Report(new NodeId(member), decided, 0, lacksLeader, List.of(), 0, 0, null, null), 0);
    }

    private MemberReports.Belief belief() {
        return Objects.requireNonNull(reports.belief());
    }

    private long believedIndex() {
        return belief().report().decided().index();
    }

    @Test
    void longestLogCountsAlsoAfterItsMemberIsGone() {
        receive(2, at(1, 1, 5), false);
        receive(1, at(1, 1, 9), false);
        assertThat(believedIndex()).isEqualTo(9);

        reports.disconnected("m1");
        receive(2, at(1, 1, 5), true);
        receive(2, at(1, 1, 6), false);

        assertThat(believedIndex()).isEqualTo(9);
        assertThat(belief().addresses()).containsOnlyKeys(new NodeId(2));
    }

    @Test
    void oneConnectedMemberWithALeaderIsEnough() {
        receive(1, at(1, 1, 9), true);
        receive(2, at(1, 1, 5), false);
        assertThat(belief().lacksLeader()).isFalse();
        assertThat(believedIndex()).isEqualTo(9);

        reports.disconnected("m2");

        assertThat(belief().lacksLeader()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"2, 1", "1, 2"})
    void anotherLogCountsOnlyWhenItAloneHasALeader(int cluster, int firstTimeline) {
        receive(1, at(1, 1, 50), false);
        receive(2, at(cluster, firstTimeline, 3), false);
        assertThat(believedIndex()).isEqualTo(50);
        assertThat(belief().addresses()).containsOnlyKeys(new NodeId(1));

        receive(1, at(1, 1, 50), true);

        assertThat(believedIndex()).isEqualTo(3);
        assertThat(belief().addresses()).containsOnlyKeys(new NodeId(2));
    }

    @Test
    void memberThatRefusesGatewaysOrHasNoDataDoesNotCount() {
        reports.received("m1", new Report(new NodeId(1), at(1, 1, 5), 0, false, List.of(), 0, 0, "removed", null), 0);
        receive(2, new Bookmark(new UUID(0, 1), 1, LogPoint.ORIGIN), false);

        assertThat(reports.belief()).isNull();
    }
}
