package io.omnisql.node.restore;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoUnit;
import java.util.Locale;

/** Where a restore ends. */
sealed interface Target {
    /** The end of the archive. */
    record End() implements Target {}

    /** Before the first transaction that ended after this time. */
    record Time(Instant time) implements Target {
        private static final DateTimeFormatter FORMAT = new DateTimeFormatterBuilder()
                .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
                .parseLenient()
                .appendOffset("+HH", "Z")
                .toFormatter(Locale.ROOT)
                .withResolverStyle(ResolverStyle.STRICT);

        /** Reads ISO 8601 and PostgreSQL's output. Throws {@link DateTimeParseException}, also for a time without an offset. */
        static Time parse(String text) {
            Instant time =
                    OffsetDateTime.parse(text.strip().replace(' ', 'T'), FORMAT).toInstant();
            return new Time(time.truncatedTo(ChronoUnit.MICROS)); // PostgreSQL would round up.
        }
    }

    /** After so many entries of the origin's log. */
    record Index(long index) implements Target {}

    /** A restore point. */
    record Name(String name) implements Target {}
}
