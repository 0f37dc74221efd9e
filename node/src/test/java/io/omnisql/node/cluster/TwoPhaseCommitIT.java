package io.omnisql.node.cluster;

import static io.omnisql.node.cluster.TestCluster.execute;
import static io.omnisql.node.cluster.TestCluster.query;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.pgclient.PostgresSession;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import javax.sql.XAConnection;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.xa.PGXADataSource;

/** Prepared transactions keep their changes and their locks when nodes fail. {@link RoutingIT} compares their errors with PostgreSQL's. */
@Tag("long")
class TwoPhaseCommitIT {
    private static final String LOCKED = "55P03";

    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    private static NodeLogs logs;

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.start(folder, 3);
        logs = new NodeLogs(cluster);
    }

    @AfterEach
    void nodesAreEqualWithoutARepair() throws Exception {
        new DatabaseComparison(cluster).assertEqual();
        assertThat(logs.newLines(Pattern.compile("data differ|without the log")))
                .isEmpty();
        for (int node : cluster.ids()) {
            try (PostgresSession session = cluster.node(node).connectToPostgres()) {
                assertThat(query(
                                session,
                                "SELECT gid FROM pg_prepared_xacts UNION ALL SELECT gid FROM pg_prepared_xact()"))
                        .isEmpty();
            }
        }
    }

    private static Connection atFollower() throws SQLException {
        return cluster.connect(cluster.awaitLeader() % 3 + 1, "leader");
    }

    private static void prepare(Connection client, String gid, String... statements) throws SQLException {
        execute(client, "BEGIN");
        execute(client, statements);
        execute(client, "PREPARE TRANSACTION '" + gid + "'");
    }

    /** Returns when another node has run a transaction. */
    private static void moveLeadership() {
        int before = cluster.awaitLeader();
        Awaitility.await("another executor")
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptionsInstanceOf(SQLException.class)
                .until(() -> {
                    if (cluster.awaitLeader() == before) {
                        Fault.LEADER_CHANGES.begin(cluster);
                    }
                    try (Connection client = atFollower();
                            PostgresSession old = cluster.node(before).connectToPostgres()) {
                        execute(client, "BEGIN; SELECT pg_advisory_xact_lock(0); COMMIT");
                        return !old.single("SELECT executor FROM omnisql.epoch").equals(Integer.toString(before));
                    }
                });
    }

    private static void assertLocked(Connection client, String... statements) throws SQLException {
        execute(client, "SET lock_timeout = 50");
        for (String sql : statements) {
            assertThat(Outcome.of(client, sql).state()).as(sql).isEqualTo(LOCKED);
        }
        execute(client, "RESET lock_timeout");
    }

    @Test
    void locksSurviveCrashesAndLeaderChanges() throws SQLException {
        try (Connection client = atFollower()) {
            execute(
                    client,
                    "CREATE TABLE account (id serial PRIMARY KEY, balance int)",
                    "CREATE TABLE closed ()",
                    "INSERT INTO account (balance) VALUES (0), (0), (0)");
            prepare(
                    client,
                    "kept",
                    "UPDATE account SET balance = 10 WHERE id = 1",
                    "INSERT INTO account (balance) VALUES (40)",
                    "LOCK closed IN SHARE MODE");
            prepare(
                    client,
                    "undone",
                    "DELETE FROM account WHERE id = 2",
                    "SELECT pg_advisory_xact_lock(-7), pg_advisory_xact_lock_shared(1, -2)");
        }
        List<Runnable> faults = List.of(
                TwoPhaseCommitIT::moveLeadership,
                () -> cluster.ids().forEach(node -> cluster.node(node).kill()));
        for (Runnable fault : faults) {
            fault.run();
            Fault.LEADER_DIES.end(cluster);
            cluster.awaitReady();
            writeBesideTheLockedAccounts();
        }
        try (Connection client = atFollower()) {
            execute(
                    client,
                    "COMMIT PREPARED 'kept'",
                    "ROLLBACK PREPARED 'undone'",
                    "INSERT INTO closed DEFAULT VALUES");
            assertThat(query(client, "TABLE account ORDER BY id"))
                    .containsExactly("1|10", "2|0", "3|2", "4|40", "5|0", "6|0");
        }
    }

    private static void writeBesideTheLockedAccounts() throws SQLException {
        try (Connection client = atFollower()) {
            execute(
                    client,
                    "UPDATE account SET balance = balance + 1 WHERE id = 3",
                    "INSERT INTO account (balance) VALUES (0)");
            assertThat(query(client, "SELECT gid FROM pg_prepared_xacts ORDER BY 1"))
                    .containsExactly("kept", "undone");
            assertLocked(
                    client,
                    "UPDATE account SET balance = 5 WHERE id = 1",
                    "SELECT FROM account WHERE id = 2 FOR SHARE",
                    "INSERT INTO account VALUES (4, 0)",
                    "INSERT INTO closed DEFAULT VALUES",
                    "SELECT pg_advisory_xact_lock(-7)",
                    "SELECT pg_advisory_xact_lock(1, -2)");
        }
    }

    @Test
    void nameThatPostgresCannotStoreIsRefused() throws SQLException {
        try (Connection client = atFollower()) {
            assertThat(Outcome.of(client, "COMMIT PREPARED E'\\000'").state()).isEqualTo("0A000");
        }
    }

    @Test
    void roleKeepsItsRightsUntilItsDdlHasCommitted() throws SQLException {
        try (Connection client = atFollower();
                Connection other = atFollower()) {
            execute(
                    client,
                    "CREATE ROLE migrator",
                    "GRANT migrator TO app",
                    "GRANT CREATE ON SCHEMA public TO migrator");
            execute(client, "BEGIN", "SET LOCAL ROLE migrator", "CREATE TABLE migrated ()");
            assertLocked(
                    other,
                    "REVOKE migrator FROM app",
                    "ALTER ROLE migrator RENAME TO renamed",
                    "DO 'BEGIN ALTER ROLE migrator RENAME TO renamed; END'");
            execute(client, "PREPARE TRANSACTION 'migrated'", "COMMIT PREPARED 'migrated'");
        }
    }

    @Test
    void compositeTypeKeepsItsAttributesUntilItsValuesHaveCommitted() throws SQLException {
        try (Connection client = atFollower()) {
            execute(client, "CREATE TYPE pair AS (a int, b int)", "CREATE TABLE pairs (v pair)");
            prepare(client, "pair", "INSERT INTO pairs VALUES ((1, 2))");
            assertLocked(client, "ALTER TYPE pair ADD ATTRIBUTE c int");
            execute(client, "COMMIT PREPARED 'pair'", "ALTER TYPE pair ADD ATTRIBUTE c int");
        }
    }

    /** Logical decoding needs the lock of the type for the first value that it prints. The writer has the type in its cache. */
    @Test
    void preparedChangeOfATypeDoesNotStopOtherCommits() throws SQLException {
        try (Connection client = atFollower();
                Connection writer = cluster.connect(cluster.awaitLeader(), "leader")) {
            execute(client, "CREATE TABLE shape (a int)", "CREATE TABLE shapes (v shape)", "CREATE TABLE plain ()");
            execute(writer, "BEGIN", "SELECT '(1)'::shape", "COMMIT");
            prepare(client, "shape", "LOCK shape");
            assertThat(Outcome.of(writer, "INSERT INTO shapes VALUES ('(1)')").state())
                    .isEqualTo("40001");
            execute(client, "INSERT INTO plain DEFAULT VALUES", "ROLLBACK PREPARED 'shape'");
        }
    }

    @Test
    void largeMigrationSurvivesALeaderChange() throws SQLException {
        try (Connection client = atFollower()) {
            execute(
                    client,
                    "CREATE TABLE emptied (id serial)",
                    "CREATE TABLE other (id serial)",
                    "INSERT INTO emptied VALUES (DEFAULT), (DEFAULT)");
            prepare(
                    client,
                    "migration",
                    "CREATE TABLE large (id serial PRIMARY KEY, v text)",
                    "INSERT INTO large (v) SELECT repeat('x', 1000) FROM generate_series(1, 6000)",
                    "TRUNCATE emptied RESTART IDENTITY");
            moveLeadership();
            execute(client, "INSERT INTO other DEFAULT VALUES", "COMMIT PREPARED 'migration'");
            moveLeadership();
            assertThat(query(client, "SELECT count(*), nextval('large_id_seq'), nextval('emptied_id_seq') FROM large"))
                    .containsExactly("6000|6001|1");
        }
    }

    @Test
    void foreignKeyHoldsAfterALeaderChange() throws SQLException {
        try (Connection client = atFollower();
                Connection late = atFollower()) {
            execute(
                    client,
                    "CREATE TABLE parent (id int PRIMARY KEY)",
                    "CREATE TABLE child (id int REFERENCES parent)",
                    "INSERT INTO parent VALUES (1)");
            prepare(client, "child", "INSERT INTO child VALUES (1)");
            moveLeadership();
            assertLocked(client, "DELETE FROM parent");
            execute(late, "BEGIN", "DELETE FROM parent");
            execute(client, "COMMIT PREPARED 'child'");
            assertThat(Outcome.of(late, "COMMIT").state()).isEqualTo(LOCKED);
            execute(late, "INSERT INTO parent VALUES (2)");
        }
    }

    /** To apply changes of this table, a node locks its row in pg_class. Two prepared transactions cannot both do that. */
    @Test
    void transactionsThatCannotBeRestoredTogetherStillCommit() throws SQLException {
        try (Connection client = atFollower()) {
            execute(
                    client,
                    "CREATE TABLE checked (id int PRIMARY KEY CHECK (id > random()))",
                    "CREATE TABLE unrelated (id int)");
            prepare(client, "one", "INSERT INTO checked VALUES (1)");
            prepare(client, "two", "INSERT INTO checked VALUES (2)");
            moveLeadership();
            assertLocked(client, "INSERT INTO checked VALUES (1)", "INSERT INTO checked VALUES (2)");
            execute(
                    client,
                    "INSERT INTO unrelated VALUES (1)",
                    "COMMIT PREPARED 'two'",
                    "COMMIT PREPARED 'one'",
                    "INSERT INTO checked VALUES (3)");
            assertThat(query(client, "TABLE checked ORDER BY id")).containsExactly("1", "2", "3");
        }
    }

    @Test
    void noTransactionCommitsThatTheNewLeaderCannotApply() throws Exception {
        try (Connection client = atFollower()) {
            execute(client, "CREATE TABLE damaged (id int PRIMARY KEY)", "INSERT INTO damaged VALUES (1), (2)");
            prepare(client, "one", "DELETE FROM damaged WHERE id = 1");
            prepare(client, "two", "DELETE FROM damaged WHERE id = 2");
            cluster.awaitReady();
            List<Integer> followers = cluster.ids().stream()
                    .filter(id -> id != cluster.awaitLeader())
                    .toList();
            executeWithoutTheLog(followers, "DELETE FROM damaged");
            moveLeadership();

            for (String gid : List.of("'one'", "'two'")) {
                assertThat(Outcome.of(client, "COMMIT PREPARED " + gid).state()).isEqualTo("55000");
                execute(client, "ROLLBACK PREPARED " + gid);
            }
            executeWithoutTheLog(followers, "INSERT INTO damaged VALUES (1), (2)");
            assertThat(logs.newLines(Pattern.compile("data differ")))
                    .allMatch(line -> line.contains("Prepared transactions lock whole tables"));
        }
    }

    /** Change capture does not report the changes of a replication origin. */
    private static void executeWithoutTheLog(List<Integer> nodes, String sql) throws Exception {
        for (int node : nodes) {
            try (PostgresSession direct = cluster.node(node).connectToPostgres()) {
                direct.execute("SET default_transaction_read_only = off");
                direct.execute(
                        "SELECT pg_replication_origin_create('test'), pg_replication_origin_session_setup('test')");
                direct.execute(sql);
                direct.execute("SELECT pg_replication_origin_session_reset(), pg_replication_origin_drop('test')");
            }
        }
    }

    /** PostgreSQL creates no replication slot while a transaction is prepared. */
    @Test
    void changeCaptureRestartsWhileATransactionIsPrepared() throws SQLException {
        try (Connection client = atFollower()) {
            execute(client, "CREATE TABLE item (id int PRIMARY KEY)");
            prepare(client, "item", "INSERT INTO item VALUES (1)");
            try (PostgresSession session = cluster.node(cluster.awaitLeader()).connectToPostgres()) {
                query(session, "SELECT pg_terminate_backend(active_pid, 10000) FROM pg_replication_slots");
            }
            Awaitility.await("a commit")
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> Outcome.of(client, "INSERT INTO item VALUES (2) ON CONFLICT DO NOTHING")
                                    .state()
                            == null);
            assertLocked(client, "INSERT INTO item VALUES (1)");
            execute(client, "COMMIT PREPARED 'item'");
        }
    }

    @Test
    void transactionManagerRecoversAtAnotherNode() throws Exception {
        var source = new PGXADataSource();
        source.setUrl(cluster.node(1).jdbcUrl());
        XAConnection first = source.getXAConnection("app", TestCluster.PASSWORD);
        source.setUrl(cluster.node(2).jdbcUrl());
        XAConnection second = source.getXAConnection("app", TestCluster.PASSWORD);
        try {
            Xid xid = new Branch(7);
            Connection client = first.getConnection();
            execute(client, "CREATE TABLE booking (id int)");
            first.getXAResource().start(xid, XAResource.TMNOFLAGS);
            execute(client, "INSERT INTO booking VALUES (1)");
            first.getXAResource().end(xid, XAResource.TMSUCCESS);
            first.getXAResource().prepare(xid);

            for (Xid found : second.getXAResource().recover(XAResource.TMSTARTRSCAN)) {
                second.getXAResource().commit(found, false);
            }

            assertThat(query(client, "TABLE booking")).containsExactly("1");
        } finally {
            first.close();
            second.close();
        }
    }

    private record Branch(int getFormatId) implements Xid {
        @Override
        public byte[] getGlobalTransactionId() {
            return new byte[] {1};
        }

        @Override
        public byte[] getBranchQualifier() {
            return new byte[] {2};
        }
    }
}
