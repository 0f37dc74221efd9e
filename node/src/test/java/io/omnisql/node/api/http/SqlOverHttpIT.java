package io.omnisql.node.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.testkit.SharedCluster;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** SQL over HTTP at a follower, from which a request takes the longest way. */
@Tag("long")
class SqlOverHttpIT {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Duration WAIT_MAX = Duration.ofSeconds(30);
    private static final String COUNT = "{\"sql\": \"SELECT count(*) FROM t\"}";

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster();

    private final TestNode node = CLUSTER.follower();

    @AutoClose
    private final HttpCalls calls = new HttpCalls(CLUSTER.http(node, "/"));

    @BeforeEach
    void emptyTable() throws IOException, InterruptedException {
        done("{\"statements\": [\"DROP TABLE IF EXISTS t\", \"CREATE TABLE t (id int PRIMARY KEY, v text)\"]}");
    }

    private static String inDatabase(String json) {
        return "{\"database\": \"" + CLUSTER.database() + "\", " + json.substring(1);
    }

    private static String[] login(String... headers) {
        return Stream.concat(
                        Stream.of("Authorization", HttpCalls.basic(CLUSTER.role(), CLUSTER.password())),
                        Stream.of(headers))
                .toArray(String[]::new);
    }

    private HttpResponse<String> sql(String json, String... headers) throws IOException, InterruptedException {
        return calls.sql(inDatabase(json), login(headers));
    }

    private JsonNode done(String json, String... headers) throws IOException, InterruptedException {
        HttpResponse<String> answer = sql(json, headers);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return JSON.readTree(answer.body());
    }

    private String rows(String json) throws IOException, InterruptedException {
        return done(json).path("results").path(0).path("rows").toString();
    }

    /** The status, the outcome, the SQLSTATE and the index of the failed statement. */
    private String failure(String json, String... headers) throws IOException, InterruptedException {
        HttpResponse<String> answer = sql(json, headers);
        JsonNode body = JSON.readTree(answer.body());
        return "%d %s %s %s"
                .formatted(
                        answer.statusCode(),
                        body.path("outcome").asString(),
                        body.at("/error/sqlstate").asString(),
                        body.at("/error/statement_index").asString("none"));
    }

    /** Returns when the node of this test has applied the statement. */
    private void execute(String sql) throws SQLException {
        try (Connection connection = CLUSTER.connect(node, "linearizable")) {
            TestCluster.execute(connection, sql, "SELECT 1");
        }
    }

    @Test
    void writesAndReadsAtEveryLevel() throws IOException, InterruptedException {
        JsonNode written = done("{\"sql\": \"INSERT INTO t VALUES ($1, $2) RETURNING *\", \"parameters\": [1, \"ä\"]}");

        assertThat(written.path("outcome").asString()).isEqualTo("done");
        assertThat(written.path("results").path(0).path("command").asString()).isEqualTo("INSERT 0 1");
        assertThat(written.path("results").path(0).path("rows").toString()).isEqualTo("[[1,\"ä\"]]");
        for (String level : new String[] {"local", "leader", "linearizable"}) {
            assertThat(rows("{\"sql\": \"SELECT * FROM t\", \"read_level\": \"" + level + "\", \"not_before\": "
                            + written.path("applied_index") + "}"))
                    .isEqualTo("[[1,\"ä\"]]");
        }
    }

    @Test
    void writesValuesWithTheirJsonTypes() throws IOException, InterruptedException {
        String sql =
                "SELECT 9007199254740993::int8, 0.10::numeric, 'NaN'::float8, true, '{\\\"a\\\":[1,null]}'::jsonb, NULL::text, "
                        + "'2026-01-01'::date, ARRAY[1,2], 1e20::float8";

        assertThat(sql("{\"sql\": \"" + sql + "\"}").body())
                .contains(
                        "[[9007199254740993,0.10,\"NaN\",true,{\"a\": [1, null]},null,\"2026-01-01\",\"{1,2}\",1e+20]]");
    }

    @Tag("reference-defect-12")
    @Test
    void executesAllStatementsOrNone() throws IOException, InterruptedException {
        HttpResponse<String> answer = sql(
                "{\"statements\": [\"INSERT INTO t VALUES (1)\", \"INSERT INTO t VALUES (2)\", \"INSERT INTO t VALUES (1)\"]}");

        JsonNode body = JSON.readTree(answer.body());
        assertThat(answer.statusCode()).isEqualTo(409);
        assertThat(body.path("outcome").asString()).isEqualTo("not_done");
        assertThat(body.path("error").path("sqlstate").asString()).isEqualTo("23505");
        assertThat(body.path("error").path("statement_index").asInt()).isEqualTo(2);
        assertThat(body.path("error").path("constraint").asString()).isEqualTo("t_pkey");
        assertThat(rows(COUNT)).isEqualTo("[[0]]");
    }

    @Tag("reference-defect-9")
    @Test
    void executesARepeatedKeyOnce() throws IOException, InterruptedException {
        String insert = "{\"sql\": \"INSERT INTO t SELECT count(*) FROM t RETURNING id\"}";

        JsonNode first = done(insert, "Idempotency-Key", "order-17");
        JsonNode second = done(insert, "Idempotency-Key", "order-17");

        assertThat(second.path("results")).isEqualTo(first.path("results"));
        assertThat(rows(COUNT)).isEqualTo("[[1]]");
    }

    @Test
    void replicatesAReadThatTurnsOutToWrite() throws IOException, InterruptedException {
        done("{\"sql\": \"CREATE FUNCTION adds(i int) RETURNS int LANGUAGE sql AS "
                + "'INSERT INTO t VALUES (i) RETURNING id'\"}");

        assertThat(rows("{\"sql\": \"SELECT adds(5)\", \"read_level\": \"linearizable\"}"))
                .isEqualTo("[[5]]");
        assertThat(rows("{\"sql\": \"SELECT id FROM t\"}")).isEqualTo("[[5]]");
        done("{\"sql\": \"DROP FUNCTION adds(int)\"}");
    }

    @Test
    void appliesSettingsToReadsAndWrites() throws IOException, InterruptedException {
        String settings = ", \"settings\": {\"timezone\": \"Asia/Tokyo\"}}";

        assertThat(rows("{\"sql\": \"SELECT '2026-01-01 00:00:00+00'::timestamptz\"" + settings))
                .isEqualTo("[[\"2026-01-01 09:00:00+09\"]]");
        done("{\"sql\": \"INSERT INTO t VALUES (1, '2026-01-01 00:00:00+00'::timestamptz::text)\"" + settings);
        assertThat(rows("{\"sql\": \"SELECT v FROM t\"}")).isEqualTo("[[\"2026-01-01 09:00:00+09\"]]");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "SELEC 1                       | 400 | 42601",
                "SELECT 1/0                    | 400 | 22012",
                "SELECT * FROM missing         | 400 | 42P01",
                "SELECT * FROM pg_authid       | 403 | 42501",
                "BEGIN                         | 400 | 0A000",
                "INSERT INTO t VALUES (NULL)   | 409 | 23502",
                "SELECT repeat('x', 20000000)  | 413 | 54000"
            })
    void choosesTheStatusByTheError(String sql, int status, String sqlState) throws IOException, InterruptedException {
        HttpResponse<String> answer = sql("{\"sql\": \"" + sql + "\"}");

        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
        assertThat(JSON.readTree(answer.body()).path("error").path("sqlstate").asString())
                .isEqualTo(sqlState);
    }

    @Test
    void requiresTheCorrectPassword() throws IOException, InterruptedException {
        String request = "{\"sql\": \"SELECT 1\"}";

        HttpResponse<String> none = calls.sql(request);
        HttpResponse<String> wrong = calls.sql(request, "Authorization", HttpCalls.basic(CLUSTER.role(), "wrong"));
        HttpResponse<String> unknown = calls.sql(request, "Authorization", HttpCalls.basic("nobody", "secret"));

        assertThat(none.headers().firstValue("WWW-Authenticate"))
                .hasValueSatisfying(value -> assertThat(value).startsWith("Basic"));
        assertThat(none.statusCode()).isEqualTo(401);
        assertThat(wrong.statusCode()).isEqualTo(401);
        assertThat(unknown.statusCode()).isEqualTo(401);
        assertThat(unknown.body()).isEqualTo(wrong.body());
    }

    @Test
    void changedOrExpiredRoleTakesEffectImmediately() throws IOException, InterruptedException, SQLException {
        execute("CREATE ROLE guest LOGIN PASSWORD 'one'");
        assertThat(guest("one").statusCode()).isEqualTo(200);
        execute("ALTER ROLE guest PASSWORD 'two'");
        assertThat(guest("one").statusCode()).isEqualTo(401);
        assertThat(guest("two").statusCode()).isEqualTo(200);
        execute("ALTER ROLE guest VALID UNTIL '2020-01-01'");
        assertThat(guest("two").statusCode()).isEqualTo(401);
        execute("ALTER ROLE guest VALID UNTIL 'infinity'");
        assertThat(guest("two").statusCode()).isEqualTo(200);
        execute("ALTER ROLE guest NOLOGIN");
        assertThat(guest("two").statusCode()).isEqualTo(401);
        execute("DROP ROLE guest; CREATE ROLE guest LOGIN PASSWORD 'two'");
        assertThat(guest("two").body()).contains("[[\"guest\",");
        execute("DROP ROLE guest");
        assertThat(guest("two").statusCode()).isEqualTo(401);
    }

    @Test
    void settingsOfARoleApplyAndIdleSessionsEnd() throws IOException, InterruptedException, SQLException {
        execute("CREATE ROLE guest LOGIN PASSWORD 'one'");
        try (Connection observer = CLUSTER.connect(node)) {
            assertThat(guest("one").body()).contains("UTC");

            execute("ALTER ROLE guest SET timezone = 'Asia/Tokyo'");

            await().atMost(WAIT_MAX).until(() -> guest("one").body().contains("Asia/Tokyo"));
            await().atMost(WAIT_MAX)
                    .until(() -> TestCluster.query(observer, "SELECT pid FROM pg_stat_activity WHERE usename = 'guest'")
                            .isEmpty());
        } finally {
            execute("DROP ROLE guest");
        }
    }

    private HttpResponse<String> guest(String password) throws IOException, InterruptedException {
        return calls.sql(
                inDatabase("{\"sql\": \"SELECT current_user, current_setting('timezone')\"}"),
                "Authorization",
                HttpCalls.basic("guest", password));
    }

    @ParameterizedTest
    @ValueSource(strings = {"secret", "with:colon", "pässwörd", "a\u00a0b", "\u00aa\u2168"})
    void acceptsThePasswordsThatPostgresAccepts(String password)
            throws IOException, InterruptedException, SQLException {
        execute("CREATE ROLE guest LOGIN PASSWORD '" + password + "'");
        try {
            assertThat(guest(password).statusCode()).isEqualTo(200);
        } finally {
            execute("DROP ROLE guest");
        }
    }

    @Test
    void nextRequestSeesNoStateOfAnEarlierOne() throws IOException, InterruptedException {
        for (int i = 0; i < 5; i++) {
            assertThat(rows("{\"sql\": \"SELECT current_setting('timezone'), to_regclass('own')\"}"))
                    .isEqualTo("[[\"UTC\",null]]");
            done("{\"sql\": \"SELECT set_config('timezone', 'Asia/Tokyo', false); CREATE TEMP TABLE own ()\"}");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "DO $$BEGIN INSERT INTO t VALUES (1); COMMIT; END$$             | 400 not_done 2D000 0",
                "CREATE DATABASE never; INSERT INTO t VALUES (1)                | 400 not_done 25001 0",
                "INSERT INTO t VALUES (1); CREATE INDEX CONCURRENTLY ON t (v)   | 400 not_done 25001 1",
                "LOCK t; INSERT INTO t VALUES (1); SELECT 1/0                   | 400 not_done 22012 2",
                "ALTER TABLE t ADD UNIQUE (v) INITIALLY DEFERRED; INSERT INTO t VALUES (1, 1), (2, 1) | 409 not_done 23505 1"
            })
    void noStatementCommitsAPartOfTheRequest(String sql, String expected) throws IOException, InterruptedException {
        assertThat(failure("{\"sql\": \"" + sql + "\"}")).isEqualTo(expected);
        assertThat(rows(COUNT)).isEqualTo("[[0]]");
    }

    @Test
    void keyCoversLocksAndBlocksOfCode() throws IOException, InterruptedException {
        String insert = "{\"sql\": \"LOCK t; DO $$BEGIN INSERT INTO t SELECT count(*) FROM t; %s END$$\"}";

        assertThat(failure(insert.formatted("COMMIT;"), "Idempotency-Key", "code"))
                .isEqualTo("400 not_done 2D000 1");
        done(insert.formatted(""), "Idempotency-Key", "code");
        done(insert.formatted(""), "Idempotency-Key", "code");

        assertThat(rows(COUNT)).isEqualTo("[[1]]");
    }

    @Test
    void failedWriteDoesNotUseUpItsKey() throws IOException, InterruptedException {
        String insert = "{\"sql\": \"INSERT INTO t VALUES (1 / $1::int)\", \"parameters\": [%d]}";

        assertThat(failure(insert.formatted(0), "Idempotency-Key", "it's \\ new"))
                .isEqualTo("400 not_done 22012 0");
        done(insert.formatted(1), "Idempotency-Key", "it's \\ new");

        assertThat(rows(COUNT)).isEqualTo("[[1]]");
    }

    @Test
    void timeoutCancelsAWrite() throws IOException, InterruptedException {
        assertThat(failure("{\"sql\": \"INSERT INTO t SELECT 1 FROM pg_sleep(60)\", \"timeout\": \"3s\"}"))
                .startsWith("504 not_done 57014");
        assertThat(rows(COUNT)).isEqualTo("[[0]]");
    }

    @Test
    void readThatCannotBeServedInTimeHasNoEffect() throws IOException, InterruptedException {
        assertThat(
                        failure(
                                "{\"sql\": \"TABLE t\", \"read_level\": \"local\", \"not_before\": 999999999, \"timeout\": \"500ms\"}"))
                .isEqualTo("503 not_done 57P03 none");
    }

    @Test
    void outcomeOfAWriteWithATooLargeResultIsTrue() throws IOException, InterruptedException {
        String failure = failure("{\"sql\": \"INSERT INTO t VALUES (1) RETURNING repeat('x', 17000000)\"}");

        assertThat(failure + " " + rows(COUNT)).isIn("413 not_done 54000 none [[0]]", "413 done 54000 none [[1]]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT repeat('x', 1000) FROM generate_series(1, 10000)",
                "SELECT repeat('x', 15000000) || chr(8364)",
                "SELECT to_jsonb(repeat('x', 15000000) || chr(8364))",
                "DO $$BEGIN RAISE NOTICE '%', repeat('x', 4000000) || chr(8364); END$$"
            })
    void largeResultsAtOnceAreAnsweredOrRefused(String sql) {
        String json = inDatabase("{\"sql\": \"" + sql + "\"}");
        List<Future<Integer>> statuses = new ArrayList<>();

        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 20; i++) {
                statuses.add(clients.submit(() -> calls.sql(json, login()).statusCode()));
            }
        }

        assertThat(statuses).map(Future::resultNow).contains(200).isSubsetOf(200, 413, 503, 504);
    }

    @Test
    void commentWithoutAnEndFailsTheRequest() throws IOException, InterruptedException {
        assertThat(failure("{\"sql\": \"INSERT INTO t VALUES (1); /* docs/*.md */ INSERT INTO t VALUES (2)\"}"))
                .isEqualTo("400 not_done 42601 1");
        assertThat(rows(COUNT)).isEqualTo("[[0]]");
    }

    @Test
    void responseStaysJsonInAnotherClientEncoding() throws IOException, InterruptedException {
        // The second byte of this character is a backslash.
        assertThat(rows("{\"sql\": \"SELECT set_config('client_encoding', 'SJIS', true), to_json(chr(34920))\"}"))
                .startsWith("[[\"SJIS\",");
    }

    @Test
    void largeResponseEndsForAClientWithoutChunks() throws IOException {
        String body = inDatabase("{\"sql\": \"SELECT repeat('x', 200000)\"}");
        String request = String.join(
                "\r\n",
                "POST /v1/sql HTTP/1.0",
                "Host: 127.0.0.1:" + node.httpPort(),
                "Connection: keep-alive",
                String.join(": ", login()),
                "Content-Type: application/json",
                "Content-Length: " + body.length(),
                "",
                body);
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), node.httpPort())) {
            socket.setSoTimeout(5_000);
            socket.getOutputStream().write(request.getBytes(UTF_8));

            String response = new String(socket.getInputStream().readAllBytes(), UTF_8);

            assertThat(JSON.readTree(response.substring(response.indexOf('{')))
                            .at("/results/0/rows/0/0")
                            .asString())
                    .hasSize(200_000);
        }
    }

    @Test
    void eachOfManySmallResponsesIsWhole() throws IOException, InterruptedException {
        for (int i = 0; i < 500; i++) {
            assertThat(rows("{\"sql\": \"SELECT " + i + "\"}")).isEqualTo("[[" + i + "]]");
        }
    }

    @Test
    void usesTheFirstDatabaseUnlessTheRequestNamesAnother() {
        assertThat(node.sql("{\"sql\": \"SELECT current_database()\"}").body()).contains("[[\"omnisql\"]]");

        HttpResponse<String> missing = node.sql("{\"sql\": \"SELECT 1\", \"database\": \"missing\"}");
        assertThat(missing.statusCode()).isEqualTo(400);
        assertThat(missing.body()).contains("3D000");
    }

    @Test
    void readsLargeBodiesWithAndWithoutALength() throws IOException, InterruptedException {
        String json = inDatabase(
                "{\"sql\": \"SELECT length($1::text)\", \"parameters\": [\"" + "x".repeat(3_000_000) + "\"]}");
        String[] login = login();

        assertThat(calls.sql(json, login).body()).contains("[[3000000]]");
        assertThat(calls.sqlInChunks(json, login).body()).contains("[[3000000]]");
        assertThat(calls.sqlInChunks(json, "Authorization", "none").statusCode())
                .isEqualTo(401);
        assertThat(calls.sqlInChunks(" ".repeat(17 << 20), login).statusCode()).isEqualTo(413);
    }

    @Test
    void doesNotReadABodyThatIsNotJson() throws IOException, InterruptedException {
        HttpResponse<String> form = calls.post("/v1/sql", "sql=SELECT 1", "application/x-www-form-urlencoded");

        assertThat(form.statusCode()).isEqualTo(415);
    }
}
