package io.omnisql.e2e.gke;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.omnisql.e2e.support.Commands;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import tools.jackson.databind.ObjectMapper;

/** Lends the local machines to node pools. A machine outside the pools has no zone and takes no pod. Not thread-safe. */
final class Fleet {
    private static final Taint SPARE = new Taint("NoSchedule", "e2e.omnisql.io/spare", null, null);
    private static final String RESIZE = "./resize-machine.sh";
    private static final Duration RESIZED_MAX = Duration.ofMinutes(2);

    /** The kubelet keeps a margin for evictions. */
    private static final int MARGIN_MEBIBYTES = 128;

    private final KubernetesClient client;
    private final List<String> spare;
    private final Map<String, NodePool> lent = new TreeMap<>();
    private final Map<String, MachineType> resized = new HashMap<>();

    Fleet(KubernetesClient client) {
        this.client = client;
        spare = new ArrayList<>(client.nodes().list().getItems().stream()
                .map(node -> node.getMetadata().getName())
                .sorted()
                .toList());
        spare.forEach(machine -> mark(machine, Map.of(), List.of(SPARE)));
    }

    /** Adds a machine to the pool, and returns its name. */
    String add(NodePool pool) throws IOException, InterruptedException {
        assertThat(spare).as("machines that the local cluster has left").isNotEmpty();
        String machine = spare.getFirst();
        resize(machine, pool.type());
        lent.put(spare.removeFirst(), pool);
        mark(machine, pool.labels(), pool.taints());
        return machine;
    }

    /** Takes a machine out of its pool. Its pods stay. */
    void remove(String machine) {
        Map<String, String> removed = new HashMap<>(poolOf(machine).labels());
        removed.replaceAll((key, value) -> null);
        mark(machine, removed, List.of(SPARE));
        lent.remove(machine);
        spare.addFirst(machine);
    }

    NodePool poolOf(String machine) {
        return Objects.requireNonNull(lent.get(machine), machine);
    }

    List<String> machines() {
        return List.copyOf(lent.keySet());
    }

    long sizeOf(NodePool pool) {
        return lent.values().stream().filter(pool::equals).count();
    }

    /** Gives all machines their own size again, without labels and taints. */
    void restore() throws IOException, InterruptedException {
        machines().forEach(this::remove);
        spare.forEach(machine -> mark(machine, Map.of(), List.of()));
        for (String machine : resized.keySet()) {
            Commands.run(List.of(RESIZE, machine));
        }
    }

    private void mark(String machine, Map<String, String> labels, List<Taint> taints) {
        var patch =
                Map.of("metadata", Map.of("labels", labels), "spec", Map.of("taints", taints, "unschedulable", false));
        client.nodes()
                .withName(machine)
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        new ObjectMapper().valueToTree(patch).toString());
    }

    private void resize(String machine, MachineType type) throws IOException, InterruptedException {
        if (type.equals(resized.put(machine, type))) {
            return;
        }
        Commands.run(List.of(RESIZE, machine, String.valueOf(type.millicores()), String.valueOf(type.mebibytes())));
        Awaitility.await().atMost(RESIZED_MAX).untilAsserted(() -> {
            Node node = client.nodes().withName(machine).require();
            Map<String, Quantity> allocatable = node.getStatus().getAllocatable();
            Quantity memory = Objects.requireNonNull(allocatable.get("memory"));
            assertThat(allocatable).containsEntry("cpu", new Quantity(type.millicores() + "m"));
            assertThat(memory.getNumericalAmount().longValue() >> 20)
                    .isBetween((long) type.mebibytes() - MARGIN_MEBIBYTES, (long) type.mebibytes());
            assertThat(Readiness.isNodeReady(node)).as("%s is ready", machine).isTrue();
        });
    }
}
