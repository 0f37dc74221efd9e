package io.omnisql.node.cluster;

import static io.omnisql.node.cluster.PendingStatement.undecidedCommit;
import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static io.omnisql.testkit.TestCluster.execute;
import static io.omnisql.testkit.TestCluster.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/** Changes of the leader from the view of an application. With 17 the nodes have no pg_rewind, like a local cluster. */
class FailoverIT {
    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    @BeforeAll
    static void startThreeNodes() throws IOException {
        cluster = TestCluster.start(folder, 3);
    }

    @BeforeEach
    void createTable() throws SQLException {
        cluster.recover();
        cluster.execute("DROP TABLE IF EXISTS item", "CREATE TABLE item (id int)");
    }

    @AfterEach
    void nodesAreEqual() {
        cluster.recover();
        cluster.assertEqualDumps();
    }

    @Test
    void killOfTheLeaderUnderLoadLosesNothingAndFailsNoWriteAtOtherNodes() throws SQLException {
        try (var load = new CheckedLoad(cluster)) {
            load.awaitProgress("at first");
            TestNode leader = cluster.leader();

            leader.kill();

            load.awaitProgress("without the leader");
            cluster.recover();
            load.awaitProgress("after it has rejoined");
            load.stopAndCheck();
            assertThat(load.failures())
                    .filteredOn(failure -> failure.node() != leader.id())
                    .isEmpty();
        }
    }

    @Test
    @Tag("long")
    void sessionsAtFollowersSurviveTheLeaderButItsSnapshotsDoNot() throws SQLException {
        TestNode leader = cluster.leader();
        List<TestNode> followers = cluster.followers();
        String started = "SELECT pg_postmaster_start_time()";
        List<String> before = followers.getLast().queryPostgres(started);
        try (Connection idle = followers.getFirst().connect("local");
                Connection inBlock = followers.getFirst().connect("leader");
                Connection reader = followers.getLast().connect("local")) {
            execute(idle, "INSERT INTO item VALUES (1)");
            execute(inBlock, "BEGIN ISOLATION LEVEL REPEATABLE READ", "INSERT INTO item VALUES (-1)");
            cluster.execute("CREATE UNLOGGED TABLE scratch AS SELECT 1");
            cluster.execute("BEGIN", "CREATE TABLE prepared ()", "PREPARE TRANSACTION 'kept'");
            leader.sendIncompleteRecord();

            leader.kill();

            execute(idle, "INSERT INTO item VALUES (2)");
            String token = query(idle, "SHOW omnisql.applied_index").getFirst();
            execute(reader, "SET omnisql.not_before = '" + token + "'");
            assertThat(query(reader, "SELECT id FROM item ORDER BY id")).containsExactly("1", "2");
            assertThatThrownBy(() -> execute(inBlock, "COMMIT")).isInstanceOf(SQLException.class);
            assertThat(query(inBlock, "SELECT id FROM item ORDER BY id")).containsExactly("1", "2");
            execute(inBlock, "COMMIT PREPARED 'kept'", "TABLE prepared");
            assertThat(query(inBlock, "TABLE scratch"))
                    .as("a table that was declared unlogged")
                    .containsExactly("1");
        }
        assertThat(followers.getLast().queryPostgres(started))
                .as("a standby is promoted, or follows the new primary, without a restart")
                .isEqualTo(before);
    }

    @Test
    @Tag("long")
    void clientsOfAGatewayNoticeNoLossOfTheLeader() throws IOException, SQLException {
        TestNode gateway = cluster.addGateway(11);
        await().atMost(TIMEOUT).until(gateway::isReady);
        try (var load = new CheckedLoad(cluster, List.of(gateway.id()))) {
            for (Consumer<TestNode> loss :
                    List.<Consumer<TestNode>>of(TestNode::stop, TestNode::pause, TestNode::kill)) {
                load.awaitProgress("with all members");
                cluster.recover();

                loss.accept(cluster.leader());

                load.awaitProgress("without the leader");
            }
            cluster.recover();
            load.stopAndCheck();
            assertThat(load.failures()).isEmpty();
        } finally {
            cluster.removeGateways();
        }
    }

    @TestFactory
    @Tag("long")
    List<DynamicTest> statesOfPostgresRecoveryTestsSurviveCrashes() throws Exception {
        try (var scenarios = new RecoveryScenarios(cluster)) {
            return scenarios.crash();
        }
    }

    @Test
    @Tag("long")
    void killOfAllNodesLosesNothing() throws SQLException {
        try (var load = new CheckedLoad(cluster)) {
            load.awaitProgress("at first");

            cluster.running().forEach(TestNode::pause);
            cluster.running().forEach(TestNode::kill);
            cluster.recover();

            load.awaitProgress("after the restart");
            load.stopAndCheck();
        }
    }

    @Test
    @Tag("long")
    void isolatedLeaderSendsWritersElsewhereAndAnswersLocalReads() throws SQLException {
        TestNode isolated = cluster.leader();
        TestNode other = cluster.followers().getFirst();

        cluster.isolate(isolated.id());

        await().atMost(TIMEOUT).until(() -> !isolated.isReady());
        assertThat(isolated.get("/q/health/ready")).containsIgnoringWhitespaces("\"waitsForLeader\":true");
        var _ = cluster.awaitLeaderOtherThan(isolated.id());
        cluster.awaitReady(other);
        String hosts = "jdbc:postgresql://127.0.0.1:%d,127.0.0.1:%d/omnisql?targetServerType=primary"
                .formatted(isolated.sqlPort(), other.sqlPort());
        try (Connection writer = DriverManager.getConnection(hosts, TestCluster.ROLE, TestCluster.PASSWORD);
                Connection reader = isolated.connect("leader")) {
            execute(writer, "INSERT INTO item VALUES (1)");
            assertThat(inHotStandby(reader)).as("what libpq looks at").isEqualTo("on");
            assertThat(query(reader, "/* omnisql: read_level=local */ TABLE item"))
                    .isEmpty();
            execute(reader, "SET omnisql.timeout = '200ms'");
            for (String sql : List.of("TABLE item", "INSERT INTO item VALUES (2)")) {
                assertThatThrownBy(() -> execute(reader, sql)).hasFieldOrPropertyWithValue("SQLState", "57P03");
            }
            execute(reader, "RESET omnisql.timeout", "SET omnisql.read_level = local");
            assertThat(query(reader, "TABLE item")).isEmpty();

            cluster.recover();

            execute(reader, "INSERT INTO item VALUES (3)");
            assertThat(inHotStandby(reader)).isEqualTo("off");
        }
    }

    @Test
    @Tag("long")
    void followerThatOnlyHearsItsLeaderSendsWritersElsewhere() throws SQLException {
        TestNode leader = cluster.leader();
        TestNode mute = cluster.followers().getFirst();

        cluster.ids().forEach(peer -> cluster.cutOneWay(mute.id(), peer));

        try (Connection writer = leader.connect("leader")) {
            await().atMost(TIMEOUT).until(() -> {
                execute(writer, "INSERT INTO item VALUES (1)");
                return !mute.isReady();
            });
        }
        try (Connection session = mute.connect("local")) {
            assertThat(inHotStandby(session)).isEqualTo("on");
        }
    }

    private static String inHotStandby(Connection session) throws SQLException {
        return String.valueOf(session.unwrap(PGConnection.class).getParameterStatus("in_hot_standby"));
    }

    /** PostgreSQL makes a commit visible when its wait is cancelled, and reports success. */
    @Test
    @Tag("long")
    void commitThatIsCancelledWithoutAMajorityIsNeverSeen() throws SQLException {
        TestNode leader = cluster.leader();
        var steps = new ReplicationSteps(leader);
        try (Connection writer = leader.connect("leader");
                Connection reader = leader.connect("local")) {
            execute(writer, "SET client_min_messages = error"); // Hides PostgreSQL's warning from the session.
            PendingStatement commit = undecidedCommit(cluster, leader, writer, "INSERT INTO item VALUES (1)");
            assertThat(query(reader, "SELECT count(*) FROM item"))
                    .as("local reads still work")
                    .containsExactly("0");

            leader.queryPostgres(
                    "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND usename = 'app'");
            leader.awaitInPostgres("count(*) = 1 FROM item");
            var read = new PendingStatement(reader, "SELECT count(*) FROM item");
            cluster.awaitLeaderOtherThan(leader.id());
            cluster.execute("INSERT INTO item VALUES (2)", "DELETE FROM item WHERE id = 2");
            cluster.recover();

            assertThat(commit.answer()).startsWith("error");
            assertThat(read.answer()).isNotEqualTo("1");
        }
        assertThat(leader.queryPostgres("TABLE item")).isEmpty();
        String undoing = PostgresPrograms.rewindsByDefault() ? "rewound" : "snapshot-installed";
        assertThat(steps.names()).containsSubsequence("deposed", undoing, "standby-started");
    }

    /** PostgreSQL itself answers both statements without waiting for its synchronous standby. */
    @Test
    @Tag("long")
    void sequenceValuesAndAsynchronousCommitsWaitForAMajority() throws SQLException {
        cluster.execute("CREATE SEQUENCE ticket");
        TestNode leader = cluster.leader();
        try (Connection counting = leader.connect("leader");
                Connection hasty = leader.connect("leader")) {
            execute(counting, "SET omnisql.replay = off", "BEGIN", "SELECT 1");
            execute(hasty, "SET omnisql.replay = off");
            execute(hasty, "SET synchronous_commit = off", "BEGIN", "INSERT INTO item VALUES (1)");

            cluster.isolate(leader.id());
            var value = new PendingStatement(counting, "SELECT nextval('ticket')");
            var commit = new PendingStatement(hasty, "COMMIT");
            cluster.awaitLeaderOtherThan(leader.id());
            List<String> next = cluster.query("SELECT nextval('ticket')");
            cluster.recover();

            assertThat(next).containsExactly("1");
            assertThat(value.answer()).startsWith("error");
            assertThat(commit.answer()).startsWith("error");
        }
        assertThat(cluster.query("TABLE item")).isEmpty();
    }

    @Test
    @Tag("long")
    void handoverAndShutdownOfTheLeaderNeedNoRewindOrSnapshot() throws SQLException {
        List<ReplicationSteps> steps =
                cluster.running().stream().map(ReplicationSteps::new).toList();
        try (var load = new CheckedLoad(cluster)) {
            load.awaitProgress("at first");
            TestNode first = cluster.leader();
            var ofFirst = new ReplicationSteps(first);

            new Administration(cluster).handOver(first.id());

            load.awaitProgress("after the handover");
            cluster.awaitReady();
            assertThat(ofFirst.names()).containsSubsequence("handover-stopped", "rejoined-directly");
            assertThat(load.failures()).as("errors of clients").isEmpty();

            stopDuringTransactions(cluster.leader(), cluster.followers().getFirst());

            load.awaitProgress("after the shutdown");
            cluster.recover();
            load.stopAndCheck();
        }
        assertThat(steps).flatMap(ReplicationSteps::names).doesNotContain("snapshot-fetched", "rewind-recorded");
    }

    /** The transactions last longer than a handover waits. */
    private static void stopDuringTransactions(TestNode leader, TestNode follower) throws SQLException {
        try (Connection own = leader.connect("leader");
                Connection relayed = follower.connect("leader")) {
            execute(own, "BEGIN", "INSERT INTO item VALUES (1)");
            execute(relayed, "BEGIN", "INSERT INTO item VALUES (2)");

            CompletableFuture<Void> stop = CompletableFuture.runAsync(leader::stop, Thread::startVirtualThread);

            await().atMost(TIMEOUT).until(() -> !leader.isReady());
            execute(own, "INSERT INTO item VALUES (3)", "COMMIT");
            execute(relayed, "SELECT pg_sleep(5)", "COMMIT");
            assertThat(stop).succeedsWithin(TIMEOUT);
            assertThat(query(relayed, "SELECT id FROM item ORDER BY id")).containsExactly("1", "2", "3");
        }
    }
}
