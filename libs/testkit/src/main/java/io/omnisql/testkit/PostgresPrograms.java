package io.omnisql.testkit;

import static org.junit.jupiter.api.Assumptions.abort;

import java.util.Map;

/**
 * A complete PostgreSQL of the nodes' version, whose folder an environment variable names. The embedded one has no pg_rewind and no clients,
 * and those in PATH may be older.
 */
public final class PostgresPrograms {
    private static final String VARIABLE = "OMNISQL_TEST_POSTGRES_PROGRAMS";
    private static final String FOLDER = System.getenv().getOrDefault(VARIABLE, "");

    private PostgresPrograms() {}

    /** Returns the settings of a node that uses these programs, and so can rewind; none if they are missing. */
    public static Map<String, String> settings() {
        return FOLDER.isEmpty() ? Map.of() : Map.of("OMNISQL_POSTGRES_PROGRAMS_FOLDER", FOLDER);
    }

    /** Returns the path of a program such as psql. Skips the test if the programs are missing. */
    public static String path(String program) {
        assumeAvailable();
        return FOLDER + "/" + program;
    }

    /** Skips the test if the programs are missing. */
    public static void assumeAvailable() {
        if (FOLDER.isEmpty()) {
            String reason = "SKIPPED: set " + VARIABLE + " to the bin folder of a complete PostgreSQL 17";
            System.err.println(reason);
            abort(reason);
        }
    }
}
