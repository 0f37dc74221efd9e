package io.omnisql.e2e.support;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** The pods of the members, of the read replicas or of the gateways. */
public final class NodePods {
    private static final Duration ANOTHER_MAX = Duration.ofMinutes(4);
    private static final Duration GONE_MAX = Duration.ofMinutes(3);

    private final KubernetesClient client;
    private final String namespace;
    private final String cluster;
    private final String component;

    NodePods(KubernetesClient client, String namespace, String cluster, String component) {
        this.client = client;
        this.namespace = namespace;
        this.cluster = cluster;
        this.component = component;
    }

    List<Pod> list() {
        return client.pods()
                .inNamespace(namespace)
                .withLabel("app.kubernetes.io/instance", cluster)
                .withLabel("app.kubernetes.io/component", component)
                .list()
                .getItems();
    }

    private Pod pod(String name) {
        return Objects.requireNonNull(
                client.pods().inNamespace(namespace).withName(name).get());
    }

    /** Returns the names of the pods. */
    public List<String> names() {
        return list().stream().map(pod -> pod.getMetadata().getName()).sorted().toList();
    }

    /** Returns the UID of a pod, which changes when the pod is recreated. */
    public String uid(String pod) {
        return pod(pod).getMetadata().getUid();
    }

    /** Returns all UIDs by pod name. */
    public Map<String, String> uids() {
        return list().stream()
                .collect(Collectors.toMap(
                        pod -> pod.getMetadata().getName(),
                        pod -> pod.getMetadata().getUid()));
    }

    /** Returns the machine of a pod. */
    public String machine(String pod) {
        return pod(pod).getSpec().getNodeName();
    }

    /** The pod on that machine. */
    public String on(String machine) {
        return names().stream()
                .filter(pod -> machine.equals(machine(pod)))
                .findFirst()
                .orElseThrow();
    }

    /** The image of a pod's node. */
    public String image(String pod) {
        return pod(pod).getSpec().getContainers().getFirst().getImage();
    }

    /** Runs psql like {@code kubectl exec POD -- psql}. */
    public PsqlPod psql(String pod) {
        return new PsqlPod(client.pods().inNamespace(namespace).withName(pod).inContainer("node"));
    }

    /** Runs psql like {@code kubectl exec POD -c postgres -- psql}. */
    public PsqlPod psqlInPostgresContainer(String pod) {
        return new PsqlPod(client.pods().inNamespace(namespace).withName(pod).inContainer("postgres"));
    }

    /** Returns the names of the containers that run in a pod. */
    public List<String> runningContainers(String pod) {
        return runningContainers(pod(pod));
    }

    static List<String> runningContainers(Pod pod) {
        return Stream.concat(
                        pod.getStatus().getInitContainerStatuses().stream(),
                        pod.getStatus().getContainerStatuses().stream())
                .filter(container -> container.getState().getRunning() != null)
                .map(container -> container.getName())
                .toList();
    }

    /** Returns the log of the pod's node since the start of its container. */
    public String log(String pod) {
        return client.pods()
                .inNamespace(namespace)
                .withName(pod)
                .inContainer("node")
                .getLog();
    }

    /** Runs a command in a container and returns its output. */
    public String exec(String pod, String container, String... command) {
        return new PsqlPod(client.pods().inNamespace(namespace).withName(pod).inContainer(container)).run(command);
    }

    /** Deletes a pod with this grace period. */
    public void delete(String pod, Duration grace) {
        client.pods()
                .inNamespace(namespace)
                .withName(pod)
                .withGracePeriod(grace.toSeconds())
                .delete();
    }

    /** Requests a pod's eviction. Returns false if a disruption budget refuses it. */
    public boolean evict(String pod) {
        return client.pods().inNamespace(namespace).withName(pod).evict();
    }

    /** Waits until the pod has another UID. */
    public void awaitAnother(String pod, String uid) {
        Awaitility.await().atMost(ANOTHER_MAX).ignoreExceptions().until(() -> !uid(pod).equals(uid));
    }

    /** Waits until no pod is left. */
    public void awaitNone() {
        Awaitility.await().atMost(GONE_MAX).until(() -> list().isEmpty());
    }
}
