package io.omnisql.operator.plan;

import io.omnisql.operator.plan.members.BootstrapPlan;
import io.omnisql.operator.plan.members.FencePlan;
import io.omnisql.operator.plan.members.FenceView;
import io.omnisql.operator.plan.members.MembershipPlan;
import io.omnisql.operator.plan.members.PodCountPlan;
import io.omnisql.operator.plan.members.RecoveryPlan;
import io.omnisql.operator.plan.members.RepairPlan;
import io.omnisql.operator.plan.members.RolloutPlan;
import io.omnisql.operator.plan.migration.MigrationPlan;
import io.omnisql.operator.plan.migration.MigrationView;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.volume.StoragePlan;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Selects the next action. The rules are ordered by importance: the first rule that returns an action decides. */
public final class NextStep {
    private NextStep() {}

    private static List<Function<ClusterView, Optional<Action>>> rules(FenceView fence, MigrationView migration) {
        return List.of(
                NextStep::certificate,
                PodCountPlan::podSetExists,
                StoragePlan::storageClass,
                PodCountPlan::hibernation,
                RepairPlan::endedNode,
                view -> FencePlan.next(view, fence),
                RecoveryPlan::next,
                view -> MigrationPlan.next(view, migration),
                StoragePlan::firstSize,
                BootstrapPlan::next,
                RepairPlan::severalClusters,
                PodCountPlan::everyVoterHasAPod,
                MembershipPlan::undrainStayingMembers,
                RepairPlan::pods,
                RepairPlan::volumes,
                RepairPlan::replacement,
                StoragePlan::smallerSize,
                RolloutPlan::next,
                MembershipPlan::next,
                PodCountPlan::surplus,
                StoragePlan::size,
                StoragePlan::surplus,
                RepairPlan::unhealthyVoter);
    }

    /** The next action for a cluster without a fenced member. */
    public static Action of(ClusterView view) {
        return of(view, FenceView.NONE);
    }

    /** The next action for a cluster without data of the old engine. */
    public static Action of(ClusterView view, FenceView fence) {
        return of(view, fence, MigrationView.NONE);
    }

    /** The next action. */
    public static Action of(ClusterView view, FenceView fence, MigrationView migration) {
        if (view.wanted().paused()) {
            return new Action.Idle("paused by the spec");
        }
        return rules(fence, migration).stream()
                .flatMap(rule -> rule.apply(view).stream())
                .findFirst()
                .orElseGet(() ->
                        new Action.Idle(view.wanted().hibernate() ? "hibernating" : "the cluster matches the spec"));
    }

    /** Waits for a certificate: without it Kubernetes cannot mount the volume of the Secret, and a node would not start. */
    private static Optional<Action> certificate(ClusterView view) {
        return view.certificates().lacking()
                ? Optional.of(new Action.Await(
                        Action.Subject.CERTIFICATE, view.certificates().message()))
                : Optional.empty();
    }
}
