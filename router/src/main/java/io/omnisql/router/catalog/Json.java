package io.omnisql.router.catalog;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;

/** The JSON that the functions in the groups take and return. */
public final class Json {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private Json() {}

    /** Writes records, lists and maps. */
    public static String write(Object value) {
        try {
            return MAPPER.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** Reads them. Throws {@link SqlFailure} if the value is invalid. */
    public static <T> T read(String json, Class<T> type) {
        try {
            return MAPPER.readValue(json, type);
        } catch (JsonProcessingException e) {
            throw e.getCause() instanceof SqlFailure invalid
                    ? invalid
                    : new SqlFailure(SqlState.INTERNAL_ERROR, e.getOriginalMessage());
        }
    }
}
