package io.omnisql.operator.plan.sharding;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.operator.api.GroupStage;
import io.omnisql.operator.plan.sharding.RouterReport.State;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

class RestorePlanTest {
    private static final Map<String, GroupRestore> RESTORES = Map.of(
            "none", new GroupRestore.None(),
            "runs", new GroupRestore.Running("50 %"),
            "failed", new GroupRestore.Failed("no archive"),
            "done", new GroupRestore.Done());

    /** The spec wants two groups. Every cluster calls itself ready, as one does that has found data on its volumes. */
    private static ShardingView view(String clusters, int reported) {
        Map<Integer, ShardingView.Group> groups = new HashMap<>();
        String[] each = clusters.split(" +", -1);
        for (int i = 0; i < each.length; i++) {
            String[] parts = each[i].split(":", -1);
            if (parts.length == 2) {
                var restore = RESTORES.getOrDefault(parts[1], new GroupRestore.None());
                groups.put(i + 1, new ShardingView.Group(GroupStage.valueOf(parts[0]), true, restore));
            }
        }
        var report = new RouterReport(IntStream.rangeClosed(1, reported)
                .boxed()
                .collect(Collectors.toMap(Function.identity(), _ -> new RouterReport.Group(State.ACTIVE, true, 1))));
        return reported == 0
                ? new ShardingView(2, groups, null, List.of())
                : new ShardingView(2, groups, new ShardingView.Routers(1, true), List.of(report));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # The clusters                            | In the routers' map | Their next stages | Offered | Routers | A new one is restored | Reason
            - -                                       | 0 | [Starting, Starting]          | [1]       | false | true  | Restoring
            Starting:done Starting:runs               | 0 | [Joining, Starting]           | [1]       | false | true  | Restoring
            Starting:runs Starting:failed             | 0 | [Starting, Starting]          | [1]       | false | true  | RestoreFailed
            Joining:done Starting:failed              | 0 | [Joining, Starting]           | [1]       | false | true  | RestoreFailed
            Joining:done Joining:done                 | 0 | [Joining, Joining]            | [1, 2]    | true  | true  | Restoring
            Joining:done Joining:done                 | 2 | [Member, Member]              | [1, 2]    | true  | true  | Restoring
            Member:done Member:done                   | 2 | [Member, Member]              | [1, 2]    | true  | false | Restored
            # The spec had too many groups, and is corrected.
            Joining:done Joining:done Starting:failed | 0 | [Joining, Joining, Starting]  | [1, 2]    | true  | true  | Restoring
            Joining:done Joining:done Starting:failed | 2 | [Member, Member, Removed]     | [1, 2]    | true  | true  | Restoring
            # The spec has too few. The third group is restored too, and then emptied.
            Joining:done Joining:done                 | 3 | [Joining, Joining, Starting]  | [1, 2]    | true  | true  | Restoring
            Joining:done Joining:done Starting:runs   | 3 | [Member, Member, Starting]    | [1, 2]    | true  | true  | Restoring
            Member:done Member:done Starting:failed   | 3 | [Member, Member, Starting]    | [1, 2]    | true  | false | RestoreFailed
            Member:done Member:done Starting:done     | 3 | [Member, Member, Member]      | [1, 2, 3] | true  | false | Restored
            Member:done Member:done Member:done       | 3 | [Member, Member, Leaving]     | [1, 2, 3] | true  | false | Restored
            # Clusters that are deleted later do not return to the restore point.
            Member:done -                             | 2 | [Member, Starting]            | [1, 2]    | true  | false | Restored
            - -                                       | 2 | [Starting, Starting]          | [1, 2]    | true  | false | Restored
            Starting:none -                           | 2 | [Member, Starting]            | [1, 2]    | true  | false | Restored
            # Somebody has deleted the routers.
            Member:done Member:done                   | 0 | [Member, Member]              | [1, 2]    | true  | false | Restored
            """)
    void routersGetOnlyGroupsOfTheRestorePoint(ArgumentsAccessor row) {
        var view = view(requireNonNull(row.getString(0)), requireNonNull(row.getInteger(1)));

        assertThat(GroupPlan.next(view).values()).hasToString(row.getString(2));
        assertThat(GroupPlan.offered(view)).hasToString(row.getString(3));
        assertThat(GroupPlan.hasRouters(view)).isEqualTo(row.getBoolean(4));
        assertThat(RestorePlan.restoresNewGroups(view)).isEqualTo(row.getBoolean(5));
        assertThat(RestorePlan.obstacle(view).map(RestorePlan.Obstacle::reason).orElse("Restored"))
                .isEqualTo(row.getString(6));
    }
}
