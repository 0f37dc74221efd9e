package io.omnisql.operator.reconcile.observe;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.admin.UpgradeStatus;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.api.PostgresStatus;
import io.omnisql.operator.dependent.desired.DesiredState.ReleaseImages;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.plan.model.PodView;
import io.omnisql.operator.plan.upgrade.UpgradeReport;
import io.omnisql.operator.plan.upgrade.UpgradeReport.Phase;
import io.omnisql.operator.plan.upgrade.UpgradeView;
import io.omnisql.operator.reconcile.admin.NodeAdminClient;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Asks the nodes about their major version of PostgreSQL and its upgrade. */
public final class UpgradeObserver {
    private static final int MESSAGE_LENGTH_MAX = 2000;

    private final KubernetesClient client;
    private final NodeAdminClient admin;
    private final ReleaseImages images;

    public UpgradeObserver(KubernetesClient client, NodeAdminClient admin, ReleaseImages images) {
        this.client = client;
        this.admin = admin;
        this.images = images;
    }

    /** The state of the major upgrade, for the planner. */
    public UpgradeView observe(OmniSqlCluster cluster, Observation observation) {
        var spec = cluster.getSpec();
        var status = Objects.requireNonNullElseGet(cluster.getStatus(), OmniSqlClusterStatus::empty);
        var target = new UpgradeView.Target(
                spec.postgresql().majorVersion().major(),
                images.postgresFor(spec.images(), spec.postgresql()),
                cluster.getMetadata().getAnnotations().getOrDefault(PostgresStatus.RETRY, ""),
                spec.backup() != null,
                spec.fromImport().isPresent() && !status.holds(Condition.IMPORTED));
        boolean isSetBack = Optional.ofNullable(status.postgresql())
                .map(PostgresStatus::upgrade)
                .filter(last -> last.to() > target.version())
                .isPresent();
        return new UpgradeView(
                observation.view(),
                target,
                status.postgresql(),
                reports(observation),
                isSetBack && readersLag(Names.of(cluster), observation, target.version()));
    }

    private boolean readersLag(Names names, Observation observation, int version) {
        var asked =
                client
                        .pods()
                        .inNamespace(names.namespace())
                        .withLabels(names.readerSelector())
                        .list()
                        .getItems()
                        .stream()
                        .flatMap(pod ->
                                Optional.ofNullable(pod.getStatus().getPodIP())
                                        .flatMap(observation.pass()::at)
                                        .stream())
                        .map(admin::upgradeStatus)
                        .toList();
        long back = asked.stream()
                .flatMap(answer -> answer.join().stream())
                .filter(answer -> answer.version() <= version)
                .count();
        return back < Math.max(observation.readers().wanted(), asked.size());
    }

    /** Skips the nodes that have just been silent, which would cost a second timeout. */
    private Map<String, UpgradeReport> reports(Observation observation) {
        Map<String, CompletableFuture<Optional<UpgradeStatus>>> asked = new HashMap<>();
        for (PodView pod : observation.view().pods()) {
            if (pod.answer() != null || observation.readiness().containsKey(pod.uid())) {
                observation.access(pod).ifPresent(node -> asked.put(pod.uid(), admin.upgradeStatus(node)));
            }
        }
        Map<String, UpgradeReport> reports = new HashMap<>();
        asked.forEach((uid, answer) -> answer.join().ifPresent(given -> reports.put(uid, report(given))));
        return reports;
    }

    private static UpgradeReport report(UpgradeStatus answer) {
        String text = answer.problems().isEmpty() ? answer.detail() : String.join("; ", answer.problems());
        String line =
                text.substring(0, Math.min(text.length(), MESSAGE_LENGTH_MAX)).replaceAll("\\p{Cntrl}+", " ");
        Phase phase = switch (answer.phase()) {
            case NONE, CHECKED, FINISHED -> Phase.None;
            case CHECKING -> Phase.Checking;
            case REFUSED -> Phase.Refused;
            case STOPPING -> Phase.Stopping;
            case CONVERTING -> Phase.Converting;
            case COPYING -> Phase.Copying;
            case ANALYZING -> Phase.Analyzing;
            case UPGRADED -> Phase.Upgraded;
            case ROLLING_BACK -> Phase.RollingBack;
            case ROLLED_BACK -> Phase.RolledBack;
        };
        return new UpgradeReport(phase, answer.version(), answer.target(), answer.attempt(), line, answer.reversible());
    }
}
