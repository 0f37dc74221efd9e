package io.omnisql.operator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.dependent.desired.Names;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a user's fields do to the pod template. */
@WithApiServer
class PodTemplateTest {
    private final KubernetesClient client;
    private final RunningOperator operator;

    PodTemplateTest(KubernetesClient client) throws IOException {
        this.client = client;
        operator = new RunningOperator(client);
    }

    @AfterEach
    void stop() {
        operator.close();
    }

    private static String spec(String fields) {
        return "{replicas: 1, storage: {size: 1Gi}, %s}".formatted(fields);
    }

    private Pod pod() {
        return client.pods().inNamespace(operator.namespace()).withName("db-0").require();
    }

    @Test
    void invalidTemplateCostsNoPod() {
        operator.applyUntilReady(spec(""));
        String uid = pod().getMetadata().getUid();

        operator.apply(spec("""
                scheduling: {tolerations: [{key: spot, operator: Exist}]},
                podAdditions: {sidecars: [{name: node, image: a, resources: {memory: 32Mi}, volumeMounts: [{name: run, mountPath: /run}]}]}"""));

        assertThat(operator.awaitReason(Condition.RECONCILED, "Invalid").message())
                .contains(
                        "pods of StatefulSet db", "tolerations[0].operator", "Exists", "Duplicate value", "added-run");
        assertThat(pod().getMetadata().getUid()).isEqualTo(uid);
    }

    @Test
    void valueThatKubernetesStoresInAnotherFormIsNoChange() {
        operator.applyUntilReady(spec("scheduling: {tolerations: [{key: '', operator: Exists}]}"));

        assertThat(pod().getSpec().getTolerations().getFirst().getKey()).isNull();
    }

    @Test
    void podsGetTheNodeAffinityAndTheSpreadOfTheSpec() {
        operator.applyUntilReady(spec("""
                scheduling: {topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone, nodeTaintsPolicy: Honor}],
                  nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [
                    {weight: 7, preference: {matchExpressions: [{key: ssd, operator: Exists}]}}]}}"""));

        var pod = pod().getSpec();
        assertThat(pod.getAffinity().getNodeAffinity().getPreferredDuringSchedulingIgnoredDuringExecution())
                .extracting(term -> term.getWeight())
                .containsExactly(7);
        assertThat(pod.getAffinity().getPodAntiAffinity()).isNotNull();
        assertThat(pod.getTopologySpreadConstraints()).singleElement().satisfies(spread -> {
            assertThat(spread.getWhenUnsatisfiable()).isEqualTo("DoNotSchedule");
            assertThat(spread.getNodeTaintsPolicy()).isEqualTo("Honor");
            assertThat(spread.getLabelSelector().getMatchLabels())
                    .isEqualTo(new Names(operator.namespace(), "db").selector());
        });
    }

    @Test
    void podWithAdditionsMeetsTheRestrictedStandard() {
        MergePatch.apply(client.namespaces().withName(operator.namespace()), """
                {"metadata": {"labels": {"pod-security.kubernetes.io/enforce": "restricted"}}}""");

        operator.applyUntilReady(spec("""
                podAdditions: {
                  volumes: [{name: data, emptyDir: {sizeLimit: 1024Mi}}, {name: keys, secret: {secretName: keys}}],
                  volumeMounts: [{name: keys, mountPath: /mnt/keys, readOnly: false}],
                  env: [{name: MACHINE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}],
                  sidecars: [{name: agent, image: agent, resources: {cpu: 1, memory: 32Mi}, ports: [{name: agent, containerPort: 9100}],
                    volumeMounts: [{name: data, mountPath: /data}], env: [{name: PGHOST, value: localhost}]}]}"""));

        var pod = pod().getSpec();
        assertThat(pod.getContainers())
                .extracting(container -> container.getName())
                .containsExactly("node", "agent");
        assertThat(pod.getContainers().getLast().getVolumeMounts())
                .extracting(VolumeMount::getName)
                .containsExactly("added-data");
        assertThat(List.of(
                        pod.getContainers().getFirst(), pod.getInitContainers().getLast()))
                .allSatisfy(container -> {
                    assertThat(container.getEnv()).extracting(EnvVar::getName).contains("MACHINE");
                    assertThat(container.getVolumeMounts())
                            .extracting(VolumeMount::getMountPath)
                            .contains("/mnt/keys");
                });
    }

    @Test
    void sidecarThatFailsInAllPodsCanBeRemoved() {
        operator.applyUntilReady(
                "{storage: {size: 1Gi}, podAdditions: {sidecars: [{name: agent, image: a, resources: {memory: 32Mi}}]}}");
        client.pods()
                .inNamespace(operator.namespace())
                .resources()
                .forEach(pod -> pod.subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE), """
                {"status": {"containerStatuses": [{"name": "node", "ready": true}, {"name": "agent", "ready": false}]}}"""));
        operator.awaitStatus(status -> "0/3".equals(status.ready()));

        operator.applyUntilReady("{storage: {size: 1Gi}}");

        assertThat(pod().getSpec().getContainers()).hasSize(1);
    }
}
