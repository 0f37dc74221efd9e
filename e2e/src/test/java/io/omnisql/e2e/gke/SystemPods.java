package io.omnisql.e2e.gke;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.omnisql.e2e.support.PsqlPod;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/** A pod on each machine that requests what GKE's own pods would, and the definitions of Google's Prometheus without their schemas. */
final class SystemPods {
    private static final Duration CHANGED_MAX = Duration.ofMinutes(2);

    private final KubernetesClient client;
    private final String manifest;

    /** The image needs a shell. The folder is that of the disks. */
    SystemPods(KubernetesClient client, String image, String folder) throws IOException {
        this.client = client;
        try (InputStream in = Objects.requireNonNull(SystemPods.class.getResourceAsStream("/gke-system.yaml"))) {
            manifest = new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .replace("THE_IMAGE", image)
                    .replace("THE_FOLDER", folder);
        }
    }

    /** Returns when the pods run. */
    void install() {
        client.resourceList(manifest).serverSideApply();
        int machines = client.nodes().list().getItems().size();
        Awaitility.await()
                .atMost(CHANGED_MAX)
                .untilAsserted(() -> assertThat(pods()).hasSize(machines).allMatch(Readiness::isPodReady, "is ready"));
    }

    /** Runs a script as root in the folder of the disks. */
    void inDisks(String script) {
        new PsqlPod(client.pods().resource(pods().getFirst())).run("sh", "-c", script);
    }

    void remove() {
        client.resourceList(manifest)
                .withTimeout(CHANGED_MAX.toSeconds(), TimeUnit.SECONDS)
                .delete();
        Awaitility.await().atMost(CHANGED_MAX).until(() -> pods().isEmpty());
    }

    private List<Pod> pods() {
        return client.pods()
                .inNamespace("kube-system")
                .withLabel("app", "gke-system")
                .list()
                .getItems();
    }
}
