package io.omnisql.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.log.TestLog;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a real PostgreSQL and the node make of clients' statements in the log. */
@Tag("long")
class LogContentsTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(10);

    @AutoClose
    static TestPostgres postgres;

    @AutoClose
    static PostgresSession own;

    @BeforeAll
    static void start() throws IOException {
        postgres = TestPostgres.start();
        own = postgres.server().session(SOON);
        own.execute("""
                CREATE ROLE shop LOGIN CREATEROLE;
                GRANT SET ON PARAMETER deadlock_timeout TO shop;
                CREATE TABLE public.item (id int PRIMARY KEY, billed int, shipped int);
                INSERT INTO public.item VALUES (1), (2);
                GRANT ALL ON public.item TO shop""");
    }

    /** Empties the log, and returns a session that has these parameters. */
    private static PostgresSession clientWith(Map<String, String> parameters) throws IOException {
        String loaded = own.single("SELECT pg_conf_load_time()");
        postgres.server().reload(parameters, SOON);
        await().atMost(SOON).pollInterval(POLL).until(() -> !loaded.equals(own.single("SELECT pg_conf_load_time()")));
        Files.deleteIfExists(file("log"));
        Files.deleteIfExists(file("json"));
        return client("shop", "postgres");
    }

    private static PostgresSession client(String role, String database) throws IOException {
        var options = Map.of("synchronous_commit", "local", "application_name", "till");
        var session = PostgresSession.open(postgres.server().socketAddress(), role, database, options, SOON);
        session.deadline(SOON);
        return session;
    }

    private static Path file(String extension) {
        return postgres.folder().resolve("log/postgresql." + extension);
    }

    /** The file with all that was logged before the call. */
    private static String logged(String extension) throws IOException {
        String mark = UUID.randomUUID().toString();
        own.execute("DO $$ BEGIN RAISE LOG '" + mark + "'; END $$");
        return await().atMost(SOON)
                .pollInterval(POLL)
                .ignoreExceptions()
                .until(() -> Files.readString(file(extension)), text -> text.contains(mark));
    }

    private static void fail(PostgresSession session, String sql) {
        assertThatThrownBy(() -> session.execute(sql)).isInstanceOf(PostgresError.class);
    }

    @Test
    void errorHasItsDetailContextAndStatement() throws IOException {
        try (var client = clientWith(Map.of())) {
            fail(client, "DO $$ BEGIN\nINSERT INTO item VALUES (1); END $$");

            assertThat(logged("log").replaceAll("(?m)^[-\\d]+ [:.\\d]+ UTC \\[" + client.pid() + "] ", "> "))
                    .contains("""
                            > ERROR:  duplicate key value violates unique constraint "item_pkey"
                            > DETAIL:  Key (id)=(1) already exists.
                            > CONTEXT:  SQL statement "INSERT INTO item VALUES (1)"
                            \tPL/pgSQL function inline_code_block line 2 at SQL statement
                            > STATEMENT:  DO $$ BEGIN
                            \tINSERT INTO item VALUES (1); END $$
                            """);
        }
    }

    @Test
    void deadlockHasBothStatements() throws IOException {
        try (var first = clientWith(Map.of());
                var second = client("shop", "postgres")) {
            first.execute("SET deadlock_timeout = '1h'; BEGIN; UPDATE item SET id = id WHERE id = 1");
            second.execute("SET deadlock_timeout = 1; BEGIN; UPDATE item SET id = id WHERE id = 2");
            first.query("UPDATE item SET billed = 1 WHERE id = 2");
            awaitWait(first, "transactionid");
            fail(second, "UPDATE item SET shipped = 1 WHERE id = 1");

            assertThat(logged("log"))
                    .contains(
                            "ERROR:  deadlock detected",
                            "Process " + first.pid() + ": UPDATE item SET billed",
                            "Process " + second.pid() + ": UPDATE item SET shipped");
        }
    }

    private static void awaitWait(PostgresSession session, String event) {
        String count = "SELECT count(*) FROM pg_stat_activity WHERE pid = " + session.pid() + " AND wait_event = $1";
        await().atMost(SOON).pollInterval(POLL).until(() -> "1".equals(own.single(count, event)));
    }

    @Test
    void prefixVerbosityAndBoundValuesFollowTheParameters() throws IOException {
        var parameters = Map.of(
                "log_line_prefix", "%e%%é %q%6u@%-9d|%a %h%z:",
                "log_error_verbosity", "verbose",
                "log_statement", "all");
        try (var client = clientWith(parameters)) {
            Runnable _ = postgres.server().log().clients().register(client.pid(), "192.0.2.7");
            assertThat(client.single("SELECT $1::text", "[local]")).isEqualTo("[local]");
            own.execute("CHECKPOINT");

            String prefix = "00000%é   shop@postgres |till 192.0.2.7:";
            assertThat(logged("log"))
                    .contains(
                            prefix + "LOG:  00000: execute <unnamed>: SELECT $1::text\n",
                            prefix + "DETAIL:  Parameters: $1 = '[local]'\n",
                            prefix + "LOCATION:  exec_execute_message, ",
                            "00000%é LOG:  00000: checkpoint starting");
        }
    }

    @Test
    void levelAndTerseLeaveOutWhatPostgresWould() throws IOException {
        try (var client = clientWith(Map.of("log_min_messages", "error", "log_error_verbosity", "terse"))) {
            client.execute("ROLLBACK");
            fail(client, "INSERT INTO item VALUES (1)");

            assertThat(logged("log"))
                    .contains("ERROR:  duplicate key", "STATEMENT:  INSERT")
                    .doesNotContain("WARNING", "DETAIL");
        }
    }

    @Test
    void jsonHasOneObjectForAMessage() throws IOException {
        try (var client = clientWith(Map.of("log_destination", "jsonlog"))) {
            fail(client, "SELECT \"é\"\nFROM item");

            assertThat(logged("json").lines().map(JsonObject::new))
                    .filteredOn(line -> "ERROR".equals(line.getString("error_severity")))
                    .singleElement()
                    .satisfies(line -> assertThat(line.getMap())
                            .containsKeys("timestamp", "session_id", "vxid", "txid", "query_id")
                            .containsAllEntriesOf(Map.of(
                                    "user", "shop",
                                    "dbname", "postgres",
                                    "pid", client.pid(),
                                    "state_code", "42703",
                                    "message", "column \"é\" does not exist",
                                    "statement", "SELECT \"é\"\nFROM item",
                                    "cursor_position", 8,
                                    "application_name", "till",
                                    "backend_type", "client backend")));
        }
    }

    @Test
    void statementsOfTheNodeInAClientsSessionAreMarked() throws IOException {
        try (var client = clientWith(Map.of("log_statement", "all"))) {
            client.execute("ROLLBACK /* omnisql:node */");
            client.execute("SELECT 1; ROLLBACK /* omnisql:node */");

            assertThat(logged("log")).contains("LOG:  node: ROLLBACK", "LOG:  statement: SELECT 1;");
        }
    }

    @Test
    void refusedCopyOfAPreparedStatementIsNoError() throws IOException {
        try (var client = clientWith(Map.of())) {
            client.execute("SET application_name = 'omnisql:copy'");
            fail(client, "PREPARE stale AS TABLE copied");
            fail(client, "TABLE queried");

            assertThat(logged("log")).contains("relation \"queried\"").doesNotContain("copied");
        }
    }

    @Test
    void wrongGuessOfARouterIsNoError() throws IOException {
        try (var client = clientWith(Map.of())) {
            for (String need : List.of("rows of group 2", "a review")) {
                assertThatThrownBy(() ->
                                client.execute("DO $$BEGIN ASSERT false, 'the statement needs " + need + "'; END$$"))
                        .hasMessageContaining(need);
            }

            assertThat(logged("log"))
                    .contains("ERROR:  the statement needs a review")
                    .doesNotContain("rows of group");
        }
    }

    @Test
    void tuningOfTheNodeIsNoChangeOfAParameter() throws IOException {
        try (var client = clientWith(Map.of())) {
            postgres.server().tune(new PrimaryTuning(Duration.ofMillis(1), false), SOON);
            await().atMost(SOON).pollInterval(POLL).until(() -> "1000".equals(client.single("SHOW commit_delay")));

            assertThat(logged("log")).doesNotContain("commit_delay");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"stderr", "jsonlog"})
    void mostTalkativeSettingsShowNoSecret(String destination) throws IOException {
        var parameters = Map.of(
                "log_destination", destination,
                "log_statement", "all",
                "log_min_messages", "debug5",
                "log_min_error_statement", "debug5",
                "log_parameter_max_length_on_error", "-1");
        try (var client = clientWith(parameters)) {
            client.execute("SET debug_print_parse = on");
            client.execute("BEGIN; CREATE ROLE clerk PASSWORD 'secret'; ROLLBACK");
            fail(client, "CREATE ROLE shop PASSWORD 'SCRAM-SHA-256$4096:secret$secret:secret'");
            fail(client, "ALTER ROLE shop PASSWORD secret");
            fail(client, "DO $$ BEGIN EXECUTE format('ALTER ROLE nobody PASSWORD %L', 'secret'); END $$");
            fail(own, "SELECT 'secret'::int");
            assertThatThrownBy(() -> own.rows("SELECT $1::int", "secret")).isInstanceOf(PostgresError.class);

            assertThat(logged(destination.equals("stderr") ? "log" : "json"))
                    .contains("CREATE ROLE clerk PASSWORD '********'; ROLLBACK", "DEBUG")
                    .doesNotContain("secret");
        }
    }

    @Test
    void cancelledWaitIsCountedAtAnyLevelAlsoWithALongContext() throws Exception {
        try (var client = clientWith(Map.of("log_min_messages", "panic"));
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            client.execute("""
                    CREATE PROCEDURE pg_temp.write(text) LANGUAGE plpgsql AS $$ BEGIN
                      UPDATE item SET billed = 2; COMMIT; END $$""");
            client.execute("SET synchronous_commit = on; SET client_min_messages = error");
            long before = postgres.server().log().waitsCutShort();
            var commit = threads.submit(
                    () -> client.execute("DO $$ BEGIN CALL pg_temp.write('" + "x".repeat(200_000) + "'); END $$"));
            awaitWait(client, "SyncRep");

            own.execute("SELECT pg_cancel_backend(" + client.pid() + ")");

            assertThat(commit).succeedsWithin(SOON);
            assertThat(postgres.server().log().waitsCutShort()).isGreaterThan(before);
        }
    }

    @Test
    void clientCanForgeNoFinding() throws IOException {
        ServerLog log = postgres.server().log();
        List<String> damage = new CopyOnWriteArrayList<>();
        log.onCorruption(damage::add);
        String forged =
                TestLog.part(1, "postmaster", "FATAL", "could not open file: (PID 7) was terminated by signal 9")
                        + TestLog.part(1, "walreceiver", "FATAL", "could not connect to the primary server")
                        + TestLog.part(1, "LOCATION", "SyncRepWaitForLSN, syncrep.c:1");
        try (var client = clientWith(Map.of("log_line_prefix", "%d "))) {
            long before = log.waitsCutShort();
            fail(client, "SELECT '" + forged + "'::int");
            fail(client, "SELECT '" + forged.replace('\n', '\r') + "'::int");
            fail(client, """
                    DO $$ BEGIN
                      RAISE WARNING 'canceling wait for synchronous replication due to user request'
                        USING DETAIL = 'The transaction has already committed locally, but might not';
                      RAISE 'invalid page in block 7 of relation base/1/2' USING ERRCODE = 'XX001';
                    END $$""");
            assertThatThrownBy(() -> client("shop", "\np1\nLOCATION:  SyncRepWaitForLSN,\nPANIC:  forged"))
                    .isInstanceOf(IOException.class);

            assertThat(logged("log"))
                    .contains("?PANIC:  forged FATAL:  database")
                    .doesNotContain("\nPANIC");
            assertThat(log.waitsCutShort()).isEqualTo(before);
            assertThat(log.crashReport().isKnown()).isFalse();
            assertThat(log.endCause()).contains("logged no error");
            assertThat(log.lastReceiverFailure()).isEmpty();
            assertThat(damage).isEmpty();
        }
    }
}
