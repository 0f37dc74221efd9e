package io.omnisql.operator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.operator.api.ClusterDefinition;
import io.omnisql.operator.api.Condition;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An outdated custom resource definition and a wrong storage class. */
@WithApiServer
class EdgeCasesTest {
    private final KubernetesClient client;
    private final MovableClock clock = new MovableClock(Duration.ZERO);
    private final RunningOperator operator;

    EdgeCasesTest(KubernetesClient client) throws IOException {
        this.client = client;
        operator = new RunningOperator(client, true, clock);
    }

    @AfterEach
    void stop() {
        operator.close();
        Definitions.install(client);
    }

    @Test
    void outdatedDefinitionIsReportedAndReadinessBecomesUnknown() {
        // given
        operator.apply("{replicas: 1, storage: {size: 1Gi}}");
        operator.awaitReady(1);

        // when
        var older = ClusterDefinition.definition();
        var schema = older.getSpec().getVersions().getFirst().getSchema().getOpenAPIV3Schema();
        var spec = Objects.requireNonNull(schema.getProperties().get("spec"));
        spec.getProperties().remove("readers");
        spec.getXKubernetesValidations().removeIf(rule -> rule.getRule().contains("readers"));
        Definitions.install(client, older);
        operator.restart();

        // then
        var status = operator.awaitStatus(found -> RunningOperator.condition(found, Condition.RECONCILED)
                .filter(condition -> condition.reason().equals("OutdatedDefinition"))
                .isPresent());
        assertThat(RunningOperator.condition(status, Condition.RECONCILED)
                        .orElseThrow()
                        .message())
                .contains("lacks spec.readers")
                .contains("Apply manifests/install.yaml");
        clock.set(Duration.ofMinutes(-2));
        operator.awaitStatus(found -> RunningOperator.holds(found, Condition.READY, Condition.UNKNOWN));

        // when
        Definitions.install(client);
        operator.restart();

        // then
        operator.awaitReady(1);
    }

    @Test
    void correctedStorageClassReplacesPendingClaims() {
        // given
        operator.apply("{replicas: 1, storage: {size: 1Gi, storageClassName: missing}}");
        var claim = client.persistentVolumeClaims()
                .inNamespace(operator.namespace())
                .withName("data-db-0");
        await().atMost(RunningOperator.TIMEOUT).until(() -> claim.get() != null);
        String wrong = claim.require().getMetadata().getUid();
        // Kubernetes stores whole seconds, and the operator replaces claims that are older than the new StatefulSet.
        var created = Instant.parse(claim.require().getMetadata().getCreationTimestamp());
        await().until(() -> Instant.now().isAfter(created.plusSeconds(1)));

        // when
        operator.apply("{replicas: 1, storage: {size: 1Gi, storageClassName: fast}}");

        // then
        await().atMost(RunningOperator.TIMEOUT)
                .until(() -> Optional.ofNullable(claim.get())
                        .filter(found -> !found.getMetadata().getUid().equals(wrong))
                        .filter(found -> "fast".equals(found.getSpec().getStorageClassName()))
                        .isPresent());
        operator.awaitReady(1);
    }
}
