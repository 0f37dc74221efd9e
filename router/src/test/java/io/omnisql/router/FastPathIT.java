package io.omnisql.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.fastpath.Fastpath;
import org.postgresql.fastpath.FastpathArg;
import org.postgresql.largeobject.LargeObject;
import org.postgresql.largeobject.LargeObjectManager;

/** Fast-path function calls, through a router that accepts few clients. Keys from 100 on are in group 2. */
@Tag("long")
class FastPathIT {
    private static final int CLIENTS_MAX = 8;
    private static final String SCHEMA = """
            CREATE TABLE item (key int, content oid);
            INSERT INTO item VALUES (1), (100);
            CREATE FUNCTION "One ""key"(k int) RETURNS int LANGUAGE sql AS 'SELECT key FROM item WHERE key = 100 AND k > 0';
            CREATE FUNCTION total(k int) RETURNS bigint LANGUAGE sql AS 'SELECT sum(key) FROM item WHERE key <= k';
            CREATE FUNCTION absent(k int) RETURNS int RETURN NULL::int;
            CREATE FUNCTION failing(k int) RETURNS int RETURN k / 0;
            CREATE FUNCTION many(k int) RETURNS SETOF int LANGUAGE sql AS 'SELECT k';
            CREATE FUNCTION pair(a int, b int) RETURNS int RETURN a;
            CREATE FUNCTION address(k int) RETURNS tid LANGUAGE sql AS 'SELECT ctid FROM item WHERE key = k'""";

    @TempDir
    static Path folder;

    @SuppressWarnings("NullAway.Init")
    private static TestDatabase database;

    @SuppressWarnings("NullAway.Init")
    private static TestRouter router;

    @SuppressWarnings("NullAway.Init")
    private static PlainPostgres plain;

    @BeforeAll
    static void start() throws Exception {
        database = new TestDatabase(folder);
        database.addGroup(1, Map.of());
        database.addGroup(1, Map.of());
        plain = new PlainPostgres();
        plain.execute(SCHEMA);
        router = database.addRouter(Map.of("sql.max-connections", Integer.toString(CLIENTS_MAX)));
        router.execute(SCHEMA, "CALL omnisql.shard_table('item', 'key', '{100}')");
    }

    @AfterAll
    static void stop() throws IOException {
        database.close();
        plain.close();
    }

    /** The results or SQLSTATEs of two calls with the argument 100. */
    @SuppressWarnings("deprecation") // The driver prefers prepared statements.
    private static List<String> callTwice(Connection connection, String name) throws SQLException {
        String id = TestCluster.query(
                        connection, "SELECT coalesce(max(oid), 9999999) FROM pg_proc WHERE proname = '" + name + "'")
                .getFirst();
        Fastpath calls = connection.unwrap(PGConnection.class).getFastpathAPI();
        List<String> outcomes = new ArrayList<>();
        while (outcomes.size() < 2) {
            try {
                outcomes.add(Arrays.toString(
                        calls.fastpath(Integer.parseInt(id), new FastpathArg[] {new FastpathArg(100)})));
            } catch (SQLException e) {
                outcomes.add(e.getSQLState());
            }
        }
        return outcomes;
    }

    @ParameterizedTest
    @ValueSource(strings = {"int4um", "One \"key", "total", "absent", "failing", "many", "pair", "missing", "lo_close"})
    void callHasTheOutcomeThatItHasInPostgreSql(String name) throws SQLException {
        try (Connection one = plain.connect();
                Connection routed = router.connect()) {
            assertThat(callTwice(routed, name)).isEqualTo(callTwice(one, name));
            one.setAutoCommit(false);
            routed.setAutoCommit(false);
            assertThat(callTwice(routed, name)).isEqualTo(callTwice(one, name));
        }
    }

    @Test
    void callHasTheLimitsAndTheShardKeyOfAQuery() throws SQLException {
        try (Connection connection = router.connect()) {
            assertThat(callTwice(connection, "address")).containsOnly("0A000");
            TestCluster.execute(connection, "SET omnisql.shard_key = 100");
            assertThat(callTwice(connection, "total")).containsOnly("[0, 0, 0, 0, 0, 0, 0, 100]");
        }
    }

    @Test
    void callFindsTheTypesOfItsArgumentsInTheGroupOfTheShardKey() throws SQLException {
        database.group(2).execute("SELECT lo_create(0) FROM generate_series(1, 1000)"); // Its object ids now differ.
        try (Connection connection = router.connect()) {
            TestCluster.execute(
                    connection,
                    "CREATE DOMAIN amount AS int",
                    "CREATE FUNCTION overloaded(k text) RETURNS int RETURN 1",
                    "CREATE FUNCTION overloaded(k amount) RETURNS int RETURN 2",
                    "SET omnisql.shard_key = 100");
            assertThat(callTwice(connection, "overloaded")).containsOnly("[0, 0, 0, 2]");
        }
    }

    @Test
    void largeObjectCommitsAndRollsBackWithTheRowsOfAnotherGroup() throws SQLException {
        byte[] content = new byte[1 << 20];
        new Random(1).nextBytes(content);
        try (Connection connection = router.connect()) {
            connection.setAutoCommit(false);
            LargeObjectManager objects = connection.unwrap(PGConnection.class).getLargeObjectAPI();
            long id = objects.createLO();
            try (LargeObject object = objects.open(id)) {
                object.write(content);
                TestCluster.execute(
                        connection,
                        "INSERT INTO item VALUES (200, " + id + ")",
                        "SELECT count(*) FROM item",
                        "SAVEPOINT s");
                object.truncate(5);
                TestCluster.execute(connection, "ROLLBACK TO s");
                assertThat(object.size64()).isEqualTo(content.length);
            }
            connection.commit();
            objects.unlink(id);
            connection.rollback();

            String stored = TestCluster.query(connection, "SELECT content FROM item WHERE key = 200")
                    .getFirst();
            try (LargeObject object = objects.open(Long.parseLong(stored), LargeObjectManager.READ)) {
                assertThat(object.read(2 * content.length)).isEqualTo(content);
            }
        }
    }

    @Test
    void largeObjectHasAnOwnerPrivilegesAndAComment() throws SQLException {
        router.execute(
                "SELECT lo_create(77); COMMENT ON LARGE OBJECT 77 IS 'first'",
                "GRANT SELECT, UPDATE ON LARGE OBJECT 77 TO PUBLIC",
                "REVOKE UPDATE ON LARGE OBJECT 77 FROM PUBLIC",
                "SET omnisql.shard_key = 100",
                "ALTER LARGE OBJECT 77 OWNER TO CURRENT_USER",
                "BEGIN; COMMENT ON LARGE OBJECT 77 IS 'second'; ROLLBACK");

        assertThat(
                        router.query(
                                "SELECT obj_description(oid, 'pg_largeobject'), '=r/app' = ANY (lomacl) FROM pg_largeobject_metadata WHERE oid = 77"))
                .containsExactly("first|t");
    }

    @Test
    void callCanUseTextAndAMalformedOneIsAnError() throws Exception {
        int id = Integer.parseInt(router.query("SELECT 'int4um'::regproc::oid").getFirst());
        Buffer oneText = Buffer.buffer()
                .appendInt(id)
                .appendUnsignedShort(0)
                .appendUnsignedShort(1)
                .appendInt(2);
        try (var client = new RawClient(router.sqlPort())) {
            client.send(Messages.message('F', oneText));
            assertThat(client.readUntil('Z')).isEqualTo("EZ");

            client.send(Messages.message('F', oneText.appendString("42").appendUnsignedShort(0)));
            assertThat(client.readAnswer())
                    .singleElement()
                    .asString()
                    .startsWith("V")
                    .endsWith("\3-42");
            client.send(FrontendMessage.query("SELECT 1"));
            assertThat(client.readUntil('Z')).isEqualTo("TDCZ");
        }
    }

    @Test
    void routerServesTheConfiguredNumberOfClients() throws Exception {
        awaitNoClients();
        List<Connection> clients = new ArrayList<>();
        try {
            while (clients.size() < CLIENTS_MAX) {
                clients.add(router.connect());
                assertThat(TestCluster.query(clients.getLast(), "SELECT min(key) FROM item"))
                        .containsExactly("1");
            }
            assertThatThrownBy(router::connect).hasFieldOrPropertyWithValue("SQLState", "53300");
            assertThat(router.metric("omnisql_router_connections")).isEqualTo(CLIENTS_MAX);
        } finally {
            for (Connection client : clients) {
                client.close();
            }
        }
        awaitNoClients();
    }

    private static void awaitNoClients() {
        Awaitility.await().atMost(TestCluster.TIMEOUT).until(() -> router.metric("omnisql_router_connections") == 0);
    }
}
