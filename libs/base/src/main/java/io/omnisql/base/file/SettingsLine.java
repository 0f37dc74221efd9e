package io.omnisql.base.file;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One setting of a {@link SettingsFile}, with the lines that continue it. The syntax accepts nearly any text, so this class finds what
 * an author has probably meant differently. No result repeats a value, because that can be a secret.
 *
 * @param number of its first line, from 1
 * @param written the text after the key, with its separator and its backslashes
 */
public record SettingsLine(int number, String key, String value, String written) {
    private static final Pattern NO_SETTING = Pattern.compile("[ \\t\\f]*([#!].*)?|\\h*", Pattern.DOTALL);
    private static final Pattern KEY = Pattern.compile("^\\s*(?:[^\\s=:\\\\]|\\\\.)*+", Pattern.DOTALL);

    private static final List<Mistake> MISTAKES = List.of(
            new Mistake("^\\s*\\z", "the key has no = and no value"),
            new Mistake("^\\s*[=:]\\s*=", "the second = is part of the value"),
            new Mistake(
                    "\\h(#|//|;)|^\\s*[=:]#",
                    "what looks like a comment is part of the value. Move a comment to a line of its own, or write a"
                            + " backslash before its first character to keep the value"),
            new Mistake(
                    "^\\s*[=:]?\\s*[\"'\\p{Pi}\\p{Pf}„].*[\"'\\p{Pi}\\p{Pf}]\\h*\\z",
                    "the quotes are part of the value. Remove them, or write a backslash before the first to keep them"),
            new Mistake(
                    "\\s(omnisql|quarkus)\\.\\S+\\h*=",
                    "another setting is part of the value. Check the line breaks, and the backslashes before them"),
            new Mistake(
                    "(?<!\\\\)(\\\\\\\\)*+\\\\[\\p{Alnum}&&[^fnrtu]]",
                    "a single backslash is dropped. Write it as \\\\"));

    private record Mistake(Pattern pattern, String text) {
        Mistake(String pattern, String text) {
            this(Pattern.compile(pattern), text);
        }
    }

    /** The settings in the order of the text. Throws {@link IOException} for a malformed escape sequence. */
    public static List<SettingsLine> allOf(String text) throws IOException {
        List<String> lines = SettingsFile.normalized(text).lines().toList();
        List<SettingsLine> settings = new ArrayList<>();
        int next = 0;
        while (next < lines.size()) {
            int first = next++;
            if (NO_SETTING.matcher(lines.get(first)).matches()) {
                continue;
            }
            while (next < lines.size() && isContinued(lines.get(next - 1))) {
                next++;
            }
            String whole = String.join("\n", lines.subList(first, next));
            String written = KEY.matcher(whole).replaceFirst("");
            for (Map.Entry<String, String> only : SettingsFile.parse(whole).entrySet()) {
                settings.add(new SettingsLine(first + 1, only.getKey(), only.getValue(), written));
            }
        }
        return settings;
    }

    private static boolean isContinued(String line) {
        int end = line.length();
        while (end > 0 && line.charAt(end - 1) == '\\') {
            end--;
        }
        return (line.length() - end) % 2 == 1;
    }

    /** Why the value is probably not what its author means, and what to do. */
    public Optional<String> mistakeInValue() {
        return MISTAKES.stream()
                .filter(mistake -> mistake.pattern.matcher(written).find())
                .map(Mistake::text)
                .findFirst();
    }

    /** What is wrong and what to do, if a later one of these lines gives the key another value, in any spelling. */
    public Optional<String> contradictionIn(List<SettingsLine> lines) {
        return lines.stream()
                .filter(other -> other.number > number && other.key.length() == key.length())
                .filter(other -> other.key.replace('.', '_').equalsIgnoreCase(key.replace('.', '_')))
                .filter(other -> !SettingsFile.strip(other.value).equals(SettingsFile.strip(value)))
                .map(other -> "line " + other.number + " gives the same key another value. Remove one of the two")
                .findFirst();
    }
}
