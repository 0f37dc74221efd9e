package io.omnisql.operator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.dependent.desired.Names;
import java.io.IOException;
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

        operator.apply(spec("scheduling: {tolerations: [{key: spot, operator: Exist}]}"));

        assertThat(operator.awaitReason(Condition.RECONCILED, "Invalid").message())
                .contains("pods of StatefulSet db", "tolerations[0].operator", "Exists");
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
}
