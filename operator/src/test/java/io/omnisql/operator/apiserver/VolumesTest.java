package io.omnisql.operator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.omnisql.operator.api.Condition;
import java.io.IOException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Volume claims change while their pods run. The tests confirm an expansion in place of a provider. */
@WithApiServer
class VolumesTest {
    private final KubernetesClient client;
    private final RunningOperator operator;

    VolumesTest(KubernetesClient client) throws IOException {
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
        client.resource(new StorageClassBuilder()
                        .withNewMetadata()
                        .withName("growable")
                        .endMetadata()
                        .withProvisioner("example.org/nobody")
                        .withAllowVolumeExpansion(true)
                        .build())
                .serverSideApply();
        apply("size: 8Gi");
        operator.awaitReady(1);
    }

    private void apply(String storage) {
        operator.apply("{replicas: 1, storage: {storageClassName: growable, %s}}".formatted(storage));
    }

    private Resource<PersistentVolumeClaim> claim() {
        return client.persistentVolumeClaims().inNamespace(operator.namespace()).withName("data-db-0");
    }

    private static void awaitRequest(Supplier<PersistentVolumeClaim> claim, String size) {
        await().atMost(RunningOperator.TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(claim.get().getSpec().getResources().getRequests())
                                .containsEntry("storage", new Quantity(size)));
    }

    private void expandOnRequest(String size) {
        awaitRequest(claim()::require, size);
        MergePatch.apply(
                claim().subresource("status"), "{\"status\": {\"capacity\": {\"storage\": \"%s\"}}}".formatted(size));
    }

    @Test
    void volumeGrowsInStepsUpToTheLimit() {
        // when
        operator.nodes().reportSpace(8000, 3000);
        apply("size: 8Gi, autoGrow: {limit: 12Gi}");

        // then
        operator.awaitReason(Condition.VOLUMES_READY, "Resizing");
        expandOnRequest("10Gi");
        assertThat(operator.awaitReason(Condition.VOLUMES_READY, "VolumesReady").message())
                .endsWith("10Gi");

        // when
        operator.nodes().reportSpace(10_000, 3000);

        // then
        operator.awaitReason(Condition.VOLUMES_READY, "Resizing");
        expandOnRequest("12Gi");
        operator.awaitReason(Condition.VOLUMES_READY, "GrowthLimitReached");
        awaitRequest(
                () -> podSet().require().getSpec().getVolumeClaimTemplates().getFirst(), "12Gi");
        operator.awaitReady(1);
        assertThat(operator.events())
                .contains("GrowClaim", "GrowthLimitReached")
                .doesNotContain("DeletePod");
    }

    @Test
    void volumeGrowsWhileNoMemberAnswers() {
        operator.nodes().silence(0);
        operator.awaitReason(Condition.DEGRADED, "NoMemberAnswers");

        apply("size: 9Gi");

        awaitRequest(claim()::require, "9Gi");
    }

    @Test
    void labelsAndAnnotationsFollowTheSpecAndThoseOfOthersStay() {
        // given
        MergePatch.apply(claim(), "{\"metadata\": {\"labels\": {\"foreign\": \"x\"}}}");
        var before = claim().require().getMetadata();

        // when
        apply("size: 8Gi, claimMetadata: {labels: {team: shop}, annotations: {example.org/keep: always}}");

        // then
        await().atMost(RunningOperator.TIMEOUT)
                .untilAsserted(() -> assertThat(Stream.of(claim(), operator.secret("db-app")))
                        .allSatisfy(object -> {
                            assertThat(object.require().getMetadata().getLabels())
                                    .containsEntry("team", "shop");
                            assertThat(object.require().getMetadata().getAnnotations())
                                    .containsEntry("example.org/keep", "always");
                        }));

        // when
        operator.apply(
                "{replicas: 1, storage: {storageClassName: growable, size: 8Gi}, podMetadata: {labels: {team: shop}}}");

        // then
        await().atMost(RunningOperator.TIMEOUT).untilAsserted(() -> {
            assertThat(claim().require().getMetadata().getLabels()).isEqualTo(before.getLabels());
            assertThat(claim().require().getMetadata().getAnnotations()).isEqualTo(before.getAnnotations());
            assertThat(operator.secret("db-app").require().getMetadata().getLabels())
                    .doesNotContainKey("team");
            assertThat(client.pods()
                            .inNamespace(operator.namespace())
                            .withLabel("team", "shop")
                            .list()
                            .getItems())
                    .hasSize(1);
        });
    }
}
