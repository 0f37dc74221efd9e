package io.omnisql.operator.plan.upgrade;

import io.omnisql.operator.api.PostgresStatus.Upgrade;
import io.omnisql.operator.plan.members.PodCountPlan;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.Action.Await;
import io.omnisql.operator.plan.model.Action.Subject;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.MemberAnswer;
import io.omnisql.operator.plan.model.PodView;
import io.omnisql.operator.plan.readers.ReadersView;
import io.omnisql.operator.plan.upgrade.UpgradeReport.Phase;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Plans a major upgrade of PostgreSQL. An ordinary rollout first gives all pods the new image, which also has the old version. The nodes
 * then check and upgrade the cluster themselves, while the operator leaves their pods and volumes alone.
 */
public final class UpgradePlan {
    private static final long CHECK_DELAY_SECONDS_MIN = 30;
    private static final long CHECK_DELAY_SECONDS_MAX = 600;

    private UpgradePlan() {}

    /** The step that takes the place of this one, or the same step. */
    public static Action before(Action step, UpgradeView view, ReadersView readers) {
        ClusterView cluster = view.cluster();
        if (cluster.wanted().paused() || cluster.wanted().hibernate() || PodCountPlan.replicas(cluster) == 0) {
            return step;
        }
        if (recoversNewData(step, view)) {
            return step;
        }
        return rollback(view)
                .or(() -> view.working().flatMap(view::of).map(UpgradePlan::await))
                .or(() -> emptyNodeOfOtherVersion(view))
                .or(() -> view.leader()
                        .filter(leader ->
                                step instanceof Action.Idle && view.of(leader).isPresent())
                        .flatMap(leader -> whenIdle(view, leader, readers)))
                .orElse(step);
    }

    /** An upgrade cannot end without a majority. A survivor that has not yet copied the new data refuses the recovery. */
    private static boolean recoversNewData(Action step, UpgradeView view) {
        Optional<PodView> survivor = switch (step) {
            case Action.ChooseSurvivor choice -> Optional.of(choice.pod());
            case Action.Recover recovery -> Optional.of(recovery.pod());
            default -> Optional.empty();
        };
        return survivor.flatMap(view::of)
                .filter(report -> report.phase() == Phase.Copying || report.phase() == Phase.Analyzing)
                .isPresent();
    }

    private static Action await(UpgradeReport report) {
        return new Await(Subject.UPGRADE, "upgrade to PostgreSQL %d: %s".formatted(report.target(), report.message()));
    }

    private static Optional<Action> rollback(UpgradeView view) {
        return view.leader()
                .or(view::working)
                .filter(pod -> view.of(pod)
                        .filter(report -> report.reversible()
                                && report.target() > view.target().version())
                        .filter(report -> switch (report.phase()) {
                            case Stopping, Converting, Copying, Analyzing, Upgraded -> true;
                            case None, Checking, Refused, RollingBack, RolledBack -> false;
                        })
                        .isPresent())
                .map(pod -> new Action.RollBackUpgrade(pod, "postgresql.version was set back"));
    }

    /** A node without data has the version of the settings at its start, and could not join. */
    private static Optional<Action> emptyNodeOfOtherVersion(UpgradeView view) {
        return view.ofLeader()
                .flatMap(leader -> view.cluster().pods().stream()
                        .filter(pod -> pod.is(MemberAnswer.State.JOINING))
                        .filter(pod -> view.of(pod)
                                .filter(report -> report.version() != leader.version())
                                .isPresent())
                        .findFirst()
                        .map(pod -> pod.terminating()
                                ? new Await(Subject.PODS, pod.name() + " is terminating")
                                : new Action.DeletePod(
                                        pod,
                                        false,
                                        "%s is recreated with PostgreSQL %d".formatted(pod.name(), leader.version()))));
    }

    private static Optional<Action> whenIdle(UpgradeView view, PodView leader, ReadersView readers) {
        var target = view.target();
        boolean isWanted = target.version() > view.version();
        if (view.leaderIsIn(Phase.Upgraded)) {
            // With backups the nodes delete the old data themselves, after a verified one.
            boolean isFinal = target.version() == view.version()
                    && !target.hasBackups()
                    && !view.of(leader).orElseThrow().reversible();
            return isWanted || isFinal
                    ? Optional.of(new Action.FinishUpgrade(leader, "the data from before the upgrade are deleted"))
                    : Optional.empty();
        }
        if (!isWanted || target.awaitsImport() || view.hasFailed()) {
            return Optional.empty();
        }
        if (readers.pods() > 0 && (!readers.areUpToDate() || readers.ready() < readers.pods())) {
            return Optional.of(new Await(Subject.UPGRADE, "the read replicas must be ready with the new image"));
        }
        return begin(view, leader);
    }

    private static Optional<Action> begin(UpgradeView view, PodView leader) {
        var target = view.target();
        Instant now = view.cluster().now();
        var recorded = view.upgrade()
                .filter(last -> last.to() == target.version() && last.retry().equals(target.retry()));
        if (recorded.isEmpty()) {
            var upgrade = new Upgrade(
                    view.version(),
                    target.version(),
                    target.image(),
                    view.attempts(),
                    target.retry(),
                    now.toString(),
                    null);
            return Optional.of(new Action.RecordUpgrade(upgrade, "all pods have the image " + target.image()));
        }
        return recorded.filter(last -> isDue(last, now))
                .map(last -> new Action.StartUpgrade(
                        leader,
                        last.withCheckedAt(now.toString()),
                        "the upgrade to PostgreSQL %d begins with its checks".formatted(last.to())));
    }

    /** The checks start a second PostgreSQL, so the delay between them doubles. */
    private static boolean isDue(Upgrade upgrade, Instant now) {
        String checkedAt = upgrade.checkedAt();
        if (checkedAt == null) {
            return true;
        }
        Instant last = Instant.parse(checkedAt);
        long seconds =
                Duration.between(Instant.parse(upgrade.preparedAt()), last).toSeconds();
        return last.plusSeconds(Math.clamp(seconds, CHECK_DELAY_SECONDS_MIN, CHECK_DELAY_SECONDS_MAX))
                .isBefore(now);
    }
}
