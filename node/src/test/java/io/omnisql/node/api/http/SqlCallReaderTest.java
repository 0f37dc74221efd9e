package io.omnisql.node.api.http;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.node.api.http.SqlCallReader.Headers;
import io.omnisql.postgres.login.ReadLevel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SqlCallReaderTest {
    private static final Headers NO_HEADERS = new Headers(null, null);
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
    private final AtomicLong reserved = new AtomicLong();
    private final SqlCallReader reader = new SqlCallReader(DEFAULT_TIMEOUT);

    private SqlCall read(String json) throws RequestRefused {
        return reader.read(json.getBytes(StandardCharsets.UTF_8), NO_HEADERS, reserved::addAndGet);
    }

    private static List<@Nullable String> values(SqlCall call) {
        return call.statements().getFirst().parameters();
    }

    @Test
    void readsASingleStatement() throws RequestRefused {
        SqlCall call = read("{\"sql\": \"SELECT 1\"}");

        assertThat(call.statements()).hasSize(1);
        assertThat(call.statements().getFirst().sql()).isEqualTo("SELECT 1");
        assertThat(call.level()).isNull();
        assertThat(call.idempotencyKey()).isNull();
        assertThat(call.timeout()).isEqualTo(DEFAULT_TIMEOUT);
        assertThat(call.database()).isEqualTo("omnisql");
    }

    @Test
    void readsStatementsAsStringsAndObjects() throws RequestRefused {
        SqlCall call = read("{\"statements\": [\"SELECT 1\", {\"sql\": \"SELECT $1\", \"parameters\": [7]}]}");

        assertThat(call.statements()).extracting(statement -> statement.sql()).containsExactly("SELECT 1", "SELECT $1");
        assertThat(call.statements().getLast().parameters()).hasSize(1);
    }

    @Test
    void keepsAllDigitsOfParameters() throws RequestRefused {
        SqlCall call = read(
                "{\"sql\": \"x\", \"parameters\": [null, true, 9223372036854775807, 123456789012345678901234567890, "
                        + "1.10, 1e3, 0.1, \"ä\", [1, \"a\"], {\"k\": 1.50}]}");

        assertThat(values(call))
                .containsExactly(
                        null,
                        "true",
                        "9223372036854775807",
                        "123456789012345678901234567890",
                        "1.10",
                        "1000",
                        "0.1",
                        "ä",
                        "[1,\"a\"]",
                        "{\"k\":1.50}");
    }

    @Test
    void acceptsAHugeExponent() throws RequestRefused {
        assertThat(values(read("{\"sql\": \"x\", \"parameters\": [1e999999999]}")))
                .containsExactly("1E+999999999");
    }

    @Test
    void readsLevelKeyTimeoutAndSettings() throws RequestRefused {
        SqlCall call = read(
                "{\"sql\": \"x\", \"read_level\": \"linearizable\", \"idempotency_key\": \"k\", \"not_before\": 7, "
                        + "\"max_staleness\": \"2s\", \"timeout\": \"500ms\", \"settings\": {\"TimeZone\": \"UTC\"}}");

        assertThat(call.level()).isEqualTo(ReadLevel.LINEARIZABLE);
        assertThat(call.idempotencyKey()).isEqualTo("k");
        assertThat(call.notBefore()).isEqualTo(7);
        assertThat(call.maxStaleness()).isEqualTo(Duration.ofSeconds(2));
        assertThat(call.settings()).containsExactlyEntriesOf(Map.of("timezone", "UTC"));
        assertThat(call.timeout()).isEqualTo(Duration.ofMillis(500));
    }

    @ParameterizedTest
    @CsvSource({"500ms, 500", "5s, 5000", "2m, 120000", "2min, 120000"})
    void acceptsDurationsLikeTheSqlPort(String text, long millis) throws RequestRefused {
        SqlCall call = read("{\"sql\": \"x\", \"max_staleness\": \"" + text + "\"}");

        assertThat(call.maxStaleness()).isEqualTo(Duration.ofMillis(millis));
    }

    @Test
    void readsLevelAndKeyFromHeaders() throws RequestRefused {
        SqlCall call = reader.read(
                "{\"sql\": \"x\"}".getBytes(StandardCharsets.UTF_8), new Headers("LOCAL", "k"), reserved::addAndGet);

        assertThat(call.level()).isEqualTo(ReadLevel.LOCAL);
        assertThat(requireNonNull(call.idempotencyKey())).isEqualTo("k");
    }

    @Test
    void refusesAHeaderThatContradictsTheBody() {
        byte[] body = "{\"sql\": \"x\", \"idempotency_key\": \"a\"}".getBytes(StandardCharsets.UTF_8);

        assertThatThrownBy(() -> reader.read(body, new Headers(null, "b"), reserved::addAndGet))
                .isInstanceOf(RequestRefused.class)
                .hasMessageContaining("idempotency key");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "null",
                "[]",
                "{}",
                "{\"sql\": 1",
                "{\"sql\": \"x\"} {}",
                "{\"sql\": \"x\", \"statements\": [\"y\"]}",
                "{\"statements\": []}",
                "{\"statements\": [null]}",
                "{\"statements\": [{\"parameters\": []}]}",
                "{\"statements\": [\"x\"], \"parameters\": [1]}",
                "{\"sql\": \"x\", \"readlevel\": \"local\"}",
                "{\"sql\": \"x\", \"read_level\": \"strong\"}",
                "{\"sql\": \"x\", \"timeout\": \"0s\"}",
                "{\"sql\": \"x\", \"timeout\": \"11m\"}",
                "{\"sql\": \"x\", \"timeout\": \"soon\"}",
                "{\"sql\": \"x\", \"not_before\": -1}",
                "{\"sql\": \"x\", \"max_staleness\": 500}",
                "{\"sql\": \"x\", \"max_staleness\": \"-1s\"}",
                "{\"sql\": \"x\", \"max_staleness\": \"1441m\"}",
                "{\"sql\": \"x\", \"idempotency_key\": \" \"}",
                "{\"sql\": \"x\", \"settings\": {\"session_replication_role\": \"replica\"}}",
                "{\"sql\": \"x\", \"settings\": {\"timezone\": null}}",
                "{\"sql\": \"x\", \"settings\": {\"user\": \"omnisql_system\"}}",
                "{\"sql\": \"x\", \"database\": \"\"}",
                "{\"sql\": \"x\", \"database\": \"a\\u0000user\"}",
                "{\"sql\": \"x\", \"idempotency_key\": \"a\\u0000\"}",
                "{\"sql\": \"x\\u0000\"}",
                "{\"sql\": \"x\", \"parameters\": [\"\\u0000\"]}"
            })
    void refusesWhatIsNotARequest(String json) {
        assertThatThrownBy(() -> read(json))
                .isInstanceOfSatisfying(
                        RequestRefused.class,
                        refused -> assertThat(refused.error().sqlState()).isEqualTo("08P01"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"sql": "x"                       | the body ends before its JSON is complete, at line 1, column 12
            {"statements": ["x"               | the body ends before its JSON is complete, at line 1, column 20
            {"sql": "x"]                      | the body is not valid JSON, at line 1, column 12
            '{\n  "sql": "x",\n}'             | the body is not valid JSON, at line 3, column 1
            {"statements": [{"sql" "x"}]}     | the body is not valid JSON, at line 1, column 24
            []                                | the body must be one JSON object, at line 1, column 1
            {"sql": "x"} {}                   | the body must be one JSON object, at line 1, column 14
            {"not_before": "soon"}            | "not_before" has a wrong type or value, at line 1, column 16
            {"statements": [{"sql": []}]}     | "statements[0].sql" has a wrong type or value, at line 1, column 25
            {"statements": [{"text": "x"}]}   | the field "statements[0].text" is unknown
            """)
    void saysWhereTheJsonIsWrong(String json, String message) {
        assertThatThrownBy(() -> read(json)).hasMessage(message);
    }

    @Test
    void refusesJsonThatIsNestedTooDeeply() {
        assertThatThrownBy(() -> read("{\"parameters\": " + "[".repeat(2_000)))
                .hasMessage("the JSON of the body is nested too deeply, or has a number or a name that is too long");
    }

    @Test
    void refusesMoreStatementsThanAllowed() {
        String many = "\"x\",".repeat(SqlCallReader.STATEMENTS_MAX) + "\"x\"";

        assertThatThrownBy(() -> read("{\"statements\": [" + many + "]}")).isInstanceOf(RequestRefused.class);
    }

    /** The encoder would replace it with a question mark and change the client's text. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"sql\": \"SELECT 'a\\ud800b'\"}",
                "{\"sql\": \"x\", \"parameters\": [\"a\\ud800b\"]}",
                "{\"sql\": \"x\", \"parameters\": [[\"\\udc00\"]]}",
                "{\"sql\": \"x\", \"settings\": {\"timezone\": \"\\ud800\"}}"
            })
    void refusesAnIncompleteSurrogatePair(String json) {
        assertThatThrownBy(() -> read(json))
                .isInstanceOfSatisfying(
                        RequestRefused.class,
                        refused -> assertThat(refused.error().sqlState()).isEqualTo("22021"));
    }

    @Test
    void acceptsSupplementaryCharacters() throws RequestRefused {
        assertThat(values(read("{\"sql\": \"x\", \"parameters\": [\"\\ud83d\\ude00\"]}")))
                .containsExactly("\ud83d\ude00");
    }

    @Test
    void integerHasOneTextSoThatARetryIsTheSameRequest() throws RequestRefused {
        assertThat(read("{\"sql\": \"x\", \"parameters\": [-0, 123456789012345678901234567890]}")
                        .statements()
                        .getFirst()
                        .parameters())
                .containsExactly("0", "123456789012345678901234567890");
    }

    @Test
    void numberOutOfRangeIsNotCalledInvalidJson() {
        assertThatThrownBy(() -> read("{\"sql\": \"x\", \"not_before\": 99999999999999999999}"))
                .hasMessageContaining("\"not_before\" has a wrong");
    }

    @Test
    void arrayInAParameterIsOneTextAndNeedsNoMemoryForItsElements() throws RequestRefused {
        String rows = "[" + "{\"a\":1.10,\"parameters\":[null]},".repeat(10_000) + "1E+400]";

        SqlCall call = read("{\"statements\": [{\"sql\": \"x\", \"parameters\": [" + rows + "]}]}");

        assertThat(call.statements().getFirst().parameters()).containsExactly(rows);
        assertThat(reserved).hasValueLessThan(2_000);
    }

    @Test
    void manySmallValuesReserveTheirMemoryBeforeTheyAreRead() {
        byte[] body = ("{\"sql\": \"x\", \"parameters\": [" + "1e300,".repeat(10_000) + "1]}")
                .getBytes(StandardCharsets.UTF_8);

        assertThatThrownBy(() -> reader.read(body, NO_HEADERS, bytes -> {
                    throw RequestRefused.malformed(bytes > 3_000_000 ? "too much" : "too little");
                }))
                .hasMessage("too much");
    }
}
