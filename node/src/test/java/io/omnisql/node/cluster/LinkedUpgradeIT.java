package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.admin.UpgradeStatus.Phase;
import io.omnisql.testkit.NeedsPostgres17;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/** Major upgrades of a database that is so large that one follower uses its old files. The tests depend on their order. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
@Tag("full")
@NeedsPostgres17
class LinkedUpgradeIT {
    private static final String PAGES = "SELECT count(*) FROM page";

    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    /** Each row takes a page, so the load needs little WAL. */
    @BeforeAll
    static void start() throws IOException, SQLException {
        UpgradeClient.nextPrograms();
        var settings = new HashMap<>(PostgresPrograms.settings());
        settings.put("OMNISQL_POSTGRES_ALLOW_UNLOGGED", "true"); // A standby lacks the files of such tables.
        cluster = TestCluster.start(folder, 3, settings);
        cluster.execute(
                "CREATE TABLE page (id int PRIMARY KEY, v char(500) DEFAULT '') WITH (fillfactor = 10)",
                "INSERT INTO page SELECT generate_series(1, 12000)",
                "CREATE UNLOGGED TABLE scratch (id int PRIMARY KEY)",
                "INSERT INTO scratch VALUES (1)",
                "CREATE TABLE item (id serial PRIMARY KEY)",
                "VACUUM ANALYZE");
    }

    private static TestNode partnerOf(TestNode source) {
        return cluster.node(source.id() == 1 ? 2 : 1);
    }

    private static TestNode keeperOf(TestNode source) {
        return cluster.node(source.id() == 3 ? 2 : 3);
    }

    private static boolean keepsOldData(TestNode node) {
        return Files.exists(node.folder().resolve("postgresql/previous/pgdata"));
    }

    private static void assertAllRun(int version, Phase phase) throws SQLException {
        for (int id : List.of(1, 2, 3)) {
            TestNode node = cluster.node(id);
            new UpgradeClient(node).awaitStatus(status -> status.version() == version && status.phase() == phase);
            await("node " + id + " is ready").atMost(TIMEOUT).until(node::isReady);
            try (Connection session = node.connect("linearizable")) {
                assertThat(session.getMetaData().getDatabaseMajorVersion()).isEqualTo(version);
                assertThat(TestCluster.query(session, PAGES)).containsExactly("12000");
            }
        }
    }

    @Test
    @Order(1)
    void thirdMemberKeepsTheWayBack() throws SQLException {
        TestNode source = cluster.leader();
        var upgrade = new UpgradeClient(source);
        new UpgradeClient(partnerOf(source)).killAfter(upgrade.begin(), "committed");
        partnerOf(source).start();
        assertAllRun(18, Phase.UPGRADED);
        assertThat(keepsOldData(partnerOf(source)))
                .as(partnerOf(source)::logTail)
                .isFalse();

        keeperOf(source).kill();
        upgrade.assertRefused(admin -> admin.rollBackUpgrade(false), "no_quorum");
        keeperOf(source).start();
        assertAllRun(18, Phase.UPGRADED);
        upgrade.admin().rollBackUpgrade(false);

        assertAllRun(17, Phase.ROLLED_BACK);
    }

    @Test
    @Order(2)
    void clientsOfAGatewayNoticeNothingAndThePartnerCanLead() throws Exception {
        cluster.recover();
        TestNode gateway = cluster.addGateway(11);
        await().atMost(TIMEOUT).until(gateway::isReady);
        TestNode source = cluster.leader();
        var isOver = new AtomicBoolean();
        var single = new FutureTask<>(() -> writeUntil(isOver, gateway, true));
        var blocks = new FutureTask<>(() -> writeUntil(isOver, gateway, false));
        List.of(single, blocks).forEach(Thread::startVirtualThread);
        try (Connection idle = gateway.connect("leader")) {
            TestCluster.execute(idle, "SET work_mem = '7MB'");

            new UpgradeClient(source).run(Phase.UPGRADED);

            assertThat(TestCluster.query(idle, "SHOW work_mem")).containsExactly("7MB");
            assertThat(idle.unwrap(PGConnection.class).getParameterStatus("server_version"))
                    .startsWith("18");
        } finally {
            isOver.set(true);
        }
        String written = Integer.toString(single.get() + blocks.get());
        assertAllRun(18, Phase.UPGRADED);
        assertThat(keepsOldData(partnerOf(source)))
                .as(partnerOf(source)::logTail)
                .isFalse();
        assertThat(partnerOf(source).folder().resolve("postgresql/pgdata/backup_label.old"))
                .as("the trace of a snapshot")
                .doesNotExist();
        assertThat(keepsOldData(keeperOf(source))).isTrue();

        cluster.removeGateways();
        Administration.accepted(source.order(
                "/admin/v1/leadership", "{\"memberId\":" + partnerOf(source).id() + "}"));
        assertThat(cluster.awaitLeaderOtherThan(source.id())).isEqualTo(partnerOf(source));
        cluster.execute("UPDATE page SET v = 'new' WHERE id % 7 = 0", "INSERT INTO scratch VALUES (1)");
        assertThat(cluster.query("SELECT count(*) FROM item")).containsExactly(written);
        cluster.assertEqualDatabases("SELECT md5(string_agg(id || v, '' ORDER BY id)) FROM page");
    }

    /** Returns the number of rows. It repeats nothing. */
    private static int writeUntil(AtomicBoolean isOver, TestNode gateway, boolean autoCommit) throws SQLException {
        int rows = 0;
        try (Connection session = gateway.connect("leader");
                PreparedStatement insert = session.prepareStatement("INSERT INTO item SELECT FROM pg_sleep(0.02)")) {
            TestCluster.execute(session, "SET omnisql.timeout = '5min'"); // A busy machine prolongs the pause.
            session.setAutoCommit(autoCommit);
            while (!isOver.get()) {
                rows += insert.executeUpdate();
                if (!autoCommit) {
                    session.commit();
                }
            }
        }
        return rows;
    }
}
