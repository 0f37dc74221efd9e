package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.DATABASE;
import static io.omnisql.testkit.TestCluster.ROLE;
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
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A planned change of the leader loses no unlogged table and no replication slot. */
@Tag("long")
@Tag("full")
class PlannedChangeIT {
    private static final Map<String, String> REPLICATION =
            Map.of("replication", "database", "assumeMinServerVersion", "17", "preferQueryMode", "simple");
    private static final String UNLOGGED = "SELECT relname FROM pg_class WHERE relpersistence = 'u'";
    private static final String NONE_UNLOGGED = "NOT EXISTS (" + UNLOGGED + ")";

    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        var settings = new HashMap<>(PostgresPrograms.settings());
        settings.put("OMNISQL_POSTGRES_PARAMETERS_WAL_LEVEL", "logical");
        cluster = TestCluster.start(folder, 3, settings);
        Administration.accepted(cluster.leader().order("/admin/v1/roles", "{\"name\":\"app\",\"replication\":true}"));
    }

    @BeforeEach
    void recover() {
        cluster.recover();
    }

    /** The node changes no text of a block. */
    private static void inBlock(String statements) throws SQLException {
        cluster.execute("DO $$ BEGIN " + statements + "; END $$");
    }

    private static HttpResponse<String> handOver(String request) {
        return cluster.followers().getFirst().order("/admin/v1/leadership", request);
    }

    /** While its transaction is open, the leader rewrites no table. */
    private static Connection openTransaction() throws SQLException {
        Connection session = cluster.followers().getFirst().connect("leader");
        execute(session, "BEGIN ISOLATION LEVEL REPEATABLE READ", "SELECT pg_current_xact_id()");
        return session;
    }

    private static void awaitWarning(String kind) {
        await().atMost(TIMEOUT)
                .until(() -> cluster.leader().get("/q/health/ready").contains(kind));
    }

    @ParameterizedTest
    @ValueSource(strings = {"handover", "immediate", "stop"})
    void relationsThatAreStillUnloggedKeepTheirContents(String change) throws SQLException {
        TestNode leader = cluster.leader();
        try (Connection open = openTransaction()) {
            inBlock("CREATE UNLOGGED TABLE %1$s (id serial); INSERT INTO %1$s DEFAULT VALUES".formatted(change));
            execute(open, "LOCK " + change + " IN SHARE MODE");
            assertThat(cluster.query(UNLOGGED)).contains(change);

            if (change.equals("stop")) {
                leader.stop();
            } else {
                Administration.accepted(handOver("{\"immediate\":" + change.equals("immediate") + "}"));
            }
            var _ = cluster.awaitLeaderOtherThan(leader.id());
        }
        cluster.execute("INSERT INTO " + change + " DEFAULT VALUES");
        assertThat(cluster.query("SELECT count(DISTINCT id) FROM " + change)).containsExactly("2");
    }

    @Test
    void rewriteWaitsForOlderSnapshotsAndThenSurvivesACrash() throws SQLException {
        TestNode leader = cluster.leader();
        try (Connection _ = openTransaction()) {
            inBlock("CREATE UNLOGGED TABLE staging AS SELECT 1");
            try (Connection reader = openTransaction()) {
                await().atMost(TIMEOUT).until(() -> leader.logTail().contains("could not be made logged, retrying"));
                assertThat(query(reader, "TABLE staging")).containsExactly("1");
            }
        }
        leader.awaitInPostgres(NONE_UNLOGGED);
        cluster.execute("INSERT INTO staging VALUES (2)");

        leader.kill();

        var _ = cluster.awaitLeaderOtherThan(leader.id());
        assertThat(cluster.query("TABLE staging")).containsExactlyInAnyOrder("1", "2");
    }

    @Test
    void handoverIsRefusedWhileTablesCannotBecomeLogged() throws SQLException {
        inBlock("""
                CREATE UNLOGGED TABLE hen (id int UNIQUE); CREATE UNLOGGED TABLE egg (id int UNIQUE REFERENCES hen (id));
                ALTER TABLE hen ADD CONSTRAINT cycle FOREIGN KEY (id) REFERENCES egg (id); INSERT INTO hen VALUES (NULL)""");
        awaitWarning("unlogged_relations");

        assertThat(handOver("{}").body()).contains("would_lose_data");

        cluster.execute("ALTER TABLE hen DROP CONSTRAINT cycle");
        await().atMost(TIMEOUT).until(() -> handOver("{}").statusCode() == 200);
        assertThat(cluster.query("SELECT count(*) FROM hen")).containsExactly("1");
    }

    @Test
    void slotThatCannotSurviveIsRefusedUnlessItIsTemporary() throws SQLException {
        TestNode follower = cluster.followers().getFirst();
        try (Connection session = follower.connect("local")) {
            execute(session, "SELECT pg_create_physical_replication_slot('short', true, true)");
            assertRefused(session, "SELECT pg_copy_physical_replication_slot('short', 'refused', false)");
        }
        try (Connection session = follower.connect("leader")) {
            assertRefused(
                    session, "SELECT pg_create_logical_replication_slot('refused', 'pgoutput', twophase => true)");
        }
        try (Connection session = follower.connect(ROLE, DATABASE, REPLICATION)) {
            execute(session, "CREATE_REPLICATION_SLOT brief TEMPORARY LOGICAL pgoutput (TWO_PHASE)");
            assertRefused(session, "SELECT pg_create_physical_replication_slot('refused')");
        }
        try (Connection session = follower.connect(ROLE, DATABASE, REPLICATION)) {
            execute(session, "CREATE_REPLICATION_SLOT feed LOGICAL pgoutput");
            assertRefused(session, "START_REPLICATION SLOT feed LOGICAL 0/0 (proto_version '3', two_phase 'on')");
        }
        assertThat(cluster.query(
                        "SELECT slot_name, two_phase FROM pg_replication_slots WHERE slot_name IN ('feed', 'refused')"))
                .containsExactly("feed|f");
        cluster.execute("SELECT pg_drop_replication_slot('feed')");
    }

    private static void assertRefused(Connection session, String sql) {
        assertThatThrownBy(() -> execute(session, sql)).hasStackTraceContaining("would not survive");
    }

    @Test
    void slotThatExistsPreventsAHandoverUntilItIsDropped() throws SQLException {
        cluster.leader().executeInPostgres("SELECT pg_create_physical_replication_slot('archiver')");
        awaitWarning("slot_cannot_survive");

        assertThat(handOver("{}").body()).contains("would_lose_data", "archiver");

        cluster.execute("SELECT pg_drop_replication_slot('archiver')");
        Administration.accepted(handOver("{}"));
    }

    @Test
    void upgradedMemberSavesTheTablesOfAnEarlierLeader(@TempDir Path other) throws IOException, SQLException {
        try (TestCluster old = TestCluster.configure(other, 3, PostgresPrograms.settings())) {
            old.useProgram(Release.LATEST.jar());
            old.startAll().execute("CREATE UNLOGGED TABLE cache AS SELECT 1");
            TestNode leader = old.leader();
            TestNode upgraded = old.followers().getFirst();
            upgraded.stop();
            upgraded.useProgram(null);
            upgraded.start();
            leader.awaitInPostgres(NONE_UNLOGGED);

            leader.stop();

            var _ = old.awaitLeaderOtherThan(leader.id());
            assertThat(old.query("TABLE cache")).containsExactly("1");
        }
    }
}
