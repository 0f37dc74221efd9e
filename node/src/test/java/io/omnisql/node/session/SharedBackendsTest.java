package io.omnisql.node.session;

import static io.omnisql.node.session.WireClient.EXECUTE;
import static io.omnisql.node.session.WireClient.SYNC;
import static io.omnisql.node.session.WireClient.bind;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnisql.node.session.ClientMessage.Parse;
import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Several clients share a single backend, and none can tell. */
@Tag("long")
@Timeout(60)
class SharedBackendsTest {
    private static final int LEADER = 1;
    private static final int FOLLOWER = 2;
    private static final Duration MOMENT = Duration.ofMillis(150);
    private static final String ROLE = TestCluster.ROLE;

    /** It avoids pg_backend_pid, which would change what the node does with the backend. */
    private static final String PROCESS =
            "SELECT pid FROM pg_stat_activity WHERE state = 'active' AND usename = session_user";

    private static final String TENANT = "SELECT current_setting('app.tenant', true)";

    @AutoClose
    static PlainPostgres postgres;

    @AutoClose
    static Connection superuser;

    @AutoClose
    ScriptedCluster cluster;

    private final List<WireClient> clients = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException, SQLException {
        postgres = ScriptedCluster.startPostgres();
        superuser = postgres.connectAsSuperuser(TestCluster.DATABASE);
        TestCluster.execute(
                superuser,
                "CREATE ROLE chief SUPERUSER LOGIN PASSWORD '" + TestCluster.PASSWORD + "'",
                "CREATE ROLE reader ROLE " + ROLE,
                "SET ROLE " + ROLE,
                "CREATE TABLE t (id serial, n int)",
                "CREATE FUNCTION local_tenant() RETURNS text LANGUAGE sql AS $$SELECT set_config('app.tenant', 'a', true)$$",
                "CREATE FUNCTION folded_tenant() RETURNS text IMMUTABLE LANGUAGE sql AS $$SELECT current_setting('app.tenant')$$",
                "CREATE FUNCTION planned_tenant() RETURNS text LANGUAGE plpgsql AS $$BEGIN RETURN (SELECT folded_tenant() FROM pg_am LIMIT 1); END$$",
                "CREATE FUNCTION hidden(text) RETURNS void LANGUAGE plpgsql AS $$BEGIN EXECUTE $1; END$$",
                "RESET ROLE",
                "CREATE FUNCTION with_tenant() RETURNS int SET app.tenant = 'a' LANGUAGE sql AS 'SELECT 1'",
                "GRANT SET ON PARAMETER app.tenant TO " + ROLE);
    }

    @BeforeEach
    void startCluster() throws SQLException {
        cluster = ScriptedCluster.withBackends(postgres, 1);
    }

    @AfterEach
    void closeClients() throws IOException, SQLException {
        for (WireClient client : clients) {
            client.close();
        }
        TestCluster.execute(
                superuser,
                "ALTER ROLE " + ROLE + " LOGIN CONNECTION LIMIT -1",
                "ALTER ROLE " + ROLE + " RESET ALL",
                "DROP EVENT TRIGGER IF EXISTS greeting");
        postgres.connect().close(); // Only a login notes that the database has no trigger any more.
        until(() -> backendsOfClients() == 0);
    }

    private WireClient open(int node, String... settings) throws IOException {
        WireClient client = cluster.open(node, settings);
        clients.add(client);
        return client;
    }

    private void change(String... statements) throws SQLException {
        TestCluster.execute(superuser, statements);
        cluster.catalogVersion.incrementAndGet();
    }

    private static int backendsOfClients() throws SQLException {
        return TestCluster.query(superuser, "SELECT pid FROM pg_stat_activity WHERE usename = '" + ROLE + "'")
                .size();
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(TestCluster.TIMEOUT).pollInterval(Duration.ofMillis(5)).until(condition);
    }

    private void awaitWaiting(int node, int count) {
        until(() -> cluster.server(node).backends().waiting() == count);
    }

    @ParameterizedTest
    @CsvSource({"1, leader", "2, leader", "2, local"})
    void sessionsKeepTheirSettingsAndStatementsInOneBackend(int node, String level) throws IOException {
        List<WireClient> all = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            WireClient client = open(node, "omnisql.read_level=" + level);
            client.run("SET app.tenant = '" + i + "'", "SET work_mem = '" + (i + 1) + "MB'");
            String sql = "SELECT " + i + ", current_setting('app.tenant'), current_setting('work_mem')";
            client.exchange(new Parse("mine", sql, List.of()), SYNC);
            all.add(client);
        }
        String process = all.getFirst().value(PROCESS);

        for (int i = 0; i < 6; i++) {
            WireClient client = all.get(i % 3);
            assertThat(client.exchange(bind("mine"), EXECUTE, SYNC))
                    .isEqualTo("2 D[%1$d|%1$d|%2$dMB] C[SELECT 1] Z[I]".formatted(i % 3, i % 3 + 1));
            assertThat(client.value(PROCESS)).isEqualTo(process);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', quoteCharacter = '`', textBlock = """
            SET work_mem = '9MB'                               ~ SHOW work_mem
            SET ROLE reader                                    ~ SELECT current_user
            SET TimeZone = 'Asia/Tokyo'                        ~ SELECT '2000-01-01 00:00+00'::timestamptz
            PREPARE mine AS SELECT 1                           ~ EXECUTE mine
            INSERT INTO t DEFAULT VALUES                       ~ SELECT lastval()
            SET app.tenant = 'a'                               ~ SHOW app.tenant
            RESET app.tenant                                   ~ SHOW app.tenant
            BEGIN; SET app.tenant = 'a'; ROLLBACK              ~ SHOW app.tenant
            BEGIN; SET LOCAL app.tenant = 'a'; COMMIT          ~ SHOW app.tenant
            SELECT set_config('app.tenant', 'a', true)         ~ SHOW app.tenant
            SELECT set_config('app.' || 'tenant', 'a', true)   ~ SHOW app.tenant
            SELECT local_tenant()                              ~ SHOW app.tenant
            SELECT with_tenant()                               ~ SHOW app.tenant
            SELECT 1 INTO TEMP x; DROP TABLE x                 ~ SELECT pg_my_temp_schema()
            """)
    void nothingPassesToTheNextClient(String change, String probe) throws IOException {
        WireClient other = open(LEADER);
        WireClient first = open(LEADER);
        String before = other.query(probe);

        first.run(change);

        assertThat(other.query(probe)).isEqualTo(before);
    }

    @Test
    void settingThatAParameterNamesIsNotDefinedForTheNextClient() throws IOException {
        WireClient other = open(LEADER);

        assertThat(open(LEADER).prepared("SELECT set_config($1, 'a', true)", "app.tenant"))
                .contains("D[a]");

        assertThat(other.value(TENANT)).isEqualTo("null");
    }

    @Test
    void backendOfCodeWithUnknownEffectsServesNoOtherClient() throws IOException {
        WireClient other = open(LEADER);
        WireClient first = open(LEADER);

        first.run("SELECT hidden('SET app.tenant = a')", "DISCARD ALL");
        assertThat(other.value(TENANT)).isEqualTo("null");
    }

    @Test
    void backendOfASessionWithoutPinningServesNoOtherClient() throws IOException {
        WireClient other = open(LEADER);
        WireClient first = open(LEADER);
        first.run("SET omnisql.pinning = off");
        String process = first.value(PROCESS);

        assertThat(other.value(PROCESS)).isNotEqualTo(process);
    }

    @Test
    void plansOfFunctionsAndStatementsDoNotKeepAnotherClientsSettings() throws IOException {
        List<WireClient> all = List.of(open(LEADER), open(LEADER));
        for (int i = 0; i < 2; i++) {
            all.get(i).run("SET app.tenant = '" + i + "'");
            all.get(i).exchange(new Parse("same", "SELECT folded_tenant(), planned_tenant()", List.of()), SYNC);
        }

        for (int i = 0; i < 4; i++) {
            assertThat(all.get(i % 2).exchange(bind("same"), EXECUTE, SYNC)).contains("D[%1$d|%1$d]".formatted(i % 2));
        }
    }

    @Test
    void equalStatementsStayPreparedUntilACatalogChanges() throws Exception {
        change("CREATE TABLE wide AS SELECT 1 AS a", "GRANT SELECT ON wide TO PUBLIC");
        var parse = new Parse("same", "TABLE wide", List.of());
        String time = "SELECT prepare_time FROM pg_prepared_statements WHERE name = 'same'";
        WireClient first = open(LEADER);
        WireClient second = open(LEADER);
        WireClient late = open(LEADER);
        first.exchange(parse, SYNC);
        second.exchange(parse, SYNC);
        assertThat(first.value(time)).isEqualTo(second.value(time));

        change("ALTER TABLE wide ADD b int DEFAULT 2");
        late.exchange(parse, SYNC);
        first.run("SELECT 1");
        change("ALTER TABLE wide ADD c int DEFAULT 3");

        assertThat(late.exchange(bind("same"), EXECUTE, SYNC)).contains("D[1|2|3]");
    }

    @Test
    void sessionDoesNotGetTheDefaultsOfAnEarlierLogin() throws Exception {
        WireClient early = open(LEADER);
        change("ALTER ROLE " + ROLE + " SET statement_timeout = '7min'");
        early.run("SELECT 1");
        WireClient late = open(LEADER);
        change("ALTER ROLE " + ROLE + " SET statement_timeout = '8min'");
        early.run("SELECT 1");
        WireClient latest = open(LEADER);

        assertThat(latest.value("SHOW statement_timeout")).isEqualTo("8min");
        assertThat(late.value("SHOW statement_timeout")).isIn("7min", "8min");
    }

    @Test
    void loginTakesABackendOverOnlyWhileNoCatalogHasChanged() throws Exception {
        // A login that PostgreSQL has checked counts only for a second.
        until(() -> open(LEADER).key().processId() == open(LEADER).key().processId());

        change("ALTER ROLE " + ROLE + " NOLOGIN");

        assertThatThrownBy(() -> open(LEADER)).hasMessageStartingWith("28000");
    }

    @Test
    void frequentLoginsShareABackendThatSoonEndsWithoutThem() throws Exception {
        cluster.close();
        cluster = ScriptedCluster.withBackends(postgres, 10);

        until(() -> {
            try (WireClient client = cluster.open(LEADER)) {
                assertThat(client.value("SHOW work_mem")).isEqualTo("4MB");
                client.run("SET work_mem = '9MB'");
            }
            return cluster.server(LEADER).backends().reused() >= 5;
        });

        until(() -> backendsOfClients() == 0);
    }

    @Test
    void sessionsKeepTheirBackendsWhileTheServerHasPlaces() throws Exception {
        cluster.close();
        cluster = ScriptedCluster.withBackends(postgres, 3);

        for (WireClient client : List.of(open(LEADER), open(LEADER), open(LEADER))) {
            assertThat(client.value(PROCESS))
                    .isEqualTo(String.valueOf(client.key().processId()));
        }
        assertThat(cluster.server(LEADER).backends().reused()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"BEGIN", "LISTEN news", "CREATE TEMP TABLE x ()", "SELECT pg_advisory_lock(1)"})
    void requestEndsInTimeWhileAnotherSessionMustKeepTheBackend(String hold) throws IOException {
        WireClient waiter = open(LEADER, "omnisql.timeout=300ms");
        WireClient holder = open(FOLLOWER);
        holder.run(hold);

        assertThat(waiter.query("SELECT 1"))
                .startsWith("E[53300 no backend became free")
                .contains("pinned sessions and open transactions");
        assertThatThrownBy(() -> open(FOLLOWER, "omnisql.timeout=300ms")).hasMessageStartingWith("53300");
        assertThat(cluster.server(LEADER).backends().timedOut()).isOne();

        holder.run("ROLLBACK", "DISCARD ALL");
        until(() -> waiter.query("SELECT 1").contains("D[1]"));
    }

    @Test
    void administratorAndTheNodeItselfNeedNoFreeBackend() throws Exception {
        WireClient waiter = open(FOLLOWER);
        open(FOLLOWER).run("BEGIN");
        waiter.start("SELECT 1");
        awaitWaiting(FOLLOWER, 1);

        try (WireClient chief = WireClient.open(cluster.port(FOLLOWER), "chief", TestCluster.DATABASE)) {
            assertThat(chief.value("SELECT 1")).isEqualTo("1");
        }
        assertThat(cluster.server(LEADER).verifier(ROLE)).succeedsWithin(TestCluster.TIMEOUT);
        assertThat(waiter.isSilentFor(MOMENT)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ALTER ROLE " + ROLE + " CONNECTION LIMIT 5", """
        CREATE OR REPLACE FUNCTION greet() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN END';
        CREATE EVENT TRIGGER greeting ON login EXECUTE FUNCTION greet()"""})
    void clientsThatPostgresMustSeeKeepTheirBackends(String rule) throws Exception {
        change(rule);
        open(LEADER);

        assertThatThrownBy(() -> open(LEADER, "omnisql.timeout=300ms")).hasMessageStartingWith("53300");
    }

    @Test
    void requestsAreServedInTheOrderOfTheirArrival() throws Exception {
        List<WireClient> waiters = List.of(open(LEADER), open(LEADER), open(LEADER));
        WireClient holder = open(LEADER);
        holder.run("BEGIN");
        for (int i = 0; i < waiters.size(); i++) {
            waiters.get(i).start("SELECT clock_timestamp()");
            awaitWaiting(LEADER, i + 1);
        }

        holder.run("COMMIT");

        // The first may be asking the server for a place at that moment.
        assertThat(List.of(waiters.get(1).answer(), waiters.get(2).answer())).isSorted();
        assertThat(waiters.getFirst().answer()).endsWith("C[SELECT 1] Z[I]");
    }

    @Test
    void cancelEndsAWaitAndNeverReachesTheNextClient() throws Exception {
        WireClient former = open(LEADER);
        WireClient next = open(LEADER);
        TestCluster.execute(superuser, "SELECT pg_advisory_lock(7)");
        next.start("SELECT pg_advisory_xact_lock(7)");
        until(() -> !TestCluster.query(superuser, "SELECT FROM pg_locks WHERE NOT granted")
                .isEmpty());

        WireClient.cancel(cluster.port(LEADER), former.key());
        former.start("SELECT 1");
        awaitWaiting(LEADER, 1);
        WireClient.cancel(cluster.port(LEADER), former.key());

        assertThat(former.answer()).startsWith("E[57014");
        TestCluster.execute(superuser, "SELECT pg_advisory_unlock(7)");
        assertThat(next.answer()).endsWith("C[SELECT 1] Z[I]");
        assertThat(former.value("SELECT 1")).isEqualTo("1");
    }

    @Test
    void processIdThatAClientHasAskedForNeverBelongsToAnother() throws IOException {
        WireClient other = open(LEADER);
        String process = open(LEADER).value("SELECT pg_backend_pid()");

        assertThat(other.value(PROCESS)).isNotEqualTo(process);
    }

    @Test
    void clientCanAskForTheIdOfItsInsertWhileOthersWait() throws IOException {
        WireClient other = open(LEADER);
        WireClient writer = open(LEADER);
        writer.run("BEGIN");
        other.start("SELECT 1");
        awaitWaiting(LEADER, 1);

        writer.run("INSERT INTO t DEFAULT VALUES", "COMMIT");

        assertThat(writer.value("SELECT lastval() = (SELECT max(id) FROM t)")).isEqualTo("t");
        assertThat(other.answer()).contains("D[1]");
    }

    @Test
    void sessionWhoseLastStatementWasDdlGivesItsBackendUp() throws IOException {
        WireClient other = open(LEADER);
        WireClient first = open(LEADER);
        cluster.catalogVersion.incrementAndGet();
        first.run("CREATE TABLE later ()");

        assertThat(other.value("SELECT count(*) FROM later")).isEqualTo("0");
        assertThat(first.value("SELECT 1")).isEqualTo("1");
    }

    @Test
    void clientsOfTwoNodesTakeTurns() throws IOException {
        WireClient here = open(LEADER);
        WireClient there = open(FOLLOWER);
        here.run("SET app.tenant = 'here'");
        there.run("SET app.tenant = 'there'");

        assertThat(here.value(TENANT)).isEqualTo("here");
        assertThat(there.value(TENANT)).isEqualTo("there");
    }

    @Test
    void waitingRequestGoesOnAtTheNextPrimary() throws IOException {
        WireClient waiter = open(FOLLOWER);
        open(FOLLOWER).run("BEGIN");
        waiter.start("SELECT 1");
        awaitWaiting(FOLLOWER, 1);

        cluster.endTerm();
        cluster.beginTerm();

        assertThat(waiter.answer()).contains("D[1]");
    }
}
