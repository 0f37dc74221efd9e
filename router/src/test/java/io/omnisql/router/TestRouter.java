package io.omnisql.router;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.testkit.FreePorts;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.ReleaseBuild;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** A router in its own process. It reaches each node through a {@link Wire}. */
final class TestRouter implements AutoCloseable {
    private static final Path NODE = Path.of(System.getProperty("test.nodeTarget"), "quarkus-app", "quarkus-run.jar");
    private static final Path JAR = Path.of("target", "omnisql-router.jar").toAbsolutePath();

    /** Parameters of a JDBC URL. By default the driver waits only five seconds for the answer to its request for TLS. */
    static final String LOGIN_TIMEOUTS = "connectTimeout=150&sslResponseTimeout=150000";

    private final Path folder;
    private final int sqlPort = FreePorts.next();
    private final int adminPort = FreePorts.next();
    private final Map<String, String> settings = new TreeMap<>();
    private final Map<Integer, List<Wire>> wires = new TreeMap<>();
    private @Nullable Process process;
    private @Nullable ReleaseBuild release;

    TestRouter(Path folder, Path secret) throws IOException {
        this.folder = Files.createDirectories(folder);
        settings.putAll(Map.of(
                "data-folder", folder.toString(),
                "secret-file", secret.toString(),
                "sql.port", Integer.toString(sqlPort),
                "admin.port", Integer.toString(adminPort),
                "rebalance.automatic", "false"));
        if (PostgresPrograms.VERSION != PostgresVersion.DEFAULT) {
            settings.put("postgres.version", PostgresPrograms.VERSION.toString());
            settings.put(
                    "postgres.programs-folder",
                    PostgresPrograms.binaries().folder().toString());
        }
    }

    /** A running router reads its groups again. */
    void set(String key, String value) throws IOException {
        settings.put(key, value);
        List<String> lines = settings.entrySet().stream()
                .map(each -> "omnisql.router." + each.getKey() + "=" + each.getValue())
                .toList();
        Files.move(
                Files.write(folder.resolve("new"), lines),
                folder.resolve("router.properties"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    void addGroup(int number, TestCluster group) throws IOException {
        List<Wire> toNodes = new ArrayList<>();
        for (int id : group.ids()) {
            toNodes.add(new Wire(group.node(id).sqlPort()));
        }
        wires.put(number, toNodes);
        set(
                "groups." + number,
                toNodes.stream().map(wire -> "127.0.0.1:" + wire.port()).collect(Collectors.joining(",")));
    }

    List<Wire> wires() {
        return wires.values().stream().flatMap(List::stream).toList();
    }

    /** Starts it unless it runs, and does not wait. */
    void start() throws IOException {
        if (process == null || !process.isAlive()) {
            process = new ProcessBuilder(command())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(
                            folder.resolve("router.log").toFile()))
                    .start();
            Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        }
    }

    private List<String> command() throws IOException {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-Xmx128m",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                release == null ? JAR + ":" + NODE : release.router() + ":" + release.node(),
                RouterMain.class.getName(),
                folder.resolve("router.properties").toString());
    }

    /** For the next start; null for the current release. */
    void useRelease(@Nullable ReleaseBuild chosen) {
        release = chosen;
    }

    int awaitExit() {
        return requireNonNull(process)
                .onExit()
                .orTimeout(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join()
                .exitValue();
    }

    void awaitReady() {
        await("/q/health/ready", "UP");
    }

    /** Waits until the answer of the management port has this text. */
    void await(String path, String text) {
        Awaitility.await()
                .atMost(TestCluster.TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> assertThat(get(path)).as(log()).contains(text));
    }

    String get(String path) throws IOException {
        try (InputStream answer =
                URI.create("http://127.0.0.1:" + adminPort + path).toURL().openStream()) {
            return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** The whole answer of the management port to a request with this header. */
    String exchange(String path, String header) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), adminPort)) {
            socket.setSoTimeout((int) TestCluster.TIMEOUT.toMillis());
            socket.getOutputStream()
                    .write(("GET " + path + " HTTP/1.0\r\n" + header + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** The value of a metric, with its labels as they are printed. */
    long metric(String name) throws IOException {
        return get("/q/metrics")
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    String log() throws IOException {
        return Files.readString(folder.resolve("router.log"));
    }

    Connection connect() throws SQLException {
        return connect(Map.of());
    }

    /** With properties of the JDBC driver. */
    Connection connect(Map<String, String> chosen) throws SQLException {
        var properties = new Properties();
        properties.putAll(Map.of("user", TestCluster.ROLE, "password", TestCluster.PASSWORD, "socketTimeout", "150"));
        properties.putAll(chosen);
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + sqlPort + "/omnisql?" + LOGIN_TIMEOUTS, properties);
    }

    void execute(String... statements) throws SQLException {
        try (Connection connection = connect()) {
            TestCluster.execute(connection, statements);
        }
    }

    List<String> query(String sql) throws SQLException {
        try (Connection connection = connect()) {
            return TestCluster.query(connection, sql);
        }
    }

    int adminPort() {
        return adminPort;
    }

    int sqlPort() {
        return sqlPort;
    }

    /** Runs a write across groups, and is killed when its home has committed. So the other parts stay prepared. */
    void dieAfterTheDecisionOf(String sql) throws SQLException {
        var trap = new Wire.Trap(List.of("omnisql.decision (id, token)", "COMMIT\0"), true, this::kill);
        wires().forEach(wire -> wire.set(trap));
        try (Connection client = connect()) {
            assertThat(TestDatabase.stateOf(client, sql)).startsWith("08");
        }
    }

    /** SIGKILL. Its PostgreSQL ends with it. */
    void kill() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    @Override
    public void close() throws IOException {
        if (process != null) {
            process.destroy();
            process.onExit().completeOnTimeout(process, 20, TimeUnit.SECONDS).join();
            kill();
            Path saved = Files.createDirectories(Path.of("target", "router-logs"));
            Files.copy(folder.resolve("router.log"), saved.resolve(System.nanoTime() + ".log"));
        }
        for (Wire wire : wires()) {
            wire.close();
        }
    }
}
