package io.omnisql.node.api.http;

import tools.jackson.core.JacksonException;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.InputCoercionException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;

/** Explains to a client why its request body cannot be read. Jackson's own messages name Java classes and parser options. */
public final class JsonProblem {
    private JsonProblem() {}

    /** What is wrong with the body, and where. Contains no values of the body, which may be passwords. */
    public static String of(JacksonException failure) {
        String path = path(failure);
        JacksonException root = failure.getCause() instanceof JacksonException cause ? cause : failure;
        return switch (root) {
            case UnrecognizedPropertyException _ -> "the field \"" + path + "\" is unknown";
            case StreamConstraintsException _ ->
                "the JSON of the body is nested too deeply, or has a number or a name that is too long";
            case InputCoercionException _ -> wrongValue(path) + place(root);
            case StreamReadException _
            when root.getOriginalMessage().startsWith("Unexpected end-of-input") ->
                "the body ends before its JSON is complete" + place(root);
            case StreamReadException _ -> "the body is not valid JSON" + place(root);
            default -> wrongValue(path) + place(root);
        };
    }

    private static String wrongValue(String path) {
        return path.isEmpty() ? "the body must be one JSON object" : '"' + path + "\" has a wrong type or value";
    }

    private static String path(JacksonException failure) {
        var path = new StringBuilder();
        for (JacksonException.Reference step : failure.getPath()) {
            if (step.getPropertyName() == null) {
                path.append('[').append(step.getIndex()).append(']');
            } else {
                path.append(path.isEmpty() ? "" : ".").append(step.getPropertyName());
            }
        }
        return path.toString();
    }

    private static String place(JacksonException failure) {
        TokenStreamLocation at = failure.getLocation();
        return at == null || at.getColumnNr() < 1 ? "" : ", at line " + at.getLineNr() + ", column " + at.getColumnNr();
    }
}
