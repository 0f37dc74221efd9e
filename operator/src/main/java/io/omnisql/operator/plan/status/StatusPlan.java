package io.omnisql.operator.plan.status;

import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.api.OmniSqlClusterStatus.MemberStatus;
import io.omnisql.operator.plan.backup.RestoreStatus;
import io.omnisql.operator.plan.members.PodCountPlan;
import io.omnisql.operator.plan.members.RecoveryRecord;
import io.omnisql.operator.plan.migration.MigrationStatus;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.Action.Await;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.MemberAnswer;
import io.omnisql.operator.plan.model.MemberAnswer.State;
import io.omnisql.operator.plan.model.PodView;
import io.omnisql.operator.plan.model.StatusContext;
import io.omnisql.operator.plan.model.Voters;
import io.omnisql.operator.plan.upgrade.UpgradeProgress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Builds the status. It is a pure function of the observed state and the planned action: equal input gives an equal status. */
public final class StatusPlan {
    private StatusPlan() {}

    /** The status; equal to the previous one if nothing relevant changed. */
    public static OmniSqlClusterStatus of(ClusterView view, Action action, StatusContext context) {
        var voters = view.voters();
        var previous = context.previous();
        int ready = voters.map(known -> known.healthy().size()).orElse(0);
        int count = voters.map(Voters::count).orElseGet(() -> previous.replicas() == null ? 0 : previous.replicas());
        return new OmniSqlClusterStatus(
                context.generation(),
                phase(view, action, ready, Objects.requireNonNullElse(previous.phase(), "")),
                ready + "/" + view.wanted().replicas(),
                count,
                ready,
                context.selector(),
                version(view),
                view.clusterUid().orElse(previous.clusterUid()),
                leaderPod(voters),
                voters.map(known -> known.configuration().id()).orElse(previous.configurationId()),
                voters.map(known -> known.configuration().nextMemberId()).orElse(previous.nextMemberId()),
                members(view),
                null,
                null,
                action instanceof Action.Idle ? null : action.why(),
                context.connection(),
                RecoveryRecord.after(view),
                null,
                null,
                ClusterConditions.of(view, action, context));
    }

    private static @Nullable String leaderPod(Optional<Voters> voters) {
        return voters.flatMap(known -> known.leader().flatMap(known::podOf))
                .map(PodView::name)
                .orElse(null);
    }

    private static @Nullable String version(ClusterView view) {
        var versions = view.pods().stream()
                .flatMap(pod -> Optional.ofNullable(pod.answer()).stream())
                .map(MemberAnswer::version)
                .distinct()
                .toList();
        return versions.isEmpty() ? null : versions.size() == 1 ? versions.getFirst() : "mixed";
    }

    private static List<MemberStatus> members(ClusterView view) {
        return view.pods().stream().map(pod -> member(view, pod)).toList();
    }

    private static MemberStatus member(ClusterView view, PodView pod) {
        var answer = pod.answer();
        if (answer == null) {
            return new MemberStatus(
                    pod.ordinal(), pod.name(), null, null, "Unknown", null, null, !view.isOutdated(pod));
        }
        return new MemberStatus(
                pod.ordinal(),
                pod.name(),
                answer.memberId(),
                role(view, pod, answer),
                view.isFormer(pod) ? "Former" : state(answer.state()),
                answer.caughtUp(),
                answer.version(),
                !view.isOutdated(pod));
    }

    private static @Nullable String role(ClusterView view, PodView pod, MemberAnswer answer) {
        if (answer.state() != State.VOTING || view.isFormer(pod)) {
            return null;
        }
        boolean leads = view.voters()
                .flatMap(Voters::leader)
                .filter(leader -> Objects.equals(leader.memberId(), answer.memberId()))
                .filter(leader -> leader.ordinal() == pod.ordinal())
                .isPresent();
        return leads ? "Leader" : "Follower";
    }

    private static String state(State state) {
        return switch (state) {
            case JOINING -> "Joining";
            case LEARNER -> "Learner";
            case VOTING -> "Voting";
            case RETIRED -> "Retired";
        };
    }

    private static String phase(ClusterView view, Action action, int ready, String before) {
        if (view.wanted().paused()) {
            return "Paused";
        }
        if (view.wanted().hibernate() && PodCountPlan.replicas(view) == 0) {
            return "Hibernated";
        }
        if (action instanceof Await await && await.subject() == Action.Subject.NAMES) {
            return "Blocked";
        }
        if (ClusterConditions.isFenced(action)) {
            return ClusterConditions.FENCED;
        }
        if (view.voters().isEmpty()) {
            return view.initialized() ? "Unavailable" : "Bootstrapping";
        }
        boolean waitsAsPlanned = waitsForItsPods(view, view.voters().get(), action);
        if (waitsAsPlanned && (before.equals("Bootstrapping") || before.equals(RestoreStatus.RESTORING))) {
            return before;
        }
        if (ready < view.voters().get().configuration().majority()) {
            return "Unavailable";
        }
        if (waitsAsPlanned && before.equals("RollingOut")) {
            return before;
        }
        String phase = phaseOf(view, action, ready);
        boolean keepsItsSize = view.voters().get().count() == view.wanted().replicas();
        boolean replacesMember = action instanceof Action.Join || before.equals("Repairing");
        return phase.equals("Scaling") && keepsItsSize && replacesMember ? "Repairing" : phase;
    }

    private static String phaseOf(ClusterView view, Action action, int ready) {
        return switch (action) {
            case Action.Idle idle -> ready < view.wanted().replicas() ? "Degraded" : "Running";
            case Await await -> waiting(view, await);
            case Action.KeepPods pods -> "Scaling";
            case Action.Join join -> "Scaling";
            case Action.Reconfigure change -> "Scaling";
            case Action.Drain drain -> "Scaling";
            case Action.HandOver handOver -> "HandingOver";
            case Action.DeletePod delete -> hasLostItsClaim(view, delete.pod()) ? "Repairing" : "RollingOut";
            case Action.ChooseSurvivor choice -> "Recovering";
            case Action.Recover recover -> "Recovering";
            case Action.RecordUpgrade _, Action.StartUpgrade _, Action.RollBackUpgrade _, Action.FinishUpgrade _ ->
                UpgradeProgress.UPGRADING;
            case Action.Promote promote -> RestoreStatus.RESTORING;
            case Action.Retire retire -> "Repairing";
            case Action.DeleteClaim delete ->
                delete.claim().ordinal() < PodCountPlan.replicas(view) ? "Repairing" : "Scaling";

            case Action.RenewPodSet renew -> "Resizing";
        };
    }

    private static boolean hasLostItsClaim(ClusterView view, PodView pod) {
        return view.claims().stream().anyMatch(claim -> claim.ordinal() == pod.ordinal() && claim.terminating());
    }

    /** Whether the cluster has the wanted voters, and waits for pods that are within their deadline. */
    private static boolean waitsForItsPods(ClusterView view, Voters voters, Action action) {
        return action instanceof Await await
                && (await.subject() == Action.Subject.PODS || await.subject() == Action.Subject.QUORUM)
                && voters.count() == view.wanted().replicas()
                && ClusterConditions.stuckPod(view).isEmpty();
    }

    private static String waiting(ClusterView view, Await await) {
        return switch (await.subject()) {
            case NAMES, REFUSAL -> "Blocked";
            case CERTIFICATE -> "AwaitingCertificate";
            case BOOTSTRAP -> "Bootstrapping";
            case PODS -> view.pods().stream().anyMatch(view::isOutdated) ? "RollingOut" : "Scaling";
            case CATCHING_UP -> "Scaling";
            case MIGRATION -> MigrationStatus.MIGRATING;
            case UPGRADE -> UpgradeProgress.UPGRADING;
            case FENCE -> ClusterConditions.FENCED;
            case QUORUM -> "Degraded";
        };
    }
}
