package io.omnisql.node.restore;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a time as ISO 8601, psql, PostgreSQL's log and {@code date} print it. It never guesses the zone. */
final class TimeText {
    private static final int CHARS_MAX = 100;

    /** The zone follows the time of day, with at most a year between them or after it. */
    private static final Pattern ZONED =
            Pattern.compile("(?i)(?<before>.*?(?:\\d:\\d\\d|T\\d{4})[\\d:.,]*+(?: [AP]M\\b)?+(?: \\d{4})?+)"
                    + " ?(?<zone>[+-][\\d:]+|[A-Z]+(?:/[\\w/+-]+)?)(?<after>(?: \\d{4})?)");

    /** Abbreviations with several meanings, such as CST, IST, BST and PST, are missing on purpose. */
    private static final Map<String, Integer> OFFSET_HOURS = Map.ofEntries(
            Map.entry("Z", 0),
            Map.entry("UTC", 0),
            Map.entry("GMT", 0),
            Map.entry("WET", 0),
            Map.entry("WEST", 1),
            Map.entry("CET", 1),
            Map.entry("CEST", 2),
            Map.entry("EET", 2),
            Map.entry("EEST", 3),
            Map.entry("JST", 9),
            Map.entry("EST", -5),
            Map.entry("EDT", -4),
            Map.entry("MST", -7),
            Map.entry("MDT", -6),
            Map.entry("PDT", -7));

    private static final List<DateTimeFormatter> FORMATS = List.of(
            format("uuuu-MM-dd['T'][ ]HH:mm[:ss]", ""),
            format("uuuuMMdd'T'HHmm[ss]", ""),
            format("dd.MM.uuuu HH:mm:ss", ""),
            format("EEE MMM d HH:mm:ss", " uuuu"),
            format("EEE MMM d hh:mm:ss", " a uuuu"),
            format("EEE d MMM HH:mm:ss", " uuuu"),
            format("EEE[,] d MMM uuuu HH:mm:ss", ""),
            format("EEE d MMM uuuu hh:mm:ss", " a"));

    private TimeText() {}

    private static DateTimeFormatter format(String beforeFraction, String afterFraction) {
        return new DateTimeFormatterBuilder()
                .parseCaseInsensitive()
                .appendPattern(beforeFraction)
                .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
                .appendPattern(afterFraction)
                .toFormatter(Locale.US)
                .withResolverStyle(ResolverStyle.STRICT);
    }

    /** The time in PostgreSQL's precision, rounded down. The message of its {@link IllegalArgumentException} says what to write. */
    static Instant parse(String text) {
        String plain = text.strip().replaceAll("\\h+", " ").replaceFirst("(?<=\\d),(?=\\d)", ".");
        if (local(plain).isPresent()) {
            throw new IllegalArgumentException(
                    "'" + text + "' has no time zone; add one, such as UTC, +01:00 or Europe/Berlin");
        }
        Matcher parts = ZONED.matcher(plain);
        Optional<LocalDateTime> time = plain.length() <= CHARS_MAX && parts.matches()
                ? local(parts.group("before") + parts.group("after"))
                : Optional.empty();
        if (time.isEmpty()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a time with an offset, such as 2030-01-31T12:00:00Z");
        }
        List<ZoneOffset> offsets = zone(parts.group("zone")).getRules().getValidOffsets(time.get());
        if (offsets.size() != 1) {
            throw new IllegalArgumentException(
                    "'" + text + "' is in an hour that its zone skips or repeats; write an offset, such as +01:00");
        }
        return time.get().toInstant(offsets.getFirst()).truncatedTo(ChronoUnit.MICROS);
    }

    private static Optional<LocalDateTime> local(String text) {
        return FORMATS.stream().flatMap(format -> local(text, format).stream()).findFirst();
    }

    private static Optional<LocalDateTime> local(String text, DateTimeFormatter format) {
        try {
            return Optional.of(LocalDateTime.parse(text, format));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }

    private static ZoneId zone(String name) {
        Integer hours = OFFSET_HOURS.get(name.toUpperCase(Locale.ROOT));
        if (hours != null) {
            return ZoneOffset.ofHours(hours);
        }
        try {
            return name.contains("/") ? ZoneId.of(name) : ZoneOffset.of(name);
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(
                    "the time zone '" + name + "' is unknown or ambiguous; write an offset, such as +01:00", e);
        }
    }
}
