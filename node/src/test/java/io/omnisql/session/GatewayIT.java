package io.omnisql.session;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnisql.postgres.server.Names;
import io.omnisql.testkit.SharedCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

    private static final String SERVER = "SELECT extract(epoch FROM pg_postmaster_start_time())";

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

    /** A session whose reads run at this member now. */
    private static WireClient readerAt(TestNode member, String level) throws SQLException {
        String server = member.queryPostgres(SERVER).getFirst();
        return await().atMost(TIMEOUT)
                .until(
                        () -> {
                            WireClient client = WireClient.open(CLUSTER, gateway, "omnisql.read_level=" + level);
                            if (client.value(SERVER).equals(server)) {
                                return Optional.of(client);
                            }
                            client.close();
                            return Optional.<WireClient>empty();
                        },
                        Optional::isPresent)
                .orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(strings = {"local", "linearizable"})
    void everyMemberTakesReadsThatSeeTheSessionsWritesAndSettings(String level) throws Exception {
        for (TestNode member : CLUSTER.cluster().running()) {
            try (WireClient client = readerAt(member, level)) {
                client.run(
                        "SET app.tenant = 'a'",
                        "PREPARE p(int) AS SELECT v || current_setting('app.tenant') FROM t WHERE id = $1");
                for (int i = 0; i < 5; i++) {
                    String id = client.value("INSERT INTO t (v) VALUES ('own') RETURNING id");
                    assertThat(client.value("EXECUTE p(" + id + ")")).isEqualTo("owna");
                }
                assertThat(client.value("/* omnisql: read_level=leader */ SELECT pg_is_in_recovery()"))
                        .isEqualTo("f");
            }
        }
    }

    @Test
    void readsLeaveAStandbyThatLags() throws Exception {
        TestNode follower = CLUSTER.follower();
        try (WireClient reader = readerAt(follower, "linearizable");
                WireClient local = readerAt(follower, "local");
                WireClient writer = WireClient.open(CLUSTER, other);
                AutoCloseable _ = follower.pauseReplay()) {
            writer.run("INSERT INTO t (v) VALUES ('lag')");

            String count = "SELECT count(*) FROM t WHERE v = 'lag'";
            assertThat(reader.value(count)).isEqualTo("1");
            await().atMost(TIMEOUT).until(() -> local.value(count).equals("1"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"local", "linearizable"})
    void standbyRunsNoNewFunctionThatWouldHideItsRefusal(String level) throws Exception {
        TestNode follower = CLUSTER.follower();
        try (WireClient reader = readerAt(follower, level);
                WireClient writer = WireClient.open(CLUSTER, follower, "omnisql.read_level=linearizable")) {
            writer.run("""
                    CREATE FUNCTION try_%s() RETURNS text LANGUAGE plpgsql AS
                    $$BEGIN INSERT INTO t (v) VALUES ('tried'); RETURN 'written'; EXCEPTION WHEN OTHERS THEN RETURN 'refused'; END$$""".formatted(level), "SELECT 1");

            assertThat(reader.value("SELECT try_" + level + "()")).isEqualTo("written");
        }
    }

    @Test
    void statementAtAStandbyCanBeCancelled() throws Exception {
        try (WireClient client = readerAt(CLUSTER.follower(), "local")) {
            client.start("SELECT pg_sleep(50)");
            CLUSTER.follower().awaitInPostgres("count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'");

            WireClient.cancel(other.sqlPort(), client.key());

            assertThat(client.answer()).contains("E[57014");
        }
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void crashOfAStandbyEndsOnlyTheSessionThatCausedIt() throws Exception {
        TestNode follower = CLUSTER.follower();
        try (WireClient cause = readerAt(follower, "local");
                WireClient idle = readerAt(follower, "linearizable");
                WireClient inBlock = readerAt(follower, "local")) {
            idle.run("SET work_mem = '7MB'");
            inBlock.run("BEGIN READ ONLY", "TABLE t");
            cause.start("SELECT pg_sleep(50)");
            String sleeping = " FROM pg_stat_activity WHERE wait_event = 'PgSleep'";
            follower.awaitInPostgres("count(*) = 1" + sleeping);

            long backend = Long.parseLong(
                    follower.queryPostgres("SELECT pid" + sleeping).getFirst());
            ProcessHandle.of(backend).orElseThrow().destroyForcibly();

            assertThat(cause.answer()).contains("E[57P02").endsWith("closed");
            assertThat(inBlock.query("SELECT pg_is_in_recovery()"))
                    .contains("D[f]")
                    .endsWith("Z[T]");
            assertThat(idle.value("SELECT current_setting('work_mem')")).isEqualTo("7MB");
        }
        CLUSTER.cluster().awaitReady();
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
    void processIdOfALoginAtAStandbyEndsItsSessionThroughAGateway() throws IOException {
        try (WireClient client = WireClient.open(CLUSTER, CLUSTER.follower(), "omnisql.read_level=local");
                WireClient admin = WireClient.open(CLUSTER, gateway)) {
            assertThat(admin.query("SELECT pg_terminate_backend(" + client.key().processId() + ")"))
                    .isEqualTo("T D[t] C[SELECT 1] Z[I]");

            assertThat(client.answer()).startsWith("E[57P01").endsWith("closed");
        }
    }

    @Test
    void rowOfAnotherGatewayIsEnded() throws IOException {
        try (WireClient client = WireClient.open(CLUSTER, gateway, "application_name=ended");
                WireClient admin = WireClient.open(CLUSTER, other)) {
            assertThat(
                            admin.value(
                                    "SELECT pg_omnisql.terminate_session(id) FROM pg_omnisql.sessions WHERE application_name = 'ended'"))
                    .isEqualTo("t");

            assertThat(client.answer()).startsWith("E[57P01").endsWith("closed");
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
                    .endsWith(":" + gateway.sqlPort() + "|127.0.0.1|LISTEN news|listener");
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
