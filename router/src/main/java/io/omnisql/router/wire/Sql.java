package io.omnisql.router.wire;

import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Puts texts into statements. */
public final class Sql {
    private Sql() {}

    /** The text as a string constant, whatever {@code standard_conforming_strings} is. */
    public static String literal(@Nullable String text) {
        return text == null ? "NULL" : "E'" + text.replace("\\", "\\\\").replace("'", "''") + "'";
    }

    /** The texts as the value of an array. */
    public static String array(List<String> texts) {
        return texts.stream()
                .map(text -> '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"')
                .collect(Collectors.joining(",", "{", "}"));
    }

    /** The refusal of something that cannot be right in a sharded database. */
    public static SqlFailure unsupported(String message, String hint) {
        return new SqlFailure(SqlError.withHint(SqlState.FEATURE_NOT_SUPPORTED, message, hint));
    }
}
