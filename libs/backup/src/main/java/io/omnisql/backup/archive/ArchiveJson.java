package io.omnisql.backup.archive;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.omnisql.backup.store.ObjectStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;

/** Converts records to JSON and back. Times are in ISO 8601, and unknown fields are ignored, because a later release may add some. */
public final class ArchiveJson {
    /** Stored archives have the form that these defaults give. */
    private static final ObjectMapper MAPPER = JsonMapper.builderWithJackson2Defaults()
            .disable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .changeDefaultVisibility(visible -> visible.withIsGetterVisibility(Visibility.NONE))
            .changeDefaultPropertyInclusion(_ -> JsonInclude.Value.ALL_NON_NULL)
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
        try {
            return Optional.ofNullable(MAPPER.readValue(json, type))
                    .orElseThrow(() -> new IOException("the JSON is null instead of an object"));
        } catch (JacksonException e) {
            throw new IOException(e.getMessage(), e);
        }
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
