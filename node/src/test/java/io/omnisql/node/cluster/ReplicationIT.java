package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.execute;
import static io.omnisql.testkit.TestCluster.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.testkit.SharedCluster;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Replication while all nodes are healthy. */
@Tag("long")
class ReplicationIT {
    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster();

    @AfterAll
    static void nodesAreEqual() {
        CLUSTER.cluster().assertEqualDumps();
    }

    private static void write(String... statements) throws SQLException {
        try (Connection connection = CLUSTER.connect(CLUSTER.leader())) {
            execute(connection, statements);
        }
    }

    private static List<String> read(TestNode node, String level, String sql) throws SQLException {
        try (Connection connection = CLUSTER.connect(node, level)) {
            return query(connection, sql);
        }
    }

    @Test
    void leaderRunsThePrimaryAndFollowersRunStandbys() throws SQLException {
        assertThat(CLUSTER.leader().queryPostgres("SELECT pg_is_in_recovery()")).containsExactly("f");
        for (TestNode follower : CLUSTER.cluster().followers()) {
            assertThat(follower.queryPostgres("SELECT pg_is_in_recovery()")).containsExactly("t");
            assertThat(follower.queryPostgres(
                            "SELECT setting <> '' FROM pg_settings WHERE name = 'synchronous_standby_names'"))
                    .as("commits wait from the moment of a promotion")
                    .containsExactly("t");
        }
    }

    @Test
    void writeAtAnyNodeIsVisibleAtEveryNode() throws SQLException {
        write("CREATE TABLE visible (node int)");
        for (TestNode writer : CLUSTER.cluster().running()) {
            String select = "SELECT count(*) FROM visible WHERE node = " + writer.id();
            try (Connection own = CLUSTER.connect(writer, "local")) {
                execute(own, "INSERT INTO visible VALUES (" + writer.id() + ")");
                assertThat(query(own, select)).as("the session's own write").containsExactly("1");
            }
            for (TestNode reader : CLUSTER.cluster().running()) {
                assertThat(read(reader, "leader", select)).containsExactly("1");
                assertThat(read(reader, "linearizable", select)).containsExactly("1");
            }
        }
    }

    @Test
    void newPasswordWorksAtEveryNodeImmediately() throws SQLException {
        write("CREATE ROLE fresh LOGIN");
        for (int round = 0; round < 3; round++) {
            write("ALTER ROLE fresh PASSWORD 'number " + round + "'");
            Map<String, String> former = Map.of("user", "fresh", "password", "number " + (round - 1));
            TestNode follower = CLUSTER.cluster().followers().get(round % 2);

            CLUSTER.connect(follower, Map.of("user", "fresh", "password", "number " + round))
                    .close();
            assertThatThrownBy(() -> CLUSTER.connect(follower, former))
                    .hasMessageContaining("password authentication failed");
        }
    }

    @Test
    void segmentSwitchesAndRecordsLargerThanASegmentReachTheStandbys() throws SQLException {
        write("CREATE TABLE after_switch (n int)");

        CLUSTER.leader().queryPostgres("SELECT pg_switch_wal()");
        CLUSTER.cluster().awaitReady(); // The log now ends with the padding of the switch.
        write("INSERT INTO after_switch VALUES (1)");
        write("SELECT pg_logical_emit_message(true, 'test', repeat('x', 17000000))");
        write("INSERT INTO after_switch VALUES (2)");

        for (TestNode follower : CLUSTER.cluster().followers()) {
            assertThat(read(follower, "linearizable", "SELECT n FROM after_switch ORDER BY n"))
                    .containsExactly("1", "2");
        }
    }

    /** The committing process is paused, so the commit is decided but not yet visible on the primary. */
    @Test
    void linearizableReadAtTheLeaderShowsWhatAFollowerHasShown() throws Exception {
        write("CREATE TABLE early (n int)");
        TestNode leader = CLUSTER.leader();
        String waiting = "wait_event = 'SyncRep' AND query LIKE 'COMMIT%'";
        try (Connection writer = CLUSTER.connect(leader);
                Connection atLeader = CLUSTER.connect(leader, "linearizable");
                Connection atFollower = CLUSTER.connect(CLUSTER.follower(), "local")) {
            execute(writer, "BEGIN", "INSERT INTO early VALUES (1)");
            PendingStatement commit;
            PendingStatement read;
            AutoCloseable committing;
            try (var _ = leader.pauseSessions("backend_type = 'walsender'")) {
                commit = new PendingStatement(writer, "COMMIT");
                leader.awaitInPostgres("count(*) > 0 FROM pg_stat_activity WHERE " + waiting);
                committing = leader.pauseSessions(waiting);
            }
            try (committing) {
                Awaitility.await("the follower shows the row")
                        .atMost(TestCluster.TIMEOUT)
                        .until(() -> !query(atFollower, "TABLE early").isEmpty());
                read = new PendingStatement(atLeader, "SELECT count(*) FROM early");
                Awaitility.await("the read waits")
                        .during(Duration.ofMillis(500))
                        .until(() -> !read.isAnswered());
            }

            assertThat(read.answer()).isEqualTo("1");
            assertThat(commit.answer()).isEqualTo(PendingStatement.DONE);
        }
    }

    @Test
    void vacuumKeepsTheRowsOfAQueryAtAStandby() throws SQLException {
        // Autovacuum would lock the table to truncate its empty pages, which ends the query.
        write("CREATE TABLE vacuumed WITH (autovacuum_enabled = off) AS SELECT generate_series(1, 1000) AS n");
        try (Connection reader = CLUSTER.connect(CLUSTER.follower(), "linearizable")) {
            execute(reader, "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
            assertThat(query(reader, "SELECT pg_is_in_recovery(), count(*) FROM vacuumed"))
                    .containsExactly("t|1000");
            String oldest = query(reader, "SELECT pg_snapshot_xmin(pg_current_snapshot())::xid")
                    .getFirst();
            CLUSTER.leader()
                    .awaitInPostgres("bool_or(age(xmin) >= age('" + oldest + "'::xid)) FROM pg_replication_slots");

            write("DELETE FROM vacuumed", "VACUUM (TRUNCATE false) vacuumed");
            CLUSTER.cluster().awaitReady();

            assertThat(query(reader, "SELECT count(*) FROM vacuumed")).containsExactly("1000");
        }
    }

    @Test
    void queryThatBlocksReplayIsCancelled() throws SQLException {
        write("CREATE TABLE blocking (n int)");
        TestNode follower = CLUSTER.follower();
        try (Connection reader = CLUSTER.connect(follower, "linearizable")) {
            execute(reader, "BEGIN READ ONLY", "TABLE blocking");
            var sleeping = new PendingStatement(reader, "SELECT pg_sleep(50)");

            write("ALTER TABLE blocking ADD COLUMN added int");

            assertThat(sleeping.answer()).isEqualTo("error 40001");
            assertThat(read(follower, "linearizable", "SELECT count(added) FROM blocking"))
                    .containsExactly("0");
        }
    }
}
