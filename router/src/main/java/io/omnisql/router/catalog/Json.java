package io.omnisql.router.catalog;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/** The JSON that the functions in the groups take and return. */
public final class Json {
    private static final ObjectMapper MAPPER =
            JsonMapper.builderWithJackson2Defaults().build();

    private Json() {}

    /** Writes records, lists and maps. */
    public static String write(Object value) {
        return MAPPER.writeValueAsString(value);
    }

    /** Reads them. Throws {@link SqlFailure} if the value is invalid. */
    public static <T> T read(String json, Class<T> type) {
        try {
            return MAPPER.readValue(json, type);
        } catch (JacksonException e) {
            throw e.getCause() instanceof SqlFailure invalid
                    ? invalid
                    : new SqlFailure(SqlState.INTERNAL_ERROR, e.getOriginalMessage());
        }
    }
}
