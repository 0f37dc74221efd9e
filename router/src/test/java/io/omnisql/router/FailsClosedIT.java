package io.omnisql.router;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What depends on the server or the range gives the answer of one PostgreSQL, or 0A000. Keys from 100 to 199 are in group 2, and the two other
 * ranges in group 1.
 */
@Tag("long")
class FailsClosedIT {
    private static final String SCHEMA = """
            CREATE TABLE item (key int, n int);
            CREATE TABLE project (key int, origin text, twice int GENERATED ALWAYS AS (2 * key) STORED);
            INSERT INTO project VALUES (1, 'old');
            CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.origin := current_user; RETURN NEW; END';
            CREATE TRIGGER stamp BEFORE INSERT ON project FOR EACH ROW EXECUTE FUNCTION stamp();
            CREATE TABLE entry (key int); CREATE TABLE note (key int); CREATE TABLE late (key int); CREATE TABLE secret (n int);
            ALTER TABLE secret ENABLE ROW LEVEL SECURITY; INSERT INTO secret VALUES (1);
            CREATE FUNCTION guarded(query text, OUT result text) LANGUAGE plpgsql
              AS 'BEGIN EXECUTE query INTO result; EXCEPTION WHEN assert_failure THEN result := ''caught''; END';
            CREATE FUNCTION book(key int) RETURNS boolean LANGUAGE plpgsql AS 'BEGIN INSERT INTO entry VALUES (key); ASSERT key > 0; RETURN true;
              EXCEPTION WHEN assert_failure THEN RETURN false; END';
            CREATE FUNCTION book_next() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM book(NEW.key + 100); RETURN NEW; END';
            CREATE TRIGGER book_next BEFORE INSERT ON note FOR EACH ROW EXECUTE FUNCTION book_next();
            CREATE CONSTRAINT TRIGGER book_next AFTER INSERT ON late INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION book_next();
            CREATE FUNCTION run(command text) RETURNS void LANGUAGE plpgsql AS 'BEGIN EXECUTE command; END';
            CREATE ROLE visitor; GRANT visitor TO CURRENT_USER;
            CREATE FUNCTION total() RETURNS bigint SECURITY DEFINER LANGUAGE sql AS 'SELECT sum(n) FROM item';
            CREATE FUNCTION total_or_zero() RETURNS bigint LANGUAGE plpgsql AS 'BEGIN RETURN total(); EXCEPTION WHEN OTHERS THEN RETURN 0; END';
            CREATE FUNCTION open_projects(a int, b int) RETURNS void LANGUAGE sql AS 'INSERT INTO project VALUES (a), (b)';
            CREATE FUNCTION open_in_tokyo(a int, b int) RETURNS text SET TimeZone = 'Asia/Tokyo' LANGUAGE sql AS 'SELECT open_projects(a, b); SELECT ''done''';
            CREATE FUNCTION open_as_owner(a int, b int) RETURNS text SECURITY DEFINER LANGUAGE sql AS 'SELECT open_projects(a, b); SELECT ''done''';
            CREATE FUNCTION add_as_owner() RETURNS int SECURITY DEFINER LANGUAGE sql AS 'INSERT INTO item VALUES (2), (151); SELECT 2';
            CREATE TABLE reading (key int);
            CREATE FUNCTION warn() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE WARNING ''dropped %'', NEW.key; RETURN NULL; END';
            CREATE TRIGGER warn BEFORE INSERT ON reading FOR EACH ROW EXECUTE FUNCTION warn();
            CREATE VIEW masked AS SELECT key, CASE WHEN has_table_privilege('item', 'UPDATE') THEN n ELSE 0 END AS n FROM item;
            GRANT SELECT ON masked TO visitor;
            CREATE FUNCTION place() RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN current_database(); EXCEPTION WHEN OTHERS THEN RETURN NULL; END';
            CREATE FUNCTION shout(n int) RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN concat(1 / (n - 1), ''!''); EXCEPTION WHEN OTHERS THEN RETURN ''?''; END';
            CREATE FUNCTION next_number(int) RETURNS int LANGUAGE sql AS 'SELECT coalesce(max(n), 0) + 1 FROM item WHERE key = $1';
            CREATE FUNCTION last_number() RETURNS int STABLE LANGUAGE sql AS 'SELECT max(n) FROM item';
            CREATE TABLE visit (key int, at timestamptz DEFAULT now());
            INSERT INTO visit VALUES (1, '2020-01-01'), (2, '2020-01-01'), (150, '2020-01-01');
            CREATE EXTENSION pg_trgm;
            CREATE TABLE line (key int, seen int);
            CREATE FUNCTION look() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.seen := n FROM item WHERE key = NEW.key; RETURN NEW; END';
            CREATE FUNCTION take() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN UPDATE item SET n = n - 1 WHERE key = NEW.key; RETURN NULL; END';
            CREATE TRIGGER look BEFORE INSERT ON line FOR EACH ROW EXECUTE FUNCTION look();
            CREATE TRIGGER take AFTER INSERT ON line FOR EACH ROW EXECUTE FUNCTION take();
            CREATE TABLE message (key int, id serial, "big Id" bigint GENERATED ALWAYS AS IDENTITY, code int GENERATED ALWAYS AS (id * 20) STORED, body text,
                                  UNIQUE (key, body));
            CREATE VIEW positive AS SELECT * FROM message WHERE id > 0 WITH CHECK OPTION;
            CREATE VIEW drawn_in AS SELECT key, body, id / 67108863 + 1 || '/' || ("big Id" >> 48) + 1 AS groups FROM message;
            CREATE FUNCTION post(a int, b int) RETURNS void LANGUAGE plpgsql AS 'BEGIN INSERT INTO message VALUES (a); INSERT INTO message VALUES (b); END';
            CREATE FUNCTION post_new(k int, b text, own int) RETURNS boolean LANGUAGE plpgsql AS $$BEGIN
              IF own IS NULL THEN INSERT INTO message (key, body) VALUES (k, left(b, 1 / length(b))); ELSE INSERT INTO message VALUES (k, own); END IF;
              RETURN true; EXCEPTION WHEN unique_violation OR division_by_zero THEN RETURN false; END$$;
            CREATE TABLE serial (key int, id serial);
            CREATE TABLE change (key int, transaction xid8 DEFAULT pg_current_xact_id()); CREATE TABLE letter (key int, author text);
            CREATE FUNCTION note_change() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO change VALUES (NEW.key); RETURN NULL; END';
            CREATE TABLE draft_order (key int);
            CREATE TRIGGER note_change AFTER INSERT ON draft_order FOR EACH ROW EXECUTE FUNCTION note_change();
            CREATE FUNCTION log_in(k int) RETURNS void LANGUAGE plpgsql AS $$BEGIN
              PERFORM FROM item WHERE key = k; CREATE TEMP TABLE IF NOT EXISTS login (name text); INSERT INTO login VALUES ('ann'); END$$;
            CREATE FUNCTION author() RETURNS text LANGUAGE plpgsql AS $$BEGIN
              RETURN min(name) FROM login; EXCEPTION WHEN undefined_table THEN RETURN 'system'; END$$;
            CREATE FUNCTION is_logged_in() RETURNS boolean LANGUAGE plpgsql AS $$BEGIN RETURN to_regclass('pg_temp.login') IS NOT NULL; END$$;
            CREATE FUNCTION sign() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.author := author(); RETURN NEW; END';
            CREATE TRIGGER sign BEFORE INSERT ON letter FOR EACH ROW EXECUTE FUNCTION sign();
            CREATE TABLE ticket (key int, id int GENERATED BY DEFAULT AS IDENTITY (START 2050000000), small smallserial);
            CREATE TABLE member (key int, email text CONSTRAINT has_at CHECK (email ~ '@'), CONSTRAINT one_email UNIQUE (key, email));
            CREATE TABLE guest (LIKE member INCLUDING ALL); INSERT INTO member VALUES (150, 'a@'); INSERT INTO guest VALUES (150, 'a@');
            CREATE TABLE trail (key int, relid oid, relation regclass); CREATE TABLE bill (key int); CREATE TABLE photo (key int, image oid);
            CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO trail VALUES (NEW.key, TG_RELID, TG_RELID); RETURN NULL; END';
            CREATE TRIGGER audit AFTER INSERT ON bill FOR EACH ROW EXECUTE FUNCTION audit();
            CREATE TABLE shift (key int PRIMARY KEY, at timestamptz);
            INSERT INTO shift VALUES (1, '2024-03-01 20:00+00'), (150, '2024-03-01 20:00+00');
            CREATE TABLE post (key int);
            CREATE FUNCTION fill() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW."key" := coalesce(NEW."key", 1); RETURN NEW; END';
            CREATE TRIGGER fill BEFORE INSERT ON post FOR EACH ROW EXECUTE FUNCTION fill();
            CREATE FUNCTION try_post() RETURNS boolean LANGUAGE plpgsql
              AS 'BEGIN INSERT INTO post DEFAULT VALUES; RETURN true; EXCEPTION WHEN OTHERS THEN RETURN false; END';
            CREATE FUNCTION check_post() RETURNS boolean LANGUAGE plpgsql
              AS 'BEGIN INSERT INTO post DEFAULT VALUES; RETURN true; EXCEPTION WHEN check_violation THEN RETURN false; END';
            CREATE FUNCTION post_once(k int) RETURNS boolean LANGUAGE plpgsql
              AS 'BEGIN INSERT INTO post VALUES (k); RETURN true; EXCEPTION WHEN unique_violation THEN RETURN false; END';
            CREATE TABLE token (key int, key_hash text);
            CREATE FUNCTION hash() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN /* A new row. */ NEW.key_hash := md5(NEW.key::text); RETURN NEW; END';
            CREATE TRIGGER hash BEFORE INSERT ON token FOR EACH ROW EXECUTE FUNCTION hash();
            CREATE TABLE tree (key int, id int, parent int, PRIMARY KEY (key, id), FOREIGN KEY (key, parent) REFERENCES tree DEFERRABLE);
            CREATE TABLE seat (key int, place int, UNIQUE (key, place) DEFERRABLE);
            INSERT INTO seat VALUES (1, 1), (1, 2), (150, 1), (150, 2);
            CREATE FUNCTION open_item(k int, c refcursor DEFAULT NULL) RETURNS refcursor LANGUAGE plpgsql
              AS 'BEGIN OPEN c FOR SELECT n FROM item WHERE key = k; RETURN c; END';
            CREATE FUNCTION try_project() RETURNS boolean LANGUAGE plpgsql
              AS 'BEGIN INSERT INTO project VALUES (7); RETURN true; EXCEPTION WHEN OTHERS THEN RETURN false; END';
            CREATE TABLE rate (key int PRIMARY KEY); CALL omnisql.share_table('rate');
            INSERT INTO item VALUES (1, 1), (150, 2);
            CALL omnisql.shard_table('item', 'key', '{100,200}')""";

    private static final List<String> TABLES = List.of(
            "project",
            "entry",
            "note",
            "reading",
            "visit",
            "line",
            "message",
            "ticket",
            "member",
            "trail",
            "bill",
            "photo",
            "shift",
            "serial",
            "change",
            "draft_order",
            "post",
            "token",
            "tree",
            "seat",
            "letter");

    @SuppressWarnings("NullAway.Init")
    private static TestRouter router;

    @BeforeAll
    static void start() throws Exception {
        router = SharedDatabase.empty().router();
        router.execute(SCHEMA);
        for (String table : TABLES) {
            router.execute("CALL omnisql.shard_table('" + table + "', 'key', together_with => 'item')");
        }
    }

    /** The groups may still be rolling back the previous test. */
    private static Connection connect() throws SQLException {
        return router.connect(Map.of("options", "-c lock_timeout=2min"));
    }

    private static void assertOutcome(String script, String outcome) throws SQLException {
        try (Connection client = connect()) {
            Outcomes.check(client, script, outcome);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            BEGIN; ALTER TABLE ONLY item ADD UNIQUE (key, n)                                                           => 0A000
            BEGIN; CREATE UNIQUE INDEX ON ONLY item (key)                                                              => 0A000
            BEGIN; ALTER TABLE ONLY project DISABLE TRIGGER stamp                                                      => 0A000
            BEGIN; ALTER TABLE ONLY project ALTER twice SET EXPRESSION AS (key)                                        => 0A000
            BEGIN; ALTER TABLE item ADD UNIQUE (key, n); INSERT INTO item VALUES (150, 2)                              => 23505
            BEGIN; ALTER TABLE project DISABLE TRIGGER stamp; INSERT INTO project VALUES (150, 'own') RETURNING origin => own
            BEGIN; ALTER TABLE ONLY item ALTER n SET DEFAULT 7; INSERT INTO item VALUES (150) RETURNING n              => 7
            """)
    void definitionThatMissesTheRangesIsRefused(String script, String outcome) throws SQLException {
        assertOutcome(script, outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            SELECT guarded('SELECT sum(n) FROM item')                                                       => 3
            SET client_min_messages = error; SELECT guarded('SELECT n FROM item WHERE key = 150')           => 2
            SELECT book(2), book(152); SELECT key FROM entry WHERE key IN (2, 152) ORDER BY 1               => 2 152
            BEGIN; SELECT book(3); SELECT book(153); SELECT key FROM entry WHERE key IN (3, 153) ORDER BY 1 => 3 153
            SELECT book(-1)                                                                                 => f
            SELECT guarded('TABLE secret') FROM item                                                        => 0A000
            SET omnisql.shard_key = 150; SELECT guarded('TABLE secret')                                     => 0A000
            SELECT guarded('TRUNCATE item')                                                                 => 0A000
            INSERT INTO note VALUES (4)                                                                     => 0A000
            INSERT INTO late VALUES (5)                                                                     => 0A000
            SELECT run('SELECT bo' || 'ok(156)')                                                            => 40003
            """)
    void handlerCannotHideARefusal(String script, String outcome) throws SQLException {
        assertOutcome(script, outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            SET ROLE visitor; SELECT total_or_zero()  => 0A000
            SET ROLE visitor; SELECT total()          => 0A000
            SET ROLE visitor; SELECT sum(n) FROM item => 42501
            SELECT total_or_zero()                    => 3
            BEGIN; SELECT open_in_tokyo(2, 150)       => 0A000
            BEGIN; SELECT open_as_owner(2, 150)       => 0A000
            BEGIN; SELECT open_as_owner(150, 151)     => done
            BEGIN; SELECT add_as_owner()              => 2
            """)
    void functionKeepsItsRoleAndSettingsOrIsRefused(String script, String outcome) throws SQLException {
        assertOutcome(script, outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            SELECT       => INSERT INTO entry SELECT key FROM item WHERE n < 0     => 42501
            INSERT       => INSERT INTO entry SELECT key FROM item WHERE n < 0     => 0
            INSERT (key) => INSERT INTO entry SELECT key FROM item                 => 2
            INSERT       => SELECT n FROM item WHERE EXISTS (TABLE entry LIMIT 0)  => 42501
            SELECT       => DELETE FROM entry WHERE key IN (SELECT -n FROM item)   => 42501
            """)
    void privilegesCountAlsoWhereNoRowReachesAGroup(String privilege, String statement, String outcome)
            throws SQLException {
        assertOutcome(
                "BEGIN; GRANT SELECT ON item TO visitor; GRANT %s ON entry TO visitor; SET ROLE visitor; %s"
                        .formatted(privilege, statement),
                outcome);
    }

    @Test
    void clientGetsTheNoticesOfAllGroupsOnceAndUpToALimit() throws SQLException {
        assertThat(warningsOf("INSERT INTO reading VALUES (1), (150), (250)"))
                .containsExactlyInAnyOrder("dropped 1", "dropped 150", "dropped 250");
        assertThat(warningsOf("INSERT INTO reading SELECT generate_series(100, 3000)"))
                .hasSizeBetween(1000, 2900)
                .last()
                .asString()
                .contains("omitted");
    }

    private static List<String> warningsOf(String sql) throws SQLException {
        try (Connection client = connect();
                Statement statement = client.createStatement()) {
            statement.execute(sql);
            return Stream.iterate(statement.getWarnings(), Objects::nonNull, SQLWarning::getNextWarning)
                    .map(SQLWarning::getMessage)
                    .toList();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            UPDATE project SET key = 250 WHERE key = 1                                                                               => 0A000
            BEGIN; ALTER TABLE project DISABLE TRIGGER USER; ALTER TABLE project ENABLE TRIGGER stamp; UPDATE project SET key = 250 WHERE key = 1 => 0A000
            BEGIN; UPDATE project SET key = 2 WHERE key = 1 RETURNING origin                                                         => old
            BEGIN; UPDATE item SET key = 250 WHERE key = 1                                                                           => 1
            BEGIN; CREATE OR REPLACE TRIGGER stamp BEFORE UPDATE ON project FOR EACH ROW EXECUTE FUNCTION stamp(); UPDATE project SET key = 250 WHERE key = 1 => 1
            """)
    void newKeyThatTriggersWouldTakeForAnInsertIsRefused(String script, String outcome) throws SQLException {
        assertOutcome(script, outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            BEGIN; SELECT try_post()      => 0A000
            BEGIN; SELECT check_post()    => 0A000
            BEGIN; SELECT post_once(NULL) => 0A000
            BEGIN; SELECT post_once(150)  => t
            BEGIN; SELECT try_project()   => t
            """)
    void handlerCannotLoseARowWhoseKeyATriggerWouldSet(String script, String outcome) throws SQLException {
        assertOutcome(script, outcome);
    }

    /** An outcome of 0 says that the block has run. */
    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            INSERT INTO token VALUES (150)                                                 => OTHERS                => 0
            INSERT INTO post VALUES (150)                                                  => feature_not_supported => 0A000
            INSERT INTO item VALUES (5) RETURNING xmax = 0 INTO found                      => OTHERS                => 0A000
            INSERT INTO shift VALUES (1) ON CONFLICT (key) DO UPDATE SET at = NULL, key = 299 => OTHERS             => 0A000
            INSERT INTO shift VALUES (1) ON CONFLICT (key) DO UPDATE SET key = excluded.key => OTHERS               => 0
            INSERT INTO shift VALUES (1), (150) ON CONFLICT (key) DO NOTHING               => invalid_column_reference => 0A000
            INSERT INTO tree VALUES (1, 2, 1), (150, 2, 1), (1, 1, NULL), (150, 1, NULL)   => foreign_key_violation => 0A000
            INSERT INTO tree VALUES (1, 1, NULL), (150, 1, NULL)                           => unique_violation      => 0
            INSERT INTO tree VALUES (150, 2, 1)                                            => foreign_key_violation => 0
            UPDATE seat SET place = 3 - place WHERE random() >= 0                          => unique_violation      => 0A000
            OPEN items;FETCH LAST FROM items INTO n;FETCH PRIOR FROM items INTO n          => OTHERS                => 0A000
            """)
    void handlerHidesNoErrorThatOnlyRangesCause(String code, String condition, String outcome) throws SQLException {
        String cursor = code.startsWith("OPEN") ? "DECLARE n int;items CURSOR FOR SELECT key FROM item;" : "";
        assertOutcome(
                "BEGIN; DO $$%sBEGIN %s;EXCEPTION WHEN %s THEN END$$".formatted(cursor, code, condition), outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            ALTER TABLE token ALTER key DROP NOT NULL                                                        => 0A000
            INSERT INTO tree VALUES (1, 2, 1), (150, 2, 1), (1, 1, NULL), (150, 1, NULL) RETURNING id        => 0A000
            SET CONSTRAINTS ALL DEFERRED; INSERT INTO tree VALUES (1, 2, 1), (150, 2, 1), (1, 1, NULL), (150, 1, NULL) RETURNING id => 2 2 1 1
            UPDATE seat SET place = 3 - place WHERE random() >= 0                                            => 0A000
            DO 'BEGIN SET CONSTRAINTS ALL DEFERRED;END'; INSERT INTO tree VALUES (150, 2, 1)                 => 0A000
            DO 'BEGIN SET CONSTRAINTS ALL DEFERRED;END'; INSERT INTO tree VALUES (1, 2, 1)                   => 1
            DO 'BEGIN SET TRANSACTION READ ONLY;END'; INSERT INTO item VALUES (151)                          => 25006
            UPDATE pg_settings SET setting = 'Asia/Tokyo' WHERE name = 'TimeZone'                            => 0A000
            SELECT open_item(150, 'a'); SELECT open_item(1, 'b'); FETCH ALL a                                => 2
            SELECT open_item(150, 'a'); SELECT open_item(1, 'a'); FETCH ALL a                                => 0A000
            PREPARE p AS UPDATE item SET n = 1 WHERE key = 150; EXPLAIN EXECUTE p                            => 0A000
            """)
    void stateOfOneServerIsNotTakenForThatOfAll(String script, String outcome) throws SQLException {
        assertOutcome("BEGIN; " + script, outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", textBlock = """
            BEGIN; DISCARD TEMP; ROLLBACK                               => 7
            BEGIN; SAVEPOINT s; DISCARD TEMP; ROLLBACK TO s; COMMIT     => 7
            BEGIN ISOLATION LEVEL REPEATABLE READ; DISCARD TEMP; COMMIT => 42P01
            """)
    void discardOfTemporaryObjectsIsPartOfItsTransaction(String block, String outcome) throws SQLException {
        assertOutcome(
                "DO 'BEGIN CREATE TEMP TABLE scrap (n int);INSERT INTO scrap VALUES (7);END'; " + block
                        + "; SELECT n FROM scrap",
                outcome);
    }

    @Test
    void relationThatAClientRegistersItselfBlocksNoDefinition() throws SQLException {
        assertOutcome(
                "BEGIN; CREATE TRIGGER warn INSTEAD OF INSERT ON masked FOR EACH ROW EXECUTE FUNCTION warn();"
                        + " SELECT omnisql.register('masked', 'key', -1, -1); CREATE TABLE draft ()",
                "0");
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            BEGIN; GRANT SELECT ON item TO visitor; SET ROLE visitor; SELECT n FROM masked WHERE key = 150               => 0
            BEGIN; GRANT SELECT ON item TO visitor; SET ROLE visitor; SELECT sum(n) FROM masked                          => 0A000
            SELECT pg_snapshot_xmin(pg_current_snapshot()) FROM item                                                     => 0A000
            SELECT obj_description('item'::regclass) FROM item                                                           => 0A000
            SELECT pg_logical_emit_message(false, 'sum', sum(n)::text) FROM item                                         => 0A000
            SELECT pg_current_xact_id_if_assigned() FROM item                                                            => 0A000
            SELECT pg_relation_size('item') FROM item                                                                    => 0A000
            SELECT current_catalog FROM item                                                                             => 0A000
            SELECT place() FROM item                                                                                     => 0A000
            SELECT shout(n) FROM item ORDER BY key                                                                       => ? 1!
            SELECT json_agg(format('%s', n) ORDER BY key) FROM item WHERE random() < 2 AND gen_random_uuid() IS NOT NULL => ["1", "2"]
            SELECT DISTINCT concat(current_user, pg_typeof(n), to_char(age(now(), now()), 'DD')) FROM (TABLE item) AS i  => appinteger00
            """)
    void onlyFunctionsThatAreTheSameOnEveryServerRunAcrossGroups(String script, String outcome) throws SQLException {
        assertOutcome(script, outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            BEGIN; INSERT INTO item SELECT k, next_number(k) FROM unnest('{1,150,150}'::int[]) AS k           => 0A000
            BEGIN; INSERT INTO item VALUES (1, next_number(1)), (150, next_number(150)) RETURNING n           => 2 3
            BEGIN; INSERT INTO item VALUES (1, next_number(150))                                              => 1
            BEGIN; INSERT INTO item SELECT k, last_number() FROM unnest('{1,150,150}'::int[]) AS k            => 3
            BEGIN; INSERT INTO entry SELECT 149 * next_number(k) - 297 FROM unnest('{1,150,150}'::int[]) AS k => 3
            """)
    void functionSeesTheRowsThatItsStatementHasInsertedOrIsRefused(String script, String outcome) throws SQLException {
        assertOutcome(script, outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            BEGIN; UPDATE visit SET at = now() WHERE key = 1; DELETE FROM visit WHERE at < now()                                     => 2
            BEGIN; INSERT INTO visit VALUES (151); SELECT count(*) FROM visit WHERE at = current_timestamp                           => 1
            BEGIN; INSERT INTO visit VALUES (3), (151); SELECT key FROM visit WHERE key = 151 AND at <= now()                        => 151
            BEGIN; UPDATE visit SET at = now() WHERE key IN (1, 150); DELETE FROM visit WHERE at < now()                             => 1
            BEGIN; UPDATE visit SET at = now() WHERE key IN (1, 150); CLOSE ALL; DELETE FROM visit WHERE at < now()                  => 1
            BEGIN; UPDATE visit SET at = now() WHERE key IN (1, 150); CREATE TABLE draft (); DELETE FROM visit WHERE at < now()      => 1
            BEGIN; INSERT INTO visit VALUES (3); INSERT INTO visit VALUES (151); SELECT key FROM visit WHERE key = 151 AND at = now() => 151
            BEGIN; UPDATE visit SET at = now() WHERE key = 1; UPDATE visit SET at = now() WHERE key IN (2, 150)                      => 2
            BEGIN; DELETE FROM visit WHERE key = 1 AND at < now(); DELETE FROM visit WHERE at < now()                                => 2
            BEGIN; INSERT INTO visit VALUES (151); SELECT count(*) FROM visit WHERE at > now() - interval '1 hour'                   => 1
            BEGIN; INSERT INTO visit VALUES (151, now() - interval '1 day'); DELETE FROM visit WHERE at < now() - interval '1 day'   => 3
            """)
    void transactionDoesNotCompareTheTimesOfTwoServers(String script, String outcome) throws SQLException {
        assertOutcome(script, outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            BEGIN; SELECT set_config('Claim.' || 'user', 'ann', true); SELECT current_setting('claim.user', true) FROM item WHERE key = 150 => ann
            SELECT pg_catalog.set_config(concat('claim', '.', 'user'), 'ann', false); SELECT current_setting('claim.user', true) FROM item => ann ann
            BEGIN; SELECT set_config('claim.' || 'user', 'ann', true); COMMIT; SELECT current_setting('claim.user') = '' FROM item WHERE key = 150 => t
            """)
    void settingWithAComputedNameReachesAllGroups(String script, String outcome) throws SQLException {
        assertOutcome(script, outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            SELECT set_limit(0.05); SELECT 'Katharina' % 'Catrina' FROM item WHERE key = 150             => t
            SELECT set_limit(0.05); SELECT count(*) FROM item WHERE concat('Katharina', n) % 'Catrina'   => 2
            SELECT setseed(0.5); SELECT round(random() * 1000) FROM item WHERE key = 1                   => 985
            SELECT setseed(0.5); SELECT random() FROM item WHERE key = 150                               => 0A000
            SELECT setseed(0.5); SELECT random() FROM item                                               => 0A000
            SELECT setseed(0.5); SELECT sum(n) FROM item                                                 => 3
            SELECT round(random() * 1000) FROM item, setseed(0.5) WHERE key = 150                        => 985
            SELECT setseed(0.5) FROM item WHERE key = 150; SELECT round(random() * 1000)                 => 985
            SELECT setseed(0.5) FROM item                                                                => 0A000
            SET omnisql.shard_key = 150; SELECT setseed(0.5); SET omnisql.shard_key = 1; SELECT random() => 0A000
            BEGIN; CREATE EXTENSION isn; SELECT isn_weak(true)                                           => 0A000
            SELECT pg_create_logical_replication_slot('changes', 'pgoutput')                             => 0A000
            SET seed = 0.5                                                                               => 0A000
            """)
    void stateThatABuiltInFunctionLeavesAppliesInAllGroupsOrIsRefused(String script, String outcome)
            throws SQLException {
        assertOutcome(script, outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            BEGIN; INSERT INTO line VALUES (1), (150), (150) RETURNING seen                            => 0A000
            BEGIN; INSERT INTO line VALUES (150), (150) RETURNING seen                                 => 2 2
            BEGIN; DROP TRIGGER take ON line; INSERT INTO line VALUES (1), (150), (150) RETURNING seen => 1 2 2
            """)
    void beforeTriggerDoesNotSeeTheAfterTriggerOfAnEarlierRow(String script, String outcome) throws SQLException {
        assertOutcome(script, outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
        INSERT INTO message VALUES (1), (150), (250)                                                         => 1/1 2/2 1/1
        INSERT INTO message SELECT 1 + 149 * (i / 500) FROM generate_series(1, 999) AS i                     => 1/1 2/2
        INSERT INTO message VALUES (150, 7), (1, DEFAULT), (151, DEFAULT) RETURNING id                       => 1/1 1/2 2/2
        INSERT INTO message (key, body) VALUES (1, 'a'), (150, 'b') ON CONFLICT (key, body) DO UPDATE SET body = 'c' => 1/1 2/2
        INSERT INTO positive VALUES (1), (150)                                                               => 1/1 2/2
        SELECT post(1, 150)                                                                                  => 1/1 2/2
        PREPARE two AS INSERT INTO message VALUES (1), ($1); EXECUTE two(150); EXECUTE two(151)              => 1/1 2/2 2/2
        INSERT INTO message VALUES (1, 7), (150, 7); UPDATE message SET body = 'a', id = DEFAULT             => 1/1 2/2
        INSERT INTO message SELECT k FROM (VALUES (1, 1), (150, 2)) AS v (k, n) ORDER BY n RETURNING id      => 1/1 1/1
        """)
    void rowDrawsItsIdInItsOwnGroup(String script, String groups) throws SQLException {
        assertOutcome("BEGIN; " + script + "; SELECT groups FROM drawn_in GROUP BY key, groups ORDER BY key", groups);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
        BEGIN; INSERT INTO message VALUES (150); INSERT INTO message (key, body) VALUES (1, 'a'), (150, 'b'), (150, 'c'); SELECT body FROM message WHERE key = 150 ORDER BY id DESC LIMIT 2 => c b
        BEGIN; INSERT INTO message VALUES (1), (150) RETURNING id > 0 AND code = 20 * id                                   => t t
        BEGIN; INSERT INTO message VALUES (1, NULL), (150, DEFAULT)                                                        => 23502
        BEGIN; INSERT INTO ticket VALUES (1), (150) RETURNING id > 0 AND small > 0                                         => t t
        INSERT INTO ticket (key, small) SELECT key, 0 FROM item RETURNING id > 0                                           => t t
        """)
    void idsOfOneKeyAscendAndAGroupWithoutValuesGetsThoseOfTheFirst(String script, String outcome) throws SQLException {
        assertOutcome(script, outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
        INSERT INTO serial VALUES (1, -1), (150, DEFAULT), (151, -1073741823) RETURNING least(id, 0)    => -1 0 -1073741823
        INSERT INTO serial VALUES (1, -2147483647), (150, -2147483646) RETURNING id                     => -2147483647 -2147483646
        INSERT INTO serial VALUES (1, -2147483648), (150, DEFAULT) RETURNING least(id, 0)               => -2147483648 0
        INSERT INTO serial VALUES (1, -2147483647), (150, DEFAULT)                                      => 0A000
        INSERT INTO serial VALUES (1, DEFAULT), (150, -1073741824) RETURNING id                         => 0A000
        SELECT post_new(k, 'a', NULL) FROM unnest('{1,150,1,150,151}'::int[]) AS k                       => t t f f t
        SELECT post_new(k, b, i) FROM (VALUES (1, 'a', NULL), (150, '', NULL), (150, 'a', -2147483645)) AS v (k, b, i) => 0A000
        INSERT INTO message (key, body) SELECT k, repeat('b', 100000) FROM generate_series(1, 199) AS k  => 199
        """)
    void clientsOwnIdIsNeverTakenForADefault(String statement, String outcome) throws SQLException {
        assertOutcome("BEGIN; " + statement, outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
        INSERT INTO message VALUES (1), (150)                                          => 150 => t
        INSERT INTO message VALUES (150), (1), (151), (2)                              => 2   => t
        INSERT INTO message VALUES (150), (1); INSERT INTO message VALUES (2), (151)   => 151 => t
        INSERT INTO message VALUES (151); SELECT post(150, 1)                          => 1   => t
        INSERT INTO message VALUES (1); INSERT INTO rate VALUES (1), (2)               => 1   => t
        INSERT INTO message VALUES (150); INSERT INTO rate VALUES (1), (2)             => 150 => t
        INSERT INTO message VALUES (1), (150), (250), (2) RETURNING id                 => 2   => t
        INSERT INTO message VALUES (1), (150), (250), (2)                              => 2   => 0A000
        """)
    void lastValuesAreThoseOfTheLastRow(String script, int key, String outcome) throws SQLException {
        assertOutcome(
                "BEGIN; %s; SELECT (id, \"big Id\") = (currval('message_id_seq'), lastval()) FROM message WHERE key = %d"
                        .formatted(script, key),
                outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
        INSERT INTO draft_order VALUES (1); INSERT INTO draft_order VALUES (150)                                   => 0A000
        INSERT INTO draft_order VALUES (1), (150)                                                                  => 0A000
        INSERT INTO change VALUES (1), (150)                                                                       => 0A000
        SELECT txid_current(); INSERT INTO change VALUES (150)                                                     => 0A000
        INSERT INTO change VALUES (150); INSERT INTO item VALUES (2); INSERT INTO draft_order VALUES (151); SELECT count(DISTINCT transaction) FROM change => 1
        INSERT INTO change VALUES (2); ROLLBACK; BEGIN; INSERT INTO change VALUES (150)                            => 1
        ALTER TABLE item ADD since bigint DEFAULT txid_current()                                                   => 0A000
        """)
    void transactionShowsOnlyOneId(String script, String outcome) throws SQLException {
        assertOutcome("BEGIN; " + script, outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
        SELECT log_in(1); INSERT INTO letter VALUES (2) RETURNING author                           => ann
        SELECT log_in(1); INSERT INTO letter VALUES (150) RETURNING author                         => 0A000
        BEGIN; SELECT log_in(1); INSERT INTO letter VALUES (2), (150)                              => 0A000
        SELECT log_in(1); SET omnisql.shard_key = 150; INSERT INTO letter VALUES (150)             => 0A000
        SELECT log_in(1); SELECT is_logged_in() FROM item WHERE key = 150                          => 0A000
        SELECT log_in(1); SELECT to_regclass('login') FROM item                                    => 0A000
        SELECT log_in(1); SELECT concat(n, 'login') FROM item WHERE key = 150                      => 2login
        SELECT log_in(150); SELECT log_in(150); SELECT concat(author(), is_logged_in())            => annt
        SELECT log_in(1); DISCARD TEMP; INSERT INTO letter VALUES (150) RETURNING author           => system
        SELECT log_in(1); DISCARD ALL; INSERT INTO letter VALUES (150) RETURNING author            => system
        BEGIN; SELECT log_in(1); ROLLBACK; INSERT INTO letter VALUES (150) RETURNING author        => system
        """)
    void codeFindsTheTemporaryTablesOfItsSessionOrIsRefused(String script, String outcome) throws SQLException {
        assertOutcome(script, outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
        key = 150 AND at < '2024-03-02'  => SET TimeZone = 'Asia/Tokyo'                                             => 1
        at < '2024-03-02'                => SET TimeZone = 'Asia/Tokyo'                                             => 2
        at < '2024-03-02'                => BEGIN; SET LOCAL TimeZone = 'Asia/Tokyo'; EXECUTE early; ROLLBACK       => 2
        at < '2024-03-02' AND extract(hour FROM at) = 5 => SET TimeZone = 'Asia/Tokyo'                              => 2
        at < '04/01/2024'                => SET DateStyle = 'ISO, DMY'                                              => 2
        key = 1 AND at < '2024-03-02'    => SET TimeZone = 'Asia/Tokyo'; BEGIN; CREATE TABLE draft ()               => 1
        key = 150 AND at < '2024-03-02'  => SET TimeZone = 'Asia/Tokyo'; EXECUTE early; BEGIN; ALTER TABLE shift ADD n int => 0
        at < '2024-03-02'                => EXECUTE early; SET TimeZone = 'Asia/Tokyo'; DISCARD PLANS               => 0
        at < '2024-03-02'                => SET TimeZone = 'Asia/Tokyo'; SET search_path = pg_catalog, public       => 0
        """)
    void preparedConstantKeepsItsMeaningUntilPostgresqlWouldReadItAgain(String condition, String change, String count)
            throws SQLException {
        assertOutcome(
                "SET TimeZone = 'UTC'; SET DateStyle = 'ISO, MDY'; PREPARE early AS SELECT count(*) FROM shift WHERE %s; %s; EXECUTE early"
                        .formatted(condition, change),
                count);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
        SELECT count(*) FROM shift WHERE key = ? AND at < '2024-03-02'                                                   => 1
        SELECT count(*) FROM shift WHERE key <= ? AND at < '2024-03-02'                                                  => 2
        SELECT count(*) FROM shift WHERE key <= ? AND at < '2024-03-02' AND at < now() - interval '1 day'                => 2
        INSERT INTO shift VALUES (?, NULL), (250, NULL) ON CONFLICT (key) DO UPDATE SET at = shift.at RETURNING (at < '2024-03-02')::int => 1
        INSERT INTO shift VALUES (?, NULL), (250, NULL) ON CONFLICT (key) DO UPDATE SET at = shift.at WHERE shift.at < '2024-03-02' RETURNING 1 => 0A000
        """)
    void constantOfAParseMessageKeepsItsMeaningOrIsRefused(String sql, String outcome) throws SQLException {
        try (Connection client = router.connect(Map.of("prepareThreshold", "1", "options", "-c lock_timeout=2min"));
                PreparedStatement early = client.prepareStatement(sql)) {
            TestCluster.execute(client, "SET TimeZone = 'UTC'");
            assertThat(outcomeOf(early, 1)).isEqualTo("1");
            TestCluster.execute(client, "SET TimeZone = 'Asia/Tokyo'");
            for (int run = 0; run < 8; run++) { // Beyond the first run with a kept plan.
                assertThat(outcomeOf(early, 150)).isEqualTo(outcome);
            }
        } finally {
            assertOutcome("DELETE FROM shift WHERE key = 250; SELECT count(*) FROM shift", "2");
        }
    }

    private static String outcomeOf(PreparedStatement statement, int key) throws SQLException {
        statement.setInt(1, key);
        try (ResultSet rows = statement.executeQuery()) {
            return rows.next() ? rows.getString(1) : "";
        } catch (SQLException e) {
            return e.getSQLState();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
        member VALUES (150, 'a@')           => unique_violation => GET STACKED DIAGNOSTICS name = CONSTRAINT_NAME;RETURN name    => 0A000
        guest VALUES (150, 'a@')            => unique_violation => GET STACKED DIAGNOSTICS name = CONSTRAINT_NAME;RETURN name    => guest_key_email_key
        member VALUES (150, 'a')            => check_violation  => GET STACKED DIAGNOSTICS name = CONSTRAINT_NAME;RETURN name    => has_at
        member VALUES (1, 'a@'), (150, 'a') => check_violation  => GET STACKED DIAGNOSTICS name = CONSTRAINT_NAME;RETURN name    => 0A000
        member VALUES (150, 'a')            => SQLSTATE '23514' => GET STACKED DIAGNOSTICS name := TABLE_NAME;RETURN name        => 0A000
        member VALUES (150, 'a@')           => OTHERS           => GET STACKED DIAGNOSTICS name = SCHEMA_NAME;RETURN name        => 0A000
        member VALUES (150, 'a@')           => OTHERS           => GET STACKED DIAGNOSTICS name = TABLE_NAME;RAISE NOTICE '%', name;RETURN 'no' => no
        member VALUES (150, 'a@')           => OTHERS           => RETURN SQLERRM LIKE '%one_email%'                              => 0A000
        member VALUES (150, 'a@')           => OTHERS           => RETURN SQLERRM LIKE 'duplicate key%'                           => true
        """)
    void handlerGetsTheClientsNamesOrIsRefused(String insert, String condition, String handler, String outcome)
            throws SQLException {
        assertOutcome(
                ("BEGIN; CREATE FUNCTION attempt() RETURNS text LANGUAGE plpgsql AS $$DECLARE name text;"
                                + "BEGIN INSERT INTO %s;RETURN 'yes';EXCEPTION WHEN %s THEN %s;END$$; SELECT attempt()")
                        .formatted(insert, condition, handler),
                outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
        UPDATE message SET "big Id" = DEFAULT                 => 0A000
        UPDATE message SET "big Id" = DEFAULT WHERE key = 150 => 1
        UPDATE message SET "big Id" = 7                       => 428C9
        """)
    void errorInAStatementOfTheRouterIsARefusal(String statement, String outcome) throws SQLException {
        assertOutcome("BEGIN; INSERT INTO message VALUES (1), (150); " + statement, outcome);
    }

    @ParameterizedTest
    @ValueSource(strings = {"undefined_object", "SQLSTATE '42704'", "no_data_found OR undefined_object"})
    void handlerHidesNoErrorOfTheRoutersOwnServer(String condition) throws SQLException {
        String upsert = "INSERT INTO shift VALUES (2), (151) ON CONFLICT ON CONSTRAINT shift_pkey DO NOTHING";
        assertOutcome("BEGIN; DO $$BEGIN %s;EXCEPTION WHEN %s THEN END$$".formatted(upsert, condition), "0A000");
    }

    @Test
    void repeatedQuerySkipsARefusalUntilItsViewChanges() throws IOException, SQLException {
        router.execute("CREATE VIEW worked AS SELECT key FROM shift");
        try (Connection client = connect()) {
            assertThat(refusalsOf(client, "TABLE worked")).isEqualTo(2);
            assertThat(refusalsOf(client, "TABLE worked")).isEqualTo(1);

            router.execute("CREATE OR REPLACE VIEW worked AS SELECT key FROM shift WHERE key = 150");
            long across = router.metric("omnisql_router_statements_total{route=\"across\"");
            assertThat(TestCluster.query(client, "TABLE worked")).containsExactly("150");
            assertThat(router.metric("omnisql_router_statements_total{route=\"across\""))
                    .isEqualTo(across);
        }
    }

    private static long refusalsOf(Connection client, String query) throws IOException, SQLException {
        long before = router.metric("omnisql_router_refusals_total");
        TestCluster.execute(client, query);
        return router.metric("omnisql_router_refusals_total") - before;
    }

    @Test
    void viewMayLockOrWriteRows() throws SQLException {
        router.execute("""
                CREATE VIEW locked AS SELECT key FROM shift FOR UPDATE; CREATE TABLE view_log (key int);
                CREATE FUNCTION log_view(int) RETURNS int LANGUAGE sql AS 'INSERT INTO view_log VALUES ($1) RETURNING key';
                CREATE VIEW logged AS SELECT log_view(key) AS key FROM shift""");

        assertOutcome("SELECT key FROM locked ORDER BY 1", "1 150");
        assertOutcome("SELECT key FROM logged; SELECT key FROM view_log ORDER BY 1", "1 150");
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
        INSERT INTO shift VALUES (2), (151) ON CONFLICT (key) DO NOTHING => 0A000
        INSERT INTO member VALUES (1, 'a')                               => 23514
        RAISE                                                            => 23505
        RAISE duplicate_object                                           => 42710
        """)
    void caughtErrorOfAGroupSaysNothingAboutTheNextError(String handler, String outcome) throws SQLException {
        assertOutcome(
                "BEGIN; DO $$BEGIN INSERT INTO shift VALUES (150), (1);EXCEPTION WHEN unique_violation THEN %s;END$$"
                        .formatted(handler),
                outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
        SELECT count(*) FROM trail WHERE key = 150 AND relid = 'bill'::regclass => 1
        SELECT count(*) FROM trail WHERE relid = 'bill'::regclass               => 0A000
        SELECT count(DISTINCT relid) FROM trail                                 => 0A000
        SELECT relation FROM trail                                              => bill bill
        INSERT INTO photo SELECT key, to_regclass('bill') FROM item             => 0A000
        SELECT 'bill'::regclass::oid FROM item                                  => 0A000
        SELECT 'bill'::regclass FROM item                                       => bill bill
        INSERT INTO photo VALUES (1, 7), (150, 7); SELECT image FROM photo      => 7 7
        """)
    void objectIdsOfTwoServersDoNotMeet(String script, String outcome) throws SQLException {
        assertOutcome("BEGIN; INSERT INTO bill VALUES (1), (150); " + script, outcome);
    }

    @Test
    void rangeWithObjectIdsMovesOnlyOnceTheyAreNames() throws SQLException {
        router.execute(
                """
                CREATE TABLE parcel (key int); CREATE TABLE journey (key int, relid oid);
                CREATE FUNCTION track() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO journey VALUES (NEW.key, TG_RELID); RETURN NULL; END';
                CREATE TRIGGER track AFTER INSERT ON parcel FOR EACH ROW EXECUTE FUNCTION track()""",
                "CALL omnisql.shard_table('parcel', 'key', '{100}')",
                "CALL omnisql.shard_table('journey', 'key', together_with => 'parcel')",
                "INSERT INTO parcel VALUES (150)");
        String move =
                "CALL omnisql.move_range('parcel', 150, 1); SELECT key FROM journey WHERE key = 150 AND relid = 'parcel'::regclass";

        try {
            assertOutcome("CALL omnisql.move_range('parcel', 150, 1)", "0A000");
            assertOutcome("ALTER TABLE journey ALTER relid TYPE regclass; " + move, "150");
        } finally {
            // Other tests set omnisql.shard_key without a table, so all tables must have the same ranges.
            assertOutcome("DROP TABLE parcel, journey", "0");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
        DO $$BEGIN EXECUTE (SELECT format('ALTER TABLE %I ADD gone date', min(relname)) FROM pg_class WHERE relname = 'item' AND relkind = 'r');END$$ => 0A000
        DO $$BEGIN IF EXISTS (SELECT FROM pg_class WHERE relname = 'item' AND relkind = 'r') THEN ALTER TABLE item ADD gone date;END IF;END$$ => 0A000
        DO $$BEGIN IF EXISTS (SELECT FROM pg_class WHERE relname = 'guest' AND relkind = 'r') THEN ALTER TABLE guest ADD gone date;END IF;END$$; SELECT count(gone) FROM guest => 0
        DO $$BEGIN EXECUTE (SELECT format('ALTER TABLE %I ADD gone date', relname) FROM pg_class WHERE relname = 'item' AND relkind IN ('r', 'p'));END$$; SELECT count(gone) FROM item => 0
        SELECT run('TABLE ' || relname) FROM pg_class WHERE relname = 'item' AND relkind = 'r' => 0A000
        SELECT relname FROM pg_class WHERE relname = 'guest' AND relkind = 'r'                 => guest
        """)
    void codeThatWouldSkipPartitionedTablesIsRefused(String script, String outcome) throws SQLException {
        assertOutcome("BEGIN; " + script, outcome);
    }
}
