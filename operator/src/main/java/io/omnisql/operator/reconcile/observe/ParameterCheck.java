package io.omnisql.operator.reconcile.observe;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.omnisql.admin.ParametersRequest;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.dependent.desired.AcceptedParameters;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.PodView;
import io.omnisql.operator.plan.upgrade.UpgradeView;
import io.omnisql.operator.reconcile.admin.NodeAdminClient;
import io.omnisql.operator.reconcile.admin.NodeRefusal;
import io.omnisql.operator.reconcile.kubernetes.FailureReport;
import io.omnisql.operator.reconcile.kubernetes.Ownership;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of PostgreSQL for one reconciliation. Changed ones reach the pods only after a running node has accepted them.
 *
 * @param problem why they are not those of the spec; null if they are
 */
public record ParameterCheck(
        AcceptedParameters accepted, @Nullable FailureReport problem) {
    /** Asks a ready node if the spec differs from what the cluster's ConfigMaps store. Parameters of a new version wait until no rollback is possible. */
    public static ParameterCheck of(
            OmniSqlCluster cluster,
            Observation observation,
            UpgradeView upgrade,
            Stream<ConfigMap> configMaps,
            NodeAdminClient admin) {
        var wanted = AcceptedParameters.of(cluster)
                .knownTo(PostgresVersion.parse(Integer.toString(upgrade.oldestVersion())));
        var stored = configMaps
                .filter(found -> Ownership.isOwn(found, cluster))
                .flatMap(found -> AcceptedParameters.in(found).stream())
                .findFirst()
                .orElse(wanted);
        if (stored.values().equals(wanted.values()) || cluster.getSpec().paused() || upgrade.isRunning()) {
            return new ParameterCheck(stored, null);
        }
        // Without a ready node the change goes ahead: it may correct the value with which PostgreSQL does not start.
        // A standby cluster checks no parameters.
        return observation.view().pods().stream()
                .filter(pod ->
                        pod.ready() && observation.readinessOf(pod.ordinal()).standby() == null)
                .sorted(Comparator.comparing((PodView pod) -> pod.terminating() || pod.answer() == null))
                .flatMap(pod -> observation.access(pod).stream())
                .findFirst()
                .map(node -> ask(admin, node, stored, wanted.values()))
                .orElseGet(() -> new ParameterCheck(AcceptedParameters.byRestart(wanted.values()), null));
    }

    private static ParameterCheck ask(
            NodeAdminClient admin, NodeAdminClient.Access node, AcceptedParameters stored, Map<String, String> wanted) {
        Optional<String> objection;
        try {
            objection = admin.change(node, "parameters/check", () -> new ParametersRequest(wanted));
        } catch (NodeRefusal unanswered) {
            return new ParameterCheck(
                    stored,
                    new FailureReport(
                            "NodeRefused",
                            "postgresql.parameters are not checked yet: " + unanswered.getMessage(),
                            true));
        }
        if (objection.isEmpty()) {
            return new ParameterCheck(new AcceptedParameters(wanted, stored.restartToken()), null);
        }
        if (objection.get().equals(NodeAdminClient.UNKNOWN_REQUEST)) { // Such a release does not reload either.
            return new ParameterCheck(AcceptedParameters.byRestart(wanted), null);
        }
        String message = "postgresql.parameters are refused, and the previous ones stay in force: " + objection.get();
        return new ParameterCheck(stored, new FailureReport(FailureReport.PARAMETERS_REFUSED, message, false));
    }

    /** A cluster is not idle while a check is still to come. */
    public Action before(Action step) {
        return step instanceof Action.Idle && problem != null && problem.passing()
                ? new Action.Await(Action.Subject.PODS, problem.message())
                : step;
    }

    /** The refusal to report, if there is one. */
    public List<FailureReport> refusals() {
        return problem == null || problem.passing() ? List.of() : List.of(problem);
    }
}
