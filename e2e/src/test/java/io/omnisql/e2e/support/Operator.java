package io.omnisql.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodList;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.FilterWatchListDeletable;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assumptions;

/** The operator, installed with the manifest. An existing operator is not changed. */
final class Operator implements AutoCloseable {
    private static final Path MANIFEST = Path.of("..", "manifests", "install.yaml");
    /** The namespace of the operator. */
    static final String NAMESPACE = "omnisql-system";

    private static final String NAME = "omnisql-operator";
    private static final long READY_SECONDS_MAX = 180;

    private final KubernetesClient client;
    private final String manifest;
    private final boolean isOurs;

    private Operator(KubernetesClient client, String manifest, boolean isOurs) {
        this.client = client;
        this.manifest = manifest;
        this.isOurs = isOurs;
    }

    /** Returns when it runs. */
    static Operator install(KubernetesClient client, Images images) throws IOException {
        var deployment = client.apps().deployments().inNamespace(NAMESPACE).withName(NAME);
        var operator = new Operator(client, images.in(Files.readString(MANIFEST)), deployment.get() == null);
        if (operator.isOurs) {
            operator.restore();
        } else {
            deployment.waitUntilReady(READY_SECONDS_MAX, TimeUnit.SECONDS);
        }
        return operator;
    }

    /** Skips the test with a message if the operator was installed before. */
    void assumeOurs() {
        if (!isOurs) {
            System.err.println("SKIPPED: the operator was installed before the tests, so it is not removed");
        }
        Assumptions.assumeTrue(isOurs, "the operator was installed before the tests");
    }

    /** Removes the operator and the custom resource definition, and waits for the end. There must be no cluster. */
    void remove() {
        client.load(objects()).delete();
        for (HasMetadata object : client.load(objects()).items()) {
            client.resource(object).waitUntilCondition(Objects::isNull, READY_SECONDS_MAX, TimeUnit.SECONDS);
        }
    }

    /** Installs the operator and waits until it runs. */
    void restore() {
        client.load(objects()).forceConflicts().serverSideApply();
        client.apps()
                .deployments()
                .inNamespace(NAMESPACE)
                .withName(NAME)
                .waitUntilReady(READY_SECONDS_MAX, TimeUnit.SECONDS);
    }

    /** Applies the manifest of another release over the installed one, and waits until only its operator runs. */
    void change(String otherManifest, String image) {
        client.load(new ByteArrayInputStream(otherManifest.getBytes(StandardCharsets.UTF_8)))
                .forceConflicts()
                .serverSideApply();
        Awaitility.await()
                .atMost(Duration.ofSeconds(READY_SECONDS_MAX))
                .untilAsserted(() -> assertThat(pods(client).list().getItems())
                        .singleElement()
                        .matches(Readiness::isPodReady, "is ready")
                        .extracting(
                                pod -> pod.getSpec().getContainers().getFirst().getImage())
                        .isEqualTo(image));
    }

    /** Undoes {@link #change}. */
    void changeBack(String image) {
        change(manifest, image);
    }

    private ByteArrayInputStream objects() {
        return new ByteArrayInputStream(manifest.getBytes(StandardCharsets.UTF_8));
    }

    private static FilterWatchListDeletable<Pod, PodList, PodResource> pods(KubernetesClient client) {
        return client.pods().inNamespace(NAMESPACE).withLabel("app.kubernetes.io/name", NAME);
    }

    /** Deletes the operator's pod without a grace period. Kubernetes recreates it. */
    static void kill(KubernetesClient client) {
        pods(client).withGracePeriod(0).delete();
    }

    /** Scales the operator and waits until it has stopped or is ready. */
    static void scale(KubernetesClient client, int replicas) {
        client.apps()
                .deployments()
                .inNamespace(NAMESPACE)
                .withName(NAME)
                .withTimeout(READY_SECONDS_MAX, TimeUnit.SECONDS)
                .scale(replicas);
        if (replicas > 0) {
            awaitReady(client);
        } else {
            Awaitility.await()
                    .atMost(Duration.ofSeconds(READY_SECONDS_MAX))
                    .until(() -> pods(client).list().getItems().isEmpty());
        }
    }

    /** Waits until exactly one operator runs. */
    static void awaitReady(KubernetesClient client) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(READY_SECONDS_MAX))
                .untilAsserted(() -> assertThat(pods(client).list().getItems())
                        .hasSize(1)
                        .allMatch(Readiness::isPodReady, "is ready"));
    }

    /** Returns the operator's machine. */
    static String machine(KubernetesClient client) {
        awaitReady(client);
        return pods(client).list().getItems().getFirst().getSpec().getNodeName();
    }

    /** Returns the end of the operator's log. */
    static String log(KubernetesClient client) {
        return client.apps()
                .deployments()
                .inNamespace(NAMESPACE)
                .withName(NAME)
                .tailingLines(60)
                .getLog();
    }

    @Override
    public void close() {
        if (isOurs) {
            client.load(objects()).delete();
        }
    }
}
