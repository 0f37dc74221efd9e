package io.omnisql.router;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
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

/** What statements leave in a session is the same as with one PostgreSQL. In scripts, @1 and @2 stand for a row of that group. */
@Tag("long")
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SessionStateIT {
    private static final String SCHEMA = """
            CREATE TABLE item (key int PRIMARY KEY, n int);
            CREATE TABLE event (key int, tenant text);
            CREATE SEQUENCE ticket; CREATE TABLE late (key int);
            INSERT INTO item SELECT generate_series(1, 600), 0;
            CREATE TABLE line (key int, n int);
            INSERT INTO line SELECT key, n FROM unnest('{1,150,450}'::int[]) AS key, generate_series(1, 3500) AS n;
            CREATE FUNCTION same(n int) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN n; END';
            CREATE FUNCTION assign(name text, setting text) RETURNS text RETURN set_config(name, setting, false);
            CREATE FUNCTION enter(id int) RETURNS text RETURN set_config('app.tenant', id::text, false);
            CREATE FUNCTION visit(id int) RETURNS text RETURN set_config('app.tenant', id::text, true);
            CREATE FUNCTION leave() RETURNS void LANGUAGE sql AS 'RESET app.tenant';
            CREATE FUNCTION put(name text, id int) RETURNS text RETURN set_config('app.' || name, id::text, false);
            CREATE FUNCTION lend(name text, id int) RETURNS text RETURN set_config('app.' || name, id::text, true);
            CREATE FUNCTION tenant() RETURNS text STABLE RETURN coalesce(current_setting('app.tenant', true), '');
            CREATE PROCEDURE enter_and_fail() LANGUAGE plpgsql AS 'BEGIN SET app.tenant = 3; COMMIT; SET app.tenant = 4; PERFORM 1 / 0; END';
            CREATE FUNCTION enter_key() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM enter(NEW.key); RETURN NEW; END';
            CREATE FUNCTION check_tenant() RETURNS trigger LANGUAGE plpgsql AS
              'BEGIN IF NEW.tenant <> tenant() THEN RAISE check_violation; END IF; RETURN NEW; END';
            CREATE TRIGGER enter_key BEFORE INSERT ON event FOR EACH ROW EXECUTE FUNCTION enter_key();
            CREATE CONSTRAINT TRIGGER checked AFTER INSERT ON event INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION check_tenant();
            CREATE CONSTRAINT TRIGGER enter_key AFTER INSERT ON late INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION enter_key()""";

    private static final String STATE =
            "SELECT DISTINCT concat_ws(' ', tenant(), current_user, current_setting('TimeZone')) ";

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
        database.addGroup(3, Map.of());
        plain = new PlainPostgres();
        plain.execute(SCHEMA);
        router = database.addRouter(Map.of());
        router.execute(SCHEMA, """
                CALL omnisql.shard_table('item', 'key', '{101,401}');
                CALL omnisql.shard_table('line', 'key', together_with => 'item');
                CALL omnisql.shard_table('event', 'key', together_with => 'item')""");
    }

    @AfterAll
    static void stop() throws Exception {
        try (PlainPostgres _ = plain) {
            database.close();
        }
    }

    /** A question mark shows the settings in both groups and across them. */
    private static List<String> statements(String script) {
        return List.of(script.replace("?", STATE + "@1; " + STATE + "@2; " + STATE + "FROM item")
                .replace("@1", "FROM item WHERE key = 1")
                .replace("@2", "FROM item WHERE key = 150")
                .split("; ", -1));
    }

    /** For each statement its first column or its error, and the time zone that the server has reported to the driver. */
    private static List<String> outcomes(Connection connection, String script) throws SQLException {
        List<String> outcomes = new ArrayList<>();
        for (String sql : statements(script)) {
            List<String> values = new ArrayList<>();
            try (Statement statement = connection.createStatement()) {
                ResultSet rows = statement.execute(sql) ? statement.getResultSet() : null;
                while (rows != null && rows.next()) {
                    values.add(rows.getString(1));
                }
            } catch (SQLException e) {
                assertThat(e.getSQLState())
                        .as("%s after %s: %s", sql, outcomes, e.getMessage())
                        .matches("(2.|3[4B])...|42P03");
                values.add(e.getSQLState());
            }
            outcomes.add(sql + values + connection.unwrap(PGConnection.class).getParameterStatus("TimeZone"));
        }
        return outcomes;
    }

    private static void assertSame(String script) throws SQLException {
        try (Connection sharded = router.connect();
                Connection one = plain.connect()) {
            assertThat(outcomes(sharded, script)).as(script).containsExactlyElementsOf(outcomes(one, script));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT enter(5); ?; SHOW app.tenant; RESET app.tenant; ?; SELECT enter(6) @2; RESET ALL; ?",
                "SET app.tenant = 1; SELECT enter(5) @2; SET app.tenant = 1; ?; SELECT leave(); ?; SELECT visit(2); ?",
                "SELECT set_config('app.tenant', key::text, false) @2; ?; SELECT set_config('app.tenant', tenant() || 'a', false); ?",
                "BEGIN; SELECT enter(5); SELECT visit(6) @2; ?; COMMIT AND CHAIN; ?; SELECT enter(7) @2; ROLLBACK; ?",
                "BEGIN; SELECT enter(5); SAVEPOINT s; SELECT enter(6) @2; ?; ROLLBACK TO s; ?; RESET app.tenant; COMMIT; ?",
                "SET app.tenant = 1; BEGIN; ?; SET app.tenant = 2; SELECT enter(2); SET app.tenant = 1; COMMIT; ?",
                "SELECT enter(5); SELECT enter(6), 1 / n @2; ?; DISCARD ALL; ?",
                "DO $$BEGIN SET TIME ZONE 'Asia/Tokyo';END$$; ?; DO $$BEGIN SET LOCAL timezone = 'Asia/Dubai';END$$; ?",
                "DO $$BEGIN EXECUTE format('SET app.tenant = %L', 8);END$$; ?",
                "BEGIN; ?; SELECT set_config('lock_timeout', '5s', false) @2; COMMIT; SHOW lock_timeout",
                "BEGIN; ?; DO $$BEGIN IF false THEN SET lock_timeout = 1;END IF;END$$; COMMIT; SHOW lock_timeout",
                "BEGIN; INSERT INTO event VALUES (1, '150'); INSERT INTO event VALUES (150, '150'); COMMIT; ?",
                "BEGIN; INSERT INTO event VALUES (1, '1'); INSERT INTO event VALUES (150, '150'); COMMIT; ?",
                "SELECT enter(max(key)) FROM item; ?; BEGIN; SAVEPOINT s; SELECT visit(min(key)) FROM item; ?; ROLLBACK TO s; ?",
                "SET omnisql.shard_key = 150; SELECT put('tenant', 2); SET LOCAL app.tenant = 1; SELECT tenant()",
                "SET omnisql.shard_key = 150; SELECT put('tenant', 2); BEGIN; SELECT visit(1); SELECT enter(3); ROLLBACK; SELECT tenant()",
                "PREPARE p (int) AS SELECT enter($1); EXECUTE p (4); ?",
                "SET app.other = 1; BEGIN; SELECT lend('other', 2); SELECT set_config('app.tenant', current_setting('app.other'), false); COMMIT; ?",
                "SELECT set_config('app.tenant', nextval('ticket')::text, false); SELECT set_config('app.tenant', lastval() || 'a', false); ?",
                "SET omnisql.shard_key = 1; SELECT enter(5); SET omnisql.shard_key = 150; SELECT tenant(); CALL enter_and_fail(); RESET omnisql.shard_key; ?",
                "BEGIN; SET app.tenant = 1; SELECT lend('tenant', 2); SHOW app.tenant; SET app.tenant = 1; SELECT tenant(); COMMIT; ?",
                "SET omnisql.shard_key = 150; SELECT put('tenant', 2); BEGIN; SET LOCAL app.tenant = 3; SELECT tenant(); COMMIT; SELECT tenant();"
                        + " RESET app.tenant; SELECT tenant(); SELECT put('tenant', 4); RESET ALL; SELECT tenant()",
                "SET omnisql.shard_key = 1; SET app.tenant = 1; INSERT INTO late VALUES (9); SHOW app.tenant; SET app.tenant = 1; SELECT tenant()"
            })
    void settingOfCodeIsThatOfTheWholeSession(String script) throws SQLException {
        assertSame(script);
        assertSame("SET omnisql.read_level = local; " + script);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET LOCAL app.tenant = 1; SELECT enter(1)",
                "SET LOCAL app.tenant = 1; SELECT enter(1) WHERE false",
                "SET LOCAL app.tenant = 1; SAVEPOINT s; SELECT enter(1); ROLLBACK TO s",
                "SET app.tenant = 1; SELECT put('tenant', 2)",
                "SET app.tenant = 1; SET LOCAL app.tenant = 2; SELECT put('other', 3)",
                "SELECT enter(1); SELECT put('tenant', 2)",
                "SELECT put('tenant', 2); SET app.tenant = 1; SELECT put('tenant', 9)",
                "RESET ALL; SET omnisql.shard_key = 150; SELECT put('tenant', 2)",
                "SET timezone = 'Asia/Tokyo'; SELECT assign('lock_timeout', '7s'); SET LOCAL lock_timeout = 800",
                "SET LOCAL lock_timeout = '7s'; SELECT assign('lock_timeout', '7s')",
                "SET LOCAL lock_timeout = '7s'; SELECT put('other', 1)",
                "SET app.tenant = 2; SELECT set_config('app.tenant', '3', n = 0) @2",
                "INSERT INTO late VALUES (1); SET app.tenant = 2"
            })
    void settingThatClientAndCodeChangeInOneBlockKeepsItsLastValue(String block) throws SQLException {
        String show = "; SELECT tenant() || current_setting('lock_timeout'); ";
        for (String end : List.of("COMMIT", "ROLLBACK", "COMMIT AND CHAIN; ROLLBACK")) {
            String key = block.contains("late") ? "1" : "150";
            assertSame("SET omnisql.shard_key = " + key + "; SET app.tenant = 9; BEGIN; " + block + show + end + show
                    + "SHOW app.tenant");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "LOCK item; RESET app.tenant",
                "LOCK item; SET LOCAL app.tenant = 3",
                "SET app.tenant = 3; SET LOCAL app.tenant = 4"
            })
    void settingBeforeTheSnapshotReachesTheGroupAndTakesNone(String block) throws SQLException {
        String begin =
                "SET omnisql.shard_key = 150; SELECT put('tenant', 2); BEGIN ISOLATION LEVEL REPEATABLE READ; " + block;
        assertSame(begin + "; SELECT tenant(); COMMIT; SELECT tenant()");
        try (Connection connection = router.connect()) {
            var _ = outcomes(connection, begin);
            router.execute("INSERT INTO line VALUES (151, 0)");

            assertThat(TestCluster.query(connection, "SELECT n FROM line WHERE key = 151"))
                    .containsExactly("0");
        } finally {
            router.execute("DELETE FROM line WHERE key = 151");
        }
    }

    @Test
    void settingWithAShardKeyFollowsRandomChangesToFewValues() throws SQLException {
        List<String> steps = List.of(
                ("BEGIN|COMMIT; BEGIN|COMMIT|ROLLBACK|BEGIN; SAVEPOINT s|ROLLBACK TO s|SELECT enter(#)|SELECT enter(#) WHERE false|"
                                + "SELECT visit(#)|SELECT put('tenant', #)|SELECT put('other', #)|SELECT lend('tenant', #)|SET app.tenant = #|SET LOCAL app.tenant = #|"
                                + "SELECT set_config('app.tenant', '#', false)|RESET app.tenant|SELECT tenant()")
                        .split("\\|", -1));
        var random = new Random(TestDatabase.seed());
        for (int i = 0; i < Integer.getInteger("scripts", 40); i++) {
            assertSame(random.ints(12, 0, steps.size())
                    .mapToObj(step -> steps.get(step).replace("#", Integer.toString(random.nextInt(3))))
                    .collect(Collectors.joining(
                            "; ",
                            "SET omnisql.shard_key = 150; BEGIN; SAVEPOINT s; ",
                            "; SELECT tenant(); COMMIT; SELECT tenant()")));
        }
    }

    @Test
    void settingOfCodeDoesNotPinTheSessionInItsGroup() throws SQLException {
        try (Connection connection = router.connect()) {
            TestCluster.execute(
                    connection,
                    "SET omnisql.shard_key = 150",
                    "SELECT enter(1)",
                    "BEGIN",
                    "SET LOCAL app.tenant = 2",
                    "SELECT enter(2)",
                    "COMMIT");
            assertThat(TestCluster.query(connection, "SHOW omnisql.pinned")).containsExactly("no");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DECLARE c CURSOR FOR LINES; SAVEPOINT s; FETCH c; ROLLBACK TO s; UPDATE line SET n = -n; MOVE 1500 c; FETCH c; ROLLBACK TO s; FETCH ALL c",
                "DECLARE c CURSOR FOR LINES; SAVEPOINT s; SAVEPOINT t; MOVE 4000 c; RELEASE t; SELECT 1 / n @2; ROLLBACK TO s; FETCH ALL c; CLOSE c",
                "DECLARE c CURSOR WITH HOLD FOR LINES; SAVEPOINT s; FETCH c; ROLLBACK TO s; COMMIT; FETCH ALL c",
                "DECLARE c CURSOR FOR SELECT same(n) FROM line WHERE n > (SELECT 1) ORDER BY key, n; SAVEPOINT s; FETCH c; ROLLBACK TO s; FETCH ALL c",
                "SET omnisql.shard_snapshot = separate; DECLARE c CURSOR FOR TABLE line; SAVEPOINT s; FETCH c; ROLLBACK TO s; MOVE 10490 c; FETCH ALL c",
                "DECLARE c CURSOR FOR LINES FOR SHARE; SAVEPOINT s; FETCH c; ROLLBACK TO s; CLOSE c",
                "SAVEPOINT s; DECLARE c CURSOR FOR LINES; FETCH c; ROLLBACK TO s; DECLARE c CURSOR FOR LINES; FETCH c; ROLLBACK TO s; FETCH c"
            })
    void cursorSurvivesRollbacksToLaterSavepoints(String script) throws SQLException {
        for (String level : List.of("READ COMMITTED", "REPEATABLE READ")) {
            assertSame("BEGIN ISOLATION LEVEL " + level + "; "
                    + script.replace("LINES", "SELECT key * n FROM line ORDER BY key, n"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "TABLE line FOR UPDATE; SAVEPOINT s; FETCH c; ROLLBACK TO s; FETCH c",
                "SELECT same(n) FROM line; SAVEPOINT s; FETCH c; ROLLBACK TO s; DELETE FROM line WHERE n = 3000; FETCH 2000 c"
            })
    void cursorThatCannotContinueAfterARollbackIsRefused(String script) throws SQLException {
        assertLastIsRefused("BEGIN; DECLARE c CURSOR FOR " + script);
    }

    @Test
    void cursorThatFindsOtherRowsAfterARollbackIsRefused() throws SQLException {
        router.execute("CREATE TABLE copy AS TABLE line", "CALL omnisql.shard_table('copy', 'key', '{101}')");
        try (Connection connection = router.connect()) {
            TestCluster.execute(
                    connection,
                    "SET omnisql.shard_snapshot = separate",
                    "BEGIN",
                    "DECLARE c CURSOR FOR TABLE copy",
                    "SAVEPOINT s",
                    "FETCH c",
                    "ROLLBACK TO s");
            router.execute("DELETE FROM copy WHERE n = 5");
            assertThat(TestDatabase.stateOf(connection, "FETCH ALL c")).isEqualTo("0A000");
        } finally {
            router.execute("DROP TABLE copy");
        }
    }

    @Test
    void heldCursorKeepsItsRowsWhileARangeMoves() throws SQLException {
        router.execute("CREATE TABLE moved AS TABLE item", "CALL omnisql.shard_table('moved', 'key', '{101,401}')");
        try (Connection connection = router.connect()) {
            TestCluster.execute(connection, "BEGIN", "DECLARE c CURSOR WITH HOLD FOR TABLE moved", "FETCH c", "COMMIT");
            router.execute("CALL omnisql.move_range('moved', 401, 2)", "DELETE FROM moved");
            assertThat(TestCluster.query(connection, "TABLE moved")).isEmpty();
            assertThat(TestCluster.query(connection, "FETCH ALL c")).hasSize(599);
        } finally {
            router.execute("DROP TABLE moved");
        }
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void heldCursorOutlastsAFailover() throws Exception {
        try (Connection connection = router.connect()) {
            TestCluster.execute(connection, "BEGIN", "DECLARE c CURSOR WITH HOLD FOR TABLE line", "FETCH c", "COMMIT");

            database.group(2).leader().kill();
            database.group(2).recover();
            Awaitility.await()
                    .atMost(TestCluster.TIMEOUT)
                    .until(() -> TestDatabase.stateOf(connection, "TABLE item").isEmpty());

            assertThat(TestCluster.query(connection, "FETCH ALL c")).hasSize(10_499);
        }
    }

    @Test
    void heldCursorWhoseCommitIsCancelledRollsItsBlockBack() throws SQLException {
        try (Connection connection = router.connect()) {
            TestCluster.execute(
                    connection,
                    "BEGIN",
                    "DECLARE c CURSOR WITH HOLD FOR SELECT pg_sleep(1) FROM item",
                    "DELETE FROM item WHERE key = 150");
            var commit = CompletableFuture.supplyAsync(() -> TestDatabase.stateOf(connection, "COMMIT"));
            Awaitility.await().atMost(TestCluster.TIMEOUT).until(() -> {
                connection.unwrap(PGConnection.class).cancelQuery();
                return commit.isDone();
            });
            assertThat(commit).isCompletedWithValue("57014");
            assertThat(TestDatabase.stateOf(connection, "FETCH c")).isEqualTo("34000");
            assertThat(TestCluster.query(connection, "TABLE item")).hasSize(600);
        }
    }

    @Test
    void heldCursorsOfAllClientsLeaveOneToEach() throws SQLException {
        String declare = "SELECT 1; DECLARE c%d CURSOR WITH HOLD FOR TABLE item";
        List<Connection> clients = new ArrayList<>();
        List<String> states = new ArrayList<>();
        try {
            for (int client = 0; client < 9; client++) {
                clients.add(router.connect());
                TestCluster.execute(clients.getLast(), declare.formatted(0));
                for (int i = 1; i < 8; i++) {
                    states.add(TestDatabase.stateOf(clients.getLast(), declare.formatted(i)));
                }
            }
            assertThat(states).containsOnly("", "54000").endsWith("54000");
            TestCluster.execute(clients.getFirst(), "CLOSE ALL");
            TestCluster.execute(clients.getLast(), declare.formatted(1));
        } finally {
            for (Connection client : clients) {
                try (client) {
                    TestCluster.execute(client, "CLOSE ALL");
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "BEGIN; DECLARE a HELD; FETCH a; UPDATE item SET n = n + 1; DECLARE b HELD; UPDATE item SET n = n - 1; COMMIT; FETCH ALL a; FETCH ALL b; CLOSE a; FETCH a",
                "BEGIN; DECLARE c CURSOR FOR TABLE item; FETCH c; DECLARE a HELD; FETCH 150 a; MOVE 250 c; FETCH 200 a; MOVE ALL c; COMMIT; FETCH c; FETCH ALL a",
                "BEGIN; DECLARE a SCROLL HELD; FETCH 150 a; COMMIT; FETCH PRIOR a; FETCH LAST a; BEGIN; FETCH FIRST a; ROLLBACK; FETCH a",
                "BEGIN; DECLARE a HELD; ROLLBACK; FETCH a; BEGIN; DECLARE a HELD; SELECT 1 / 0; COMMIT; FETCH a",
                "BEGIN; SAVEPOINT s; DECLARE a HELD; RELEASE s; SAVEPOINT t; DECLARE b HELD; FETCH c; ROLLBACK TO t; COMMIT; FETCH a; FETCH b",
                "BEGIN; DECLARE a HELD; FETCH a; CLOSE a; DECLARE a HELD; FETCH a; CLOSE ALL; DECLARE b HELD; COMMIT; FETCH a; FETCH b",
                "BEGIN; DECLARE a HELD; DECLARE a CURSOR FOR SELECT 1; ROLLBACK; BEGIN; DECLARE a CURSOR FOR TABLE item; DECLARE a HELD",
                "BEGIN; DECLARE a HELD; DECLARE b CURSOR WITH HOLD FOR SELECT 1 / n FROM item; DELETE @2; COMMIT; FETCH a; SELECT key @2",
                "BEGIN; DECLARE a HELD; INSERT INTO event VALUES (1, 'other'); COMMIT; FETCH a",
                "BEGIN; DECLARE a HELD; CREATE TABLE draft (); ?; DROP TABLE draft; COMMIT; ?; FETCH ALL a",
                "DECLARE a HELD;DECLARE b HELD; FETCH a; FETCH ALL b; DISCARD ALL; FETCH a",
                "BEGIN; DECLARE a CURSOR WITH HOLD FOR SELECT to_timestamp(n) FROM item; COMMIT; SET timezone = 'Asia/Tokyo'; FETCH a"
            })
    void heldCursorOutlastsItsBlockOnlyIfThatCommits(String script) throws SQLException {
        for (String level : List.of("read committed", "repeatable read")) {
            assertSame("SET default_transaction_isolation = '" + level + "'; "
                    + script.replace("HELD", "CURSOR WITH HOLD FOR SELECT key + n FROM item ORDER BY key"));
        }
    }

    @Test
    void heldCursorsOfBlocksAreBounded() throws SQLException {
        String declare = "SELECT 1; DECLARE c%d CURSOR WITH HOLD FOR TABLE item";
        try (Connection connection = router.connect()) {
            for (int i = 0; i < 8; i++) {
                TestCluster.execute(connection, declare.formatted(i));
            }
            assertThat(TestDatabase.stateOf(connection, declare.formatted(8))).isEqualTo("54000");
            TestCluster.execute(connection, "CLOSE c0", declare.formatted(8));
        }
    }

    @Test
    void settingFollowsRandomChangesAndRollbacks() throws SQLException {
        List<String> steps = List.of(
                ("BEGIN,BEGIN,COMMIT,ROLLBACK,BEGIN; SAVEPOINT s,BEGIN; SAVEPOINT s; SELECT enter(#) @2; ROLLBACK TO s,ROLLBACK TO s,"
                                + "SELECT enter(#),SELECT enter(#) @2,SELECT visit(#),SELECT visit(#) @2,SELECT enter(max(#)) FROM item,"
                                + "SET app.tenant = #,SET LOCAL app.tenant = #,RESET app.tenant,SELECT tenant() @1,SELECT tenant() @2,?")
                        .split(",", -1));
        var random = new Random(TestDatabase.seed());
        assertSame("SELECT 'seed " + TestDatabase.seed() + "'; "
                + random.ints(400, 0, steps.size())
                        .mapToObj(step ->
                                steps.get(step).replace("#", Integer.toString(random.nextInt(Integer.MAX_VALUE))))
                        .collect(Collectors.joining("; ")));
    }

    @Test
    void settingOfATriggerLeavesTheIdempotencyKeyToItsWrite() throws SQLException {
        String key = "SET omnisql.idempotency_key = 'once'";
        String write = "INSERT INTO event VALUES (160, '160')";
        try (Connection connection = router.connect()) {
            TestCluster.execute(connection, key, write);
            assertThat(TestCluster.query(connection, "SELECT tenant() FROM event WHERE key = 160"))
                    .containsExactly("160");

            TestCluster.execute(connection, key);
            assertThat(TestDatabase.stateOf(connection, write))
                    .as("with the setting that the trigger has left")
                    .isEqualTo("22023");
            TestCluster.execute(connection, "RESET app.tenant", key, write);

            assertThat(TestCluster.query(connection, "SELECT count(*) FROM event WHERE key = 160"))
                    .containsExactly("1");
        }
    }

    @Test
    void advisoryLockBesideSetConfigExcludesOtherClients() throws SQLException {
        try (Connection connection = router.connect()) {
            TestCluster.execute(
                    connection, "BEGIN", "SELECT set_config('lock_timeout', '2s', true), pg_advisory_xact_lock(7)");

            assertThat(router.query("SELECT pg_try_advisory_xact_lock(7)::text"))
                    .containsExactly("false");
            assertThat(TestCluster.query(connection, "SHOW lock_timeout")).containsExactly("2s");
        }
    }

    @Test
    void settingOfTheRoleAppliesInEveryGroup() throws SQLException {
        router.execute("CREATE ROLE guest; GRANT guest TO CURRENT_USER");
        try (Connection connection = router.connect()) {
            TestCluster.execute(connection, "DO 'BEGIN SET ROLE guest; END'");
            assertThat(TestDatabase.stateOf(connection, "SELECT FROM item WHERE key = 150"))
                    .isEqualTo("42501");
            TestCluster.execute(
                    connection,
                    "RESET ROLE",
                    "TABLE item",
                    "BEGIN",
                    "CREATE ROLE draft",
                    "GRANT draft TO CURRENT_USER",
                    "DO 'BEGIN SET LOCAL ROLE draft; END'");
            assertThat(TestCluster.query(connection, "SELECT current_user")).containsExactly("draft");
        }
    }

    @Test
    void settingThatCodeResetsHasItsStartupValue() throws SQLException {
        try (Connection connection = router.connect(Map.of("options", "-c app.tenant=9"))) {
            TestCluster.execute(connection, "SET app.tenant = 1", "SELECT leave()");
            assertThat(TestCluster.query(connection, "SHOW app.tenant")).containsExactly("9");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void settingThatAParameterNamesFollowsEachRowOfAPortal(int first) throws SQLException {
        try (Connection connection = router.connect();
                PreparedStatement query = connection.prepareStatement(
                        "SELECT set_config(?, key::text, false) FROM item WHERE key BETWEEN %d AND %d ORDER BY key"
                                .formatted(first, first + 2))) {
            connection.setAutoCommit(false);
            query.setString(1, "App.Tenant");
            query.setFetchSize(1);
            ResultSet rows = query.executeQuery();
            for (int key = first; key < first + 3; key++) {
                assertThat(rows.next()).isTrue();
                assertThat(TestCluster.query(connection, "SELECT tenant() FROM item WHERE key = 150"))
                        .containsExactly(Integer.toString(key));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT put('tenant', 1)",
                "SET omnisql.shard_key = 1; SELECT set_config('omnisql.shard_key', same(150)::text, false)",
                "SET omnisql.shard_key = 1; BEGIN; DO 'BEGIN SET LOCAL omnisql.shard_key = 150;END'",
                "BEGIN; SELECT lend('tenant', 1); SELECT tenant() @2",
                "SELECT set_config('app.tenant', '1', n = 0) @1",
                "SELECT set_config('omnisql.shard_key', '1', false) @1",
                "BEGIN; SET LOCAL app.tenant = 1; SELECT enter(1); SELECT tenant() @2",
                "SET lock_timeout = 900; BEGIN; SET LOCAL lock_timeout = 0; DO 'BEGIN RESET lock_timeout;END'",
                "INSERT INTO late VALUES (1)",
                "BEGIN; DECLARE c CURSOR FOR SELECT enter(1)",
                "INSERT INTO event VALUES (1), (150)",
                "SELECT set_config('role', 'none', false) FROM item"
            })
    void settingInDoubtIsRefused(String script) throws SQLException {
        assertLastIsRefused(script);
    }

    private static void assertLastIsRefused(String script) throws SQLException {
        List<String> statements = statements(script);
        try (Connection connection = router.connect()) {
            for (String sql : statements.subList(0, statements.size() - 1)) {
                TestCluster.execute(connection, sql);
            }
            assertThat(TestDatabase.stateOf(connection, statements.getLast())).isEqualTo("0A000");
        }
    }
}
