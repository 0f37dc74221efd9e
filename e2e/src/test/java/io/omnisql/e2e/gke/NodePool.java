package io.omnisql.e2e.gke;

import io.fabric8.kubernetes.api.model.Taint;
import io.omnisql.e2e.support.Commands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * The machines of one of Terraform's node pools in one zone.
 *
 * @param min the number of machines at the start
 * @param max the limit of the autoscaler
 * @param surges whether an upgrade adds a machine before it drains one
 */
record NodePool(MachineType type, Map<String, String> labels, List<Taint> taints, int min, int max, boolean surges) {
    static final String ZONE = "topology.kubernetes.io/zone";

    private static final Path STATE = Path.of("../terraform/check/state.sh").toAbsolutePath();
    private static final Map<String, String> EFFECTS =
            Map.of("NO_SCHEDULE", "NoSchedule", "PREFER_NO_SCHEDULE", "PreferNoSchedule", "NO_EXECUTE", "NoExecute");

    /** Returns the pools that the Terraform files of the project in this folder create for an environment. */
    static List<NodePool> of(Path project, String environment) throws IOException, InterruptedException {
        JsonNode state = new ObjectMapper().readTree(Commands.read(project, List.of(STATE.toString(), environment)));
        List<NodePool> pools = new ArrayList<>();
        for (JsonNode resources : state.findValues("resources")) {
            for (JsonNode resource : resources) {
                if (resource.path("type").asString().equals("google_container_node_pool")) {
                    JsonNode pool = resource.required("values");
                    pool.required("node_locations").forEach(zone -> pools.add(parse(pool, zone.asString())));
                }
            }
        }
        return pools;
    }

    private static NodePool parse(JsonNode pool, String zone) {
        JsonNode config = pool.requiredAt("/node_config/0");
        String type = config.required("machine_type").asString();
        var labels = new HashMap<>(Map.of(
                ZONE,
                zone,
                "node.kubernetes.io/instance-type",
                type,
                "cloud.google.com/gke-nodepool",
                pool.required("name").asString()));
        if (config.path("spot").asBoolean()) {
            labels.put("cloud.google.com/gke-spot", "true");
        }
        config.path("labels")
                .properties()
                .forEach(label -> labels.put(label.getKey(), label.getValue().asString()));
        List<Taint> taints = new ArrayList<>();
        for (JsonNode taint : config.path("taint")) {
            taints.add(new Taint(
                    EFFECTS.get(taint.required("effect").asString()),
                    taint.required("key").asString(),
                    null,
                    taint.required("value").asString()));
        }
        return new NodePool(
                MachineType.named(type),
                labels,
                taints,
                pool.required("initial_node_count").asInt(),
                pool.requiredAt("/autoscaling/0/max_node_count").asInt(),
                pool.requiredAt("/upgrade_settings/0/max_surge").asInt() > 0);
    }
}
