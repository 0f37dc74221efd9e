package io.omnisql.node.api.insights;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a report concludes from the answers of the nodes. */
class SurveyTest {
    private static final Findings LEADER = node(true, shop(30, 1, 2));

    private static Findings.Database shop(int days, long... unscanned) {
        var indexes = Arrays.stream(unscanned)
                .mapToObj(oid -> new Findings.Index(oid, "i" + oid, "t", oid, Long.MAX_VALUE))
                .toList();
        return new Findings.Database("shop", Duration.ofDays(days).toSeconds(), indexes, List.of(), null);
    }

    private static Findings node(boolean isPrimary, Findings.Database... databases) {
        return new Findings(isPrimary, List.of(), Findings.Statements.NONE, List.of(databases), List.of());
    }

    private static Survey survey(Map<Long, Findings> answers, Map<Long, String> silent) {
        return new Survey(new TreeMap<>(answers), new TreeMap<>(silent));
    }

    private static InsightsReport.Section<InsightsReport.Index> indexes(Findings follower, Map<Long, String> silent) {
        return new DatabaseVerdicts(survey(Map.of(1L, LEADER, 2L, follower), silent), _ -> true).indexes();
    }

    private static void assertUncertain(InsightsReport.Section<InsightsReport.Index> indexes, String gap) {
        assertThat(indexes.entries()).isNotEmpty().noneMatch(InsightsReport.Index::unused);
        assertThat(indexes.gaps()).singleElement().asString().startsWith(gap);
    }

    @Test
    void indexIsUnusedIfNoNodeHasScannedItForAWeek() {
        var indexes = indexes(node(false, shop(7, 2, 3)), Map.of());

        assertThat(indexes.entries())
                .containsExactly(new InsightsReport.Index(
                        "shop", "i2", "t", 2, true, Duration.ofDays(7).toSeconds()));
        assertThat(indexes.gaps()).isEmpty();
    }

    @Test
    void noIndexIsUnusedWhileANodeIsSilentOrYoungOrHasNotReadItsDatabase() {
        assertUncertain(indexes(node(false, shop(30, 2)), Map.of(3L, "down")), "Node 3: Without these statistics");
        assertUncertain(
                indexes(node(false, shop(6, 2)), Map.of()), "Node 2: Scans have been counted for less than 7 days");
        assertUncertain(indexes(node(false), Map.of()), "Node 2 has not read the databases shop: it lags behind");
        assertUncertain(
                indexes(node(false, Findings.Database.missing("shop", "locked")), Map.of()),
                "Node 2 has not read the databases shop: locked");
    }

    @Test
    void newIndexIsNotUnused() {
        var built = new Findings.Database(
                "shop", Long.MAX_VALUE, List.of(new Findings.Index(2, "i2", "t", 2, 60)), List.of(), null);

        assertUncertain(indexes(node(false, built), Map.of()), "Some of these indexes were built less than 7 days ago");
    }

    @Test
    void databaseThatDoesNotAdmitTheViewerIsLeftOut() {
        var verdicts = new DatabaseVerdicts(survey(Map.of(1L, LEADER), Map.of()), _ -> false);

        assertThat(verdicts.databases()).isEmpty();
        assertThat(verdicts.indexes().entries()).isEmpty();
    }

    @Test
    void tablesAreUnknownWithoutTheLeader() {
        var verdicts = new DatabaseVerdicts(survey(Map.of(2L, node(false, shop(30))), Map.of(1L, "down")), _ -> true);

        assertThat(verdicts.tables().gaps()).singleElement().asString().contains("leader");
    }

    /** Sixty statements of its own, and a cheaper one that all nodes run. */
    private static Findings busy(int node) {
        var own = IntStream.range(0, 60).mapToObj(i -> new Findings.Counters(node + "-" + i, 10, 100, 20, 0, 0, 0));
        var counters = Stream.concat(own, Stream.of(new Findings.Counters("spread", 9, 60, 7 + node, 1, 0, 0)))
                .toList();
        return new Findings(
                false, List.of(), new Findings.Statements(0L, counters, false, "Restart."), List.of(), List.of());
    }

    @Test
    void statementLeadsByItsSumAlthoughItLeadsAtNoNode() {
        var ranking = new StatementRanking(survey(Map.of(1L, busy(1), 2L, busy(2)), Map.of()));

        var statements = ranking.with(Map.of("spread", new Findings.Text("spread", "shop", "app", "TABLE t", false)));

        assertThat(ranking.ids()).startsWith("spread");
        assertThat(statements.entries())
                .singleElement()
                .extracting("calls", "totalMillis", "maxMillis", "rows")
                .containsExactly(18L, 120.0, 9.0, 2L);
        assertThat(statements.totalMillis()).isEqualTo(12_120);
        assertThat(statements.gaps())
                .startsWith("Nodes 1, 2: Restart.")
                .last()
                .asString()
                .contains("left out");
    }
}
