package io.omnisql.operator.dependent.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.utils.Serialization;
import io.omnisql.operator.GoldenFile;
import io.omnisql.operator.api.SampleCluster;
import io.omnisql.operator.dependent.desired.AcceptedParameters;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.DesiredState.Credentials;
import io.omnisql.operator.dependent.desired.DesiredState.ReleaseImages;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.desired.PodVersions;
import io.omnisql.operator.dependent.network.MetricsNetworkPolicy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MonitoringObjectsTest {
    private static final Path ALERTS = Path.of("../compose/prometheus/alerts.yml");
    private static final Path DASHBOARD = Path.of("../compose/grafana/dashboards/omnisql.json");

    private static DesiredState desired(String more) {
        var cluster = SampleCluster.ofYaml("""
                apiVersion: omnisql.io/v1alpha1
                kind: OmniSqlCluster
                metadata: {name: orders}
                spec: {storage: {size: 2Gi}, %s}
                """.formatted(more));
        return new DesiredState(
                cluster,
                AcceptedParameters.of(cluster),
                PodVersions.of(cluster),
                new ReleaseImages("node", "postgres"),
                3,
                "2Gi",
                3,
                true,
                new Credentials("owner", "admin", "peers"),
                null,
                null,
                null,
                null);
    }

    private static List<String> kinds(String more) {
        return MonitoringObjects.of(desired(more)).stream()
                .map(object -> object.getKind())
                .toList();
    }

    @Test
    void createsPodMonitorAndAlertRules() {
        var desired = desired(
                "monitoring: {podMonitor: {enabled: true, labels: {release: prometheus}}, prometheusRule: {enabled: true},"
                        + " queries: [{name: one, sql: SELECT 1 AS value}]}");

        String yaml = MonitoringObjects.of(desired).stream()
                .map(Serialization::asYaml)
                .collect(Collectors.joining());
        yaml += MetricsNetworkPolicy.desired(desired).map(Serialization::asYaml).orElseThrow();

        GoldenFile.check(Path.of("src/test/resources/golden", "monitoring.yaml"), yaml);
    }

    @Test
    void createsNoMonitoringObjectsByDefault() {
        assertThat(kinds("replicas: 3")).isEmpty();
        assertThat(kinds("monitoring: {podMonitor: {enabled: true}}")).containsExactly("PodMonitor");
        assertThat(MetricsNetworkPolicy.desired(desired("replicas: 3"))).isEmpty();
    }

    @Test
    void hibernatedClusterHasNoAlertRules() {
        assertThat(kinds("hibernate: true, monitoring: {podMonitor: {enabled: true}, prometheusRule: {enabled: true}}"))
                .containsExactly("PodMonitor");
    }

    @Test
    void userLabelsCannotReplaceTheManagedByLabel() {
        var stolen =
                desired("monitoring: {podMonitor: {enabled: true, labels: {app.kubernetes.io/managed-by: somebody}}}");

        assertThat(MonitoringObjects.of(stolen).getFirst().getMetadata().getLabels())
                .containsEntry(Names.MANAGED_BY, Names.OPERATOR);
    }

    @Test
    void alertExpressionsSelectOnlyTheirCluster() {
        var names = new Names("shop", "orders");

        String cluster = "namespace=\"shop\",app_kubernetes_io_instance=\"orders\"";
        assertThat(AlertRules.narrowed("sum(omnisql_leader) != 1 or absent(omnisql_leader)", names))
                .isEqualTo("sum(omnisql_leader{%1$s}) != 1 or absent(omnisql_leader{%1$s})".formatted(cluster));
        assertThat(AlertRules.narrowed("up{job=\"omnisql\"} == 0", names))
                .isEqualTo("up{%s,job=\"omnisql\"} == 0".formatted(cluster));
    }

    @Test
    void rulesOfNodesAndRoutersContainAllAlertsOfTheFile() throws IOException {
        long inFile = Files.readAllLines(ALERTS).stream()
                .filter(line -> line.strip().startsWith("- alert:"))
                .count();

        var names = new Names("shop", "orders");

        assertThat(inFile).isPositive();
        assertThat(Stream.concat(AlertRules.of(names).stream(), AlertRules.ofRouters(names).stream()))
                .hasSize(2)
                .flatMap(group -> List.copyOf((List<?>) group.getOrDefault("rules", List.of())))
                .hasSize((int) inFile);
    }

    /** A read replica never lags behind its own decided index, so that the difference of its indexes hides its lag. */
    @Test
    void alertAndDashboardIncludeTheLagOfReadReplicas() {
        for (Path file : List.of(ALERTS, DASHBOARD)) {
            assertThat(read(file))
                    .contains("omnisql_lag_entries")
                    .doesNotContain("omnisql_decided_index - omnisql_applied_index");
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
