package io.omnisql.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/** The {@code OmniSqlCluster}: its spec, and the status and events that the operator writes. */
public final class ClusterResource {
    private static final Duration STATUS_MAX = Duration.ofMinutes(5);

    /** Events that report steps. The others report observations. */
    private static final Set<String> STEPS = Set.of(
            "KeepPods",
            "DeletePod",
            "DeleteClaim",
            "Join",
            "Drain",
            "Retire",
            "Reconfigure",
            "HandOver",
            "GrowClaim",
            "RenewPodSet");

    private final KubernetesClient client;
    private final String namespace;
    private final String name;

    ClusterResource(KubernetesClient client, String namespace, String name) {
        this.client = client;
        this.namespace = namespace;
        this.name = name;
    }

    private Resource<GenericKubernetesResource> resource() {
        return client.genericKubernetesResources("omnisql.io/v1alpha1", "OmniSqlCluster")
                .inNamespace(namespace)
                .withName(name);
    }

    /** Changes the given fields of the spec, in YAML, like {@code kubectl patch}. */
    public void change(String spec) {
        resource().patch(PatchContext.of(PatchType.JSON_MERGE), "spec: {" + spec + "}");
    }

    /** Sets an annotation like {@code kubectl annotate}. */
    public void annotate(String key, String value) {
        resource()
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        "metadata: {annotations: {'%s': '%s'}}".formatted(key, value));
    }

    /** Changes the number of voters like {@code kubectl scale}. */
    public void scale(int replicas) {
        resource().scale(replicas);
    }

    /** Deletes the resource and waits until it is gone. */
    public void delete() {
        var resource = resource();
        resource.delete();
        resource.waitUntilCondition(Objects::isNull, STATUS_MAX.toSeconds(), TimeUnit.SECONDS);
    }

    /** The status belongs to the latest spec: it has this number of voters, and no change is in progress. */
    void assertReady(int voters) {
        assertThat(status("observedGeneration"))
                .isEqualTo(resource().get().getMetadata().getGeneration().toString());
        assertThat(status("replicas")).isEqualTo(Integer.toString(voters));
        assertThat(condition("Ready", "status")).isEqualTo("True");
        assertThat(condition("Progressing", "status")).isEqualTo("False");
    }

    /** The status reports this number of read replicas, all ready. */
    void assertReaders(int readers) {
        assertThat(status("observedGeneration"))
                .isEqualTo(resource().get().getMetadata().getGeneration().toString());
        if (readers == 0) {
            assertThat(resource().get().<Object>get("status", "readers")).isNull();
            return;
        }
        assertThat(condition("ReadersReady", "status")).isEqualTo("True");
        assertThat(resource().get().<Map<String, Object>>get("status", "readers"))
                .isEqualTo(Map.of("replicas", readers, "readyReplicas", readers));
    }

    /** One field of the status as text. */
    public String status(String field) {
        return String.valueOf(resource().get().<Object>get("status", field));
    }

    /** The cluster's unique id. */
    public String clusterUid() {
        return status("clusterUid");
    }

    /** Returns when the operator has recorded an event with this reason. */
    public void awaitEvent(String reason) {
        Awaitility.await().atMost(STATUS_MAX).until(() -> reasons().contains(reason));
    }

    /** Returns the member ids by pod. */
    public Map<String, String> members() {
        List<Map<String, Object>> members = resource().get().get("status", "members");
        return members.stream()
                .filter(member -> member.get("memberId") != null)
                .collect(Collectors.toMap(
                        member -> String.valueOf(member.get("pod")), member -> String.valueOf(member.get("memberId"))));
    }

    /** The id of the member in this pod; empty if unknown. */
    public String member(String pod) {
        return members().getOrDefault(pod, "");
    }

    /** Returns when the pod contains another member than this one. */
    public void awaitAnotherMember(String pod, String memberId) {
        Awaitility.await()
                .atMost(STATUS_MAX)
                .ignoreExceptions()
                .until(() -> !member(pod).isEmpty() && !member(pod).equals(memberId));
    }

    private String condition(String type, String field) {
        List<Map<String, Object>> conditions = resource().get().get("status", "conditions");
        return conditions.stream()
                .filter(condition -> type.equals(condition.get("type")))
                .map(condition -> String.valueOf(condition.get(field)))
                .findFirst()
                .orElse("Unknown");
    }

    /** Whether the condition is present and False. */
    public boolean isFalse(String type) {
        return condition(type, "status").equals("False");
    }

    /** Returns when the field of the condition has this value. */
    public void awaitCondition(String type, String field, String value) {
        Awaitility.await()
                .atMost(STATUS_MAX)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(condition(type, field)).isEqualTo(value));
    }

    /** Returns when the message of the condition contains this text. */
    public void awaitMessage(String type, String text) {
        Awaitility.await()
                .atMost(STATUS_MAX)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(condition(type, "message")).contains(text));
    }

    /** The steps that the operator has recorded as events, in no order. */
    public List<String> steps() {
        return reasons().stream().filter(STEPS::contains).toList();
    }

    private List<String> reasons() {
        return client.events().v1().events().inNamespace(namespace).list().getItems().stream()
                .filter(event -> "omnisql-operator".equals(event.getReportingController()))
                .map(event -> event.getReason())
                .toList();
    }
}
