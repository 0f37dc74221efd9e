package io.omnisql.testkit.monitoring;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** The alert rules that users get. */
public final class AlertRules {
    static final Path FILE = Path.of("../compose/prometheus/alerts.yml");

    /** The threshold for the lag in the shortened rules. The real one needs minutes of commits. */
    public static final int LAG_ENTRIES_MAX = 500;

    /** The threshold for the ages of transactions in the shortened rules. Only the test of these alerts uses so many ids. */
    public static final int TRANSACTION_AGE_MAX = 30_000;

    /** The same for multixacts. */
    public static final int MULTIXACT_AGE_MAX = 100;

    /** The machine's own disk may really be nearly full, so only the small ones of a test count. */
    private static final String SMALL_DISK = "(omnisql_disk_size_bytes <= 2^30)";

    private static final YAMLMapper YAML = new YAMLMapper();

    private final JsonNode document;

    private AlertRules(JsonNode document) {
        this.document = document;
    }

    /** Reads the file. */
    public static AlertRules read() throws IOException {
        return new AlertRules(YAML.readTree(FILE.toFile()));
    }

    /** The alerts of all groups of rules. */
    public List<JsonNode> rules() {
        return document.findParents("alert");
    }

    /** Their names, in order. */
    public List<String> names() {
        return document.findValuesAsString("alert");
    }

    /** Writes a copy in which minutes have become seconds. Of the thresholds only those for the lag and the ages are lower. */
    void writeShortened(Path file) throws IOException {
        JsonNode copy = document.deepCopy();
        for (JsonNode rule : copy.findParents("alert")) {
            String expression = rule.get("expr")
                    .asString()
                    .replace("[6h]", "[12s]") // A single event must stay visible on a busy machine.
                    .replaceAll("\\[\\d+[mh]]", "[5s]")
                    .replace("> 500000000", "> " + TRANSACTION_AGE_MAX)
                    .replace("> 800000000", "> " + MULTIXACT_AGE_MAX)
                    .replaceAll("_seconds\\) > (60|1800)$", "_seconds) > 1")
                    .replace("> 2^30", "> 2^20")
                    .replace("omnisql_disk_size_bytes", SMALL_DISK)
                    .replace("lag_entries > 10000", "lag_entries > " + LAG_ENTRIES_MAX);
            ((ObjectNode) rule).put("for", "1s").put("expr", expression);
        }
        YAML.writeValue(file.toFile(), copy);
    }
}
