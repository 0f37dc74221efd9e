package io.omnisql.admin.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.omnisql.admin.UpgradeStatus;
import java.util.ArrayList;
import java.util.List;

/** Reads the answers about a major upgrade. */
final class UpgradeReader {
    private UpgradeReader() {}

    /** Throws {@link IllegalArgumentException} if the phase is missing or unknown. */
    static UpgradeStatus status(JsonNode answer) {
        return new UpgradeStatus(
                UpgradeStatus.Phase.valueOf(answer.path("phase").asText()),
                answer.path("version").asInt(),
                answer.path("target").asInt(),
                answer.path("attempt").asLong(),
                answer.path("detail").asText(),
                texts(answer.path("problems")),
                texts(answer.path("warnings")),
                answer.path("reversible").asBoolean());
    }

    private static List<String> texts(JsonNode array) {
        List<String> texts = new ArrayList<>();
        array.forEach(text -> texts.add(text.asText()));
        return List.copyOf(texts);
    }
}
