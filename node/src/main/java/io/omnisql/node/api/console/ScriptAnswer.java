package io.omnisql.node.api.console;

import io.omnisql.node.api.http.Rows;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a script has done, as JSON for the page.
 *
 * @param results of the statements that succeeded
 * @param outcomes of all statements: the names of {@link ScriptOutcomes.Outcome} in lower case
 * @param error of the statement that ended the script
 * @param rolledBack whether the script left a transaction block open or failed
 */
record ScriptAnswer(
        List<StatementResult> results,
        List<String> outcomes,
        @Nullable StatementError error,
        boolean rolledBack,
        double millis) {
    /**
     * The result of one statement, with values as PostgreSQL's text.
     *
     * @param node whose PostgreSQL answered
     * @param cut the limit that ended the result: "rows" or "bytes"
     */
    record StatementResult(
            String command,
            @Nullable Long node,
            double millis,
            @Nullable List<Column> columns,
            Rows rows,
            @Nullable String cut,
            List<Notice> notices) {}

    /** A column and the name of its type. */
    record Column(String name, String type) {}

    /** A notice or a warning. */
    record Notice(String severity, String message) {}

    /**
     * An error with the fields of PostgreSQL.
     *
     * @param statement its index in the script, from 0
     * @param offset of the error in the script, or else of its statement, in UTF-16 units
     */
    record StatementError(
            String sqlstate,
            String message,
            @Nullable String detail,
            @Nullable String hint,
            int statement,
            int offset) {}
}
