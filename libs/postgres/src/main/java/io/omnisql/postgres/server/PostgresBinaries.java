package io.omnisql.postgres.server;

import io.omnisql.base.settings.PostgresVersion;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.jspecify.annotations.Nullable;
import org.tukaani.xz.XZInputStream;

/** The folder with PostgreSQL's programs: those of an installation, or those from the archive on the classpath. */
public record PostgresBinaries(Path folder, PostgresVersion version) {
    private static final int EXECUTABLE = 0100;
    private static final Duration CHECK_MAX = Duration.ofMinutes(1);

    /** The default folder for the programs. It is not in root's home, because PostgreSQL's user has no access there. */
    public static Path defaultCache() throws IOException {
        return ProcessUser.current() == ProcessUser.DEDICATED
                ? Path.of("/var/cache/omnisql")
                : Path.of(System.getProperty("user.home"), ".cache", "omnisql");
    }

    /** Unpacks the programs into the cache if they are not there yet. Several processes may do so at once: the first rename wins. */
    public static PostgresBinaries unpackedIn(Path cache) throws IOException {
        String resource = "/postgres-linux-" + archiveArchitecture() + ".txz";
        long size = resourceSize(resource);
        Path folder = cache.toAbsolutePath().resolve("postgresql-" + archiveArchitecture() + "-" + size);
        if (!Files.isDirectory(folder)) {
            folder(cache.toAbsolutePath());
            Path fresh = Files.createTempDirectory(cache.toAbsolutePath(), "unpacking-");
            unpack(resource, fresh);
            open(fresh);
            renameOrDrop(fresh, folder);
        }
        return new PostgresBinaries(folder.resolve("bin"), PostgresVersion.DEFAULT);
    }

    /** Throws {@link IOException} with the reason if the user cannot run the programs here, or if they have another version. */
    void check(ProcessUser user) throws IOException {
        checkVersion(versionLine(user), version, folder.toString());
    }

    /** Throws {@link IOException} unless this output of {@code postgres --version} names a release of the wanted version. */
    static void checkVersion(String line, PostgresVersion wanted, String place) throws IOException {
        if (!line.contains("(PostgreSQL) " + wanted + ".")) {
            throw new IOException("PostgreSQL " + wanted + " is needed, but " + place + " has \"" + line
                    + "\". Use other binaries, or set " + PostgresVersion.KEY + " on the nodes of a new cluster");
        }
    }

    private String versionLine(ProcessUser user) throws IOException {
        List<String> command = user.command(List.of(program("postgres"), "--version"));
        String said;
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            if (!process.waitFor(CHECK_MAX)) {
                process.destroyForcibly();
                throw new IOException("no answer within " + CHECK_MAX.toSeconds() + " s");
            }
            said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            if (process.exitValue() == 0) {
                return said;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted while PostgreSQL's programs were tried", e);
        } catch (IOException e) {
            said = String.valueOf(e.getMessage());
        }
        throw new IOException("PostgreSQL cannot be run by \"" + String.join(" ", command) + "\": " + said
                + ". It needs the program setpriv of util-linux 2.33 or newer. If the node is root, it also needs the right to start"
                + " processes of other users, and a folder omnisql.postgres.binaries-folder that all users can enter");
    }

    /** The path of a program: initdb, postgres or pg_rewind. */
    public String program(String name) {
        return folder.resolve(name).toString();
    }

    /** Whether the library is in one of the folders that the usual packages have beside that of the programs. */
    boolean hasLibrary(String name) {
        Path home;
        try {
            home = Path.of(program("postgres")).toRealPath().resolve("../..").normalize();
        } catch (IOException missing) {
            return false;
        }
        return Stream.of("lib", "lib/postgresql", "lib64", "lib64/pgsql")
                .anyMatch(libraries -> Files.exists(home.resolve(libraries).resolve(name + ".so")));
    }

    private static String archiveArchitecture() {
        String architecture = System.getProperty("os.arch").toLowerCase(Locale.ROOT);
        return switch (architecture) {
            case "amd64", "x86_64" -> "x86_64";
            case "aarch64", "arm64" -> "arm_64";
            default ->
                throw new IllegalStateException(
                        "No PostgreSQL is shipped for the architecture " + architecture + ": use an external one");
        };
    }

    private static long resourceSize(String resource) throws IOException {
        var url = PostgresBinaries.class.getResource(resource);
        if (url == null) {
            throw new IOException("PostgreSQL's archive " + resource + " is not on the classpath");
        }
        return url.openConnection().getContentLengthLong();
    }

    private static void unpack(String resource, Path target) throws IOException {
        try (InputStream archive = PostgresBinaries.class.getResourceAsStream(resource);
                var tar = new TarArchiveInputStream(new XZInputStream(new BufferedInputStream(archive)))) {
            for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
                unpack(tar, entry, target);
            }
        }
    }

    private static void unpack(TarArchiveInputStream tar, TarArchiveEntry entry, Path target) throws IOException {
        Path path = target.resolve(entry.getName()).normalize();
        if (!path.startsWith(target)) {
            throw new IOException("PostgreSQL's archive holds a path outside of it: " + entry.getName());
        }
        if (entry.isDirectory()) {
            folder(path);
            return;
        }
        folder(path.getParent());
        if (entry.isSymbolicLink()) {
            Files.createSymbolicLink(path, Path.of(entry.getLinkName()));
            return;
        }
        Files.copy(tar, path);
        String permissions = (entry.getMode() & EXECUTABLE) != 0 ? "rwxr-xr-x" : "rw-r--r--";
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
    }

    private static void folder(@Nullable Path path) throws IOException {
        if (path != null && !Files.isDirectory(path)) {
            folder(path.getParent());
            Files.createDirectory(path);
            open(path);
        }
    }

    /** Lets all users enter the folder, regardless of the process's umask. */
    private static void open(Path folder) throws IOException {
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    static void renameOrDrop(Path fresh, Path folder) throws IOException {
        try {
            Files.move(fresh, folder, StandardCopyOption.ATOMIC_MOVE);
        } catch (FileSystemException e) { // An atomic move has no special exception for "Directory not empty".
            Folders.delete(fresh);
            if (!Files.isDirectory(folder)) {
                throw e;
            }
        }
    }
}
