package io.omnisql.node.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.monitoring.AlertRules;
import io.omnisql.testkit.monitoring.Dashboard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Keeps the alert rules, their sections in the manual and their tests in step, and checks the structure of the dashboards. */
class MonitoringFilesTest {
    private static final String MANUAL = "docs/monitoring.md";
    private static final Path TESTS = Path.of("src/test/java/io/omnisql/node/monitoring");
    private static final int GRID_COLUMNS = 24;

    private final AlertRules alerts = AlertRules.read();
    private final String manual = Files.readString(Path.of("..", MANUAL));

    MonitoringFilesTest() throws IOException {}

    @Test
    void manualHasASectionForEachAlertAndForNoOther() {
        assertThat(alerts.names()).isNotEmpty().doesNotHaveDuplicates();
        assertThat(matches("### (OmniSql\\w+)\n\n\\*\\*Meaning:\\*\\*(?:.+\n)+\n\\*\\*What to do:", manual))
                .isEqualTo(matches("### (OmniSql\\w+)", manual))
                .isEqualTo(alerts.names());
    }

    @Test
    void tableInTheManualHasTheSeverityAndTheDelayOfEachAlert() {
        List<String> rows = alerts.rules().stream()
                .map(rule -> "| [%s](%s) | %s | %s |"
                        .formatted(
                                rule.get("alert").asString(),
                                anchor(rule),
                                rule.at("/labels/severity").asString(),
                                rule.get("for").asString()))
                .toList();

        assertThat(manual.lines().filter(line -> line.startsWith("| [OmniSql"))).containsExactlyElementsOf(rows);
    }

    @Test
    void eachAlertLinksToItsSection() {
        assertThat(alerts.rules())
                .allSatisfy(rule ->
                        assertThat(rule.at("/annotations/runbook").asString()).isEqualTo(MANUAL + anchor(rule)));
    }

    @Test
    void eachAlertHasATestThatWaitsForIt() throws IOException {
        String tests = Files.readString(TESTS.resolve("MonitoringIT.java"))
                + Files.readString(TESTS.resolve("BackupAlertsIT.java"))
                + Files.readString(TESTS.resolve("GatewayAlertsIT.java"))
                + Files.readString(TESTS.resolve("../cluster/ChangeFeedIT.java"))
                + Files.readString(Path.of("../router/src/test/java/io/omnisql/router/RouterAlertsIT.java"));

        assertThat(matches("(?:awaitFiring|firingAt)\\(\"(\\w+)\"", tests)).hasSameElementsAs(alerts.names());
    }

    /** Otherwise a panel would show other clusters, or the heap of any Java program. */
    @ParameterizedTest
    @MethodSource("jobs")
    void dashboardSelectsTheChosenClusterInEveryMetric(String job) throws IOException {
        var dashboard = Dashboard.of(job);

        assertThat(dashboard.definition().findValuesAsString("expr"))
                .flatMap(expression -> matches("\\b((?:omnisql_\\w+|jvm_\\w+|up)\\b(?:\\{[^}]*})?)", expression))
                .isNotEmpty()
                .allSatisfy(selector -> assertThat(selector)
                        .contains(
                                "job=\"" + job + "\"",
                                "namespace=~\"$namespace\"",
                                "app_kubernetes_io_instance=~\"$cluster\""));
    }

    @ParameterizedTest
    @MethodSource("jobs")
    void dashboardUsesOnlyTheChosenDataSource(String job) throws IOException {
        assertThat(Dashboard.of(job).definition().findValues("datasource"))
                .extracting(source -> source.get("uid").asString())
                .containsOnly("${datasource}");
    }

    @ParameterizedTest
    @MethodSource("jobs")
    void panelsFitTheGridAndDoNotOverlap(String job) throws IOException {
        var dashboard = Dashboard.of(job);
        List<List<Integer>> cells = new ArrayList<>();
        for (JsonNode panel : dashboard.panels()) {
            int left = panel.at("/gridPos/x").asInt();
            int top = panel.at("/gridPos/y").asInt();
            int width = panel.at("/gridPos/w").asInt();
            assertThat(left + width).isLessThanOrEqualTo(GRID_COLUMNS);
            for (int cell = 0; cell < width * panel.at("/gridPos/h").asInt(); cell++) {
                cells.add(List.of(left + cell % width, top + cell / width));
            }
        }

        assertThat(cells).isNotEmpty().doesNotHaveDuplicates();
        assertThat(dashboard.panels()).extracting(panel -> panel.get("id")).doesNotHaveDuplicates();
    }

    static List<String> jobs() {
        return List.of("omnisql", "omnisql-router");
    }

    private static String anchor(JsonNode rule) {
        return "#" + rule.get("alert").asString().toLowerCase(Locale.ROOT);
    }

    private static List<String> matches(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
