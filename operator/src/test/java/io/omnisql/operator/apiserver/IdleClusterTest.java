package io.omnisql.operator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.operator.api.Condition;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Reconciling an idle cluster writes nothing. The resource versions and the API server's audit log show it. */
@WithApiServer
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class IdleClusterTest {
    /** Each reconciliation reads the StatefulSet once. */
    private static final String READ_OF_EACH_RECONCILIATION = "statefulsets/db";

    private final KubernetesClient client;
    private final AuditLog audit;
    private final RunningOperator operator;

    IdleClusterTest(KubernetesClient client, AuditLog audit) throws IOException {
        this.client = client;
        this.audit = audit;
        operator = new RunningOperator(client);
    }

    @BeforeAll
    void createCluster() {
        operator.apply(
                "{replicas: 3, storage: {size: 1Gi, autoGrow: {limit: 5Gi}, claimMetadata: {labels: {a: b}}}, resources: {node: {cpu: 1}}, readers: {replicas: 2}, gateway: {}}");
        operator.awaitReady(3);
        operator.awaitStatus(status -> RunningOperator.holds(status, Condition.READERS_READY, Condition.TRUE));
        awaitReconciliations(1); // The reconciliation after the bootstrap may still write.
    }

    @AfterAll
    void stop() {
        operator.close();
    }

    private long reconciliations() {
        return audit.reads(RunningOperator.USER, operator.namespace()).stream()
                .filter(request -> request.endsWith(READ_OF_EACH_RECONCILIATION))
                .count();
    }

    private void awaitReconciliations(int more) {
        long before = reconciliations();
        await().atMost(RunningOperator.TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> reconciliations() >= before + more);
    }

    private int writes() {
        return audit.writes(RunningOperator.USER, operator.namespace()).size();
    }

    private void assertNothingWrittenSince(int before) {
        var writes = audit.writes(RunningOperator.USER, operator.namespace());
        assertThat(writes.subList(before, writes.size()))
                .as("requests that write")
                .isEmpty();
    }

    @Test
    void reconcilingAnIdleClusterWritesNothing() {
        // given
        var versions = operator.versions();
        int writes = writes();
        assertThat(audit.writes(RunningOperator.USER, operator.namespace()))
                .as("the audit log contains the bootstrap")
                .anyMatch(request -> request.contains("statefulsets/db"));

        // when
        awaitReconciliations(2);

        // then
        assertThat(operator.versions()).isEqualTo(versions);
        assertNothingWrittenSince(writes);
    }

    @Test
    void irrelevantEventCausesNoWrites() {
        // given
        int writes = writes();

        // when
        String annotation = """
                {"metadata": {"annotations": {"example.org/touched": "1"}}}""";
        MergePatch.apply(operator.cluster(), annotation);
        MergePatch.apply(client.pods().inNamespace(operator.namespace()).withName("db-1"), annotation);
        var versions = operator.versions();
        awaitReconciliations(2);

        // then
        assertThat(operator.versions()).isEqualTo(versions);
        assertNothingWrittenSince(writes);
    }

    @Test
    void restartedOperatorWritesNothing() {
        // given
        var versions = operator.versions();
        int writes = writes();

        // when
        operator.restart();
        awaitReconciliations(2);

        // then
        assertThat(operator.versions()).isEqualTo(versions);
        assertNothingWrittenSince(writes);
    }
}
