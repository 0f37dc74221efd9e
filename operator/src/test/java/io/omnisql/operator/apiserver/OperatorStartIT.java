package io.omnisql.operator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubeapitest.KubeAPIServer;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.omnisql.operator.OperatorImage;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The packaged operator with the settings that the Helm chart gives it. */
@WithApiServer
class OperatorStartIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Pattern ADDRESS = Pattern.compile("Listening on: (\\S+)");

    private final KubernetesClient client;

    OperatorStartIT(KubernetesClient client) {
        this.client = client;
    }

    @Test
    void operatorIsReadyAndManagesOnlyTheGivenNamespaces(KubeAPIServer server, @TempDir Path folder)
            throws IOException {
        var clusters = List.of(createCluster("ignored"), createCluster("shop"), createCluster("bank"));
        try (var operator = new OperatorProcess(
                OperatorImage.limitOfManifests(),
                server.getKubeConfigYaml(),
                OperatorMemoryIT.freePort(),
                "INFO",
                folder,
                Map.of("OMNISQL_OPERATOR_NAMESPACES", "shop,bank"))) {
            await().atMost(TIMEOUT).until(() -> ADDRESS.matcher(operator.log()).find() || !operator.isAlive());

            assertThat(readiness(operator.log())).contains("informers", "UP");
            await().atMost(TIMEOUT).until(() -> hasStatefulSet("shop") && hasStatefulSet("bank"));
            assertThat(hasStatefulSet("ignored")).isFalse();
        } finally {
            clusters.forEach(Resource::delete);
        }
    }

    private Resource<HasMetadata> createCluster(String namespace) {
        client.resource("""
                apiVersion: v1
                kind: Namespace
                metadata: {name: %s}
                """.formatted(namespace)).create();
        var cluster = client.resource("""
                apiVersion: omnisql.io/v1alpha1
                kind: OmniSqlCluster
                metadata: {name: db, namespace: %s}
                spec: {storage: {size: 1Gi}}
                """.formatted(namespace));
        cluster.create();
        return cluster;
    }

    private boolean hasStatefulSet(String namespace) {
        return client.apps()
                        .statefulSets()
                        .inNamespace(namespace)
                        .withName("db")
                        .get()
                != null;
    }

    private static String readiness(String log) throws IOException {
        var address = ADDRESS.matcher(log);
        assertThat(address.find()).as(log).isTrue();
        try (var body = URI.create(address.group(1) + "/q/health/ready").toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
