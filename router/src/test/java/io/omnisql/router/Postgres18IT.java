package io.omnisql.router;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.Program;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.PGConnection;

/** What PostgreSQL 18 adds gives the answer of a plain server, or 0A000. The keys from 100 on are in group 2. */
@Tag("long")
@EnabledIfEnvironmentVariable(
        named = "OMNISQL_TEST_POSTGRES_VERSION",
        matches = "18",
        disabledReason = "SKIPPED: this test needs OMNISQL_TEST_POSTGRES_VERSION=18")
class Postgres18IT {
    private static final String SCHEMA = """
            CREATE EXTENSION btree_gist;
            CREATE TABLE item (key int PRIMARY KEY, n int CONSTRAINT has_n NOT NULL, twice int GENERATED ALWAYS AS (2 * n),
                               thrice int GENERATED ALWAYS AS (3 * n) STORED, CONSTRAINT small CHECK (n < 3) NOT ENFORCED);
            INSERT INTO item VALUES (1, 1), (2, 2), (150, 3), (151, 4);
            CREATE TABLE event (key int, id serial, shown text GENERATED ALWAYS AS ('#' || id::text) NOT NULL, uuid uuid DEFAULT uuidv7());
            CREATE TABLE note (key int, body text); INSERT INTO note VALUES (1, NULL), (150, NULL), (151, 'Straße');
            CREATE TABLE plain (body text); INSERT INTO plain VALUES (NULL); ALTER TABLE plain ADD NOT NULL body NOT VALID;
            CREATE TABLE unit (code text UNIQUE, grams int, kilos numeric GENERATED ALWAYS AS (grams / 1000.0));
            INSERT INTO unit VALUES ('lb', 454), (NULL, 1);
            CREATE TABLE rate (id int, during int4range, cents int, PRIMARY KEY (id, during WITHOUT OVERLAPS));
            INSERT INTO rate VALUES (1, '[0,10)', 5), (1, '[10,20)', 6), (2, '[0,10)', 7);
            CREATE TABLE room (key int, during int4range, price int, CONSTRAINT one_price PRIMARY KEY (key, during WITHOUT OVERLAPS));
            INSERT INTO room VALUES (1, '[0,10)', 1), (150, '[0,10)', 2), (150, '[10,20)', 3);
            CREATE TABLE stay (key int, during int4range, rate int);
            INSERT INTO stay VALUES (1, '[1,2)', 1), (150, '[5,15)', 1);
            CREATE TABLE line (key int, item int); INSERT INTO line VALUES (3, 1), (150, 999)""";
    private static final String CONSTRAINTS = """
            ALTER TABLE note ADD CONSTRAINT has_body NOT NULL body NOT VALID;
            ALTER TABLE unit ADD NOT NULL code NOT VALID;
            ALTER TABLE stay ADD FOREIGN KEY (key, PERIOD during) REFERENCES room, ADD FOREIGN KEY (rate, PERIOD during) REFERENCES rate;
            ALTER TABLE line ADD CONSTRAINT of_item FOREIGN KEY (item) REFERENCES item NOT ENFORCED;
            ALTER TABLE line ADD CONSTRAINT of_key FOREIGN KEY (key) REFERENCES item NOT VALID""";

    @SuppressWarnings("NullAway.Init")
    private static TestRouter router;

    @SuppressWarnings("NullAway.Init")
    private static PlainPostgres plain;

    @BeforeAll
    static void start() throws Exception {
        router = SharedDatabase.empty().router();
        router.execute(
                SCHEMA,
                "CALL omnisql.shard_table('item', 'key', '{100}')",
                "CALL omnisql.share_table('unit')",
                "CALL omnisql.share_table('rate')",
                "CALL omnisql.shard_table('note', 'key', '{100}')",
                "CALL omnisql.shard_table('room', 'key', '{100}')",
                "CALL omnisql.shard_table('stay', 'key', together_with => 'room')",
                "CALL omnisql.shard_table('event', 'key', together_with => 'item')",
                "CALL omnisql.shard_table('line', 'key', together_with => 'item')",
                CONSTRAINTS);
        plain = new PlainPostgres();
        plain.execute(SCHEMA + ";" + CONSTRAINTS);
    }

    @AfterAll
    static void stop() throws IOException {
        plain.close();
    }

    /** The sorted rows of each statement, or the number that it has written, up to the first SQLSTATE. The script is rolled back. */
    private static String outcome(Connection connection, String script) throws SQLException, IOException {
        var outcome = new StringBuilder();
        try (connection) {
            TestCluster.execute(connection, "SET lock_timeout = '2min'", "BEGIN");
            for (String sql : script.split("; ", -1)) {
                outcome.append(run(connection, sql)).append(' ');
            }
        } catch (SQLException e) {
            outcome.append(e.getSQLState());
        }
        return outcome.toString();
    }

    /** The data of a COPY follow {@code <<}, with a slash after each row. */
    private static Object run(Connection connection, String sql) throws SQLException, IOException {
        if (sql.matches("SELECT .*|TABLE .*|.* RETURNING .*")) {
            return TestCluster.query(connection, sql).stream().sorted().toList();
        }
        String[] copy = sql.split(" << ", -1);
        if (copy.length == 2) {
            return connection
                    .unwrap(PGConnection.class)
                    .getCopyAPI()
                    .copyIn(copy[0], new StringReader(copy[1].replace('/', '\n')));
        }
        try (Statement statement = connection.createStatement()) {
            return statement.executeUpdate(sql);
        }
    }

    private static void assertSame(String script) throws SQLException, IOException {
        String expected = outcome(plain.connect(), script);
        assertThat(expected).as("the script is valid").doesNotContainPattern("42...$");
        assertThat(outcome(router.connect(), script)).as(script).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            SELECT key, twice, thrice FROM item
            SELECT i FROM item i WHERE twice > 2
            SELECT twice % 4, sum(twice), count(*) FROM item GROUP BY twice % 4 HAVING max(twice) > 0
            SELECT key, twice FROM item GROUP BY key
            SELECT key / 100, n % 2, sum(twice) FROM item GROUP BY ROLLUP (1, 2)
            UPDATE item SET n = twice + 1 RETURNING *; TABLE item
            INSERT INTO item VALUES (5, 5), (155, 6) RETURNING *; TABLE item
            INSERT INTO event VALUES (1), (150) RETURNING shown = '#' || id, id > 0, uuid_extract_version(uuid)
            ALTER TABLE item ADD half int GENERATED ALWAYS AS (n / 2); ALTER TABLE item ALTER twice SET EXPRESSION AS (n + 7); TABLE item
            INSERT INTO unit VALUES ('oz', 28); UPDATE unit SET grams = grams + 1, code = coalesce(code, 'g'); SELECT u.* FROM unit u, item WHERE key = 150
            DELETE FROM unit; SELECT count(*) FROM unit u, item WHERE key = 150

            UPDATE item SET n = n + 10 RETURNING key, old.n, new.n, old.twice, new.twice, old.thrice, new.thrice
            UPDATE item SET n = n + 10 WHERE key IN (1, 150) RETURNING WITH (OLD AS o, NEW AS w) o, w
            UPDATE item i SET n = 9 FROM note WHERE note.key = i.key RETURNING old.n, new.n, body
            DELETE FROM item WHERE key IN (2, 151) RETURNING old.*, new.n, new IS NULL
            INSERT INTO item VALUES (5, 5), (155, 6) RETURNING old.n, new.*
            INSERT INTO item VALUES (1, 5), (155, 6) ON CONFLICT DO NOTHING RETURNING old.n, new.n
            INSERT INTO item VALUES (150, 5) ON CONFLICT (key) DO UPDATE SET n = excluded.n RETURNING old.n, new.n
            INSERT INTO item VALUES (1, 5), (150, 6), (155, 7) ON CONFLICT (key) DO UPDATE SET n = excluded.twice RETURNING new.*
            UPDATE item SET n = 9 WHERE key = (SELECT key FROM item WHERE n > 2 ORDER BY key LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING old.n, new.n
            UPDATE unit SET grams = 500 WHERE code = 'lb' RETURNING old.kilos, new.kilos

            SELECT key FROM note WHERE body IS NULL
            SELECT key, body FROM note WHERE (body IS NOT NULL) = (random() < 2)
            SELECT key FROM item, plain WHERE body IS NULL
            INSERT INTO note VALUES (2, 'a'), (152, NULL)
            ALTER TABLE note VALIDATE CONSTRAINT has_body
            UPDATE note SET body = 'a'; ALTER TABLE note VALIDATE CONSTRAINT has_body; TABLE note
            ALTER TABLE item DROP CONSTRAINT has_n; INSERT INTO item VALUES (5), (155); SELECT key FROM item WHERE n IS NULL
            ALTER TABLE item RENAME CONSTRAINT has_n TO needs_n; INSERT INTO item VALUES (155)
            SELECT key FROM item WHERE n >= 3
            SELECT line.key, n FROM line LEFT JOIN item ON item.key = line.item
            INSERT INTO line VALUES (1, 998), (150, 1); DELETE FROM item WHERE key = 2; TABLE line
            INSERT INTO line VALUES (1, 1), (160, 1)
            ALTER TABLE line VALIDATE CONSTRAINT of_key

            INSERT INTO room VALUES (2, '[0,5)'), (150, '[5,6)')
            INSERT INTO room VALUES (2, '[0,5)'), (150, '[5,6)') ON CONFLICT DO NOTHING; TABLE room
            SELECT key, during, price FROM room GROUP BY key, during
            INSERT INTO stay VALUES (1, '[0,10)', 1), (150, '[0,20)', 1); TABLE stay
            INSERT INTO stay VALUES (1, '[0,10)', 1), (150, '[0,20)', 2)
            DELETE FROM room WHERE price > 2 OR key < 0
            UPDATE rate SET cents = cents + 1; SELECT key, cents FROM stay JOIN rate ON id = rate WHERE key = 150

            SELECT casefold(body COLLATE pg_unicode_fast), crc32(body::bytea), array_sort(ARRAY[key, 5]), array_reverse(ARRAY[key, 5]) FROM note
            SELECT uuid_extract_version(uuidv7()), uuid_extract_version(uuidv4()), uuid_extract_version(uuidv7('1 hour')) FROM item
            SELECT min(ROW(n, key)), max(int4send(key)), max(gamma(n)) FROM item
            COPY item (key, n) FROM STDIN (FORMAT csv, ON_ERROR ignore, REJECT_LIMIT 2, LOG_VERBOSITY silent) << 5,a/6,6/155,b/156,7/; TABLE item
            COPY item (key, n) FROM STDIN (FORMAT csv, ON_ERROR ignore, REJECT_LIMIT 1) << 5,a/6,6/155,b/156,7/
            COPY item (key, n) FROM STDIN (FORMAT csv, ON_ERROR ignore, REJECT_LIMIT 1) WHERE n > 0 << 5,a/6,6/156,7/; TABLE item
            """)
    void givesTheAnswerOfOneServer(String script) throws SQLException, IOException {
        assertSame(script);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            INSERT INTO item VALUES (1, 5), (150, 6) ON CONFLICT (key) DO UPDATE SET n = excluded.n RETURNING old.n
            INSERT INTO item VALUES (1, 5), (150, 6) ON CONFLICT (key) DO UPDATE SET n = excluded.n RETURNING key, ("old" IS NULL)
            INSERT INTO item VALUES (1, 5), (150, 6) ON CONFLICT (key) DO UPDATE SET n = excluded.n RETURNING WITH (OLD AS o) o.n
            INSERT INTO room VALUES (2, '[0,5)'), (150, '[5,6)') ON CONFLICT ON CONSTRAINT one_price DO NOTHING
            ALTER TABLE line ALTER CONSTRAINT of_item ENFORCED
            ALTER TABLE ONLY item ALTER n DROP NOT NULL
            ALTER TABLE ONLY item DROP CONSTRAINT has_n
            ALTER TABLE item ADD CONSTRAINT positive CHECK (n > 0); ALTER TABLE ONLY item DROP CONSTRAINT positive
            UPDATE item SET n = 5 WHERE key = 150 RETURNING old.tableoid::regclass
            SELECT pg_get_acl('pg_class'::regclass, 'item'::regclass, 0) FROM item
            SELECT (pg_get_sequence_data('event_id_seq')).last_value FROM item
            SELECT has_largeobject_privilege(1, 'SELECT') FROM item
            SELECT pg_clear_relation_stats('public', 'item') FROM item
            SELECT count(*) FROM item, pg_stat_get_backend_io(1)
            DELETE FROM rate WHERE id = 1 AND during = '[10,20)'
            """)
    void isRefused(String script) throws SQLException, IOException {
        assertThat(outcome(plain.connect(), script)).doesNotEndWith("0A000");
        assertThat(outcome(router.connect(), script)).as(script).endsWith("0A000");
    }

    @Test
    void rangesMoveWithTheirColumnsAndConstraints() throws SQLException, IOException {
        for (int group : List.of(1, 2)) {
            router.execute(
                    "CALL omnisql.move_range('item', 150, " + group + ")",
                    "CALL omnisql.move_range('room', 150, " + group + ")");

            assertSame("TABLE item; TABLE line; TABLE stay; INSERT INTO item VALUES (155)");
            assertSame("INSERT INTO line VALUES (150, 998); INSERT INTO line VALUES (160, 1)");
            assertSame("TABLE room; INSERT INTO room VALUES (150, '[5,6)')");
            assertSame("INSERT INTO stay VALUES (150, '[0,30)')");
        }
    }

    @Test
    void rowsThatViolateANotValidConstraintStayInTheirGroup() throws SQLException, IOException {
        try (Connection owner = router.connect()) {
            assertThat(TestDatabase.stateOf(owner, "CALL omnisql.move_range('note', 150, 1)"))
                    .isEqualTo("23502");
        }
        assertSame("TABLE note");
    }

    @Test
    void dumpHasTheValuesOfSequencesAndNoStatistics(@TempDir Path folder) throws SQLException {
        router.execute(
                "CREATE SEQUENCE \"Un'used\" START 7; CREATE SEQUENCE drawn",
                "SELECT setval('drawn', 41)",
                "CREATE TABLE ticket (key int, id serial); CALL omnisql.shard_table('ticket', 'key', '{100}')",
                "INSERT INTO ticket VALUES (150)");

        assertThat(dump(folder, "--no-statistics").output())
                .contains(
                        "setval('public.\"Un''used\"', 7, false)",
                        "setval('public.drawn', 41, true)",
                        "setval('public.ticket_id_seq', "
                                + router.query("SELECT id FROM ticket").getFirst() + ", true)",
                        "ADD CONSTRAINT has_body NOT NULL body NOT VALID",
                        "dump complete");
        assertThat(dump(folder, "--statistics").output()).contains("does not support this statement of pg_dump");
    }

    private static Program.Result dump(Path folder, String option) {
        return Program.run(
                folder,
                TestCluster.TIMEOUT,
                Map.of("PGPASSWORD", TestCluster.PASSWORD),
                PostgresPrograms.path("pg_dump"),
                option,
                "postgresql://app@127.0.0.1:" + router.sqlPort() + "/omnisql");
    }
}
