package io.omnisql.operator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.operator.api.Condition;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The operator upgrades a cluster whose nodes run the old engine. */
@WithApiServer
class MigrationTest {
    private static final String NEW_IMAGE = "omnisql/node:new";

    private final KubernetesClient client;
    private final RunningOperator operator;

    MigrationTest(KubernetesClient client) throws IOException {
        this.client = client;
        operator = new RunningOperator(client);
    }

    @AfterEach
    void stop() {
        operator.close();
    }

    private void apply(String image) {
        operator.apply("{storage: {size: 1Gi}, images: {node: '%s'}}".formatted(image));
    }

    private List<String> images() {
        return client.pods().inNamespace(operator.namespace()).list().getItems().stream()
                .map(pod -> pod.getSpec().getContainers().getFirst().getImage())
                .toList();
    }

    private boolean hasPolicy() {
        return operator.versions().containsKey("NetworkPolicy/db-migration");
    }

    private void awaitPreparedTransactions() {
        operator.awaitStatus(found -> RunningOperator.condition(found, Condition.MIGRATED)
                .filter(condition -> condition.message().contains("open prepared transactions: 2"))
                .isPresent());
    }

    @Test
    void oldNodesServeUntilTheMigrationCanSucceedAndTheWayBackStaysOpen() {
        // given
        apply(FakeNodes.OLD_IMAGE);
        var old = operator.awaitReady(3);
        assertThat(RunningOperator.condition(old, Condition.ROLES_READY)).isEmpty();
        operator.nodes().prepareTransactions(2);

        // when
        apply(NEW_IMAGE);
        awaitPreparedTransactions();

        // then
        assertThat(images()).containsExactly(FakeNodes.OLD_IMAGE, FakeNodes.OLD_IMAGE, NEW_IMAGE);
        assertThat(operator.nodes().calls()).isEmpty();
        assertThat(hasPolicy()).isTrue();

        // when
        apply(FakeNodes.OLD_IMAGE);
        operator.awaitReady(3);

        // then
        assertThat(images()).containsOnly(FakeNodes.OLD_IMAGE);

        // when
        apply(NEW_IMAGE);
        awaitPreparedTransactions();
        operator.nodes().prepareTransactions(0);
        await().atMost(RunningOperator.TIMEOUT)
                .until(() -> !operator.nodes().calls().isEmpty());
        operator.restart();
        var migrated = operator.awaitReady(3);

        // then
        assertThat(images()).containsExactly(NEW_IMAGE, NEW_IMAGE, NEW_IMAGE);
        assertThat(operator.nodes().calls()).containsExactly("drain 1", "drain 0");
        assertThat(RunningOperator.condition(migrated, Condition.MIGRATED)).isEmpty();
        assertThat(hasPolicy()).isFalse();
    }
}
