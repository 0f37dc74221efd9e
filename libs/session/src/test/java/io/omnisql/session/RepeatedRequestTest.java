package io.omnisql.session;

import static io.omnisql.session.WireClient.EXECUTE;
import static io.omnisql.session.WireClient.SYNC;
import static io.omnisql.session.WireClient.bind;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.session.ClientMessage.Bind;
import io.omnisql.session.ClientMessage.Parse;
import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A used idempotency key returns its result to the same request, and to no other request. */
@Timeout(60)
class RepeatedRequestTest {
    private static final String INSERT = "INSERT INTO t (n, v) VALUES ($1, $2) RETURNING id";
    private static final String FIRST_RESULT = "D[1] C[INSERT 0 1]";
    private static final String REFUSED = "E[22023";

    /** What release 0.2.0 has stored for {@link #INSERT} with the texts 7 and a. */
    private static final String RELEASED_DIGESTS = "a8394cf1b921baa20f8b66774992b8d9e134ce2e7e5067f314e4f6a27a943cb2"
            + "df03a2869de60e729153924abf6f145b8dce9517ef6b1a27afc4973b172f9afc";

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
                    CREATE FUNCTION add(int) RETURNS int LANGUAGE sql AS 'INSERT INTO t (n) VALUES ($1) RETURNING id';
                    CREATE VIEW adding AS SELECT add(7);
                    CREATE FUNCTION replace() RETURNS int LANGUAGE sql AS 'SELECT add(7)';
                    CREATE FUNCTION announce(boolean) RETURNS void LANGUAGE plpgsql AS 'BEGIN IF $1 THEN NOTIFY news; END IF; END';
                    CREATE FUNCTION enter() RETURNS text LANGUAGE sql AS $$SELECT set_config('app.tenant', 'a', false)$$;
                    CREATE FUNCTION set_context(text) RETURNS text LANGUAGE sql AS $$SELECT set_config('app.' || 'tenant', $1, false)$$""");
        }
        asSuperuser("CREATE ROLE other; GRANT ALL ON t, t_id_seq TO other; GRANT other TO " + TestCluster.ROLE);
    }

    private static void asSuperuser(String sql) throws SQLException {
        try (Connection superuser = postgres.connectAsSuperuser(TestCluster.DATABASE)) {
            TestCluster.execute(superuser, sql);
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
            assertThat(first.value("SELECT count(*) FROM t")).isEqualTo("1");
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
    @CsvSource({"1, 0", "1, 23", "0, 23"})
    void sameValueInAnotherFormatOrWithAnotherDeclarationIsRefused(int format, int type) {
        assertThat(first.prepared(INSERT, "7", "a")).contains(FIRST_RESULT);
        List<byte[]> values = List.of(format == 1 ? new byte[] {0, 0, 0, 7} : new byte[] {'7'}, new byte[] {'a'});
        var bind = new Bind("", "", List.of(format, 0), values, List.of());

        assertThat(second.exchange(new Parse("", INSERT, List.of(type)), bind, EXECUTE, SYNC))
                .startsWith(REFUSED);
        second.run(setKey);
        assertThat(second.prepared(INSERT, "7", "a")).contains(FIRST_RESULT);
    }

    @Test
    void storedDigestsOfTheLastReleaseIdentifyTheirRequest() throws SQLException {
        assertThat(first.prepared(INSERT, "7", "a")).contains(FIRST_RESULT);
        asSuperuser("""
                UPDATE pg_omnisql.idempotency_keys
                SET result = overlay(result PLACING decode('%s', 'hex') FROM position('INSERT 0 1' IN result) + 16)
                """.formatted(RELEASED_DIGESTS));

        assertThat(second.prepared(INSERT, "7", "a")).startsWith("1 2").contains(FIRST_RESULT);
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
    void jdbcWithAnotherTransferFormatIsRefused() throws SQLException {
        try (Connection binary = cluster.jdbc("binaryTransfer=true");
                Connection text = cluster.jdbc("binaryTransfer=false")) {
            insertWithKey(binary);

            assertThatThrownBy(() -> insertWithKey(text)).hasFieldOrPropertyWithValue("SQLState", "22023");
        }
    }

    private void insertWithKey(Connection connection) throws SQLException {
        TestCluster.execute(connection, setKey);
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO t (n) VALUES (?)")) {
            insert.setInt(1, 7);
            insert.executeUpdate();
        }
    }

    @Test
    void jdbcRepeatsAcrossItsThresholdAndOnANewConnection() throws SQLException {
        String sql = "INSERT INTO t (n, v, at, amount, tags) VALUES (?, ?, ?, ?, ?) RETURNING id";
        for (String option : List.of("prepareThreshold=5", "prepareThreshold=0", "prepareThreshold=-1")) {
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

    @ParameterizedTest
    @CsvSource(delimiter = '@', quoteCharacter = '`', textBlock = """
            SET app.tenant = 'a'                        @ SET app.tenant = 'b'
            SELECT set_config('app.tenant', 'a', false) @ SELECT
            SELECT                                      @ SET app.tenant = 'b'
            SET app.tenant = 'a'                        @ SET app.other = 'a'
            SET search_path = a, public                 @ SET search_path = "A", public
            SELECT                                      @ SET ROLE other
            """)
    void otherSettingsAreRefused(String used, String other) {
        first.run(used);
        second.run(other);
        assertThat(first.prepared(INSERT, "7", "a")).contains(FIRST_RESULT);

        assertThat(second.prepared(INSERT, "7", "a")).startsWith(REFUSED).endsWith("Z[I]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '@', quoteCharacter = '`', textBlock = """
            SET app.tenant = 'a'                  @ SELECT set_config('App.Tenant', 'a', false)
            SET app.tenant = ''                   @ SELECT
            SET search_path = "a", public         @ SELECT set_config('search_path', 'A,"public"', false)
            SET application_name = 'a'            @ SET statement_timeout = '1min'
            SET omnisql.timeout = '1min'          @ SET omnisql_shard.range = '7'
            SET ROLE other                        @ SELECT set_config('role', 'other', false)
            """)
    void sameSettingsAndUnrelatedOnesDoNotCount(String used, String other) {
        first.run(used);
        second.run(other);
        assertThat(first.prepared(INSERT, "7", "a")).contains(FIRST_RESULT);

        assertThat(second.prepared(INSERT, "7", "a")).startsWith("1 2").contains(FIRST_RESULT);
    }

    private String attempt(String... startup) throws IOException {
        try (WireClient client = cluster.open(2, startup)) {
            client.run(setKey);
            return client.prepared(INSERT, "7", "a");
        }
    }

    @Test
    void settingCountsFromStartupAndFromTheDefaultsOfTheRole() throws Exception {
        assertThat(attempt("options=-c app.my-tenant=a")).contains(FIRST_RESULT);

        assertThat(attempt("App.my_tenant=a")).contains(FIRST_RESULT);
        assertThat(attempt("app.my_tenant=b")).startsWith(REFUSED);
        assertThat(attempt()).startsWith(REFUSED);
        second.run("SET app.my_tenant = 'a'");
        assertThat(second.prepared(INSERT, "7", "a")).contains(FIRST_RESULT);
        asSuperuser("ALTER ROLE " + TestCluster.ROLE + " SET app.my_tenant = 'a'");
        try {
            assertThat(attempt()).contains(FIRST_RESULT);
            assertThat(attempt("app.my_tenant=")).startsWith(REFUSED);
        } finally {
            asSuperuser("ALTER ROLE " + TestCluster.ROLE + " RESET app.my_tenant");
        }
    }

    @Test
    void settingThatIsBackAtTheValueOfTheServerDoesNotCount() throws Exception {
        try (Connection superuser = postgres.connectAsSuperuser(TestCluster.DATABASE)) {
            TestCluster.execute(superuser, "SET app.region = 'eu'"); // ALTER SYSTEM takes only a known name.
            TestCluster.execute(superuser, "ALTER SYSTEM SET app.region = 'eu'");
            TestCluster.execute(superuser, "SELECT pg_reload_conf()");
        }
        Awaitility.await()
                .until(() -> first.query("SELECT current_setting('app.region', true)")
                        .contains("D[eu]"));
        first.run("SET app.region = 'us'", "RESET app.region");
        assertThat(first.prepared(INSERT, "7", "a")).contains(FIRST_RESULT);

        assertThat(attempt()).contains(FIRST_RESULT);
        assertThat(attempt("app.region=us")).startsWith(REFUSED);
    }

    @Test
    void settingOfAnExtensionDoesNotCountOnceThatIsLoaded() throws SQLException {
        asSuperuser("CREATE EXTENSION pg_trgm");
        first.run("SET pg_trgm.similarity_threshold = '0.50'");
        for (int attempt = 0; attempt < 2; attempt++) {
            first.run(setKey);
            assertThat(first.query("INSERT INTO t (v) VALUES (show_limit()) RETURNING id"))
                    .contains(FIRST_RESULT);
        }
    }

    @Test
    void retryFindsItsResultAfterTheSessionHasMoved() {
        first.run("SET app.tenant = 'a'", "SET search_path = a, public", "SET ROLE other");
        assertThat(first.prepared(INSERT, "7", "a")).contains(FIRST_RESULT);

        cluster.beginTerm();
        first.run(setKey);

        assertThat(first.prepared(INSERT, "7", "a")).contains(FIRST_RESULT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SET app.tenant = 'a'", "SELECT set_config('app.tenant', 'a', false)"})
    void valueThatTheRequestReplacesFirstDoesNotCount(String set) {
        String request = set + "; INSERT INTO t (n) VALUES (1) RETURNING id";
        first.run(request);
        second.run("SET app.tenant = 'b'");

        assertThat(second.query(request)).contains(FIRST_RESULT);
    }

    @Test
    void valueThatTheRequestReplacesLaterCounts() {
        String request = "INSERT INTO t (n) VALUES (1); SET app.tenant = 'a'";
        first.run(request);
        second.run("SET app.tenant = 'b'");

        assertThat(second.query(request)).startsWith(REFUSED);
    }

    @Test
    void settingWithAComputedNameCausesAWarning() {
        first.run("SELECT set_context('a')");
        assertThat(first.prepared(INSERT, "7", "a")).contains(FIRST_RESULT);

        assertThat(second.prepared(INSERT, "7", "a")).startsWith("N[01000").contains(FIRST_RESULT);
    }

    @Test
    void keyWorksForARoleThatMayNotReadItsDefaults() throws Exception {
        asSuperuser("REVOKE SELECT ON pg_db_role_setting FROM PUBLIC");
        try {
            assertThat(attempt("app.tenant=a")).contains(FIRST_RESULT);
            assertThat(attempt("app.tenant=a")).contains(FIRST_RESULT);
            assertThat(attempt("app.tenant=b")).startsWith(REFUSED);
        } finally {
            asSuperuser("GRANT SELECT ON pg_db_role_setting TO PUBLIC");
        }
    }

    @Test
    void keyOfAnEarlierReleaseReturnsItsResultWithAWarning() throws SQLException {
        assertThat(first.prepared(INSERT, "7", "a")).contains(FIRST_RESULT);
        asSuperuser("""
                UPDATE pg_omnisql.idempotency_keys SET result = substr(result, 1, position('INSERT 0 1' IN result) + 10)""");

        assertThat(second.prepared(INSERT, "7", "a")).startsWith("N[01000").contains(FIRST_RESULT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TABLE adding", "INSERT INTO t (n) VALUES (1) RETURNING id"})
    void repeatedCopyDoesNotSucceedWithoutItsRows(String query) {
        String copy = "COPY (" + query + ") TO STDOUT";
        assertThat(first.query(copy)).contains("d[1").endsWith("C[COPY 1] Z[I]");

        assertThat(second.query(copy)).startsWith("E[40003").endsWith("Z[I]");
    }

    @Test
    void keyCoversAQueryThatWritesThroughAView() {
        assertThat(first.value("TABLE adding")).isEqualTo("1");

        assertThat(second.value("TABLE adding")).isEqualTo("1");
    }

    @Test
    void keyCoversAFunctionWithTheNameOfABuiltInOne() {
        assertThat(first.value("SELECT replace()")).isEqualTo("1");

        assertThat(second.value("SELECT replace()")).isEqualTo("1");
    }

    @Test
    void queryThatMayNotifyLeavesTheKeyForTheWrite() {
        for (WireClient client : List.of(first, second)) {
            client.run("SELECT announce(false)");

            assertThat(client.prepared(INSERT, "7", "a")).contains(FIRST_RESULT);
        }
    }

    @Test
    void retryThatCannotBeParsedSaysThatTheWriteWasCommitted() {
        List<ClientMessage> pipeline = new ArrayList<>();
        pipeline.addAll(WireClient.extended("CREATE TEMP TABLE work ON COMMIT DROP AS SELECT 8 AS n"));
        pipeline.addAll(WireClient.extended("INSERT INTO t (n) TABLE work RETURNING id"));
        pipeline.add(SYNC);
        ClientMessage[] messages = pipeline.toArray(ClientMessage[]::new);
        assertThat(first.exchange(messages)).contains(FIRST_RESULT);

        assertThat(second.exchange(messages)).contains("E[40003").endsWith("Z[I]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET app.tenant = 'a'",
                "SELECT set_config('app.tenant', 'a', false)",
                "RESET work_mem",
                "SET omnisql.read_level = linearizable",
                "LISTEN news",
                "PREPARE p AS SELECT 1",
                "DEALLOCATE ALL"
            })
    void sessionEndsAfterAResultWhoseChangeItLacks(String change) {
        assertRetryEndsItsSession(change);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            SELECT pg_advisory_lock(7), SELECT pg_advisory_unlock(7)
            LISTEN news,                UNLISTEN *
            CREATE TEMP TABLE work (),  DROP TABLE IF EXISTS work
            """)
    void sessionEndsAfterAResultThatReleasesWhatItHolds(String acquisition, String release) {
        second.run("BEGIN", acquisition, "COMMIT", setKey);

        assertRetryEndsItsSession(release);
    }

    private void assertRetryEndsItsSession(String change) {
        String request = change + "; INSERT INTO t (n) VALUES (1) RETURNING id";
        first.run(request);

        second.send(new ClientMessage.Query(request), new ClientMessage.Query("SELECT 1"));

        assertThat(second.answer()).contains(FIRST_RESULT);
        assertThat(second.answer()).startsWith("E[57P01").endsWith("closed");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET LOCAL app.tenant = 'a'",
                "SET omnisql.idempotency_key = 'inline'",
                "DO 'BEGIN END'",
                "DROP VIEW IF EXISTS absent"
            })
    void sessionContinuesAfterAResultWithoutALastingChange(String statement) {
        String request = statement + "; INSERT INTO t (n) VALUES (1) RETURNING id";
        first.run(request);

        assertThat(second.query(request)).contains(FIRST_RESULT).doesNotContain("N[");
        assertThat(second.value("SELECT 1")).isEqualTo("1");
    }

    @Test
    void resultOfCodeThatChangesItsSessionHasAWarning() {
        first.run("SELECT add(7), enter()");

        assertThat(second.query("SELECT add(7), enter()")).startsWith("N[01000").endsWith("C[SELECT 1] Z[I]");
    }
}
