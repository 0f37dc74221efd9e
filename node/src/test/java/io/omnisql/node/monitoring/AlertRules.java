package io.omnisql.node.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The alert rules that users get. */
final class AlertRules {
    static final Path FILE = Path.of("../compose/prometheus/alerts.yml");

    /** The threshold for the lag in the shortened rules. The real one needs minutes of commits. */
    static final int LAG_ENTRIES_MAX = 500;

    private static final YAMLMapper YAML = new YAMLMapper();

    private final JsonNode document;

    private AlertRules(JsonNode document) {
        this.document = document;
    }

    static AlertRules read() throws IOException {
        return new AlertRules(YAML.readTree(FILE.toFile()));
    }

    List<JsonNode> rules() {
        return document.findParents("alert");
    }

    List<String> names() {
        return document.findValuesAsText("alert");
    }

    /** Writes a copy in which minutes have become seconds. Of the thresholds only that for the lag is lower. */
    void writeShortened(Path file) throws IOException {
        JsonNode copy = document.deepCopy();
        for (JsonNode rule : copy.findParents("alert")) {
            String expression = rule.get("expr")
                    .asText()
                    .replaceAll("\\[\\d+[mh]]", "[5s]")
                    .replace("lag_entries > 10000", "lag_entries > " + LAG_ENTRIES_MAX);
            ((ObjectNode) rule).put("for", "1s").put("expr", expression);
        }
        YAML.writeValue(file.toFile(), copy);
    }
}
