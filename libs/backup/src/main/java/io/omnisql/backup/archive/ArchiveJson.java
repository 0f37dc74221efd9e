package io.omnisql.backup.archive;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.omnisql.backup.store.ObjectStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;

/** Converts records to JSON and back. Times are in ISO 8601, and unknown fields are ignored, because a later release may add some. */
public final class ArchiveJson {
    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .addModule(new JavaTimeModule())
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
            .defaultPropertyInclusion(
                    JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.NON_NULL))
            .build();

    private static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern(
                    "uuuuMMdd'T'HHmmss.SSSSSS'Z.json'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private ArchiveJson() {}

    /** The name for a record of this time. Such names sort by time. */
    static String nameAt(Instant time) {
        return NAME.format(time);
    }

    /** The value as JSON in UTF-8, without the fields that are null. */
    public static byte[] write(Object value) {
        return (tree(value).toPrettyString() + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** The value as a tree, without the fields that are null. */
    public static JsonNode tree(Object value) {
        return MAPPER.valueToTree(value);
    }

    /** Reads what {@link #write} has written. */
    public static <T> T read(byte[] json, Class<T> type) throws IOException {
        T value = MAPPER.readValue(json, type);
        if (value == null) {
            throw new IOException("the JSON is null instead of an object");
        }
        return value;
    }

    /** Reads an object of the store; empty if it does not exist. */
    static <T> Optional<T> read(ObjectStore store, String key, Class<T> type) throws IOException {
        Optional<byte[]> json = store.get(key);
        try {
            return json.isEmpty() ? Optional.empty() : Optional.of(read(json.get(), type));
        } catch (IOException e) {
            throw new DamagedObject(key, "is not the expected JSON");
        }
    }
}
