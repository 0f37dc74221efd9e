package io.omnisql.node.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The definition of a Grafana dashboard. */
record Dashboard(JsonNode definition) {
    static final Path FILE = Path.of("../compose/grafana/dashboards/omnisql.json");

    /** A query of the panel with this title. */
    record Query(String panel, String expression) {}

    /** The dashboard that users get. */
    static Dashboard read() throws IOException {
        return new Dashboard(new ObjectMapper().readTree(FILE.toFile()));
    }

    /** The panels, including the headings of rows. */
    List<JsonNode> panels() {
        return definition.get("panels").valueStream().toList();
    }

    /** The queries of all panels, with the choice "All" for each variable. */
    List<Query> queries() {
        return panels().stream()
                .flatMap(panel -> panel.findValuesAsText("expr").stream()
                        .map(expression -> new Query(panel.get("title").asText(), interpolated(expression))))
                .toList();
    }

    private String interpolated(String expression) {
        String result = expression.replace("$__rate_interval", "15s");
        for (JsonNode variable : definition.findParents("allValue")) {
            result = result.replace(
                    "$" + variable.get("name").asText(),
                    variable.get("allValue").asText());
        }
        return result;
    }
}
