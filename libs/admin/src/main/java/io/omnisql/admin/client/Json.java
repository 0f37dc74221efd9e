package io.omnisql.admin.client;

import static com.fasterxml.jackson.annotation.JsonSetter.Value.forValueNulls;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.InjectableValues;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Reads and writes JSON. Parsing does not load Jackson's data binding, with which {@code omnisql status} needs a third more time. */
public final class Json {
    private static final JsonFactory PARSERS = new JsonFactory();
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /** Loaded by the first write. */
    private static final class Binding {
        static final ObjectMapper MAPPER = JsonMapper.builder()
                .changeDefaultVisibility(visible -> visible.withIsGetterVisibility(Visibility.NONE))
                .build();
    }

    /** Loaded by the first {@link #bind}. */
    private static final class Records {
        static final ObjectMapper MAPPER = JsonMapper.builder()
                .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                .withConfigOverride(String.class, texts -> texts.setNullHandling(forValueNulls(Nulls.AS_EMPTY)))
                .withConfigOverride(List.class, lists -> lists.setNullHandling(forValueNulls(Nulls.AS_EMPTY)))
                .build();
    }

    private Json() {}

    /** A new, empty object. */
    public static ObjectNode object() {
        return NODES.objectNode();
    }

    /** Parses a text; empty if it is not exactly one JSON value, or has more than 500 levels. */
    public static Optional<JsonNode> parse(String text) {
        try (JsonParser parser = PARSERS.createParser(ObjectReadContext.empty(), text)) {
            JsonNode value = value(parser, parser.nextToken());
            return parser.nextToken() == null ? Optional.of(value) : Optional.empty();
        } catch (JacksonException e) {
            return Optional.empty();
        }
    }

    /**
     * The record for an answer. Unknown fields are ignored, and a missing value is empty, 0, false or null. {@code JacksonInject} gives the
     * whole answer. Throws {@link IllegalArgumentException} for a wrong value.
     */
    static <T> T bind(JsonNode answer, Class<T> type) {
        if (!answer.isObject()) {
            throw new IllegalArgumentException("it is no object");
        }
        try {
            return Records.MAPPER
                    .reader(new InjectableValues.Std().addValue(JsonNode.class, answer))
                    .treeToValue(answer, type);
        } catch (JacksonException e) {
            throw new IllegalArgumentException(e.getOriginalMessage(), e);
        }
    }

    /** The indented text of a record, collection or tree. */
    public static String text(Object value) {
        return Binding.MAPPER.valueToTree(value).toPrettyString();
    }

    /** The text of a record, collection or tree, without white space. */
    public static String compactText(Object value) {
        return Binding.MAPPER.valueToTree(value).toString();
    }

    private static JsonNode value(JsonParser parser, @Nullable JsonToken first) {
        return switch (Objects.requireNonNullElse(first, JsonToken.NOT_AVAILABLE)) {
            case START_OBJECT -> fields(parser);
            case START_ARRAY -> elements(parser);
            case VALUE_STRING -> NODES.stringNode(parser.getString());
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number(parser);
            case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(parser.getBooleanValue());
            case VALUE_NULL -> NODES.nullNode();
            default -> throw new StreamReadException(parser, "a value is missing");
        };
    }

    private static JsonNode fields(JsonParser parser) {
        ObjectNode object = object();
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            object.set(name, value(parser, parser.nextToken()));
        }
        return object;
    }

    private static JsonNode elements(JsonParser parser) {
        ArrayNode array = NODES.arrayNode();
        for (JsonToken token = parser.nextToken(); token != JsonToken.END_ARRAY; token = parser.nextToken()) {
            array.add(value(parser, token));
        }
        return array;
    }

    private static JsonNode number(JsonParser parser) {
        return switch (parser.getNumberType()) {
            case INT -> NODES.numberNode(parser.getIntValue());
            case LONG -> NODES.numberNode(parser.getLongValue());
            case BIG_INTEGER -> NODES.numberNode(parser.getBigIntegerValue());
            case FLOAT, DOUBLE, BIG_DECIMAL -> NODES.numberNode(parser.getDoubleValue());
        };
    }
}
