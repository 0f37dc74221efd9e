package io.omnisql.router.code;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A statement together with all stored code that it may run. Immutable. */
public final class Reach {
    private static final Set<Feature> DRAWING =
            EnumSet.of(Feature.SHARDED_DEFAULT, Feature.NEXT_VALUE, Feature.SET_VALUE, Feature.DYNAMIC);

    private static final Set<Feature> BROAD_HANDLERS =
            EnumSet.of(Feature.CATCH_ALL, Feature.CATCH_PARTITIONING, Feature.CATCH_DENIAL, Feature.CATCH_OBJECTS);

    private final SchemaCode code;
    private final List<Definition> all;
    private final boolean mayWriteReferenceTable;
    private final Set<Feature> features = EnumSet.noneOf(Feature.class);

    Reach(SchemaCode code, Definition statement) {
        this.code = code;
        this.all = code.closure(statement, _ -> true);
        this.mayWriteReferenceTable = code.mayWriteReferenceTable(all);
        all.forEach(definition -> features.addAll(definition.usage().features()));
    }

    /** The schema in which it was found. */
    public SchemaCode code() {
        return code;
    }

    /** Whether any of its texts has the feature. */
    public boolean has(Feature feature) {
        return features.contains(feature);
    }

    /** Whether the statement's own text has the feature. */
    public boolean hasInStatement(Feature feature) {
        return all.getFirst().usage().has(feature);
    }

    /** Whether it has no other feature, and uses neither a relation nor stored code. */
    public boolean usesOnly(Feature feature) {
        return all.size() == 1
                && has(feature)
                && features.stream().allMatch(each -> each == feature || each.isHarmlessAlone())
                && all.getFirst().usage().references().stream().allMatch(each -> each.use() == Reference.Use.CALL);
    }

    /** Whether the statement's own text calls a function of this name. */
    public boolean callsInStatement(String function) {
        return all.getFirst().usage().usesAny(Reference.Use.CALL, Set.of(function));
    }

    /** Whether the statement, or a view or function that it uses, names a relation with one of these raw names. */
    public boolean usesRelationAmong(Set<String> names) {
        return called().stream().anyMatch(each -> each.usage().usesAny(Reference.Use.READ, names));
    }

    /** Whether any of its texts mentions an object with one of these raw names. */
    boolean mentionsAny(Set<String> names) {
        return !names.isEmpty() && all.stream().anyMatch(each -> each.mentionsAny(names));
    }

    /** Whether the statement or its defaults may call a client's function. */
    public boolean callsStoredCode() {
        return called().stream().anyMatch(each -> each.kind() == Definition.Kind.EXPRESSION);
    }

    /** Whether the statement may use tables with the privileges of a view's or a function's owner. */
    public boolean mayActAsOwner() {
        return called().stream()
                .anyMatch(each ->
                        each.kind() == Definition.Kind.VIEW || each.usage().has(Feature.OWN_CONTEXT));
    }

    /** Whether it may change what currval and lastval return. */
    public boolean mayAdvanceSequence() {
        return mayAdvanceSequence(features);
    }

    /** The names of the sequences for which it may do that, without their schemas. Empty if they are not all known. */
    public Set<String> drawnSequences() {
        return sequences(Reference.Use.DRAW);
    }

    /** The names of the sequences whose last value it asks for, without their schemas. Empty if they are not all known. */
    public Set<String> recalledSequences() {
        return sequences(Reference.Use.RECALL);
    }

    private Set<String> sequences(Reference.Use use) {
        Set<String> names = all.stream()
                .flatMap(each -> each.usage().references().stream())
                .filter(reference -> reference.use() == use)
                .map(Reference::name)
                .collect(Collectors.toSet());
        return has(Feature.DYNAMIC) || names.contains("") ? Set.of() : names;
    }

    /** Whether its triggers may change what currval and lastval return. */
    public boolean mayDrawInTriggers() {
        return has(Feature.DYNAMIC)
                || triggered().stream()
                        .anyMatch(each -> mayAdvanceSequence(each.usage().features()));
    }

    private static boolean mayAdvanceSequence(Set<Feature> found) {
        return !Collections.disjoint(DRAWING, found);
    }

    /** Whether its triggers or foreign keys may write rows. */
    public boolean mayWriteInTriggers() {
        return has(Feature.DYNAMIC)
                || triggered().stream().anyMatch(each -> each.usage().has(Feature.WRITE));
    }

    /** Whether its triggers or foreign keys may use a table that the statement itself uses. */
    public boolean sharesTablesWithTriggers() {
        Set<String> own = called().stream()
                .flatMap(each -> each.usage().references().stream())
                .map(Reference::name)
                .collect(Collectors.toSet());
        return has(Feature.DYNAMIC)
                || triggered().stream().anyMatch(each -> each.usage().usesAny(Reference.Use.READ, own));
    }

    /** Whether an INSERT may call a volatile function that uses its table, and so must see the rows that are inserted so far. */
    public boolean mayReadOwnInserts() {
        return has(Feature.VOLATILE) && mayWrite() && called().stream().anyMatch(this::mayReadInsertsOf);
    }

    private boolean mayReadInsertsOf(Definition writer) {
        Set<String> inserted = code.writes(List.of(writer)).stream()
                .filter(write -> write.use() == Reference.Use.INSERT)
                .map(Reference::name)
                .collect(Collectors.toSet());
        return !inserted.isEmpty()
                && code.closure(writer, each -> !each.isTrigger()).stream()
                        .skip(1)
                        .filter(each -> each.usage().has(Feature.VOLATILE))
                        .flatMap(function -> code.closure(function, _ -> true).stream())
                        .map(Definition::usage)
                        .anyMatch(usage -> usage.has(Feature.DYNAMIC) || usage.usesAny(Reference.Use.READ, inserted));
    }

    /** Whether it may write to a reference table that its texts name. */
    public boolean mayWriteReferenceTable() {
        return mayWriteReferenceTable;
    }

    /** Whether it may write to a sharded table. */
    public boolean mayWriteShardedTable() {
        return code.mayWriteShardedTable(all)
                || called().stream().anyMatch(each -> each.usage().has(Feature.DYNAMIC));
    }

    /** Whether it may lock rows of a reference table. Only locks in group 1 exclude each other. */
    public boolean mayLockReferenceRows() {
        return has(Feature.ROW_LOCK)
                && all.stream()
                        .filter(each -> each.usage().has(Feature.ROW_LOCK))
                        .flatMap(locking -> code.closure(locking, each -> each.kind() == Definition.Kind.VIEW).stream())
                        .anyMatch(each -> code.usesReferenceTable(each.usage()));
    }

    /** Whether it may write rows or run DDL. */
    public boolean mayWrite() {
        return has(Feature.WRITE) || has(Feature.DYNAMIC) || has(Feature.DEFINITION);
    }

    /** Whether the functions that it calls may write rows. */
    public boolean mayWriteInFunctions() {
        return called().stream()
                .skip(1)
                .map(Definition::usage)
                .anyMatch(usage -> usage.has(Feature.WRITE) || usage.has(Feature.DYNAMIC));
    }

    /** Whether nothing but the statement's own calls of setval needs group 1, and nothing in it can see their effect. */
    public boolean onlySetsValues() {
        return has(Feature.SET_VALUE)
                && Stream.of(
                                Feature.NEXT_VALUE,
                                Feature.LAST_VALUE,
                                Feature.SHARDED_DEFAULT,
                                Feature.DYNAMIC,
                                Feature.FIRST_GROUP)
                        .noneMatch(this::has)
                && all.stream().skip(1).noneMatch(each -> each.usage().has(Feature.SET_VALUE));
    }

    /** Whether it needs the sequences of group 1. Other groups refuse nextval with an error, but WHEN OTHERS would hide that. */
    public boolean needsFirstSequences() {
        return has(Feature.SET_VALUE)
                || (has(Feature.CATCH_ALL)
                        && all.stream()
                                .filter(each -> each.usage().has(Feature.CATCH_ALL))
                                .flatMap(handler -> code.closure(handler, _ -> true).stream())
                                .anyMatch(each -> each.usage().has(Feature.NEXT_VALUE)));
    }

    /** The raw names of the functions that it calls where a handler could catch an error of the router's PostgreSQL. */
    public Set<String> callsUnderHandlers() {
        return underHandlers().stream()
                .flatMap(each -> each.usage().references().stream())
                .filter(reference -> reference.use() == Reference.Use.CALL)
                .map(Reference::name)
                .collect(Collectors.toSet());
    }

    /** The part of {@link #called} whose errors of that kind a handler could catch. */
    List<Definition> underHandlers() {
        return called().stream()
                .filter(each -> !Collections.disjoint(each.usage().features(), BROAD_HANDLERS))
                .flatMap(handler -> code.closure(handler, each -> !each.isTrigger()).stream())
                .toList();
    }

    List<Definition> all() {
        return all;
    }

    /** What the router's PostgreSQL runs of a statement across groups. */
    List<Definition> called() {
        return code.closure(all.getFirst(), definition -> !definition.isTrigger());
    }

    /** What the groups run of a statement across groups. */
    List<Definition> triggered() {
        return all.stream()
                .filter(Definition::isTrigger)
                .flatMap(trigger -> code.closure(trigger, each -> !each.isTrigger()).stream())
                .toList();
    }
}
