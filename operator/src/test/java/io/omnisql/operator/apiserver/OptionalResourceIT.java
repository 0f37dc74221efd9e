package io.omnisql.operator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubeapitest.KubeAPIServer;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.operator.OperatorImage;
import io.omnisql.operator.api.ShardedDefinition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The packaged operator in an installation without the definition of sharded databases. */
@WithApiServer
class OptionalResourceIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Test
    void operatorStillRunsClusters(KubernetesClient client, KubeAPIServer server, @TempDir Path folder)
            throws IOException {
        var definition = client.resource(ShardedDefinition.definition());
        definition.delete();
        await().atMost(TIMEOUT).until(() -> definition.get() == null);
        var cluster = client.resource("""
                apiVersion: omnisql.io/v1alpha1
                kind: OmniSqlCluster
                metadata: {name: unsharded, namespace: default}
                spec: {storage: {size: 1Gi}}
                """);
        cluster.create();
        try (var operator = new OperatorProcess(
                OperatorImage.limitOfManifests(),
                server.getKubeConfigYaml(),
                OperatorMemoryIT.freePort(),
                "INFO",
                folder)) {
            var pods = client.apps().statefulSets().inNamespace("default").withName("unsharded");

            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> pods.get() != null || !operator.isAlive());

            assertThat(operator.log()).contains("A resource is ignored", "kind=OmniSqlShardedDatabase");
            assertThat(pods.get()).as(operator.log()).isNotNull();
        } finally {
            cluster.delete();
            Definitions.install(client, ShardedDefinition.definition());
        }
    }
}
