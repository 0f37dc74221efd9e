package io.omnisql.node.cluster;

import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.testing.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** A node in its own process. */
final class TestNode {
    private static final int LOG_TAIL_LINES = 40;

    static final String PEER_SECRET = "the secret of all nodes in a test cluster";

    private final int id;
    private final Path folder;
    private final Map<String, String> settings = new TreeMap<>();
    private final int peerPort = FreePorts.next();
    private final int sqlPort = FreePorts.next();
    private final int httpPort = FreePorts.next();
    private final int adminPort = FreePorts.next();
    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(1)).build();
    private @Nullable Process process;

    TestNode(int id, Path folder) {
        this.id = id;
        this.folder = folder;
        set("OMNISQL_NODE_ID", Integer.toString(id));
        set("OMNISQL_NODE_DATA_FOLDER", folder.toString());
        set("OMNISQL_CLUSTER_ID", "test");
        set("OMNISQL_CLUSTER_INITIAL_LEADER", "1");
        set("OMNISQL_SQL_PORT", Integer.toString(sqlPort));
        set("OMNISQL_HTTP_PORT", Integer.toString(httpPort));
        set("OMNISQL_ADMIN_PORT", Integer.toString(adminPort));
        set("OMNISQL_PEER_PORT", Integer.toString(peerPort));
        set(
                "OMNISQL_PEER_SECRET_FILE",
                peerSecretFile(folder.resolveSibling("peer-secret")).toString());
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
    void set(String variable, String value) {
        settings.put(variable, value);
    }

    int peerPort() {
        return peerPort;
    }

    int id() {
        return id;
    }

    String jdbcUrl() {
        return "jdbc:postgresql://127.0.0.1:" + sqlPort + "/omnisql";
    }

    /** Opens a direct superuser session of this node's PostgreSQL. */
    PostgresSession connectToPostgres() throws SQLException {
        try {
            return openPostgres();
        } catch (IOException e) {
            throw new SQLException(e);
        }
    }

    private PostgresSession openPostgres() throws IOException {
        Path settings = folder.resolve("postgresql").resolve("pgdata").resolve("postgresql.conf");
        Matcher socketFolder =
                Pattern.compile("(?m)^unix_socket_directories = '(.*)'$").matcher(Files.readString(settings));
        if (!socketFolder.find()) {
            throw new IOException("PostgreSQL has no socket: " + settings);
        }
        try (Stream<Path> files = Files.list(Path.of(socketFolder.group(1)))) {
            Path socket = files.filter(file -> file.getFileName().toString().matches("\\.s\\.PGSQL\\.\\d+"))
                    .findFirst()
                    .orElseThrow(() -> new IOException("PostgreSQL is not up"));
            PostgresSession session = PostgresSession.open(
                    UnixDomainSocketAddress.of(socket), "omnisql_system", "omnisql", Map.of(), Duration.ofSeconds(10));
            session.deadline(Duration.ofSeconds(60));
            return session;
        }
    }

    int sqlPort() {
        return sqlPort;
    }

    int httpPort() {
        return httpPort;
    }

    int adminPort() {
        return adminPort;
    }

    Path folder() {
        return folder;
    }

    Path logFile() {
        return folder.resolve("node.log");
    }

    void start() {
        start(NodeJvm.cacheOption());
    }

    synchronized void start(String cacheOption) {
        try {
            Path temporary = Files.createDirectories(
                    folder.resolve("tmp")); // Removed together with the files of a killed process.
            var builder = new ProcessBuilder(NodeJvm.command(cacheOption, "-Djava.io.tmpdir=" + temporary));
            builder.environment().putAll(settings);
            process = builder.redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()))
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs the program with these arguments and this node's settings, and waits for its end. */
    Program.Result run(String... arguments) {
        List<String> command = NodeJvm.command(NodeJvm.cacheOption());
        command.addAll(List.of(arguments));
        return Program.run(folder, Duration.ofMinutes(2), settings, command.toArray(String[]::new));
    }

    /** Deletes the node's folder except its log file. */
    void emptyFolder() throws IOException {
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path path : paths.toList().reversed()) {
                if (!path.equals(logFile()) && !path.equals(folder)) {
                    Files.delete(path);
                }
            }
        }
    }

    synchronized boolean isRunning() {
        return process != null && process.isAlive();
    }

    /** Kills the node and its PostgreSQL at the same time, like a machine failure. */
    synchronized void kill() {
        Process running = process;
        if (running != null && running.isAlive()) {
            signal("STOP", running.pid()); // Prevents the node from noticing the end of its PostgreSQL first.
            List<ProcessHandle> ofPostgres =
                    running.descendants().toList(); // A busy backend would not notice the end of the others.
            signal("KILL", running.pid());
            ofPostgres.forEach(ProcessHandle::destroyForcibly);
            awaitEnd(running);
        }
    }

    /** Kills the node but not its PostgreSQL. */
    synchronized void killNodeOnly() {
        Process running = process;
        if (running != null && running.isAlive()) {
            signal("KILL", running.pid());
            awaitEnd(running);
        }
    }

    /** Kills only the PostgreSQL of the node. */
    void killPostgres() {
        long postmaster = postmasterPid();
        if (postmaster > 0) {
            signal("KILL", postmaster);
        }
    }

    /** Stops all processes of the node's PostgreSQL with SIGSTOP, so that it hangs. */
    void pausePostgres() {
        signalPostgres("STOP");
    }

    void resumePostgres() {
        signalPostgres("CONT");
    }

    private void signalPostgres(String signal) {
        ProcessHandle postmaster = ProcessHandle.of(postmasterPid()).orElseThrow();
        signal(signal, postmaster.pid());
        postmaster.descendants().forEach(each -> signal(signal, each.pid()));
    }

    /**
     * Kills the first PostgreSQL process that serves such a session. PostgreSQL then terminates all other sessions too.
     */
    void killBackend(String fromActivity) throws SQLException {
        try (PostgresSession connection = connectToPostgres()) {
            Awaitility.await("a session " + fromActivity).until(() -> {
                List<String> pids = TestCluster.query(connection, "SELECT pid " + fromActivity);
                pids.stream().limit(1).forEach(pid -> signal("KILL", Long.parseLong(pid)));
                return !pids.isEmpty();
            });
        }
    }

    /** Stops the sessions that apply the log with SIGSTOP. Closing the result continues them. */
    AutoCloseable pauseApplier() throws SQLException {
        return pauseSessions("application_name = 'omnisql applier'");
    }

    /** The same for the session that decodes changes. */
    AutoCloseable pauseChangeCapture() throws SQLException {
        return pauseSessions("backend_type = 'walsender'");
    }

    private AutoCloseable pauseSessions(String condition) throws SQLException {
        try (PostgresSession connection = connectToPostgres()) {
            List<String> pids = TestCluster.query(connection, "SELECT pid FROM pg_stat_activity WHERE " + condition);
            pids.forEach(pid -> signal("STOP", Long.parseLong(pid)));
            return () -> pids.forEach(pid -> signal("CONT", Long.parseLong(pid)));
        }
    }

    void pause() {
        signalNode("STOP");
    }

    void resume() {
        signalNode("CONT");
    }

    /** Stops the node with SIGTERM. */
    synchronized void stop() {
        Process running = process;
        if (running != null && running.isAlive()) {
            signal("TERM", running.pid());
            awaitEnd(running);
        }
    }

    private synchronized void signalNode(String signal) {
        if (process != null && process.isAlive()) {
            signal(signal, process.pid());
        }
    }

    private long postmasterPid() {
        try {
            List<String> lines = Files.readAllLines(
                    folder.resolve("postgresql").resolve("pgdata").resolve("postmaster.pid"));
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

    /** A field of /v1/status as text, or null when the node does not answer. */
    @Nullable
    String status(String field) {
        String body = get("/v1/status");
        Matcher found =
                Pattern.compile("\"" + field + "\"\\s*:\\s*\"?([^\",}]*)").matcher(body);
        return found.find() ? found.group(1) : null;
    }

    /** Returns the response of the HTTP or management port, or an empty text without one. */
    String get(String path) {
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
    HttpResponse<String> order(String path, String json) {
        return post(adminPort, path, json, "Authorization", adminToken());
    }

    /** Returns the token that the node generated at its start. */
    private String adminToken() {
        try {
            return Files.readString(folder.resolve("admin-header")).strip().substring("Authorization: ".length());
        } catch (IOException notStarted) {
            return "none";
        }
    }

    /** Executes SQL over HTTP as the first role. */
    HttpResponse<String> sql(String json) {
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

    String logTail() {
        try {
            List<String> lines = Files.readAllLines(logFile());
            return String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size()));
        } catch (IOException e) {
            return "no log: " + e.getMessage();
        }
    }
}
