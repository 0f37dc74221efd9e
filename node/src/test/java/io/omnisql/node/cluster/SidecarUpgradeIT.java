package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.admin.UpgradeRequest;
import io.omnisql.admin.UpgradeStatus.Phase;
import io.omnisql.admin.client.AdminException;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.TestSidecar;
import io.omnisql.testkit.NeedsPostgres17;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/** Major upgrades of a cluster of one node, whose PostgreSQL runs as in a pod. The tests depend on their order. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
@NeedsPostgres17
class SidecarUpgradeIT {
    private static final String STATE = "SELECT current_setting('server_version_num')::int / 10000, sum(id) FROM item";

    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    @AutoClose
    static TestSidecar sidecar;

    private static UpgradeClient client;

    @BeforeAll
    static void start() throws IOException, SQLException {
        Map<String, String> programs = Map.of(
                "OMNISQL_POSTGRES_PROGRAMS",
                UpgradeClient.nextPrograms(),
                "OMNISQL_POSTGRES_PROGRAMS_17",
                PostgresPrograms.path(""));
        cluster = TestCluster.configure(
                folder,
                1,
                Map.of("OMNISQL_POSTGRES_MODE", "external", "OMNISQL_POSTGRES_PARAMETERS_WAL_LEVEL", "logical"));
        TestNode node = cluster.node(1);
        sidecar = TestSidecar.start(node.folder(), programs);
        node.set("OMNISQL_POSTGRES_CONTROL_FOLDER", sidecar.controlFolder().toString());
        node.set("OMNISQL_POSTGRES_SOCKET_FOLDER", sidecar.socketFolder().toString());
        cluster.startAll().execute("CREATE TABLE item AS SELECT 1 AS id");
        client = new UpgradeClient(node);
    }

    private static void assertState(String expected) throws SQLException {
        await().atMost(TestCluster.TIMEOUT).until(client.node()::isReady);
        assertThat(cluster.query(STATE)).containsExactly(expected);
    }

    private static void asSuperuser(String sql) throws IOException {
        var address = UnixDomainSocketAddress.of(sidecar.socketFolder().resolve(".s.PGSQL.5432"));
        try (var session =
                PostgresSession.open(address, Names.SUPERUSER, TestCluster.DATABASE, Map.of(), TestCluster.TIMEOUT)) {
            session.execute(sql);
        }
    }

    @Test
    @Order(1)
    void extensionThatTheNewVersionLacksIsRefused() throws IOException {
        asSuperuser("CREATE EXTENSION citext; UPDATE pg_extension SET extname = 'only_in_17' WHERE extname = 'citext'");
        String problems = client.run(Phase.REFUSED);
        asSuperuser("DROP EXTENSION only_in_17");

        assertThat(problems).contains("PostgreSQL 18 lacks the extension only_in_17");
    }

    @Test
    @Order(2)
    void consumerThatConfirmsNothingEndsTheAttemptAndKeepsItsChanges() throws IOException, SQLException {
        asSuperuser("ALTER ROLE app REPLICATION");
        cluster.execute(
                "SELECT pg_create_logical_replication_slot('slow', 'test_decoding')", "UPDATE item SET id = id");
        Map<String, String> replication =
                Map.of("replication", "database", "preferQueryMode", "simple", "assumeMinServerVersion", "17");
        try (Connection consumer = client.node().connect(TestCluster.ROLE, TestCluster.DATABASE, replication)) {
            consumer.unwrap(PGConnection.class)
                    .getReplicationAPI()
                    .replicationStream()
                    .logical()
                    .withSlotName("slow")
                    .start();
            client.admin().upgrade(new UpgradeRequest(18, null, null, null, 1, null));

            assertThat(client.awaitEnd(Phase.ROLLED_BACK)).contains("slot slow has not confirmed");
        }
        assertState("17|1");
        assertThat(cluster.query("SELECT data FROM pg_logical_slot_peek_changes('slow', NULL, NULL)"))
                .anyMatch(line -> line.contains("UPDATE"));
        cluster.execute("SELECT pg_drop_replication_slot('slow')");
    }

    /** The view needs a column that PostgreSQL 18 has removed, which only the conversion itself notices. */
    @Test
    @Order(3)
    void failedConversionIsRolledBack() throws SQLException {
        cluster.execute("CREATE VIEW outdated AS SELECT wal_write FROM pg_stat_wal");
        String problems = client.run(Phase.ROLLED_BACK);
        assertState("17|1");
        cluster.execute("DROP VIEW outdated");

        assertThat(problems).contains("pg_upgrade failed", "wal_write");
    }

    @Test
    @Order(4)
    void upgradeSurvivesTheEndOfTheNodesContainerAndOnlyForceUndoesAWrite() throws SQLException {
        client.begin();
        client.awaitStatus(status -> status.phase() != Phase.CHECKING);
        await().atMost(TestCluster.TIMEOUT)
                .until(() -> Files.exists(sidecar.dataFolder().resolve("upgrade/pgdata/postmaster.pid")));
        client.node().killNodeOnly();
        client.node().start();
        client.awaitEnd(Phase.UPGRADED);
        assertState("18|1");
        assertThat(client.admin().upgradeStatus().reversible()).isTrue();

        cluster.execute("INSERT INTO item VALUES (2)");
        try {
            client.admin().rollBackUpgrade(false);
        } catch (AdminException.Refused hasNoticedTheWrite) {
            assertThat(hasNoticedTheWrite.code()).isEqualTo("not_reversible");
        }
        client.awaitEnd(Phase.UPGRADED);
        assertState("18|3");

        client.admin().rollBackUpgrade(true);
        client.awaitEnd(Phase.ROLLED_BACK);
        assertState("17|1");
    }
}
