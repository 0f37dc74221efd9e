package io.omnisql.operator.plan.sharding;

import io.omnisql.operator.api.GroupStage;
import io.omnisql.operator.plan.sharding.RouterReport.State;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The observed state of a sharded database.
 *
 * @param wanted number of groups in the spec
 * @param groups the existing clusters, by the numbers of their groups
 * @param routers null before their Deployment exists
 * @param reports one of each ready router; none if one of them does not answer
 */
public record ShardingView(
        int wanted, Map<Integer, Group> groups, @Nullable Routers routers, List<RouterReport> reports) {
    /** Keeps copies. */
    public ShardingView {
        groups = Map.copyOf(groups);
        reports = List.copyOf(reports);
    }

    /**
     * The cluster of a group.
     *
     * @param ready it is ready with its current spec
     */
    public record Group(GroupStage stage, boolean ready, GroupRestore restore) {
        /** One that does not begin with a backup. */
        public Group(GroupStage stage, boolean ready) {
            this(stage, ready, new GroupRestore.None());
        }
    }

    /**
     * The Deployment of the routers.
     *
     * @param upToDate it has the wanted number of pods, all of its current template
     */
    public record Routers(int ready, boolean upToDate) {}

    /** Whether routers have answered, and all of them report such a state. One of them may lag behind. */
    boolean allReport(int number, Predicate<State> state) {
        return !reports.isEmpty() && reports.stream().allMatch(report -> state.test(report.stateOf(number)));
    }

    /** The groups that may have rows according to any router. */
    Stream<Integer> members() {
        return reports.stream()
                .flatMap(report -> report.groups().keySet().stream()
                        .filter(number -> report.stateOf(number).isMember()))
                .distinct();
    }

    /** The groups in one of these stages. */
    Stream<Integer> in(GroupStage... stages) {
        return groups.entrySet().stream()
                .filter(group -> List.of(stages).contains(group.getValue().stage()))
                .map(Map.Entry::getKey)
                .sorted();
    }
}
