package io.omnisql.postgres.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.postgres.client.PostgresSession;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A real PostgreSQL for a test, in its own folder. It starts in less than a second from a template that is created once per JVM. */
public final class TestPostgres implements AutoCloseable {
    /** The version that the tests run. */
    public static final PostgresVersion VERSION =
            PostgresVersion.parse(System.getenv().getOrDefault("OMNISQL_TEST_POSTGRES_VERSION", "17"));

    /** A version that the tests do not run. */
    public static final PostgresVersion OTHER_VERSION =
            VERSION == PostgresVersion.V18 ? PostgresVersion.V17 : PostgresVersion.V18;

    private static final Duration START_MAX = Duration.ofSeconds(60);
    /** A session that sleeps would notice the death of the main process itself. */
    @SuppressWarnings("InlineFormatString")
    private static final String LOOK_AFTER_DEATH = """
            DO $$ DECLARE alive timestamptz := clock_timestamp(); BEGIN
              WHILE clock_timestamp() < alive + '0.5 s' LOOP
                IF EXISTS (TABLE public.undecided) THEN RAISE 'visible'; END IF;
                IF pg_stat_file('/proc/%d/cwd', true) IS DISTINCT FROM NULL THEN alive := clock_timestamp(); END IF;
              END LOOP;
              RAISE 'invisible';
            END $$""";

    private static final String COUNT_WAITING =
            "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep' OR query LIKE 'DO%'";

    private static @Nullable Path template;

    private final Path folder;
    private final PostgresServer server;

    private TestPostgres(Path folder, PostgresServer server) {
        this.folder = folder;
        this.server = server;
    }

    /** Starts a primary with the settings of the node. Its commits wait for the node, except in {@link #session}. */
    public static TestPostgres start() throws IOException {
        return start(Map.of());
    }

    /** Starts a primary with additional settings. */
    public static TestPostgres start(Map<String, String> parameters) throws IOException {
        return start(parameters, true);
    }

    static TestPostgres start(Map<String, String> parameters, boolean logsClientData) throws IOException {
        Path folder = Files.createTempDirectory("omnisql-pg-");
        copy(template().resolve("pgdata"), folder.resolve("pgdata"));
        var postgres = new TestPostgres(folder, open(folder, parameters, logsClientData));
        postgres.restart();
        return postgres;
    }

    /** Starts a primary with the programs that the tests' environment names, if it names any. They can be older than the embedded ones. */
    public static TestPostgres startInstalled(Map<String, String> parameters) throws IOException {
        String programs = System.getenv().getOrDefault("OMNISQL_TEST_POSTGRES_PROGRAMS", "");
        if (programs.isEmpty()) {
            return start(parameters);
        }
        Path folder = Files.createTempDirectory("omnisql-pg-");
        var binaries = new PostgresBinaries(Path.of(programs), VERSION);
        var postgres = new TestPostgres(folder, PostgresServer.embedded(settings(folder, parameters, true), binaries));
        postgres.server.initialise();
        postgres.restart();
        return postgres;
    }

    /** Another server with a copy of the data, not started yet. This one must not run. */
    TestPostgres copy() throws IOException {
        Path other = Files.createTempDirectory("omnisql-pg-");
        copy(folder.resolve("pgdata"), other.resolve("pgdata"));
        return new TestPostgres(other, open(other, Map.of()));
    }

    /** The server's programs of {@link #VERSION}. */
    public static PostgresBinaries binaries() throws IOException {
        return VERSION == PostgresVersion.DEFAULT
                ? PostgresBinaries.unpackedIn(PostgresBinaries.defaultCache())
                : new PostgresBinaries(
                        Path.of(System.getenv().getOrDefault("OMNISQL_TEST_POSTGRES_PROGRAMS", "")), VERSION);
    }

    /** Another server on the same folder, as after a restart of the node. This one no longer reads the log. */
    PostgresServer successor(Map<String, String> parameters) throws IOException {
        return successor(parameters, binaries());
    }

    /** Like {@link #successor(Map)}, with other programs. */
    PostgresServer successor(Map<String, String> parameters, PostgresBinaries binaries) throws IOException {
        server.log().close(); // Of two readers of the pipe, one could wait for bytes that the other has taken.
        return PostgresServer.embedded(settings(folder, parameters, true), binaries);
    }

    private static PostgresServer open(Path folder, Map<String, String> parameters) throws IOException {
        return open(folder, parameters, true);
    }

    private static PostgresServer open(Path folder, Map<String, String> parameters, boolean logsClientData)
            throws IOException {
        return PostgresServer.embedded(settings(folder, parameters, logsClientData), binaries());
    }

    private static PostgresServer.Settings settings(Path folder, Map<String, String> parameters, boolean logsClientData)
            throws IOException {
        return new PostgresServer.Settings(
                folder,
                PostgresServer.defaultSocketFolder(folder),
                100,
                parameters,
                QuotedParameters.NONE,
                logsClientData);
    }

    /** Stops PostgreSQL as in a crash if it runs, and starts it. */
    public void restart() throws IOException {
        server.kill();
        server.startPrimary();
        server.awaitSessions(START_MAX);
    }

    /** The server that the node's components use. */
    public PostgresServer server() {
        return server;
    }

    /** Opens a superuser session whose commits do not wait for the node. */
    public PostgresSession session() throws IOException {
        PostgresSession session = server.session(START_MAX);
        session.execute("SET search_path = public");
        session.deadline(START_MAX);
        return session;
    }

    /** The folder that contains {@code pgdata}. */
    public Path folder() {
        return folder;
    }

    /** PostgreSQL's main process in this folder. */
    static ProcessHandle postmaster(Path folder) throws IOException {
        String pid = Files.readAllLines(folder.resolve("pgdata/postmaster.pid")).getFirst();
        return ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
    }

    /**
     * Kills only the main process while a commit waits for the node and another session looks for its row. Returns how that session
     * ends: with "visible", with "invisible" after half a second, or with the loss of its connection.
     */
    static String killPostmasterDuringCommit(PostgresServer server, Path folder) throws Exception {
        try (PostgresSession writer = server.session(START_MAX);
                PostgresSession reader = server.session(START_MAX);
                PostgresSession observer = server.session(START_MAX);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            writer.execute("CREATE TABLE public.undecided ()");
            writer.execute("SET synchronous_commit = on");
            reader.deadline(START_MAX);
            var _ = threads.submit(() -> writer.rows("INSERT INTO public.undecided DEFAULT VALUES"));
            Future<?> looking = threads.submit(() ->
                    reader.rows(LOOK_AFTER_DEATH.formatted(postmaster(folder).pid())));
            try {
                await().atMost(START_MAX).until(() -> "2".equals(observer.single(COUNT_WAITING)));
                postmaster(folder).destroyForcibly();
                return String.valueOf(
                        assertThrows(ExecutionException.class, looking::get).getCause());
            } finally {
                server.kill();
            }
        }
    }

    @Override
    public void close() throws IOException {
        server.kill();
        Folders.delete(Objects.requireNonNull(server.socketAddress().getPath().getParent()));
        server.close();
        Folders.delete(folder);
    }

    private static synchronized Path template() throws IOException {
        if (template == null) {
            Path folder = Files.createTempDirectory("omnisql-template-");
            try (PostgresServer server = open(folder, Map.of())) {
                server.initialise();
            }
            Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(() -> delete(folder)));
            template = folder;
        }
        return template;
    }

    private static void delete(Path folder) {
        try {
            Folders.delete(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.toList()) {
                Files.copy(
                        path,
                        to.resolve(from.relativize(path)),
                        StandardCopyOption.COPY_ATTRIBUTES,
                        LinkOption.NOFOLLOW_LINKS);
            }
        }
    }
}
