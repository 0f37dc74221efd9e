package io.omnisql.operator.plan.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.operator.api.GroupStage;
import io.omnisql.operator.plan.sharding.RouterReport.State;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupPlanTest {
    private static final ShardingView.Group FIRST = new ShardingView.Group(GroupStage.Member, true);
    private static final ShardingView.Routers ROUTERS = new ShardingView.Routers(2, true);

    /** One report for each state of group 2. */
    private static List<RouterReport> reports(String states) {
        return Stream.of(states.split(" "))
                .filter(state -> !state.equals("-"))
                .map(state -> new RouterReport(Map.of(
                        1, new RouterReport.Group(State.ACTIVE, true, 1),
                        2, new RouterReport.Group(State.valueOf(state), true, 0))))
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2 | Starting | false | ABSENT ABSENT     | Starting
            2 | Starting | true  | -                 | Joining
            2 | Starting | true  | REMOVED REMOVED   | Joining
            2 | Joining  | true  | REMOVED FILLING   | Joining
            2 | Joining  | true  | FILLING ACTIVE    | Member
            2 | Member   | false | -                 | Member
            # A person has removed the group with SQL.
            2 | Member   | true  | DRAINING REMOVED  | Leaving
            1 | Member   | true  | -                 | Leaving
            1 | Leaving  | true  | -                 | Leaving
            1 | Leaving  | true  | DRAINING REMOVED  | Leaving
            1 | Leaving  | true  | ABSENT ABSENT     | Leaving
            1 | Leaving  | true  | REMOVED REMOVED   | Removed
            # Wanted again, but too late.
            2 | Leaving  | true  | ACTIVE ACTIVE     | Leaving
            2 | Removed  | true  | REMOVED REMOVED   | Removed
            # A router may still add it.
            1 | Joining  | true  | ABSENT ABSENT     | Joining
            1 | Joining  | true  | REMOVED REMOVED   | Joining
            # Only the routers know whether it has started on the volumes of a member.
            1 | Starting | true  | -                 | Starting
            1 | Starting | false | ACTIVE ACTIVE     | Member
            1 | Starting | true  | ABSENT ABSENT     | Removed
            """)
    void secondGroupGoesToItsNextStage(int wanted, GroupStage stage, boolean ready, String states, GroupStage next) {
        var groups = Map.of(1, FIRST, 2, new ShardingView.Group(stage, ready));

        var stages = GroupPlan.next(new ShardingView(wanted, groups, ROUTERS, reports(states)));

        assertThat(stages).isEqualTo(Map.of(1, GroupStage.Member, 2, next));
    }

    @Test
    void memberWithoutAClusterGetsOneEvenIfItIsNotWanted() {
        var view = new ShardingView(1, Map.of(1, FIRST), ROUTERS, reports("ACTIVE ACTIVE"));

        assertThat(GroupPlan.next(view)).containsEntry(2, GroupStage.Starting);
        assertThat(GroupPlan.offered(view)).containsExactly(1, 2);
    }

    @Test
    void routersLearnOfAGroupOnlyAfterItsStageIsStored() {
        var view = new ShardingView(
                2, Map.of(1, FIRST, 2, new ShardingView.Group(GroupStage.Starting, true)), null, List.of());

        assertThat(GroupPlan.offered(view)).containsExactly(1);
        assertThat(GroupPlan.hasRouters(view)).isFalse();
    }
}
