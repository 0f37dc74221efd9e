package io.omnisql.node.cluster.membership;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/** Converts the components of records to JSON and back, for files and peers. */
public final class Json {
    /** Stored files have the form that these defaults give. */
    private static final ObjectMapper MAPPER = JsonMapper.builderWithJackson2Defaults()
            .changeDefaultVisibility(visible -> visible.withIsGetterVisibility(Visibility.NONE))
            .build();

    private Json() {}

    /** Returns the value as JSON in UTF-8. */
    public static byte[] write(Object value) {
        return MAPPER.writeValueAsBytes(value);
    }

    /** Like {@link #write}, but a character beyond the Basic Multilingual Plane is not written as two escapes. */
    public static byte[] writeUnescaped(Object value) {
        return MAPPER.writeValueAsString(value).getBytes(StandardCharsets.UTF_8);
    }

    /** Reads a record of {@code type} that {@link #write} has written. For malformed JSON, the exception has Jackson's as its cause. */
    public static <T> T read(byte[] bytes, Class<T> type) throws IOException {
        try {
            return Optional.ofNullable(MAPPER.readValue(bytes, type))
                    .orElseThrow(() -> new IOException("the JSON is null instead of an object"));
        } catch (JacksonException e) {
            throw new IOException(e.getOriginalMessage(), e);
        }
    }
}
