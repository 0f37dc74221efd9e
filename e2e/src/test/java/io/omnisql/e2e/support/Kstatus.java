package io.omnisql.e2e.support;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.Watch;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Assumptions;

/** Records every version of the {@code OmniSqlCluster}s, and lets the real kstatus judge them, as Flux would. */
public final class Kstatus implements AutoCloseable {
    private final KubernetesClient client;
    private final List<GenericKubernetesResource> versions = new CopyOnWriteArrayList<>();
    private final Watch watch;

    /**
     * One version of a cluster.
     *
     * @param status the answer of kstatus, such as InProgress or Current
     * @param ready whether the condition Ready is True for the latest spec
     */
    public record Verdict(String status, boolean ready) {}

    /** Begins to record. Skips the test with a message without Go. */
    public Kstatus(KubernetesClient client) throws IOException, InterruptedException {
        if (!Commands.succeeds(List.of("sh", "-c", "command -v go"))) {
            System.err.println("SKIPPED: kstatus needs Go");
            Assumptions.abort("Go is not installed");
        }
        this.client = client;
        watch = client.genericKubernetesResources("omnisql.io/v1alpha1", "OmniSqlCluster")
                .inAnyNamespace()
                .watch(new Watcher<>() {
                    @Override
                    public void eventReceived(Action action, GenericKubernetesResource version) {
                        versions.add(version);
                    }

                    @Override
                    public void onClose(WatcherException cause) {
                        versions.clear();
                    }
                });
    }

    /** Judges the versions of this cluster so far, the oldest first. */
    public List<Verdict> verdicts(Installation cluster) throws IOException, InterruptedException {
        var own = versions.stream()
                .filter(version -> version.getMetadata().getNamespace().equals(cluster.namespace()))
                .toList();
        Path input = Files.createTempFile("omnisql-versions-", ".json");
        try {
            Files.write(
                    input,
                    own.stream()
                            .map(client.getKubernetesSerialization()::asJson)
                            .toList());
            var command = List.of("sh", "-c", "go run -trimpath . <\"$0\"", input.toString());
            List<String> answers =
                    Commands.read(Path.of("kstatus"), command).lines().toList();
            List<Verdict> verdicts = new ArrayList<>();
            for (int i = 0; i < own.size(); i++) {
                verdicts.add(new Verdict(answers.get(i), isReady(own.get(i))));
            }
            return verdicts;
        } finally {
            Files.delete(input);
        }
    }

    private static boolean isReady(GenericKubernetesResource version) {
        List<Map<String, Object>> conditions = version.get("status", "conditions");
        String generation = String.valueOf(version.getMetadata().getGeneration());
        return conditions != null
                && conditions.stream()
                        .anyMatch(condition -> "Ready".equals(condition.get("type"))
                                && "True".equals(condition.get("status"))
                                && generation.equals(String.valueOf(condition.get("observedGeneration"))));
    }

    @Override
    public void close() {
        watch.close();
    }
}
