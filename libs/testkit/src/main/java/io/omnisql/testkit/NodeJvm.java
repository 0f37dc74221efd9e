package io.omnisql.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;

/** The command line of a node's JVM. Tests start hundreds of nodes; the JDK's ahead-of-time cache halves the work of each start. */
final class NodeJvm {
    private static final Path TARGET = Path.of(System.getProperty("test.nodeTarget", "target"))
            .toAbsolutePath()
            .normalize();
    private static final Path JAR = TARGET.resolve("quarkus-app/quarkus-run.jar");
    private static final Path CACHE = TARGET.resolve("node.aot");

    private NodeJvm() {}

    /** Returns a command to which the caller may add arguments of the program. */
    static List<String> command(String... options) {
        return command(JAR, options);
    }

    /** The command for another build of the node. The caller may add arguments of the program. */
    static List<String> command(Path jar, String... options) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + TARGET.resolve("../../config/jvm.options").normalize(),
                "-Xmx224m",
                "-XX:MetaspaceSize=128m", // Avoids full collections during the start.
                "-XX:TieredStopAtLevel=1")); // Most nodes end before the optimising compiler pays off.
        command.addAll(List.of(options));
        command.addAll(List.of("-jar", jar.toString()));
        return command;
    }

    /** Returns the option that uses the cache. The first call after a build creates the cache, while other JVMs wait. */
    static synchronized String cacheOption() {
        if (!Files.exists(JAR)) {
            throw new IllegalStateException(JAR + " is missing: these tests run after the package phase");
        }
        if (Boolean.getBoolean("test.noAotCache")) { // For a short run, the cache costs more than it saves.
            return "-Xshare:auto";
        }
        try (var file = FileChannel.open(
                        TARGET.resolve("node.aot.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                var _ = file.lock()) {
            if (!Files.exists(CACHE)
                    || Files.getLastModifiedTime(CACHE).compareTo(Files.getLastModifiedTime(JAR)) < 0) {
                train(Files.createTempDirectory(TARGET, "training-"));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return "-XX:AOTCache=" + CACHE;
    }

    /** Runs a cluster of one node, which writes the cache when it stops. */
    private static void train(Path folder) throws IOException {
        var node = new TestNode(1, folder.resolve("node"));
        node.set("OMNISQL_CLUSTER_MEMBERS_1", "127.0.0.1:" + node.peerPort());
        node.set(
                "OMNISQL_BOOTSTRAP_PASSWORD_FILE",
                Files.writeString(folder.resolve("password"), TestCluster.PASSWORD)
                        .toString());
        node.start("-XX:AOTCacheOutput=" + CACHE);
        try {
            Awaitility.await("the node with the log " + node.logFile())
                    .atMost(Duration.ofSeconds(90))
                    .ignoreExceptionsInstanceOf(SQLException.class)
                    .untilAsserted(() -> {
                        try (Connection client =
                                DriverManager.getConnection(node.jdbcUrl(), "app", TestCluster.PASSWORD)) {
                            TestCluster.execute(
                                    client,
                                    "BEGIN",
                                    "CREATE TABLE t (a int)",
                                    "COMMIT",
                                    "INSERT INTO t VALUES (1)",
                                    "TABLE t");
                        }
                    });
            List.of("/v1/status", "/q/health/ready", "/admin/v1/membership").forEach(node::get);
        } finally {
            node.stop();
        }
        node.emptyFolder();
    }
}
