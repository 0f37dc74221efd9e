package io.omnisql.node.api.console;

import io.omnisql.postgres.login.ReadLevel;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A script that the page wants to run. The constructor refuses invalid values.
 *
 * @param id chosen by the page, to cancel the script
 * @param rowsMax for each statement
 */
record ScriptRequest(
        String sql,
        @Nullable String database,
        @Nullable String readLevel,
        @Nullable String id,
        @Nullable Integer rowsMax) {
    static final int ROWS_MAX = 100_000;
    private static final int ID_CHARACTERS_MAX = 64;

    ScriptRequest {
        require(Objects.requireNonNull(sql, "sql").indexOf('\0') < 0, "sql must not contain the character U+0000");
        require(
                readLevel == null || ReadLevel.parse(readLevel).isPresent(),
                "readLevel must be local, leader or linearizable");
        require(id == null || id.length() <= ID_CHARACTERS_MAX, "id has at most " + ID_CHARACTERS_MAX + " characters");
        require(rowsMax == null || (rowsMax >= 1 && rowsMax <= ROWS_MAX), "rowsMax must be from 1 to " + ROWS_MAX);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }

    Optional<ReadLevel> level() {
        return Optional.ofNullable(readLevel).flatMap(ReadLevel::parse);
    }

    int rowLimit() {
        return rowsMax == null ? ROWS_MAX : rowsMax;
    }
}
