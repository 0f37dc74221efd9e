package io.omnisql.operator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubeapitest.KubeAPIServer;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.omnisql.operator.JvmMemory;
import io.omnisql.operator.OperatorImage;
import io.omnisql.operator.api.OmniSqlCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * The packaged operator stays within its memory limit while ten clusters are created, scaled and deleted all the time. The API server is
 * real; kubelets and nodes are simulated. {@code -Dsoak.minutes} sets the duration, and {@code -Dsoak.pause} the seconds between two changes.
 */
@WithApiServer
@EnabledIfSystemProperty(
        named = "soak.minutes",
        matches = "[1-9][0-9]{0,3}",
        disabledReason = "needs -Dsoak.minutes=1 to 9999")
class OperatorSoakIT {
    private static final int CLUSTERS = 10;
    private static final List<Integer> SIZES = List.of(3, 5, 1);
    private static final int NODES_MAX = 5;
    private static final int REPORT_CHANGES = 30;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final KubernetesClient client;
    private final KubeAPIServer server;
    private final int port;
    private final List<Cluster> clusters = new ArrayList<>();
    private int created;

    OperatorSoakIT(KubernetesClient client, KubeAPIServer server) throws IOException {
        this.client = client;
        this.server = server;
        this.port = OperatorMemoryIT.freePort();
    }

    /** A cluster in a new namespace, which has each of the sizes in turn. */
    private final class Cluster {
        private final String namespace = "soak-" + ++created;
        private final Iterator<Integer> sizes;
        private final FakeNodes nodes;
        private final FakeKubelet kubelet;

        Cluster(int place, List<Integer> sizes) throws IOException {
            this.sizes = sizes.iterator();
            client.resource(new NamespaceBuilder()
                            .withNewMetadata()
                            .withName(namespace)
                            .endMetadata()
                            .build())
                    .create();
            nodes = new FakeNodes(
                    "db-%d.db-peers." + namespace + ".svc:7000", "127.7.%d.".formatted(place), NODES_MAX, port);
            kubelet = new FakeKubelet(client, namespace, nodes);
            applyNextSize();
        }

        void applyNextSize() {
            client.resource(Serialization.unmarshal(
                            """
                    apiVersion: omnisql.io/v1alpha1
                    kind: OmniSqlCluster
                    metadata: {name: db, namespace: %s}
                    spec: {replicas: %d, storage: {size: 1Gi}}
                    """.formatted(namespace, sizes.next()), GenericKubernetesResource.class))
                    .serverSideApply();
        }

        void awaitReady(OperatorProcess operator, Duration delay) {
            var resource = client.resources(OmniSqlCluster.class)
                    .inNamespace(namespace)
                    .withName("db");
            await(namespace)
                    .atMost(TIMEOUT)
                    .pollDelay(delay)
                    .pollInterval(Duration.ofSeconds(1))
                    .failFast("the operator has ended", () -> !operator.isAlive())
                    .until(resource::require, OperatorMemoryIT::isReady);
        }

        /** Also deletes the cluster's objects, because an API server alone has no garbage collector. */
        void delete() {
            client.resources(OmniSqlCluster.class).inNamespace(namespace).delete();
            kubelet.close();
            nodes.close();
            for (var kind : List.of(
                    StatefulSet.class,
                    Pod.class,
                    PersistentVolumeClaim.class,
                    Service.class,
                    ServiceAccount.class,
                    Secret.class,
                    ConfigMap.class,
                    PodDisruptionBudget.class,
                    NetworkPolicy.class)) {
                client.resources(kind).inNamespace(namespace).delete();
            }
            client.persistentVolumeClaims()
                    .inNamespace(namespace)
                    .resources()
                    .forEach(claim -> MergePatch.apply(claim, "{\"metadata\": {\"finalizers\": null}}"));
        }
    }

    @AfterEach
    void deleteClusters() {
        clusters.forEach(Cluster::delete);
    }

    private void change(int place) throws IOException {
        var cluster = clusters.get(place);
        if (cluster.sizes.hasNext()) {
            cluster.applyNextSize();
        } else {
            cluster.delete();
            clusters.set(place, new Cluster(place, SIZES));
        }
    }

    private void report(OperatorProcess operator, Instant start, int changes) throws IOException {
        System.out.printf(
                "MEASURED minute %d: changes=%d created=%d peak=%d MiB threads=%d%n",
                Duration.between(start, Instant.now()).toMinutes(),
                changes,
                created,
                operator.mostBytes() >> 20,
                operator.threads());
    }

    @Test
    void memoryAndThreadsStayBoundedWhileClustersChange(@TempDir Path folder) throws IOException {
        long limit = OperatorImage.limitOfManifests();
        var pause = Duration.ofSeconds(Long.getLong("soak.pause", 10));
        try (var operator = new OperatorProcess(limit, server.getKubeConfigYaml(), port, "INFO", folder)) {
            for (int place = 0; place < CLUSTERS; place++) {
                clusters.add(new Cluster(place, SIZES.subList(place % SIZES.size(), SIZES.size())));
            }
            Instant start = Instant.now();
            Instant end = start.plus(Duration.ofMinutes(Long.getLong("soak.minutes", 60)));
            int changes = 0;
            while (Instant.now().isBefore(end)) {
                clusters.get(changes % CLUSTERS).awaitReady(operator, pause);
                change(changes % CLUSTERS);
                if (++changes % REPORT_CHANGES == 0) {
                    report(operator, start, changes);
                }
                assertThat(operator.mostBytes())
                        .as("bytes after %d clusters", created)
                        .isLessThan(limit * 9 / 10);
                assertThat(operator.threads())
                        .as("threads after %d clusters", created)
                        .isLessThanOrEqualTo(JvmMemory.THREADS_MAX);
            }
            clusters.forEach(cluster -> cluster.awaitReady(operator, Duration.ZERO));
            report(operator, start, changes);
        }
    }
}
