package io.omnisql.node.monitoring;

import io.omnisql.testkit.FreePorts;
import io.omnisql.testkit.monitoring.Dashboard;
import io.omnisql.testkit.monitoring.Prometheus;
import io.omnisql.testkit.monitoring.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** A Grafana with the data source and the dashboard of Docker Compose. It asks no other host. */
final class Grafana implements AutoCloseable {
    /** The environment variable that names an installation: the folder with {@code bin/grafana} and {@code public}. */
    static final String HOME = "OMNISQL_TEST_GRAFANA_HOME";

    private static final Path COMPOSE = Path.of("../compose/grafana").toAbsolutePath();
    private static final String DASHBOARD = "/api/dashboards/uid/omnisql";

    private final Server server;

    private Grafana(Server server) {
        this.server = server;
    }

    static Grafana start(Path home, Path folder, Prometheus prometheus) throws IOException {
        Files.writeString(
                Files.createDirectories(folder.resolve("datasources")).resolve("prometheus.yaml"),
                Files.readString(COMPOSE.resolve("datasources/prometheus.yaml"))
                        .replace("http://prometheus:9090", prometheus.address().toString()));
        Files.writeString(
                Files.createDirectories(folder.resolve("dashboards")).resolve("omnisql.yaml"),
                Files.readString(COMPOSE.resolve("dashboards.yaml")).replace("/var/lib/grafana", COMPOSE.toString()));
        int port = FreePorts.next();
        Path settings = Files.writeString(folder.resolve("grafana.ini"), settings(folder, port));
        var program = new ProcessBuilder(
                home.resolve("bin/grafana").toString(), "server", "--homepath=" + home, "--config=" + settings);
        return new Grafana(Server.start(program, folder.resolve("log"), port, DASHBOARD));
    }

    private static String settings(Path folder, int port) {
        return """
                [paths]
                data = %1$s/data
                logs = %1$s/logs
                plugins = %1$s/plugins
                provisioning = %1$s
                [server]
                http_addr = 127.0.0.1
                http_port = %2$d
                [auth.anonymous]
                enabled = true
                [security]
                disable_initial_admin_creation = true
                disable_gravatar = true
                [analytics]
                reporting_enabled = false
                check_for_updates = false
                check_for_plugin_updates = false
                [plugins]
                preinstall_disabled = true
                plugin_admin_enabled = false
                public_key_retrieval_disabled = true
                [news]
                news_feed_enabled = false
                """.formatted(folder, port);
    }

    /** The dashboard as Grafana has loaded it. */
    Dashboard dashboard() throws IOException, InterruptedException {
        return new Dashboard(server.get(DASHBOARD).get("dashboard"));
    }

    /** The values of a query in the last five minutes. */
    List<Double> values(String expression) throws IOException, InterruptedException {
        var query = Map.of("refId", "A", "datasource", Map.of("uid", "prometheus"), "expr", expression, "range", true);
        return server.post("/api/ds/query", Map.of("from", "now-5m", "to", "now", "queries", List.of(query)))
                .at("/results/A/frames")
                .valueStream()
                .flatMap(frame -> frame.at("/data/values/1").valueStream())
                .filter(JsonNode::isNumber)
                .map(JsonNode::asDouble)
                .toList();
    }

    @Override
    public void close() {
        server.close();
    }
}
