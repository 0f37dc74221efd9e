package io.omnisql.node.cluster;

import static io.omnisql.node.cluster.PendingStatement.undecidedCommit;
import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.node.replication.role.Discard;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.Executors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A node finds damage in its files, passes it to no other node, and replaces its copy unless it is the last one. */
@Tag("long")
@Tag("full")
class DamageIT {
    private static final String COUNT = "SELECT count(*) FROM item";

    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    @BeforeAll
    static void startThreeNodes() throws IOException {
        var settings = new HashMap<>(PostgresPrograms.settings());
        settings.put("OMNISQL_POSTGRES_ALLOW_UNLOGGED", "true"); // The checks must skip their files.
        cluster = TestCluster.start(folder, 3, settings);
    }

    @BeforeEach
    void createTable() throws SQLException {
        cluster.recover();
        cluster.execute("DROP TABLE IF EXISTS item");
        Damage.createTable(cluster, "item");
    }

    @Test
    void leaderThatReadsAnInvalidPageResignsAndReplacesItsCopy() throws Exception {
        TestNode leader = cluster.leader();
        var steps = new ReplicationSteps(leader);
        leader.executeInPostgres("CREATE EXTENSION pg_buffercache");
        leader.executeInPostgres(
                "SELECT pg_buffercache_evict(bufferid) FROM pg_buffercache WHERE relfilenode = pg_relation_filenode('item')");
        Damage.overwritePage(leader, "item");

        assertThatThrownBy(() -> leader.queryPostgres(COUNT)).hasMessageContaining("invalid page");

        awaitHealed(steps);
        assertThat(leader.folder().resolve("postgresql/log/postgresql.log"))
                .content()
                .contains("page verification failed");
        assertThat(leader.get("/q/metrics"))
                .contains("omnisql_copy_damaged 0.0")
                .containsPattern("omnisql_copy_damage_found_total [1-9]");
    }

    @Test
    void backgroundCheckFindsAPageOfZeros() throws Exception {
        TestNode follower = cluster.followers().getFirst();
        var steps = new ReplicationSteps(follower);
        Damage.zeroPage(follower, "item");
        follower.kill();
        follower.set("OMNISQL_VERIFY_PERIOD", "2s");
        follower.start();
        follower.set("OMNISQL_VERIFY_PERIOD", "6h");

        awaitHealed(steps);
        follower.kill(); // In the other tests, damage must stay unnoticed for a while.
    }

    @Test
    void majorityKeepsItsCopiesAgainstOneMemberWithMorePages() throws Exception {
        cluster.execute("CREATE TABLE empty (id int) WITH (autovacuum_enabled = off)");
        cluster.awaitReady();
        TestNode leader = cluster.leader();
        TestNode odd = cluster.followers().getFirst();
        List<ReplicationSteps> steps =
                cluster.running().stream().map(ReplicationSteps::new).toList();
        Files.write(Damage.file(odd, "empty"), Files.readAllBytes(Damage.file(odd, "item")));

        assertThat(Damage.verify(odd).path("message").asString()).contains("this node has pages", "a majority lacks");
        assertWithholds(odd);
        TestNode healthy = cluster.followers().getLast();
        for (TestNode node : List.of(leader, healthy)) {
            assertThat(Damage.verify(node).path("message").asString())
                    .contains("[" + odd.id() + "]", "a majority lacks");
            assertThat(node.get("/v1/status")).contains("copies_differ");
            assertThat(node.isReady()).isTrue();
        }

        assertThat(leader.queryPostgres("SELECT count(*) FROM empty")).containsExactly("0");
        cluster.execute("DROP TABLE empty");
        assertThat(Damage.verify(leader).path("state").asString()).isEqualTo("intact");
        assertThat(leader.get("/v1/status")).doesNotContain("copies_differ");
        assertThat(steps).allSatisfy(ofNode -> assertThat(ofNode.names()).isEmpty());
        assertThat(Damage.verify(odd).path("state").asString()).isEqualTo("intact");
        cluster.awaitReady(odd);
    }

    private static void assertWithholds(TestNode odd) throws SQLException {
        assertThat(odd.isReady()).isFalse();
        assertThat(odd.get("/v1/status")).contains("copies_differ");
        assertThat(odd.order("/admin/v1/snapshot", "{}").body()).contains("may have a damaged copy");
        assertThat(odd.queryPostgres("SELECT count(*) FROM empty")).containsExactly(Damage.ROWS);
        try (Connection client = odd.connect("local")) {
            assertThat(TestCluster.query(client, "SELECT count(*) FROM empty")).containsExactly("0");
        }
    }

    /** The administrator has decided that the majority is wrong. */
    @Test
    void memberWithMorePagesServesAgainWhenNoOtherHasData() throws Exception {
        cluster.execute("CREATE TABLE chosen (id int) WITH (autovacuum_enabled = off)");
        cluster.awaitReady();
        TestNode odd = cluster.followers().getFirst();
        List<TestNode> others = List.of(cluster.leader(), cluster.followers().getLast());
        Files.write(Damage.file(odd, "chosen"), Files.readAllBytes(Damage.file(odd, "item")));
        assertThat(Damage.verify(cluster.leader()).path("message").asString()).contains("a majority lacks");
        assertThat(odd.isReady()).isFalse();

        others.forEach(TestNode::kill);
        for (TestNode node : others) {
            Files.move(node.postgresData(), folder.resolve("wrong-" + node.id()));
            node.start();
        }

        cluster.awaitReady();
        for (TestNode node : cluster.running()) {
            assertThat(node.queryPostgres("SELECT count(*) FROM chosen")).containsExactly(Damage.ROWS);
        }
    }

    @Test
    void leaderWithMorePagesStepsDown() throws Exception {
        cluster.execute("CREATE TABLE led (id int) WITH (autovacuum_enabled = off)");
        cluster.awaitReady();
        TestNode odd = cluster.leader();
        TestNode healthy = cluster.followers().getFirst();
        Files.write(Damage.file(odd, "led"), Files.readAllBytes(Damage.file(odd, "item")));

        var _ = Damage.verify(healthy);

        TestNode next = cluster.awaitLeaderOtherThan(odd.id());
        cluster.awaitReady(next);
        assertThat(next.queryPostgres("SELECT count(*) FROM led")).containsExactly("0");
        cluster.execute("DROP TABLE led");
        cluster.awaitReady();
    }

    @Test
    void shortFileWaitsForASecondWitnessAndStaysOnDiskAfterItsReplacement() throws Exception {
        TestNode damaged = cluster.followers().getFirst();
        var steps = new ReplicationSteps(damaged);
        Path file = damaged.postgresData().relativize(Damage.file(damaged, "item"));
        cluster.followers().getLast().kill();
        Damage.shorten(damaged, "item");

        assertThat(Damage.verify(damaged).path("message").asString()).contains("the other members must run");
        assertThat(damaged.isReady()).isFalse();
        try (Connection client = damaged.connect("local")) {
            assertThat(TestCluster.query(client, COUNT)).containsExactly(Damage.ROWS);
        }
        assertThat(damaged.order("/admin/v1/snapshot", "{}").body()).contains("may have a damaged copy");
        assertThat(steps.names()).isEmpty();
        long discarded = Damage.timesLogged(damaged, Discard.LINE + "damaged");

        cluster.recover();

        awaitHealed(steps);
        assertThat(Damage.timesLogged(damaged, Discard.LINE + "damaged")).isEqualTo(discarded + 1);
        if (folder.toFile().getUsableSpace() > folder.toFile().getTotalSpace() / 4) {
            assertThat(damaged.folder().resolve("postgresql/pgdata.replaced").resolve(file))
                    .hasSize(10 * 8192);
        }
    }

    @Test
    void damagedWitnessKeepsServingBesideAMemberThatWithholdsItsCopy() throws Exception {
        Damage.createTable(cluster, "broken");
        TestNode witness = cluster.leader();
        TestNode lacking = cluster.followers().getFirst();
        cluster.followers().getLast().kill();
        Damage.shorten(lacking, "item");
        assertThat(Damage.verify(lacking).path("message").asString()).contains("the other members must run");
        long kept = Damage.timesLogged(witness, "No member has an intact copy");

        Damage.overwritePage(witness, "broken");
        assertThat(Damage.verify(witness).path("state").asString()).isEqualTo("damaged");

        assertThat(Damage.timesLogged(witness, "No member has an intact copy")).isGreaterThan(kept);
        try (Connection client = lacking.connect("local")) {
            assertThat(TestCluster.query(client, COUNT)).containsExactly(Damage.ROWS);
            TestCluster.execute(client, "DROP TABLE broken, item");
        }
        assertThat(Damage.verify(witness).path("state").asString()).isEqualTo("intact");
        assertThat(Damage.verify(lacking).path("state").asString()).isEqualTo("intact");
    }

    @Test
    void tieKeepsBothCopiesUntilTheAdministratorRemovesOne(@TempDir Path ofTwo) throws Exception {
        try (TestCluster two = TestCluster.start(ofTwo, 2, PostgresPrograms.settings())) {
            two.execute("CREATE TABLE empty (id int) WITH (autovacuum_enabled = off)");
            Damage.createTable(two, "item");
            TestNode healthy = two.leader();
            TestNode odd = two.followers().getFirst();
            // The leader's pages have all hint bits, so a read at the next primary puts none of them into the WAL.
            Files.write(Damage.file(odd, "empty"), Files.readAllBytes(Damage.file(healthy, "item")));

            assertThat(Damage.verify(healthy).path("message").asString()).contains("half of the members lack");

            two.awaitReady(two.awaitLeaderOtherThan(healthy.id()));
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(() -> healthy.get("/q/health/ready").contains("may be damaged"));
            assertThat(healthy.get("/v1/status")).contains("copies_differ");
            assertThat(healthy.queryPostgres("SELECT count(*) FROM empty")).containsExactly("0");
            assertThat(odd.queryPostgres("SELECT count(*) FROM empty")).containsExactly(Damage.ROWS);
            two.execute("CREATE TABLE later ()");

            odd.kill();
            Files.move(odd.postgresData(), ofTwo.resolve("wrong"));
            odd.start();

            two.awaitReady();
            for (TestNode node : two.running()) {
                assertThat(node.queryPostgres("SELECT count(*) FROM empty")).containsExactly("0");
            }
        }
    }

    /** PostgreSQL's backup objects to both pages. */
    @Test
    void tornMapAndInvalidPageOfAnOrphanAreNoDamageAndPreventNoSnapshot() throws Exception {
        TestNode leader = cluster.leader();
        Path file = Damage.file(leader, "item");
        Path orphan = Files.copy(file, file.resolveSibling("4000000001"), StandardCopyOption.COPY_ATTRIBUTES);
        Damage.tear(orphan);
        Damage.tear(file.resolveSibling(file.getFileName() + "_fsm"));
        long taken = Damage.timesLogged(leader, "Snapshot taken");

        assertThat(Damage.verify(leader).path("state").asString()).isEqualTo("intact");
        assertThat(leader.order("/admin/v1/snapshot", "{}").statusCode()).isEqualTo(200);

        Awaitility.await().atMost(TIMEOUT).until(() -> Damage.timesLogged(leader, "Snapshot taken") > taken);
        Files.delete(orphan);
    }

    /** The third node is down, so only the target of the rewind has the pages. */
    @Test
    void rewindDoesNotCopyAShortFile() throws Exception {
        PostgresPrograms.assumeAvailable();
        TestNode former = isolatedFormerLeaderThatNeedsARewind();
        TestNode source = cluster.leader();
        Path file = former.postgresData().resolve(source.postgresData().relativize(Damage.file(source, "item")));
        long size = Files.size(file);
        long logged = Damage.timesLogged(source);
        var steps = new ReplicationSteps(source);
        var formerSteps = new ReplicationSteps(former);
        Damage.shorten(source, "item");
        cluster.followers().stream().filter(node -> node.id() != former.id()).forEach(TestNode::kill);

        cluster.heal();

        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() -> Damage.timesLogged(source) > logged
                        || formerSteps.names().contains("rewound"));
        assertThat(file).hasSize(size);
        cluster.recover();
        awaitHealed(steps);
    }

    @Test
    void rewindCopiesATruncationByVacuum() throws Exception {
        PostgresPrograms.assumeAvailable();
        TestNode former = isolatedFormerLeaderThatNeedsARewind();
        TestNode source = cluster.leader();
        cluster.execute("DELETE FROM item");
        Awaitility.await().atMost(TIMEOUT).untilAsserted(() -> {
            cluster.execute("VACUUM item");
            assertThat(Damage.file(source, "item")).isEmptyFile();
        });
        long logged = Damage.timesLogged(source);
        var steps = new ReplicationSteps(former);

        cluster.recover();

        assertThat(steps.names()).contains("rewound");
        assertThat(Damage.timesLogged(source)).isEqualTo(logged);
    }

    private static TestNode isolatedFormerLeaderThatNeedsARewind() throws SQLException {
        TestNode former = cluster.leader();
        try (Connection writer = former.connect("leader")) {
            undecidedCommit(cluster, former, writer, "CREATE TABLE undecided ()");
            former.kill();
        }
        cluster.awaitReady(cluster.awaitLeaderOtherThan(former.id()));
        former.start();
        return former;
    }

    /** The other follower is the first choice as the source. */
    @Test
    void nodeWithoutItsControlFileGetsNoSnapshotThatLacksAFile() throws Exception {
        TestNode target = cluster.followers().getFirst();
        TestNode source = cluster.followers().getLast();
        var targetSteps = new ReplicationSteps(target);
        var sourceSteps = new ReplicationSteps(source);

        Files.delete(Damage.file(source, "item"));
        Files.delete(target.postgresData().resolve("global/pg_control"));

        awaitSnapshot(targetSteps);
        cluster.awaitReady(target);
        assertThat(target.queryPostgres(COUNT)).containsExactly(Damage.ROWS);
        awaitHealed(sourceSteps);
        assertThat(targetSteps.names()).containsOnlyOnce("snapshot-installed");
    }

    @Test
    void nodeThatAdmitsNoSessionStaysDamagedAcrossARestartUntilItGetsASnapshot() throws Exception {
        TestNode follower = cluster.followers().getFirst();
        long logged = Damage.timesLogged(follower);
        cluster.isolate(follower.id());
        Files.delete(follower.postgresData().resolve("global/pg_filenode.map"));
        Awaitility.await("damage is found").atMost(TIMEOUT).until(() -> Damage.timesLogged(follower) > logged);

        follower.kill();
        var steps = new ReplicationSteps(follower);
        follower.start();

        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() -> follower.get("/q/health/ready").contains("is damaged"));
        assertThat(follower.isReady()).isFalse();
        cluster.heal();
        awaitHealed(steps);
        assertThat(steps.names()).startsWith("snapshot-fetched");
    }

    @Test
    void clusterWhoseCopiesAreAllDamagedKeepsThemUntilTheTableIsDropped() throws Exception {
        for (TestNode node : cluster.running()) {
            Damage.overwritePage(node, "item");
        }
        TestNode leader = cluster.leader();
        var steps = new ReplicationSteps(leader);

        assertThat(Damage.verify(cluster.followers().getFirst())
                        .at("/findings/0/kind")
                        .asString())
                .isEqualTo("INVALID_PAGE");

        Awaitility.await("the requests for a snapshot have revealed the damage of the others")
                .atMost(TIMEOUT)
                .until(() -> cluster.running().stream()
                        .allMatch(node -> node.get("/q/metrics").contains("omnisql_copy_damaged 1.0")));
        Awaitility.await("a damaged copy serves")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> cluster.execute("DROP TABLE IF EXISTS item"));
        assertThat(steps.names()).doesNotContain("snapshot-installed");

        assertThat(Damage.verify(cluster.leader()).path("state").asString()).isEqualTo("intact");
        Awaitility.await("the others replace their copies")
                .atMost(TIMEOUT)
                .until(() -> cluster.running().stream()
                        .allMatch(node -> node.get("/q/metrics").contains("omnisql_copy_damaged 0.0")));
    }

    @Test
    void changingFilesOrphansAndFakedReportsAreNoDamage() throws Exception {
        Path file = Damage.file(cluster.leader(), "item");
        Path orphan = Files.copy(file, file.resolveSibling("4000000000"), StandardCopyOption.COPY_ATTRIBUTES);
        String report = "invalid page in block 7 of relation "
                + cluster.leader().postgresData().relativize(file);
        assertThatThrownBy(() -> cluster.execute("DO $$BEGIN RAISE '" + report + "' USING ERRCODE = 'XX001'; END$$"))
                .hasMessageContaining(report);
        List<ReplicationSteps> steps =
                cluster.running().stream().map(ReplicationSteps::new).toList();

        try (var threads = Executors.newSingleThreadExecutor()) {
            var load = threads.submit(() -> changeFiles(Integer.getInteger("damage.rounds", 4)));
            do {
                for (TestNode node : cluster.running()) {
                    JsonNode result = Damage.verify(node);
                    assertThat(result.path("state").asString()).as("%s", result).isEqualTo("intact");
                }
            } while (!load.isDone());
            load.get();
        }

        assertThat(Damage.verify(cluster.leader()).path("comparedMembers")).hasSize(2);
        assertThat(steps).allSatisfy(ofNode -> assertThat(ofNode.names()).isEmpty());
        Files.delete(orphan);
    }

    private static int changeFiles(int rounds) throws SQLException {
        for (int round = 0; round < rounds; round++) {
            cluster.execute(
                    "CREATE TABLE bulk AS TABLE item",
                    "CREATE UNLOGGED TABLE scratch AS TABLE item",
                    "CREATE TEMPORARY TABLE own AS TABLE item",
                    "CREATE INDEX CONCURRENTLY ON bulk USING gin ((ARRAY[id]))",
                    "CREATE INDEX ON bulk USING hash (id)",
                    "DELETE FROM bulk WHERE id > 100",
                    "VACUUM bulk",
                    "INSERT INTO bulk TABLE item",
                    "VACUUM FULL item",
                    "TRUNCATE bulk",
                    "DROP TABLE bulk, scratch");
        }
        return rounds;
    }

    private static void awaitSnapshot(ReplicationSteps steps) {
        Awaitility.await("a snapshot is installed")
                .atMost(TIMEOUT)
                .until(() -> steps.names().contains("snapshot-installed"));
    }

    private static void awaitHealed(ReplicationSteps steps) throws SQLException {
        awaitSnapshot(steps);
        cluster.awaitReady();
        for (TestNode node : cluster.running()) {
            assertThat(node.queryPostgres(COUNT)).as("node %d", node.id()).containsExactly(Damage.ROWS);
        }
    }
}
