package io.omnisql.testkit.monitoring;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The definition of a Grafana dashboard. */
public record Dashboard(JsonNode definition) {
    private static final Path FOLDER = Path.of("../compose/grafana/dashboards");

    /** A query of the panel with this title. */
    public record Query(String panel, String expression) {}

    /** The dashboard that users get for the targets of this job. */
    public static Dashboard of(String job) throws IOException {
        return new Dashboard(
                new ObjectMapper().readTree(FOLDER.resolve(job + ".json").toFile()));
    }

    /** The panels, including the headings of rows. */
    public List<JsonNode> panels() {
        return definition.get("panels").valueStream().toList();
    }

    /** The queries of all panels, with the choice "All" for each variable. */
    public List<Query> queries() {
        return panels().stream()
                .flatMap(panel -> panel.findValuesAsString("expr").stream()
                        .map(expression -> new Query(panel.get("title").asString(), interpolated(expression))))
                .toList();
    }

    private String interpolated(String expression) {
        String result = expression.replace("$__rate_interval", "15s");
        for (JsonNode variable : definition.findParents("allValue")) {
            result = result.replace(
                    "$" + variable.get("name").asString(),
                    variable.get("allValue").asString());
        }
        return result;
    }
}
