package io.omnisql.operator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus.Gateway;
import io.omnisql.operator.dependent.desired.Names;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The tests take the part of the Deployment's controller. */
@WithApiServer
class GatewaysTest {
    private static final String NAME = "db-gateways";
    private static final String FIRST_IMAGE = "omnisql/node:test";

    private final KubernetesClient client;
    private final RunningOperator operator;

    GatewaysTest(KubernetesClient client) throws IOException {
        this.client = client;
        operator = new RunningOperator(client);
    }

    @AfterEach
    void stop() {
        operator.close();
    }

    @Test
    void serviceLeadsToGatewaysOnlyWhileOneIsReadyAndWanted() {
        apply("gateway: {replicas: 2}");
        reportReady(0);
        operator.awaitReason(Condition.GATEWAYS_READY, "GatewaysNotReady");
        assertThat(selected()).isEqualTo("node");

        reportReady(1);
        operator.awaitStatus(status -> new Gateway(2, 1, FIRST_IMAGE).equals(status.gateway()));
        assertThat(selected()).isEqualTo("gateway");

        reportReady(0);
        eventually(() -> selected().equals("node"));

        reportReady(2);
        operator.awaitReason(Condition.GATEWAYS_READY, "AllGatewaysReady");
        var template = deployment().require().getSpec().getTemplate();
        var pod = client.resource(new PodBuilder()
                .withNewMetadataLike(template.getMetadata())
                .withName(NAME + "-a")
                .withNamespace(operator.namespace())
                .endMetadata()
                .withSpec(template.getSpec())
                .build());
        pod.create();
        apply("services: {client: {annotations: {'no key': x}}}");
        operator.awaitReason(Condition.GATEWAYS_READY, "Stopping");
        assertThat(deployment().get()).as("while the Service cannot be changed").isNotNull();

        apply("services: {}");
        eventually(() -> deployment().get() == null);
        assertThat(selected()).isEqualTo("node");
        assertThat(policiesForGateways()).as("while a gateway has clients").containsOnly("db-nodes", NAME);

        pod.withGracePeriod(0).delete();
        operator.awaitStatus(status -> status.gateway() == null);
        eventually(() -> policiesForGateways().isEmpty());
    }

    @Test
    void gatewaysKeepTheirImageUntilItIsSetAndStopWithHibernation() {
        apply("gateway: {}");
        reportReady(2);

        apply("gateway: {}, images: {node: next}");
        operator.awaitStatus(status -> status.condition(Condition.GATEWAYS_READY)
                .filter(condition -> condition.message().contains("set gateway.image to next"))
                .isPresent());
        assertThat(deployment().require().getMetadata().getGeneration()).isEqualTo(1);

        apply("gateway: {image: next}, images: {node: next}");
        operator.awaitReason(Condition.GATEWAYS_READY, "RollingOut");
        assertThat(deployment().require().getSpec().getTemplate().getSpec().getContainers())
                .allMatch(container -> container.getImage().equals("next"));

        apply("gateway: {}, hibernate: true");
        operator.awaitReason(Condition.GATEWAYS_READY, "Hibernating");
        eventually(() -> deployment().get() == null);
    }

    @Test
    void correctedImageOfTheMembersReachesOnlyGatewaysThatNeverBecameReady() {
        apply("gateway: {}, images: {node: wrong}");
        reportReady(0);

        apply("gateway: {}, images: {node: right}");
        operator.awaitStatus(status -> new Gateway(2, 0, "right").equals(status.gateway()));

        MergePatch.apply(deployment().subresource("status"), """
                {"status": {"conditions": [{"type": "Progressing", "status": "True", "reason": "NewReplicaSetAvailable"}]}}""");
        apply("gateway: {}, images: {node: next}");
        operator.awaitStatus(status -> status.condition(Condition.GATEWAYS_READY)
                .filter(condition -> condition.message().contains("set gateway.image to next"))
                .isPresent());
    }

    @Test
    void gatewaysAreNotReadyWhileTheServiceCannotLeadToThem() {
        apply("gateway: {}");
        operator.awaitReason(Condition.GATEWAYS_READY, "GatewaysNotReady");
        apply("gateway: {}, services: {client: {annotations: {'no key': x}}}");
        operator.awaitReason(Condition.GATEWAYS_READY, "Refused");

        reportReady(2);

        var status = operator.awaitStatus(found -> new Gateway(2, 2, FIRST_IMAGE).equals(found.gateway()));
        assertThat(status.holds(Condition.GATEWAYS_READY)).isFalse();
        assertThat(selected()).isEqualTo("node");
    }

    @Test
    void foreignObjectWithTheNameOfTheGatewaysStopsOnlyThem() {
        client.resource(new ConfigMapBuilder()
                        .withNewMetadata()
                        .withName(NAME)
                        .endMetadata()
                        .build())
                .inNamespace(operator.namespace())
                .create();

        apply("gateway: {}");

        operator.awaitStatus(status -> status.holds(Condition.AVAILABLE));
        operator.awaitReason(Condition.RECONCILED, "NameConflict");
        assertThat(deployment().get()).isNull();
    }

    private void apply(String fields) {
        operator.apply("{replicas: 1, storage: {size: 1Gi}, %s}".formatted(fields));
    }

    private Resource<Deployment> deployment() {
        return client.apps().deployments().inNamespace(operator.namespace()).withName(NAME);
    }

    private void reportReady(int ready) {
        eventually(() -> deployment().get() != null);
        MergePatch.apply(deployment().subresource("status"), """
                {"status": {"observedGeneration": 1, "replicas": 2, "updatedReplicas": 2, "readyReplicas": %d}}""".formatted(ready));
    }

    private String selected() {
        var service = client.services().inNamespace(operator.namespace()).withName("db");
        return String.valueOf(service.require().getSpec().getSelector().get(Names.COMPONENT));
    }

    private List<String> policiesForGateways() {
        return client.network().v1().networkPolicies().inNamespace(operator.namespace()).list().getItems().stream()
                .filter(policy -> policy.getSpec().toString().contains("omnisql-gateway"))
                .map(policy -> policy.getMetadata().getName())
                .toList();
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(RunningOperator.TIMEOUT)
                .pollInterval(RunningOperator.POLL_INTERVAL)
                .until(condition);
    }
}
