package io.omnisql.router.code;

import static io.omnisql.router.code.TriggerRow.ANY_COLUMN;

import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.router.catalog.Site;
import io.omnisql.router.code.Definition.Kind;
import io.omnisql.router.wire.Deadline;
import io.omnisql.router.wire.Sql;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The columns in which one transaction may have stored {@code now()}. Stored code gets the time of the server that runs it, so a comparison with
 * one server's time would take the rows with another's for older or newer.
 */
public final class StoredTimes {
    private static final int STAMPS_MAX = 100_000;

    /** Its stamps count for every table. */
    private static final String ANY_TABLE = "";

    /** Where a text runs, and whose time it gets there. Across groups, it can read and write the rows of any group. */
    public record Place(Site site, Clock clock) {}

    /** A time that a text has stored in a column, in lower case. */
    private record Stamp(Place place, String column) {}

    /**
     * Code that has a time, and may compare it with the rows of these tables.
     *
     * @param isInCondition whether it may do so with a column of any type
     */
    private record Comparison(
            String title, Place place, Set<String> tables, Operands operands, boolean isInCondition) {}

    private record Trigger(String title, Place place) {}

    /** Those of deferrable triggers, which can run after any later statement. */
    private final Map<Trigger, Comparison> deferred = new HashMap<>();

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
        return takesTime(definition.usage());
    }

    static boolean takesTime(Usage usage) {
        return usage.has(Feature.TIME) || usage.has(Feature.TIME_CONDITION) || usage.has(Feature.PAST_CONDITION);
    }

    private static boolean yieldsTime(Definition definition) {
        return definition.usage().has(Feature.TIME);
    }

    /**
     * Notes a statement that has run. Throws 0A000 if it may have compared two times.
     *
     * @param text raw
     * @param ofText the time that its own calls have given
     * @param groups where its triggers may have run
     */
    public void follow(Reach reach, String text, Clock ofText, Place server, List<Place> groups) {
        var run = new Run(reach, text);
        var own = new Place(server.site, ofText);
        List<Comparison> ofStatement = run.comparisonsOfStatement(own, server);
        ofStatement.forEach(run::check);
        run.noteStatement(own, server);
        List<Comparison> forRows = new ArrayList<>();
        Stream.concat(reach.called().stream(), updatedDefaults(reach))
                .filter(StoredTimes::isForRows)
                .forEach(each -> run.note(each, server, forRows));
        reach.triggered().stream()
                .filter(StoredTimes::isForRows)
                .distinct()
                .forEach(each -> groups.forEach(group -> run.note(each, group, forRows)));
        boolean seesOwnWrites = run.isCodeBlock || reach.mayWriteInFunctions();
        for (Comparison each : ofStatement) {
            run.check(
                    seesOwnWrites
                            ? each
                            : new Comparison(
                                    each.title, each.place, each.tables, each.operands.ofWrittenRows(), false));
        }
        forRows.forEach(run::check);
        run.noteCopies(server.site);
        deferred.values().forEach(run::check);
        hasPastTime |= reach.has(Feature.PAST_TIME) && reach.mayWrite();
    }

    /** Like {@link #follow}, for an ALTER TABLE that may have filled a column in these groups. {@code readsRows} says that it has USING. */
    public void followAlter(Reach reach, String text, boolean readsRows, List<Place> groups) {
        var run = new Run(reach, text);
        for (Place group : groups) {
            if (readsRows) {
                run.comparisonsOfStatement(group, group).forEach(run::check);
            }
            if (yieldsTime(run.statement)) {
                tablesOf(reach.all()).forEach(table -> add(table, new Stamp(group, ANY_COLUMN)));
            }
        }
    }

    /** Notes that a table or a column can have got another name. */
    public void forgetNames() {
        stamps.values().stream()
                .flatMap(Set::stream)
                .map(stamp -> new Stamp(stamp.place, ANY_COLUMN))
                .toList()
                .forEach(stamp -> add(ANY_TABLE, stamp));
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

    /** One statement. */
    private final class Run {
        private final Reach reach;
        private final SchemaCode code;
        private final String text;
        private final boolean isCodeBlock;
        private final Definition statement;

        /** The functions, views and policies that it uses itself. */
        private final List<Definition> called;

        private final Set<String> written;

        Run(Reach reach, String text) {
            this.reach = reach;
            this.code = reach.code();
            this.text = text.toLowerCase(Locale.ROOT);
            this.isCodeBlock = new TokenWindow(text).has(1, "do");
            this.statement = reach.all().getFirst();
            this.called = withCalls(statement).stream().skip(1).toList();
            this.written = writesOf(reach.all());
        }

        private List<Definition> withCalls(Definition start) {
            return code.closure(start, each -> !isForRows(each));
        }

        private Set<String> writesOf(List<Definition> texts) {
            return code.writes(texts).stream().map(Reference::name).collect(Collectors.toSet());
        }

        private Operands operandsOf(List<Definition> texts) {
            boolean isDynamic = texts.stream().anyMatch(each -> each.usage().has(Feature.DYNAMIC));
            var operands = new Operands();
            for (Definition each : texts) {
                boolean isOfClient = each.kind() == Kind.STATEMENT;
                operands.add(isOfClient ? text : each.source(), isOfClient, isDynamic || (isOfClient && isCodeBlock));
            }
            return operands;
        }

        private boolean hasCondition(Definition definition) {
            boolean mayHaveOldTimes = hasPastTime || recent.isOver() || reach.has(Feature.PAST_TIME);
            return definition.usage().has(Feature.TIME_CONDITION)
                    || (definition.usage().has(Feature.PAST_CONDITION) && mayHaveOldTimes);
        }

        /** A time that is a value can get into any condition, through a variable or a column. */
        private boolean mayCompare(Definition definition) {
            return yieldsTime(definition) || hasCondition(definition);
        }

        List<Comparison> comparisonsOfStatement(Place own, Place server) {
            List<Definition> all = withCalls(statement);
            List<Comparison> found = new ArrayList<>();
            if (mayCompare(statement)) {
                found.add(new Comparison(
                        statement.title(), own, tablesOf(all), operandsOf(all), hasCondition(statement)));
            }
            called.stream().filter(this::mayCompare).findAny().ifPresent(comparing -> {
                if (!own.equals(server) && takesTime(statement)) {
                    throw refusal(comparing.title(), "that of the statement, which is from another server");
                }
                boolean isInCondition = all.stream().anyMatch(this::hasCondition);
                found.add(new Comparison(comparing.title(), server, tablesOf(all), operandsOf(all), isInCondition));
            });
            return found;
        }

        void check(Comparison comparison) {
            for (String table : comparison.tables) {
                if (stampsIn(table, comparison.place.site)
                        .filter(stamp -> !stamp.place.clock.equals(comparison.place.clock))
                        .anyMatch(stamp -> isAmong(stamp, comparison.operands)
                                || (comparison.isInCondition && stamp.column.equals(ANY_COLUMN)))) {
                    throw refusal(
                            comparison.title,
                            "that of another server, which the transaction may have stored in table "
                                    + Messages.utf8(table));
                }
            }
        }

        /** A group sees the rows that another has written only in a reference table. */
        private Stream<Stamp> stampsIn(String table, Site site) {
            return Stream.of(table, ANY_TABLE)
                    .flatMap(each -> stamps.getOrDefault(each, Set.of()).stream())
                    .filter(stamp -> stamp.place.site.equals(site)
                            || stamp.place.site instanceof Site.Router
                            || site instanceof Site.Router
                            || code.isReferenceTable(table));
        }

        private boolean isAmong(Stamp stamp, Operands operands) {
            return operands.hasAny(stamp.column.equals(ANY_COLUMN) ? code.timeColumns() : Set.of(stamp.column));
        }

        void noteStatement(Place own, Place server) {
            if (yieldsTime(statement)) {
                written.forEach(table -> add(table, new Stamp(own, ANY_COLUMN)));
            }
            if (called.stream().anyMatch(StoredTimes::yieldsTime)) {
                written.forEach(table -> add(table, new Stamp(server, ANY_COLUMN)));
            }
        }

        /** Notes the stamps of a default or a trigger, and collects its comparison. A trigger also sees the rows that the statement writes. */
        void note(Definition forRows, Place place, List<Comparison> comparisons) {
            List<Definition> all = withCalls(forRows);
            if (all.stream().anyMatch(StoredTimes::yieldsTime)) {
                writesOf(code.closure(forRows, _ -> true)).forEach(table -> add(table, new Stamp(place, ANY_COLUMN)));
                for (String column : columnsOf(forRows)) {
                    written.forEach(table -> add(table, new Stamp(place, column)));
                }
            }
            if (all.stream().anyMatch(this::mayCompare)) {
                Set<String> tables = new HashSet<>(tablesOf(all));
                tables.addAll(forRows.isTrigger() ? written : Set.of());
                var comparison = new Comparison(
                        forRows.title(),
                        place,
                        tables,
                        operandsOf(all),
                        all.stream().anyMatch(this::hasCondition));
                comparisons.add(comparison);
                if (forRows.usage().has(Feature.DEFERRED)) {
                    deferred.put(new Trigger(forRows.title(), place), comparison);
                }
            }
        }

        /** The columns of its own row in which it may store the time. {@code called.sql} names that of a default as a trigger would. */
        private Set<String> columnsOf(Definition forRows) {
            Set<String> assigned = forRows.kind() == Kind.DEFAULT || forRows.kind() == Kind.TRIGGER
                    ? TriggerRow.assignedBy(forRows.source())
                    : Set.of();
            return forRows.kind() == Kind.DEFAULT && assigned.isEmpty() ? Set.of(ANY_COLUMN) : assigned;
        }

        /** A time that it reads can get into any column that it writes. Triggers can copy their rows into the tables to which they add some. */
        void noteCopies(Site site) {
            if (written.isEmpty() || count == 0) {
                return;
            }
            Operands operands = operandsOf(reach.all().stream()
                    .filter(each -> !isForRows(each) || withCalls(each).stream().noneMatch(StoredTimes::yieldsTime))
                    .toList());
            Set<String> ofTriggers = code.writes(reach.triggered()).stream()
                    .filter(write -> write.use() == Reference.Use.INSERT)
                    .map(Reference::name)
                    .collect(Collectors.toSet());
            boolean hasStar = operandsOf(withCalls(statement)).hasStar();
            for (String from : tablesOf(reach.all())) {
                for (Stamp read : stampsIn(from, site).toList()) {
                    boolean isOperand = isAmong(read, operands);
                    written.stream()
                            .filter(to -> isOperand || (!to.equals(from) && copiesRows(from, to, hasStar, ofTriggers)))
                            .forEach(to -> add(to, new Stamp(new Place(site, read.place.clock), ANY_COLUMN)));
                }
            }
        }

        private boolean copiesRows(String from, String to, boolean hasStar, Set<String> ofTriggers) {
            return ofTriggers.contains(to) ? written.contains(from) : hasStar && !ofTriggers.contains(from);
        }
    }
}
