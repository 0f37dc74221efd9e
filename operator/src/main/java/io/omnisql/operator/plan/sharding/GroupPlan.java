package io.omnisql.operator.plan.sharding;

import static io.omnisql.operator.api.GroupStage.Joining;
import static io.omnisql.operator.api.GroupStage.Leaving;
import static io.omnisql.operator.api.GroupStage.Member;
import static io.omnisql.operator.api.GroupStage.Removed;
import static io.omnisql.operator.api.GroupStage.Starting;

import io.omnisql.operator.api.GroupStage;
import io.omnisql.operator.plan.sharding.RouterReport.State;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Plans how groups join and leave a sharded database.
 *
 * <p>Routers read new settings up to two minutes late. So a group that was offered to them must join before it can leave: until then a
 * router may add it at any moment, and the state REMOVED is that of an earlier cluster with its number. A group that has begun to leave
 * is deleted even if it is wanted again, because routers add only empty clusters.
 */
public final class GroupPlan {
    private GroupPlan() {}

    /** The next stage of each group that must have a cluster. A member keeps or gets one, whatever the spec says. */
    public static SortedMap<Integer, GroupStage> next(ShardingView view) {
        var stages = new TreeMap<Integer, GroupStage>();
        Stream.concat(wanted(view), view.members()).forEach(number -> stages.put(number, Starting));
        view.groups().forEach((number, group) -> stages.put(number, next(view, number, group)));
        return stages;
    }

    private static GroupStage next(ShardingView view, int number, ShardingView.Group group) {
        boolean isWanted = number <= view.wanted();
        return switch (group.stage()) {
            case Starting -> {
                boolean hasData = !RestorePlan.withholds(view, number);
                if (hasData && hasJoined(view, number)) { // Its volumes were kept, or it was restored.
                    yield Member;
                }
                if (isWanted) {
                    yield hasData && group.ready() ? Joining : Starting;
                }
                yield view.allReport(number, state -> !state.isMember()) ? Removed : Starting;
            }
            case Joining -> hasJoined(view, number) ? Member : Joining;
            case Member ->
                !isWanted || view.allReport(number, state -> state == State.DRAINING || state == State.REMOVED)
                        ? Leaving
                        : Member;
            case Leaving -> view.allReport(number, State.REMOVED::equals) ? Removed : Leaving;
            case Removed -> Removed;
        };
    }

    private static boolean hasJoined(ShardingView view, int number) {
        return view.allReport(number, State::isMember) && !RestorePlan.lacksRestoredGroup(view);
    }

    /** The groups whose addresses the routers get. It follows the stored stages, so no router learns of a group before that is recorded. */
    public static List<Integer> offered(ShardingView view) {
        var reported = view.members().filter(number -> !RestorePlan.withholds(view, number));
        return Stream.of(Stream.of(1), view.in(Joining, Member, Leaving), reported)
                .flatMap(numbers -> numbers)
                .distinct()
                .sorted()
                .toList();
    }

    /** The groups that the routers must empty. */
    public static List<Integer> retired(ShardingView view) {
        return view.in(Leaving).toList();
    }

    /** Whether routers run. The first ones wait for all groups, so that the first tables are spread over all of them. */
    public static boolean hasRouters(ShardingView view) {
        return view.routers() != null
                || view.in(Joining, Member).toList().containsAll(wanted(view).toList());
    }

    static Stream<Integer> wanted(ShardingView view) {
        return IntStream.rangeClosed(1, view.wanted()).boxed();
    }
}
