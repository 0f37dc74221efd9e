package io.omnisql.operator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubeapitest.KubeAPIServer;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.omnisql.operator.JvmMemory;
import io.omnisql.operator.OperatorImage;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The packaged operator with the JVM options of its image and ten clusters of fake nodes. */
@WithApiServer
@Tag("full")
class OperatorMemoryIT {
    private static final int CLUSTERS = 10;
    private static final int NODES = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    /** Keys of secret values, which must not appear in a log. */
    private static final Set<String> SECRET_KEYS = Set.of("password", "token", "tls.key");

    private final KubernetesClient client;
    private final KubeAPIServer server;
    private final List<AutoCloseable> fakes = new ArrayList<>();

    OperatorMemoryIT(KubernetesClient client, KubeAPIServer server) {
        this.client = client;
        this.server = server;
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable fake : fakes) {
            fake.close();
        }
    }

    private static String namespace(int cluster) {
        return "memory-" + cluster;
    }

    private void createNodes(int cluster, int port) throws IOException {
        client.resource(new NamespaceBuilder()
                        .withNewMetadata()
                        .withName(namespace(cluster))
                        .endMetadata()
                        .build())
                .create();
        var nodes = new FakeNodes(
                "db-%d.db-peers." + namespace(cluster) + ".svc:7000", "127.7.%d.".formatted(cluster), NODES, port);
        fakes.add(new FakeKubelet(client, namespace(cluster), nodes));
        fakes.add(nodes);
    }

    private void apply(int cluster, String parameters) {
        client.resource(Serialization.unmarshal(
                        """
                        apiVersion: omnisql.io/v1alpha1
                        kind: OmniSqlCluster
                        metadata: {name: db, namespace: %s}
                        spec: {replicas: %d, storage: {size: 1Gi}, postgresql: {parameters: %s}}
                        """.formatted(namespace(cluster), NODES, parameters), GenericKubernetesResource.class))
                .serverSideApply();
    }

    static boolean isReady(OmniSqlCluster cluster) {
        var status = cluster.getStatus();
        return status != null
                && Objects.equals(
                        status.observedGeneration(), cluster.getMetadata().getGeneration())
                && RunningOperator.holds(status, Condition.READY, Condition.TRUE);
    }

    private void awaitAllReady(OperatorProcess operator) {
        await().atMost(TIMEOUT).pollInterval(Duration.ofSeconds(1)).until(() -> {
            assertThat(operator.isAlive()).as("the operator runs").isTrue();
            // At every poll, because pools end their idle threads after a minute.
            assertThat(operator.threadNames()).hasSizeLessThanOrEqualTo(JvmMemory.THREADS_MAX);
            return client.resources(OmniSqlCluster.class).inAnyNamespace().list().getItems().stream()
                            .filter(cluster ->
                                    cluster.getMetadata().getNamespace().startsWith("memory-"))
                            .filter(OperatorMemoryIT::isReady)
                            .count()
                    == CLUSTERS;
        });
    }

    static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getByName("127.7.0.10"))) {
            return socket.getLocalPort();
        }
    }

    private Stream<String> secrets() {
        return client.secrets().inAnyNamespace().list().getItems().stream()
                .filter(secret -> secret.getMetadata().getNamespace().startsWith("memory-"))
                .map(Secret::getData)
                .flatMap(data -> data.entrySet().stream())
                .filter(entry -> SECRET_KEYS.contains(entry.getKey()))
                .flatMap(entry -> Stream.of(entry.getValue(), line(entry.getValue())));
    }

    /** Returns a password, or the first line of a key after its header. */
    private static String line(String value) {
        var lines = new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8)
                .lines()
                .toList();
        return lines.get(lines.size() > 1 ? 1 : 0);
    }

    @Test
    void tenClustersFitIntoMemoryAndNoSecretIsLogged(@TempDir Path folder) throws IOException {
        // given
        long limit = OperatorImage.limitOfManifests();
        int port = freePort();
        for (int cluster = 0; cluster < CLUSTERS; cluster++) {
            createNodes(cluster, port);
            apply(cluster, "{}");
        }

        try (var operator = new OperatorProcess(limit, server.getKubeConfigYaml(), port, "DEBUG", folder)) {
            // when
            awaitAllReady(operator);
            for (int cluster = 0; cluster < CLUSTERS; cluster++) {
                apply(cluster, "{wal_buffers: 8MB}"); // Recreates all pods.
            }
            awaitAllReady(operator);

            // then
            System.out.printf(
                    "operator with %d clusters: %d MiB at most of %d, %d threads%n",
                    CLUSTERS, operator.mostBytes() >> 20, limit >> 20, operator.threads());
            assertThat(operator.mostBytes()).as("bytes in use").isLessThan(limit * 8 / 10);
            String log = operator.log();
            assertThat(log).contains("Step done");
            assertThat(secrets().filter(log::contains)).isEmpty();
        }
    }
}
