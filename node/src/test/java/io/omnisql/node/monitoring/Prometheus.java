package io.omnisql.node.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.omnisql.testkit.FreePorts;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A Prometheus with the settings of Docker Compose, which reads test nodes every second and has the shortened alert rules. */
public final class Prometheus implements AutoCloseable {
    private static final Path SETTINGS = Path.of("../compose/prometheus/prometheus.yml");
    private static final YAMLMapper YAML = new YAMLMapper();

    private final Server server;

    /** An alert that is pending or firing. {@code instance} is empty if it concerns the whole cluster. */
    record Alert(String name, String instance, boolean isFiring, String summary) {}

    private Prometheus(Server server) {
        this.server = server;
    }

    public static Prometheus start(Path folder, List<TestNode> nodes) throws IOException {
        return start(folder, nodes, List.of());
    }

    static Prometheus start(Path folder, List<TestNode> nodes, List<TestNode> gateways) throws IOException {
        Path settings = Files.createDirectories(folder).resolve(SETTINGS.getFileName());
        YAML.writeValue(settings.toFile(), settings(nodes, gateways));
        AlertRules.read().writeShortened(folder.resolve(AlertRules.FILE.getFileName()));
        int port = FreePorts.next();
        var program = new ProcessBuilder(
                "prometheus",
                "--config.file=" + settings,
                "--storage.tsdb.path=" + folder.resolve("data"),
                "--web.listen-address=127.0.0.1:" + port);
        return new Prometheus(Server.start(program, folder.resolve("log"), port, "/api/v1/query?query=up"));
    }

    private static JsonNode settings(List<TestNode> nodes, List<TestNode> gateways) throws IOException {
        JsonNode settings = YAML.readTree(SETTINGS.toFile());
        ((ObjectNode) settings.get("global")).put("scrape_interval", "1s").put("evaluation_interval", "500ms");
        var ofNodes = (ObjectNode) settings.at("/scrape_configs/0");
        ofNodes.set("static_configs", targets(nodes));
        if (!gateways.isEmpty()) {
            ObjectNode ofGateways = ofNodes.deepCopy().put("job_name", "omnisql-gateway");
            ofGateways.set("static_configs", targets(gateways));
            ((ArrayNode) settings.get("scrape_configs")).add(ofGateways);
        }
        return settings;
    }

    private static JsonNode targets(List<TestNode> nodes) {
        var targets = nodes.stream()
                .map(node -> Map.of(
                        "targets", List.of("127.0.0.1:" + node.adminPort()),
                        "labels", Map.of("instance", instance(node))))
                .toList();
        return YAML.valueToTree(targets);
    }

    /** The value of the label instance. */
    static String instance(TestNode node) {
        return "node-" + node.id();
    }

    URI address() {
        return server.address();
    }

    List<Alert> alerts() throws IOException, InterruptedException {
        return server.get("/api/v1/alerts")
                .at("/data/alerts")
                .valueStream()
                .map(alert -> new Alert(
                        alert.at("/labels/alertname").asText(),
                        alert.at("/labels/instance").asText(),
                        alert.get("state").asText().equals("firing"),
                        alert.at("/annotations/summary").asText()))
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
    List<String> ruleErrors() throws IOException, InterruptedException {
        return server.get("/api/v1/rules").findValuesAsText("lastError");
    }

    /** The current values of a query, without those that are not a number. */
    List<Double> values(String query) throws IOException, InterruptedException {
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
