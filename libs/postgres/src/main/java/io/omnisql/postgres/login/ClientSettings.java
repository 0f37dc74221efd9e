package io.omnisql.postgres.login;

import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The parsed settings {@code omnisql.*} of one session. PostgreSQL stores their texts as custom settings of the session, so that SHOW, SET
 * LOCAL, ROLLBACK, ALTER ROLE ... SET and DISCARD work as for every other setting.
 *
 * @param notBefore the minimum applied index that reads must see; 0 for none
 * @param maxStaleness for reads at level local: they see all writes that any node acknowledged longer ago than this; zero for no bound
 * @param idempotencyKey the key of the next write, or null
 * @param timeout maximum time that a read or a write waits for the cluster
 * @param isPinning whether code with unknown effects pins the session to its server
 * @param replays whether a transaction block whose primary is lost may run again
 */
public record ClientSettings(
        ReadLevel readLevel,
        long notBefore,
        Duration maxStaleness,
        @Nullable String idempotencyKey,
        Duration timeout,
        boolean isPinning,
        boolean replays) {
    public static final String PREFIX = "omnisql.";
    public static final String READ_LEVEL = "read_level";
    public static final String NOT_BEFORE = "not_before";
    public static final String MAX_STALENESS = "max_staleness";
    public static final String IDEMPOTENCY_KEY = "idempotency_key";
    public static final String TIMEOUT = "timeout";
    public static final String PINNING = "pinning";
    public static final String REPLAY = "replay";
    /** Read-only for clients: SHOW returns why the session cannot move, or {@code no}. */
    public static final String PINNED = "pinned";
    /** Read-only for clients: SHOW returns an applied index that covers everything the session has written or read. */
    public static final String APPLIED_INDEX = "applied_index";

    public static final List<String> NAMES =
            List.of(READ_LEVEL, NOT_BEFORE, MAX_STALENESS, IDEMPOTENCY_KEY, TIMEOUT, PINNING, REPLAY);

    private static final int KEY_CHARACTERS_MAX = 255;
    private static final Duration TIMEOUT_MAX = Duration.ofHours(1);
    private static final Duration STALENESS_MAX = Duration.ofDays(1);
    private static final Pattern DURATION = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,9})?)\\s*(us|ms|s|min|m|h|d|)");
    private static final String DURATION_HINT = "A number of milliseconds or with a unit (us, ms, s, min, h, d), ";

    /** The settings of a session that has changed none. */
    public static ClientSettings defaults(ReadLevel readLevel, Duration timeout) {
        return new ClientSettings(readLevel, 0, Duration.ZERO, null, timeout, true, true);
    }

    /** A copy with one setting changed, named without the prefix; null or empty resets it. Throws {@link SqlFailure} if invalid. */
    public ClientSettings with(String name, @Nullable String given, ClientSettings defaults) {
        String value = given == null || given.isEmpty() ? null : given;
        if (name.equals(APPLIED_INDEX) || name.equals(PINNED)) {
            throw new SqlFailure(
                    SqlState.CANT_CHANGE_RUNTIME_PARAM, "parameter \"" + PREFIX + name + "\" cannot be changed");
        }
        if (!NAMES.contains(name)) {
            throw unknown(name);
        }
        return new ClientSettings(
                !name.equals(READ_LEVEL) ? readLevel : value == null ? defaults.readLevel : level(value),
                !name.equals(NOT_BEFORE) ? notBefore : value == null ? defaults.notBefore : index(value),
                !name.equals(MAX_STALENESS) ? maxStaleness : value == null ? defaults.maxStaleness : staleness(value),
                !name.equals(IDEMPOTENCY_KEY) ? idempotencyKey : value == null ? null : key(value),
                !name.equals(TIMEOUT) ? timeout : value == null ? defaults.timeout : timeout(value),
                !name.equals(PINNING) ? isPinning : value == null ? defaults.isPinning : isOn(name, value),
                !name.equals(REPLAY) ? replays : value == null ? defaults.replays : isOn(name, value));
    }

    /** A combination that satisfies both: the stronger value of each setting. */
    public ClientSettings strongerOf(ClientSettings other) {
        return new ClientSettings(
                readLevel.compareTo(other.readLevel) >= 0 ? readLevel : other.readLevel,
                Math.max(notBefore, other.notBefore),
                tighter(maxStaleness, other.maxStaleness),
                idempotencyKey == null ? other.idempotencyKey : idempotencyKey,
                timeout.compareTo(other.timeout) <= 0 ? timeout : other.timeout,
                isPinning || other.isPinning,
                replays && other.replays);
    }

    private static Duration tighter(Duration one, Duration other) {
        if (one.isZero() || other.isZero()) {
            return one.isZero() ? other : one;
        }
        return one.compareTo(other) <= 0 ? one : other;
    }

    /** The value as SHOW returns it. */
    public String text(String name) {
        return switch (name) {
            case READ_LEVEL -> readLevel.text();
            case NOT_BEFORE -> Long.toString(notBefore);
            case MAX_STALENESS -> maxStaleness.toMillis() + "ms";
            case IDEMPOTENCY_KEY -> idempotencyKey == null ? "" : idempotencyKey;
            case TIMEOUT -> timeout.toMillis() + "ms";
            case PINNING -> isPinning ? "on" : "off";
            case REPLAY -> replays ? "on" : "off";
            default -> throw new IllegalArgumentException("No setting omnisql." + name);
        };
    }

    /** The query that stands for {@code SHOW omnisql.*}, with these settings as the defaults. */
    public String showAllQuery() {
        return NAMES.stream()
                .map(name -> "('%1$s', coalesce(nullif(pg_catalog.current_setting('%1$s', true), ''), '%2$s'))"
                        .formatted(PREFIX + name, text(name)))
                .collect(Collectors.joining(", ", "SELECT * FROM (VALUES ", ") AS settings (name, setting)"));
    }

    private static SqlFailure unknown(String name) {
        return new SqlFailure(SqlError.withHint(
                SqlState.UNDEFINED_OBJECT,
                "unrecognized configuration parameter \"" + PREFIX + name + "\"",
                "SHOW omnisql.* lists those that exist."));
    }

    private static ReadLevel level(String value) {
        return ReadLevel.parse(value)
                .orElseThrow(() -> invalid(READ_LEVEL, value, "Available values: local, leader, linearizable."));
    }

    private static boolean isOn(String name, String value) {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "on", "true", "yes", "1" -> true;
            case "off", "false", "no", "0" -> false;
            default -> throw invalid(name, value, "Available values: on, off.");
        };
    }

    private static long index(String value) {
        try {
            long index = Long.parseLong(value.strip());
            if (index >= 0) {
                return index;
            }
        } catch (NumberFormatException notANumber) {
            throw invalid(NOT_BEFORE, value, "It is a number that SHOW omnisql.applied_index has returned.");
        }
        throw invalid(NOT_BEFORE, value, "It is not negative.");
    }

    private static String key(String value) {
        if (value.length() > KEY_CHARACTERS_MAX) {
            throw invalid(IDEMPOTENCY_KEY, value, "It has at most " + KEY_CHARACTERS_MAX + " characters.");
        }
        return value;
    }

    private static Duration timeout(String value) {
        Duration duration = duration(value);
        if (duration != null && duration.isPositive() && duration.compareTo(TIMEOUT_MAX) <= 0) {
            return duration;
        }
        throw invalid(TIMEOUT, value, DURATION_HINT + "at most one hour.");
    }

    private static Duration staleness(String value) {
        Duration duration = duration(value);
        if (duration != null && duration.compareTo(STALENESS_MAX) <= 0) {
            return duration;
        }
        throw invalid(MAX_STALENESS, value, DURATION_HINT + "at most one day; 0 for no bound.");
    }

    /**
     * Parses a duration as PostgreSQL does for settings in milliseconds, with two differences: m means minutes, as in the HTTP API, and
     * fractions are rounded up, so that no positive value becomes 0. Returns null if the text is not a duration.
     */
    public static @Nullable Duration duration(String value) {
        Matcher matcher = DURATION.matcher(value.strip());
        if (!matcher.matches()) {
            return null;
        }
        long unitNanos = switch (matcher.group(2)) {
            case "us" -> TimeUnit.MICROSECONDS.toNanos(1);
            case "s" -> TimeUnit.SECONDS.toNanos(1);
            case "min", "m" -> TimeUnit.MINUTES.toNanos(1);
            case "h" -> TimeUnit.HOURS.toNanos(1);
            case "d" -> TimeUnit.DAYS.toNanos(1);
            default -> TimeUnit.MILLISECONDS.toNanos(1);
        };
        BigDecimal millis = new BigDecimal(matcher.group(1))
                .multiply(BigDecimal.valueOf(unitNanos))
                .divide(BigDecimal.valueOf(TimeUnit.MILLISECONDS.toNanos(1)), 0, RoundingMode.CEILING);
        return Duration.ofMillis(millis.longValueExact());
    }

    private static SqlFailure invalid(String name, String value, String hint) {
        return new SqlFailure(SqlError.withHint(
                SqlState.INVALID_PARAMETER_VALUE,
                "invalid value for parameter \"" + PREFIX + name + "\": \"" + value + "\"",
                hint));
    }
}
