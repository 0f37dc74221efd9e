package io.omnisql.operator.plan.model;

import io.omnisql.operator.plan.certificate.CertificateStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The observed state of a cluster.
 *
 * @param podSet the StatefulSet; null if it does not exist
 * @param pods sorted by ordinal
 * @param initialized the cluster was bootstrapped once, so a node with an empty disk has lost its data
 * @param lastVoters number of pods that the last known voters need; 0 if no voters were ever known
 * @param recovery the {@code forceNewCluster} order and its progress
 * @param handOverRefusedAt when a transfer of leadership last failed
 */
public record ClusterView(
        Wanted wanted,
        @Nullable PodSetView podSet,
        List<PodView> pods,
        List<ClaimView> claims,
        boolean initialized,
        int lastVoters,
        Recovery recovery,
        @Nullable Instant handOverRefusedAt,
        CertificateStatus certificates,
        Instant now) {
    private static final Duration HAND_OVER_PAUSE = Duration.ofMinutes(1);

    /** Copies the lists and sorts them by ordinal. */
    public ClusterView {
        pods = pods.stream().sorted(Comparator.comparingInt(PodView::ordinal)).toList();
        claims = claims.stream()
                .sorted(Comparator.comparingInt(ClaimView::ordinal))
                .toList();
    }

    /** The pod with that ordinal. */
    public Optional<PodView> pod(int ordinal) {
        return pods.stream().filter(pod -> pod.ordinal() == ordinal).findFirst();
    }

    /** The newest configuration that any node reports; empty before the bootstrap, or if no node answers. */
    public Optional<Voters> voters() {
        return pods.stream()
                .filter(pod -> !isFormer(pod))
                .flatMap(pod -> Optional.ofNullable(pod.answer()).stream())
                .flatMap(answer -> Optional.ofNullable(answer.configuration()).stream())
                .max(Comparator.comparingLong(Configuration::id))
                .map(newest -> new Voters(newest, this));
    }

    /** Name of the pod in which the leader runs; empty if no leader is known or its pod is not ready. */
    public Optional<String> leaderPod() {
        return voters().flatMap(voters ->
                voters.leader().filter(voters::isHealthy).flatMap(voters::podOf).map(PodView::name));
    }

    /** The pod that answers local reads while no member takes clients: the most advanced one that lacks only a leader. */
    public Optional<String> lastResortPod() {
        List<PodView> current = pods.stream()
                .filter(pod -> !pod.terminating() && !isFormer(pod))
                .toList();
        if (current.stream().anyMatch(PodView::takesClients)) {
            return Optional.empty();
        }
        return current.stream()
                .filter(PodView::lacksLeader)
                .max(Comparator.comparingLong((PodView pod) ->
                                pod.answer() == null ? -1 : pod.answer().appliedIndex())
                        .thenComparingInt(PodView::ordinal))
                .map(PodView::name);
    }

    /** UID of the cluster to which the newest configuration belongs. */
    public Optional<String> clusterUid() {
        return pods.stream()
                .filter(pod -> !isFormer(pod))
                .flatMap(pod -> Optional.ofNullable(pod.answer()).stream())
                .filter(answer -> answer.configuration() != null && answer.clusterUid() != null)
                .max(Comparator.comparingLong(MemberAnswer::configurationId))
                .flatMap(answer -> Optional.ofNullable(answer.clusterUid()));
    }

    /** Whether the volume of the pod belongs to a member from before a recovery. The answers of its node are then ignored. */
    public boolean isFormer(PodView pod) {
        return claims.stream().anyMatch(claim -> claim.ordinal() == pod.ordinal() && recovery.isFormer(claim));
    }

    /** Whether the pod was created from an older template than the newest one. */
    public boolean isOutdated(PodView pod) {
        return podSet != null && podSet.settled() && !pod.revision().equals(podSet.revision());
    }

    /**
     * Whether a transfer of leadership may be tried. After a failure the operator waits before the next try and continues without a
     * transfer.
     */
    public boolean mayHandOver() {
        return handOverRefusedAt == null
                || handOverRefusedAt.plus(HAND_OVER_PAUSE).isBefore(now);
    }

    /** Whether the claim is older than the given age. */
    public boolean isOlderThan(ClaimView claim, Duration age) {
        return claim.since().plus(age).isBefore(now);
    }

    /** Whether the state of the pod has not changed for longer than the given time. */
    public boolean isOlderThan(PodView pod, Duration age) {
        return pod.since().plus(age).isBefore(now);
    }
}
