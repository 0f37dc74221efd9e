package io.omnisql.base.settings;

import io.omnisql.base.file.SettingsFile;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads typed values, and records which keys were read. A missing or wrong value is a {@link SettingException}. Not thread-safe. */
public final class Settings {
    /** The highest TCP port. */
    public static final int PORT_MAX = 65_535;

    private static final Pattern DURATION = Pattern.compile("(\\d{1,9})(ms|s|m|h)");

    private final String prefix;
    private final Function<String, Optional<String>> source;
    private final Set<String> known = new HashSet<>();
    private final SequencedMap<String, String> effective = new LinkedHashMap<>();

    /** The methods take keys without the prefix. The source gets them with it, and errors name them with it. */
    public Settings(String prefix, Function<String, Optional<String>> source) {
        this.prefix = prefix;
        this.source = source;
    }

    /** Whether the key has a value. This does not count as reading it. */
    public boolean has(String key) {
        return source.apply(prefix + key).isPresent();
    }

    /** A text that may be missing. */
    public Optional<String> optional(String key) {
        known.add(prefix + key);
        Optional<String> value = source.apply(prefix + key);
        value.ifPresent(text -> effective.put(key, text));
        return value;
    }

    /** A text that is hidden in the {@link #effective} settings. */
    public Optional<String> secret(String key) {
        Optional<String> value = optional(key);
        effective.replace(key, "(hidden)");
        return value;
    }

    /** A text with a default. */
    public String text(String key, String fallback) {
        String chosen = optional(key).orElse(fallback);
        effective.put(key, chosen);
        return chosen;
    }

    /** A text without a default. */
    public String required(String key) {
        return optional(key).orElseThrow(() -> missing(key));
    }

    /** The items of a list with commas, including empty ones. */
    public static List<String> items(String list) {
        return Stream.of(list.split(",", -1)).map(SettingsFile::strip).toList();
    }

    /** A path that may be missing. */
    public Optional<Path> path(String key) {
        return optional(key).map(text -> parsePath(key, text));
    }

    /** A path with a default. */
    public Path path(String key, String fallback) {
        return parsePath(key, text(key, fallback));
    }

    /** A path without a default. */
    public Path requiredPath(String key) {
        return parsePath(key, required(key));
    }

    /** Either {@code true} or {@code false}. */
    public boolean flag(String key, boolean fallback) {
        String text = text(key, Boolean.toString(fallback));
        return switch (text) {
            case "true" -> true;
            case "false" -> false;
            default -> throw wrong(key, text, "true or false");
        };
    }

    /** A required TCP port. */
    public int port(String key) {
        String text = required(key);
        if (!text.matches("[1-9]\\d{0,4}") || Integer.parseInt(text) > PORT_MAX) {
            throw wrong(key, text, "a port");
        }
        return Integer.parseInt(text);
    }

    /** A whole number from {@code min} to {@code max}. */
    public int integer(String key, int fallback, int min, int max) {
        return Math.toIntExact(integer(key, (long) fallback, min, max));
    }

    /** A {@code long} from {@code min} to {@code max}. */
    public long integer(String key, long fallback, long min, long max) {
        String text = text(key, Long.toString(fallback));
        try {
            long value = Long.parseLong(text);
            if (value >= min && value <= max) {
                return value;
            }
        } catch (NumberFormatException error) {
            throw wrong(key, text, "a whole number");
        }
        throw wrong(key, text, "between " + min + " and " + max);
    }

    /** A required number from {@code min} to {@code max}. */
    public double number(String key, double min, double max) {
        String text = required(key);
        try {
            double value = Double.parseDouble(text);
            if (value >= min && value <= max) {
                return value;
            }
        } catch (NumberFormatException error) {
            throw wrong(key, text, "a number");
        }
        throw wrong(key, text, "between " + plain(min) + " and " + plain(max));
    }

    /** A duration such as {@code 500ms}, {@code 20s}, {@code 5m} or {@code 1h}, from 1 ms to a week. */
    public Duration duration(String key, Duration fallback) {
        return parseDuration(key, text(key, fallback.toMillis() + "ms"));
    }

    /** Zero if the key is missing; {@code 0ms} is allowed. */
    public Duration durationOrZero(String key) {
        String text = text(key, "0ms");
        return text.equals("0ms") ? Duration.ZERO : parseDuration(key, text);
    }

    /** A duration without a default. */
    public Duration requiredDuration(String key) {
        return parseDuration(key, required(key));
    }

    /** A constant, in any letter case and with dashes for underscores. */
    public <E extends Enum<E>> E choice(String key, E fallback) {
        E[] constants = fallback.getDeclaringClass().getEnumConstants();
        String text = text(key, word(fallback));
        TreeSet<String> words = new TreeSet<>();
        for (E constant : constants) {
            words.add(word(constant));
            if (word(constant).equalsIgnoreCase(text)) {
                return constant;
            }
        }
        throw wrong(key, text, "one of " + String.join(", ", words));
    }

    /** Refuses the first of these keys, with prefix, that was never read. Otherwise a misspelt key would silently get its default. */
    public void refuseUnknown(Collection<String> keys) {
        for (String key : keys) {
            if (!known.contains(key)) {
                throw new SettingException(key, "no such key, or it does not belong to the other settings");
            }
        }
    }

    /** A copy of the values and defaults that were read, in that order. */
    public SequencedMap<String, String> effective() {
        return new LinkedHashMap<>(effective);
    }

    /** The error for a key without a value. */
    public SettingException missing(String key) {
        return new SettingException(prefix + key, "is missing");
    }

    /** The error for a value that is not what {@code expected} describes, such as "a port". */
    public SettingException wrong(String key, String value, String expected) {
        return new SettingException(prefix + key, "'" + value + "' is not " + expected);
    }

    private Path parsePath(String key, String text) {
        try {
            return Path.of(text);
        } catch (InvalidPathException error) {
            throw wrong(key, text, "a path in this process's locale; set LC_ALL=C.UTF-8");
        }
    }

    private Duration parseDuration(String key, String text) {
        Matcher matcher = DURATION.matcher(text);
        if (!matcher.matches()) {
            throw wrong(key, text, "a duration such as 500ms, 20s, 5m or 1h");
        }
        long amount = Long.parseLong(matcher.group(1));
        Duration duration = switch (matcher.group(2)) {
            case "ms" -> Duration.ofMillis(amount);
            case "s" -> Duration.ofSeconds(amount);
            case "m" -> Duration.ofMinutes(amount);
            default -> Duration.ofHours(amount);
        };
        if (duration.isZero() || duration.compareTo(Duration.ofDays(7)) > 0) {
            throw wrong(key, text, "between 1ms and 168h");
        }
        return duration;
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static String plain(double value) {
        return value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value);
    }
}
