package io.omnisql.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.testkit.TestCluster;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** A transaction has one {@code now()}, or gets 0A000. Keys from 100 to 199 are in group 2, and the two other ranges in group 1. */
@Tag("long")
class TransactionTimeIT {
    private static final String SCHEMA = """
            CREATE TABLE product (key int PRIMARY KEY, seen timestamptz);
            INSERT INTO product SELECT unnest('{1,2,150,151}'::int[]), '2020-01-01';
            CREATE TABLE post (key int, due timestamptz, created_at timestamptz DEFAULT now(), updated_at timestamptz);
            INSERT INTO post VALUES (1, '2020-01-01', '2020-01-01'), (150, '2020-01-01', '2020-01-01');
            CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql
              AS 'BEGIN IF NEW.key IS NOT NULL THEN NEW.updated_at := now(); END IF; RETURN NEW; END';
            CREATE TRIGGER touch BEFORE UPDATE ON post FOR EACH ROW EXECUTE FUNCTION touch();
            CREATE TABLE booking (key int, starts timestamptz);
            CREATE FUNCTION skip_past() RETURNS trigger LANGUAGE plpgsql
              AS 'DECLARE t timestamptz := now(); BEGIN IF NEW.starts < t THEN RETURN NULL; END IF; RETURN NEW; END';
            CREATE TRIGGER skip_past BEFORE INSERT ON booking FOR EACH ROW EXECUTE FUNCTION skip_past();
            CREATE TABLE lease (key int, ends timestamptz, begins timestamptz DEFAULT now(), CHECK (ends >= begins), CHECK (key <> 199));
            CREATE FUNCTION moment() RETURNS timestamptz STABLE LANGUAGE sql AS 'SELECT now()';
            CREATE FUNCTION is_past(t timestamptz) RETURNS boolean STABLE LANGUAGE plpgsql AS 'BEGIN RETURN t < now(); END';
            CREATE FUNCTION count_old(k int) RETURNS bigint LANGUAGE plpgsql
              AS 'DECLARE t timestamptz := now(); BEGIN RETURN count(*) FROM product WHERE key = k AND seen < t; END';
            CREATE PROCEDURE see(k int, t timestamptz) LANGUAGE sql AS 'UPDATE product SET seen = t WHERE key = k';
            CREATE VIEW stale AS SELECT key FROM product WHERE seen < now();
            CREATE FUNCTION is_before(t timestamptz, other timestamptz DEFAULT now()) RETURNS boolean LANGUAGE sql AS 'SELECT t < other';
            CREATE TABLE archive (LIKE post);
            CREATE TABLE slot (key int, starts timestamptz, made timestamptz);
            CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
            CREATE TRIGGER skip BEFORE INSERT ON slot FOR EACH ROW WHEN (NEW.starts < now()) EXECUTE FUNCTION skip();
            CREATE TABLE seat (LIKE slot);
            CREATE FUNCTION stamp_and_skip() RETURNS trigger LANGUAGE plpgsql
              AS 'BEGIN NEW.made := now(); IF NEW.starts < NEW.made THEN RETURN NULL; END IF; RETURN NEW; END';
            CREATE TRIGGER skip BEFORE INSERT ON seat FOR EACH ROW EXECUTE FUNCTION stamp_and_skip();
            CREATE TABLE note (LIKE slot);
            CREATE FUNCTION stamp_any() RETURNS trigger LANGUAGE plpgsql
              AS 'BEGIN NEW := jsonb_populate_record(NEW, jsonb_build_object(TG_ARGV[0], now())); RETURN NEW; END';
            CREATE TRIGGER stamp BEFORE INSERT ON note FOR EACH ROW EXECUTE FUNCTION stamp_any('made');
            CREATE TABLE sweep (key int);
            CREATE FUNCTION sweep() RETURNS trigger LANGUAGE plpgsql
              AS 'BEGIN DELETE FROM product WHERE key = 150 AND seen < now(); RETURN NULL; END';
            CREATE CONSTRAINT TRIGGER sweep AFTER INSERT ON sweep INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION sweep();
            CREATE TABLE item (key int PRIMARY KEY, name text, due timestamptz, created_at timestamptz DEFAULT now(), updated_at timestamptz);
            INSERT INTO item (key, due) VALUES (1, '2020-01-01'), (150, '2020-01-01');
            CREATE TABLE audit (key int, at timestamptz, item jsonb);
            CREATE FUNCTION touch_both() RETURNS trigger LANGUAGE plpgsql AS $$DECLARE t timestamptz := now();
              BEGIN IF TG_OP = 'INSERT' THEN NEW.created_at := t; END IF; NEW.updated_at := t; RETURN NEW; END$$;
            CREATE TRIGGER touch BEFORE INSERT OR UPDATE ON item FOR EACH ROW EXECUTE FUNCTION touch_both();
            CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$DECLARE a audit; BEGIN a = ROW(NEW.key, current_timestamp, NULL);
              IF TG_OP = 'UPDATE' THEN a.item = to_jsonb(OLD); END IF; INSERT INTO audit VALUES (a.*); RETURN NULL; END$$;
            CREATE TRIGGER audit AFTER INSERT OR UPDATE ON item FOR EACH ROW EXECUTE FUNCTION audit();
            CREATE TABLE receipt (key int, at timestamptz DEFAULT now() CHECK (at <= now()));
            CREATE SCHEMA own;
            CREATE FUNCTION own.transaction_timestamp() RETURNS int LANGUAGE sql AS 'SELECT 7';
            CALL omnisql.shard_table('product', 'key', '{100,200}');
            CREATE FUNCTION is_old(product) RETURNS boolean STABLE LANGUAGE sql AS 'SELECT $1.seen < now()'""";

    private static final List<String> TABLES =
            List.of("post", "booking", "lease", "archive", "slot", "seat", "note", "sweep", "item", "audit", "receipt");

    private static final String CALLS = """
            now(), pg_catalog.now(), "now" ( ), pg_catalog.transaction_timestamp(), CURRENT_TIMESTAMP, current_timestamp(2), localtimestamp,
            localtimestamp(0), current_date, current_time, current_time(1), localtime, localtime (3), now()::date, (now()), now()-now(),
            (SELECT now()), (SELECT now FROM now()), (SELECT n FROM (SELECT) AS s, localtime AS n), (SELECT DISTINCT ON (1) localtime),
            1 AS localtime, 2 current_date, (3) current_time, 'now()', (SELECT s.localtime + now FROM (SELECT 4 localtime, 5 now) AS s)""";

    @SuppressWarnings("NullAway.Init")
    private static TestRouter router;

    @BeforeAll
    static void start() throws Exception {
        router = SharedDatabase.empty().router();
        router.execute(SCHEMA);
        for (String table : TABLES) {
            router.execute("CALL omnisql.shard_table('" + table + "', 'key', together_with => 'product')");
        }
    }

    /** It is in a transaction. The groups may still be rolling back the previous test. */
    private static Connection begin(String queryMode) throws SQLException {
        Connection client = router.connect(
                Map.of("preferQueryMode", queryMode, "prepareThreshold", "1", "options", "-c lock_timeout=2min"));
        TestCluster.execute(client, "BEGIN");
        return client;
    }

    private static void assertOutcome(String script, String outcome) throws SQLException {
        for (String queryMode : List.of("simple", "extended")) {
            try (Connection client = begin(queryMode)) {
                Outcomes.check(client, script, outcome);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"simple", "extended"})
    void callsHaveTheSameValuesNamesAndTypesInEveryServer(String queryMode) throws SQLException {
        try (Connection client = begin(queryMode)) {
            TestCluster.execute(client, "SET LOCAL TimeZone = 'Asia/Kathmandu'");
            List<String> first = columnsOf(client, "SELECT " + CALLS);
            for (String rows : List.of("key = 150", "key = 1", "key IN (1, 150) LIMIT 1")) {
                assertThat(columnsOf(client, "SELECT " + CALLS + " FROM product WHERE " + rows))
                        .as(rows)
                        .isEqualTo(first);
            }
            String grouped = "SELECT now(), localtime(2), current_date, count(*) > 0";
            assertThat(columnsOf(client, grouped + " FROM product WHERE seen < now() GROUP BY now()"))
                    .isEqualTo(columnsOf(client, grouped));
        }
    }

    private static List<String> columnsOf(Connection client, String query) throws SQLException {
        try (Statement statement = client.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            assertThat(row.next()).isTrue();
            ResultSetMetaData columns = row.getMetaData();
            List<String> found = new ArrayList<>();
            for (int i = 1; i <= columns.getColumnCount(); i++) {
                found.add("%s %s(%d) %s"
                        .formatted(
                                columns.getColumnLabel(i),
                                columns.getColumnTypeName(i),
                                columns.getScale(i),
                                row.getString(i)));
            }
            return found;
        }
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            UPDATE product SET seen = now() WHERE key = 1; UPDATE product SET seen = now() WHERE key = 150; DELETE FROM product WHERE seen < now() => 2
            SELECT now(); INSERT INTO product VALUES (152, now()); INSERT INTO product VALUES (3, now()); SELECT count(DISTINCT seen) FROM product => 2
            SELECT 1; UPDATE product SET seen = now() WHERE key = 150; SELECT key FROM product WHERE seen = now()                     => 150
            INSERT INTO product VALUES (3, clock_timestamp()); SELECT key FROM product WHERE seen > now()                              => 3
            INSERT INTO product VALUES (3, clock_timestamp()); INSERT INTO post VALUES (151, now()); SELECT key FROM product WHERE seen > now() => 3
            UPDATE product SET seen = now(); CLOSE ALL; SELECT count(*) FROM product WHERE seen = now()                                => 4
            UPDATE product SET seen = now(); SELECT key FROM product WHERE key = 150 AND seen = now()                                  => 150
            SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; CALL see(1, now()); CALL see(150, now()); DELETE FROM product WHERE seen < now() => 2
            SAVEPOINT s; SELECT now(); ROLLBACK TO s; CALL see(150, now()); RELEASE s; SELECT key FROM product WHERE seen = now()      => 150
            INSERT INTO product VALUES (1, now()), (150, now()) ON CONFLICT (key) DO UPDATE SET seen = now(); DELETE FROM product WHERE seen = now() => 2
            SELECT now(); UPDATE product SET seen = now() WHERE key IN (SELECT key FROM product WHERE seen < now() FOR UPDATE SKIP LOCKED); DELETE FROM product WHERE seen = now() => 4
            PREPARE p (int) AS UPDATE product SET seen = now() WHERE key = $1; EXECUTE p(1); EXECUTE p(150); DELETE FROM product WHERE seen = now() => 2
            PREPARE p AS SELECT key FROM product WHERE seen = now() AND seen = $1; CALL see(150, now()); EXECUTE p(now())              => 150
            CALL see(150, now()); DECLARE c CURSOR FOR SELECT key FROM product WHERE seen = now(); FETCH ALL FROM c                     => 150
            SELECT set_config('app.start', now()::text, true); SELECT current_setting('app.start') = now()::text FROM product WHERE key = 150 => t
            CALL see(150, now()); SELECT set_config('app.start', now()::text, true); SELECT current_setting('app.start') = now()::text => t
            CALL see(150, now()); CREATE TABLE copy AS SELECT now(); SELECT key FROM product, copy WHERE seen = copy.now               => 150
            PREPARE p AS SELECT now(); CALL see(150, now()); CREATE TABLE copy AS EXECUTE p; SELECT key FROM product, copy WHERE seen = copy.now => 150
            CALL see(1, now()); CREATE TABLE copy AS SELECT key, seen = now() AS is_new FROM product; SELECT key FROM copy WHERE is_new => 1
            """)
    void ownCallsGiveOneTime(String script, String outcome) throws SQLException {
        assertOutcome(script, outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            CREATE VIEW v AS SELECT now()                       => pg_get_viewdef('v')
            CREATE MATERIALIZED VIEW v AS SELECT now()          => pg_get_viewdef('v')
            EXPLAIN ANALYZE CREATE MATERIALIZED VIEW v AS SELECT now() => pg_get_viewdef('v')
            CREATE TABLE t (at timestamptz DEFAULT now())       => (SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 't'::regclass)
            CREATE FUNCTION f() RETURNS timestamptz RETURN now() => pg_get_functiondef('f'::regproc)
            PREPARE p AS SELECT now(); EXECUTE p                => (SELECT min(statement) FROM pg_prepared_statements WHERE name = 'p')
            SET LOCAL omnisql.shard_key = 1; CREATE TEMP VIEW v AS SELECT now() => pg_get_viewdef('v')
            """)
    void storedTextGetsNoConstant(String definition, String text) throws SQLException {
        assertOutcome("CALL see(150, now()); " + definition + "; SELECT coalesce(" + text + ", '') ~* 'case'", "f");
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            SELECT own.transaction_timestamp() FROM product WHERE key = 150                                            => 7
            SET search_path = own, pg_catalog, public; SELECT transaction_timestamp() FROM product WHERE key = 150     => 7
            SET search_path = own, public; SELECT transaction_timestamp() = now() FROM product WHERE key = 150         => t
            """)
    void functionOfTheClientIsNotReplaced(String script, String outcome) throws SQLException {
        assertOutcome("SELECT now(); " + script, outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            SELECT 1; INSERT INTO post VALUES (151); SELECT key FROM post WHERE key = 151 AND created_at = now()                       => 151
            SELECT 1; INSERT INTO post VALUES (151, now()) RETURNING due = created_at                                                 => t
            INSERT INTO post VALUES (2, now()); INSERT INTO post VALUES (151, now()); INSERT INTO post SELECT 152, now() RETURNING key => 152
            INSERT INTO post VALUES (2), (151); UPDATE post SET due = now() WHERE key = 1; UPDATE post SET due = now()                 => 4
            UPDATE post SET due = now() WHERE key = 1; INSERT INTO post VALUES (151, now()); DELETE FROM post WHERE due < now()        => 1
            SELECT now(); UPDATE post SET due = due WHERE key = 150 AND due < now(); UPDATE post SET due = NULL WHERE key = 150 AND due < now() => 1
            UPDATE post SET due = NULL WHERE updated_at IS NULL OR updated_at < now() - interval '1 minute'                            => 2
            SELECT now(); UPDATE post SET due = NULL; SELECT count(*) FROM post WHERE updated_at > now() - interval '1 hour'           => 2
            UPDATE product SET seen = now() WHERE key = 150; SELECT count_old(150)                                                    => 0
            SELECT now(); INSERT INTO booking VALUES (150, '3000-01-01')                                                              => 1
            SELECT now(); INSERT INTO post VALUES (151); SELECT key, created_at FROM post WHERE due > now() ORDER BY created_at       => ``
            INSERT INTO item (key) VALUES (2), (151); UPDATE item SET due = now() WHERE due < now()                                   => 2
            SELECT now(); INSERT INTO item VALUES (151, 'a', now() + interval '1 day'); UPDATE item SET updated_at = now() WHERE key = 150; SELECT key FROM item WHERE key = 151 AND due > now() => 151
            ALTER TABLE product ALTER seen SET DEFAULT now(); UPDATE product SET seen = now() WHERE seen < now()                       => 4
            SELECT now(); INSERT INTO lease VALUES (199, now() + interval '1 day')                                                    => 23514
            """)
    void defaultsAndTriggersWorkWithTheTimeOfTheirServer(String script, String outcome) throws SQLException {
        assertOutcome(script, outcome);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO post VALUES (151); SELECT key FROM post WHERE key = 151 AND created_at = now()",
                "INSERT INTO post VALUES (151) RETURNING created_at = now()",
                "INSERT INTO post VALUES (151); SELECT now() - created_at FROM post WHERE key = 151",
                "INSERT INTO post VALUES (151); WITH t AS (SELECT now()) SELECT key FROM post, t WHERE created_at > t.now",
                "INSERT INTO post VALUES (151); INSERT INTO product SELECT 3, max(created_at) FROM post; DELETE FROM product WHERE seen > now()",
                "UPDATE post SET due = NULL WHERE key = 150; SELECT key FROM post WHERE updated_at = now()",
                "ALTER TABLE product ADD added timestamptz DEFAULT now(); DELETE FROM product WHERE added > now()",
                "CREATE TABLE t (); INSERT INTO product VALUES (152, 'now'); DELETE FROM product WHERE key = 152 AND seen = now()",
                "ALTER TABLE product ALTER seen SET DEFAULT moment(); UPDATE product SET seen = DEFAULT WHERE key = 150; DELETE FROM product WHERE seen = now()",
                "CALL see(150, now()); SELECT count_old(150)",
                "CALL see(150, now()); SELECT key FROM stale WHERE key = 150",
                "CALL see(150, now()); SELECT key FROM product WHERE key = 150 AND seen < moment()",
                "CALL see(150, now()); SELECT key FROM product WHERE key = 150 AND is_past(seen)",
                "CALL see(150, now()); DO 'BEGIN DELETE FROM product WHERE key = 150 AND seen < now();END'",
                "SELECT is_past(now()) FROM product WHERE key = 150",
                "SELECT now() = 'now' FROM product WHERE key = 150",
                "INSERT INTO booking VALUES (150, now())",
                "INSERT INTO booking VALUES (1, now()), (150, now())",
                "INSERT INTO lease VALUES (150, now())",
                "CALL see(150, now()); SELECT is_before(seen) FROM product WHERE key = 150",
                "CALL see(150, now()); SELECT p.is_old FROM product p WHERE key = 150",
                "INSERT INTO slot VALUES (150, now())",
                "INSERT INTO seat VALUES (150, now())",
                "INSERT INTO note VALUES (150); SELECT key FROM note WHERE made <= now()",
                "INSERT INTO post VALUES (151); UPDATE post SET due = greatest(now(), created_at) WHERE key = 151",
                "INSERT INTO post VALUES (151); INSERT INTO archive SELECT * FROM post WHERE key = 151; SELECT key FROM archive WHERE created_at <= now()",
                "INSERT INTO post VALUES (151); ALTER TABLE post RENAME TO other; SELECT key FROM other WHERE created_at <= now()",
                "INSERT INTO item VALUES (150) ON CONFLICT (key) DO UPDATE SET name = 'a' WHERE excluded.created_at = now()",
                "CALL see(150, now()); ALTER TABLE product ALTER seen TYPE boolean USING seen < now()",
                "INSERT INTO sweep VALUES (150); CALL see(150, now())",
                "SELECT key FROM product WHERE key = 150; INSERT INTO receipt VALUES (1), (150)"
            })
    void comparisonWithTheTimeOfStoredCodeInAnotherServerIsRefused(String script) throws SQLException {
        assertOutcome("SELECT now(); " + script, "0A000");
    }

    @Test
    void copyStoresTheDefaultOfEachGroup() throws Exception {
        try (Connection client = begin("extended")) {
            var _ = client.unwrap(PGConnection.class)
                    .getCopyAPI()
                    .copyIn("COPY post (key) FROM STDIN", new StringReader("2\n151\n"));

            assertThat(TestDatabase.stateOf(client, "SELECT key FROM post WHERE created_at = now()"))
                    .isEqualTo("0A000");
        }
    }

    @Test
    void upsertAcrossGroupsHasOneTimeInAutocommitMode() throws SQLException {
        router.execute(
                "CREATE TABLE tally (key int PRIMARY KEY, at timestamptz)", "INSERT INTO tally VALUES (1), (150)");
        router.execute("CALL omnisql.shard_table('tally', 'key', together_with => 'product')");

        router.execute(
                "INSERT INTO tally VALUES (1, NULL), (2, now()), (150, NULL) ON CONFLICT (key) DO UPDATE SET at = now()");

        assertThat(router.query("SELECT count(DISTINCT at) FROM tally")).containsExactly("1");
    }

    @Test
    void preparedStatementGetsTheTimeOfEachTransaction() throws SQLException {
        Set<String> times = new HashSet<>();
        try (Connection client = begin("extended");
                PreparedStatement query = client.prepareStatement("SELECT now()::text FROM product WHERE key = ?")) {
            for (int round = 1; round <= 3; round++) {
                for (int key : round == 2 ? List.of(150, 1, 150) : List.of(1, 150, 1, 151)) {
                    query.setInt(1, key);
                    try (ResultSet row = query.executeQuery()) {
                        assertThat(row.next()).isTrue();
                        times.add(row.getString(1));
                    }
                }
                assertThat(times).hasSize(round);
                TestCluster.execute(client, "COMMIT", "BEGIN");
            }
        }
    }

    @Test
    void groupsStillGetAConditionWithTheTime() throws SQLException {
        try (Connection client = begin("extended")) {
            TestCluster.execute(client, "SELECT now()");

            assertThat(TestCluster.query(client, "EXPLAIN DELETE FROM product WHERE seen > now() - interval '1 day'"))
                    .anyMatch(line -> line.contains("Foreign Delete"));
        }
    }

    @Test
    void errorHasItsPositionInTheTextOfTheClient() throws SQLException {
        String query = "SELECT 'é', now(), localtime(1), missing, now() FROM product WHERE key = 150";
        try (Connection client = begin("simple")) {
            TestCluster.execute(client, "SELECT now()");

            assertThatThrownBy(() -> TestCluster.execute(client, query))
                    .hasMessageContaining("Position: " + (query.indexOf("missing") + 1));
        }
    }
}
