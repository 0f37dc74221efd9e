package io.omnisql.node.api.http;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;

/** Explains to a client why its request body cannot be read. Jackson's own messages name Java classes and parser options. */
public final class JsonProblem {
    private JsonProblem() {}

    /** What is wrong with the body, and where. Contains no values of the body, which may be passwords. */
    public static String of(JsonProcessingException failure) {
        String path = failure instanceof JsonMappingException mapping ? path(mapping) : "";
        JsonProcessingException root = failure.getCause() instanceof JsonProcessingException cause ? cause : failure;
        return switch (root) {
            case UnrecognizedPropertyException _ -> "the field \"" + path + "\" is unknown";
            case StreamConstraintsException _ ->
                "the JSON of the body is nested too deeply, or has a number or a name that is too long";
            case JsonParseException _
            when root.getOriginalMessage().startsWith("Unexpected end-of-input") ->
                "the body ends before its JSON is complete" + place(root);
            case JsonParseException _ -> "the body is not valid JSON" + place(root);
            default ->
                (path.isEmpty() ? "the body must be one JSON object" : '"' + path + "\" has a wrong type or value")
                        + place(root);
        };
    }

    private static String path(JsonMappingException failure) {
        var path = new StringBuilder();
        for (JsonMappingException.Reference step : failure.getPath()) {
            if (step.getFieldName() == null) {
                path.append('[').append(step.getIndex()).append(']');
            } else {
                path.append(path.isEmpty() ? "" : ".").append(step.getFieldName());
            }
        }
        return path.toString();
    }

    private static String place(JsonProcessingException failure) {
        JsonLocation at = failure.getLocation();
        return at == null || at.getColumnNr() < 1 ? "" : ", at line " + at.getLineNr() + ", column " + at.getColumnNr();
    }
}
