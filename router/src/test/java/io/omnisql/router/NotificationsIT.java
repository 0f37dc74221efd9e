package io.omnisql.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** LISTEN and NOTIFY through a router. Keys from 100 on are in group 2. The tests that change the groups come last, and build on each other. */
@Tag("long")
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class NotificationsIT {
    private static final String SCHEMA = """
            CREATE TABLE job (key int);
            CREATE TABLE quiet (key int);
            CREATE FUNCTION announce() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_notify(''jobs'', NEW.key::text); RETURN NULL; END';
            CREATE TRIGGER announce AFTER INSERT ON job FOR EACH ROW WHEN (NEW.key <> 199) EXECUTE FUNCTION announce();
            CREATE FUNCTION scratch() RETURNS void LANGUAGE plpgsql AS 'BEGIN CREATE TEMP TABLE scratch () ON COMMIT DROP; END'""";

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
        router = database.addRouter(Map.of());
        router.execute(
                SCHEMA,
                "CALL omnisql.shard_table('job', 'key', '{100}')",
                "CALL omnisql.shard_table('quiet', 'key', together_with => 'job')");
    }

    @AfterAll
    static void stop() throws IOException {
        database.close();
        plain.close();
    }

    private static Connection listen() throws SQLException {
        Connection connection = router.connect();
        TestCluster.execute(connection, "LISTEN jobs");
        return connection;
    }

    private static List<String> received(Connection connection, Duration wait) throws SQLException {
        return Stream.of(connection.unwrap(PGConnection.class).getNotifications((int) wait.toMillis()))
                .map(notification -> notification.getName() + ":" + notification.getParameter())
                .toList();
    }

    private static List<String> await(Connection connection, int count) throws SQLException {
        List<String> all = new ArrayList<>();
        while (all.size() < count) {
            List<String> more = received(connection, TestCluster.TIMEOUT);
            assertThat(more).isNotEmpty();
            all.addAll(more);
        }
        return all;
    }

    /** The outcome of each step, with the notifications that have come with it and the channels after it. */
    private static List<String> trace(Connection connection, String script) throws SQLException {
        List<String> trace = new ArrayList<>();
        for (String step : script.split(" \\| ", -1)) {
            String state = TestDatabase.stateOf(connection, step);
            trace.add(step + " " + state
                    + received(connection, Duration.ofMillis(-1)).stream()
                            .sorted()
                            .toList());
            if (state.isEmpty()) {
                trace.addAll(TestCluster.query(connection, "SELECT c FROM pg_listening_channels() AS c ORDER BY 1"));
            }
        }
        return trace;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "NOTIFY jobs | LISTEN jobs | LISTEN jobs | INSERT INTO job VALUES (1) | INSERT INTO job VALUES (100) | UNLISTEN jobs | NOTIFY jobs",
                "BEGIN | INSERT INTO job VALUES (100) | LISTEN jobs | COMMIT",
                "BEGIN | INSERT INTO quiet VALUES (1) | DECLARE c CURSOR WITH HOLD FOR SELECT 1 | INSERT INTO job VALUES (199) | COMMIT",
                "LISTEN a | BEGIN | SET omnisql.shard_key = 100 | SELECT scratch() | RESET omnisql.shard_key | NOTIFY a | COMMIT",
                "BEGIN | LISTEN a | ROLLBACK | NOTIFY a | LISTEN a; SELECT 1 / 0 | NOTIFY a | LISTEN a; NOTIFY a, 'ü'",
                "BEGIN | LISTEN a | SAVEPOINT s | LISTEN b | UNLISTEN a | ROLLBACK TO s | NOTIFY a | NOTIFY b | COMMIT",
                "LISTEN a | BEGIN | UNLISTEN * | SELECT 1 / 0 | LISTEN b | COMMIT | NOTIFY a | NOTIFY b | NOTIFY a; UNLISTEN a",
                "BEGIN READ ONLY | LISTEN a | NOTIFY a | COMMIT AND CHAIN | LISTEN b | ROLLBACK | NOTIFY b",
                "LISTEN a | DISCARD PLANS | NOTIFY a | DISCARD ALL | NOTIFY a | LISTEN a | SELECT pg_notify('a', 'again')",
                "LISTEN \"a\"\"; Ü\" -- c | NOTIFY \"a\"\"; Ü\" | LISTEN U&\"!0062\" UESCAPE '!'; | NOTIFY b | listen T | NOTIFY t | LISTEN 1",
                "LISTEN a23456789012345678901234567890123456789012345678901234567890123456 | NOTIFY a23456789012345678901234567890123456789012345678901234567890123",
                "LISTEN jobs | INSERT INTO quiet VALUES (1); INSERT INTO job VALUES (100) | INSERT INTO quiet VALUES (100); INSERT INTO job VALUES (1)",
                "LISTEN jobs | INSERT INTO quiet VALUES (100); NOTIFY jobs | INSERT INTO job VALUES (100); NOTIFY jobs",
                "LISTEN jobs | INSERT INTO quiet VALUES (1), (100); NOTIFY jobs | SELECT count(*) FROM quiet; NOTIFY jobs"
            })
    void sessionGetsWhatItWouldInPostgreSql(String script) throws SQLException {
        try (Connection one = plain.connect();
                Connection extended = router.connect();
                Connection simple = router.connect(Map.of("preferQueryMode", "simple"))) {
            List<String> expected = trace(one, script);
            assertThat(trace(extended, script)).isEqualTo(expected);
            assertThat(trace(simple, script)).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO job VALUES (7), (107)",
                "CREATE TABLE other (n int); INSERT INTO job VALUES (7)",
                "DO 'BEGIN UNLISTEN *; END'",
                "DO $$ BEGIN EXECUTE format('LISTEN %I', 'a'); END $$",
                "SELECT FROM job, pg_listening_channels() WHERE key = 1"
            })
    void refusedStatementWritesAndNotifiesNothing(String sql) throws SQLException {
        try (Connection listener = listen()) {
            assertThatThrownBy(() -> TestCluster.execute(listener, sql))
                    .hasMessageContaining("Hint")
                    .hasFieldOrPropertyWithValue("SQLState", "0A000");

            TestCluster.execute(listener, "NOTIFY jobs, 'next'");
            assertThat(await(listener, 1)).containsExactly("jobs:next");
            assertThat(router.query("SELECT key FROM job WHERE key % 100 = 7")).isEmpty();
        }
    }

    @Test
    void idleClientIsNotifiedAtOnceAndAnotherAfterItsTransaction() throws SQLException {
        try (Connection idle = listen();
                Connection busy = listen()) {
            TestCluster.execute(busy, "BEGIN");
            router.execute("INSERT INTO job VALUES (1)", "INSERT INTO job VALUES (100)");

            assertThat(await(idle, 2)).containsExactlyInAnyOrder("jobs:1", "jobs:100");
            TestCluster.execute(busy, "SELECT 1");
            assertThat(received(busy, Duration.ofMillis(-1))).isEmpty();
            TestCluster.execute(busy, "ROLLBACK");
            assertThat(await(busy, 2)).containsExactlyInAnyOrder("jobs:1", "jobs:100");
        }
    }

    @Test
    void clientStaysIdleAfterMessagesThatBeginNoRequest() throws Exception {
        try (var listener = new RawClient(router.sqlPort())) {
            listener.send(
                    FrontendMessage.query("LISTEN jobs"),
                    FrontendMessage.copyFail("late"),
                    FrontendMessage.close('S', "unused"),
                    FrontendMessage.FLUSH);
            assertThat(listener.readUntil('3')).isEqualTo("CZ3");

            router.execute("NOTIFY jobs");
            assertThat(listener.readUntil('A')).isEqualTo("A");
        }
    }

    @Test
    void commitWarnsIfAGroupThatOnlyNotifiesFails() throws Exception {
        var trap = new Wire.Trap(List.of("NOTIFY lost", "COMMIT"), false, () -> {
            throw new IllegalStateException("This closes the connection");
        });
        try (var writer = new RawClient(router.sqlPort())) {
            router.wires().forEach(wire -> wire.set(trap));
            writer.send(FrontendMessage.query("INSERT INTO job VALUES (666); NOTIFY lost"));

            assertThat(writer.readAnswer().getLast()).contains("WARNING", "may not have sent its notifications");
            assertThat(router.query("SELECT key FROM job WHERE key = 666")).containsExactly("666");
        }
    }

    @Test
    void notifiedClientFindsTheRowsEvenIfTheCommitStopsHalfway() throws Exception {
        var resume = new CompletableFuture<Boolean>();
        var trap = new Wire.Trap(List.of("PREPARE TRANSACTION", "COMMIT PREPARED"), false, resume::join);
        try (Connection listener = listen();
                var writer = new RawClient(router.sqlPort())) {
            String find = "SELECT key FROM quiet WHERE key = 555";
            assertThat(TestCluster.query(listener, find)).isEmpty();
            router.wires().forEach(wire -> wire.set(trap));
            writer.send(FrontendMessage.query("INSERT INTO quiet VALUES (555); NOTIFY jobs"));

            assertThat(await(listener, 1)).containsExactly("jobs:");
            assertThat(TestCluster.query(listener, find)).containsExactly("555");
            assertThat(trap.isTaken()).isTrue();
        } finally {
            resume.complete(true);
        }
    }

    @Test
    void busyClientMissesNothingWhileItsOtherChannelsChange() throws Exception {
        List<Integer> keys = IntStream.range(1_000, 1_300)
                .map(number -> 100 * number)
                .boxed()
                .toList();
        try (Connection listener = listen();
                var writer = new RawClient(router.sqlPort())) {
            for (int key : keys) {
                writer.send(FrontendMessage.query("INSERT INTO job VALUES (" + key + ")"));
            }
            for (int i = 0; i < 50; i++) {
                TestCluster.execute(
                        listener, "LISTEN c" + i, "NOTIFY nobody", "SELECT repeat('x', 100000)", "UNLISTEN c" + i);
            }

            assertThat(await(listener, keys.size()))
                    .isEqualTo(keys.stream().map(key -> "jobs:" + key).toList());
        }
    }

    @Test
    void clientThatDoesNotReadLosesItsSessionAndDelaysNobody() throws SQLException {
        try (Connection slow = router.connect(Map.of("receiveBufferSize", "65536"));
                Connection fast = listen()) {
            TestCluster.execute(slow, "LISTEN jobs");
            for (int round = 0; round < 10; round++) {
                router.execute("SELECT pg_notify('jobs', lpad(i::text, 7000, '0')) FROM generate_series(1, 500) AS i");
                assertThat(await(fast, 500)).hasSize(500).isSorted();
            }
            assertThatThrownBy(() -> await(slow, 5_000)).hasFieldOrPropertyWithValue("SQLState", "53200");
        }
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void listenerFollowsANewGroupOrEndsIfItsRouterIsLate() throws Exception {
        var resume = new CompletableFuture<Boolean>();
        TestRouter second = database.addRouter(Map.of());
        try (Connection listener = listen();
                Connection late = second.connect()) {
            TestCluster.execute(late, "LISTEN jobs", "INSERT INTO job VALUES (100)");
            router.execute("INSERT INTO job VALUES (101)");
            assertThat(await(listener, 2)).containsExactly("jobs:100", "jobs:101");
            assertThat(await(late, 2)).containsExactly("jobs:100", "jobs:101");

            TestCluster added = database.addGroup(1, Map.of());
            second.wires().getLast().set(new Wire.Trap(List.of("LISTEN \"jobs\""), false, resume::join));
            added.awaitReady();
            Awaitility.await()
                    .atMost(TestCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(router.log()).contains("Listening in new groups"));

            router.execute("CALL omnisql.move_range('job', 100, 3)", "INSERT INTO job VALUES (300)");
            assertThat(await(listener, 1)).containsExactly("jobs:300");
            resume.complete(true);
            assertThatThrownBy(() -> await(late, 1)).hasFieldOrPropertyWithValue("SQLState", "57P01");
        } finally {
            resume.complete(true);
            second.kill();
        }
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void listenerOutlastsARemovedGroupWhereNoTransactionCanNotify() throws Exception {
        try (Connection listener = listen();
                Connection notifier = router.connect()) {
            TestCluster.execute(notifier, "SET omnisql.shard_key = 300", "BEGIN", "NOTIFY jobs");
            router.execute("CALL omnisql.remove_group(3)", "LISTEN other"); // LISTEN makes the router follow at once.
            assertThat(TestDatabase.stateOf(notifier, "COMMIT")).isEqualTo("40001");

            database.group(3).leader().kill();
            TestCluster.execute(listener, "INSERT INTO job VALUES (301)");
            assertThat(await(listener, 1)).containsExactly("jobs:301");
        }
    }

    @Test
    @Order(Order.DEFAULT + 3)
    void lossOfAGroupEndsOnlyTheSessionsThatListen() throws Exception {
        try (Connection listener = listen();
                Connection former = listen()) {
            TestCluster.execute(former, "UNLISTEN *");
            database.group(2).leader().kill();

            assertThatThrownBy(() -> await(listener, 1)).hasFieldOrPropertyWithValue("SQLState", "57P01");
            assertThat(TestDatabase.stateOf(former, "INSERT INTO quiet VALUES (9); LISTEN jobs"))
                    .isEqualTo("57P03");
            assertThat(TestCluster.query(former, "SELECT key FROM quiet WHERE key = 9"))
                    .isEmpty();

            database.group(2).recover();
            Awaitility.await()
                    .atMost(TestCluster.TIMEOUT)
                    .until(() -> TestDatabase.stateOf(former, "LISTEN jobs").isEmpty());
            database.group(2).execute("NOTIFY jobs, 'back'");
            assertThat(await(former, 1)).containsExactly("jobs:back");
        }
    }
}
