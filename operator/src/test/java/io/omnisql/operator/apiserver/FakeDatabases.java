package io.omnisql.operator.apiserver;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.UncheckedIOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The requests about databases, schemas and the superuser that the fake nodes have accepted. Thread-safe. */
final class FakeDatabases {
    static final Set<String> ROUTES = Set.of("databases", "schemas", "superuser");

    /** The answer to a request that names the extension postgis. */
    static final String REFUSAL = "extension \"postgis\" is not available";

    private static final JsonMapper SORTED =
            JsonMapper.builder().enable(JsonNodeFeature.WRITE_PROPERTIES_SORTED).build();

    private final Set<String> requests = new LinkedHashSet<>();

    /** Returns the status of the answer. */
    synchronized int change(String route, JsonNode body) {
        if (body.path("extensions").findValuesAsText("name").contains("postgis")) {
            return 409;
        }
        try {
            requests.add(route + " " + SORTED.writeValueAsString(body));
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
        return 200;
    }

    /** Returns each request once, with sorted fields, in the order of the first arrival. */
    synchronized List<String> requests() {
        return List.copyOf(requests);
    }
}
