package io.omnisql.operator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubeapitest.KubeAPIServer;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.omnisql.operator.OperatorImage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the packaged operator ends while it has the lease. */
@WithApiServer
class OperatorLeaseIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final KubeAPIServer server;
    private final Resource<Lease> lease;
    private OperatorProcess operator;

    OperatorLeaseIT(KubernetesClient client, KubeAPIServer server) {
        this.server = server;
        this.lease = client.leases().inNamespace("default").withName("omnisql-operator");
    }

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        operator = new OperatorProcess(
                OperatorImage.limitOfManifests(),
                server.getKubeConfigYaml(),
                OperatorMemoryIT.freePort(),
                "INFO",
                folder,
                Map.of("OMNISQL_OPERATOR_LEADER_ELECTION", "true"));
        await().atMost(TIMEOUT)
                .until(() -> lease.get() != null && operator.log().contains("started in"));
    }

    @AfterEach
    void stop() {
        operator.close();
        lease.delete();
    }

    @Test
    void sigtermEndsTheProcess() throws IOException {
        operator.terminate();

        await().atMost(TIMEOUT).until(() -> !operator.isAlive());
        assertThat(operator.log()).doesNotContain("The lease is lost");
    }

    @Test
    void lostLeaseEndsTheProcess() throws IOException {
        lease.patch(
                PatchContext.of(PatchType.JSON_MERGE),
                "{\"spec\":{\"holderIdentity\":\"another\",\"leaseDurationSeconds\":600}}");

        await().atMost(TIMEOUT).until(() -> !operator.isAlive());
        assertThat(operator.log()).contains("The lease is lost");
    }
}
