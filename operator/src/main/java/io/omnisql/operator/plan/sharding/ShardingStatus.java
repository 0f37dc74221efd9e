package io.omnisql.operator.plan.sharding;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.GroupStage;
import io.omnisql.operator.api.OmniSqlClusterStatus.Connection;
import io.omnisql.operator.api.OmniSqlShardedDatabaseSpec;
import io.omnisql.operator.api.OmniSqlShardedDatabaseStatus;
import io.omnisql.operator.api.OmniSqlShardedDatabaseStatus.GroupStatus;
import io.omnisql.operator.plan.certificate.CertificateStatus;
import io.omnisql.operator.plan.model.Conditions;
import io.omnisql.operator.plan.model.Member;
import io.omnisql.operator.plan.sharding.RouterReport.State;
import io.omnisql.operator.plan.status.FailureStatus;
import io.omnisql.operator.plan.status.Monitoring;
import io.omnisql.operator.plan.status.MonitoringStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Computes the status of a sharded database.
 *
 * @param generation generation of the spec
 * @param previous the stored status
 */
public record ShardingStatus(
        OmniSqlShardedDatabaseSpec spec, long generation, OmniSqlShardedDatabaseStatus previous, Instant now) {
    private static final String CREATING = "Creating";
    private static final String REBALANCING = "Rebalancing";
    private static final String WAITING = "Waiting";
    private static final String RUNNING = "Running";

    /** Why the database is not ready. */
    private record Wait(String phase, String message) {}

    /**
     * The status after a reconciliation.
     *
     * @param changed objects were changed after the observation
     */
    public OmniSqlShardedDatabaseStatus of(
            ShardingView view,
            CertificateStatus certificate,
            Monitoring monitoring,
            Connection connection,
            boolean changed) {
        var restoring = restoring(view);
        var wait = certificate.lacking()
                ? Optional.of(new Wait(WAITING, certificate.message()))
                : restoring
                        .or(() -> wait(view))
                        .or(() -> Optional.of(new Wait(WAITING, "objects were changed"))
                                .filter(any -> changed));
        var routers = view.routers();
        boolean isNew = routers == null || view.groups().values().stream().allMatch(ShardingStatus::isNew);
        String phase =
                isNew && restoring.isEmpty() ? CREATING : wait.map(Wait::phase).orElse(RUNNING);
        var conditions = new ArrayList<>(List.of(
                condition(
                        Condition.READY,
                        wait.isEmpty() ? Condition.TRUE : Condition.FALSE,
                        phase,
                        wait.map(Wait::message).orElse("all groups and routers are ready")),
                available(view),
                condition(
                        Condition.CERTIFICATES_VALID,
                        certificate.status(),
                        certificate.reason(),
                        certificate.message()),
                condition(Condition.RECONCILED, Condition.TRUE, "Reconciled", "the last run succeeded")));
        restored(restoring).ifPresent(conditions::add);
        MonitoringStatus.condition(monitoring, this::condition).ifPresent(conditions::add);
        var groups = view.groups().entrySet().stream()
                .map(group -> group(view, group.getKey(), group.getValue()))
                .sorted(Comparator.comparingInt(GroupStatus::number))
                .toList();
        long ready = groups.stream()
                .filter(group -> group.ready() && group.stage() == GroupStage.Member)
                .count();
        return new OmniSqlShardedDatabaseStatus(
                generation,
                phase,
                groups.size(),
                ready + "/" + view.wanted(),
                (routers == null ? 0 : routers.ready()) + "/" + spec.routers().replicas(),
                groups,
                connection,
                conditions);
    }

    private Optional<Wait> restoring(ShardingView view) {
        return Optional.ofNullable(spec.bootstrap())
                .flatMap(_ -> RestorePlan.obstacle(view))
                .map(obstacle -> new Wait(obstacle.reason(), obstacle.message()));
    }

    private Optional<Condition> restored(Optional<Wait> restoring) {
        return Optional.ofNullable(spec.bootstrap())
                .map(bootstrap -> restoring
                        .map(wait -> condition(Condition.RESTORED, Condition.FALSE, wait.phase, wait.message))
                        .orElseGet(() -> condition(
                                Condition.RESTORED,
                                Condition.TRUE,
                                "Restored",
                                "the database began at the restore point "
                                        + bootstrap.fromBackup().targetName())));
    }

    /** The previous status after a reconciliation that has failed. */
    public OmniSqlShardedDatabaseStatus failed(String reason, String message) {
        var unknown = condition(
                Condition.AVAILABLE, Condition.UNKNOWN, "NotObserved", "the condition Reconciled has the cause");
        return blocked(previous, Stream.of(unknown), reason, message);
    }

    /** The observed status after a reconciliation in which Kubernetes has refused a step. */
    public OmniSqlShardedDatabaseStatus refused(OmniSqlShardedDatabaseStatus observed, String reason, String message) {
        var others = Stream.of(
                        Condition.AVAILABLE, Condition.CERTIFICATES_VALID, Condition.RESTORED, Condition.MONITORED)
                .flatMap(type -> observed.condition(type).stream());
        return blocked(observed, others, reason, message);
    }

    private OmniSqlShardedDatabaseStatus blocked(
            OmniSqlShardedDatabaseStatus status, Stream<Condition> others, String reason, String message) {
        String cut = message.substring(0, Math.min(message.length(), FailureStatus.MESSAGE_LENGTH_MAX));
        var conditions = new ArrayList<>(others.toList());
        conditions.addFirst(condition(Condition.READY, Condition.FALSE, reason, cut));
        conditions.addLast(condition(Condition.RECONCILED, Condition.FALSE, reason, cut));
        return new OmniSqlShardedDatabaseStatus(
                status.observedGeneration(),
                "Blocked",
                status.groupCount(),
                status.readyGroups(),
                status.readyRouters(),
                status.groups(),
                status.connection(),
                conditions);
    }

    private static boolean isNew(ShardingView.Group group) {
        return group.stage() == GroupStage.Starting || group.stage() == GroupStage.Joining;
    }

    private static GroupStatus group(ShardingView view, int number, ShardingView.Group group) {
        Long ranges = view.reports().stream()
                .flatMap(report -> Stream.ofNullable(report.groups().get(number)))
                .map(RouterReport.Group::ranges)
                .findFirst()
                .orElse(null);
        return new GroupStatus(number, group.stage(), group.ready(), ranges);
    }

    private Optional<Wait> wait(ShardingView view) {
        var groups = GroupPlan.next(view).keySet().stream().flatMap(number -> wait(view, number).stream());
        var routers = view.routers();
        if (routers == null) {
            return groups.findFirst();
        }
        if (view.reports().isEmpty()) {
            return Optional.of(new Wait(
                    WAITING, routers.ready() == 0 ? "no router is ready" : "a router does not answer the operator"));
        }
        boolean areReady =
                routers.upToDate() && routers.ready() >= spec.routers().replicas();
        return groups.findFirst()
                .or(() -> Optional.of(new Wait(WAITING, "not all routers are ready and up to date"))
                        .filter(any -> !areReady));
    }

    private Optional<Wait> wait(ShardingView view, int number) {
        var group = view.groups().get(number);
        String name = "group " + number;
        if (group == null) {
            return Optional.of(new Wait(REBALANCING, name + " gets its cluster"));
        }
        return switch (group.stage()) {
            case Starting -> Optional.of(new Wait(REBALANCING, name + " waits until its cluster is ready"));
            case Joining -> Optional.of(new Wait(REBALANCING, name + " waits until the routers add it"));
            case Leaving -> Optional.of(new Wait(REBALANCING, name + " is emptied"));
            case Removed -> Optional.of(new Wait(REBALANCING, name + " is deleted with its volumes"));
            case Member -> {
                if (!group.ready()) {
                    yield Optional.of(new Wait(WAITING, "the cluster of " + name + " is not ready"));
                }
                boolean isFilled =
                        !spec.rebalance().automatic() || view.allReport(number, state -> state != State.FILLING);
                yield isFilled ? Optional.empty() : Optional.of(new Wait(REBALANCING, name + " receives ranges"));
            }
        };
    }

    private Condition available(ShardingView view) {
        if (view.reports().isEmpty()) {
            var routers = view.routers();
            return routers == null || routers.ready() == 0
                    ? condition(Condition.AVAILABLE, Condition.FALSE, "NoRouter", "no router is ready")
                    : condition(
                            Condition.AVAILABLE,
                            Condition.UNKNOWN,
                            "NotObserved",
                            "a router does not answer the operator");
        }
        var down = view.reports().stream()
                .flatMap(report -> report.groups().entrySet().stream())
                .filter(group ->
                        group.getValue().state().isMember() && !group.getValue().up())
                .map(Map.Entry::getKey)
                .distinct()
                .sorted()
                .toList();
        return down.isEmpty()
                ? condition(Condition.AVAILABLE, Condition.TRUE, "Available", "the routers reach all groups")
                : condition(
                        Condition.AVAILABLE,
                        Condition.FALSE,
                        "GroupDown",
                        "a router does not reach the groups " + down);
    }

    private Condition condition(String type, String status, String reason, String message) {
        String since = Conditions.since(previous.conditionsOrNone(), type, status, now);
        return new Condition(type, status, generation, since, reason, message);
    }
}
