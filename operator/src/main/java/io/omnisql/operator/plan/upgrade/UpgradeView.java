package io.omnisql.operator.plan.upgrade;

import io.omnisql.operator.api.PostgresStatus;
import io.omnisql.operator.api.PostgresStatus.Upgrade;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.PodView;
import io.omnisql.operator.plan.model.Voters;
import io.omnisql.operator.plan.upgrade.UpgradeReport.Phase;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The wanted and the observed major version of PostgreSQL.
 *
 * @param stored from the previous status
 * @param reports by the UID of the pod
 * @param readersLag the version was set back, and a read replica may still have data of the new one
 */
public record UpgradeView(
        ClusterView cluster,
        Target target,
        @Nullable PostgresStatus stored,
        Map<String, UpgradeReport> reports,
        boolean readersLag) {
    /**
     * What the resource asks for.
     *
     * @param retry the value of the annotation {@link PostgresStatus#RETRY}
     * @param awaitsImport an import is not done yet
     */
    public record Target(int version, String image, String retry, boolean hasBackups, boolean awaitsImport) {}

    /** The version of the data. Only a leader knows it: another member may have missed an upgrade or its rollback. */
    public int version() {
        return ofLeader().map(UpgradeReport::version).orElse(stored == null ? target.version() : stored.version());
    }

    /** The oldest version to which the cluster may still return. */
    public int oldestVersion() {
        int known = ofLeader()
                .filter(_ -> !isRunning())
                .map(leader ->
                        leader.reversible() ? upgrade().map(Upgrade::from).orElse(version()) : version())
                .orElse(stored == null ? version() : stored.oldestVersion());
        return Math.min(known, version());
    }

    /** The stored upgrade. If the spec names another version, it stays until all nodes are known to need its image no longer. */
    public Optional<Upgrade> upgrade() {
        return Optional.ofNullable(stored)
                .map(PostgresStatus::upgrade)
                .filter(last ->
                        last.to() == target.version() || version() > target.version() || readersLag || !votersAgree())
                .map(last -> last.to() == target.version() ? last.withImage(target.image()) : last);
    }

    /** Whether a node works on an upgrade or its rollback. */
    public boolean isRunning() {
        return working().isPresent();
    }

    /** The pod that speaks for a running upgrade: the most advanced one of the newest attempt. */
    Optional<PodView> working() {
        return cluster.pods().stream()
                .filter(pod -> of(pod).filter(report -> report.phase().isRunning() && report.attempts() == attempts())
                        .isPresent())
                .max(Comparator.comparing(pod -> of(pod).orElseThrow().phase()));
    }

    /** Whether the stored upgrade was rolled back, and nobody has asked for another try. */
    boolean hasFailed() {
        return upgrade()
                .filter(last -> last.retry().equals(target.retry()))
                .flatMap(last -> ofLeader()
                        .filter(leader -> attempts() > last.earlierAttempts() && leader.version() < last.to()))
                .isPresent();
    }

    /** A new member knows none of the earlier attempts. */
    long attempts() {
        return reports.values().stream()
                .mapToLong(UpgradeReport::attempts)
                .max()
                .orElse(0);
    }

    boolean leaderIsIn(Phase phase) {
        return ofLeader().filter(leader -> leader.phase() == phase).isPresent();
    }

    Optional<PodView> leader() {
        return cluster.voters().flatMap(voters -> voters.leader().flatMap(voters::podOf));
    }

    Optional<UpgradeReport> ofLeader() {
        return leader().flatMap(this::of);
    }

    Optional<UpgradeReport> of(PodView pod) {
        return cluster.isFormer(pod) ? Optional.empty() : Optional.ofNullable(reports.get(pod.uid()));
    }

    private boolean votersAgree() {
        if (isRunning() || ofLeader().isEmpty()) {
            return false;
        }
        Voters voters = cluster.voters().orElseThrow();
        return voters.configuration().members().stream()
                .allMatch(member -> voters.podOf(member)
                        .flatMap(this::of)
                        .filter(report -> report.version() == version())
                        .isPresent());
    }
}
