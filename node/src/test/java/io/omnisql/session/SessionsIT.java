package io.omnisql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.admin.SessionList;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.postgres.server.Names;
import io.omnisql.testkit.SharedCluster;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The view pg_omnisql.sessions and the admin API list the sessions of all nodes. {@code GatewayIT} has those of gateways. */
@Tag("long")
class SessionsIT {
    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster();

    private static final String WATCHED = " FROM pg_omnisql.sessions WHERE application_name = 'watched'";

    @BeforeAll
    static void createCode() throws IOException {
        try (WireClient owner = WireClient.open(CLUSTER, CLUSTER.leader())) {
            owner.run("CREATE FUNCTION dynamic() RETURNS void LANGUAGE plpgsql AS $$BEGIN EXECUTE 'SELECT'; END$$");
        }
    }

    private static WireClient watched(TestNode node) throws IOException {
        WireClient client = WireClient.open(CLUSTER, node, "application_name=watched");
        client.run("SELECT dynamic() -- €🐘");
        return client;
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF8", "LATIN1"})
    void viewAppearsAtItsFirstUseAlsoWithinABlockAtAStandby(String encoding) throws IOException {
        TestNode follower = CLUSTER.follower();
        String database = CLUSTER.database() + encoding;
        try (WireClient client = watched(CLUSTER.leader())) {
            try (WireClient owner = WireClient.open(CLUSTER, follower)) {
                owner.run("CREATE DATABASE \"%s\" TEMPLATE template0 ENCODING %s LOCALE 'C' LOCALE_PROVIDER libc"
                        .formatted(database, encoding));
            }
            try (WireClient viewer =
                    WireClient.open(follower.sqlPort(), CLUSTER.role(), database, "omnisql.read_level=local")) {
                viewer.run("BEGIN READ ONLY");

                assertThat(viewer.value(
                                "SELECT pg_is_in_recovery(), node, client_addr, state, query, primary_pid, pin_reason, pin_object"
                                        + WATCHED))
                        .isEqualTo("t|%d|127.0.0.1|idle|SELECT dynamic() -- %s|%d|dynamic_sql|dynamic"
                                .formatted(
                                        CLUSTER.leader().id(),
                                        encoding.equals("UTF8") ? "€🐘" : "",
                                        client.key().processId()));
                assertThat(viewer.value("SHOW omnisql.pinned")).isEqualTo("no");
            }
        }
    }

    @Test
    void roleSeesTheStatementsOfOthersOnlyWithThePrivilege() throws IOException, SQLException {
        String other = CLUSTER.role() + "_other";
        String columns = "SELECT client_addr, state, query, pin_object, pin_reason" + WATCHED;
        try (WireClient _ = watched(CLUSTER.follower());
                WireClient viewer = WireClient.open(CLUSTER, CLUSTER.leader())) {
            viewer.run("CREATE ROLE " + other, "GRANT " + other + " TO CURRENT_USER", "SET ROLE " + other);

            assertThat(viewer.value(columns)).isEqualTo("null|null|null|null|dynamic_sql");
            assertThat(viewer.query("TABLE pg_omnisql.sessions_key")).contains("E[42501");
            assertThat(viewer.query("SELECT pg_omnisql.list_sessions(gen_random_uuid(), session_user)"))
                    .contains("E[42501");
            assertThat(viewer.value(SessionList.VISIBLE_ROLES)).doesNotContain(",");

            CLUSTER.leader().executeInPostgres("GRANT pg_read_all_stats TO " + other);

            assertThat(viewer.value(columns)).startsWith("127.0.0.1|idle|SELECT dynamic()");
        }
    }

    @Test
    void rowOfAnotherNodeIsCancelledAndEndedWithThePrivilegesOfItsRole() throws IOException {
        String stranger = CLUSTER.role() + "_stranger";
        try (WireClient client = WireClient.open(
                        CLUSTER, CLUSTER.follower(), "application_name=watched", "omnisql.read_level=local");
                WireClient admin = WireClient.open(CLUSTER, CLUSTER.leader())) {
            admin.run("CREATE ROLE " + stranger, "GRANT " + stranger + " TO CURRENT_USER", "SET ROLE " + stranger);
            String id = admin.value(
                    "SELECT id" + WATCHED + " AND login_pid = " + client.key().processId());
            String terminate = "SELECT pg_omnisql.terminate_session('" + id + "')";
            assertThat(admin.query(terminate)).contains("E[42501");
            assertThat(admin.query("SELECT pg_omnisql.signal_session('" + id + "', true, '" + Names.SUPERUSER + "')"))
                    .contains("E[42501");
            admin.run("RESET ROLE");

            client.start("SELECT pg_sleep(50)");
            await().atMost(TestCluster.TIMEOUT)
                    .until(() -> admin.value("SELECT state" + WATCHED).equals("active"));
            assertThat(admin.value("SELECT pg_omnisql.cancel_session(id)" + WATCHED))
                    .isEqualTo("t");
            assertThat(client.answer()).contains("E[57014");

            assertThat(admin.value(terminate)).isEqualTo("t");
            assertThat(client.answer()).startsWith("E[57P01").endsWith("closed");
            assertThat(admin.value(terminate)).isEqualTo("f");
        }
    }

    @Test
    void nodeThatDoesNotAnswerIsNamed() throws IOException {
        TestNode leader = CLUSTER.leader();
        TestNode silent = CLUSTER.follower();
        try (WireClient viewer = watched(leader)) {
            silent.pause();
            try {
                SessionList list =
                        Json.read(leader.get("/admin/v1/sessions").getBytes(StandardCharsets.UTF_8), SessionList.class);

                assertThat(list.gaps())
                        .extracting(SessionList.Gap::node)
                        .containsExactly(Integer.toString(silent.id()));
                assertThat(list.pins())
                        .containsExactly(new SessionList.PinCount(CLUSTER.database(), "dynamic_sql", "dynamic", 1));
                assertThat(list.visibleTo(_ -> false).sessions())
                        .isNotEmpty()
                        .allMatch(session -> session.statement() == null);
                assertThat(viewer.query("SELECT state" + WATCHED))
                        .contains("are missing: node=" + silent.id(), "D[active]");
            } finally {
                silent.resume();
            }
        }
        CLUSTER.cluster().awaitReady();
    }
}
