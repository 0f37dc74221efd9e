package io.omnisql.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.testkit.TestCluster;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Group 2 runs the actions of foreign keys to a reference table after the statement, row by row. That has the effect of one PostgreSQL, or gets
 * 0A000. Keys from 100 on are in group 2.
 */
@Tag("long")
class ReferenceCascadesIT {
    private static final String SCHEMA = """
            CREATE TABLE plan (id int PRIMARY KEY, price int); CREATE TABLE tag (id int PRIMARY KEY); CREATE TABLE unit (LIKE tag INCLUDING ALL);
            CREATE TABLE country (LIKE tag INCLUDING ALL);
            CREATE TABLE region (country int REFERENCES country ON UPDATE CASCADE PRIMARY KEY);
            CREATE TABLE shelf (LIKE tag INCLUDING ALL);
            CREATE TABLE account (key int, plan int REFERENCES plan ON UPDATE CASCADE ON DELETE CASCADE);
            CREATE TABLE post (key int, tag int REFERENCES tag ON DELETE CASCADE);
            CREATE TABLE item (key int, unit int REFERENCES unit DEFERRABLE);
            CREATE TABLE address (key int, country int REFERENCES country ON UPDATE CASCADE REFERENCES region ON UPDATE CASCADE);
            CREATE TABLE book (key int, shelf int REFERENCES shelf ON DELETE CASCADE);
            CREATE TABLE audit (key int, id serial, author text, plans int);
            INSERT INTO plan SELECT generate_series(1, 3); INSERT INTO tag VALUES (1), (2); INSERT INTO unit TABLE tag; INSERT INTO shelf TABLE tag;
            INSERT INTO country VALUES (1); INSERT INTO region VALUES (1); INSERT INTO address VALUES (150, 1);
            INSERT INTO account VALUES (150, 1), (150, 2); INSERT INTO post TABLE account; INSERT INTO item VALUES (150, 1);
            CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN
              INSERT INTO audit (key, author, plans) SELECT OLD.key, current_setting('app.author', true), count(*) FROM plan; RETURN NULL; END$$;
            CREATE TRIGGER audit AFTER UPDATE OR DELETE ON account FOR EACH ROW EXECUTE FUNCTION audit();
            CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
            CREATE TRIGGER pass AFTER DELETE ON post EXECUTE FUNCTION pass();
            CREATE FUNCTION remove_as(author text, number int) RETURNS void LANGUAGE plpgsql AS $$BEGIN
              PERFORM set_config('app.author', author, true); DELETE FROM plan WHERE id = number; PERFORM set_config('app.author', '', true); END$$;
            CREATE FUNCTION remove_in_tokyo() RETURNS void SET TimeZone = 'Asia/Tokyo' LANGUAGE sql AS 'DELETE FROM plan WHERE id = 1';
            CREATE FUNCTION reprice() RETURNS int SECURITY DEFINER LANGUAGE sql AS 'UPDATE plan SET price = 7 RETURNING price';
            CREATE FUNCTION remove_unused(number int) RETURNS boolean LANGUAGE plpgsql AS $$BEGIN
              DELETE FROM unit WHERE id = number; RETURN true; EXCEPTION WHEN foreign_key_violation THEN RETURN false; END$$;
            CALL omnisql.shard_table('account', 'key', '{100}')""";

    @SuppressWarnings("NullAway.Init")
    private static TestRouter router;

    @BeforeAll
    static void start() throws Exception {
        router = SharedDatabase.empty().router();
        router.execute(SCHEMA);
        for (String table : List.of("post", "item", "address", "book", "audit")) {
            router.execute("CALL omnisql.shard_table('" + table + "', 'key', together_with => 'account')");
        }
    }

    /** It is in a transaction. The groups may still be rolling back the previous test. */
    private static Connection begin() throws SQLException {
        Connection client = router.connect(Map.of("options", "-c lock_timeout=2min"));
        TestCluster.execute(client, "BEGIN");
        return client;
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
        SET app.author = ann; DELETE FROM plan WHERE id = 1; SELECT author || plans FROM audit => ann2
        SELECT remove_as('ann', 1)                                                             => 0A000
        SELECT remove_in_tokyo()                                                               => 0A000
        DELETE FROM plan                                                                       => 0A000
        DELETE FROM tag WHERE id = 1                                                           => 0A000
        UPDATE plan SET price = 7                                                              => 3
        SELECT reprice()                                                                       => 7
        INSERT INTO audit VALUES (1); DELETE FROM plan WHERE id = 1; SELECT lastval()          => 0A000
        """)
    void triggerSeesTheStatementOrItIsRefused(String script, String outcome) throws SQLException {
        try (Connection client = begin()) {
            Outcomes.check(client, script, outcome);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
        DELETE FROM unit                                                                   => 23503
        UPDATE unit SET id = 7 WHERE id = 1                                                => 23503
        SELECT remove_unused(2)                                                            => t
        SELECT remove_unused(1)                                                            => 0A000
        UPDATE country SET id = 2                                                          => 0A000
        WITH gone AS (DELETE FROM unit RETURNING id) INSERT INTO unit TABLE gone           => 0A000
        DO $$BEGIN SET CONSTRAINTS ALL DEFERRED;DELETE FROM unit WHERE id = 1;END$$        => 0A000
        """)
    void violationIsCertainOrARefusal(String script, String outcome) throws SQLException {
        try (Connection client = begin()) {
            Outcomes.check(client, script, outcome);
        }
    }

    @Test
    void cascadeDeletesNoRowThatALockShouldHaveKeptOut() throws SQLException {
        try (Connection client = begin()) {
            TestCluster.execute(client, "SELECT FROM shelf FOR UPDATE");
            router.execute("INSERT INTO book VALUES (150, 1)");

            TestCluster.execute(client, "DELETE FROM shelf WHERE id = 2");
            assertThatThrownBy(() -> TestCluster.execute(client, "DELETE FROM shelf WHERE id = 1"))
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("0A000"));
        }
        try (Connection client = begin()) {
            Outcomes.check(client, "LOCK shelf IN EXCLUSIVE MODE; DELETE FROM shelf; SELECT count(*) FROM book", "0");
        }
    }
}
