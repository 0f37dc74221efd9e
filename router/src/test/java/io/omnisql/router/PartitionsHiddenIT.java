package io.omnisql.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.testkit.TestCluster;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Partitions, foreign tables and the router's own blocks change no answer: a statement gives that of one PostgreSQL, or 0A000. Keys from 100 on
 * are in group 2.
 */
@Tag("long")
class PartitionsHiddenIT {
    private static final String SCHEMA = """
            CREATE TABLE crate (key int PRIMARY KEY, n int); INSERT INTO crate VALUES (1, 1), (150, 2);
            CREATE TABLE shelf (key int, n int) PARTITION BY LIST (n);
            CREATE TABLE loose (key int NOT NULL, n int);
            CREATE TABLE label (key int, n int);
            CREATE FUNCTION derive() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.key := NEW.n; RETURN NEW; END';
            CREATE TRIGGER derive BEFORE INSERT ON label FOR EACH ROW EXECUTE FUNCTION derive();
            CREATE TABLE box (key int PRIMARY KEY, n int); INSERT INTO box VALUES (1, 1), (150, 2);
            CREATE TABLE bolt (key int REFERENCES box ON DELETE CASCADE ON UPDATE CASCADE); INSERT INTO bolt VALUES (1), (150);
            CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE NOTICE ''once''; RETURN NULL; END';
            CREATE TRIGGER tell AFTER DELETE ON bolt EXECUTE FUNCTION tell();
            CREATE VIEW no_crates AS SELECT * FROM crate TABLESAMPLE BERNOULLI (0);
            CREATE FUNCTION surveyed() RETURNS int LANGUAGE plpgsql AS 'BEGIN ANALYZE crate; RETURN 1; END';
            CALL omnisql.shard_table('crate', 'key', '{100}');
            CALL omnisql.shard_table('label', 'key', together_with => 'crate');
            CALL omnisql.shard_table('bolt', 'key', together_with => 'crate');
            CALL omnisql.shard_table('box', 'key', together_with => 'crate')""";

    @SuppressWarnings("NullAway.Init")
    private static TestRouter router;

    @BeforeAll
    static void start() throws Exception {
        router = SharedDatabase.empty().router();
        router.execute(SCHEMA);
    }

    /** A text reaches the router as it is. The groups may still be rolling back the previous test. */
    private static Connection connect() throws SQLException {
        return router.connect(Map.of("preferQueryMode", "simple", "options", "-c lock_timeout=2min"));
    }

    /** The first column of the last result, and otherwise the SQLSTATE of the error, or else ok. */
    private static String outcomeOf(Connection client, String sql) {
        try (Statement statement = client.createStatement()) {
            if (!statement.execute(sql)) {
                return "ok";
            }
            List<String> values = new ArrayList<>();
            for (ResultSet rows = statement.getResultSet(); rows.next(); ) {
                values.add(rows.getString(1));
            }
            return values.isEmpty() ? "none" : String.join(",", values);
        } catch (SQLException e) {
            return e.getSQLState();
        }
    }

    /** Slashes separate the query strings. The outcomes are those of the last ones. */
    private static void assertOutcomes(String script, String outcomes) throws SQLException {
        List<String> expected = new ArrayList<>(List.of(outcomes.split(" ", -1)));
        List<String> seen = new ArrayList<>();
        try (Connection client = connect()) {
            for (String sql : script.split(" / ", -1)) {
                seen.add(outcomeOf(client, sql));
            }
        }
        while (expected.size() < seen.size()) {
            expected.addFirst("ok");
        }
        assertThat(seen).as(script).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            CREATE TABLE heir () INHERITS (crate)                                       => 0A000
            ALTER TABLE crate INHERIT loose                                             => 0A000
            ALTER TABLE crate SET (fillfactor = 50)                                     => 0A000
            ALTER TABLE crate ADD CHECK (n > 0) NO INHERIT                              => 0A000
            ALTER TABLE crate ALTER key TYPE bigint                                     => 0A000
            TRUNCATE ONLY crate                                                         => 0A000
            DO 'BEGIN ALTER TABLE crate SET (fillfactor = 50); END'                     => 0A000
            BEGIN / ALTER TABLE crate RENAME TO chest / ALTER TABLE chest DROP key      => 0A000
            ALTER TABLE shelf ATTACH PARTITION crate DEFAULT                            => 0A000
            ALTER TABLE crate ADD CHECK (tableoid::regclass::text <> 'x')               => 0A000
            ALTER TABLE crate ADD origin oid GENERATED ALWAYS AS (tableoid) STORED      => 0A000
            BEGIN / ALTER TABLE loose ADD CHECK (tableoid > 0) / CALL omnisql.shard_table('loose', 'key', '{9}') => 0A000
            CREATE TABLE heir () INHERITS (shelf)                                       => 42809
            ALTER TABLE shelf DROP n                                                    => 42P16
            BEGIN / ALTER TABLE shelf ATTACH PARTITION loose DEFAULT                    => ok
            """)
    void definitionThatNeedsAnUnpartitionedTableIsRefused(String script, String outcomes) throws SQLException {
        assertOutcomes(script, outcomes);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            INSERT INTO crate (n) VALUES (1)                                            => 23502
            INSERT INTO crate VALUES (2, 1), (151, 1), (NULL, 1)                        => 23502
            UPDATE crate SET key = NULL WHERE key = 150                                 => 23502
            INSERT INTO label (n) VALUES (1)                                            => 0A000
            INSERT INTO shelf VALUES (1, 1)                                             => 23514
            """)
    void rowWithoutAKeyViolatesNotNull(String script, String outcomes) throws SQLException {
        assertOutcomes(script, outcomes);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            SELECT count(*) FROM crate TABLESAMPLE SYSTEM (0)                           => 0A000
            BEGIN / DELETE FROM crate WHERE key IN (SELECT key FROM no_crates)          => 0A000
            SELECT count(*) FROM crate TABLESAMPLE SYSTEM (0) WHERE key = 150           => 0
            BEGIN / DELETE FROM box                                                     => 0A000
            BEGIN / DELETE FROM box WHERE key = 150 / SELECT key FROM bolt              => 1
            BEGIN / UPDATE box SET n = 0 / INSERT INTO box VALUES (2), (151)            => ok
            BEGIN / SELECT surveyed() FROM crate                                        => 0A000
            """)
    void whatForeignTablesWouldDoDifferentlyIsRefused(String script, String outcomes) throws SQLException {
        assertOutcomes(script, outcomes);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            BEGIN / DECLARE c CURSOR FOR TABLE crate / FETCH 2 c / FETCH PRIOR c                          => 1,150 0A000
            BEGIN / DECLARE c SCROLL CURSOR FOR TABLE crate / FETCH 2 c / FETCH PRIOR c                   => 1,150 1
            BEGIN / DECLARE c NO SCROLL CURSOR FOR TABLE loose / FETCH PRIOR c                            => 55000
            BEGIN / SAVEPOINT a / DECLARE c CURSOR FOR TABLE crate / RELEASE a / SAVEPOINT b \
                  / SELECT 1/(n-n) FROM crate / ROLLBACK TO b / FETCH 2 c                                 => 22012 ok 1,150
            """)
    void cursorAcrossGroupsGivesItsRowsOrARefusal(String script, String outcomes) throws SQLException {
        assertOutcomes(script.replaceAll(" +", " "), outcomes);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            INSERT INTO crate VALUES (7); COMMIT AND CHAIN / SELECT n FROM crate WHERE key = 7            => 25P01 none
            INSERT INTO crate VALUES (7); SAVEPOINT a / SELECT n FROM crate WHERE key = 7                 => 25P01 none
            SET TRANSACTION READ ONLY; ROLLBACK AND CHAIN / SHOW transaction_read_only                    => 25P01 off
            RELEASE a; SELECT 1                                                                           => 25P01
            INSERT INTO crate VALUES (7); ROLLBACK / SELECT n FROM crate WHERE key = 7                    => none
            INSERT INTO loose VALUES (7); COMMIT AND NO CHAIN; VACUUM loose / DELETE FROM loose RETURNING key => 25001 7
            INSERT INTO crate VALUES (7); BEGIN; SAVEPOINT a; ROLLBACK AND CHAIN / SAVEPOINT b            => ok
            """)
    void queryStringOfSeveralStatementsIsNoExplicitBlock(String script, String outcomes) throws SQLException {
        assertOutcomes(script, outcomes);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            BEGIN READ WRITE / INSERT INTO crate VALUES (151)                           => ok
            BEGIN READ WRITE / INSERT INTO crate VALUES (2), (151)                      => ok
            BEGIN READ WRITE / CREATE TABLE made () / DROP TABLE made / COMMIT          => ok
            BEGIN / INSERT INTO crate VALUES (2), (151)                                 => 25006
            UPDATE crate SET n = 0                                                      => 25006
            """)
    void blockCanWriteAlthoughTheDefaultIsReadOnly(String script, String outcomes) throws SQLException {
        assertOutcomes("SET default_transaction_read_only = on / " + script, outcomes);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            BEGIN / UPDATE crate SET n = 1 / ALTER TABLE crate ADD FOREIGN KEY (n) REFERENCES box         => 0A000
            BEGIN / INSERT INTO loose VALUES (150) / ALTER TABLE loose ADD FOREIGN KEY (key) REFERENCES box => 0A000
            BEGIN / INSERT INTO crate VALUES (151) / ALTER TABLE crate ADD FOREIGN KEY (key) REFERENCES box => 23503
            """)
    void foreignKeyIsNotViolatedByRowsOfAnotherGroup(String script, String outcomes) throws SQLException {
        assertOutcomes(script, outcomes);
    }

    @Test
    void newSequenceHasNoCurrentValueInAnotherGroup() throws SQLException {
        assertOutcomes(
                "CREATE SEQUENCE serial_number / SELECT nextval('serial_number') FROM crate / SELECT currval('serial_number')",
                "0A000 0A000");
    }

    @Test
    void denialNamesTheTableAndNotItsRange() throws SQLException {
        router.execute("CREATE ROLE passer_by", "GRANT passer_by TO CURRENT_USER");
        try (Connection client = connect()) {
            assertThatThrownBy(() -> TestCluster.execute(client, "SET ROLE passer_by", "TABLE crate"))
                    .hasMessageContaining("permission denied for table crate");
        }
    }

    @Test
    void deniedSettingOfAModuleDoesNotReachTheGroups() throws SQLException {
        try (Connection client = connect()) {
            // Both calls load PL/pgSQL: one in the router's PostgreSQL, and one in group 1.
            TestCluster.execute(client, "SELECT set_config('app.' || 'a', 'b', false)", "DO 'BEGIN END'");

            assertThat(outcomeOf(client, "SET plpgsql.variable_conflict = use_column"))
                    .isEqualTo("42501");
            assertThat(outcomeOf(client, "SET plpgsql.check_asserts = off")).isEqualTo("ok");
            assertThat(outcomeOf(client, "DO 'BEGIN ASSERT false; END'")).isEqualTo("ok");
        }
    }
}
