package io.omnisql.router.code;

import io.omnisql.postgres.protocol.Messages;
import io.omnisql.router.catalog.Scripts;
import io.omnisql.router.code.Definition.Kind;
import io.omnisql.router.code.Reference.Use;
import io.omnisql.router.code.UsageScanner.Strings;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Row;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The views, functions, triggers and defaults of one version of the schema, by the use that runs them. Immutable. */
public final class SchemaCode {
    /** That of an empty database. */
    public static final SchemaCode NONE = new SchemaCode(Map.of(), SchemaTables.NONE);

    private static final int FIRST_CLIENT_OID = 16_384;

    private final Map<Reference, List<Definition>> definitions;
    private final Set<Reference> implicitUses = new HashSet<>();
    private final SchemaTables tables;

    private SchemaCode(Map<Reference, List<Definition>> definitions, SchemaTables tables) {
        this.definitions = definitions;
        this.tables = tables;
        definitions.forEach((use, run) -> run.forEach(each -> addImplicit(implicitUses, use, each.condition())));
    }

    /** Reads the schema that this session sees, in a group or in the router's PostgreSQL, without temporary objects. */
    public static SchemaCode read(Backend session) throws IOException {
        return new SchemaCode(Map.of(), SchemaTables.read(session)).with(rows(session, false));
    }

    /** The code of the permanent objects or of the session's temporary ones, for {@link #with}. */
    static List<Row> rows(Backend session, boolean isTemporary) throws IOException {
        List<Row> rows = new ArrayList<>();
        for (String script : List.of("code/called.sql", "code/implicit.sql")) {
            rows.addAll(session.query(Scripts.read(script), Boolean.toString(isTemporary)));
        }
        return rows;
    }

    /** This code with further code. Implicit code that only computes a value is left out, so it restricts no statement. */
    SchemaCode with(Collection<Row> rows) {
        Set<Reference> wanted = new HashSet<>(implicitUses);
        rows.forEach(row -> usesOf(row).forEach(use -> addImplicit(wanted, use, conditionOf(row))));
        Map<Reference, List<Definition>> all = new HashMap<>();
        definitions.forEach((use, run) -> all.put(use, new ArrayList<>(run)));
        for (Row row : rows) {
            Definition definition = definitionOf(row, wanted);
            usesOf(row)
                    .forEach(use ->
                            all.computeIfAbsent(use, _ -> new ArrayList<>()).add(definition));
        }
        var whole = new SchemaCode(all, tables);
        Map<Reference, List<Definition>> kept = new HashMap<>();
        all.forEach((use, run) -> kept.put(
                use,
                run.stream()
                        .filter(each -> !each.isImplicit() || !whole.onlyComputes(each))
                        .toList()));
        return new SchemaCode(kept, tables);
    }

    private static Stream<Reference> usesOf(Row row) {
        return Stream.of(row.text(0).split(" ", -1))
                .map(use -> new Reference(Use.valueOf(use), Messages.raw(row.text(1))));
    }

    private static @Nullable Reference conditionOf(Row row) {
        return row.values().size() == 6 || row.optional(7) == null
                ? null
                : new Reference(Use.valueOf(row.text(6)), Messages.raw(row.text(7)));
    }

    private static void addImplicit(Set<Reference> uses, Reference use, @Nullable Reference condition) {
        if (ImplicitUses.USES.contains(use.use())) {
            uses.add(use);
        }
        if (condition != null) {
            uses.add(condition);
        }
    }

    private static Definition definitionOf(Row row, Set<Reference> implicitUses) {
        Kind kind = Kind.valueOf(row.text(2));
        byte[] text = row.text(4).getBytes(StandardCharsets.UTF_8);
        Usage usage = UsageScanner.ofCode(text, implicitUses);
        if (usage.has(Feature.DYNAMIC) && !DynamicCommands.areConstant(text)) {
            usage.features().add(Feature.COMPUTED_COMMAND);
        }
        if (kind == Kind.DEFAULT && row.flag(5) && usage.features().remove(Feature.NEXT_VALUE)) {
            usage.features().add(Feature.SHARDED_DEFAULT);
        }
        return new Definition(kind, row.text(3), lowerCase(text), usage, row.flag(5), conditionOf(row));
    }

    private boolean onlyComputes(Definition definition) {
        return closure(definition, _ -> true).stream()
                .map(Definition::usage)
                .allMatch(usage -> usage.features().stream().allMatch(Feature::isHarmlessAlone)
                        && !StoredTimes.takesTime(usage)
                        && usage.references().stream().noneMatch(reference -> reference.use() == Use.READ));
    }

    /** What a statement may do. If it reaches dynamic SQL, its own strings may be executed too. */
    public Reach reachOf(byte[] statement) {
        return reachOf(statement, Set.of());
    }

    /** What a statement may do, with the object ids that the client has given for the types of the parameters. */
    public Reach reachOf(byte[] statement, List<Integer> parameterTypes) {
        boolean mayHaveCode = !implicitUses.isEmpty()
                && parameterTypes.stream().anyMatch(type -> Integer.compareUnsigned(type, FIRST_CLIENT_OID) >= 0);
        return reachOf(statement, mayHaveCode ? Set.of(new Reference(Use.TYPE, "")) : Set.of());
    }

    /** What a statement may do, with uses that its text does not show. */
    Reach reachOf(byte[] statement, Set<Reference> further) {
        Reach reach = reachOf(statement, Strings.VALUES, further);
        if (reach.has(Feature.DYNAMIC) && !reach.has(Feature.COMPUTED_COMMAND)) {
            reach = reachOf(statement, Strings.PARTS, further);
        }
        return reach.has(Feature.COMPUTED_COMMAND) ? reachOf(statement, Strings.COMMANDS, further) : reach;
    }

    private Reach reachOf(byte[] statement, Strings strings, Set<Reference> further) {
        Usage usage = UsageScanner.ofStatement(statement, strings, implicitUses);
        usage.references().addAll(further);
        boolean namesByStrings =
                strings != Strings.VALUES || usage.has(Feature.OBJECT_NAME) || usage.has(Feature.CATALOG);
        String source = namesByStrings ? lowerCase(statement) : "";
        return new Reach(this, new Definition(Kind.STATEMENT, "the statement", source, usage, false, null));
    }

    private static String lowerCase(byte[] text) {
        return new String(text, StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT);
    }

    /** Throws 0A000 if a trigger that the earlier schema lacked would get all writes to its table refused. */
    public void checkTriggersSince(SchemaCode earlier) {
        List<String> known =
                earlier.triggersThatSeeRanges().map(Definition::title).toList();
        triggersThatSeeRanges()
                .filter(trigger -> !known.contains(trigger.title()))
                .forEach(trigger -> Limits.checkAnywhere(trigger, this));
    }

    private Stream<Definition> triggersThatSeeRanges() {
        return definitions.values().stream().flatMap(List::stream).filter(Definition::seesRangeName);
    }

    /** Whether any schema has a client's function with this raw name. */
    public boolean hasFunction(String name) {
        return definitions.containsKey(new Reference(Use.CALL, name));
    }

    /** Whether a text may use a sharded table in this way. */
    boolean mayUseShardedTable(Usage usage, Use use) {
        return usage.usesAny(use, tables.sharded())
                || (usage.has(Feature.DYNAMIC) && !tables.sharded().isEmpty());
    }

    /** Whether a text may run DDL on a sharded table. Dynamic SQL that only creates and drops temporary objects does not. */
    boolean mayDefineShardedTable(Usage usage) {
        boolean hasKnownTargets = usage.has(Feature.TEMPORARY) && !usage.has(Feature.COMPUTED_DEFINITION);
        return usage.usesAny(Use.DEFINE, tables.sharded())
                || (usage.has(Feature.ALTERS_INDEX_OR_SEQUENCE) && usage.usesAny(Use.DEFINE, tables.shardedParts()))
                || (!hasKnownTargets && usage.has(Feature.DEFINITION) && mayUseShardedTable(usage, Use.DEFINE));
    }

    /** Whether a handler looks for a name in a message that has the name of a range instead. */
    boolean seeksShardedName(Usage usage) {
        return usage.has(Feature.VIOLATION_MESSAGE)
                && (usage.usesAny(Use.MESSAGE, tables.sharded()) || usage.usesAny(Use.MESSAGE, tables.shardedParts()));
    }

    /** Whether a table of this name has rows outside group 1. */
    boolean isInSeveralGroups(String table) {
        return tables.sharded().contains(table) || tables.reference().contains(table);
    }

    boolean isReferenceTable(String table) {
        return tables.reference().contains(table);
    }

    /** Whether a text names a sharded table as one that it writes to. */
    boolean writesShardedTable(Usage usage) {
        return usage.references().stream()
                .anyMatch(use -> use.isWrite() && tables.sharded().contains(use.name()));
    }

    /** Whether an upsert in a text may give a row of a sharded table another key. */
    boolean mayChangeKeyInUpsert(Usage usage) {
        return tables.shardKeys().entrySet().stream()
                .anyMatch(table -> usage.references().contains(new Reference(Use.INSERT, table.getKey()))
                        && usage.usesAny(Use.UPSERT, table.getValue()));
    }

    /** Whether a text writes to both tables of such a constraint, which can then be violated until the end of its statement. */
    boolean mayViolateMidway(Definition text, boolean isForeignKey) {
        Set<String> written =
                writes(List.of(text)).stream().map(Reference::name).collect(Collectors.toSet());
        return tables.lateConstraints().stream()
                .anyMatch(each -> each.isForeignKey() == isForeignKey
                        && written.contains(each.table())
                        && written.contains(each.other()));
    }

    /** See {@link SchemaTables#timeColumns}. */
    Set<String> timeColumns() {
        return tables.timeColumns();
    }

    /** Whether a text names a reference table. */
    boolean usesReferenceTable(Usage usage) {
        return usage.usesAny(Use.READ, tables.reference());
    }

    /** Whether these texts may write to a reference table, also through views. */
    boolean mayWriteReferenceTable(List<Definition> reached) {
        return mayWrite(reached, tables.reference());
    }

    /** The actions of the foreign keys from sharded tables that these texts may cause by writing to reference tables. */
    List<Definition> cascadesFromReferenceTables(List<Definition> reached) {
        return writes(reached).stream()
                .filter(write -> isReferenceTable(write.name()))
                .flatMap(write -> definitions.getOrDefault(write, List.of()).stream())
                .filter(action -> action.kind() == Kind.FOREIGN_KEY && writesShardedTable(action.usage()))
                .toList();
    }

    /** Whether these texts may write to a sharded table, also through views. */
    boolean mayWriteShardedTable(List<Definition> reached) {
        return mayWrite(reached, tables.sharded());
    }

    private boolean mayWrite(List<Definition> reached, Set<String> names) {
        return !names.isEmpty() && writes(reached).stream().anyMatch(write -> names.contains(write.name()));
    }

    /** The writes of these texts, also through views. */
    Set<Reference> writes(List<Definition> reached) {
        List<Reference> open = new ArrayList<>();
        reached.forEach(definition -> open.addAll(definition.usage().references()));
        Set<Reference> writes = new HashSet<>();
        while (!open.isEmpty()) {
            Reference use = open.removeLast();
            if (use.isWrite() && writes.add(use)) {
                definitions
                        .getOrDefault(use, List.of())
                        .forEach(definition -> open.addAll(referencesOf(definition, use)));
            }
        }
        return writes;
    }

    /** A definition, and all that it runs through definitions which the filter accepts. */
    List<Definition> closure(Definition start, Predicate<Definition> filter) {
        List<Definition> reached = new ArrayList<>(List.of(start));
        List<Reference> open = new ArrayList<>(start.usage().references());
        Set<Reference> seen = new HashSet<>();
        Map<Reference, List<Definition>> waiting = new HashMap<>();
        while (!open.isEmpty()) {
            Reference reference = open.removeLast();
            if (!seen.add(reference)) {
                continue;
            }
            List<Definition> run = new ArrayList<>(definitions.getOrDefault(reference, List.of()));
            run.addAll(waiting.getOrDefault(reference, List.of()));
            for (Definition definition : run) {
                if (definition.condition() != null && !seen.contains(definition.condition())) {
                    waiting.computeIfAbsent(definition.condition(), _ -> new ArrayList<>())
                            .add(definition);
                } else if (filter.test(definition)) {
                    reached.add(definition);
                    open.addAll(referencesOf(definition, reference));
                }
            }
        }
        return reached;
    }

    /** A write to a view is one to its tables. */
    private static List<Reference> referencesOf(Definition definition, Reference cause) {
        boolean writesView = definition.kind() == Kind.VIEW && cause.isWrite();
        return definition.usage().references().stream()
                .map(each -> writesView && each.use() == Use.READ ? new Reference(cause.use(), each.name()) : each)
                .toList();
    }
}
