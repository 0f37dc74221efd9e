package io.omnisql.base.file;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A file of Java properties. It knows the line of each setting, which {@link Properties} does not tell.
 *
 * @param name of the file, for messages
 * @param lines the settings in the order of the text
 */
public record SettingsFile(String name, List<Line> lines) {
    /** Spaces after a backslash that was meant to continue the line: it follows a comma or a space, or the next line is indented. */
    private static final Pattern AFTER_CONTINUATION =
            Pattern.compile("(?<=[\\h,]\\\\)\\h+$|(?<=\\\\)\\h+(?=\\R\\h)", Pattern.MULTILINE);

    /** A line that is neither a comment nor blank, with the lines that continue it. */
    private static final Pattern SETTING = Pattern.compile(
            "^(?![ \\t\\f]*[#!]|\\h*$)(?:[^\\\\\\n]|\\\\.?)++",
            Pattern.MULTILINE | Pattern.DOTALL | Pattern.UNIX_LINES);

    private static final Pattern SPACES_AROUND = Pattern.compile("^[\\h\\v]+|[\\h\\v]+\\z");
    private static final Pattern PUNCTUATION = Pattern.compile("[^A-Za-z0-9]");

    /**
     * One setting. No message repeats its value, because that can be a secret.
     *
     * @param number of its first line, from 1
     * @param written its text, with the key and the backslashes
     */
    public record Line(int number, String key, String value, String written) {
        private static final Pattern COMMENT_OR_QUOTES =
                Pattern.compile("[\\h=]#|=\\h*[\"'\\p{Pi}].*[\"'\\p{Pf}]\\h*\\z");
        private static final Pattern NEXT_SETTING = Pattern.compile("\\n\\h*(omnisql|quarkus)\\.\\S+\\h*=");

        /** Why the value is probably not what its author means, and what to do. */
        public Optional<String> doubt() {
            if (strip(written).equals(key)) {
                return Optional.of("the key has no = and no value");
            }
            if (NEXT_SETTING.matcher(written).find()) {
                return Optional.of("the next setting is part of the value. Remove the backslash before it");
            }
            if (COMMENT_OR_QUOTES.matcher(written).find()) {
                return Optional.of("a comment or quotes are part of the value. Remove them, or write a backslash before"
                        + " the # or the first quote to keep them");
            }
            return Optional.empty();
        }
    }

    /** Reads a {@link TextFile}. Throws {@link IOException}, with the line, for a malformed escape sequence. */
    public static SettingsFile read(Path file) throws IOException {
        return parse(file.toString(), TextFile.read(file));
    }

    /** Like {@link #read}, for the text of a file with this name. */
    public static SettingsFile parse(String name, String text) throws IOException {
        String normalized = normalized(text);
        List<Line> lines = new ArrayList<>();
        int number = 1;
        int counted = 0;
        for (Matcher setting = SETTING.matcher(normalized); setting.find(); counted = setting.start()) {
            number +=
                    (int) normalized.substring(counted, setting.start()).lines().count();
            var properties = new Properties();
            try {
                properties.load(new StringReader(setting.group()));
            } catch (IllegalArgumentException e) {
                throw new IOException(name + ":" + number + ": " + e.getMessage() + " Write a backslash as \\\\", e);
            }
            for (String key : properties.stringPropertyNames()) {
                lines.add(new Line(number, key, properties.getProperty(key), setting.group()));
            }
        }
        return new SettingsFile(name, List.copyOf(lines));
    }

    /** The values by their keys, with their trailing spaces. The last line of a key counts. */
    public SortedMap<String, String> values() {
        SortedMap<String, String> values = new TreeMap<>();
        lines.forEach(line -> values.put(line.key, line.value));
        return values;
    }

    /** The file and the number of the line, such as {@code node.properties:4}. */
    public String place(Line line) {
        return name + ":" + line.number;
    }

    /** What is wrong and what to do, if a later line gives the key another value, in any spelling. */
    public Optional<String> contradiction(Line line) {
        String spelling = line.key.replace('.', '_');
        return lines.stream()
                .filter(other -> other.number > line.number
                        && other.key.replace('.', '_').equalsIgnoreCase(spelling))
                .filter(other -> !strip(other.value).equals(strip(line.value)))
                .map(other -> "line " + other.number + " gives the same key another value. Remove one of the two")
                .findFirst();
    }

    /** The lines of the text, each ended by a line feed, and without spaces after a backslash that continues one. */
    public static String normalized(String text) {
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
