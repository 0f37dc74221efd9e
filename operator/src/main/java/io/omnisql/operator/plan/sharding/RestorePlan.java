package io.omnisql.operator.plan.sharding;

import io.omnisql.operator.api.GroupStage;
import io.omnisql.operator.plan.backup.RestoreStatus;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which groups of a database with {@code spec.bootstrap} begin with the backup.
 *
 * <p>A router cannot tell that groups are from different moments. So groups are restored only until the first one is a member, and the
 * routers get no group before it has reached the restore point. A later group, or one that has lost its cluster, begins empty.
 */
public final class RestorePlan {
    private RestorePlan() {}

    /** Why the restore is not complete, with the reason for the conditions. */
    record Obstacle(String reason, String message) {}

    /** Whether a cluster that is created now begins with the backup. The routers may name more groups than the spec. */
    public static boolean restoresNewGroups(ShardingView view) {
        var first = view.groups().get(1);
        return view.in(GroupStage.Member, GroupStage.Leaving, GroupStage.Removed)
                        .findAny()
                        .isEmpty()
                && (view.routers() == null || (first != null && first.restore() instanceof GroupRestore.Done));
    }

    /** Whether the routers must not get this group yet. */
    static boolean withholds(ShardingView view, int number) {
        var group = view.groups().get(number);
        return group == null
                ? lacksRestoredGroup(view)
                : group.stage() == GroupStage.Starting
                        && (group.restore() instanceof GroupRestore.Running
                                || group.restore() instanceof GroupRestore.Failed);
    }

    /** Whether the restored map has a group without a cluster. Until that exists no other becomes a member, so that it is restored too. */
    static boolean lacksRestoredGroup(ShardingView view) {
        return restoresNewGroups(view)
                && view.members().anyMatch(number -> !view.groups().containsKey(number));
    }

    /** Empty when the restore is complete. A failure comes first, because it needs a person. */
    static Optional<Obstacle> obstacle(ShardingView view) {
        var ofGroups = Stream.concat(GroupPlan.wanted(view), view.members())
                .sorted()
                .flatMap(number -> obstacle(view, number).stream())
                .toList();
        return ofGroups.stream()
                .filter(obstacle -> obstacle.reason.equals(RestoreStatus.FAILED))
                .findFirst()
                .or(() -> ofGroups.stream().findFirst())
                .or(() -> Optional.of(
                                new Obstacle(RestoreStatus.RESTORING, "the restore waits for clusters or routers"))
                        .filter(_ -> restoresNewGroups(view)));
    }

    private static Optional<Obstacle> obstacle(ShardingView view, int number) {
        var group = view.groups().get(number);
        if (group == null || group.stage() != GroupStage.Starting) {
            return Optional.empty();
        }
        String name = "group " + number + ": ";
        return switch (group.restore()) {
            case GroupRestore.Running(String progress) ->
                Optional.of(new Obstacle(RestoreStatus.RESTORING, name + progress));
            case GroupRestore.Failed(String cause) -> Optional.of(new Obstacle(RestoreStatus.FAILED, name + cause));
            case GroupRestore.None _, GroupRestore.Done _ -> Optional.empty();
        };
    }
}
