package io.omnisql.node.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.testkit.FreePorts;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import io.omnisql.testkit.monitoring.Prometheus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real Prometheus reads a healthy node and a gateway that fails. */
@Tag("long")
@Tag("full")
class GatewayAlertsIT {
    private static final String MEMBERS = "OMNISQL_GATEWAY_MEMBERS";

    @Test
    void gatewayThatIsDownOrReachesNoMemberRaisesAlertsUntilItIsRepaired(@TempDir Path folder) throws Exception {
        Prometheus.assumeInstalled();
        try (TestCluster cluster = TestCluster.start(folder, 1)) {
            TestNode gateway = cluster.addGateway(11);
            try (Prometheus prometheus = Prometheus.start(
                    folder.resolve("prometheus"),
                    Map.of(
                            "omnisql",
                            Prometheus.ports(cluster.running()),
                            "omnisql-gateway",
                            Prometheus.ports(List.of(gateway))))) {
                awaitNoGatewayAlert(prometheus);

                gateway.kill();
                awaitFiring("OmniSqlGatewayDown", prometheus, gateway);
                assertThat(prometheus.firing("OmniSqlNodeDown")).isEmpty();

                gateway.set(MEMBERS, "127.0.0.1:" + FreePorts.next());
                gateway.start();
                awaitFiring("OmniSqlGatewayWithoutLeader", prometheus, gateway);
                awaitFiring("OmniSqlGatewayLacksMember", prometheus, gateway);

                gateway.kill();
                gateway.set(MEMBERS, "127.0.0.1:" + cluster.leader().peerPort());
                gateway.start();
                awaitNoGatewayAlert(prometheus);
                assertThat(prometheus.ruleErrors()).isEmpty();
            }
        }
    }

    private static void awaitFiring(String name, Prometheus prometheus, TestNode gateway) {
        patiently()
                .untilAsserted(() -> assertThat(prometheus.firing(name))
                        .singleElement()
                        .asString()
                        .contains(Prometheus.instance(gateway)));
    }

    private static void awaitNoGatewayAlert(Prometheus prometheus) {
        patiently().untilAsserted(() -> {
            assertThat(prometheus.values("omnisql_gateway_reaches_leader == 1")).hasSize(1);
            assertThat(prometheus.alerts()).noneMatch(alert -> alert.name().startsWith("OmniSqlGateway"));
        });
    }

    private static ConditionFactory patiently() {
        return await().atMost(TestCluster.TIMEOUT).pollInterval(Duration.ofMillis(250));
    }
}
