package io.omnisql.router.code;

import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.router.catalog.Site;
import io.omnisql.router.code.Definition.Kind;
import io.omnisql.router.wire.Deadline;
import io.omnisql.router.wire.Sql;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The columns in which one transaction may have stored {@code now()}. Stored code gets the time of the server that runs it, so a comparison with
 * one server's time would take the rows with another's for older or newer.
 */
public final class StoredTimes {
    private static final int STAMPS_MAX = 100_000;

    /** Every text contains it. */
    private static final String ANY_COLUMN = "";

    /** {@code called.sql} gives this form also to the default of a date or a time. */
    private static final Pattern ASSIGNMENT =
            Pattern.compile("new\"?\\s*+\\.\\s*+(\"[^\"]{1,63}+\"|[^\\s\":=;,()\\[.]{1,63}+)(?=\\s*+(?::?=|[\\[.]))");

    private static final Pattern COMPARISON = Pattern.compile("\\b(?:if|when|where|while|assert)\\b|[<>]");

    /** Where a text runs, and whose time it gets there. Across groups, it can read and write the rows of any group. */
    public record Place(Site site, Clock clock) {}

    /** A time that a text has stored in a column, in lower case. */
    private record Stamp(Place place, String column) {}

    /** By the raw name of the table. */
    private final Map<String, Set<Stamp>> stamps = new HashMap<>();

    /** Until then, the times of all servers are less than an hour apart. */
    private final Deadline recent = Deadline.after(Duration.ofMinutes(30));

    private int count;
    private boolean hasPastTime;

    /** Whether {@link #follow} must get this statement. */
    public boolean concerns(Reach reach) {
        return (count > 0 && reach.mayWrite())
                || Stream.concat(reach.all().stream(), updatedDefaults(reach)).anyMatch(StoredTimes::takesTime);
    }

    /** Whether a function, a view or a default of the statement may take the time. */
    public static boolean isTakenInCalls(Reach reach) {
        return Stream.concat(reach.called().stream().skip(1), updatedDefaults(reach))
                .anyMatch(StoredTimes::takesTime);
    }

    /** The code of the defaults for {@code SET column = DEFAULT}. A reach has only those for INSERT. */
    private static Stream<Definition> updatedDefaults(Reach reach) {
        if (reach.all().stream()
                .noneMatch(each -> each.kind() != Kind.DEFAULT && each.usage().has(Feature.SHARDED_DEFAULT))) {
            return Stream.empty();
        }
        Set<Reference> inserts = reach.code().writes(reach.all()).stream()
                .map(write -> new Reference(Reference.Use.INSERT, write.name()))
                .collect(Collectors.toSet());
        var insert = new Definition(Kind.STATEMENT, "", "", new Usage(Set.of(), inserts), false, null);
        return reach.code().closure(insert, each -> !each.isTrigger()).stream();
    }

    /** Whether its triggers may take the time. */
    public static boolean isTakenInTriggers(Reach reach) {
        return reach.triggered().stream().anyMatch(StoredTimes::takesTime);
    }

    /** Whether its own text may take the time. */
    public static boolean isTakenInText(Reach reach) {
        return takesTime(reach.all().getFirst());
    }

    private static boolean takesTime(Definition definition) {
        return yieldsTime(definition)
                || definition.usage().has(Feature.TIME_CONDITION)
                || definition.usage().has(Feature.PAST_CONDITION);
    }

    private static boolean yieldsTime(Definition definition) {
        return definition.usage().has(Feature.TIME) || definition.usage().has(Feature.STORED_TIME);
    }

    /**
     * Notes a statement that has run. Throws 0A000 if it may have compared two times.
     *
     * @param text raw
     * @param isCode whether it is a DO block
     * @param ofText the time that its own calls have given
     * @param groups where its triggers may have run
     */
    public void follow(Reach reach, String text, boolean isCode, Clock ofText, Place server, List<Place> groups) {
        var run = new Run(reach, text.toLowerCase(Locale.ROOT));
        var own = new Place(server.site, ofText);
        boolean seesOwnWrites = isCode || run.seesOwnWrites();
        if (!seesOwnWrites) {
            run.checkStatement(own, server);
        }
        run.noteStatement(own, server);
        List<Definition> defaults = Stream.concat(reach.called().stream(), updatedDefaults(reach))
                .filter(StoredTimes::isForRows)
                .toList();
        List<Definition> triggers = reach.triggered().stream()
                .filter(StoredTimes::isForRows)
                .distinct()
                .toList();
        defaults.forEach(each -> run.note(each, server));
        triggers.forEach(each -> groups.forEach(group -> run.note(each, group)));
        if (seesOwnWrites) {
            run.checkStatement(own, server);
        }
        defaults.forEach(each -> run.check(each, server));
        triggers.forEach(each -> groups.forEach(group -> run.check(each, group)));
        run.noteCopies(server.site);
        hasPastTime |= reach.has(Feature.PAST_TIME) && reach.mayWrite();
    }

    /** Notes an ALTER TABLE, which may have filled a column with the time of this group. */
    public void followAlter(Reach reach, Place group) {
        tablesOf(reach.all()).forEach(table -> add(table, new Stamp(group, ANY_COLUMN)));
    }

    private static boolean isForRows(Definition definition) {
        return definition.isTrigger() || definition.kind() == Kind.DEFAULT;
    }

    private static Set<String> tablesOf(List<Definition> texts) {
        return texts.stream()
                .flatMap(each -> each.usage().references().stream())
                .filter(use -> use.use() == Reference.Use.READ)
                .map(Reference::name)
                .collect(Collectors.toSet());
    }

    private void add(String table, Stamp stamp) {
        if (stamps.computeIfAbsent(table, _ -> new HashSet<>()).add(stamp) && ++count > STAMPS_MAX) {
            throw new SqlFailure(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "a transaction can store now() in at most " + STAMPS_MAX + " columns of all groups");
        }
    }

    /** The refusal of code that may compare its time with this other one. */
    public static SqlFailure refusal(String title, String other) {
        return Sql.unsupported(
                title + " may compare now() with " + other,
                "Defaults, triggers and functions get the time of their server. Give them now() as a value.");
    }

    /** One statement, with its text in lower case. */
    private final class Run {
        private final Reach reach;
        private final SchemaCode code;
        private final String text;
        private final Definition statement;

        /** The functions, views and policies that it uses itself. */
        private final List<Definition> called;

        private final Set<String> written;
        private final boolean mayHaveOldTimes;

        Run(Reach reach, String text) {
            this.reach = reach;
            this.code = reach.code();
            this.text = text;
            this.statement = reach.all().getFirst();
            this.called = withCalls(statement).stream().skip(1).toList();
            this.written = writesOf(reach.all());
            this.mayHaveOldTimes = hasPastTime || recent.isOver();
        }

        private List<Definition> withCalls(Definition start) {
            return code.closure(start, each -> !isForRows(each));
        }

        private Set<String> writesOf(List<Definition> texts) {
            return code.writes(texts).stream().map(Reference::name).collect(Collectors.toSet());
        }

        /** A time in a variable or a result can get into any condition. */
        private boolean mayCompare(Definition definition) {
            Usage usage = definition.usage();
            return usage.has(Feature.TIME)
                    || usage.has(Feature.TIME_CONDITION)
                    || (usage.has(Feature.PAST_CONDITION) && (mayHaveOldTimes || reach.has(Feature.PAST_TIME)));
        }

        boolean seesOwnWrites() {
            return reach.mayWriteInFunctions()
                    || (text.contains("returning")
                            && (statement.usage().has(Feature.TIME)
                                    || called.stream().anyMatch(this::mayCompare)));
        }

        void checkStatement(Place own, Place server) {
            List<Definition> all = withCalls(statement);
            if (mayCompare(statement)) {
                checkTables(statement, own, tablesOf(all), all);
            }
            called.stream().filter(this::mayCompare).findAny().ifPresent(comparing -> {
                if (!own.equals(server) && takesTime(statement)) {
                    throw refusal(comparing.title(), "that of the statement, which is from another server");
                }
                checkTables(comparing, server, tablesOf(all), all);
            });
        }

        /** A trigger also sees the rows that the statement writes. */
        void check(Definition forRows, Place place) {
            List<Definition> all = withCalls(forRows);
            if (all.stream().anyMatch(this::mayCompare)) {
                Set<String> tables = new HashSet<>(tablesOf(all));
                if (forRows.isTrigger()
                        && all.stream()
                                .anyMatch(each ->
                                        COMPARISON.matcher(each.source()).find())) {
                    tables.addAll(written);
                }
                checkTables(forRows, place, tables, all);
            }
        }

        private void checkTables(Definition comparing, Place place, Set<String> tables, List<Definition> texts) {
            for (String table : tables) {
                if (seen(table, place.site, texts).anyMatch(stamp -> !stamp.place.clock.equals(place.clock))) {
                    throw refusal(
                            comparing.title(),
                            "that of another server, which the transaction may have stored in table "
                                    + Messages.utf8(table));
                }
            }
        }

        /** A group sees the rows that another has written only in a reference table. */
        private Stream<Stamp> seen(String table, Site site, List<Definition> texts) {
            return stamps.getOrDefault(table, Set.of()).stream()
                    .filter(stamp -> stamp.place.site.equals(site)
                            || stamp.place.site instanceof Site.Router
                            || site instanceof Site.Router
                            || code.isReferenceTable(table))
                    .filter(stamp -> texts.stream()
                            .anyMatch(each ->
                                    (each.kind() == Kind.STATEMENT ? text : each.source()).contains(stamp.column)));
        }

        void noteStatement(Place own, Place server) {
            if (yieldsTime(statement)) {
                written.forEach(table -> add(table, new Stamp(own, ANY_COLUMN)));
            }
            if (called.stream().anyMatch(StoredTimes::yieldsTime)) {
                written.forEach(table -> add(table, new Stamp(server, ANY_COLUMN)));
            }
        }

        void note(Definition forRows, Place place) {
            List<Definition> all = withCalls(forRows);
            if (all.stream().anyMatch(StoredTimes::yieldsTime)) {
                writesOf(code.closure(forRows, _ -> true)).forEach(table -> add(table, new Stamp(place, ANY_COLUMN)));
                for (String column : columnsOf(forRows, all)) {
                    written.forEach(table -> add(table, new Stamp(place, column)));
                }
            }
        }

        /** The columns of its own row in which a default or a trigger may store the time. */
        private List<String> columnsOf(Definition forRows, List<Definition> all) {
            List<String> assigned = all.stream()
                    .flatMap(each -> ASSIGNMENT.matcher(each.source()).results())
                    .map(found -> found.group(1).replace("\"", ""))
                    .toList();
            return switch (forRows.kind()) {
                case DEFAULT -> assigned.isEmpty() ? List.of(ANY_COLUMN) : assigned;
                case TRIGGER ->
                    all.stream().anyMatch(each -> each.usage().has(Feature.TIME)) ? List.of(ANY_COLUMN) : assigned;
                default -> List.of();
            };
        }

        /** A time that it reads can get into any column that it writes. */
        void noteCopies(Site site) {
            List<Definition> readers = reach.all().stream()
                    .filter(each -> !isForRows(each) || withCalls(each).stream().noneMatch(StoredTimes::yieldsTime))
                    .toList();
            for (String table : written.isEmpty() ? Set.<String>of() : tablesOf(reach.all())) {
                for (Stamp read : seen(table, site, readers).toList()) {
                    written.forEach(to -> add(to, new Stamp(new Place(site, read.place.clock), ANY_COLUMN)));
                }
            }
        }
    }
}
