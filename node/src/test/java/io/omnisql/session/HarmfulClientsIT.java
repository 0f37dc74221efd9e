package io.omnisql.session;

import static io.omnisql.testkit.TestCluster.DATABASE;
import static io.omnisql.testkit.TestCluster.PASSWORD;
import static io.omnisql.testkit.TestCluster.ROLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnisql.node.cluster.SmallDisks;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One client crashes PostgreSQL, fills the disk, stops reading or takes all connections. The others go on. */
@Tag("long")
@Tag("full")
class HarmfulClientsIT {
    private static final int CLIENTS_MAX = 10;
    private static final SmallDisks DISKS = new SmallDisks();
    private static TestCluster cluster;

    private final List<WireClient> clients = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException, SQLException {
        cluster = TestCluster.configure(folder, 3, Map.of("OMNISQL_SQL_MAX_CLIENTS", Integer.toString(CLIENTS_MAX)));
        DISKS.mount(cluster);
        cluster.startAll();
        cluster.execute("CREATE TABLE written (n int)");
        cluster.leader().executeInPostgres("CREATE ROLE chief SUPERUSER LOGIN PASSWORD '" + PASSWORD + "'");
        cluster.awaitReady();
    }

    @AfterAll
    static void stop() throws IOException {
        try (DISKS) {
            cluster.close();
        }
    }

    @AfterEach
    void recover() throws IOException {
        for (WireClient client : clients) {
            client.close();
        }
        cluster.recover();
    }

    private WireClient open(TestNode node, String role, String... settings) throws IOException {
        WireClient client = WireClient.open(node.sqlPort(), role, DATABASE, settings);
        clients.add(client);
        return client;
    }

    /** Sleeps only on the first server that runs it. */
    private static String sleepOn(TestNode server) throws SQLException {
        String started =
                server.queryPostgres("SELECT pg_postmaster_start_time()").getFirst();
        return "SELECT 1 FROM pg_sleep(CASE pg_postmaster_start_time() WHEN '" + started + "' THEN 100 ELSE 0 END)";
    }

    private static void kill(TestNode server, String condition) throws SQLException {
        String sleeping = " FROM pg_stat_activity WHERE wait_event = 'PgSleep' AND " + condition;
        server.awaitInPostgres("count(*) = 1" + sleeping);
        long pid = Long.parseLong(server.queryPostgres("SELECT pid" + sleeping).getFirst());
        ProcessHandle.of(pid).orElseThrow().destroyForcibly();
    }

    @ParameterizedTest
    @CsvSource({"leader, INSERT INTO written", "linearizable, ''"})
    void requestThatCrashesItsServerIsNotRepeatedAndOthersAre(String level, String write) throws Exception {
        TestNode follower = cluster.followers().getFirst();
        TestNode server = level.equals("leader") ? cluster.leader() : follower;
        WireClient bystander = open(follower, ROLE, "omnisql.read_level=" + level);
        WireClient culprit = open(follower, ROLE, "omnisql.read_level=" + level, "application_name=culprit");
        bystander.start(write + " " + sleepOn(server));
        server.awaitInPostgres(
                "bool_or(wait_event = 'PgSleep' AND query_start < now() - interval '1s') FROM pg_stat_activity");
        culprit.start(sleepOn(server));

        kill(server, "application_name = 'culprit'");

        assertThat(culprit.answer()).containsPattern("E\\[57P0[12]").endsWith("closed");
        assertThat(bystander.answer()).endsWith(" 1] Z[I]").doesNotContain("E[");
    }

    @Test
    void requestWhoseParallelWorkerCrashesIsNotRepeated() throws Exception {
        TestNode leader = cluster.leader();
        WireClient culprit = open(cluster.followers().getFirst(), ROLE, "debug_parallel_query=on");
        culprit.start(sleepOn(leader));

        kill(leader, "backend_type = 'parallel worker' AND backend_start < now() - interval '1s'");

        assertThat(culprit.answer()).contains("E[57P02").endsWith("closed");
    }

    @Test
    void temporaryFilesMayTakeAQuarterOfTheVolume() throws IOException {
        DISKS.assumeMounted();

        assertThat(open(cluster.leader(), ROLE).value("SHOW temp_file_limit")).isEqualTo("256MB");
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader", "linearizable"})
    void queryThatWouldFillTheDiskFailsAlone(String level) throws IOException {
        DISKS.assumeMounted();
        TestNode follower = cluster.followers().getFirst();
        TestNode server = level.equals("leader") ? cluster.leader() : follower;
        WireClient spilling = open(follower, ROLE, "omnisql.read_level=" + level);
        WireClient other = open(follower, ROLE);
        other.run("BEGIN", "INSERT INTO written VALUES (2)");
        DISKS.leaveFree(server, 110L << 20);
        try {
            String answer = spilling.query(
                    "SELECT repeat('x', 100000) || n, pg_sleep(0.005)::text FROM generate_series(1, 2000) n ORDER BY 2, 1 OFFSET 2000");

            assertThat(answer).contains("E[53100 canceling statement").endsWith("Z[I]");
            other.run("COMMIT");
        } finally {
            DISKS.free(server);
        }
    }

    @Test
    void clientThatStopsReadingLosesItsQueryOnlyIfItHoldsUpTheReplay() throws Exception {
        TestNode follower = cluster.followers().getFirst();
        cluster.execute(
                "CREATE TABLE altered AS SELECT generate_series(1, 3000)", "CREATE TABLE unchanged AS TABLE altered");
        WireClient blocking = open(follower, ROLE, "omnisql.read_level=linearizable");
        WireClient harmless = open(follower, ROLE, "omnisql.read_level=linearizable");
        blocking.start("SELECT repeat('x', 10000) FROM altered");
        harmless.start("SELECT repeat('x', 10000) FROM unchanged");
        follower.awaitInPostgres(
                "count(*) = 2 FROM pg_stat_activity WHERE wait_event = 'ClientWrite' AND query_start < now() - interval '1s'");

        cluster.execute("ALTER TABLE altered ADD note text");

        assertThat(open(follower, ROLE, "omnisql.read_level=linearizable").value("SELECT count(note) FROM altered"))
                .isEqualTo("0");
        assertThat(afterRows(blocking)).contains("E[40001");
        assertThat(afterRows(harmless)).endsWith("C[SELECT 3000] Z[I]");
    }

    private static String afterRows(WireClient client) {
        String answer;
        do {
            answer = client.answerUpTo("DZ");
        } while (answer.endsWith("xx]"));
        return answer;
    }

    @Test
    void superuserLogsInWhenClientsHaveAllConnections() throws IOException {
        TestNode node = cluster.followers().getFirst();
        while (clients.size() < CLIENTS_MAX) { // Connections of earlier tests may still be closing.
            await().pollInSameThread().ignoreException(IOException.class).untilAsserted(() -> open(node, ROLE));
        }

        assertThatThrownBy(() -> open(node, ROLE)).hasMessageStartingWith("53300");
        assertThat(open(node, "chief").value("SELECT 1")).isEqualTo("1");
    }

    /** SHOW reads the options back from the socket. */
    @Test
    void keepalivesOfRoleStartupAndSetReachTheSocket() throws Exception {
        cluster.execute("ALTER ROLE CURRENT_USER SET tcp_keepalives_count = 4");
        WireClient client = open(cluster.followers().getFirst(), ROLE, "options=-c tcp_keepalives_idle=20");
        assertThat(client.value("SHOW tcp_keepalives_count")).isEqualTo("4");

        client.run("SET tcp_keepalives_idle = '2min'");
        assertThat(client.value("SHOW tcp_keepalives_idle")).isEqualTo("120");
        client.run("RESET ALL");
        assertThat(client.value("SHOW tcp_keepalives_idle")).isEqualTo("20");
    }

    @Test
    void evenTheSuperuserCannotCreateATablespace() throws IOException {
        WireClient superuser = open(cluster.leader(), "chief", "allow_in_place_tablespaces=on");

        assertThat(superuser.query("CREATE TABLESPACE extra LOCATION ''")).startsWith("E[0A000");
        assertThat(superuser.prepared("CREATE TABLESPACE extra LOCATION ''")).startsWith("E[0A000");
    }
}
