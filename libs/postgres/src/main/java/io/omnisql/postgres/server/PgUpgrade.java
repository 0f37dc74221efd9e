package io.omnisql.postgres.server;

import io.omnisql.postgres.client.SocketRelay;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs pg_upgrade from the node's PostgreSQL into a second one, whose folders are the subfolders {@link #FOLDER} of the first one's. That
 * one must have the new data of {@link #initialise}, and must not run.
 *
 * @param oldPrograms a folder to use instead of that of the old server, which may lack programs. A sidecar ignores it
 */
public record PgUpgrade(
        PostgresServer old, PostgresServer next, @Nullable Path oldPrograms) {
    /** The name of the second server's folders. */
    public static final String FOLDER = "upgrade";

    /** The port of the old server while pg_upgrade runs. */
    static final int OLD_PORT = PostgresServer.REWIND_PORT;

    private static final int REPORT_CHARS_MAX = 1_500;
    private static final int REPORT_DEPTH_MAX = 4;
    private static final Pattern ROUTINE_LINE =
            Pattern.compile(".* ok *|-*|Performing .*|.*pg_upgrade_output.*|the probable cause.*|Failure, exiting");
    private static final Pattern ERROR_LINE = Pattern.compile(": error: |: from TOC entry ");
    private static final String CONTROL_FILE = "global/pg_control";

    /** pg_upgrade demands these in the old data. */
    private static final List<String> REQUIRED_FOLDERS =
            List.of("base", "global", "pg_multixact", "pg_subtrans", "pg_tblspc", "pg_twophase", "pg_wal", "pg_xact");

    /** What pg_upgrade does. */
    enum Mode {
        CHECK("outline", Duration.ofHours(1)),
        LINK("../pgdata", Duration.ofDays(7));

        /** Relative to the second server's folder. */
        final String oldData;

        final Duration timeout;

        Mode(String oldData, Duration timeout) {
            this.oldData = oldData;
            this.timeout = timeout;
        }

        String option() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Gives the second server new, empty data. */
    public void initialise() throws IOException {
        next.kill();
        next.files().deleteAll();
        next.initialise();
        next.writeSettings(LogParameters.UNFILTERED);
    }

    /**
     * Runs the checks while the old server works. pg_upgrade would start a server that has just ended, and may run as a user without access
     * to it. So it gets an outline of the data, which cannot start, and a socket that leads to the server.
     */
    public void check() throws IOException {
        Path outline = next.files().folder().resolve(Mode.CHECK.oldData);
        Folders.delete(outline);
        for (String name : REQUIRED_FOLDERS) {
            Files.createDirectories(outline.resolve(name));
        }
        Files.copy(old.files().data().resolve(CONTROL_FILE), outline.resolve(CONTROL_FILE), LinkOption.NOFOLLOW_LINKS);
        Files.writeString(outline.resolve("PG_VERSION"), old.version() + "\n");
        Path sockets = next.socketAddress().getPath().resolveSibling("");
        Files.writeString(outline.resolve("postmaster.pid"), "1\n-\n0\n" + OLD_PORT + "\n" + sockets + "\n");
        try (var _ = SocketRelay.start(next.listen(OLD_PORT), old.socketAddress())) {
            run(Mode.CHECK);
        }
    }

    /** Converts the old data, which were shut down cleanly. Both share the files of tables, so the next start makes the old ones useless. */
    public void link() throws IOException {
        run(Mode.LINK);
    }

    /** Ends what an interrupted {@link #link} has left running, and lets the old data start again. The new ones must not have run since. */
    public void undoLink() throws IOException {
        next.kill();
        old.kill();
        Path disabled = old.files().data().resolve(CONTROL_FILE + ".old");
        if (Files.exists(disabled, LinkOption.NOFOLLOW_LINKS)) {
            Folders.moveInto(disabled, old.files().data(), "global", "pg_control");
        }
    }

    private void run(Mode mode) throws IOException {
        Path output = next.files().folder().resolve("pg_upgrade.log");
        Files.deleteIfExists(output);
        try {
            next.programs().upgrade(mode, Optional.ofNullable(oldPrograms).or(old.programs()::folder));
        } catch (IOException e) {
            throw Files.exists(output) ? new IOException("pg_upgrade failed: " + report(output), e) : e;
        }
    }

    /** The relevant lines of the output, the lists of objects to which it refers, and the errors of its programs. */
    private String report(Path output) throws IOException {
        List<String> parts = new ArrayList<>(
                List.of(lines(output, line -> !ROUTINE_LINE.matcher(line).matches())));
        Path details = next.files().data().resolve("pg_upgrade_output.d");
        if (Files.isDirectory(details, LinkOption.NOFOLLOW_LINKS)) {
            try (Stream<Path> files = Files.find(details, REPORT_DEPTH_MAX, (_, file) -> file.isRegularFile())) {
                for (Path file : files.toList()) {
                    boolean isList = file.toString().endsWith(".txt");
                    parts.add(lines(
                            file, line -> isList || ERROR_LINE.matcher(line).find()));
                }
            }
        }
        String text = String.join(" ", parts).replaceAll("\\s+", " ").strip();
        return text.substring(0, Math.min(text.length(), REPORT_CHARS_MAX));
    }

    private static String lines(Path file, Predicate<String> isWanted) throws IOException {
        try (var reader = new BufferedReader(
                new InputStreamReader(Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS), StandardCharsets.UTF_8))) {
            return reader.lines().filter(isWanted).limit(REPORT_CHARS_MAX).collect(Collectors.joining(" "));
        }
    }
}
