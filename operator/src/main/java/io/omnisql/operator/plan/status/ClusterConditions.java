package io.omnisql.operator.plan.status;

import static io.omnisql.operator.api.Condition.FALSE;
import static io.omnisql.operator.api.Condition.TRUE;
import static io.omnisql.operator.plan.model.Conditions.dated;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.plan.certificate.CertificateStatus;
import io.omnisql.operator.plan.members.RecoveryPlan;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.PodView;
import io.omnisql.operator.plan.model.StatusContext;
import io.omnisql.operator.plan.model.Voters;
import io.omnisql.operator.plan.upgrade.UpgradeProgress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Computes the conditions that every cluster has. */
public final class ClusterConditions {
    /** Reason of the conditions about a rollout that stopped. */
    static final String ROLLOUT_STUCK = "RolloutStuck";

    /** Phase, and reason of conditions, while a member is fenced. */
    static final String FENCED = "Fenced";

    private static final String STARTING = "Starting";

    private ClusterConditions() {}

    static List<Condition> of(ClusterView view, Action action, StatusContext context) {
        var always = List.of(
                initialized(view, context),
                available(view, context),
                quorumSafe(view, context),
                progressing(view, action, context),
                degraded(view, action, context),
                certificatesValid(view.certificates(), context),
                dated(context, Condition.RECONCILED, TRUE, "Reconciled", "the last reconciliation succeeded"),
                ready(view, action, context));
        return Stream.concat(always.stream(), RecoveryPlan.condition(view, context).stream())
                .toList();
    }

    private static Condition initialized(ClusterView view, StatusContext context) {
        boolean isBootstrapped = view.initialized() || view.voters().isPresent();
        return isBootstrapped
                ? dated(context, Condition.INITIALIZED, TRUE, "Bootstrapped", "the cluster exists")
                : dated(context, Condition.INITIALIZED, FALSE, "Bootstrapping", "the cluster is not bootstrapped yet");
    }

    private static Condition available(ClusterView view, StatusContext context) {
        if (view.voters().flatMap(Voters::leader).isPresent()) {
            return dated(context, Condition.AVAILABLE, TRUE, "LeaderKnown", "a quorum of voters has a leader");
        }
        if (view.wanted().hibernate()) {
            return dated(context, Condition.AVAILABLE, FALSE, "Hibernating", "no node runs");
        }
        String reason = view.initialized() || view.voters().isPresent() ? "NoLeader" : "Bootstrapping";
        return dated(context, Condition.AVAILABLE, FALSE, reason, "no quorum of voters answers and has a leader");
    }

    private static Condition quorumSafe(ClusterView view, StatusContext context) {
        var voters = view.voters();
        if (voters.isEmpty()) {
            return dated(context, Condition.QUORUM_SAFE, FALSE, "NoVoters", "no voters are known");
        }
        if (voters.get().count() == 1) {
            return dated(context, Condition.QUORUM_SAFE, FALSE, "SingleVoter", "one voter tolerates no failure");
        }
        return voters.get().healthy().size() > voters.get().configuration().majority()
                ? dated(context, Condition.QUORUM_SAFE, TRUE, "QuorumSafe", "any one voter may be stopped")
                : dated(context, Condition.QUORUM_SAFE, FALSE, "NoSpareVoter", "no voter may be stopped now");
    }

    /** Whether the action waits for the end of a fence. */
    public static boolean isFenced(Action action) {
        return action instanceof Action.Await await && await.subject() == Action.Subject.FENCE;
    }

    private static Condition progressing(ClusterView view, Action action, StatusContext context) {
        if (isFenced(action)) {
            return dated(context, Condition.PROGRESSING, FALSE, FENCED, action.why());
        }
        var stuck = stuckPod(view);
        if (stuck.isPresent()) {
            return dated(context, Condition.PROGRESSING, FALSE, ROLLOUT_STUCK, stuck.get());
        }
        return action instanceof Action.Idle idle
                ? dated(context, Condition.PROGRESSING, FALSE, "Idle", idle.why())
                : dated(context, Condition.PROGRESSING, TRUE, reason(action), action.why());
    }

    private static String reason(Action action) {
        return action instanceof Action.Await await
                ? switch (await.subject()) {
                    case NAMES -> NameConflict.REASON;
                    case REFUSAL -> "ObjectRefused";
                    case CERTIFICATE -> "AwaitingCertificate";
                    case BOOTSTRAP -> "AwaitingBootstrap";
                    case PODS -> "AwaitingPods";
                    case CATCHING_UP -> "CatchingUp";
                    case MIGRATION -> "AwaitingMigration";
                    case UPGRADE -> UpgradeProgress.UPGRADING;
                    case FENCE -> FENCED;
                    case QUORUM -> "AwaitingQuorum";
                }
                : action.getClass().getSimpleName();
    }

    private static Condition degraded(ClusterView view, Action action, StatusContext context) {
        if (isFenced(action)) {
            return dated(context, Condition.DEGRADED, TRUE, FENCED, action.why());
        }
        var stuck = stuckPod(view);
        if (stuck.isPresent()) {
            return dated(context, Condition.DEGRADED, TRUE, ROLLOUT_STUCK, stuck.get());
        }
        if (view.wanted().hibernate() || view.voters().isEmpty()) {
            return view.initialized() && !view.wanted().hibernate()
                    ? dated(context, Condition.DEGRADED, TRUE, "NoMemberAnswers", "no member answers")
                    : dated(context, Condition.DEGRADED, FALSE, "NoMembers", "no node votes");
        }
        var unhealthy = view.voters().get().configuration().members().stream()
                .filter(member -> !view.voters().get().isHealthy(member))
                .filter(member ->
                        view.pod(member.ordinal()).filter(PodView::isDraining).isEmpty()) // It is about to leave.
                .map(member -> Long.toString(member.memberId()))
                .toList();
        if (!unhealthy.isEmpty() && isFirstStart(context)) {
            return dated(context, Condition.DEGRADED, FALSE, STARTING, "the nodes start");
        }
        return unhealthy.isEmpty()
                ? dated(context, Condition.DEGRADED, FALSE, "VotersHealthy", "all voters are healthy")
                : dated(
                        context,
                        Condition.DEGRADED,
                        TRUE,
                        "MembersNotWell",
                        "unhealthy members: " + String.join(", ", unhealthy));
    }

    /** Whether the voters have not all been healthy since the cluster was created, upgraded or woke up. A slow start ends as a stuck rollout. */
    private static boolean isFirstStart(StatusContext context) {
        return context.previous().conditionsOrNone().stream()
                .filter(before -> before.type().equals(Condition.DEGRADED))
                .allMatch(before -> before.reason().equals("NoMembers")
                        || before.reason().equals(UpgradeProgress.UPGRADING)
                        || before.reason().equals(STARTING));
    }

    /** A pod of the newest template that is not ready after the progress deadline. It stops the rollout. */
    static Optional<String> stuckPod(ClusterView view) {
        return view.pods().stream()
                .filter(pod -> !pod.ready() && !view.isOutdated(pod))
                .filter(pod -> view.isOlderThan(pod, view.wanted().progressDeadline()))
                .findFirst()
                .map(pod -> "%s is not ready after %d seconds"
                        .formatted(pod.name(), view.wanted().progressDeadline().toSeconds()));
    }

    private static Condition certificatesValid(CertificateStatus status, StatusContext context) {
        return dated(context, Condition.CERTIFICATES_VALID, status.status(), status.reason(), status.message());
    }

    private static Condition ready(ClusterView view, Action action, StatusContext context) {
        int wanted = view.wanted().replicas();
        boolean all = view.voters()
                .filter(voters -> voters.count() == wanted && voters.allHealthy())
                .filter(voters -> voters.leader().isPresent())
                .isPresent();
        boolean upToDate = view.pods().stream().noneMatch(view::isOutdated);
        if (all && upToDate && action instanceof Action.Idle) {
            return dated(
                    context,
                    Condition.READY,
                    TRUE,
                    "AllMembersReady",
                    "%d of %d voters are ready".formatted(wanted, wanted));
        }
        if (view.wanted().hibernate()) {
            return dated(context, Condition.READY, FALSE, "Hibernating", "no node runs");
        }
        String reason = !all ? "MembersNotReady" : upToDate ? "StepUnderWay" : "RollingOut";
        return dated(context, Condition.READY, FALSE, isFenced(action) ? FENCED : reason, action.why());
    }
}
