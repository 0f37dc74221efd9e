package io.omnisql.node.session;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnisql.postgres.server.Names;
import io.omnisql.testkit.SharedCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client uses a gateway as it would a member. {@code FailoverIT} has the gateway's failovers. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class GatewayIT {
    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster();

    private static TestNode gateway;
    private static TestNode other;

    @BeforeAll
    static void startTwoGateways() throws IOException {
        gateway = CLUSTER.cluster().addGateway(11);
        other = CLUSTER.cluster().addGateway(12);
        await().atMost(TIMEOUT).until(() -> gateway.isReady() && other.isReady());
        try (WireClient client = WireClient.open(CLUSTER, gateway)) {
            client.run("CREATE TABLE t (id serial, v text)");
        }
    }

    @AfterAll
    static void removeThem() throws IOException {
        CLUSTER.cluster().removeGateways();
    }

    @Test
    void checksPasswordsAndKeepsTheSuperuserOut() {
        Map<String, String> role = Map.of("user", CLUSTER.role(), "database", CLUSTER.database());

        assertThatThrownBy(() -> WireClient.open(gateway.sqlPort(), role, "wrong"))
                .hasMessageStartingWith("28P01");
        assertThatThrownBy(() -> WireClient.open(gateway.sqlPort(), Map.of("user", Names.SUPERUSER), "any"))
                .hasMessageStartingWith("28000");
    }

    @ParameterizedTest
    @ValueSource(strings = {"local", "leader", "linearizable"})
    void readSeesTheWriteWhoseIndexItNames(String level) throws IOException {
        try (WireClient writer = WireClient.open(CLUSTER, gateway);
                WireClient reader = WireClient.open(CLUSTER, other, "omnisql.read_level=" + level)) {
            writer.run("INSERT INTO t (v) VALUES ('" + level + "')");

            reader.run("SET omnisql.not_before = " + writer.value("SHOW omnisql.applied_index"));

            assertThat(reader.value("SELECT count(*) FROM t WHERE v = '" + level + "'"))
                    .isEqualTo("1");
            assertThat(reader.query("/* omnisql: not_before=999999999999 timeout=100ms */ TABLE t"))
                    .startsWith("E[57P03");
        }
    }

    @Test
    void idempotencyKeyHoldsAtAllGateways() throws IOException {
        String insert = "/* omnisql: idempotency_key=once */ INSERT INTO t (v) VALUES ('keyed') RETURNING id";
        try (WireClient first = WireClient.open(CLUSTER, gateway);
                WireClient second = WireClient.open(CLUSTER, other)) {
            assertThat(second.value(insert)).isEqualTo(first.value(insert));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anyGatewayCancelsAStatement(boolean isOwn) throws IOException {
        try (WireClient client = WireClient.open(CLUSTER, gateway)) {
            client.start("SELECT pg_sleep(50)");
            CLUSTER.leader().awaitInPostgres("count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'");

            WireClient.cancel((isOwn ? gateway : other).sqlPort(), client.key());

            assertThat(client.answer()).contains("E[57014");
        }
    }

    @Test
    void viewHasTheSessionsOfAllGateways() throws IOException {
        try (WireClient client = WireClient.open(CLUSTER, gateway, "application_name=watched");
                WireClient viewer = WireClient.open(CLUSTER, other)) {
            client.run("LISTEN news");

            assertThat(
                            viewer.value(
                                    "SELECT node, client_addr, query, pin_reason FROM pg_omnisql.sessions WHERE application_name = 'watched'"))
                    .startsWith("gateway ")
                    .endsWith(":" + gateway.sqlPort() + "|127.0.0.1|LISTEN news|resources");
        }
    }

    @Test
    void membersAndGatewaysReportEachOther() throws IOException {
        try (WireClient _ = WireClient.open(CLUSTER, gateway)) {
            await().atMost(TIMEOUT).untilAsserted(() -> {
                assertThat(CLUSTER.follower().get("/v1/status"))
                        .contains("\"gateways\":{\"connected\":2,\"clients\":1}");
                assertThat(gateway.get("/q/metrics"))
                        .contains(
                                "omnisql_gateway_members 3.0",
                                "omnisql_gateway_reaches_leader 1.0",
                                "omnisql_sql_connections 1.0");
            });
        }
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void memberReleasesTheLocksOfASilentGateway() throws IOException {
        try (WireClient holder = WireClient.open(CLUSTER, other);
                WireClient waiter = WireClient.open(CLUSTER, gateway)) {
            holder.run("BEGIN", "LOCK t");

            other.pause();
            waiter.run("TRUNCATE t");
            other.resume();

            assertThat(holder.query("TABLE t")).startsWith("E[40001");
        }
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void loginWaitsWhileNoMemberAnswers() {
        List<TestNode> members = CLUSTER.cluster().running();
        var login = new FutureTask<>(() -> {
            try (WireClient client = WireClient.open(CLUSTER, gateway)) {
                return client.value("SELECT 1");
            }
        });
        members.forEach(TestNode::pause);
        try {
            Thread.startVirtualThread(login);
            await().during(Duration.ofSeconds(6)).atMost(TIMEOUT).until(() -> !login.isDone());
        } finally {
            members.forEach(TestNode::resume);
        }

        assertThat(login).succeedsWithin(TIMEOUT).isEqualTo("1");
    }

    @Test
    @Order(Order.DEFAULT + 3)
    void stoppingGatewayKeepsItsClientsUntilTheyLeave() throws IOException {
        CompletableFuture<Void> stop;
        try (WireClient client = WireClient.open(CLUSTER, gateway)) {
            stop = CompletableFuture.runAsync(gateway::stop, Thread::startVirtualThread);

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThatThrownBy(
                                    () -> WireClient.open(CLUSTER, gateway).close())
                            .hasMessageStartingWith("57P03"));
            assertThat(gateway.isReady()).isFalse();
            client.run("INSERT INTO t (v) VALUES ('late')", "TABLE t");
        }
        assertThat(stop).succeedsWithin(TIMEOUT);
    }
}
