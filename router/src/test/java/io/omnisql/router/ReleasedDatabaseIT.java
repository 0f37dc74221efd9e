package io.omnisql.router;

import static io.omnisql.router.TestDatabase.stateOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.testkit.NeedsPostgres17;
import io.omnisql.testkit.ReleaseBuild;
import io.omnisql.testkit.TestCluster;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The nodes and a router of the first release with sharding write a sharded database, and the current programs take it over. */
@Tag("long")
@NeedsPostgres17
@Tag("full")
class ReleasedDatabaseIT {
    private static final String ROWS =
            "SELECT a::text FROM account a UNION ALL SELECT p::text FROM payments p UNION ALL SELECT c::text FROM currency c ORDER BY 1";

    @Test
    void databaseOpensWholeAndItsOldRouterCannotMakeCopiesDiffer(@TempDir Path folder) throws Exception {
        try (var database = new TestDatabase(folder)) {
            database.useRelease(new ReleaseBuild(ReleaseBuild.FIRST_SHARDED));
            List<TestCluster> groups = List.of(database.addGroup(1, Map.of()), database.addGroup(1, Map.of()));
            TestRouter old = database.addRouter(Map.of());
            fill(old);
            List<String> rows = old.query(ROWS);
            old.dieAfterTheDecisionOf("INSERT INTO account VALUES (0, 0), (400, 0)");
            assertThat(database.group(2).query("SELECT gid FROM pg_prepared_xacts"))
                    .hasSize(1);
            database.useRelease(null);
            for (TestCluster group : groups) {
                group.node(1).stop();
                group.useProgram(null);
                group.node(1).start();
            }

            TestRouter current = database.addRouter(Map.of());
            old.start();
            database.awaitNoPreparedTransactions();
            try (Connection clerk = current.connect(Map.of("user", "clerk", "password", "clerk"))) {
                assertThat(TestCluster.query(clerk, "SELECT id FROM account WHERE balance = 0 ORDER BY 1"))
                        .containsExactly("0", "400");
            }
            current.execute("DELETE FROM account WHERE balance = 0");
            assertThatThrownBy(() -> current.execute("UPDATE account SET id = -1 WHERE id = 201"))
                    .hasMessageContaining("its triggers would not see an update");
            assertThat(current.query(ROWS)).hasSize(601).isEqualTo(rows);
            current.execute(
                    "ALTER TABLE payment ADD code text DEFAULT 'EUR' REFERENCES currency",
                    "CALL omnisql.move_range('account', 150, 1)",
                    "INSERT INTO payment VALUES (1)",
                    "INSERT INTO payment VALUES (299)");
            assertThat(current.query("SELECT count(DISTINCT id) FROM payment")).containsExactly("302");
            readsButDoesNotWriteReferenceTables(old);
            for (TestCluster group : groups) {
                assertThat(group.query("TABLE currency")).containsExactly("EUR");
            }
        }
    }

    private static void fill(TestRouter router) throws SQLException {
        router.execute(
                """
                CREATE TABLE currency (code text PRIMARY KEY); INSERT INTO currency VALUES ('EUR');
                CREATE TABLE account (id int PRIMARY KEY, balance int);
                CREATE TABLE payment (account int REFERENCES account, id bigserial);
                CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN CASE TG_TABLE_NAME WHEN ''account'' THEN OLD END; END';
                CREATE TRIGGER keep BEFORE DELETE ON account FOR EACH ROW EXECUTE FUNCTION keep();
                CREATE VIEW payments AS TABLE payment;
                CREATE ROLE clerk LOGIN PASSWORD 'clerk'; GRANT SELECT ON account TO clerk""",
                "CALL omnisql.shard_table('account', 'id', '{101,201}')",
                "CALL omnisql.shard_table('payment', 'account', together_with => 'account')",
                "INSERT INTO account SELECT i, i FROM generate_series(1, 300) i",
                "INSERT INTO payment SELECT generate_series(1, 100)",
                "INSERT INTO payment SELECT generate_series(101, 200)",
                "INSERT INTO payment SELECT generate_series(201, 300)",
                "CALL omnisql.move_range('account', 250, 2)");
    }

    private static void readsButDoesNotWriteReferenceTables(TestRouter old) throws SQLException {
        old.awaitReady();
        try (Connection client = old.connect()) {
            TestCluster.execute(client, "CREATE INDEX ON payment (code)", "INSERT INTO payment VALUES (300)");
            assertThat(TestCluster.query(client, "SELECT count(*) FROM payment JOIN currency USING (code)"))
                    .containsExactly("303");
            assertThat(Stream.of(
                                    "INSERT INTO currency VALUES ('SEK')",
                                    "ALTER TABLE currency ADD at timestamptz DEFAULT now()",
                                    "CALL omnisql.shard_table('currency', 'code', '{}')")
                            .map(sql -> stateOf(client, sql)))
                    .containsExactly("P0004", "0A000", "0A000");
        }
    }
}
