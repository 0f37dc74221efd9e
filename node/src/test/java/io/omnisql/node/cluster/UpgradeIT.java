package io.omnisql.node.cluster;

import static io.omnisql.node.cluster.Upgrades.awaitApplied;
import static io.omnisql.node.cluster.Upgrades.awaitProblem;
import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.postgres.server.TestSidecar;
import io.omnisql.testkit.Folders;
import io.omnisql.testkit.NeedsPostgres17;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades from all releases that the git history has. */
@EnabledIfSystemProperty(named = "test.upgrade", matches = "true", disabledReason = "./run-tests.sh upgrade runs it")
@NeedsPostgres17
class UpgradeIT {
    @TempDir
    Path folder;

    @Test
    void oldestReleaseMigratesWithAFollowerBehind() throws IOException, SQLException {
        try (TestCluster cluster = Upgrades.startOld(Release.STATEMENTS, folder, 3);
                var data = new OldData(cluster)) {
            data.storeSchema(Release.STATEMENTS);
            cluster.followers().getFirst().stop();
            data.store(
                    "CREATE TABLE late (at timestamptz DEFAULT now())",
                    "INSERT INTO item (name) SELECT 'late' WHERE now() > '2000-01-01'");
            Upgrades.killWhenApplied(cluster.running());

            cluster.useProgram(null);
            cluster.startAll();

            data.assertKept();
        }
    }

    @Test
    void killsAtEveryStepLoseNothing() throws IOException, SQLException {
        try (TestCluster cluster = Upgrades.startOld(Release.ROW_CHANGES, folder, 3);
                var data = new OldData(cluster)) {
            data.storeSchema(Release.ROW_CHANGES);
            cluster.running().parallelStream().forEach(TestNode::stop);
            cluster.useProgram(null);

            for (String step : List.of("sealed", "converting", "converted", "finishing", "finished", "promoted")) {
                startUntil(cluster, "step=" + step).kill();
                cluster.running().forEach(TestNode::kill);
            }
            cluster.startAll();

            data.assertKept();
        }
    }

    /** Returns the first node that has logged the text, in this run or an earlier one. */
    private static TestNode startUntil(TestCluster cluster, String text) {
        cluster.ids().forEach(id -> cluster.node(id).start());
        return Awaitility.await(text)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(2))
                .until(
                        () -> cluster.running().stream()
                                .filter(node -> node.logTail().contains(text))
                                .findFirst(),
                        node -> node.isPresent())
                .orElseThrow();
    }

    @Test
    void entryThatNoNodeHasAppliedIsRefusedUntilTheOldReleaseHasAppliedIt() throws IOException, SQLException {
        try (TestCluster cluster = Upgrades.startOld(Release.ROW_CHANGES, folder, 3);
                var data = new OldData(cluster)) {
            data.storeSchema(Release.ROW_CHANGES);
            killWithUnappliedEntry(cluster, "INSERT INTO note (text) VALUES ('decided')");
            data.storeInPlainPostgres("INSERT INTO note (text) VALUES ('decided')");

            cluster.useProgram(null);
            cluster.ids().forEach(id -> cluster.node(id).start());
            for (TestNode node : cluster.running()) {
                awaitProblem(node, "Upgrade refused: no member is known to have applied", "with the old release");
            }
            cluster.running().forEach(TestNode::stop);
            cluster.useProgram(Release.ROW_CHANGES.jar());
            awaitApplied(cluster.startAll().running());
            cluster.running().forEach(TestNode::stop);
            cluster.useProgram(null);
            cluster.startAll();

            data.assertKept();
        }
    }

    /** The old release records each applied entry in this table, so a lock on it stops all nodes from applying. */
    private static void killWithUnappliedEntry(TestCluster cluster, String write) throws SQLException {
        awaitApplied(cluster.running());
        long applied = cluster.leader().statusNumber("appliedIndex");
        List<Connection> sessions = new ArrayList<>(List.of(cluster.leader().connect("leader")));
        for (TestNode node : cluster.running()) {
            sessions.add(node.connectToPostgres());
            TestCluster.execute(sessions.getLast(), "BEGIN", "LOCK TABLE omnisql.requests IN SHARE MODE");
        }
        var pending = new PendingStatement(sessions.getFirst(), write);
        Awaitility.await("the write is decided")
                .atMost(TIMEOUT)
                .until(() -> cluster.running().stream().allMatch(node -> node.statusNumber("decidedIndex") > applied));
        cluster.running().forEach(TestNode::kill);
        assertThat(pending.answer()).startsWith("error");
        for (Connection session : sessions) {
            session.abort(Runnable::run);
        }
    }

    @Test
    void changedMembersMigrateWithoutOneOfThemWhichFollowsLaterLikeTheReadReplica() throws IOException, SQLException {
        try (TestCluster cluster = Upgrades.startOld(Release.ROW_CHANGES, folder, 3);
                var data = new OldData(cluster)) {
            var admin = new Administration(cluster);
            data.storeSchema(Release.ROW_CHANGES);
            cluster.awaitReady(cluster.addReader(5));
            cluster.node(5).stop();
            cluster.addNode(4);
            admin.join(4);
            admin.reconfigure(2, List.of(2, 3, 4));
            cluster.removeNode(1);
            data.store("INSERT INTO note (text) VALUES ('in the second configuration')");
            ClusterMembership members = admin.configuration(4);
            awaitApplied(cluster.running());
            cluster.running().forEach(TestNode::stop);

            cluster.useProgram(null);
            cluster.node(4).start();
            awaitProblem(cluster.node(4), "Upgrade: member 2 does not answer; member 3 does not answer");
            cluster.node(3).start();
            cluster.awaitReady();
            data.store("INSERT INTO note (text) VALUES ('with two members')");
            cluster.startAll();

            assertThat(List.of(2, 3, 4, 5))
                    .allSatisfy(id -> assertThat(admin.configuration(id)).isEqualTo(members));
            assertThat(admin.voting()).containsExactly(2, 3, 4);
            assertThat(admin.state(5)).isEqualTo("Reading");
            data.assertKept();
        }
    }

    @Test
    void singleNodeMigratesWithPostgresInASidecar() throws IOException, SQLException {
        try (TestCluster cluster = Upgrades.startOld(Release.ROW_CHANGES, folder, 1);
                var data = new OldData(cluster)) {
            data.storeSchema(Release.ROW_CHANGES);
            TestNode node = cluster.node(1);
            node.stop();
            for (Path path : Folders.contents(node.folder())) { // Both containers of a pod run as one user.
                Files.setOwner(path, Files.getOwner(folder));
            }

            try (TestSidecar sidecar = TestSidecar.start(node.folder())) {
                node.set("OMNISQL_POSTGRES_MODE", "external");
                node.set(
                        "OMNISQL_POSTGRES_CONTROL_FOLDER",
                        sidecar.controlFolder().toString());
                node.set(
                        "OMNISQL_POSTGRES_SOCKET_FOLDER",
                        node.folder().resolve("s").toString());
                cluster.useProgram(null);
                cluster.startAll();

                data.assertKept();
            }
        }
    }

    /** The embedded PostgreSQL has a much older ICU than a system's. */
    @Test
    void nodeWithAnotherIcuIsReadyOnlyWhileNoDatabaseUsesIt() throws IOException, SQLException {
        PostgresPrograms.assumeAvailable();
        try (TestCluster cluster = TestCluster.start(folder, 3, PostgresPrograms.settings())) {
            TestNode other = cluster.followers().getFirst();
            other.stop();
            PostgresPrograms.settings().keySet().forEach(setting -> other.set(setting, ""));
            cluster.startAll();

            cluster.execute("CREATE TABLE word (text text COLLATE unicode PRIMARY KEY)");
            awaitProblem(other, "other collation versions than the primary");
            assertThat(cluster.running()).filteredOn(TestNode::isReady).hasSize(2);

            cluster.execute("DROP TABLE word");
            cluster.awaitReady();
        }
    }
}
