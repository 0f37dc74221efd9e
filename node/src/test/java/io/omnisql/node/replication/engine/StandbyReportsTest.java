package io.omnisql.node.replication.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.replication.engine.StandbyReports.Report;
import io.omnisql.node.replication.primary.StandbyLag;
import io.omnisql.node.replication.role.Fitness;
import io.omnisql.node.replication.slots.AnchorReport;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.session.cluster.Term;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class StandbyReportsTest {
    private static final NodeId A = new NodeId(2);
    private static final NodeId B = new NodeId(3);
    private static final NodeId READER = new NodeId(1L << 32);
    private static final List<NodeId> MEMBERS = List.of(A, B);

    private final StandbyReports reports = new StandbyReports();

    /** Without an anchor, and with a fitness that makes no leader resign. */
    static Report report(boolean canLead, boolean isHealthy, long replayed, long xmin) {
        var fitness = new Fitness(0, Duration.ZERO, false);
        return new Report(canLead, isHealthy, replayed, xmin, AnchorReport.NONE, fitness, OptionalLong.empty());
    }

    private static long second(long number) {
        return Duration.ofSeconds(number).toNanos();
    }

    @Test
    void successorIsTheMostAdvancedHealthyMemberThatHasReportedLately() {
        reports.received(A, Report.decode(report(true, true, 100, 0).encode()), 0);
        reports.received(B, report(true, false, 200, 0), 0);
        reports.received(READER, report(true, true, 300, 0), 0);

        assertThat(reports.mostAdvanced(MEMBERS, 1, 0)).contains(A);
        assertThat(reports.lastResort(MEMBERS, 0)).contains(B);
        assertThat(reports.mostAdvanced(MEMBERS, 1, second(2))).isEmpty();
    }

    @Test
    void formerLeaderReportsTheEndOfItsTermWithAndWithoutAnAnchor() {
        var fitness = new Fitness(2, Duration.ofMillis(3), true);
        for (var anchor : List.of(AnchorReport.NONE, new AnchorReport(AnchorReport.Coverage.COMPLETE, 1, 2, 3))) {
            var report = new Report(true, true, 100, 0, anchor, fitness, OptionalLong.of(7));

            reports.received(A, Report.decode(report.encode()), 0);

            assertThat(Report.decode(report.encode())).isEqualTo(report);
            assertThat(reports.hasEnded(new Term(A, 7))).isTrue();
            assertThat(reports.hasEnded(new Term(A, 8))).isFalse();
            assertThat(reports.hasEnded(new Term(B, 7))).isFalse();
        }
    }

    @Test
    void fitnessTravelsWithAndWithoutAnAnchor() {
        var fitness = new Fitness(2, Duration.ofMillis(3), true);
        for (var anchor : List.of(AnchorReport.NONE, new AnchorReport(AnchorReport.Coverage.COMPLETE, 1, 2, 3))) {
            var report = new Report(true, true, 100, 0, anchor, fitness, OptionalLong.empty());

            assertThat(Report.decode(report.encode())).isEqualTo(report);
        }
    }

    @Test
    void lagIsTheAgeOfTheOldestWalThatTheBestStandbyLacks() {
        for (int time = 0; time < 5; time++) {
            reports.received(A, report(true, true, 100, 0), second(time));
            reports.received(B, report(true, true, 200, 0), second(time));
            assertThat(reports.lag(MEMBERS, 100L * (time + 1), second(time)).time())
                    .isEqualTo(Duration.ofSeconds(Math.max(0, time - 2)));
        }
    }

    @Test
    void commitsWaitOnlyForTheLagBeyondThreeSeconds() {
        for (long time = 1; time < 60; time++) {
            long oldestLacking = Math.max(1, time - 20);
            reports.received(A, report(true, true, 100 * oldestLacking - 1, 0), second(time));

            assertThat(reports.lag(MEMBERS, 100 * time, second(time)).commitLimit())
                    .isEqualTo(time <= 4 ? Long.MAX_VALUE : 100 * (oldestLacking + 3));
        }
    }

    @Test
    void commitsDoNotWaitForStandbysThatDoNotWork() {
        assertThat(reports.lag(MEMBERS, 500, 0)).isEqualTo(StandbyLag.NONE);
        reports.received(A, report(true, false, 100, 0), second(5));
        reports.received(B, report(false, true, 0, 0), second(5));

        assertThat(reports.lag(MEMBERS, 500, second(5))).isEqualTo(StandbyLag.NONE);
    }

    @Test
    void queryOnAStandbyHoldsBackVacuumForALimitedTime() {
        reports.received(READER, report(true, true, 1, 700), 0);
        reports.received(A, report(true, true, 1, 900), 0);
        reports.received(B, report(true, true, 1, 0), 0);
        assertThat(reports.xmin(0)).isEqualTo(700);

        reports.received(READER, report(true, true, 1, 700), second(4_000));
        reports.received(A, report(true, true, 1, 950), second(4_000));
        assertThat(reports.xmin(second(4_000))).isEqualTo(950);
        assertThat(reports.xmin(second(4_060))).isZero();
    }
}
