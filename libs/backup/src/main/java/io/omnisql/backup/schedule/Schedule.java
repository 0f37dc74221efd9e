package io.omnisql.backup.schedule;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An interval such as {@code 24h}, five cron fields in UTC, or {@code off}. */
public final class Schedule {
    private static final Pattern INTERVAL = Pattern.compile("([1-9]\\d{0,5})([smhd])");

    private final String text;
    private final Function<Instant, Optional<Instant>> next;

    private Schedule(String text, Function<Instant, Optional<Instant>> next) {
        this.text = text;
        this.next = next;
    }

    /** Throws {@link IllegalArgumentException} if the text is malformed or names no time. */
    public static Schedule parse(String text) {
        if (text.equals("off")) {
            return new Schedule(text, _ -> Optional.empty());
        }
        if (INTERVAL.matcher(text).matches()) {
            Duration interval = interval(text);
            return new Schedule(text, last -> Optional.of(last.plus(interval)));
        }
        var schedule = new Schedule(text, cron(text));
        if (schedule.isOff()) {
            throw new IllegalArgumentException("'" + text + "' is never due");
        }
        return schedule;
    }

    private static Function<Instant, Optional<Instant>> cron(String text) {
        try {
            var parser = new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX));
            ExecutionTime times = ExecutionTime.forCron(parser.parse(text).validate());
            return last -> times.nextExecution(last.atZone(ZoneOffset.UTC)).map(ZonedDateTime::toInstant);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not an interval such as 24h, five cron fields, or off: " + e.getMessage(), e);
        }
    }

    /** Parses a positive number with the unit s, m, h or d. Throws {@link IllegalArgumentException} if it is malformed. */
    public static Duration interval(String text) {
        Matcher parts = INTERVAL.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not a period such as 90m, 24h or 7d");
        }
        ChronoUnit unit = switch (parts.group(2)) {
            case "s" -> ChronoUnit.SECONDS;
            case "m" -> ChronoUnit.MINUTES;
            case "h" -> ChronoUnit.HOURS;
            default -> ChronoUnit.DAYS;
        };
        return Duration.of(Long.parseLong(parts.group(1)), unit);
    }

    /** When the work is due that last began at this time; empty for {@code off}. */
    public Optional<Instant> after(Instant last) {
        return next.apply(last);
    }

    /** Whether the work is never due. */
    public boolean isOff() {
        return after(Instant.EPOCH).isEmpty();
    }

    @Override
    public String toString() {
        return text;
    }
}
