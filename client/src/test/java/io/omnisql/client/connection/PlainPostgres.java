package io.omnisql.client.connection;

import io.omnisql.client.connection.SessionSettings.LevelBy;
import io.omnisql.client.connection.SessionSettings.Reconnect;
import io.omnisql.client.connection.SessionSettings.WriteRetry;
import io.omnisql.testkit.FreePorts;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** A real PostgreSQL for tests, which can crash and restart with its data on the same port. */
public final class PlainPostgres implements AutoCloseable {
    private final Path folder;
    private final int port;
    private final EmbeddedPostgres postgres;
    private @Nullable Path program;

    /** Starts PostgreSQL in a temporary folder. */
    public PlainPostgres() {
        try {
            folder = Files.createTempDirectory("client-postgres-");
            port = FreePorts.next();
            postgres = started();
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }

    /** Returns the address with user and password. */
    public String url() {
        return url(port);
    }

    /** Returns the address with another local port. */
    public String url(int otherPort) {
        return "postgresql://postgres:postgres@127.0.0.1:" + otherPort + "/postgres";
    }

    public int port() {
        return port;
    }

    /** Returns settings for sessions with this server. */
    public SessionSettings settings() {
        return settings(List.of(Target.parse(url())), WriteRetry.NEVER);
    }

    /** Returns settings for sessions with these targets and short timeouts. */
    public static SessionSettings settings(List<Target> targets, WriteRetry retry) {
        return new SessionSettings(
                targets,
                Reconnect.NEXT,
                ReadLevel.LINEARIZABLE,
                Duration.ZERO,
                LevelBy.SET,
                Duration.ofSeconds(3),
                retry,
                Duration.ofSeconds(20));
    }

    /** Simulates a crash: stops PostgreSQL without a checkpoint and breaks all sessions. */
    public void crash() throws IOException, InterruptedException {
        String pid = Files.readAllLines(data().resolve("postmaster.pid")).getFirst();
        program = Path.of("/proc", pid, "exe").toRealPath();
        // SIGQUIT is PostgreSQL's immediate shutdown. After SIGKILL the child processes would continue for a while.
        new ProcessBuilder("kill", "-QUIT", pid).start().waitFor();
        ProcessHandle.of(Long.parseLong(pid))
                .ifPresent(handle -> handle.onExit().join());
    }

    /** Restarts PostgreSQL after {@link #crash} and waits until it has recovered. */
    public void restart() throws IOException {
        List<String> command = new ArrayList<>();
        if (System.getProperty("user.name").equals("root")) {
            command.addAll(List.of("unshare", "-U")); // PostgreSQL refuses to run as root.
        }
        command.addAll(List.of(
                Objects.requireNonNull(program, "Not crashed").toString(),
                "-D",
                data().toString(),
                "-p",
                Integer.toString(port)));
        new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("restart.log").toFile())
                .start();
        Awaitility.await().atMost(Duration.ofSeconds(60)).ignoreExceptions().until(() -> number("SELECT 1") == 1);
    }

    /** Runs a statement. */
    public void execute(String sql) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Returns the first column of the first row as a number. */
    public long number(String sql) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            rows.next();
            return rows.getLong(1);
        }
    }

    @Override
    public void close() throws IOException {
        postgres.close();
        deleteFolder();
    }

    private void deleteFolder() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            files.sorted(Comparator.reverseOrder()).forEach(PlainPostgres::delete);
        }
    }

    private Connection connect() throws SQLException {
        Target target = Target.parse(url());
        return DriverManager.getConnection(target.jdbcUrl(), target.login());
    }

    /** Deletes the folder if the start fails. */
    private EmbeddedPostgres started() throws IOException {
        try {
            return EmbeddedPostgres.builder()
                    .setPort(port)
                    .setDataDirectory(data())
                    .setCleanDataDirectory(false)
                    .setServerConfig("fsync", "on")
                    .setServerConfig("synchronous_commit", "on")
                    .start();
        } catch (IOException | RuntimeException failed) {
            Path pid = data().resolve("postmaster.pid");
            if (Files.exists(pid)) {
                ProcessHandle.of(Long.parseLong(Files.readAllLines(pid).getFirst()))
                        .ifPresent(ProcessHandle::destroyForcibly);
            }
            deleteFolder();
            throw failed;
        }
    }

    private Path data() {
        return folder.resolve("data");
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }
}
