package io.omnisql.operator.dependent.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.omnisql.operator.dependent.desired.Names;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Prometheus' own tool evaluates the operator's rules for the causes that exist only on Kubernetes. */
class AlertRulesTest {
    private static final Path CASES = Path.of("src/test/resources/kubernetes-alerts.yaml");

    @Test
    void alertsFireOnlyForTheClusterThatHasTheCause(@TempDir Path folder) throws IOException, InterruptedException {
        assumePromtool();
        for (String cluster : List.of("orders", "billing")) {
            var names = new Names("shop", cluster);
            var rules = Map.of(
                    "groups",
                    List.of(
                            AlertRules.of(names).getFirst(),
                            AlertRules.ofRouters(names).getFirst()));
            new YAMLMapper().writeValue(folder.resolve(cluster + ".yaml").toFile(), rules);
        }
        Path cases = Files.copy(CASES, folder.resolve(CASES.getFileName()));
        Path output = folder.resolve("output");

        Process promtool = new ProcessBuilder("promtool", "test", "rules", cases.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(promtool.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(promtool.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            promtool.destroyForcibly();
        }
    }

    @Test
    void standbyClusterHasNoAlertForItsMissingLeader() {
        assertThat(AlertRules.ofStandby(new Names("shop", "orders")).toString())
                .contains("OmniSqlNodeProblem")
                .doesNotContain("absent(");
    }

    private static void assumePromtool() {
        String reason = "SKIPPED: the alert rules need promtool (Debian: prometheus)";
        boolean isInstalled = Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, "promtool")));
        if (!isInstalled) {
            System.err.println(reason);
        }
        assumeTrue(isInstalled, reason);
    }
}
