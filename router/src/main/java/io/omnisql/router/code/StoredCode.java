package io.omnisql.router.code;

import io.omnisql.postgres.protocol.Messages;
import io.omnisql.router.catalog.Scripts;
import io.omnisql.router.code.Definition.Kind;
import io.omnisql.router.code.Reference.Use;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Row;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The views, functions, triggers and defaults of one version of the schema, by the use that runs them. Immutable. */
public final class StoredCode {
    /** That of an empty database. */
    public static final StoredCode NONE = new StoredCode(Map.of(), Set.of(), Set.of());

    private static final String SHARDED_TABLES =
            "SELECT relname FROM omnisql.sharded_table JOIN pg_catalog.pg_class ON oid = relation";

    private static final String REFERENCE_TABLES =
            "SELECT relname FROM omnisql.reference_table JOIN pg_catalog.pg_class ON oid = relation";

    private final Map<Reference, List<Definition>> definitions;
    private final Set<String> shardedTables;
    private final Set<String> referenceTables;

    private StoredCode(
            Map<Reference, List<Definition>> definitions, Set<String> shardedTables, Set<String> referenceTables) {
        this.definitions = definitions;
        this.shardedTables = shardedTables;
        this.referenceTables = referenceTables;
    }

    /** Reads the schema that this session sees, in a group or in the router's PostgreSQL. */
    public static StoredCode read(Backend session) throws IOException {
        Map<Reference, List<Definition>> definitions = new HashMap<>();
        for (Row row : session.execute(Scripts.read("stored-code.sql"))) {
            Kind kind = Kind.valueOf(row.text(2));
            Usage usage = UsageScanner.ofCode(row.text(4).getBytes(StandardCharsets.UTF_8));
            if (kind == Kind.DEFAULT && row.flag(5) && usage.features().remove(Feature.NEXT_VALUE)) {
                usage.features().add(Feature.SHARDED_DEFAULT);
            }
            var definition = new Definition(kind, row.text(3), usage, row.flag(5));
            for (String use : row.text(0).split(" ", -1)) {
                definitions
                        .computeIfAbsent(
                                new Reference(Use.valueOf(use), Messages.raw(row.text(1))), _ -> new ArrayList<>())
                        .add(definition);
            }
        }
        Set<String> tables = new HashSet<>();
        session.execute(SHARDED_TABLES).forEach(row -> tables.add(Messages.raw(row.text(0))));
        Set<String> shared = new HashSet<>();
        session.execute(REFERENCE_TABLES).forEach(row -> shared.add(Messages.raw(row.text(0))));
        return new StoredCode(definitions, tables, shared);
    }

    /** What a statement may do. If it reaches dynamic SQL, its own strings may be executed too. */
    public Reach reachOf(byte[] statement) {
        Reach plain = reachOf(UsageScanner.ofStatement(statement, false));
        return plain.has(Feature.DYNAMIC) ? reachOf(UsageScanner.ofStatement(statement, true)) : plain;
    }

    private Reach reachOf(Usage statement) {
        return new Reach(this, new Definition(Kind.STATEMENT, "the statement", statement, false));
    }

    /** Throws 0A000 if a trigger that the earlier schema lacked would get all writes to its table refused. */
    public void checkTriggersSince(StoredCode earlier) {
        List<String> known =
                earlier.triggersThatSeeRanges().map(Definition::title).toList();
        triggersThatSeeRanges()
                .filter(trigger -> !known.contains(trigger.title()))
                .forEach(trigger -> Limits.checkAnywhere(trigger, this));
    }

    private Stream<Definition> triggersThatSeeRanges() {
        return definitions.values().stream().flatMap(List::stream).filter(Definition::seesRangeName);
    }

    /** Whether a text may use a sharded table in this way. */
    boolean mayUseShardedTable(Usage usage, Use use) {
        return usage.usesAny(use, shardedTables) || (usage.has(Feature.DYNAMIC) && !shardedTables.isEmpty());
    }

    /** Whether a text may run DDL on a sharded table. Dynamic SQL beside a temporary object is taken to concern that. */
    boolean mayDefineShardedTable(Usage usage) {
        return usage.has(Feature.TEMPORARY)
                ? usage.usesAny(Use.DEFINE, shardedTables)
                : usage.has(Feature.DEFINITION) && mayUseShardedTable(usage, Use.DEFINE);
    }

    /** Whether a text names a sharded table as one that it writes to. */
    boolean writesShardedTable(Usage usage) {
        return usage.references().stream().anyMatch(use -> use.isWrite() && shardedTables.contains(use.name()));
    }

    /** Whether a text names a reference table. */
    boolean usesReferenceTable(Usage usage) {
        return usage.usesAny(Use.READ, referenceTables);
    }

    /** Whether these texts may write to a reference table, also through views. */
    boolean mayWriteReferenceTable(List<Definition> reached) {
        return mayWrite(reached, referenceTables);
    }

    /** The same for a sharded table. */
    boolean mayWriteShardedTable(List<Definition> reached) {
        return mayWrite(reached, shardedTables);
    }

    private boolean mayWrite(List<Definition> reached, Set<String> tables) {
        if (tables.isEmpty()) {
            return false;
        }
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
        return writes.stream().anyMatch(write -> tables.contains(write.name()));
    }

    /** A definition, and all that it runs through definitions which the filter accepts. */
    List<Definition> closure(Definition start, Predicate<Definition> filter) {
        List<Definition> reached = new ArrayList<>(List.of(start));
        List<Reference> open = new ArrayList<>(start.usage().references());
        Set<Reference> seen = new HashSet<>();
        while (!open.isEmpty()) {
            Reference reference = open.removeLast();
            if (!seen.add(reference)) {
                continue;
            }
            for (Definition definition : definitions.getOrDefault(reference, List.of())) {
                if (filter.test(definition)) {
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
