package io.omnisql.router;

import static io.omnisql.router.TestDatabase.stateOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.testkit.TestCluster;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.util.PGobject;

/** The limits also apply to code that no statement names. The function {@code missed} would give a wrong answer, because it uses ONLY. */
@Tag("long")
class HiddenCodeIT {
    private static final String SCHEMA = """
            CREATE EXTENSION citext; CREATE EXTENSION hstore; CREATE EXTENSION pg_trgm;
            CREATE ROLE heir; GRANT heir TO CURRENT_USER; GRANT CREATE ON SCHEMA public TO heir;
            CREATE TABLE estate (n int); ALTER TABLE estate OWNER TO heir; INSERT INTO estate VALUES (1);
            CREATE TYPE mood AS ENUM ('sad', 'glad');
            CREATE TYPE box_size AS (n int);
            CREATE TYPE weight AS (n int);
            CREATE TABLE item (key int PRIMARY KEY, id serial, mood mood, name citext, tags hstore);
            CREATE FUNCTION missed(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT count(*)::int FROM ONLY public.item';
            CREATE FUNCTION size_of(int) RETURNS box_size RETURN ROW(missed(0))::box_size;
            CREATE FUNCTION grams(weight) RETURNS int RETURN missed(0);
            CREATE FUNCTION matches(mood, int) RETURNS boolean RETURN missed(0) = $2;
            CREATE FUNCTION equals(mood, text) RETURNS boolean IMMUTABLE RETURN $1::text = $2;
            CREATE FUNCTION score(estate) RETURNS int RETURN missed(0);
            CREATE FUNCTION padded(n int DEFAULT missed(0)) RETURNS int RETURN n;
            CREATE FUNCTION locked(int) RETURNS boolean RETURN pg_try_advisory_xact_lock($1);
            CREATE FUNCTION define() RETURNS int LANGUAGE sql AS 'CREATE TABLE IF NOT EXISTS hidden (); SELECT 1';
            CREATE FUNCTION counts() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM missed(0); RETURN NEW; END';
            CREATE FUNCTION passes() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
            CREATE FUNCTION has_item(int) RETURNS boolean LANGUAGE sql AS 'SELECT true FROM item WHERE key = 150';
            CREATE FUNCTION remove_item(int) RETURNS void LANGUAGE sql AS 'DELETE FROM item WHERE key = 150';
            CREATE OPERATOR @# (RIGHTARG = int, FUNCTION = has_item);
            CREATE OPERATOR @^ (RIGHTARG = int, FUNCTION = remove_item);
            CREATE OPERATOR ### (RIGHTARG = int, FUNCTION = missed);
            CREATE OPERATOR @! (RIGHTARG = int, FUNCTION = locked);
            CREATE OPERATOR ~~ (LEFTARG = mood, RIGHTARG = int, FUNCTION = matches);
            CREATE OPERATOR = (LEFTARG = mood, RIGHTARG = text, FUNCTION = equals);
            CREATE FUNCTION place(mood) RETURNS smallint RETURN missed(0);
            CREATE CAST (mood AS smallint) WITH FUNCTION place;
            CREATE CAST (int AS box_size) WITH FUNCTION size_of AS ASSIGNMENT;
            CREATE CAST (weight AS int) WITH FUNCTION grams AS IMPLICIT;
            CREATE DOMAIN amount AS int CHECK (VALUE > ### 0);
            CREATE DOMAIN preset AS int DEFAULT missed(0);
            CREATE DOMAIN amounts AS amount[];
            CREATE FUNCTION takes(amount) RETURNS int RETURN 1;
            CREATE TABLE stock (amount amount); CREATE TABLE parcel (size box_size); CREATE TABLE load (weight weight);
            CREATE TABLE checked (n int CHECK (n > ### 0));
            CREATE TABLE indexed (n int); CREATE INDEX ON indexed (missed(n));
            CREATE TABLE watched (n int); CREATE TABLE rival ();
            CREATE TRIGGER passes BEFORE INSERT ON watched FOR EACH ROW WHEN (missed(0) = 0) EXECUTE FUNCTION passes();
            CREATE TRIGGER counts BEFORE TRUNCATE ON watched EXECUTE FUNCTION counts();
            CREATE TABLE task (title text); CREATE TABLE task_log (title text); CREATE TABLE job (command text);
            CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql
              AS $$ BEGIN EXECUTE format('INSERT INTO %I VALUES ($1.*)', TG_ARGV[0]) USING NEW; RETURN NEW; END $$;
            CREATE FUNCTION obey() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN EXECUTE NEW.command; RETURN NEW; END';
            CREATE FUNCTION run(text) RETURNS void LANGUAGE plpgsql AS 'BEGIN EXECUTE $1; END';
            CREATE FUNCTION evaluate(text) RETURNS void LANGUAGE plpgsql AS $$ BEGIN EXECUTE 'SELECT ' || $1; END $$;
            CREATE TRIGGER audit BEFORE INSERT ON task FOR EACH ROW EXECUTE FUNCTION audit(task_log);
            CREATE TRIGGER obey BEFORE INSERT ON job FOR EACH ROW EXECUTE FUNCTION obey();
            CREATE VIEW through_view AS SELECT ### 1;
            INSERT INTO item VALUES (1, 1, 'sad', 'Ann', 'a=>1'), (150, 2, 'glad', 'ANN', 'a=>2');
            CALL omnisql.shard_table('item', 'key', '{100}')""";

    @SuppressWarnings("NullAway.Init")
    private static TestRouter router;

    @BeforeAll
    static void start() throws Exception {
        router = SharedDatabase.empty().router();
        router.execute(SCHEMA);
    }

    /** The groups may still be rolling back the previous test. */
    private static Connection begin() throws SQLException {
        Connection connection = router.connect(Map.of("options", "-c lock_timeout=2min"));
        connection.setAutoCommit(false);
        return connection;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT 1 + ###2",
                "SELECT OPERATOR(public.###) 2",
                "TABLE through_view",
                "SELECT FROM item WHERE key = 1 AND mood LIKE 2",
                "SELECT mood::smallint FROM item WHERE key = 1",
                "SELECT CAST(1 AS public.box_size)",
                "INSERT INTO parcel VALUES (1)",
                "SELECT weight + 1 FROM load",
                "SELECT amount '1'",
                "SELECT '{1}'::amounts",
                "SELECT takes(1)",
                "INSERT INTO stock VALUES (1)",
                "SELECT json_populate_record(NULL::stock, '{}')",
                "DO 'DECLARE n amount := 1; BEGIN END'",
                "PREPARE p (int, amount) AS SELECT $2; EXECUTE p (1, 1)",
                "SELECT e.score FROM estate e",
                "SELECT padded()",
                "INSERT INTO checked VALUES (1)",
                "INSERT INTO indexed VALUES (1)",
                "INSERT INTO watched VALUES (1)",
                "TRUNCATE watched",
                "ALTER TABLE estate ADD m preset",
                "ALTER TABLE estate ADD valid boolean CHECK (NOT valid OR missed(0) = 0)",
                "ALTER TABLE estate ADD m int DEFAULT ### 1",
                "ALTER TABLE ONLY estate ALTER n TYPE bigint USING missed(n)",
                "ALTER TABLE estate ADD CONSTRAINT few CHECK (n > missed(0)) NOT VALID; ALTER TABLE estate VALIDATE CONSTRAINT few",
                "ALTER DOMAIN amounts ADD CHECK (missed(0) = 0)",
                "CREATE INDEX ON item (missed(key))"
            })
    void hiddenFunctionIsFound(String sql) throws SQLException {
        try (Connection client = begin()) {
            assertThatThrownBy(() -> TestCluster.execute(client, sql))
                    .hasMessageContaining("function missed uses ONLY");
        }
    }

    @Test
    void functionOfAConcurrentIndexIsFound() {
        assertThatThrownBy(() -> router.execute("CREATE INDEX CONCURRENTLY ON indexed (missed(n))"))
                .hasMessageContaining("function missed uses ONLY");
    }

    /** Each reading of the stored code scans pg_policy. */
    @Test
    void migrationReadsTheStoredCodeOnlyForDefinitionsThatMayRunSome() throws SQLException {
        String scans = "SELECT sum(pg_stat_get_xact_numscans(oid)) FROM pg_class WHERE relname ~ '^pg_policy'";
        try (Connection client = begin()) {
            TestCluster.execute(
                    client,
                    "DROP FUNCTION size_of, grams, place, matches, equals, locked, has_item, remove_item CASCADE",
                    "DROP OPERATOR ### (NONE, int) CASCADE");
            long first = Long.parseLong(TestCluster.query(client, scans).getFirst());
            TestCluster.execute(client, "COMMENT ON TABLE estate IS ''");
            long second = Long.parseLong(TestCluster.query(client, scans).getFirst());
            TestCluster.execute(
                    client, "ALTER TABLE estate ADD m varchar(9) DEFAULT 'a'", "CREATE INDEX ON estate (lower(m))");
            assertThat(Long.parseLong(TestCluster.query(client, scans).getFirst()) - second)
                    .isPositive()
                    .isEqualTo(second - first);
            for (String column : List.of("int DEFAULT missed(0)", "preset")) {
                assertThat(stateOf(client, "SAVEPOINT s; ALTER TABLE estate ADD k " + column))
                        .isEqualTo("0A000");
                TestCluster.execute(client, "ROLLBACK TO s");
            }
            assertThat(stateOf(client, "ALTER TABLE item ADD k oid DEFAULT lo_create(0)"))
                    .isEqualTo("0A000");
        }
    }

    /** One taken in group 1 alone would not be a common snapshot. The query of the channels reaches no group. */
    @Test
    void lookingForTemporaryCodeTakesNoSnapshot() throws SQLException {
        try (Connection client = router.connect()) {
            TestCluster.execute(client, "LISTEN news", "DO 'BEGIN CREATE TEMP TABLE own (); DROP TABLE own; END'");
            TestCluster.execute(
                    client,
                    "BEGIN ISOLATION LEVEL REPEATABLE READ",
                    "LOCK rival IN ACCESS SHARE MODE",
                    "SELECT pg_listening_channels()");
            router.execute("INSERT INTO rival DEFAULT VALUES");
            assertThat(TestCluster.query(client, "SELECT count(*) FROM rival")).containsExactly("1");
        }
    }

    @Test
    void domainOfAParameterIsFound() throws SQLException {
        try (Connection client = begin();
                PreparedStatement query = client.prepareStatement("SELECT ?")) {
            var amount = new PGobject();
            amount.setType("amount");
            amount.setValue("1");
            query.setObject(1, amount);
            assertThatThrownBy(query::execute).hasMessageContaining("function missed uses ONLY");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            CREATE TEMP VIEW own AS SELECT pg_export_snapshot()                    | TABLE own                      | DROP VIEW own
            CREATE FUNCTION pg_temp.own() RETURNS text RETURN pg_export_snapshot() | SELECT pg_temp.own()           | DROP FUNCTION pg_temp.own
            CREATE TEMP TABLE own (id text DEFAULT pg_export_snapshot())           | INSERT INTO own DEFAULT VALUES | DROP TABLE own
            """)
    void temporaryObjectCannotExportASnapshotWithoutShardKey(String create, String use, String drop)
            throws SQLException {
        try (Connection client = router.connect()) {
            TestCluster.execute(
                    client, "SET omnisql.shard_key = 1", create, use, "BEGIN", drop, "SELECT 1", "ROLLBACK");
            TestCluster.execute(client, "RESET omnisql.shard_key");
            assertThatThrownBy(() -> TestCluster.execute(client, use))
                    .hasMessageContaining("would export the snapshot");
        }
    }

    @Test
    void temporaryCodeCountsAsLongAsItExists() throws SQLException {
        try (Connection client = router.connect()) {
            TestCluster.execute(
                    client,
                    "SET omnisql.shard_key = 150",
                    "CREATE TEMP TABLE own (n int)",
                    "DO $$ BEGIN EXECUTE 'ALTER TABLE own ADD CONSTRAINT c CHECK (n > mis' || 'sed(0))'; END $$");
            assertThat(stateOf(client, "INSERT INTO own VALUES (1)")).isEqualTo("0A000");
            TestCluster.execute(client, "ALTER TABLE own DROP CONSTRAINT c");
            assertThat(stateOf(client, "INSERT INTO own VALUES (1)")).isEmpty();
            TestCluster.execute(
                    client,
                    "DO $$ BEGIN EXECUTE 'CREATE TRIGGER t BEFORE INSERT ON own EXECUTE FUNCTION cou' || 'nts()'; END $$");
            assertThat(stateOf(client, "INSERT INTO own VALUES (1)")).isEqualTo("0A000");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT @! key FROM item WHERE key = 150",
                "SELECT evaluate($$ run(format('GRANT heir TO CURRENT_USER')) $$)",
                "INSERT INTO job VALUES ('GRANT heir TO CURRENT_USER')",
                "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; TABLE estate; SELECT @# 1",
                "SET omnisql.shard_snapshot = separate; DECLARE c CURSOR FOR TABLE item; SELECT @^ 1; FETCH ALL FROM c",
                "ALTER TABLE item ADD CHECK (locked(key))",
                "SET omnisql.shard_key = 150; CREATE TRIGGER pg_temp BEFORE INSERT ON item EXECUTE FUNCTION passes()",
                "SET omnisql.shard_key = 150; DROP TRIGGER passes ON watched",
                "DO 'BEGIN ALTER TABLE item ADD CHECK (locked(key)); END'",
                "ALTER TABLE item ALTER name TYPE text USING ctid",
                "ALTER TABLE estate ADD m int DEFAULT define()",
                "DO 'BEGIN ALTER INDEX item_pkey SET (fillfactor = 50); EXCEPTION WHEN OTHERS THEN END'",
                "DO 'BEGIN ALTER SEQUENCE item_id_seq RESTART 100000000; EXCEPTION WHEN OTHERS THEN END'",
                "DO $$ BEGIN CREATE TEMP TABLE t (); EXECUTE format('ALTER TABLE %I ADD UNIQUE (id)', 'item'); EXCEPTION WHEN OTHERS THEN END $$",
                "DO $$ BEGIN EXECUTE 'RE' || 'ASSIGN OWNED BY heir TO pg_database_owner'; END $$",
                "DO $$ BEGIN DROP TABLE checked; EXECUTE 'RE' || 'ASSIGN OWNED BY heir TO pg_database_owner'; END $$"
            })
    void effectThatWouldDifferAmongGroupsIsRefused(String sql) throws SQLException {
        try (Connection client = begin()) {
            assertThat(stateOf(client, sql)).isEqualTo("0A000");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT amount, s.amount FROM stock s, parcel, item WHERE amount > 0 ORDER BY amount",
                "SELECT mood::text, key::bigint FROM item",
                "SELECT n::smallint FROM estate WHERE 'a' LIKE 'b'",
                "INSERT INTO item (key) VALUES (1), (150) ON CONFLICT (key) DO UPDATE SET name = 'x'::citext WHERE item.name = 'ann'",
                "DECLARE c CURSOR FOR SELECT FROM item WHERE mood = 'sad'::text OR tags ? 'a'; DELETE FROM item; FETCH ALL FROM c",
                "ALTER TABLE estate ALTER n SET DEFAULT missed(0), ADD CHECK (locked(n))",
                "ALTER TABLE checked ADD m int",
                "SELECT 1::preset",
                "INSERT INTO task VALUES ('Grant Smith'), ('Set up the laptop, then create user accounts')",
                "SET omnisql.shard_key = 1; INSERT INTO task VALUES ('Reset all alarms'); SET omnisql.shard_key = 150; TABLE item",
                "DO $$ BEGIN CREATE TEMP TABLE t (n int); EXECUTE format('CREATE INDEX ON %I (n)', 't'); EXCEPTION WHEN OTHERS THEN END $$",
                "SET omnisql.shard_key = 150; CREATE TEMP TABLE t (n serial, m int GENERATED ALWAYS AS IDENTITY); DO 'BEGIN INSERT INTO t DEFAULT VALUES; EXCEPTION WHEN OTHERS THEN END'",
                "SET omnisql.shard_key = 150; CREATE TEMP TABLE t (); CREATE TRIGGER g BEFORE INSERT ON t EXECUTE FUNCTION passes(); INSERT INTO t DEFAULT VALUES; DROP TRIGGER g ON t",
                "SET omnisql.shard_key = 150; CREATE TEMP TABLE t (); CREATE POLICY p ON t; CREATE RULE r AS ON INSERT TO t DO NOTHING; DROP POLICY p ON t; DROP RULE r ON t",
                "ALTER TABLE item ADD amount int",
                "DO 'BEGIN ALTER INDEX item_pkey RENAME TO renamed; EXCEPTION WHEN OTHERS THEN END'",
                "DO $$ BEGIN EXECUTE format('CREATE TEMP TABLE %I (n int)', 't'); EXECUTE 'CREATE INDEX ON t (n)'; DROP TABLE t; EXCEPTION WHEN OTHERS THEN END $$",
                "DO $$ BEGIN EXECUTE format('ALTER TABLE %I OWNER TO pg_database_owner', 'estate'); END $$"
            })
    void similarStatementThatReachesNoSuchCodeRuns(String sql) throws SQLException {
        try (Connection client = begin()) {
            assertThat(stateOf(client, sql)).isEmpty();
        }
    }

    @Test
    void groupsEvaluateTheOperatorsOfExtensions() throws Exception {
        long before = router.metric("omnisql_router_split_queries_total");
        assertThat(router.query("SELECT count(*) FROM item WHERE name = 'ann' AND tags -> 'a' <-> '1' <= 1"))
                .containsExactly("2");
        assertThat(router.metric("omnisql_router_split_queries_total")).isEqualTo(before + 1);
    }
}
