package io.omnisql.node.cluster;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.util.Map;

/** The embedded PostgreSQL has no pg_rewind, so the tests take it from a folder that an environment variable names. */
final class Rewind {
    private static final String VARIABLE = "OMNISQL_TEST_POSTGRES_PROGRAMS";

    private Rewind() {}

    /** Returns the settings of a node that can rewind; none if the variable is not set. */
    static Map<String, String> settings() {
        String folder = System.getenv().getOrDefault(VARIABLE, "");
        return folder.isEmpty() ? Map.of() : Map.of("OMNISQL_POSTGRES_PROGRAMS_FOLDER", folder);
    }

    /** Skips the test if nodes cannot rewind. */
    static void assumeAvailable() {
        String reason = "SKIPPED: set " + VARIABLE + " to the bin folder of a PostgreSQL 17 with pg_rewind";
        if (settings().isEmpty()) {
            System.err.println(reason);
        }
        assumeFalse(settings().isEmpty(), reason);
    }
}
