package io.omnisql.operator.plan.upgrade;

import static io.omnisql.operator.api.Condition.FALSE;
import static io.omnisql.operator.api.Condition.TRUE;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.api.PostgresStatus;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.Conditions;
import io.omnisql.operator.plan.model.StatusContext;
import io.omnisql.operator.plan.upgrade.UpgradeReport.Phase;
import java.util.Optional;
import java.util.Set;

/** The major version and its upgrade in the status, after this step. */
public record UpgradeProgress(UpgradeView view, Action step, StatusContext context) {
    /** Phase, and reason of the general conditions, during an upgrade. */
    public static final String UPGRADING = "Upgrading";

    private static final String PREPARING = "PreparingUpgrade";
    private static final String REFUSED = "UpgradeRefused";
    private static final String FAILED = "UpgradeFailed";
    private static final String IRREVERSIBLE = "UpgradeIrreversible";

    /** The reasons of the condition Upgraded that need a person. */
    public static final Set<String> PROBLEMS = Set.of(REFUSED, FAILED, IRREVERSIBLE);

    /** The status with the version and the conditions; unchanged before the bootstrap. */
    public OmniSqlClusterStatus in(OmniSqlClusterStatus before) {
        if (!before.wasInitialized()) {
            return before;
        }
        var upgrade = switch (step) {
            case Action.RecordUpgrade first -> first.upgrade();
            case Action.StartUpgrade start -> start.upgrade();
            default -> view.upgrade().orElse(null);
        };
        var status = before.withPostgresql(new PostgresStatus(view.version(), view.oldestVersion(), upgrade));
        return view.working()
                .flatMap(view::of)
                .map(report -> whileRunning(status, report))
                .or(() -> atRest().map(status::withCondition))
                .orElse(status);
    }

    /** The pods are unready on purpose, for as long as the data need. */
    private OmniSqlClusterStatus whileRunning(OmniSqlClusterStatus before, UpgradeReport report) {
        String why = report.message();
        var status = before.withPhase(UPGRADING)
                .withCondition(notUpgraded(report.phase().name(), why))
                .withCondition(Conditions.dated(context, Condition.READY, FALSE, UPGRADING, why))
                .withCondition(Conditions.dated(context, Condition.PROGRESSING, TRUE, UPGRADING, why))
                .withCondition(Conditions.dated(context, Condition.DEGRADED, FALSE, UPGRADING, why));
        boolean serves = view.ofLeader()
                .filter(leader -> !leader.phase().pausesClients())
                .isPresent();
        return report.phase().pausesClients() && !serves
                ? status.withCondition(Conditions.dated(context, Condition.AVAILABLE, FALSE, UPGRADING, why))
                : status;
    }

    private Optional<Condition> atRest() {
        int version = view.version();
        int wanted = view.target().version();
        if (wanted > version) {
            return Optional.of(pending());
        }
        if (wanted < version) {
            return Optional.of(
                    wanted >= view.oldestVersion()
                            ? notUpgraded(Phase.RollingBack.name(), step.why())
                            : notUpgraded(
                                    IRREVERSIBLE,
                                    "a rollback could lose writes, so the cluster keeps its version. Set postgresql.version to "
                                            + version));
        }
        String message = "the cluster runs PostgreSQL " + version
                + (view.oldestVersion() < version ? "; until the first write you can set postgresql.version back" : "");
        return view.upgrade()
                .map(last -> last.to() == version
                        ? Conditions.dated(context, Condition.UPGRADED, TRUE, Condition.UPGRADED, message)
                        : notUpgraded(
                                Phase.RollingBack.name(),
                                "the pods keep their image until all nodes report PostgreSQL " + version));
    }

    private Condition pending() {
        String cause = view.ofLeader().map(UpgradeReport::message).orElse("");
        if (view.hasFailed()) {
            return notUpgraded(
                    FAILED,
                    "the upgrade was rolled back; a new value of the annotation %s repeats it. Cause: %s"
                            .formatted(PostgresStatus.RETRY, cause));
        }
        if (!(step instanceof Action.Idle)
                || view.cluster().wanted().paused()
                || view.leader().isEmpty()) {
            return notUpgraded(PREPARING, step.why());
        }
        if (view.leaderIsIn(Phase.Refused)) {
            return notUpgraded(
                    REFUSED, "a check has failed, and is repeated later. The data are unchanged. Cause: " + cause);
        }
        if (view.ofLeader().isEmpty()) {
            return notUpgraded(
                    REFUSED,
                    "the leader does not answer about upgrades. If it runs an earlier release, change images.node");
        }
        return notUpgraded(
                PREPARING,
                view.target().awaitsImport() ? "the import must end first" : "the checks are repeated later");
    }

    private Condition notUpgraded(String reason, String message) {
        return Conditions.dated(context, Condition.UPGRADED, FALSE, reason, message);
    }
}
