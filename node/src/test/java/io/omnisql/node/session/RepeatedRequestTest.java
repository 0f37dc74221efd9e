package io.omnisql.node.session;

import static io.omnisql.node.session.WireClient.EXECUTE;
import static io.omnisql.node.session.WireClient.SYNC;
import static io.omnisql.node.session.WireClient.bind;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.session.ClientMessage.Bind;
import io.omnisql.node.session.ClientMessage.Parse;
import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A used idempotency key returns its result to the same request in any form, and to no other request. */
@Timeout(60)
class RepeatedRequestTest {
    private static final String INSERT = "INSERT INTO t (n, v) VALUES ($1, $2) RETURNING id";
    private static final String FIRST_RESULT = "D[1] C[INSERT 0 1]";
    private static final String REFUSED = "E[22023";

    @AutoClose
    static PlainPostgres postgres;

    @AutoClose
    static ScriptedCluster cluster;

    private WireClient first;
    private WireClient second;
    private String setKey;

    @BeforeAll
    static void start() throws IOException, SQLException {
        postgres = ScriptedCluster.startPostgres();
        cluster = new ScriptedCluster(postgres, null);
        try (Connection owner = postgres.connect()) {
            TestCluster.execute(owner, """
                    CREATE TABLE t (id serial, n int, v text, at timestamptz, amount numeric, tags int[]);
                    CREATE FUNCTION add(int) RETURNS int LANGUAGE sql AS 'INSERT INTO t (n) VALUES ($1) RETURNING id'""");
        }
    }

    @BeforeEach
    void connect() throws IOException {
        first = cluster.open(2);
        second = cluster.open(1);
        setKey = "SET omnisql.idempotency_key = '" + UUID.randomUUID() + "'";
        first.run("BEGIN", "TRUNCATE t RESTART IDENTITY", "COMMIT", setKey);
        second.run(setKey);
    }

    @AfterEach
    void checkThatOneRowWasWritten() throws IOException {
        try (WireClient _ = first;
                WireClient _ = second) {
            assertThat(second.value("SELECT count(*) FROM t")).isEqualTo("1");
        }
    }

    @ParameterizedTest
    @CsvSource(
            value = {"8, a", "7, b", "7, ''", "7, null"},
            nullValues = "null")
    void otherParametersAreRefused(String number, String text) {
        assertThat(first.prepared(INSERT, "7", "a")).contains(FIRST_RESULT);

        String answer = text == null
                ? second.exchange(new Parse("", INSERT, List.of()), withNull(number), EXECUTE, SYNC)
                : second.prepared(INSERT, number, text);

        assertThat(answer).startsWith(REFUSED).endsWith("Z[I]");
    }

    private static Bind withNull(String number) {
        List<byte[]> values = Arrays.asList(WireClient.parameters(number).getFirst(), null);
        return new Bind("", "", List.of(), values, List.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '@', quoteCharacter = '`', textBlock = """
            INSERT INTO t (v) VALUES ('a')            @ INSERT INTO t (v) VALUES ('b')
            INSERT INTO t (v) VALUES ('a /* 1 */')    @ INSERT INTO t (v) VALUES ('a /* 2 */')
            INSERT INTO t (v) VALUES ($$a b$$)        @ INSERT INTO t (v) VALUES ($$a  b$$)
            INSERT INTO t (n) SELECT 1e2              @ INSERT INTO t (n) SELECT 1 e2
            INSERT INTO t (n) VALUES (1)              @ DELETE FROM t
            SELECT add(1)                             @ SELECT add(2)
            """)
    void otherTextIsRefused(String used, String other) {
        first.run(used);

        assertThat(second.query(other)).contains(REFUSED).endsWith("Z[I]");
    }

    @Test
    void commentsAndProtocolDoNotCount() {
        first.run("/* trace=1 */ INSERT INTO t (n)\n  VALUES (1) RETURNING id; -- first");

        assertThat(second.prepared("INSERT /* a /* b */ */ INTO t (n) VALUES (1) RETURNING id/*trace=2*/"))
                .contains(FIRST_RESULT);
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "true, 23", "false, 0", "false, 23"})
    void formatAndDeclarationOfParametersDoNotCount(boolean isBinaryFirst, int type) {
        List<byte[]> values = List.of(new byte[] {0, 0, 0, 7}, new byte[] {'a'});
        WireClient binary = isBinaryFirst ? first : second;
        assertThat(binary.exchange(new Parse("named", INSERT, List.of(type)), SYNC))
                .isEqualTo("1 Z[I]");
        if (!isBinaryFirst) {
            assertThat(first.prepared(INSERT, "+07", "a")).contains(FIRST_RESULT);
        }

        assertThat(binary.exchange(new Bind("", "named", List.of(1), values, List.of()), EXECUTE, SYNC))
                .contains(FIRST_RESULT);
        second.run(setKey);
        assertThat(second.prepared(INSERT, "7", "a")).contains(FIRST_RESULT);
    }

    @Test
    void sameBytesInAnotherFormatAreAnotherValue() {
        assertThat(first.prepared(INSERT, "1234", "a")).contains(FIRST_RESULT);
        var binary = new Bind("", "", List.of(1), WireClient.parameters("1234", "a"), List.of());

        assertThat(second.exchange(new Parse("", INSERT, List.of()), binary, EXECUTE, SYNC))
                .startsWith(REFUSED);
    }

    @Test
    void textWhoseValueChangesIsTheSameParameter() {
        for (WireClient client : List.of(first, second)) {
            assertThat(client.prepared("INSERT INTO t (at) VALUES ($1) RETURNING id", "now"))
                    .contains(FIRST_RESULT);
        }
    }

    @Test
    void executeCountsAsTheStatementThatItNames() {
        String prepare = "PREPARE %s AS INSERT INTO t (n) VALUES ($1 + %d) RETURNING id";
        first.run(prepare.formatted("p", 1), "EXECUTE p(1)");
        second.run(prepare.formatted("p", 2), prepare.formatted("q", 1));

        assertThat(second.query("EXECUTE q(1)")).contains(FIRST_RESULT);
        second.run(setKey);
        assertThat(second.query("EXECUTE p(1)")).startsWith(REFUSED);
    }

    @Test
    void pipelineThatCreatesItsTableIsRepeated() {
        for (WireClient client : List.of(first, second)) {
            assertThat(client.exchange(
                            new Parse("", "CREATE VIEW made AS TABLE t", List.of()),
                            bind(""),
                            EXECUTE,
                            new Parse("", "INSERT INTO made (n) VALUES ($1) RETURNING id", List.of()),
                            bind("", "7"),
                            EXECUTE,
                            SYNC))
                    .contains(FIRST_RESULT);
        }
    }

    @Test
    void queryOfADriverBeforeTheRetryLeavesTheKeyAlone() {
        assertThat(first.prepared(INSERT, "7", "a")).contains(FIRST_RESULT);

        assertThat(second.value("SELECT array_upper(current_schemas(true), 1) > 0"))
                .isEqualTo("t");
        assertThat(second.prepared(INSERT, "7", "a")).contains(FIRST_RESULT);
    }

    @Test
    void jdbcRepeatsAcrossItsThresholdAndOnANewConnection() throws SQLException {
        String sql = "INSERT INTO t (n, v, at, amount, tags) VALUES (?, ?, ?, ?, ?) RETURNING id";
        for (String option : List.of("binaryTransfer=false", "prepareThreshold=5", "prepareThreshold=-1")) {
            try (Connection connection = cluster.jdbc(option);
                    PreparedStatement insert = connection.prepareStatement(sql)) {
                for (int attempt = 0; attempt < 7; attempt++) {
                    TestCluster.execute(connection, setKey);
                    insert.setInt(1, 7);
                    insert.setString(2, "a");
                    insert.setTimestamp(3, new Timestamp(1_000_000));
                    insert.setBigDecimal(4, new BigDecimal("10000.50"));
                    insert.setObject(5, new int[] {1, 2});
                    try (ResultSet result = insert.executeQuery()) {
                        assertThat(result.next()).isTrue();
                        assertThat(result.getInt(1)).isEqualTo(1);
                    }
                }
            }
        }
    }

    @Test
    void keyOfAnEarlierReleaseReturnsItsResultWithAWarning() throws SQLException {
        assertThat(first.prepared(INSERT, "7", "a")).contains(FIRST_RESULT);
        try (Connection superuser = postgres.connectAsSuperuser(TestCluster.DATABASE)) {
            TestCluster.execute(
                    superuser,
                    "UPDATE pg_omnisql.idempotency_keys SET result = substr(result, 1, length(result) - 69)");
        }

        assertThat(second.prepared(INSERT, "7", "a")).startsWith("N[01000").contains(FIRST_RESULT);
    }
}
