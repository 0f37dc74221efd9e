package io.omnisql.operator.plan.members;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.ForceNewCluster;
import io.omnisql.operator.api.RecoveryStatus;
import io.omnisql.operator.api.RecoveryStatus.Phase;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.Action.Await;
import io.omnisql.operator.plan.model.Action.ChooseSurvivor;
import io.omnisql.operator.plan.model.Action.DeleteClaim;
import io.omnisql.operator.plan.model.Action.Recover;
import io.omnisql.operator.plan.model.Action.Subject;
import io.omnisql.operator.plan.model.ClaimView;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.Conditions;
import io.omnisql.operator.plan.model.PodView;
import io.omnisql.operator.plan.model.StatusContext;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Plans the recovery from a lost quorum, which needs an order from a user. The operator records a survivor in the status, waits for a
 * while, and then makes it a new cluster. When the new cluster has a healthy leader, the operator deletes the volumes of all former members.
 * {@link MembershipPlan} adds new members as usual.
 */
public final class RecoveryPlan {
    private RecoveryPlan() {}

    /** The next action; empty if this plan has nothing to do. */
    public static Optional<Action> next(ClusterView view) {
        return order(view).or(() -> former(view));
    }

    private static Optional<Action> order(ClusterView view) {
        var record = RecoveryRecord.after(view);
        if (record != null && record.phase() == Phase.CarriedOut && !isWritten(view, record)) {
            // The record counts all other volumes as former ones, so no new member may join before it is written.
            return Optional.of(new Await(Subject.QUORUM, record.message()));
        }
        if (record == null || record.phase() != Phase.Chosen || view.recovery().order() == null) {
            return Optional.empty();
        }
        return RecoveryRecord.podOf(view, record)
                .filter(pod -> isOf(record, pod))
                .map(pod -> {
                    if (!isWritten(view, record)) {
                        return new ChooseSurvivor(pod, record.message());
                    }
                    return RecoveryRecord.isDue(view, record)
                            ? new Recover(pod, record.clusterUid(), record.message())
                            : new Await(Subject.QUORUM, record.message());
                });
    }

    /**
     * Whether the node still belongs to the cluster in the order. If it has a new cluster UID, it is already recovering and needs no
     * second request.
     */
    private static boolean isOf(RecoveryStatus record, PodView pod) {
        return pod.answer() != null && record.clusterUid().equals(pod.answer().clusterUid());
    }

    /** Whether the status already names the survivor and the phase. The operator acts only after that. */
    private static boolean isWritten(ClusterView view, RecoveryStatus record) {
        var written = view.recovery().record();
        return written != null
                && written.phase() == record.phase()
                && written.since().equals(record.since())
                && Objects.equals(written.survivor(), record.survivor());
    }

    /**
     * Deletes the volumes of former members once the new cluster has a healthy leader. Several former members that return could form a
     * quorum of the old cluster. Until the leader's PostgreSQL runs, their volumes may contain the only usable copy of the database.
     */
    private static Optional<Action> former(ClusterView view) {
        boolean serves = view.leaderPod().isPresent();
        return view.claims().stream()
                .filter(claim -> serves && view.recovery().isFormer(claim))
                .filter(claim -> claim.ordinal() < PodCountPlan.replicas(view))
                .flatMap(claim -> discard(view, claim).stream())
                .findFirst();
    }

    private static Optional<Action> discard(ClusterView view, ClaimView claim) {
        return claim.terminating()
                ? RepairPlan.release(view, claim)
                : Optional.of(new DeleteClaim(
                        claim, "volume %s belongs to a member of the former cluster".formatted(claim.name())));
    }

    /** The condition for the order; empty if the spec contains none. */
    public static Optional<Condition> condition(ClusterView view, StatusContext context) {
        return Optional.ofNullable(view.recovery().order())
                .map(order -> condition(view, context, order, RecoveryRecord.after(view)));
    }

    private static Condition condition(
            ClusterView view, StatusContext context, ForceNewCluster order, @Nullable RecoveryStatus record) {
        if (record == null || !record.clusterUid().equals(order.acknowledgeDataLoss())) {
            return waiting(view, context, order);
        }
        return switch (record.phase()) {
            case Chosen -> {
                var due = Instant.parse(record.since()).plus(RecoveryRecord.WATCH);
                String message =
                        "%s, not before %s; until then the order can be withdrawn".formatted(record.message(), due);
                yield dated(context, Condition.UNKNOWN, "SurvivorChosen", message);
            }
            case CarriedOut -> dated(context, Condition.TRUE, "CarriedOut", record.message());
            case Refused ->
                dated(
                        context,
                        Condition.FALSE,
                        "Refused",
                        record.message() + "; the order will not be carried out: remove it before you add it again");
        };
    }

    private static Condition waiting(ClusterView view, StatusContext context, ForceNewCluster order) {
        var uid = view.clusterUid();
        if (uid.isPresent() && !uid.get().equals(order.acknowledgeDataLoss())) {
            String message =
                    "the order names cluster %s, but this is %s".formatted(order.acknowledgeDataLoss(), uid.get());
            return dated(context, Condition.FALSE, "OtherCluster", message);
        }
        return dated(context, Condition.FALSE, "NoSurvivor", "no possible survivor answers");
    }

    private static Condition dated(StatusContext context, String status, String reason, String message) {
        return Conditions.dated(context, Condition.NEW_CLUSTER_FORCED, status, reason, message);
    }
}
