package io.omnisql.testkit;

import static org.junit.jupiter.api.Assumptions.abort;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.postgres.server.PostgresBinaries;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * A complete PostgreSQL of the nodes' version, whose folder an environment variable names. The embedded one has no pg_rewind and no clients,
 * and those in PATH may be older.
 */
public final class PostgresPrograms {
    /** The version that the tests run. */
    public static final PostgresVersion VERSION =
            PostgresVersion.parse(System.getenv().getOrDefault("OMNISQL_TEST_POSTGRES_VERSION", "17"));

    private static final String VARIABLE = "OMNISQL_TEST_POSTGRES_PROGRAMS";
    private static final String NEXT_VARIABLE = "OMNISQL_TEST_POSTGRES_NEXT_PROGRAMS";
    private static final String FOLDER = System.getenv().getOrDefault(VARIABLE, "");

    private PostgresPrograms() {}

    /** Returns the settings of a node that uses these programs, and so can rewind; none if they are missing. */
    public static Map<String, String> settings() {
        return FOLDER.isEmpty() ? Map.of() : Map.of("OMNISQL_POSTGRES_PROGRAMS_FOLDER", FOLDER);
    }

    /** The server's programs of {@link #VERSION}. */
    public static PostgresBinaries binaries() throws IOException {
        return VERSION == PostgresVersion.DEFAULT
                ? PostgresBinaries.unpackedIn(PostgresBinaries.defaultCache())
                : new PostgresBinaries(Path.of(FOLDER), VERSION);
    }

    /** Whether a node without {@link #settings} has pg_rewind. With the default version it runs the embedded binaries. */
    public static boolean rewindsByDefault() {
        return VERSION != PostgresVersion.DEFAULT && Files.exists(Path.of(FOLDER, "pg_rewind"));
    }

    /** Returns the path of a program such as psql. Skips the test if the programs are missing. */
    public static String path(String program) {
        assumeAvailable();
        return FOLDER + "/" + program;
    }

    /** The folder of PostgreSQL 18, for an upgrade. Skips the test unless both versions are complete. */
    public static String next() {
        assumeAvailable();
        String folder = System.getenv().getOrDefault(NEXT_VARIABLE, "");
        if (VERSION != PostgresVersion.V17 || !Files.exists(Path.of(folder, "pg_upgrade"))) {
            String reason = "SKIPPED: run on PostgreSQL 17, and set " + NEXT_VARIABLE
                    + " to the bin folder of a complete PostgreSQL 18";
            System.err.println(reason);
            abort(reason);
        }
        return folder;
    }

    /** The folder of these programs. Skips the test unless they are of a release before 17.12, whose row types have no versions. */
    public static String beforeTypeVersions() {
        try {
            Process postgres = new ProcessBuilder(path("postgres"), "--version").start();
            if (!new String(postgres.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                    .matches("(?s).*\\) 17\\.(\\d|1[01])\\s.*")) {
                String reason = "SKIPPED: set " + VARIABLE + " to the bin folder of a release before 17.12";
                System.err.println(reason);
                abort(reason);
            }
            return FOLDER;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Skips the test if the programs are missing. */
    public static void assumeAvailable() {
        if (FOLDER.isEmpty() || !Files.exists(Path.of(FOLDER, "pg_rewind"))) {
            String reason = "SKIPPED: set " + VARIABLE + " to the bin folder of a complete PostgreSQL " + VERSION;
            System.err.println(reason);
            abort(reason);
        }
    }
}
