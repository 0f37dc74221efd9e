package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static io.omnisql.testkit.TestCluster.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.testkit.Folders;
import io.omnisql.testkit.Program;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The life cycle and the data folder of a node that is a cluster by itself. */
@Tag("long")
@Tag("full")
class SingleNodeIT {
    private static final Set<PosixFilePermission> OPEN = PosixFilePermissions.fromString("---rw-rwx");
    private static final int CONNECTIONS_MAX = 30;

    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    private static TestNode node;

    @BeforeAll
    static void startOneNode() throws IOException {
        cluster = TestCluster.start(
                folder,
                1,
                Map.of(
                        "OMNISQL_NODE_STOP_DELAY",
                        "2s",
                        "OMNISQL_LOGGING_JSON",
                        "true",
                        "OMNISQL_POSTGRES_PARAMETERS_MAX_CONNECTIONS",
                        Integer.toString(CONNECTIONS_MAX)));
        node = cluster.node(1);
    }

    @BeforeEach
    void nodeRuns() {
        cluster.recover();
    }

    @Test
    void onlyCopyKeepsServingWhileItIsDamaged() throws IOException, SQLException {
        Damage.createTable(cluster, "lost");
        Files.delete(Damage.file(node, "lost"));

        assertThat(Damage.verify(node).at("/findings/0/kind").asString()).isEqualTo("MISSING_FILE");
        node.kill();
        cluster.recover();

        assertThat(node.get("/q/metrics")).contains("omnisql_copy_damaged 1.0");
        assertThat(node.order("/admin/v1/snapshot", "{}").body()).contains("damaged copy");
        cluster.execute("DROP TABLE lost");
        assertThat(Damage.verify(node).path("state").asString()).isEqualTo("intact");
        assertThat(node.get("/q/metrics")).contains("omnisql_copy_damaged 0.0");
    }

    @Test
    void maxConnectionsCountsOnlyTheBackendsOfClients() throws SQLException {
        List<Connection> open = new ArrayList<>();
        try {
            while (open.size() <= CONNECTIONS_MAX) {
                open.add(node.connect("leader"));
            }

            assertThat(query(open.getFirst(), "SHOW max_connections")).containsExactly("94");
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(
                                    query(open.getLast(), "SELECT count(*) FROM pg_stat_activity WHERE usename = user"))
                            .containsExactly(Integer.toString(CONNECTIONS_MAX)));
        } finally {
            for (Connection connection : open) {
                connection.close();
            }
        }
    }

    @Test
    void nodeContinuesAfterCrashesUnderLoad() throws SQLException {
        try (var load = new CheckedLoad(cluster)) {
            for (Runnable crash : List.<Runnable>of(node::kill, node::killNodeOnly, node::killPostgres)) {
                load.awaitProgress("before a crash");
                crash.run();
                cluster.recover();
            }
            load.awaitProgress("after the last crash");
            load.stopAndCheck();
        }
    }

    @Test
    void nodeBecomesUnreadyBeforeItClosesConnections() throws IOException, SQLException {
        try (Connection connection = node.connect("leader")) {
            TestCluster.execute(connection, "CREATE TABLE kept AS SELECT 1");

            var end = CompletableFuture.runAsync(node::stop);

            Awaitility.await("not ready").atMost(TIMEOUT).until(() -> !node.isReady());
            assertThat(query(connection, "SELECT 1")).containsExactly("1");
            assertThat(end).succeedsWithin(TIMEOUT);
            assertThatThrownBy(() -> query(connection, "SELECT 1")).isInstanceOf(SQLException.class);
        }
        assertThat(node.postgresData().resolve("postmaster.pid"))
                .as("PostgreSQL was shut down")
                .doesNotExist();
        assertThat(Files.readAllLines(node.logFile()).getLast()).startsWith("{\"timestamp\":");
        cluster.recover();
        assertThat(cluster.query("TABLE kept")).containsExactly("1");
    }

    /** The log contains the clients' data and password verifiers. */
    @Test
    void filesAreNotReadableByOtherUsers() throws IOException {
        node.kill();
        assertThat(openToOthers()).isEmpty();
        for (String path : List.of("", "log", "identity.json")) {
            Files.setPosixFilePermissions(node.folder().resolve(path), PosixFilePermissions.fromString("rwxr-xr-x"));
        }

        cluster.recover();

        node.kill();
        assertThat(openToOthers()).isEmpty();
    }

    private static List<Path> openToOthers() throws IOException {
        return Folders.contents(node.folder()).stream()
                .filter(path -> !path.endsWith("tmp") && !Collections.disjoint(permissions(path), OPEN))
                .toList();
    }

    private static Set<PosixFilePermission> permissions(Path path) {
        try {
            return Files.getPosixFilePermissions(path);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void folderOfANewerReleaseIsRefusedAndLeftUntouched() throws IOException {
        node.kill();
        Path identity = node.folder().resolve("identity.json");
        String current = Files.readString(identity);
        Files.writeString(identity, current.replaceAll("(\"walFormat\"\\s*:\\s*)\\d+", "$199"));
        Map<Path, Object> before = fileAttributes();
        try {
            Program.Result result = node.run();

            assertThat(result.exitCode()).as(result.output()).isEqualTo(78);
            assertThat(result.output().lines().filter(line -> line.contains("FATAL")))
                    .singleElement()
                    .asString()
                    .contains(node.folder().toString(), "a newer release");
            assertThat(fileAttributes()).isEqualTo(before);
        } finally {
            Files.writeString(identity, current);
        }
    }

    /** Every change of a file, also of its owner or permissions, changes its ctime. */
    private static Map<Path, Object> fileAttributes() throws IOException {
        Map<Path, Object> attributes = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(node.folder())) {
            for (Path path : paths.toList()) {
                attributes.put(path, Files.readAttributes(path, "unix:size,ctime", LinkOption.NOFOLLOW_LINKS));
            }
        }
        return attributes;
    }

    /** Otherwise a pod would use its whole grace period, for example when a wrong parameter is corrected. */
    @Test
    void nodeWhosePostgresCannotStartStopsOnRequest() throws IOException {
        node.kill();
        node.set("OMNISQL_POSTGRES_PARAMETERS_SHARED_BUFFERS", "1");
        long logged = Files.size(node.logFile());
        try {
            node.start();
            Awaitility.await("the node reports the cause")
                    .atMost(TIMEOUT)
                    .until(() -> Files.readString(node.logFile()).indexOf("contains errors", (int) logged) > 0);
            assertThat(node.isReady()).isFalse();

            assertThat(CompletableFuture.runAsync(node::stop)).succeedsWithin(TIMEOUT.dividedBy(3));
        } finally {
            node.kill();
            node.set("OMNISQL_POSTGRES_PARAMETERS_SHARED_BUFFERS", "64MB");
        }
    }
}
