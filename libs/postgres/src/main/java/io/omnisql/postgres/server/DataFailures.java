package io.omnisql.postgres.server;

import java.util.regex.Pattern;

/** Tells the ends of PostgreSQL that another copy of the data could prevent from those that lie in its machine or its settings. */
final class DataFailures {
    /** Exhausted resources and limits, invalid settings, missing permissions, and interventions. */
    private static final Pattern OF_ENVIRONMENT = Pattern.compile("(53|22|F0|42|57)...");

    /** The main process and the first lines of a start read only a few files. Their other errors have the same states. */
    private static final Pattern NAMES_DATA = Pattern.compile(
            "could not (open|read) (file|directory)|not a valid data directory|database files are incompatible"
                    + "|startup process \\(PID \\d+\\) was terminated by signal (6|7|8|11):");

    private DataFailures() {}

    /**
     * Whether the message with which the server has ended points to its data.
     *
     * @param process the type of the process; empty, like the state, before the settings are read
     */
    static boolean pointsToData(String process, String sqlState, String message) {
        boolean isOfRecovery = process.equals("startup") || message.startsWith("PANIC");
        return !OF_ENVIRONMENT.matcher(sqlState).matches()
                && (isOfRecovery || NAMES_DATA.matcher(message).find());
    }
}
