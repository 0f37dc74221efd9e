package io.omnisql.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;

/** An {@code OmniSqlShardedDatabase} and its routers. */
public final class ShardedResource {
    private static final Duration READY_MAX = Duration.ofMinutes(4);
    private static final int LOG_LINES = 40;

    private final KubernetesClient client;
    private final String namespace;
    private final String name;

    ShardedResource(KubernetesClient client, String namespace, String name) {
        this.client = client;
        this.namespace = namespace;
        this.name = name;
    }

    private Resource<GenericKubernetesResource> resource() {
        return client.genericKubernetesResources("omnisql.io/v1alpha1", "OmniSqlShardedDatabase")
                .inNamespace(namespace)
                .withName(name);
    }

    /** Changes the number of groups like {@code kubectl scale}. */
    public void scale(int groups) {
        resource().scale(groups);
    }

    /** Deletes the resource, and does not wait. */
    public void delete() {
        resource().delete();
    }

    /** The fields of a condition. */
    public Map<String, Object> condition(String type) {
        return resource().require().<List<Map<String, Object>>>get("status", "conditions").stream()
                .filter(condition -> type.equals(condition.get("type")))
                .findFirst()
                .orElseThrow();
    }

    /** Waits until the database is ready with its latest spec, and has this number of groups. */
    public void awaitReady(int groups) {
        Awaitility.await()
                .atMost(READY_MAX)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .untilAsserted(() -> {
                    refreshSettings();
                    var database = resource().require();
                    assertThat(database.<Map<String, Object>>get("status"))
                            .containsEntry(
                                    "observedGeneration",
                                    database.getMetadata().getGeneration().intValue())
                            .containsEntry("phase", "Running")
                            .containsEntry("groupCount", groups);
                });
    }

    /** A kubelet updates the files of a changed pod at once. Otherwise that takes up to two minutes. */
    private void refreshSettings() {
        String version = client.configMaps()
                .inNamespace(namespace)
                .withName(name + "-routers")
                .require()
                .getMetadata()
                .getResourceVersion();
        for (Pod router : routers()) {
            client.resource(router)
                    .patch(
                            PatchContext.of(PatchType.JSON_MERGE),
                            "{\"metadata\": {\"annotations\": {\"settings-version\": \"%s\"}}}".formatted(version));
        }
    }

    private List<Pod> routers() {
        return client.pods()
                .inNamespace(namespace)
                .withLabel("app.kubernetes.io/name", "omnisql-router")
                .withLabel("app.kubernetes.io/instance", name)
                .list()
                .getItems();
    }

    /** Returns the uid of each router's pod, and how often its container has restarted. */
    public List<String> routerStarts() {
        return routers().stream()
                .map(pod -> pod.getMetadata().getUid() + "/"
                        + pod.getStatus().getContainerStatuses().getFirst().getRestartCount())
                .sorted()
                .toList();
    }

    /** Returns the status, and the logs of the operator and the routers, for the log of a failed test. */
    public String description() {
        var description = new StringBuilder(Operator.log(client));
        description.append(resource().get()).append('\n');
        for (Pod router : routers()) {
            for (String container : NodePods.runningContainers(router)) {
                description.append(client.pods()
                        .resource(router)
                        .inContainer(container)
                        .tailingLines(LOG_LINES)
                        .getLog());
            }
        }
        return description.toString();
    }
}
