package io.omnisql.cli.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.Readiness;
import io.omnisql.cli.system.ExitCode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;

class ClusterReportTest {
    private static final String WARNINGS = """
            , "warnings": "restart_pending: Restart the node: shared_buffers\\nother: More"
            """;

    private static ClusterReport report(boolean isReady, String moreData) throws IOException {
        var readiness = Readiness.of(new ObjectMapper()
                .readTree("{\"checks\": [{\"name\": \"node\", \"data\": {\"member\": true" + moreData + "}}]}"));
        var nodes = List.of(new NodeReport(
                "node-1",
                1L,
                "leader",
                isReady,
                "primary",
                true,
                1L,
                1L,
                0L,
                0L,
                0L,
                0L,
                "1",
                null,
                readiness.warnings(),
                null));
        return new ClusterReport(
                ClusterReport.health(1L, false, nodes, List.of()),
                null,
                1L,
                List.of(1L),
                List.of(),
                nodes,
                List.of(),
                new ClusterReport.Gateways(0, 0));
    }

    @Test
    void nodeWithoutWarningsIsHealthy() throws IOException {
        assertThat(report(true, "").summary()).isEqualTo("healthy, 1 of 1 nodes ready, member 1 leads");
    }

    @Test
    void warningDegradesTheCluster() throws IOException {
        ClusterReport report = report(true, WARNINGS);

        assertThat(report.exitCode()).isEqualTo(ExitCode.DEGRADED);
        assertThat(report.text("it"))
                .contains("degraded, 1 of 1 nodes ready, member 1 leads, 2 warnings")
                .contains("node-1 warns (restart_pending): Restart the node: shared_buffers\n");
    }

    @Test
    void warningDoesNotHoldUpARollingRestart() throws IOException {
        assertThat(report(true, WARNINGS).isServing()).isTrue();
        assertThat(report(false, WARNINGS).isServing()).isFalse();
    }
}
