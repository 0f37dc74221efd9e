package io.omnisql.base.file;

import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The syntax of all files with settings: Java properties, with the line ends and stray spaces that editors leave. */
public final class SettingsFile {
    /** Spaces after a backslash that was meant to continue the line: it follows a comma or a space, or the next line is indented. */
    private static final Pattern AFTER_CONTINUATION =
            Pattern.compile("(?<=[\\h,]\\\\)\\h+$|(?<=\\\\)\\h+(?=\\R\\h)", Pattern.MULTILINE);

    private static final Pattern SPACES_AROUND = Pattern.compile("^[\\h\\v]+|[\\h\\v]+\\z");
    private static final Pattern PUNCTUATION = Pattern.compile("[^A-Za-z0-9]");

    /** Collects properties, like {@link Properties#load(Reader)}. */
    @FunctionalInterface
    public interface Loader {
        void load(Reader properties) throws IOException;
    }

    private SettingsFile() {}

    /** The values by their keys, with their trailing spaces. Throws {@link IOException} for a malformed escape sequence. */
    public static SortedMap<String, String> parse(String text) throws IOException {
        var properties = new Properties();
        load(text, properties::load);
        SortedMap<String, String> values = new TreeMap<>();
        properties.stringPropertyNames().forEach(key -> values.put(key, properties.getProperty(key)));
        return values;
    }

    /** Like {@link #parse}, for a loader that also records the numbers of the lines. */
    public static void load(String text, Loader loader) throws IOException {
        try {
            loader.load(new StringReader(normalized(text)));
        } catch (IllegalArgumentException malformed) {
            throw new IOException(malformed.getMessage() + " Write a backslash as \\\\", malformed);
        }
    }

    /** The lines of the text, each ended by a line feed, and without spaces after a backslash that continues one. */
    public static String normalized(String text) {
        // SmallRye Config loses lines that end with a carriage return alone.
        return AFTER_CONTINUATION.matcher(text.replaceAll("\r\n?", "\n")).replaceAll("");
    }

    /** Removes the spaces around a value, also no-break spaces, which come with text that was copied from a web page. */
    public static String strip(String value) {
        return SPACES_AROUND.matcher(value).replaceAll("");
    }

    /** The value without the spaces around it. An empty value counts as missing. */
    public static Optional<String> value(@Nullable String written) {
        return Optional.ofNullable(written).map(SettingsFile::strip).filter(value -> !value.isEmpty());
    }

    /** The environment variable for a key: {@code OMNISQL_SQL_PORT} for {@code omnisql.sql.port}. */
    public static String variableName(String key) {
        return PUNCTUATION.matcher(key).replaceAll("_").toUpperCase(Locale.ROOT);
    }
}
