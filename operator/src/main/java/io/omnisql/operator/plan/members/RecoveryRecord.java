package io.omnisql.operator.plan.members;

import io.omnisql.operator.api.ForceNewCluster;
import io.omnisql.operator.api.RecoveryStatus;
import io.omnisql.operator.api.RecoveryStatus.Phase;
import io.omnisql.operator.api.RecoveryStatus.Survivor;
import io.omnisql.operator.plan.model.ClaimView;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.Member;
import io.omnisql.operator.plan.model.MemberAnswer;
import io.omnisql.operator.plan.model.MemberAnswer.State;
import io.omnisql.operator.plan.model.PodView;
import io.omnisql.operator.plan.model.Voters;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Updates the record of a {@code forceNewCluster} order in the status. The planner needs this record, because no node knows these
 * facts: which orders are finished, which member was chosen, and which volumes must never be used again.
 */
public final class RecoveryRecord {
    /**
     * Delay between the choice of a survivor and its change. In this time the user can withdraw the order, a quorum can return, or a
     * node with more log entries can answer.
     */
    static final Duration WATCH = Duration.ofSeconds(30);

    private static final Comparator<MemberAnswer> BY_SUITABILITY = Comparator.comparing(MemberAnswer::caughtUp)
            .thenComparingLong(MemberAnswer::acceptedIndex)
            .thenComparingLong(MemberAnswer::decidedIndex);

    private RecoveryRecord() {}

    /** The record after this observation; null if there is nothing to record. */
    public static @Nullable RecoveryStatus after(ClusterView view) {
        var before = view.recovery().record();
        var order = view.recovery().order();
        if (view.wanted().paused()) {
            return before;
        }
        if (before == null) {
            return order == null ? null : begin(view, order).orElse(null);
        }
        var after = before.phase() == Phase.CarriedOut ? carriedOut(view, before) : pending(view, before);
        return after == null ? null : after.withFormerVolumes(remainingVolumes(view, after));
    }

    /** Whether the delay for withdrawal is over. */
    static boolean isDue(ClusterView view, RecoveryStatus record) {
        return !Instant.parse(record.since()).plus(WATCH).isAfter(view.now());
    }

    /** The pod of the survivor, if its node answers and still has the disk that was chosen. */
    static Optional<PodView> podOf(ClusterView view, RecoveryStatus record) {
        var survivor = record.survivor();
        return survivor == null
                ? Optional.empty()
                : view.pod(survivor.ordinal())
                        .filter(pod -> pod.answer() != null
                                && pod.answer().incarnation().equals(survivor.incarnation()));
    }

    /** A finished order is not repeated. A new order is accepted if it names the new cluster. */
    private static RecoveryStatus carriedOut(ClusterView view, RecoveryStatus before) {
        var order = view.recovery().order();
        return order == null || order.acknowledgeDataLoss().equals(before.clusterUid())
                ? before
                : begin(view, order).orElse(before);
    }

    private static @Nullable RecoveryStatus pending(ClusterView view, RecoveryStatus before) {
        var order = view.recovery().order();
        var pod = podOf(view, before);
        var successor = pod.flatMap(found -> successor(before, found));
        if (successor.isPresent()) {
            return before.carriedOut(
                    successor.get(),
                    others(view, before),
                    describe(Objects.requireNonNull(before.survivor())) + " formed a new cluster");
        }
        boolean mayBeUnderWay = before.phase() == Phase.Chosen && pod.isEmpty() && isDue(view, before);
        if (order == null || !before.isOf(order)) {
            return Optional.ofNullable(order)
                    .flatMap(another -> begin(view, another))
                    .orElse(mayBeUnderWay ? before : withdrawn(before));
        }
        return before.phase() == Phase.Refused || mayBeUnderWay ? before : chosen(view, before, order);
    }

    /** Removes the record of a withdrawn order, unless volumes of an earlier order are still to be deleted. */
    private static @Nullable RecoveryStatus withdrawn(RecoveryStatus before) {
        return before.formerVolumes().isEmpty() ? null : before.refused("the order was withdrawn");
    }

    /** UID of the new cluster, if the survivor is its only member. The order is then complete. */
    private static Optional<String> successor(RecoveryStatus before, PodView pod) {
        return Optional.ofNullable(pod.answer())
                .filter(answer ->
                        answer.clusterUid() != null && !answer.clusterUid().equals(before.clusterUid()))
                .filter(answer -> answer.configuration() != null
                        && answer.configuration().members().stream()
                                .map(Member::incarnation)
                                .toList()
                                .equals(List.of(answer.incarnation())))
                .map(MemberAnswer::clusterUid);
    }

    private static List<String> others(ClusterView view, RecoveryStatus before) {
        int ordinal = Objects.requireNonNull(before.survivor()).ordinal();
        return view.claims().stream()
                .filter(claim -> claim.ordinal() != ordinal)
                .map(ClaimView::uid)
                .toList();
    }

    private static List<String> remainingVolumes(ClusterView view, RecoveryStatus record) {
        return record.formerVolumes().stream()
                .filter(uid ->
                        view.claims().stream().anyMatch(claim -> claim.uid().equals(uid)))
                .toList();
    }

    private static RecoveryStatus chosen(ClusterView view, RecoveryStatus before, ForceNewCluster order) {
        if (isDue(view, before)) {
            return quorum(view).map(before::refused).orElse(before);
        }
        return begin(view, order)
                .filter(next -> next.phase() == Phase.Refused || !isSame(next.survivor(), before.survivor()))
                .orElse(before);
    }

    private static boolean isSame(@Nullable Survivor one, @Nullable Survivor other) {
        return one != null && other != null && one.incarnation().equals(other.incarnation());
    }

    /** Starts a record for a new order. It is empty if the order names another cluster or no possible survivor answers. */
    private static Optional<RecoveryStatus> begin(ClusterView view, ForceNewCluster order) {
        boolean isOther = !view.clusterUid().equals(Optional.of(order.acknowledgeDataLoss()));
        if (isOther || RepairPlan.severalClusters(view).isPresent()) {
            return Optional.empty();
        }
        return quorum(view)
                .map(why -> record(view, order, Phase.Refused, why, null))
                .or(() -> survivor(view, order)
                        .map(survivor -> record(
                                view, order, Phase.Chosen, describe(survivor) + " will form a new cluster", survivor)));
    }

    private static String describe(Survivor survivor) {
        return "%s, which has the entries below %d (those below %d are known to be decided),"
                .formatted(survivor.pod(), survivor.acceptedIndex(), survivor.decidedIndex());
    }

    private static RecoveryStatus record(
            ClusterView view, ForceNewCluster order, Phase phase, String why, @Nullable Survivor survivor) {
        var before = view.recovery().record();
        return new RecoveryStatus(
                order.acknowledgeDataLoss(),
                order.ordinal(),
                phase,
                view.now().truncatedTo(ChronoUnit.SECONDS).toString(),
                why,
                survivor,
                null,
                before == null ? List.of() : before.formerVolumes());
    }

    /** The reason to refuse the order, if a quorum answers. */
    private static Optional<String> quorum(ClusterView view) {
        return view.voters()
                .filter(voters ->
                        answering(voters).size() >= voters.configuration().majority())
                .map(voters -> "%d of %d voters answer, which is a quorum"
                        .formatted(answering(voters).size(), voters.count()));
    }

    private static List<Member> answering(Voters voters) {
        return voters.configuration().members().stream()
                .filter(member -> voters.podOf(member).isPresent())
                .toList();
    }

    /**
     * The voter with the most log entries among those with a usable PostgreSQL, because only such a voter can run the primary. If no voter
     * reports one, all are candidates. The node itself checks the choice and may refuse it.
     */
    private static Optional<Survivor> survivor(ClusterView view, ForceNewCluster order) {
        return view.voters().stream()
                .flatMap(voters -> answering(voters).stream().flatMap(member -> voters.podOf(member).stream()))
                .filter(pod -> pod.is(State.VOTING) && !pod.terminating())
                .filter(pod -> order.ordinal() == null || order.ordinal() == pod.ordinal())
                .max(Comparator.comparing((PodView pod) -> Objects.requireNonNull(pod.answer()), BY_SUITABILITY)
                        .thenComparing(Comparator.comparingInt(PodView::ordinal).reversed()))
                .map(RecoveryRecord::asSurvivor);
    }

    private static Survivor asSurvivor(PodView pod) {
        var answer = Objects.requireNonNull(pod.answer());
        return new Survivor(
                pod.ordinal(), pod.name(), answer.incarnation(), answer.decidedIndex(), answer.acceptedIndex());
    }
}
