package io.omnisql.postgres.server;

import io.omnisql.base.settings.PostgresVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs the shipped entrypoint of the PostgreSQL container without a container, with the embedded binaries. */
public final class TestSidecar implements AutoCloseable {
    /** Tests run in the folders of their modules, which differ in depth. */
    private static final Path ENTRYPOINT = Stream.iterate(
                    Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
            .map(folder -> folder.resolve("images/postgres/omnisql-postgres"))
            .filter(Files::exists)
            .findFirst()
            .orElseThrow();

    private static final long END_SECONDS_MAX = 60;

    private final Path folder;
    private final Map<String, String> overrides;
    private Process process;

    private TestSidecar(Path folder, Map<String, String> overrides) throws IOException {
        this.overrides = overrides;
        this.folder = folder;
        this.process = begin();
    }

    /** Starts the entrypoint with the empty control folder of a new pod. */
    public static TestSidecar start(Path folder) {
        return start(folder, Map.of());
    }

    /** Starts the entrypoint as in a new pod, with further environment variables. */
    public static TestSidecar start(Path folder, Map<String, String> overrides) {
        try {
            return new TestSidecar(folder, overrides);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Process begin() throws IOException {
        Files.createDirectories(folder);
        var command = new ProcessBuilder(command());
        command.environment().putAll(environment());
        return command.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        folder.resolve("sidecar.log").toFile()))
                .start();
    }

    /**
     * Runs the entrypoint as the user of the test, like both containers of a pod. PostgreSQL refuses to run as root.
     */
    private static List<String> command() throws IOException {
        List<String> command = List.of("bash", ENTRYPOINT.toString());
        return ProcessUser.self() == 0
                ? Stream.concat(Stream.of("unshare", "--user"), command.stream())
                        .toList()
                : command;
    }

    private Map<String, String> environment() throws IOException {
        var variables = new HashMap<String, String>();
        Path initdb = Path.of(TestPostgres.binaries().program("initdb"));
        variables.put("OMNISQL_POSTGRES_PROGRAMS", initdb.resolveSibling("").toString());
        variables.put("OMNISQL_POSTGRES_FOLDER", dataFolder().toString());
        variables.put("OMNISQL_POSTGRES_CONTROL_FOLDER", controlFolder().toString());
        variables.put("OMNISQL_POSTGRES_SOCKET_FOLDER", socketFolder().toString());
        variables.putAll(overrides);
        return variables;
    }

    /** PostgreSQL's files. */
    public Path dataFolder() {
        return folder.resolve("postgresql");
    }

    /** Returns the folder for the communication between node and entrypoint. */
    public Path controlFolder() {
        return folder.resolve("c");
    }

    /** The folder of the sockets. */
    public Path socketFolder() {
        return folder.resolve("s");
    }

    /** The node's end of this container. */
    PostgresServer server() throws IOException {
        return server(TestPostgres.VERSION);
    }

    /** The node's end of this container, for a node that expects this version. */
    PostgresServer server(PostgresVersion version) throws IOException {
        return PostgresServer.sidecar(
                new PostgresServer.Settings(dataFolder(), socketFolder(), 100, Map.of(), QuotedParameters.NONE, true),
                controlFolder(),
                version);
    }

    /** Returns the output of the entrypoint. */
    String printed() throws IOException {
        return Files.readString(folder.resolve("sidecar.log"));
    }

    /** Stops the entrypoint like kubelet. */
    int end() throws IOException, InterruptedException {
        // unshare replaces itself with the script, so that the script gets the signal.
        new ProcessBuilder("kill", "-TERM", Long.toString(process.pid()))
                .start()
                .waitFor();
        if (!process.waitFor(END_SECONDS_MAX, TimeUnit.SECONDS)) {
            throw new IOException("The entrypoint did not end: " + printed());
        }
        return process.exitValue();
    }

    /** Kills all processes of the container and restarts it in the same pod. */
    void crashAndRestart() throws IOException {
        List<ProcessHandle> all = process.descendants().toList();
        ProcessTree.kill(process);
        all.forEach(handle -> handle.onExit().join());
        process = begin();
    }

    @Override
    public void close() {
        ProcessTree.kill(process);
    }
}
