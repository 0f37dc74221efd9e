package io.omnisql.node.postgres;

import io.omnisql.node.pgclient.PostgresSession;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;

/**
 * A real PostgreSQL for a test, in its own folder. It starts in less than a second from a template that is created once
 * per machine.
 */
public final class TestPostgres implements AutoCloseable {
    private static final Duration START_MAX = Duration.ofSeconds(60);

    private final Path folder;
    private final EmbeddedPostgres postgres;

    private TestPostgres(Path folder, EmbeddedPostgres postgres) {
        this.folder = folder;
        this.postgres = postgres;
    }

    /** Starts PostgreSQL with the default settings of the node. */
    public static TestPostgres start() {
        return start(Map.of());
    }

    /** Starts PostgreSQL with additional settings. */
    public static TestPostgres start(Map<String, String> extra) {
        try {
            return start(Files.createTempDirectory("omnisql-pg-"), extra);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Deletes the folder if the start fails. */
    private static TestPostgres start(Path folder, Map<String, String> extra) throws IOException {
        EmbeddedPostgres postgres = null;
        try {
            copyTemplate(folder.resolve("cluster"));
            postgres = EmbeddedPostgres.start(settings(folder, extra));
            postgres.awaitReady(START_MAX);
            return new TestPostgres(folder, postgres);
        } catch (IOException | RuntimeException e) {
            if (postgres != null) {
                postgres.close();
            }
            ClusterFolder.delete(folder);
            throw e;
        }
    }

    /** Returns the instance that the node's components use. */
    public EmbeddedPostgres instance() {
        return postgres;
    }

    /** Opens a session of any role over the trusted socket. */
    public PostgresSession session(String user, String database) throws IOException {
        return PostgresSession.open(postgres.socketAddress(), user, database, Map.of(), START_MAX);
    }

    /** Opens a superuser session. */
    public PostgresSession session(String database) throws IOException {
        return session(EmbeddedPostgres.SUPERUSER, database);
    }

    /** Returns the folder with all its files. */
    public Path folder() {
        return folder;
    }

    /** Kills PostgreSQL. Its supervisor restarts it. */
    public void kill() {
        ProcessHandle main = ProcessHandle.of(postgres.pid()).orElseThrow();
        main.destroyForcibly();
    }

    @Override
    public void close() {
        postgres.close();
        try {
            ClusterFolder.delete(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a socket folder for a PostgreSQL whose {@code folder} may not be accessible to other users. */
    public static Path socketFolder(Path folder) {
        return Path.of(System.getProperty("java.io.tmpdir"), "omnisql-test-" + Integer.toHexString(folder.hashCode()));
    }

    static EmbeddedPostgres.Settings settings(Path folder, Map<String, String> extra) throws IOException {
        return new EmbeddedPostgres.Settings(
                folder.resolve("cluster"), PostgresBinaries.defaultCache(), socketFolder(folder), 100, extra);
    }

    /** Creates the folder of an instance as a copy, which is much faster than initdb. */
    public static synchronized void copyTemplate(Path folder) throws IOException {
        Path cache = PostgresBinaries.defaultCache();
        PostgresBinaries binaries = PostgresBinaries.unpackedIn(cache);
        Path template = cache.resolve("template-" + binaries.folder().getFileName());
        if (!Files.isDirectory(template)) {
            Path fresh = Files.createTempDirectory(cache, "template-");
            new ClusterFolder(fresh, ProcessUser.current()).prepare(binaries);
            PostgresBinaries.renameOrDrop(fresh, template);
        }
        copy(template, folder);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (var paths = Files.walk(from)) {
            for (Path path : (Iterable<Path>) paths::iterator) {
                Files.copy(
                        path,
                        to.resolve(from.relativize(path)),
                        StandardCopyOption.COPY_ATTRIBUTES,
                        LinkOption.NOFOLLOW_LINKS);
            }
        }
    }
}
