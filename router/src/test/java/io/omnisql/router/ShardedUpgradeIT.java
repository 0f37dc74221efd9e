package io.omnisql.router;

import static io.omnisql.router.TestDatabase.stateOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.testkit.NeedsPostgres17;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.ReleaseBuild;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A sharded database that the last release has written on PostgreSQL 17 is upgraded to 18. The keys from 100 to 199 are in group 2. */
@Tag("long")
@NeedsPostgres17
class ShardedUpgradeIT {
    private static final Duration UPGRADE_MAX = Duration.ofMinutes(10);
    private static final String SCHEMA = """
            CREATE TABLE country (code text PRIMARY KEY); INSERT INTO country VALUES ('se'), ('no');
            CREATE TABLE city (id int PRIMARY KEY, country text REFERENCES country ON UPDATE CASCADE, name text); INSERT INTO city VALUES (1, 'se');
            CREATE FUNCTION shout() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.name := NEW.name || ''!''; RETURN NEW; END';
            CREATE TRIGGER shout BEFORE INSERT ON city FOR EACH ROW EXECUTE FUNCTION shout();
            CREATE TABLE account (id int PRIMARY KEY, gone int, balance int NOT NULL, cents int NOT NULL DEFAULT 0,
                                  country text DEFAULT 'se' REFERENCES country ON UPDATE CASCADE);
            ALTER TABLE account DROP gone;
            CREATE TABLE payment (account int REFERENCES account, id serial);
            CREATE SEQUENCE number;
            CREATE VIEW payments AS TABLE payment""";
    static final String ROWS = """
            SELECT a::text FROM account a UNION ALL SELECT p::text FROM payments p UNION ALL SELECT c::text FROM city c ORDER BY 1""";
    private static final String NOT_REPLAYED = "no router has replayed the history";
    private static final String OTHER_VERSION = "it runs PostgreSQL 18, and this router 17";

    @Test
    void databaseIsUpgradedWholeAndNoRouterUsesAnotherVersion(@TempDir Path folder) throws Exception {
        try (var database = new TestDatabase(folder)) {
            TestRouter released = fill(database, ReleaseBuild.LATEST);
            List<String> rows = released.query(ROWS);
            restartNodes(database);

            upgradeDatabase(database, rows, List.of(released));
        }
    }

    /**
     * Upgrades the groups, and checks their rows.
     *
     * @param released the routers of the last release that still run
     */
    static void upgradeDatabase(TestDatabase database, List<String> rows, List<TestRouter> released) throws Exception {
        String programs = PostgresPrograms.next();
        TestRouter old = database.addRouter(Map.of());
        TestCluster first = database.group(1);
        TestCluster second = database.group(2);
        assertThat(old.query(ROWS)).isEqualTo(rows);
        assertThat(upgrade(first)).contains("REFUSED", NOT_REPLAYED);

        TestRouter next = database.startRouter(Map.of("postgres.version", "18", "postgres.programs-folder", programs));
        repairHistory(database, next);
        upgradeAndGoBack(first, next, old, released);
        assertThat(old.query(ROWS)).isEqualTo(rows);

        next.kill();
        released.forEach(TestRouter::kill);
        old.dieAfterTheDecisionOf("INSERT INTO account VALUES (0, 0), (199, 0)");
        assertThat(upgrade(first)).contains("UPGRADED");
        assertThat(upgrade(second)).contains("REFUSED", "is prepared");
        next.start();
        database.awaitNoPreparedTransactions();
        assertThat(upgrade(second)).contains("UPGRADED");
        next.awaitReady();

        assertThat(next.query("DELETE FROM account WHERE balance = 0 RETURNING old.id"))
                .containsExactlyInAnyOrder("0", "199");
        assertThat(next.query(ROWS)).isEqualTo(rows);
        useReferenceTables(next, second);
        useNotNullNames(next);
        database.addGroup(1, Map.of("OMNISQL_POSTGRES_VERSION", "18", "OMNISQL_POSTGRES_PROGRAMS_FOLDER", programs));
        next.await("/v1/groups", "\"number\":3");
        useRangesAndSequences(next);
        second.node(1).kill();
        next.kill();
        next.start();
        next.awaitReady(); // It no longer waits for all groups.
    }

    /** Starts the nodes and a router of this commit, and returns the router when it has filled the database. */
    static TestRouter fill(TestDatabase database, String commit) throws IOException, SQLException {
        database.useRelease(new ReleaseBuild(commit));
        database.addGroup(1, PostgresPrograms.settings());
        database.addGroup(1, PostgresPrograms.settings());
        TestRouter router = database.addRouter(Map.of());
        router.execute(
                SCHEMA,
                "CREATE UNLOGGED TABLE scratch (n int) PARTITION BY LIST (n); DROP TABLE scratch",
                "CALL omnisql.shard_table('account', 'id', '{100,200}')",
                "CALL omnisql.shard_table('payment', 'account', together_with => 'account')",
                "CALL omnisql.share_table('city')",
                "ALTER TABLE account RENAME balance TO spare; ALTER TABLE account RENAME cents TO balance",
                "INSERT INTO account SELECT i, 0, i FROM unnest('{1,150,250}'::int[]) AS i",
                "INSERT INTO payment VALUES (1)",
                "INSERT INTO payment VALUES (150)",
                "SELECT nextval('number')",
                "CALL omnisql.move_range('account', 250, 2)");
        return router;
    }

    /** Gives the nodes, and the routers that are added later, the current programs. */
    static void restartNodes(TestDatabase database) throws IOException {
        database.useRelease(null);
        for (TestCluster group : database.groups()) {
            group.node(1).stop();
            group.useProgram(null);
            group.node(1).start();
        }
    }

    /** PostgreSQL 18 has no unlogged partitioned tables. */
    private static void repairHistory(TestDatabase database, TestRouter next) throws SQLException {
        awaitLog(next, "the history cannot be replayed on the new version");
        assertThat(upgrade(database.group(1))).contains("REFUSED", NOT_REPLAYED);
        for (TestCluster group : database.groups()) {
            try (Connection superuser = group.leader().connectToPostgres()) {
                TestCluster.execute(
                        superuser, "UPDATE omnisql.history SET entry = replace(entry::text, 'UNLOGGED', '')::jsonb");
            }
        }
        awaitLog(next, "group 1 can be upgraded; group 2 can be upgraded");
    }

    private static void upgradeAndGoBack(TestCluster first, TestRouter next, TestRouter old, List<TestRouter> released)
            throws IOException, SQLException {
        assertThat(upgrade(first)).contains("UPGRADED");

        awaitLog(next, "cause=group 2 can be upgraded");
        assertThatThrownBy(() -> next.get("/q/health/ready")).hasMessageContaining("503");
        assertThatThrownBy(() -> old.query(ROWS)).hasMessageContaining(OTHER_VERSION);
        for (TestRouter router : released) {
            assertThatThrownBy(() -> router.query(ROWS)).hasMessageContaining(OTHER_VERSION);
        }
        assertThat(old.query("SELECT balance FROM account WHERE id = 150")).containsExactly("150");

        assertThat(first.node(1).order("/admin/v1/upgrade/rollback", "{}").statusCode())
                .isBetween(200, 202);
        awaitStatus(first.node(1), "ROLLED_BACK");
        first.awaitReady();
    }

    /** The triggers of a copy must be off, also those of foreign keys, and on again when it is a copy no longer. */
    private static void useReferenceTables(TestRouter router, TestCluster second) throws SQLException {
        router.execute("UPDATE country SET code = 'sv' WHERE code = 'se'", "INSERT INTO city VALUES (150, 'no', 'a')");
        assertThat(second.query("TABLE city")).containsExactlyInAnyOrder("1|sv|null", "150|no|a!");
        assertThat(router.query("SELECT DISTINCT country FROM account")).containsExactly("sv");

        router.execute("CALL omnisql.shard_table('city', 'id', '{100}')");
        assertThat(router.query("INSERT INTO city VALUES (151, 'no', 'b') RETURNING name"))
                .containsExactly("b!");
    }

    /** The upgrade has named the constraints after the present columns, and the history names them after the first ones. */
    private static void useNotNullNames(TestRouter router) throws SQLException {
        try (Connection owner = router.connect()) {
            assertThat(stateOf(owner, "ALTER TABLE account DROP CONSTRAINT account_balance_not_null"))
                    .isEqualTo("0A000");
            TestCluster.execute(
                    owner,
                    "ALTER TABLE account ALTER balance DROP NOT NULL, ADD CONSTRAINT positive CHECK (id > 0)",
                    "UPDATE account SET balance = NULL WHERE id = 150");
            assertThat(TestCluster.query(owner, "SELECT id FROM account WHERE balance IS NULL"))
                    .containsExactly("150");
        }
    }

    private static void useRangesAndSequences(TestRouter router) throws SQLException {
        router.execute("CALL omnisql.move_range('account', 250, 3)", "INSERT INTO payment VALUES (1), (150), (250)");
        assertThat(router.query("SELECT id / 67108863 + 1, count(DISTINCT id) FROM payment GROUP BY 1 ORDER BY 1"))
                .as("the ids in the interval of each group")
                .containsExactly("1|2", "2|2", "3|1");
        assertThat(router.query("SELECT nextval('number') > 1")).containsExactly("t");
        assertThat(router.query("SELECT count(*) FROM account JOIN country ON code = country WHERE id = 250"))
                .containsExactly("1");
    }

    /** Returns the status at its end. */
    private static String upgrade(TestCluster group) {
        group.awaitReady();
        String request = "{\"version\": 18, \"programsFolder\": \"%s\"}".formatted(PostgresPrograms.next());
        assertThat(group.node(1).order("/admin/v1/upgrade", request).body()).contains("CHECKING");
        return awaitStatus(group.node(1), "UPGRADED|REFUSED|ROLLED_BACK");
    }

    private static String awaitStatus(TestNode node, String phases) {
        return Awaitility.await()
                .atMost(UPGRADE_MAX)
                .until(() -> node.get("/admin/v1/upgrade"), status -> status.matches("(?s).*\"(" + phases + ")\".*"));
    }

    private static void awaitLog(TestRouter router, String text) {
        Awaitility.await()
                .atMost(TestCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(router.log()).contains(text));
    }
}
