package io.omnisql.testkit;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.postgres.server.Names;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** A node in its own process. */
public final class TestNode {
    private static final int LOG_TAIL_LINES = 40;
    private static final Set<TestNode> STARTED = ConcurrentHashMap.newKeySet();

    public static final String PEER_SECRET = "the secret of all nodes in a test cluster";

    static {
        // A JVM that is terminated must not leave nodes behind, least of all paused ones.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> STARTED.forEach(TestNode::kill)));
    }

    private final int id;
    private final Path folder;
    private final Map<String, String> settings = new TreeMap<>();
    private final int peerPort = FreePorts.next();
    private final int sqlPort = FreePorts.next();
    private final int httpPort = FreePorts.next();
    private final int adminPort = FreePorts.next();
    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(8)).build();
    private volatile @Nullable Process process;
    private volatile boolean isPaused;
    private @Nullable Path otherProgram;

    public TestNode(int id, Path folder) {
        this.id = id;
        this.folder = folder;
        set("OMNISQL_NODE_ID", Integer.toString(id));
        set("OMNISQL_NODE_DATA_FOLDER", folder.toString());
        set("OMNISQL_CLUSTER_ID", "test");
        set("OMNISQL_SQL_PORT", Integer.toString(sqlPort));
        set("OMNISQL_HTTP_PORT", Integer.toString(httpPort));
        set("OMNISQL_ADMIN_PORT", Integer.toString(adminPort));
        set("OMNISQL_PEER_PORT", Integer.toString(peerPort));
        set(
                "OMNISQL_PEER_SECRET_FILE",
                peerSecretFile(folder.resolveSibling("peer-secret")).toString());
        if (PostgresPrograms.VERSION != PostgresVersion.DEFAULT) {
            set("OMNISQL_POSTGRES_VERSION", PostgresPrograms.VERSION.toString());
            PostgresPrograms.settings().forEach(this::set);
        }
    }

    /** Returns the file with the common secret of all nodes. Other users must not be able to read it. */
    private static Path peerSecretFile(Path file) {
        try {
            if (!Files.exists(file)) {
                Files.createFile(
                        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
                Files.writeString(file, PEER_SECRET);
            }
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sets an environment variable for the next start of the process. */
    public void set(String variable, String value) {
        settings.put(variable, value);
    }

    /** Sets the jar of another release for the next starts of the process; null for this build. */
    public void useProgram(@Nullable Path jar) {
        otherProgram = jar;
    }

    public int peerPort() {
        return peerPort;
    }

    public int id() {
        return id;
    }

    public String jdbcUrl() {
        return "jdbc:postgresql://127.0.0.1:" + sqlPort + "/omnisql";
    }

    /** Returns a connection URI for libpq. The role must have the password of the first role. */
    public String uri(String role, String database) {
        return "postgresql://" + role + ":" + TestCluster.PASSWORD.replace(" ", "%20") + "@127.0.0.1:" + sqlPort + "/"
                + database;
    }

    /** Opens a session of the first role at a read level: leader, linearizable or local. */
    public Connection connect(String readLevel) throws SQLException {
        return connect(TestCluster.ROLE, TestCluster.DATABASE, Map.of("options", "-c omnisql.read_level=" + readLevel));
    }

    /** Opens a session with the password of the first role, unless the JDBC driver's properties name another. */
    public Connection connect(String role, String database, Map<String, String> driverProperties) throws SQLException {
        var properties = new Properties();
        properties.setProperty("user", role);
        properties.setProperty("password", TestCluster.PASSWORD);
        properties.setProperty("connectTimeout", "10");
        properties.setProperty("socketTimeout", "60");
        properties.putAll(driverProperties);
        return DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + sqlPort + "/" + database, properties);
    }

    /** Opens a superuser session of this node's PostgreSQL that bypasses the node. */
    public Connection connectToPostgres() throws SQLException {
        return connectToPostgres(Names.DATABASE);
    }

    /** Opens a superuser session in this database of the node's PostgreSQL that bypasses the node. */
    public Connection connectToPostgres(String database) throws SQLException {
        return DirectConnection.open(postgresData(), Names.SUPERUSER, database);
    }

    /** Returns PostgreSQL's data folder. */
    public Path postgresData() {
        return folder.resolve("postgresql").resolve("pgdata");
    }

    public int sqlPort() {
        return sqlPort;
    }

    public int httpPort() {
        return httpPort;
    }

    public int adminPort() {
        return adminPort;
    }

    public Path folder() {
        return folder;
    }

    /** Returns the output of all runs of the process. It is outside the node's folder, whose disk may be full. */
    public Path logFile() {
        return folder.resolveSibling("node-" + id + ".log");
    }

    public void start() {
        start(otherProgram == null ? NodeJvm.cacheOption() : "-Xshare:auto");
    }

    /** Starts the node with this option for the JDK's ahead-of-time cache. */
    public void start(String cacheOption) {
        try {
            Path temporary = Files.createDirectories(
                    folder.resolve("tmp")); // Removed together with the files of a killed process.
            String[] options = {cacheOption, "-Djava.io.tmpdir=" + temporary};
            var builder = new ProcessBuilder(
                    otherProgram == null ? NodeJvm.command(options) : NodeJvm.command(otherProgram, options));
            builder.environment().putAll(settings);
            STARTED.add(this);
            process = builder.directory(folder.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()))
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs the program with these arguments and this node's settings, and waits for its end. */
    public Program.Result run(String... arguments) {
        List<String> command = NodeJvm.command(NodeJvm.cacheOption());
        command.addAll(List.of(arguments));
        return Program.run(folder, Duration.ofMinutes(2), settings, command.toArray(String[]::new));
    }

    /** Deletes everything in the node's folder. */
    public void emptyFolder() throws IOException {
        for (Path path : Folders.contents(folder).reversed()) {
            if (!path.equals(folder)) {
                Files.delete(path);
            }
        }
    }

    /** Whether the process exists, also if it is paused. */
    public boolean isRunning() {
        Process started = process;
        return started != null && started.isAlive();
    }

    public boolean isPaused() {
        return isPaused;
    }

    /** Waits until the process ends by itself and returns its exit code. */
    public int awaitExit() {
        Process started = requireNonNull(process, "The node was never started");
        awaitEnd(started);
        return started.exitValue();
    }

    /** Kills the node and its PostgreSQL, like a machine failure. */
    public void kill() {
        Process started = process;
        if (started == null) {
            return;
        }
        started.destroyForcibly();
        Awaitility.await("the end of node " + id)
                .atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .pollInSameThread()
                .until(() -> {
                    List<ProcessHandle> left = processes();
                    left.forEach(ProcessHandle::destroyForcibly);
                    return left.isEmpty() && !started.isAlive();
                });
        isPaused = false;
    }

    /** Kills the node but not its PostgreSQL. */
    public void killNodeOnly() {
        Process started = process;
        if (started != null) {
            awaitEnd(started.destroyForcibly());
            isPaused = false;
        }
    }

    /** Kills the main process of the node's PostgreSQL. */
    public void killPostgres() {
        postgresProcesses().stream().limit(1).forEach(ProcessHandle::destroyForcibly);
    }

    /** Returns the processes that work in the node's folder. These include orphans of a killed node. */
    private List<ProcessHandle> processes() {
        return ProcessHandle.allProcesses().filter(this::worksInFolder).toList();
    }

    private boolean worksInFolder(ProcessHandle candidate) {
        try {
            return Files.readSymbolicLink(Path.of("/proc", Long.toString(candidate.pid()), "cwd"))
                    .startsWith(folder.toRealPath());
        } catch (IOException endedOrForeign) {
            return false;
        }
    }

    /** Returns the processes of PostgreSQL, the main process first. */
    private List<ProcessHandle> postgresProcesses() {
        return ProcessHandle.of(postmasterPid()).filter(this::worksInFolder).stream()
                .flatMap(main -> Stream.concat(Stream.of(main), main.descendants()))
                .toList();
    }

    /** Stops all processes of the node's PostgreSQL with SIGSTOP, so that it hangs. */
    public void pausePostgres() {
        postgresProcesses().forEach(each -> signal("STOP", each.pid()));
    }

    public void resumePostgres() {
        postgresProcesses().forEach(each -> signal("CONT", each.pid()));
    }

    /** Returns the rows of a query that bypasses the node. */
    public List<String> queryPostgres(String sql) throws SQLException {
        try (Connection connection = connectToPostgres()) {
            return TestCluster.query(connection, sql);
        }
    }

    /** Runs a statement that bypasses the node. */
    public void executeInPostgres(String sql) throws SQLException {
        try (Connection connection = connectToPostgres()) {
            TestCluster.execute(connection, sql);
        }
    }

    /** Waits until a query that bypasses the node returns true. */
    public void awaitInPostgres(String condition) {
        Awaitility.await("node " + id + ": " + condition)
                .atMost(TestCluster.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(SQLException.class)
                .until(() -> queryPostgres("SELECT " + condition).equals(List.of("t")));
    }

    /**
     * Makes the primary send a WAL record without its last page, which PostgreSQL flushes only with the next commit. A
     * crash now leaves an incomplete record at the end of the log.
     */
    public void sendIncompleteRecord() throws SQLException {
        String end = queryPostgres("SELECT pg_logical_emit_message(false, 'test', repeat('x', 1000000))")
                .getFirst();
        awaitInPostgres("bool_or(sent_lsn >= pg_lsn '" + end + "' - 8192) FROM pg_stat_replication");
    }

    /** Stops the process that replays WAL with SIGSTOP. Closing the result continues it. */
    public AutoCloseable pauseReplay() throws SQLException {
        return pauseSessions("backend_type = 'startup'");
    }

    /** Stops the processes of PostgreSQL that meet a condition on pg_stat_activity. Closing the result continues them. */
    public AutoCloseable pauseSessions(String condition) throws SQLException {
        try (Connection connection = connectToPostgres()) {
            List<String> pids = TestCluster.query(connection, "SELECT pid FROM pg_stat_activity WHERE " + condition);
            assertThat(pids).as(condition).isNotEmpty();
            pids.forEach(pid -> signal("STOP", Long.parseLong(pid)));
            return () -> pids.forEach(pid -> signal("CONT", Long.parseLong(pid)));
        }
    }

    /** Stops the node, but not its PostgreSQL, with SIGSTOP. */
    public void pause() {
        isPaused = true;
        signalNode("STOP");
    }

    public void resume() {
        if (isPaused) {
            signalNode("CONT");
            isPaused = false;
        }
    }

    /** Stops the node with SIGTERM. */
    public void stop() {
        Process running = process;
        if (running != null && running.isAlive()) {
            signal("TERM", running.pid());
            awaitEnd(running);
        }
    }

    private void signalNode(String signal) {
        Process started = process;
        if (started != null && started.isAlive()) {
            signal(signal, started.pid());
        }
    }

    private long postmasterPid() {
        try {
            List<String> lines = Files.readAllLines(postgresData().resolve("postmaster.pid"));
            return lines.isEmpty() ? 0 : Long.parseLong(lines.getFirst().strip());
        } catch (IOException none) {
            return 0;
        }
    }

    private static void signal(String signal, long pid) {
        try {
            new ProcessBuilder("kill", "-" + signal, Long.toString(pid)).start().waitFor(10, TimeUnit.SECONDS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void awaitEnd(Process ending) {
        try {
            if (!ending.waitFor(60, TimeUnit.SECONDS)) {
                throw new IllegalStateException("Process " + ending.pid() + " does not end");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Whether the readiness probe succeeds. */
    public boolean isReady() {
        return get("/q/health/ready").matches("(?s)\\s*\\{\\s*\"status\"\\s*:\\s*\"UP\".*");
    }

    /** A field of /v1/status as text, or null when the node does not answer. */
    @Nullable
    public String status(String field) {
        String body = get("/v1/status");
        Matcher found =
                Pattern.compile("\"" + field + "\"\\s*:\\s*\"?([^\",}]*)").matcher(body);
        return found.find() ? found.group(1) : null;
    }

    /** A number of /v1/status, or -1 when the node does not answer. */
    public long statusNumber(String field) {
        String value = status(field);
        return value == null || value.equals("null") ? -1 : Long.parseLong(value.strip());
    }

    /** Returns the response of the HTTP or management port, or an empty text without one. */
    public String get(String path) {
        if (isPaused) {
            return "";
        }
        int port = path.startsWith("/q/") || path.startsWith("/admin/") ? adminPort : httpPort;
        try {
            var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                    .timeout(Duration.ofSeconds(8));
            if (path.startsWith("/admin/")) {
                request.header("Authorization", adminToken());
            }
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        } catch (IOException unreachable) {
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }

    /** Sends a request to the admin API. */
    public HttpResponse<String> order(String path, String json) {
        return post(adminPort, path, json, "Authorization", adminToken());
    }

    /** Returns the value of the header Authorization for the admin API. */
    public String adminToken() {
        try {
            return Files.readString(folder.resolve("admin-header")).strip().substring("Authorization: ".length());
        } catch (IOException notStarted) {
            return "none";
        }
    }

    /** Executes SQL over HTTP as the first role. */
    public HttpResponse<String> sql(String json) {
        String credentials = "app:" + TestCluster.PASSWORD;
        return post(
                httpPort,
                "/v1/sql",
                json,
                "Authorization",
                "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8)));
    }

    private HttpResponse<String> post(int port, String path, String json, String header, String value) {
        try {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                    .timeout(Duration.ofSeconds(40))
                    .header("Content-Type", "application/json")
                    .header(header, value)
                    .POST(HttpRequest.BodyPublishers.ofString(json))
                    .build();
            return http.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Copies the logs of the node and of its PostgreSQL. */
    public void copyLogsTo(Path target) throws IOException {
        Path postgresLogs = folder.resolve("postgresql").resolve("log");
        List<Path> postgres = Files.isDirectory(postgresLogs) ? Folders.contents(postgresLogs) : List.of();
        for (Path log : Stream.concat(Stream.of(logFile()), postgres.stream()).toList()) {
            if (Files.isRegularFile(log)) {
                Path copy = Files.createDirectories(target)
                        .resolve(log.equals(logFile()) ? "node-" + id + ".log" : id + "-" + log.getFileName());
                Files.copy(log, copy, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    public String logTail() {
        try {
            List<String> lines = Files.readAllLines(logFile());
            return String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size()));
        } catch (IOException e) {
            return "no log: " + e.getMessage();
        }
    }
}
