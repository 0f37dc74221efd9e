package io.omnisql.admin;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The metrics of a node, in the text format of Prometheus. */
public record Metrics(String text) {
    /** The value of the first series with this name; null if there is none, or if it is not a number. */
    public @Nullable Long gauge(String name) {
        return value(Pattern.quote(name) + "(?:\\{.*\\})?");
    }

    /** The value of the series that has this label; null if there is none, or if it is not a number. */
    public @Nullable Long gauge(String name, String label, Object value) {
        return value(Pattern.quote(name) + "\\{(?:.*,)?" + Pattern.quote(label + "=\"" + value + "\"") + ".*\\}");
    }

    private @Nullable Long value(String series) {
        Matcher sample = Pattern.compile("(?m)^" + series + " (-?\\d+(?:\\.\\d+)?(?:[eE][+-]?\\d+)?)$")
                .matcher(text);
        return sample.find() ? Long.valueOf(Math.round(Double.parseDouble(sample.group(1)))) : null;
    }
}
