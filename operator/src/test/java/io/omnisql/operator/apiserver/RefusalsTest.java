package io.omnisql.operator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.omnisql.admin.Refusal;
import io.omnisql.operator.api.Condition;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A step that Kubernetes or a node refuses is reported, and stops only the steps that depend on it. */
@WithApiServer
class RefusalsTest {
    private final KubernetesClient client;
    private final RunningOperator operator;

    RefusalsTest(KubernetesClient client) throws IOException {
        this.client = client;
        operator = new RunningOperator(client);
    }

    @AfterEach
    void stop() {
        operator.close();
    }

    private Resource<StatefulSet> podSet() {
        return client.apps().statefulSets().inNamespace(operator.namespace()).withName("db");
    }

    @BeforeEach
    void createCluster() {
        operator.apply("{replicas: 1, storage: {size: 5Gi}}");
        operator.awaitReady(1);
    }

    @Test
    void refusedExpansionStopsNeitherRolesNorPasswordsAndCanBeUndone() {
        // when
        operator.apply("{replicas: 1, storage: {size: 6Gi}, roles: [{name: shop}]}");
        var refused = operator.awaitReason(Condition.VOLUMES_READY, "ExpansionRefused");
        MergePatch.apply(operator.secret("db-app"), "{\"stringData\": {\"password\": \"second\"}}");

        // then
        assertThat(refused.message())
                .contains("data-db-0", "must support resize")
                .doesNotContain("manifests");
        await().atMost(RunningOperator.TIMEOUT)
                .untilAsserted(() -> assertThat(operator.nodes().roles().get("app"))
                        .asString()
                        .contains("second"));
        assertThat(operator.nodes().roles()).containsKey("shop");
        assertThat(operator.awaitReady(1).holds(Condition.RECONCILED)).isFalse();
        assertThat(operator.events()).containsOnlyOnce("ExpansionRefused").doesNotContain("RenewPodSet");

        // when
        operator.apply("{replicas: 1, storage: {size: 5Gi}}");

        // then
        operator.awaitStatus(status -> status.holds(Condition.VOLUMES_READY) && status.holds(Condition.RECONCILED));
        assertThatThrownBy(() -> operator.apply("{replicas: 1, storage: {size: 4Gi}}"))
                .hasMessageContaining("can only grow");
    }

    @Test
    void refusedServiceAndFailingWebhookDoNotStopScaling() {
        addFailingWebhookForBudgets();

        operator.apply("{replicas: 3, storage: {size: 5Gi}, services: {client: {annotations: {'no key': x}}}}");

        assertThat(operator.awaitReady(3)
                        .condition(Condition.RECONCILED)
                        .orElseThrow()
                        .message())
                .contains("Service", "no key", "failed calling webhook");
    }

    @Test
    void statefulSetThatCouldNotBeRecreatedIsNotDeleted() {
        allowExpansion();
        forbidPriorityClasses();
        String uid = podSet().require().getMetadata().getUid();
        operator.apply("{replicas: 1, storage: {size: 6Gi}, scheduling: {priorityClassName: urgent}}");
        operator.awaitReason(Condition.VOLUMES_READY, "Resizing");

        operator.apply(
                "{replicas: 1, storage: {size: 6Gi}, scheduling: {priorityClassName: urgent}, roles: [{name: shop}]}");

        var status = operator.awaitStatus(found -> found.holds(Condition.ROLES_READY));
        assertThat(status.phase()).isEqualTo("Blocked");
        assertThat(status.holds(Condition.AVAILABLE)).isTrue();
        assertThat(podSet().require().getMetadata().getUid()).isEqualTo(uid);
        assertThat(operator.events()).contains("Invalid").doesNotContain("RenewPodSet");
    }

    @Test
    void podsAreNotReplacedForSettingsThatWereRefused() {
        MergePatch.apply(settings(), "{\"immutable\": true}");
        var template = podSet().require().getSpec().getTemplate();

        operator.apply("{replicas: 1, storage: {size: 5Gi}, postgresql: {parameters: {wal_buffers: 8MB}}}");

        operator.awaitReason(Condition.PROGRESSING, "ObjectRefused");
        assertThat(podSet().require().getSpec().getTemplate()).isEqualTo(template);
    }

    @Test
    void nodeThatKeepsRefusingDoesNotStopRoles() {
        operator.nodes().refuseJoins();
        operator.apply("{replicas: 3, storage: {size: 5Gi}}");
        operator.awaitStatus(status -> !status.holds(Condition.RECONCILED));

        operator.apply("{replicas: 3, storage: {size: 5Gi}, roles: [{name: shop}]}");

        var status = operator.awaitStatus(found -> found.holds(Condition.ROLES_READY));
        assertThat(status.condition(Condition.RECONCILED).orElseThrow().message())
                .contains("refused join");
    }

    @Test
    void rolloutKeepsTheLeaderThatWouldLoseData() {
        operator.apply("{replicas: 3, storage: {size: 5Gi}}");
        var _ = operator.awaitReady(3);
        var leader = client.pods().inNamespace(operator.namespace()).withName("db-0");
        String uid = leader.require().getMetadata().getUid();
        operator.nodes().refuseHandOvers();

        operator.apply("{replicas: 3, storage: {size: 5Gi}, logging: {level: DEBUG}}");

        await().atMost(RunningOperator.TIMEOUT)
                .until(() -> operator.nodes().calls().stream()
                                .filter("leadership 0"::equals)
                                .count()
                        > 1);
        assertThat(leader.require().getMetadata().getUid()).isEqualTo(uid);
    }

    @Test
    void sizeCanBeSetBackWhileNewMembersAreAwaited() {
        allowExpansion();
        operator.apply("{replicas: 1, storage: {size: 6Gi}}");
        awaitTemplateSize("6Gi");
        operator.nodes().refuseJoins();
        operator.awaitReason(Condition.VOLUMES_READY, "Resizing");

        operator.apply("{replicas: 3, storage: {size: 5Gi}}");

        awaitTemplateSize("5Gi");
    }

    @Test
    void networkPoliciesAreCreatedTogetherOrNotAtAll() {
        operator.apply("{replicas: 1, storage: {size: 5Gi}, networkPolicy: {enabled: false}}");
        await().atMost(RunningOperator.TIMEOUT).until(() -> policies().isEmpty());

        for (String name : List.of("db-nodes", "db-clients")) {
            forbid(
                    "CREATE",
                    "networkpolicies",
                    "object.metadata.name != \"%s\"".formatted(name),
                    () -> policy(name).dryRun().create());
            operator.apply("{replicas: 1, storage: {size: 5Gi}}");

            awaitRefusalOf(name);
            assertThat(policies()).isEmpty();
        }
    }

    @Test
    void networkPoliciesAreDeletedTogetherOrNotAtAll() {
        for (String name : List.of("db-clients", "db-nodes")) {
            forbid(
                    "DELETE",
                    "networkpolicies",
                    "oldObject.metadata.name != \"%s\"".formatted(name),
                    () -> policy(name).dryRun().delete());
            operator.apply("{replicas: 1, storage: {size: 5Gi}, networkPolicy: {enabled: false}}");

            awaitRefusalOf(name);
            assertThat(policies()).containsExactlyInAnyOrder("db-clients", "db-nodes");
        }
    }

    @Test
    void runningPodAndItsSettingsStayWhileItsStatefulSetIsRefused() {
        forbidPriorityClasses();
        String spec = "{replicas: 1, storage: {size: 5Gi}, postgresql: {parameters: {wal_buffers: 8MB}}, %s}";
        operator.apply(spec.formatted("scheduling: {priorityClassName: urgent}"));
        operator.awaitReason(Condition.PROGRESSING, "ObjectRefused");
        var pod = client.pods().inNamespace(operator.namespace()).withName("db-0");
        String uid = pod.require().getMetadata().getUid();

        MergePatch.apply(pod, "{\"metadata\": {\"labels\": {\"controller-revision-hash\": \"older\"}}}");
        operator.apply(spec.formatted("scheduling: {priorityClassName: urgent}, roles: [{name: shop}]"));

        operator.awaitStatus(status -> status.holds(Condition.ROLES_READY));
        assertThat(pod.require().getMetadata().getUid()).isEqualTo(uid);
        assertThat(operator.events()).doesNotContain("DeletePod");
        assertThat(settings().require().getData().get("node.properties")).doesNotContain("wal_buffers");

        operator.apply(spec.formatted("roles: [{name: shop}]"));

        operator.awaitStatus(status -> status.holds(Condition.RECONCILED));
        assertThat(settings().require().getData().get("node.properties")).contains("wal_buffers");
    }

    @Test
    void settingsWaitWithTheirPods() {
        var account = client.serviceAccounts()
                .inNamespace(operator.namespace())
                .withName(podSet().require().getSpec().getTemplate().getSpec().getServiceAccountName());
        forbid("serviceaccounts", "false", account::require);
        account.delete();
        operator.awaitReason(Condition.PROGRESSING, "ObjectRefused");

        operator.apply(
                "{replicas: 1, storage: {size: 5Gi}, postgresql: {parameters: {wal_buffers: 8MB}}, roles: [{name: shop}]}");

        operator.awaitStatus(status -> status.holds(Condition.ROLES_READY));
        assertThat(settings().require().getData().get("node.properties")).doesNotContain("wal_buffers");
    }

    @Test
    void parametersReachThePodsOnlyAfterTheirCheckAndWithoutARestart() {
        var template = podSet().require().getSpec().getTemplate();
        applyParameters("statement_timeout: 30s, cluster_name: ''");
        awaitSetting("statement_timeout=30s");
        var accepted = settings().require().getData();

        operator.nodes().answerParameterChecks(503, Map.of());
        applyParameters("timezone: Mars, search_path: '\"$user\", shop'");
        operator.awaitStatus(status -> status.toString().contains("not checked yet"));
        operator.nodes()
                .answerParameterChecks(400, new Refusal(null, new Refusal.Cause("bad_request", "no such zone")));

        assertThat(operator.awaitReason(Condition.RECONCILED, "ParametersRefused")
                        .message())
                .contains("no such zone");
        assertThat(settings().require().getData()).isEqualTo(accepted);
        assertThat(podSet().require().getSpec().getTemplate()).isEqualTo(template);

        applyParameters("statement_timeout: 30s");
        operator.awaitStatus(status -> status.holds(Condition.RECONCILED));
    }

    @Test
    void nodesOfAReleaseWithoutReloadAreReplacedForAnyParameter() {
        operator.nodes().answerParameterChecks(404, "Not found");

        applyParameters("work_mem: 8MB");

        awaitSetting("work_mem=8MB");
        await().atMost(RunningOperator.TIMEOUT).until(() -> operator.events().contains("DeletePod"));
    }

    private void applyParameters(String parameters) {
        operator.apply("{replicas: 1, storage: {size: 5Gi}, postgresql: {parameters: {%s}}}".formatted(parameters));
    }

    private void awaitSetting(String line) {
        await().atMost(RunningOperator.TIMEOUT)
                .untilAsserted(() -> assertThat(settings().require().getData().get("node.properties"))
                        .contains(line));
    }

    private Resource<ConfigMap> settings() {
        return client.configMaps().inNamespace(operator.namespace()).withName("db-settings");
    }

    private List<String> policies() {
        return client.network().networkPolicies().inNamespace(operator.namespace()).list().getItems().stream()
                .map(policy -> policy.getMetadata().getName())
                .toList();
    }

    private Resource<HasMetadata> policy(String name) {
        return client.resource("""
                apiVersion: networking.k8s.io/v1
                kind: NetworkPolicy
                metadata: {name: %s, namespace: %s}
                spec: {podSelector: {}}
                """.formatted(name, operator.namespace()));
    }

    private void awaitRefusalOf(String name) {
        operator.reconcileUntil(status ->
                status.condition(Condition.RECONCILED).orElseThrow().message().contains(name));
    }

    private void awaitTemplateSize(String size) {
        await().atMost(RunningOperator.TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            var claim = podSet().require().getSpec().getVolumeClaimTemplates().getFirst();
            assertThat(claim.getSpec().getResources().getRequests().get("storage"))
                    .hasToString(size);
        });
    }

    private void allowExpansion() {
        client.resource("""
                apiVersion: storage.k8s.io/v1
                kind: StorageClass
                metadata: {name: growable}
                provisioner: example.org/nobody
                allowVolumeExpansion: true
                """).serverSideApply();
        MergePatch.apply(
                client.persistentVolumeClaims()
                        .inNamespace(operator.namespace())
                        .withName("data-db-0"),
                "{\"spec\": {\"storageClassName\": \"growable\"}}");
    }

    private void forbidPriorityClasses() {
        forbid("statefulsets", "!has(object.spec.template.spec.priorityClassName)", () -> {
            var urgent = podSet().require();
            urgent.getSpec().getTemplate().getSpec().setPriorityClassName("urgent");
            return urgent;
        });
    }

    /** The Service of the webhook does not exist, so the API server answers with status 500. */
    private void addFailingWebhookForBudgets() {
        client.resource("""
                apiVersion: admissionregistration.k8s.io/v1
                kind: ValidatingWebhookConfiguration
                metadata: {name: %1$s}
                webhooks:
                - name: budgets.example.org
                  admissionReviewVersions: [v1]
                  sideEffects: None
                  clientConfig: {service: {name: missing, namespace: %1$s}}
                  namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %1$s}}
                  rules: [{apiGroups: [policy], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [poddisruptionbudgets]}]
                """.formatted(operator.namespace())).create();
        var once = new RequestConfigBuilder(client.getConfiguration().getRequestConfig())
                .withRequestRetryBackoffLimit(0)
                .build();
        var example =
                client.newClient(once).adapt(KubernetesClient.class).resource("""
                apiVersion: policy/v1
                kind: PodDisruptionBudget
                metadata: {name: example, namespace: %s}
                """.formatted(operator.namespace()));
        awaitFailure(() -> example.dryRun().create(), "code=500");
    }

    private void forbid(String resources, String unless, Supplier<HasMetadata> example) {
        forbid(
                "CREATE, UPDATE",
                resources,
                unless,
                () -> client.resource(example.get()).dryRun().update());
    }

    /** Replaces the admission policy of the namespace, and returns when the API server refuses the example. */
    private void forbid(String operations, String resources, String unless, ThrowingCallable example) {
        var policy = client.resourceList("""
                apiVersion: admissionregistration.k8s.io/v1
                kind: ValidatingAdmissionPolicy
                metadata: {name: %1$s}
                spec:
                  matchConstraints:
                    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %1$s}}
                    resourceRules: [{apiGroups: ['*'], apiVersions: [v1], operations: [%4$s], resources: [%2$s]}]
                  validations: [{expression: '%3$s', message: not here}]
                ---
                apiVersion: admissionregistration.k8s.io/v1
                kind: ValidatingAdmissionPolicyBinding
                metadata: {name: %1$s}
                spec: {policyName: %1$s, validationActions: [Deny]}
                """.formatted(operator.namespace(), resources, unless, operations));
        policy.serverSideApply();
        awaitFailure(example, "not here");
    }

    private static void awaitFailure(ThrowingCallable request, String message) {
        await().atMost(RunningOperator.TIMEOUT)
                .pollInterval(RunningOperator.POLL_INTERVAL)
                .untilAsserted(() -> assertThatThrownBy(request).hasMessageContaining(message));
    }
}
