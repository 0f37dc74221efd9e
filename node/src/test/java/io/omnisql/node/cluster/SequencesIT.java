package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.node.pgclient.PostgresSession;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rule R19: a sequence does not return a value twice. Hibernate, for example, keeps using a value after its transaction has failed. */
class SequencesIT {
    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    @BeforeAll
    static void startThreeNodes() throws IOException {
        cluster = TestCluster.start(folder, 3);
    }

    @AfterEach
    void databasesAreEqual() {
        cluster.heal();
        new DatabaseComparison(cluster).assertEqual();
    }

    @Test
    void rollbackDoesNotReturnAValueToItsSequence() throws Exception {
        try (Connection client = cluster.connect(2, "leader")) {
            TestCluster.execute(client, "CREATE TABLE item (id serial PRIMARY KEY, name text)", "BEGIN");
            assertThat(TestCluster.query(client, "INSERT INTO item (name) VALUES ('a') RETURNING id"))
                    .containsExactly("1");
            TestCluster.execute(client, "ROLLBACK");

            awaitEndOfEpoch();

            assertThat(TestCluster.query(client, "INSERT INTO item (name) VALUES ('b') RETURNING id"))
                    .containsExactly("2");
        }
    }

    @Test
    void renamedSequenceKeepsItsPosition() throws Exception {
        int leader = cluster.awaitLeader();
        try (Connection user = cluster.connect(leader, "leader");
                Connection migration = cluster.connect(leader, "leader")) {
            TestCluster.execute(user, "CREATE SEQUENCE old_name", "SELECT setval('old_name', 7)");
            TestCluster.execute(migration, "ALTER SEQUENCE old_name RENAME TO new_name");

            awaitEndOfEpoch();

            assertThat(TestCluster.query(user, "SELECT nextval('new_name')")).containsExactly("8");
        }
    }

    /** The log refers to a sequence by its schema and name. */
    @Test
    void renamingASchemaWaitsForTransactionsThatUseItsSequences() throws SQLException {
        try (Connection user = cluster.connect(1, "leader");
                Connection migration = cluster.connect(2, "leader")) {
            TestCluster.execute(
                    user,
                    "CREATE SCHEMA shop CREATE TABLE item (id serial)",
                    "BEGIN",
                    "SELECT nextval('shop.item_id_seq')");

            assertThatThrownBy(() -> TestCluster.execute(
                            migration, "BEGIN", "SET LOCAL lock_timeout = 100", "ALTER SCHEMA shop RENAME TO store"))
                    .hasFieldOrPropertyWithValue("SQLState", "55P03");

            TestCluster.execute(user, "COMMIT");
            TestCluster.execute(migration, "ROLLBACK", "ALTER SCHEMA shop RENAME TO store");
        }
    }

    @Test
    void nextLeaderContinuesAfterTheValuesOfOpenTransactions() throws SQLException {
        TestNode leader = cluster.node(cluster.awaitLeader());
        TestNode follower = cluster.node(leader.id() % 3 + 1);
        try (Connection extended = cluster.connect(follower.id(), "leader");
                Connection simple = DriverManager.getConnection(
                        follower.jdbcUrl() + "?preferQueryMode=simple", "app", TestCluster.PASSWORD)) {
            TestCluster.execute(extended, "CREATE SEQUENCE a INCREMENT 50", "CREATE SEQUENCE b");
            TestCluster.execute(extended, "BEGIN", "SELECT nextval('a')");
            TestCluster.execute(simple, "BEGIN", "SELECT nextval('b') FROM generate_series(1, 100)");

            leader.kill();
        }
        leader.start();
        cluster.awaitReady();

        try (Connection client = cluster.connect(follower.id(), "leader")) {
            assertThat(TestCluster.query(client, "SELECT nextval('a'), nextval('b')"))
                    .containsExactly("51|101");
        }
    }

    @Test
    void leaderWithoutAQuorumReturnsNoValue() throws SQLException {
        int leader = cluster.awaitLeader();
        try (Connection client = cluster.connect(leader, "leader")) {
            TestCluster.execute(
                    client, "CREATE SEQUENCE c", "BEGIN", "SELECT nextval('c')", "SET omnisql.timeout = '1s'");

            cluster.isolate(leader);

            assertThatThrownBy(() -> TestCluster.query(client, "SELECT nextval('c')"))
                    .hasFieldOrPropertyWithValue("SQLState", "40001");
            assertThatThrownBy(() -> TestCluster.query(client, "SELECT 1"))
                    .hasFieldOrPropertyWithValue("SQLState", "25P02");
            TestCluster.execute(client, "ROLLBACK");
        }
    }

    /** At the end of an epoch, all nodes set their sequences to the positions in the log. */
    private static void awaitEndOfEpoch() throws SQLException {
        try (PostgresSession session = cluster.node(cluster.awaitLeader()).connectToPostgres()) {
            Awaitility.await("no executor")
                    .atMost(Duration.ofSeconds(40))
                    .until(() -> "0".equals(session.single("SELECT executor FROM omnisql.epoch")));
        }
    }
}
