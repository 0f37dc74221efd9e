package io.omnisql.session;

import static io.omnisql.session.WireClient.EXECUTE;
import static io.omnisql.session.WireClient.SYNC;
import static io.omnisql.session.WireClient.bind;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnisql.postgres.protocol.ErrorFields;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.session.ClientMessage.Describe;
import io.omnisql.session.ClientMessage.Parse;
import io.omnisql.session.ClientMessage.Target;
import io.omnisql.session.cluster.Replication;
import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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

    private static final String LOGIN_TRIGGER = """
            CREATE OR REPLACE FUNCTION greet() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN END';
            CREATE EVENT TRIGGER greeting ON login EXECUTE FUNCTION greet()""";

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
                "CREATE FUNCTION add_row() RETURNS void LANGUAGE sql AS 'INSERT INTO t DEFAULT VALUES'",
                "CREATE VIEW own_process AS SELECT pg_backend_pid()",
                "CREATE FUNCTION folded_time() RETURNS timestamptz IMMUTABLE LANGUAGE sql AS 'SELECT clock_timestamp()'",
                "CREATE FUNCTION planned_time() RETURNS timestamptz LANGUAGE plpgsql AS 'BEGIN RETURN folded_time(); END'",
                "CREATE FUNCTION first_time() RETURNS timestamptz LANGUAGE plpgsql AS $$BEGIN RETURN 'now'::timestamptz; END$$",
                "CREATE FUNCTION scratch() RETURNS void LANGUAGE plpgsql AS 'BEGIN CREATE TEMP TABLE x () ON COMMIT DROP; END'",
                "CREATE FUNCTION refused() RETURNS void LANGUAGE plpgsql AS $$BEGIN PERFORM local_tenant(); RAISE SQLSTATE '25006'; END$$",
                "CREATE FUNCTION folded_memory() RETURNS text IMMUTABLE LANGUAGE sql AS $$SELECT current_setting('work_mem')$$",
                "CREATE SCHEMA shop CREATE TABLE item (n int)",
                "INSERT INTO shop.item VALUES (7)",
                "CREATE SCHEMA whole CREATE TABLE price (p int)",
                "CREATE SCHEMA exact CREATE TABLE price (p numeric)",
                "CREATE TABLE price (p int)",
                "CREATE FUNCTION typed() RETURNS text LANGUAGE plpgsql AS 'DECLARE x price.p%TYPE := 1.5; BEGIN RETURN x; END'",
                "CREATE VIEW typed_view AS SELECT typed()",
                "CREATE DOMAIN exact.int2 AS numeric",
                "CREATE FUNCTION shadowed() RETURNS text LANGUAGE plpgsql AS 'DECLARE x int2 := 1.5; BEGIN RETURN x; END'",
                "CREATE FUNCTION summed() RETURNS text LANGUAGE plpgsql AS 'DECLARE x text; BEGIN x := pg_typeof(sum(p)) FROM price; RETURN x; END'",
                "CREATE FUNCTION escaped() RETURNS text LANGUAGE plpgsql AS $$BEGIN RAISE 'a\\tb'; END$$",
                "CREATE FUNCTION ambiguous() RETURNS text LANGUAGE plpgsql AS 'DECLARE n int := 1; BEGIN RETURN (SELECT n FROM shop.item); END'",
                "CREATE FUNCTION halved() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.p := 0.5; RETURN NEW; END'",
                "CREATE TRIGGER halving BEFORE INSERT ON price FOR EACH ROW EXECUTE FUNCTION halved()",
                "CREATE FUNCTION recorded() RETURNS text LANGUAGE plpgsql AS 'DECLARE r record; BEGIN SELECT max(p) INTO r FROM price; RETURN r.max IS NULL; END'",
                "CREATE VIEW recorded_view AS SELECT recorded()",
                "CREATE FUNCTION noon() RETURNS text LANGUAGE plpgsql AS $$BEGIN RETURN extract(hour FROM '2000-01-01 12:00'::timestamptz); END$$",
                "CREATE FUNCTION noon_in_tokyo() RETURNS text SET TimeZone = 'Asia/Tokyo' RETURN noon()",
                "CREATE SCHEMA omnisql", // The node does not read its code.
                "CREATE FUNCTION omnisql.trusted() RETURNS text LANGUAGE plpgsql AS $$BEGIN RETURN (SELECT folded_memory() FROM pg_am LIMIT 1); END$$",
                "RESET ROLE",
                "CREATE FUNCTION quiet() RETURNS text SECURITY DEFINER RETURN set_config('log_min_duration_statement', '1h', false)",
                "CREATE FUNCTION with_tenant() RETURNS int SET app.tenant = 'a' LANGUAGE sql AS 'SELECT 1'",
                "GRANT SET ON PARAMETER app.tenant, plpgsql.variable_conflict TO " + ROLE);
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
                "ALTER DATABASE " + TestCluster.DATABASE + " CONNECTION LIMIT -1",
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

    private static void awaitWaitForALock() {
        until(() -> !TestCluster.query(superuser, "SELECT FROM pg_locks WHERE NOT granted")
                .isEmpty());
    }

    /** Returns the process that two logins have shared. A login that PostgreSQL has checked counts only for a second. */
    private String awaitSharedLogin() {
        return await().atMost(TestCluster.TIMEOUT)
                .pollInterval(Duration.ofMillis(5))
                .until(
                        () -> List.of(open(LEADER).value(PROCESS), open(LEADER).value(PROCESS)),
                        both -> both.getFirst().equals(both.getLast()))
                .getFirst();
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
            BEGIN; SET LOCAL search_path = exact; SELECT public.typed(); COMMIT ~ SELECT typed()
            BEGIN; SET search_path = exact; SELECT public.typed(); ROLLBACK ~ SELECT typed()
            SELECT set_config('search_path', 'exact', false); SELECT public.typed(); RESET search_path ~ SELECT typed()
            BEGIN; SET LOCAL search_path = exact, pg_catalog; SELECT public.shadowed(); COMMIT ~ SELECT shadowed()
            BEGIN; SET LOCAL search_path = exact; SELECT public.summed(); COMMIT ~ SELECT summed()
            SELECT noon_in_tokyo()                             ~ SELECT noon()
            SET work_mem = '9MB'; SELECT omnisql.trusted(); RESET work_mem ~ SELECT omnisql.trusted()
            SELECT set_config('work_mem', '9MB', true), omnisql.trusted() ~ SELECT omnisql.trusted()
            SELECT 1 INTO TEMP x; DROP TABLE x                 ~ SELECT pg_my_temp_schema()
            SELECT scratch()                                   ~ SELECT pg_my_temp_schema()
            BEGIN; CREATE FUNCTION once() RETURNS int SET app.tenant = 'a' RETURN 1; SELECT once(); ROLLBACK ~ SHOW app.tenant
            """)
    void nothingPassesToTheNextClient(String change, String probe) throws IOException {
        String before =
                open(LEADER).query(probe); // The next login ends this backend, with what the probe has compiled.
        WireClient other = open(LEADER);
        WireClient first = open(LEADER);

        first.run(change);

        assertThat(other.query(probe)).isEqualTo(before);
    }

    @Test
    void roleDoesNotPassToAClientThatHadItEarlier() throws IOException {
        WireClient former = open(LEADER);
        WireClient current = open(LEADER);
        former.run("SET ROLE reader", "RESET ROLE");
        current.run("SET ROLE reader");
        String process = current.value("SELECT pid FROM pg_locks WHERE relation = 'pg_locks'::regclass");

        assertThat(former.value("SELECT current_user")).isEqualTo(ROLE);
        assertThat(former.value(PROCESS)).isEqualTo(process);
    }

    @Test
    void roleOfTheLoginOutlastsAReset() throws IOException {
        WireClient other = open(LEADER, "role=reader");
        open(LEADER, "role=reader");

        assertThat(other.value("SELECT current_user")).isEqualTo("reader");
        assertThat(cluster.server(LEADER).backends().reused()).isOne();
    }

    @Test
    void startupParametersDoNotPassToTheNextClient() throws IOException {
        WireClient other = open(LEADER);
        open(LEADER, "work_mem=9MB");

        assertThat(other.value("SHOW work_mem")).isEqualTo("4MB");
    }

    @Test
    void searchPathOfAnEarlierLoginDoesNotPassToTheNextClient() throws Exception {
        change("ALTER ROLE " + ROLE + " SET search_path = exact");
        WireClient early = open(LEADER);
        change("ALTER ROLE " + ROLE + " RESET ALL");
        WireClient late = open(LEADER);

        assertThat(early.value("SHOW search_path")).isEqualTo("exact");
        assertThat(late.value("SHOW search_path")).contains("public");
    }

    @ParameterizedTest
    @CsvSource({"1, 64", "5, 60"})
    void settingBeyondTheNamesThatTheNodeKeepsIsNotDefinedForTheNextClient(int transactions, int names)
            throws IOException {
        WireClient other = open(LEADER);
        WireClient first = open(LEADER);
        String settings = "";
        for (int i = 0; i < transactions; i++) {
            settings = IntStream.range(i * names, (i + 1) * names)
                    .mapToObj("SET LOCAL app.n%d = 1; "::formatted)
                    .collect(Collectors.joining());
            other.run(settings);
            first.run(settings);
        }

        first.run(settings + "SET LOCAL app.tenant = 'a'");

        assertThat(other.value(TENANT)).isEqualTo("null");
    }

    @Test
    void settingOfAnAttemptThatAStandbyHasRefusedIsNotDefinedForTheNextClient() throws IOException {
        WireClient other = open(FOLLOWER, "omnisql.read_level=local");
        WireClient first = open(FOLLOWER, "omnisql.read_level=local");
        first.run("SET omnisql.timeout = '100ms'");
        cluster.endTerm();

        assertThat(first.query("SELECT refused()")).contains("E[57P03");

        assertThat(other.value(TENANT)).isEqualTo("null");
    }

    @Test
    void statementsOfOneNameKeepTheirTexts() throws IOException {
        List<WireClient> all = List.of(open(LEADER), open(LEADER));
        for (int i = 0; i < 2; i++) {
            all.get(i).run("PREPARE mine AS SELECT " + i);
            all.get(i).exchange(new Parse("parsed", "SELECT " + i, List.of()), SYNC);
        }

        for (int i = 0; i < 4; i++) {
            assertThat(all.get(i % 2).value("EXECUTE mine")).isEqualTo(String.valueOf(i % 2));
            assertThat(all.get(i % 2).value("EXECUTE parsed")).isEqualTo(String.valueOf(i % 2));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PREPARE mine AS SELECT 1", "PREPARE mine AS SELECT 1;"})
    void statementKeepsItsText(String prepare) throws IOException {
        WireClient other = open(LEADER);
        WireClient client = open(LEADER);
        client.run(prepare);

        other.run("SELECT 1");

        assertThat(client.value("SELECT statement FROM pg_prepared_statements")).isEqualTo(prepare);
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
    void plansOfFunctionsDoNotKeepAnotherClientsLocalSettings() throws IOException {
        List<WireClient> all = List.of(open(LEADER), open(LEADER));

        for (int i = 0; i < 6; i++) {
            String transaction = "BEGIN; SET LOCAL app.tenant = '" + i % 2 + "'; SELECT planned_tenant(); COMMIT";
            assertThat(all.get(i % 2).query(transaction)).contains("D[" + i % 2 + "]");
        }
    }

    @Test
    void plansOfFunctionsDoNotKeepSettingsThatAQueryHasChanged() throws IOException {
        WireClient other = open(LEADER);
        String update = "UPDATE pg_settings SET setting = '9MB' WHERE name = 'work_mem'";

        open(LEADER).run("BEGIN; " + update + "; SELECT omnisql.trusted(); ROLLBACK");

        assertThat(other.value("SELECT omnisql.trusted()")).isEqualTo("4MB");
    }

    @Test
    void functionIsNotCompiledForAnotherClientsSearchPath() throws IOException {
        WireClient whole = open(LEADER);
        WireClient exact = open(LEADER);
        whole.run("SET search_path = whole");
        exact.run("SET search_path = exact");

        assertThat(whole.value("SELECT public.typed()")).isEqualTo("2");
        assertThat(exact.value("SELECT public.typed()")).isEqualTo("1.5");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT typed()", "TABLE typed_view"})
    void functionIsNotCompiledForTheSearchPathThatAClientHasLeft(String call) throws IOException {
        WireClient other = open(LEADER);
        WireClient first = open(LEADER);
        first.run("SELECT 1");
        assertThat(first.value(call)).isEqualTo("2");

        other.run("SET search_path = exact");

        assertThat(other.value("SELECT public.typed()")).isEqualTo("1.5");
    }

    @Test
    void functionIsNotCompiledForTheTypesBeforeAMigration() throws Exception {
        WireClient other = open(LEADER);
        open(LEADER).run("SELECT typed()");
        other.run("SELECT 1");

        change("ALTER TABLE price ALTER p TYPE numeric");
        try {
            assertThat(other.value("SELECT typed()")).isEqualTo("1.5");
        } finally {
            change("ALTER TABLE price ALTER p TYPE int");
        }
    }

    @ParameterizedTest
    @CsvSource({"INSERT INTO price VALUES (1) RETURNING p, 0.5", "TABLE recorded_view, true"})
    void functionIsNotPlannedForTheColumnsBeforeAMigration(String call, String expected) throws Exception {
        WireClient other = open(LEADER);
        WireClient first = open(LEADER);
        first.run("SELECT 1", call);
        other.run("SELECT 1");

        change("ALTER TABLE price ALTER p TYPE numeric");
        try {
            assertThat(other.value(call)).isEqualTo(expected);
        } finally {
            change("TRUNCATE price", "ALTER TABLE price ALTER p TYPE int");
        }
    }

    @Test
    void functionDoesNotKeepTheTimeOfAnotherClientsCall() throws IOException {
        WireClient other = open(LEADER);
        open(LEADER).run("SELECT first_time()");

        assertThat(other.value("SELECT first_time() = now()")).isEqualTo("t");
    }

    private static void assumeEscapesCanBeTurnedOn() {
        assumeTrue(PostgresPrograms.VERSION.major() < 19, "PostgreSQL 19 has only standard strings");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SET", "BEGIN; SET LOCAL"})
    void functionIsNotCompiledWithAnotherClientsEscapes(String set) throws IOException {
        assumeEscapesCanBeTurnedOn();
        WireClient other = open(LEADER);
        WireClient first = open(LEADER);
        first.run(set + " standard_conforming_strings = off");
        assertThat(first.query("SELECT escaped()")).contains("a\tb");
        first.run("ROLLBACK");

        assertThat(other.query("SELECT escaped()")).contains("a\\tb");
    }

    @Test
    void functionIsNotCompiledWithTheEscapesThatAClientHasBroughtAlong() throws IOException {
        assumeEscapesCanBeTurnedOn();
        WireClient other = open(LEADER);
        WireClient first = open(LEADER);
        first.run("SET standard_conforming_strings = off");
        other.run("SELECT 1");
        assertThat(first.query("SELECT escaped()")).contains("a\tb");

        assertThat(other.query("SELECT escaped()")).contains("a\\tb");
    }

    @Test
    void functionIsNotCompiledWithTheEscapesThatAClientHasTurnedOff() throws IOException {
        assumeEscapesCanBeTurnedOn();
        WireClient other = open(LEADER, "standard_conforming_strings=off");
        other.run("SET standard_conforming_strings = on");
        assertThat(open(LEADER, "standard_conforming_strings=off").query("SELECT escaped()"))
                .contains("a\tb");

        assertThat(other.query("SELECT escaped()")).contains("a\\tb");
    }

    @Test
    void clientsThatAskForStandardStringsShareOneBackend() throws IOException {
        List<WireClient> all = List.of(open(LEADER), open(LEADER));
        all.forEach(client -> client.run("SET standard_conforming_strings = on"));

        assertThat(all.getFirst().value(PROCESS)).isEqualTo(all.getLast().value(PROCESS));
    }

    @Test
    void functionIsNotCompiledWithAnotherClientsOptions() throws IOException {
        WireClient other = open(LEADER);
        WireClient first = open(LEADER);
        other.run("SET LOCAL plpgsql.variable_conflict = error");
        assertThat(first.query("SET LOCAL plpgsql.variable_conflict = use_column; SELECT ambiguous()"))
                .contains("D[7]");

        assertThat(other.query("SELECT ambiguous()")).contains("E[42702");
    }

    @Test
    void clientsWithOwnSearchPathsAndRolesShareOneBackend() throws IOException {
        WireClient whole = open(LEADER);
        WireClient exact = open(LEADER);
        whole.run("SET search_path = whole");
        exact.run("SET search_path = exact");
        String process = whole.value(PROCESS);

        assertThat(whole.value("SELECT public.summed()")).isEqualTo("bigint");
        assertThat(exact.value("SELECT public.summed()")).isEqualTo("numeric");
        assertThat(exact.query("BEGIN; SET LOCAL ROLE reader; SELECT public.summed(); COMMIT"))
                .contains("E[42P01");
        exact.run("ROLLBACK");
        assertThat(whole.value(PROCESS)).isEqualTo(process);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void functionIsNotCompiledForTheTypesBeforeTheLogin(boolean isNewBackendHeld) throws Exception {
        cluster.close();
        cluster = ScriptedCluster.withBackends(postgres, 2);
        List<WireClient> early = List.of(open(LEADER), open(LEADER), open(LEADER), open(LEADER));
        early.forEach(client -> client.run("SELECT typed()"));
        change("ALTER TABLE price ALTER p TYPE numeric");
        try {
            WireClient first = open(LEADER);
            first.run(isNewBackendHeld ? "BEGIN" : "SELECT 1");
            List<WireClient> late =
                    isNewBackendHeld ? List.of(open(LEADER)) : List.of(first, open(LEADER), open(LEADER));

            assertThat(late).allMatch(client -> client.value("SELECT typed()").equals("1.5"));
        } finally {
            change("ALTER TABLE price ALTER p TYPE int");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void statementWhoseTypesHaveChangedFails(boolean describesPortal) throws Exception {
        change("DROP TABLE IF EXISTS typed", "CREATE TABLE typed AS SELECT 1 AS n", "GRANT SELECT ON typed TO PUBLIC");
        WireClient other = open(LEADER);
        WireClient client = open(LEADER);
        var describe = describesPortal ? new Describe(Target.PORTAL, "") : new Describe(Target.STATEMENT, "mine");
        client.exchange(new Parse("mine", "TABLE typed", List.of()), bind("mine"), describe, EXECUTE, SYNC);
        other.run("SELECT 1");
        assertThat(client.exchange(bind("mine"), EXECUTE, SYNC)).contains("D[1]");
        other.run("SELECT 1");

        change("ALTER TABLE typed ALTER n TYPE float4");

        client.send(bind("mine"), EXECUTE, SYNC);
        assertThat(ErrorFields.of(requireNonNull(client.next())).byCode())
                .containsEntry('C', "0A000")
                .containsEntry('M', "cached plan must not change result type")
                .containsEntry('R', "RevalidateCachedQuery");
        assertThat(client.answer()).isEqualTo("Z[I]");
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true"})
    void statementThatWasNeverDescribedFailsAfterAChangeOfItsTypes(boolean isParsed, boolean leavesFirst)
            throws Exception {
        change(
                "DROP TABLE IF EXISTS unseen",
                "CREATE TABLE unseen AS SELECT 1::exact.int2 AS n",
                "GRANT SELECT ON unseen TO PUBLIC");
        WireClient other = open(LEADER);
        WireClient client = open(LEADER);
        client.run("PREPARE stable AS SELECT n FROM unseen");
        if (isParsed) {
            client.exchange(new Parse("mine", "TABLE unseen", List.of()), SYNC);
        } else {
            client.run("PREPARE mine AS TABLE unseen");
        }

        (leavesFirst ? other : client).run("SELECT 1");
        change("ALTER TABLE unseen ADD m int");
        other.run("SELECT 1");

        assertThat(isParsed ? client.exchange(bind("mine"), EXECUTE, SYNC) : client.query("EXECUTE mine"))
                .startsWith("E[0A000");
        assertThat(client.value("EXECUTE stable")).isEqualTo("1");
    }

    @Test
    void statementKeepsTheTypesOfItsParametersAndMayFetchFromALaterCursor() throws Exception {
        change("CREATE TABLE widened AS SELECT 1 AS n", "GRANT SELECT ON widened TO PUBLIC");
        WireClient other = open(LEADER);
        WireClient client = open(LEADER);
        client.run("BEGIN", "DECLARE c CURSOR FOR SELECT 7");
        client.exchange(new Parse("fetch", "FETCH c", List.of()), new Describe(Target.STATEMENT, "fetch"), SYNC);
        var find = new Parse("find", "SELECT 'found' FROM widened WHERE n = $1", List.of());
        client.exchange(find, new Describe(Target.STATEMENT, "find"), SYNC);
        client.run("COMMIT");
        other.run("SELECT 1");

        change("ALTER TABLE widened ALTER n TYPE bigint");

        assertThat(client.exchange(bind("find", "1"), EXECUTE, SYNC)).contains("D[found]");
        client.run("BEGIN", "DECLARE c CURSOR FOR SELECT 7");
        assertThat(client.exchange(bind("fetch"), EXECUTE, SYNC)).contains("D[7]");
    }

    @Test
    void statementOfAClientThatKnowsLaterTypesDoesNotStandForAnEarlierOne() throws Exception {
        change("CREATE TABLE retyped AS SELECT 1 AS n", "GRANT SELECT ON retyped TO PUBLIC");
        WireClient early = open(LEADER);
        WireClient late = open(LEADER);
        var parse = new Parse("same", "TABLE retyped", List.of());
        var find = new Parse("find", "SELECT FROM retyped WHERE n = $1", List.of());
        ClientMessage[] both = {
            parse, new Describe(Target.STATEMENT, "same"), find, new Describe(Target.STATEMENT, "find"), SYNC
        };
        early.exchange(both);
        change("ALTER TABLE retyped ALTER n TYPE float4");

        late.exchange(both);

        assertThat(early.exchange(bind("same"), EXECUTE, SYNC)).startsWith("E[0A000");
        assertThat(early.value("SELECT parameter_types FROM pg_prepared_statements WHERE name = 'find'"))
                .isEqualTo("{integer}");
    }

    @Test
    void statementDoesNotKeepALiteralAsAnotherClientsSettingsHaveReadIt() throws IOException {
        List<WireClient> all = List.of(open(LEADER), open(LEADER));
        for (int i = 0; i < 2; i++) {
            all.get(i)
                    .run(
                            "SET TimeZone = " + i,
                            "PREPARE same AS SELECT extract(hour FROM '2000-01-01 12:00'::timestamptz)");
        }

        for (int i = 0; i < 4; i++) {
            assertThat(all.get(i % 2).value("EXECUTE same")).isEqualTo("12");
        }
    }

    @Test
    void statementDoesNotKeepTheTypesOfAnotherClientsSearchPath() throws IOException {
        WireClient whole = open(LEADER);
        WireClient exact = open(LEADER);
        whole.run("SET search_path = whole");
        exact.run("SET search_path = exact");
        for (WireClient client : List.of(whole, exact)) {
            client.run("PREPARE same AS SELECT coalesce(max(p), 1) / 2 FROM price");
        }

        assertThat(whole.value("EXECUTE same")).isEqualTo("0");
        assertThat(exact.value("EXECUTE same")).startsWith("0.5");
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void statementsWorkUnderTheSearchPathOfTheirTransactions(int node) throws IOException {
        WireClient other = open(node);
        WireClient client = open(node);
        client.run("BEGIN", "SET LOCAL search_path = shop", "PREPARE named AS TABLE item");
        client.exchange(new Parse("mine", "TABLE item", List.of()), new Describe(Target.STATEMENT, "mine"), SYNC);
        client.exchange(new Parse("last", "SELECT 1", List.of()), SYNC);
        client.run("COMMIT");
        String reported = PostgresPrograms.VERSION.major() < 18 ? "" : "S[search_path \"$user\", public] ";

        for (int i = 0; i < 2; i++) {
            other.run("SELECT 1");
            client.run("BEGIN", "SET LOCAL search_path = shop");
            assertThat(client.exchange(bind("last"), EXECUTE, SYNC)).isEqualTo("2 D[1] C[SELECT 1] Z[T]");
            assertThat(client.exchange(bind("mine"), EXECUTE, SYNC)).isEqualTo("2 D[7] C[SELECT 1] Z[T]");
            assertThat(client.query("EXECUTE named")).isEqualTo("T D[7] C[SELECT 1] Z[T]");
            assertThat(client.query("COMMIT")).isEqualTo("C[COMMIT] " + reported + "Z[I]");
        }
    }

    @Test
    void statementWhoseTableIsMissingFailsAsInPostgresUntilItIsBack() throws Exception {
        String[] create = {"CREATE TABLE fleeting AS SELECT 7 AS n", "GRANT SELECT ON fleeting TO PUBLIC"};
        change(create);
        WireClient other = open(LEADER);
        WireClient client = open(LEADER);
        client.run("PREPARE mine AS TABLE fleeting", "PREPARE unwanted AS TABLE fleeting");
        other.run("SELECT 1");
        change("DROP TABLE fleeting");

        client.run("BEGIN", "DEALLOCATE unwanted");
        assertThat(client.query("SAVEPOINT own; EXECUTE mine")).startsWith("C[SAVEPOINT] E[26000");
        client.run("ROLLBACK TO own");
        assertThat(client.query("EXECUTE mine")).startsWith("E[42P01").endsWith("Z[E]");
        client.run("ROLLBACK");
        assertThat(client.exchange(bind("mine"), EXECUTE, SYNC))
                .startsWith("E[42P01")
                .endsWith("Z[I]");
        change(create);

        assertThat(client.value("EXECUTE mine")).isEqualTo("7");
        assertThat(client.query("EXECUTE unwanted")).startsWith("E[26000");
    }

    @Test
    void lockedTableDelaysOnlyTheStatementsThatUseIt() throws Exception {
        WireClient other = open(LEADER);
        WireClient client = open(LEADER);
        client.exchange(new Parse("mine", "TABLE shop.item", List.of()), SYNC);
        other.run("SELECT 1");

        try (Connection migration = postgres.connect()) {
            TestCluster.execute(migration, "BEGIN", "LOCK shop.item");
            assertThat(client.value("SHOW lock_timeout")).isEqualTo("0");

            client.run("SET lock_timeout = '10ms'");
            assertThat(client.exchange(bind("mine"), EXECUTE, SYNC)).startsWith("E[55P03");
            client.run("RESET lock_timeout", "BEGIN");
            client.send(bind("mine"), EXECUTE, SYNC);
            awaitWaitForALock();
            WireClient.cancel(cluster.port(LEADER), client.key());
            assertThat(client.answer()).startsWith("E[57014").endsWith("Z[E]");

            client.run("ROLLBACK");
            client.send(bind("mine"), EXECUTE, SYNC);
            awaitWaitForALock();
        }

        assertThat(client.answer()).isEqualTo("2 D[7] C[SELECT 1] Z[I]");
    }

    @Test
    void localSeedDoesNotReachTheNextClient() throws IOException {
        WireClient other = open(LEADER);
        WireClient seeder = open(LEADER);
        seeder.run("BEGIN; SET LOCAL seed = 0.5; COMMIT");
        String first = other.value("SELECT random()");
        seeder.run("BEGIN; SET LOCAL seed = 0.5; COMMIT");

        assertThat(other.value("SELECT random()")).isNotEqualTo(first);
    }

    @Test
    void resetDoesNotWaitForASerializableSnapshot() throws Exception {
        WireClient other = open(LEADER);
        open(LEADER)
                .run("SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL SERIALIZABLE, READ ONLY, DEFERRABLE");

        try (Connection writer = postgres.connect()) {
            TestCluster.execute(writer, "BEGIN ISOLATION LEVEL SERIALIZABLE", "INSERT INTO t DEFAULT VALUES");
            assertThat(other.value("SELECT 1")).isEqualTo("1");
            assertThat(cluster.server(LEADER).backends().reused()).isOne();
        }
    }

    @Test
    void loginWaitsForABackendAlsoIfPostgresItselfIsFull() throws Exception {
        cluster.close();
        cluster = ScriptedCluster.withBackends(postgres, 10);
        WireClient idle = open(LEADER);
        List<Connection> others = new ArrayList<>();
        try {
            assertThatThrownBy(() -> {
                        while (others.size() < 1_000) {
                            others.add(postgres.connect());
                        }
                    })
                    .hasFieldOrPropertyWithValue("SQLState", "53300");

            assertThat(open(LEADER).value("SELECT 1")).isEqualTo(idle.value("SELECT 1"));
        } finally {
            for (Connection other : others) {
                other.close();
            }
        }
    }

    @Test
    void equalStatementsStayPreparedUntilACatalogChanges() throws Exception {
        change("CREATE TABLE wide AS SELECT 1 AS a", "GRANT SELECT ON wide TO PUBLIC");
        var parse = new Parse("same", "SELECT 'found' FROM wide WHERE a = $1", List.of());
        String time = "SELECT prepare_time FROM pg_prepared_statements WHERE name = 'same'";
        WireClient first = open(LEADER);
        WireClient second = open(LEADER);
        WireClient late = open(LEADER);
        first.exchange(parse, SYNC);
        second.exchange(parse, SYNC);
        assertThat(first.value(time)).isEqualTo(second.value(time));

        change("ALTER TABLE wide ALTER a TYPE bigint");
        late.exchange(parse, SYNC);
        first.run("SELECT 1");
        change("ALTER TABLE wide ALTER a TYPE numeric");

        assertThat(late.exchange(bind("same", "1.0"), EXECUTE, SYNC)).contains("D[found]");
    }

    @Test
    void equalStatementsDoNotStayPreparedWhileACatalogIsChanging() throws Exception {
        change("CREATE TABLE growing AS SELECT 1 AS a", "GRANT SELECT ON growing TO PUBLIC");
        cluster.catalogVersion.set((int) Replication.CATALOG_CHANGING);
        var parse = new Parse("same", "SELECT 'found' FROM growing WHERE a = $1", List.of());
        WireClient other = open(LEADER);
        WireClient first = open(LEADER);
        other.exchange(parse, SYNC);
        first.exchange(parse, SYNC);

        TestCluster.execute(superuser, "ALTER TABLE growing ALTER a TYPE numeric");

        assertThat(other.exchange(bind("same", "1.0"), EXECUTE, SYNC)).contains("D[found]");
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
    void sessionDoesNotGetDefaultsThatOnlyAnotherLoginHad() throws Exception {
        WireClient early = open(LEADER);
        change("ALTER ROLE " + ROLE + " SET statement_timeout = '7min'");
        open(LEADER);
        change("ALTER ROLE " + ROLE + " RESET ALL");

        assertThat(early.value("SHOW statement_timeout")).isEqualTo("0");
    }

    @Test
    void loginTakesABackendOverOnlyWhileNoCatalogHasChanged() throws Exception {
        awaitSharedLogin();

        change("ALTER ROLE " + ROLE + " NOLOGIN");

        assertThatThrownBy(() -> open(LEADER)).hasMessageStartingWith("28000");
    }

    @Test
    void loginReliesOnNoEarlierOneWhileACatalogIsChanging() throws Exception {
        cluster.catalogVersion.set((int) Replication.CATALOG_CHANGING);
        open(LEADER);
        open(LEADER);

        TestCluster.execute(superuser, "ALTER ROLE " + ROLE + " CONNECTION LIMIT 2");

        assertThatThrownBy(() -> open(LEADER)).hasMessageContaining("too many connections for role");
    }

    @Test
    void loginTakesABackendOverOnlyForASecondAfterPostgresHasCheckedOne() throws IOException {
        String process = awaitSharedLogin();

        assertThat(clients.getLast().isSilentFor(Duration.ofMillis(1_100))).isTrue();

        assertThat(open(LEADER).value(PROCESS)).isNotEqualTo(process);
    }

    @Test
    void loginLearnsTheSettingsOfAReload() throws Exception {
        awaitSharedLogin();
        try {
            reloadWithIterations(4_097);

            assertThat(open(LEADER).reported("scram_iterations")).isEqualTo("4097");
        } finally {
            reloadWithIterations(4_096);
        }
    }

    @Test
    void backendThatReportsOtherSettingsThanItsNextClientKnowsIsClosed() throws Exception {
        WireClient other = open(LEADER);
        String process = open(LEADER).value(PROCESS);
        try {
            reloadWithIterations(4_097);

            assertThat(other.value(PROCESS)).isNotEqualTo(process);
        } finally {
            reloadWithIterations(4_096);
        }
    }

    /** A new session has the value only after the postmaster has signalled all others. */
    private static void reloadWithIterations(int iterations) throws SQLException {
        TestCluster.execute(superuser, "ALTER SYSTEM SET scram_iterations = " + iterations, "SELECT pg_reload_conf()");
        until(() -> {
            try (Connection fresh = postgres.connectAsSuperuser(TestCluster.DATABASE)) {
                return TestCluster.query(fresh, "SHOW scram_iterations").equals(List.of(String.valueOf(iterations)));
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"PREPARE mine AS SELECT 1", "BEGIN", "LISTEN news"})
    void frequentLoginsFindNothingOfTheirPredecessors(String leftover) throws Exception {
        cluster.close();
        cluster = ScriptedCluster.withFrequentLogins(postgres);
        String state = "SELECT name FROM pg_prepared_statements UNION SELECT pg_listening_channels()";

        var logins = new AtomicInteger();
        until(() -> {
            try (WireClient client = cluster.open(LEADER)) {
                assertThat(client.query(state)).isEqualTo("T C[SELECT 0] Z[I]");
                client.run(logins.incrementAndGet() % 2 == 0 ? leftover : "SELECT 1");
            }
            return cluster.server(LEADER).backends().reused() >= 6;
        });
    }

    @Test
    void frequentLoginsShareABackendThatSoonEndsWithoutThem() throws Exception {
        cluster.close();
        cluster = ScriptedCluster.withFrequentLogins(postgres);

        Set<String> times = new HashSet<>();
        until(() -> {
            try (WireClient client = cluster.open(LEADER)) {
                assertThat(times.add(client.value("SELECT planned_time()"))).isTrue();
                assertThat(client.value("SHOW work_mem")).isEqualTo("4MB");
                client.run(times.size() % 2 == 0 ? "SET work_mem = '9MB'" : "SELECT 1");
            }
            return cluster.server(LEADER).backends().reused() >= 6;
        });

        until(() -> backendsOfClients() == 0);
    }

    @Test
    void frequentLoginsEachRunTheLoginTrigger() throws Exception {
        cluster.close();
        cluster = ScriptedCluster.withFrequentLogins(postgres);
        change(LOGIN_TRIGGER);

        for (int i = 0; i < 60; i++) {
            cluster.open(LEADER).close();
        }

        assertThat(cluster.server(LEADER).backends().reused()).isZero();
    }

    @Test
    void frequentLoginsGetNoBackendWhoseCodeTheNodeCouldNotRead() throws Exception {
        cluster.close();
        cluster = ScriptedCluster.withFrequentLogins(postgres);
        WireClient unread = open(LEADER);
        try (Connection migration = postgres.connectAsSuperuser(TestCluster.DATABASE)) {
            TestCluster.execute(migration, "BEGIN", "LOCK pg_policy");
            unread.run("SELECT local_tenant()");
        }
        until(() -> {
            cluster.open(LEADER).close();
            return cluster.server(LEADER).backends().reused() >= 3;
        });

        unread.close();

        assertThat(List.of(open(LEADER), open(LEADER), open(LEADER)))
                .allMatch(client -> client.value(TENANT).equals("null"));
    }

    @Test
    void sessionKeepsTheBackendOfAStandbyThatHasItsCursor() throws IOException {
        WireClient waiter = open(FOLLOWER, "omnisql.read_level=local", "omnisql.timeout=300ms");
        WireClient holder = open(FOLLOWER, "omnisql.read_level=local");
        holder.run("BEGIN READ ONLY", "DECLARE c CURSOR WITH HOLD FOR SELECT 7", "COMMIT");

        waiter.run("SELECT 1"); // It gets no backend at the standby, and so runs at the leader.

        assertThat(holder.query("FETCH c")).contains("D[7]");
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
    @ValueSource(
            strings = {"BEGIN", "LISTEN news", "CREATE TEMP TABLE x ()", "SELECT pg_advisory_lock(1)", "SELECT quiet()"
            })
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

    @ParameterizedTest
    @ValueSource(strings = {"SELECT quiet()", "SELECT hidden('SELECT 1')"})
    void privilegedSettingAndUnknownCodeKeepTheBackendLongerThanAWrite(String hold) throws IOException {
        WireClient waiter = open(LEADER);
        WireClient holder = open(LEADER);
        holder.run(hold);

        waiter.start("SELECT 1");

        assertThat(waiter.isSilentFor(Duration.ofMillis(1_500))).isTrue();
        holder.run("DISCARD ALL");
        assertThat(waiter.answer()).contains("D[1]");
    }

    @Test
    void idleTimeoutEndsASessionWithoutABackend() throws IOException {
        WireClient other = open(LEADER);
        WireClient revoked = open(LEADER);
        WireClient idle = open(LEADER);
        revoked.run("SET idle_session_timeout = '2s'", "RESET ALL");
        idle.run("SET idle_session_timeout = '2s'");
        other.run("SELECT 1");
        assertThat(idle.isSilentFor(MOMENT)).isTrue();

        assertThat(idle.answer()).contains("57P05").endsWith("closed");
        assertThat(revoked.value("SELECT 1")).isEqualTo("1");
    }

    @Test
    void administratorAndTheNodeItselfNeedNoFreeBackend() throws Exception {
        WireClient waiter = open(FOLLOWER);
        open(FOLLOWER).run("BEGIN");
        waiter.start("SELECT 1");
        awaitWaiting(FOLLOWER, 1);

        try (WireClient chief = WireClient.open(cluster.port(FOLLOWER), "chief", TestCluster.DATABASE)) {
            String process = chief.value(PROCESS);
            assertThat(waiter.isSilentFor(MOMENT)).isTrue();
            assertThat(chief.value(PROCESS)).isEqualTo(process);
        }
        assertThat(cluster.server(LEADER).verifier(ROLE)).succeedsWithin(TestCluster.TIMEOUT);
        assertThat(waiter.isSilentFor(MOMENT)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ALTER ROLE " + ROLE + " CONNECTION LIMIT 5",
                "ALTER DATABASE " + TestCluster.DATABASE + " CONNECTION LIMIT 5",
                LOGIN_TRIGGER
            })
    void clientsThatPostgresMustSeeKeepTheirBackends(String rule) throws Exception {
        change(rule);
        open(LEADER);

        assertThatThrownBy(() -> open(LEADER, "omnisql.timeout=300ms")).hasMessageStartingWith("53300");
    }

    @ParameterizedTest
    @CsvSource({"1, role, " + ROLE, "2, role, " + ROLE, "2, database, " + TestCluster.DATABASE})
    void connectionLimitCountsEarlierSessionsWithoutABackend(int node, String kind, String name) throws Exception {
        cluster.close();
        cluster = ScriptedCluster.withBackends(postgres, 2);
        open(node);
        WireClient leaving = open(node);
        WireClient last = open(node);

        change("ALTER %s %s CONNECTION LIMIT 3".formatted(kind, name));

        assertThatThrownBy(() -> open(LEADER))
                .hasMessageStartingWith("53300")
                .hasMessageContaining("too many connections for " + kind);
        assertThat(last.value("SELECT 1")).isEqualTo("1");
        leaving.close();
        until(() -> cluster.server(node).sessions() == 2);
        assertThat(open(LEADER).value("SELECT 1")).isEqualTo("1");
    }

    @Test
    void connectionLimitCountsIdleSessionsOfAFormerPrimary() throws Exception {
        change("ALTER ROLE " + ROLE + " CONNECTION LIMIT 1");
        WireClient idle = open(FOLLOWER);

        cluster.beginTerm();
        until(() -> backendsOfClients() == 0);

        assertThatThrownBy(() -> open(LEADER)).hasMessageContaining("too many connections for role");
        assertThat(idle.value("SELECT 1")).isEqualTo("1");
    }

    @Test
    void loginsAskNoOtherNodeWhilePostgresSeesAllSessions() throws Exception {
        open(LEADER).close();
        assertThat(cluster.listings).hasValue(0);
        until(() -> cluster.server(LEADER).sessions() == 0 && backendsOfClients() == 0);

        change("ALTER ROLE " + ROLE + " CONNECTION LIMIT 1");
        open(LEADER).close();
        until(() -> backendsOfClients() == 0);
        open(LEADER).close();

        assertThat(cluster.listings).hasValue(1);
    }

    @Test
    void loginsSeldomAskOtherNodesWhileALimitIsFarAway() throws Exception {
        cluster.close();
        cluster = ScriptedCluster.withBackends(postgres, 10);
        open(LEADER);
        change("ALTER ROLE " + ROLE + " CONNECTION LIMIT 100");

        for (int i = 0; i < 3; i++) {
            change("CREATE TEMP TABLE x ()", "DROP TABLE x");
            open(LEADER);
        }

        assertThat(cluster.listings).hasValue(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ROLE " + ROLE, "DATABASE " + TestCluster.DATABASE})
    void connectionLimitCountsTheSessionsOfATimeWithoutIt(String object) throws Exception {
        String limit = "ALTER " + object + " CONNECTION LIMIT ";
        change(limit + 3);
        open(LEADER).close();
        change(limit + -1);
        open(LEADER);
        open(LEADER);
        open(LEADER);

        change(limit + 3);

        assertThatThrownBy(() -> open(LEADER)).hasMessageContaining("too many connections");
    }

    @Test
    void connectionLimitIsReachedLoginByLogin() throws Exception {
        cluster.close();
        cluster = ScriptedCluster.withBackends(postgres, 5);
        for (int i = 0; i < 3; i++) {
            open(LEADER);
        }
        change("ALTER ROLE " + ROLE + " CONNECTION LIMIT 7");

        for (int i = 0; i < 4; i++) {
            open(LEADER);
        }

        assertThatThrownBy(() -> open(LEADER)).hasMessageContaining("too many connections");
    }

    @Test
    void connectionLimitCountsNoOtherRoleOrDatabaseAndSparesSuperusers() throws Exception {
        cluster.close();
        cluster = ScriptedCluster.withBackends(postgres, 10);
        for (int i = 0; i < 4; i++) {
            clients.add(WireClient.open(cluster.port(LEADER), "chief", "postgres"));
        }
        open(LEADER);
        String database = "ALTER DATABASE " + TestCluster.DATABASE + " CONNECTION LIMIT ";
        change("ALTER ROLE " + ROLE + " CONNECTION LIMIT 3", database + 4);
        assertThat(open(LEADER).value("SELECT 1")).isEqualTo("1");

        change("ALTER ROLE chief CONNECTION LIMIT 0", database + 0);
        try (WireClient chief = WireClient.open(cluster.port(LEADER), "chief", TestCluster.DATABASE)) {
            assertThat(chief.value("SELECT 1")).isEqualTo("1");
        } finally {
            change("ALTER ROLE chief CONNECTION LIMIT -1");
        }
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
        awaitWaitForALock();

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
    void backendThatHasGotACancelRequestServesNoOtherClient() throws IOException {
        WireClient other = open(LEADER);
        WireClient first = open(LEADER);
        String process = first.value(PROCESS);
        first.start("SELECT pg_sleep(60)");
        until(() -> !TestCluster.query(superuser, "SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep'")
                .isEmpty());

        WireClient.cancel(cluster.port(LEADER), first.key());

        assertThat(first.answer()).contains("E[57014");
        assertThat(other.value(PROCESS)).isNotEqualTo(process);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT pg_backend_pid()", "TABLE own_process"})
    void processIdThatAClientHasAskedForNeverBelongsToAnother(String question) throws IOException {
        WireClient other = open(LEADER);
        String process = open(LEADER).value(question);

        assertThat(other.value(PROCESS)).isNotEqualTo(process);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void ownNotificationHasTheProcessIdThatTheClientKnows(boolean asks) throws IOException {
        WireClient client = open(LEADER);
        open(LEADER);
        client.run("LISTEN news");
        int known = asks
                ? Integer.parseInt(client.value("SELECT pg_backend_pid()"))
                : client.key().processId();

        client.start("NOTIFY news");

        Buffer message;
        do {
            message = requireNonNull(client.next());
        } while (message.getByte(0) != 'A');
        assertThat(message.getInt(Frames.HEADER_BYTES)).isEqualTo(known);
    }

    @Test
    void processIdOfALoginNeverBelongsToAnotherClient() throws IOException {
        List<WireClient> all = List.of(open(LEADER), open(LEADER), open(LEADER));

        List<String> announced = all.stream()
                .map(client -> String.valueOf(client.key().processId()))
                .toList();

        assertThat(all).noneMatch(client -> announced.contains(client.value(PROCESS)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"INSERT INTO t DEFAULT VALUES", "SELECT add_row()", "SELECT nextval('t_id_seq')"})
    void clientCanAskForTheIdOfItsInsertWhileOthersWait(String insert) throws IOException {
        WireClient other = open(LEADER);
        WireClient writer = open(LEADER);
        writer.run("BEGIN");
        other.start("SELECT 1");
        awaitWaiting(LEADER, 1);

        writer.run(insert, "COMMIT");

        assertThat(writer.value("SELECT lastval() = (SELECT last_value FROM t_id_seq)"))
                .isEqualTo("t");
        assertThat(other.answer()).contains("D[1]");
    }

    @Test
    void clientCanUseTheProcessIdThatItHasAskedForWhileOthersWait() throws IOException {
        WireClient other = open(LEADER);
        WireClient client = open(LEADER);
        client.run("BEGIN");
        other.start("SELECT 1");
        awaitWaiting(LEADER, 1);
        String process = client.value("SELECT pg_backend_pid()");

        client.run("COMMIT");

        assertThat(other.isSilentFor(MOMENT)).isTrue();
        assertThat(client.value(PROCESS)).isEqualTo(process);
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
    void clientThatLeavesRightAfterDdlHoldsNobodyUp() throws IOException {
        WireClient other = open(LEADER);
        WireClient migration = open(LEADER);
        migration.run("BEGIN");
        other.start("SELECT 1");
        awaitWaiting(LEADER, 1);
        cluster.catalogVersion.incrementAndGet();

        migration.run("CREATE TABLE last_step (); COMMIT");
        migration.close();

        // Sessions wait two seconds for one that reads the stored code.
        assertThat(other.isSilentFor(Duration.ofMillis(1_800))).isFalse();
        assertThat(other.answer()).contains("D[1]");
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
