package io.omnisql.operator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.omnisql.operator.api.Condition;
import java.io.IOException;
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
        assertThat(operator.events()).containsOnlyOnce("ExpansionRefused");

        // when
        operator.apply("{replicas: 1, storage: {size: 5Gi}}");

        // then
        operator.awaitStatus(status -> status.holds(Condition.VOLUMES_READY) && status.holds(Condition.RECONCILED));
        assertThatThrownBy(() -> operator.apply("{replicas: 1, storage: {size: 4Gi}}"))
                .hasMessageContaining("can only grow");
    }

    @Test
    void refusedServiceDoesNotStopScaling() {
        operator.apply("{replicas: 3, storage: {size: 5Gi}, services: {client: {annotations: {'no key': x}}}}");

        assertThat(operator.awaitReady(3)
                        .condition(Condition.RECONCILED)
                        .orElseThrow()
                        .message())
                .contains("Service", "no key");
    }

    @Test
    void statefulSetThatCouldNotBeRecreatedIsNotDeleted() {
        forbidPriorityClasses();
        String uid = podSet().require().getMetadata().getUid();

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
        var settings = client.configMaps().inNamespace(operator.namespace()).withName("db-settings");
        MergePatch.apply(settings, "{\"immutable\": true}");
        var template = podSet().require().getSpec().getTemplate();

        operator.apply("{replicas: 1, storage: {size: 5Gi}, postgresql: {parameters: {work_mem: 8MB}}}");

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

    private void forbidPriorityClasses() {
        var policy = client.resourceList("""
                apiVersion: admissionregistration.k8s.io/v1
                kind: ValidatingAdmissionPolicy
                metadata: {name: %1$s}
                spec:
                  matchConstraints:
                    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %1$s}}
                    resourceRules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [statefulsets]}]
                  validations: [{expression: '!has(object.spec.template.spec.priorityClassName)', message: no priority}]
                ---
                apiVersion: admissionregistration.k8s.io/v1
                kind: ValidatingAdmissionPolicyBinding
                metadata: {name: %1$s}
                spec: {policyName: %1$s, validationActions: [Deny]}
                """.formatted(operator.namespace()));
        policy.create();
        await().atMost(RunningOperator.TIMEOUT).untilAsserted(() -> {
            var urgent = podSet().require();
            urgent.getSpec().getTemplate().getSpec().setPriorityClassName("urgent");
            assertThatThrownBy(() -> client.resource(urgent).dryRun().update()).hasMessageContaining("no priority");
        });
    }
}
