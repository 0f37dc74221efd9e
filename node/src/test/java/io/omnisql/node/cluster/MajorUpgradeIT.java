package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.admin.UpgradeRequest;
import io.omnisql.admin.UpgradeStatus.Phase;
import io.omnisql.testkit.NeedsPostgres17;
import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Three members with backups and a read replica go from PostgreSQL 17 to 18, after attempts that fail. The tests depend on their order. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
@Tag("full")
@NeedsPostgres17
class MajorUpgradeIT {
    private static final List<Integer> MEMBERS = List.of(1, 2, 3);
    private static final String ITEMS = "SELECT id FROM item ORDER BY id";
    private static final String INSERT = "INSERT INTO item DEFAULT VALUES RETURNING id";

    /** The ids of all acknowledged rows. */
    private static final Set<String> WRITTEN = ConcurrentHashMap.newKeySet();

    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    @BeforeAll
    static void start() throws IOException, SQLException {
        UpgradeClient.nextPrograms();
        var settings = new HashMap<>(PostgresPrograms.settings());
        settings.put("OMNISQL_POSTGRES_PARAMETERS_WAL_LEVEL", "logical");
        settings.put(
                "OMNISQL_BACKUP_LOCATION",
                Files.createDirectories(folder.resolve("backups")).toString());
        cluster = TestCluster.start(folder, MEMBERS.size(), settings);
        Administration.accepted(cluster.leader().order("/admin/v1/roles", "{\"name\":\"app\",\"replication\":true}"));
        cluster.execute(
                "CREATE TABLE item (id serial PRIMARY KEY)",
                "CREATE EXTENSION citext",
                "CREATE TABLE page (words tsvector)",
                "CREATE ROLE auditor LOGIN PASSWORD 'from before'",
                "ALTER DATABASE omnisql SET role = app");
        WRITTEN.addAll(insertWithKey());
        cluster.addReader(4);
    }

    @BeforeEach
    void recover() {
        cluster.recover();
        new BackupClient(cluster.leader()).awaitRestorable();
    }

    private static List<String> insertWithKey() throws SQLException {
        try (Connection session = cluster.leader().connect("leader")) {
            TestCluster.execute(session, "SET omnisql.idempotency_key = 'once'");
            return TestCluster.query(session, INSERT);
        }
    }

    private static UpgradeClient leader() {
        return new UpgradeClient(cluster.leader());
    }

    private static UpgradeClient memberAfter(UpgradeClient other) {
        return new UpgradeClient(cluster.node(other.node().id() % MEMBERS.size() + 1));
    }

    /** Writes nothing. */
    private static void assertAllRun(int version, Phase phase) throws SQLException {
        for (TestNode node : cluster.running()) {
            new UpgradeClient(node)
                    .awaitStatus(status ->
                            status.version() == version && (status.phase() == phase || !MEMBERS.contains(node.id())));
            await("node " + node.id() + " is ready").atMost(TIMEOUT).until(node::isReady);
            try (Connection session = node.connect("linearizable")) {
                assertThat(session.getMetaData().getDatabaseMajorVersion()).isEqualTo(version);
                assertThat(TestCluster.query(session, ITEMS)).containsAll(WRITTEN);
            }
        }
    }

    @Test
    @Order(1)
    void failedChecksNameTheirCausesAndEndNoSession() throws SQLException {
        UpgradeClient leader = leader();
        memberAfter(leader).assertRefused(admin -> admin.upgrade(UpgradeRequest.to(18)), "not_leader");
        leader.assertRefused(admin -> admin.upgrade(UpgradeRequest.to(17)), "upgrade_refused");
        leader.assertRefused(admin -> admin.upgrade(UpgradeRequest.to(99)), "bad_request");
        leader.assertRefused(
                admin -> admin.upgrade(new UpgradeRequest(18, "bin", null, null, null, null)), "bad_request");
        leader.assertRefused(admin -> admin.rollBackUpgrade(true), "not_reversible");
        try (Connection session = leader.node().connect("leader")) {
            cluster.execute(
                    "SELECT pg_create_logical_replication_slot('unread', 'pgoutput')",
                    INSERT,
                    "BEGIN",
                    INSERT,
                    "PREPARE TRANSACTION 'open'");
            leader.admin()
                    .upgrade(new UpgradeRequest(18, folder.resolve("nothing").toString(), null, null, null, null));
            String problems = leader.awaitEnd(Phase.REFUSED);
            cluster.execute("ROLLBACK PREPARED 'open'", "SELECT pg_drop_replication_slot('unread')");
            assertThat(problems)
                    .contains("'open' is prepared", "slot unread has not confirmed", "PostgreSQL 18 is not installed")
                    .contains("--keep-lexemes", "public.page.words");

            cluster.execute("CREATE TABLE unfit (routine regproc)");
            memberAfter(leader).node().kill();
            problems = leader.run(Phase.REFUSED);
            TestCluster.execute(session, "DROP TABLE unfit");
            assertThat(problems).contains("public.unfit.routine", "does not answer");
        }
    }

    @Test
    @Order(2)
    void membersGoBackWithoutALostSource() throws SQLException {
        WRITTEN.addAll(cluster.query(INSERT));
        UpgradeClient source = leader();
        source.killAfter(source.begin(), "committed");

        assertThat(memberAfter(source).awaitEnd(Phase.ROLLED_BACK)).contains("does not answer");
        WRITTEN.addAll(cluster.query(INSERT));

        source.node().start();
        assertAllRun(17, Phase.ROLLED_BACK);
    }

    @Test
    @Order(3)
    void completeUpgradeIsRolledBackAfterReads() throws SQLException {
        UpgradeClient source = leader();
        long attempt = source.begin();
        source.awaitEnd(Phase.UPGRADED);
        assertAllRun(18, Phase.UPGRADED);
        assertThat(source.admin().upgradeStatus().reversible()).isTrue();
        assertThat(source.admin().upgradeStatus().warnings())
                .singleElement()
                .asString()
                .contains("public.page.words");
        assertThat(source.node().get("/v1/status")).contains("upgrade_incomplete");

        source.admin().rollBackUpgrade(false);
        memberAfter(source).killAfter(attempt, "reverting");
        memberAfter(source).node().start();

        assertAllRun(17, Phase.ROLLED_BACK);
        assertThat(insertWithKey()).containsExactly("1");
    }

    @Test
    @Order(4)
    void upgradeWithAKillAfterEachStepKeepsWritesKeysRolesIndexesAndAFeed() throws Exception {
        try (var subscriber = new PlainPostgres();
                Connection copy = subscriber.connectAsSuperuser(TestCluster.DATABASE)) {
            subscribe(copy);
            UpgradeClient source = leader();
            long index = source.node().statusNumber("decidedIndex");
            Connection session = source.node().connect("leader");
            CompletableFuture<Void> load =
                    CompletableFuture.runAsync(() -> writeUntilTheStop(session), Thread::startVirtualThread);

            upgradeWithKills(source);

            assertThat(load).succeedsWithin(TIMEOUT);
            assertAllRun(18, Phase.UPGRADED);
            assertThat(insertWithKey()).containsExactly("1");
            assertThat(source.node().statusNumber("compactedIndex")).isGreaterThan(index);
            try (Connection auditor =
                    source.node().connect("auditor", TestCluster.DATABASE, Map.of("password", "from before"))) {
                TestCluster.execute(
                        auditor, "SET omnisql.read_level = local", "SET omnisql.not_before = '" + index + "'");
                assertThat(TestCluster.query(auditor, "SELECT 'a'::citext = 'A'"))
                        .containsExactly("t");
            }
            cluster.execute("ALTER EXTENSION citext UPDATE");
            WRITTEN.addAll(cluster.query(INSERT));
            cluster.leader().kill();
            WRITTEN.addAll(cluster.query(INSERT));
            awaitEqual(copy);
        }
    }

    private static void subscribe(Connection copy) throws SQLException {
        String ports = MEMBERS.stream()
                .map(id -> Integer.toString(cluster.node(id).sqlPort()))
                .collect(Collectors.joining(","));
        cluster.execute("CREATE PUBLICATION items FOR TABLE item");
        TestCluster.execute(copy, "CREATE TABLE item (id int PRIMARY KEY)", """
                CREATE SUBSCRIPTION items
                CONNECTION $$host=127.0.0.1,127.0.0.1,127.0.0.1 port=%s dbname=omnisql user=app password='%s'$$
                PUBLICATION items""".formatted(ports, TestCluster.PASSWORD));
        awaitEqual(copy);
    }

    private static void awaitEqual(Connection copy) throws SQLException {
        List<String> rows = cluster.query(ITEMS);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(TestCluster.query(copy, ITEMS)).isEqualTo(rows));
    }

    private static void writeUntilTheStop(Connection session) {
        try (session) {
            while (!session.isClosed()) {
                WRITTEN.addAll(TestCluster.query(session, "INSERT INTO item SELECT FROM pg_sleep(0.02) RETURNING id"));
            }
        } catch (SQLException ended) {
            assertThat(ended.getSQLState()).as("%s", ended).matches("57P..|08...");
        }
    }

    private static void upgradeWithKills(UpgradeClient source) {
        long attempt = source.begin();
        CompletableFuture<Void> follower = CompletableFuture.runAsync(
                () -> restartAfter(memberAfter(source), attempt, "joined", "sealed", "committed", "open"),
                Thread::startVirtualThread);
        restartAfter(source, attempt, "sealed", "converting");
        await("pg_upgrade has disabled the old data")
                .atMost(UpgradeClient.TIMEOUT)
                .pollInterval(Duration.ofMillis(2))
                .pollInSameThread()
                .until(() -> Files.exists(source.node().postgresData().resolve("global/pg_control.old")));
        source.node().killNodeOnly();
        source.node().start();
        restartAfter(source, attempt, "linked", "committed", "started", "open");
        follower.join();
    }

    private static void restartAfter(UpgradeClient member, long attempt, String... steps) {
        for (String step : steps) {
            member.killAfter(attempt, step);
            member.node().start();
        }
    }

    @Test
    @Order(5)
    void afterAWriteThereIsNoRollbackAndAVerifiedBackupFreesTheOldData() throws SQLException {
        leader().assertRefused(admin -> admin.rollBackUpgrade(false), "not_reversible");

        leader().admin().verifyBackup(null);

        assertAllRun(18, Phase.FINISHED);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(cluster.running())
                        .allSatisfy(node -> assertThat(node.folder().resolve("postgresql/previous"))
                                .doesNotExist()));
        leader().assertRefused(admin -> admin.rollBackUpgrade(true), "not_reversible");
    }

    @Test
    @Order(6)
    void newArchiveIsRestored() throws IOException, SQLException {
        Map<String, String> settings = Map.of(
                "OMNISQL_POSTGRES_VERSION",
                "18",
                "OMNISQL_POSTGRES_PROGRAMS_FOLDER",
                UpgradeClient.nextPrograms(),
                "OMNISQL_RESTORE_LOCATION",
                folder.resolve("backups").toString(),
                "OMNISQL_RESTORE_ARCHIVE",
                "latest");
        try (TestCluster restored =
                TestCluster.start(Files.createDirectories(folder.resolve("restored")), 1, settings)) {
            assertThat(restored.query(ITEMS)).isEqualTo(cluster.query(ITEMS));
        }
    }
}
