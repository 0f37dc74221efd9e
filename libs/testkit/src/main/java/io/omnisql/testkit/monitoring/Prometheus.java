package io.omnisql.testkit.monitoring;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnisql.testkit.FreePorts;
import io.omnisql.testkit.Program;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** A Prometheus with the settings of Docker Compose, which reads its targets every second and has the shortened alert rules. */
public final class Prometheus implements AutoCloseable {
    private static final Path SETTINGS = Path.of("../compose/prometheus/prometheus.yml");
    private static final YAMLMapper YAML = new YAMLMapper();

    private final Server server;

    /** An alert that is pending or firing. {@code instance} is empty if it concerns the whole cluster. */
    public record Alert(String name, String instance, boolean isFiring, String summary) {}

    private Prometheus(Server server) {
        this.server = server;
    }

    /** Skips the test, with a message, unless the program is installed. */
    public static void assumeInstalled() {
        String reason = "SKIPPED: alerts and dashboards need Prometheus (Debian: prometheus)";
        boolean isInstalled = Program.isInstalled("prometheus");
        if (!isInstalled) {
            System.err.println(reason);
        }
        assumeTrue(isInstalled, reason);
    }

    /** Starts one that reads these nodes. */
    public static Prometheus start(Path folder, List<TestNode> nodes) throws IOException {
        return start(folder, Map.of("omnisql", ports(nodes)));
    }

    /** Starts one that reads these jobs. Each has the management ports of its instances. */
    public static Prometheus start(Path folder, Map<String, Map<String, Integer>> jobs) throws IOException {
        Path settings = Files.createDirectories(folder).resolve(SETTINGS.getFileName());
        YAML.writeValue(settings.toFile(), settings(jobs));
        AlertRules.read().writeShortened(folder.resolve(AlertRules.FILE.getFileName()));
        int port = FreePorts.next();
        var program = new ProcessBuilder(
                "prometheus",
                "--config.file=" + settings,
                "--storage.tsdb.path=" + folder.resolve("data"),
                "--web.listen-address=127.0.0.1:" + port);
        return new Prometheus(Server.start(program, folder.resolve("log"), port, "/api/v1/query?query=up"));
    }

    private static JsonNode settings(Map<String, Map<String, Integer>> jobs) throws IOException {
        var settings = (ObjectNode) YAML.readTree(SETTINGS.toFile());
        ((ObjectNode) settings.get("global")).put("scrape_interval", "1s").put("evaluation_interval", "500ms");
        var model = (ObjectNode) settings.at("/scrape_configs/0");
        ArrayNode all = settings.putArray("scrape_configs");
        jobs.forEach(
                (job, ports) -> all.add(model.deepCopy().put("job_name", job).set("static_configs", targets(ports))));
        return settings;
    }

    private static JsonNode targets(Map<String, Integer> ports) {
        var targets = ports.entrySet().stream()
                .map(port -> Map.of(
                        "targets", List.of("127.0.0.1:" + port.getValue()),
                        "labels", Map.of("instance", port.getKey())))
                .toList();
        return YAML.valueToTree(targets);
    }

    /** The management ports of nodes or gateways, by {@link #instance}. */
    public static Map<String, Integer> ports(List<TestNode> nodes) {
        return nodes.stream().collect(Collectors.toMap(Prometheus::instance, TestNode::adminPort));
    }

    /** The value of the label instance. */
    public static String instance(TestNode node) {
        return "node-" + node.id();
    }

    /** Its scheme, host and port. */
    public URI address() {
        return server.address();
    }

    /** Those that are pending or firing. */
    public List<Alert> alerts() throws IOException, InterruptedException {
        return server.get("/api/v1/alerts")
                .at("/data/alerts")
                .valueStream()
                .map(alert -> new Alert(
                        alert.at("/labels/alertname").asString(),
                        alert.at("/labels/instance").asString(),
                        alert.get("state").asString().equals("firing"),
                        alert.at("/annotations/summary").asString()))
                .toList();
    }

    /** The summaries of the firing alerts with this name. */
    public List<String> firing(String name) throws IOException, InterruptedException {
        return alerts().stream()
                .filter(alert -> alert.isFiring && alert.name.equals(name))
                .map(Alert::summary)
                .toList();
    }

    /** The errors of the last evaluation. A rule with an error never fires. */
    public List<String> ruleErrors() throws IOException, InterruptedException {
        return server.get("/api/v1/rules").findValuesAsString("lastError");
    }

    /** The current values of a query, without those that are not a number. */
    public List<Double> values(String query) throws IOException, InterruptedException {
        return server.get("/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8))
                .at("/data/result")
                .valueStream()
                .map(series -> series.at("/value/1").asDouble(Double.NaN))
                .filter(Double::isFinite)
                .toList();
    }

    @Override
    public void close() {
        server.close();
    }
}
