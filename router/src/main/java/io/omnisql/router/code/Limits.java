package io.omnisql.router.code;

import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.code.Reference.Use;
import io.omnisql.router.wire.Sql;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Refuses, with 0A000, the statements that the groups would accept but answer differently from one PostgreSQL. */
public final class Limits {
    private static final String ONE_KEY = "Send one statement for each shard key, or set omnisql.shard_key.";
    private static final String BY_NAME =
            "Store the object as regclass or by its name, or send one statement for each shard key.";
    private static final String DEFER =
            "Make the constraint INITIALLY DEFERRED, or send one statement for each shard key.";
    private static final String OWN_STATEMENT = "Run that code in a statement of its own, such as UPDATE.";

    private Limits() {}

    /** The limits of every statement. A session with a shard key has chosen to affect only one group. */
    public static void check(Reach reach, boolean hasShardKey) {
        for (Definition definition : reach.all()) {
            checkAnywhere(definition, reach.code());
            checkNamesInHandler(definition, reach.code());
            if (reach.has(Feature.DEFINITION)) {
                checkHandlerOfDefinitions(definition, reach.code());
            }
            checkHandlerOfWrites(definition, reach.code());
            if (reach.has(Feature.CATCH_GUARDS)) {
                checkHandlerInCommit(definition, reach.code());
            }
            if (!hasShardKey) {
                checkWithoutShardKey(definition, reach.code());
            }
        }
        if (reach.has(Feature.UNPARTITIONED_KIND)) {
            checkKinds(reach.called(), reach.code());
        }
    }

    /** A query may show that a sharded table is partitioned. But code that acts on the result would skip the table. */
    private static void checkKinds(List<Definition> called, SchemaCode code) {
        boolean acts = called.stream()
                .map(Definition::usage)
                .anyMatch(usage -> code.mayDefineShardedTable(usage)
                        || ((usage.has(Feature.DYNAMIC) || usage.has(Feature.DEFINITION))
                                && code.mayUseShardedTable(usage, Use.READ)));
        for (Definition definition : called) {
            if (acts && definition.usage().has(Feature.UNPARTITIONED_KIND)) {
                throw refusal(
                        definition,
                        "would skip sharded tables, because they and their indexes are partitioned",
                        "Use relkind IN ('r', 'p') for tables, and relkind IN ('i', 'I') for indexes.");
            }
        }
    }

    /** The router corrects the names in an error only on its way to the client. */
    private static void checkNamesInHandler(Definition handler, SchemaCode code) {
        if ((handler.usage().has(Feature.VIOLATION_NAMES) || code.seeksShardedName(handler.usage()))
                && (code.mayWriteShardedTable(code.closure(handler, _ -> true))
                        || code.closure(handler, each -> !each.isTrigger()).stream()
                                .map(Definition::usage)
                                .anyMatch(usage ->
                                        usage.has(Feature.DYNAMIC) && code.mayUseShardedTable(usage, Use.READ)))) {
            throw refusal(
                    handler,
                    "has an EXCEPTION clause that would get the name of a range in place of a sharded table or its constraint",
                    "Use ON CONFLICT, or test for the conflicting row, or let the client read the error.");
        }
    }

    static void checkAnywhere(Definition definition, SchemaCode code) {
        Usage usage = definition.usage();
        if (usage.has(Feature.ROW_ADDRESS) && code.mayUseShardedTable(usage, Use.READ)) {
            throw refusal(
                    definition,
                    "uses ctid or tableoid, but each range of a sharded table has its own",
                    "Identify rows by their primary key.");
        }
        if (usage.has(Feature.ONLY) && code.mayUseShardedTable(usage, Use.ONLY)) {
            throw refusal(definition, "uses ONLY, which would find no rows of a sharded table", "Leave it out.");
        }
        if (definition.seesRangeName()) {
            throw refusal(
                    definition,
                    "would get a range in TG_TABLE_NAME, TG_TABLE_SCHEMA or TG_RELID",
                    "Pass the table's name as an argument of the trigger, or use pg_partition_root(TG_RELID).");
        }
        if (usage.has(Feature.LISTEN)) {
            throw refusal(definition, "would listen in only one group", "Send LISTEN as a statement of its own.");
        }
        if (usage.has(Feature.EXPLAINED_DEFINITION)) {
            throw refusal(
                    definition,
                    "would create a relation in only one group",
                    "Send that EXPLAIN as a statement of its own.");
        }
        if (usage.has(Feature.ROLES)) {
            throw refusal(
                    definition,
                    "would change roles, privileges or the database in only one group",
                    "Send that as a statement of its own.");
        }
    }

    private static void checkWithoutShardKey(Definition definition, SchemaCode code) {
        Usage usage = definition.usage();
        if (usage.has(Feature.SNAPSHOT_EXPORT)) {
            throw refusal(
                    definition,
                    "would export the snapshot of only one group",
                    "Read in one REPEATABLE READ transaction.");
        }
        if (usage.has(Feature.REPLICATION_SLOT)) {
            throw refusal(definition, "would use a replication slot of only one group", "Connect to that group.");
        }
        if (usage.has(Feature.TABLE_LOCK) && code.mayUseShardedTable(usage, Use.READ)) {
            throw refusal(
                    definition,
                    "would lock a table in only one group",
                    "Send LOCK as a statement of its own, or set omnisql.shard_key.");
        }
    }

    /** The router learns of a caught refusal only with the answer, which for a commit is too late. */
    private static void checkHandlerInCommit(Definition definition, SchemaCode code) {
        if (definition.isTrigger()
                && definition.usage().has(Feature.DEFERRED)
                && code.closure(definition, _ -> true).stream()
                        .anyMatch(each -> each.usage().has(Feature.CATCH_GUARDS))) {
            throw refusal(
                    definition,
                    "has an EXCEPTION clause that could hide a refusal during the commit",
                    "Catch neither assert_failure nor plpgsql_error in a deferrable trigger.");
        }
    }

    /**
     * PostgreSQL refuses some writes only because their table is partitioned. A row without a key gets a check violation before any trigger has
     * fired, and the others get 0A000. The handler would hide that error, and the write would be missing.
     */
    private static void checkHandlerOfWrites(Definition handler, SchemaCode code) {
        boolean catchesRefusals =
                handler.usage().has(Feature.CATCH_ALL) || handler.usage().has(Feature.CATCH_PARTITIONING);
        if (!catchesRefusals && !handler.usage().has(Feature.CATCH_CHECK)) {
            return;
        }
        for (Definition covered : code.closure(handler, _ -> true)) {
            Usage usage = covered.usage();
            if (usage.has(Feature.KEY_TRIGGER) && !covered.equals(handler)) {
                throw hiddenWrite(handler, "a row whose shard key a trigger would set");
            }
            if (catchesRefusals && code.mayChangeKeyInUpsert(usage)) {
                throw hiddenWrite(handler, "an upsert that changes the shard key");
            }
            if (catchesRefusals && usage.has(Feature.ROW_VERSION) && code.writesShardedTable(usage)) {
                throw hiddenWrite(handler, "a write that returns system columns");
            }
        }
    }

    private static SqlFailure hiddenWrite(Definition handler, String write) {
        return refusal(
                handler,
                "has an EXCEPTION clause that could hide the refusal of " + write,
                "Catch only conditions such as unique_violation.");
    }

    /** A handler must not hide an error of DDL that one PostgreSQL would have run. */
    private static void checkHandlerOfDefinitions(Definition handler, SchemaCode code) {
        Usage usage = handler.usage();
        if ((usage.has(Feature.CATCH_ALL) || usage.has(Feature.CATCH_PARTITIONING))
                && code.closure(handler, _ -> true).stream()
                        .map(Definition::usage)
                        .anyMatch(code::mayDefineShardedTable)) {
            throw refusal(
                    handler,
                    "has an EXCEPTION clause that could hide the refusal of its DDL",
                    "Catch only conditions such as duplicate_object or duplicate_column.");
        }
    }

    /**
     * Whether the groups may repeat the DDL of a DO block. The router does not know the triggers and keys that it defines until it has
     * ended. Any other block runs as an ordinary statement, so the guards refuse the DDL that it reaches.
     */
    public static boolean allowsDefinitions(Reach block) {
        return SettingChanges.of(block).isEmpty()
                && !block.mayWriteReferenceTable()
                && block.all().stream().noneMatch(each -> block.code().writesShardedTable(each.usage()));
    }

    /** Without a shard key, a change that cannot be copied would confine the whole session to an arbitrary group. */
    public static void checkSettings(Reach reach, SettingChanges changes) {
        if (changes.lasting().isEmpty() || changes.canBeCopied()) {
            return;
        }
        for (Definition definition : reach.all()) {
            if (definition.usage().has(Feature.SESSION_SETTING)) {
                throw refusal(
                        definition,
                        "would change a setting in only one group",
                        "Use a constant name and scope, outside cursors and deferrable triggers, or send SET as a statement of its own.");
            }
        }
    }

    /** The groups get a change only after the statement. That is soon enough for a custom setting, as long as they only read rows. */
    public static void checkSettingsAcross(Reach reach, SettingChanges changes) {
        if (reach.mayWrite()
                || !changes.canBeCopied()
                || !changes.names().stream().allMatch(name -> name.contains("."))) {
            refuse(reach.all(), Feature.LOCAL_SETTING, "SET LOCAL, SET CONSTRAINTS or set_config in this way");
            refuse(reach.all(), Feature.SESSION_SETTING, "SET or set_config in this way");
        }
    }

    /** The limits of the code that DDL evaluates. Each group runs it for its own rows, and the router follows none of its effects. */
    static void checkEvaluation(Reach reach, boolean isInSeveralGroups) {
        check(reach, false);
        for (Definition definition : reach.all()) {
            Usage usage = definition.usage();
            if (usage.has(Feature.DEFINITION)
                    || usage.has(Feature.LOCAL_SETTING)
                    || usage.has(Feature.SESSION_SETTING)
                    || usage.has(Feature.SEED)
                    || usage.has(Feature.SESSION_LOCK)) {
                throw refusal(definition, "cannot change the schema or the session as a part of DDL", OWN_STATEMENT);
            }
        }
        if (isInSeveralGroups
                && (reach.needsFirstSequences()
                        || reach.has(Feature.LAST_VALUE)
                        || reach.has(Feature.FIRST_GROUP)
                        || reach.has(Feature.TRANSACTION_ID)
                        || reach.hasInStatement(Feature.ROW_ADDRESS))) {
            throw refusal(
                    reach.all().getFirst(),
                    "would use advisory locks, large objects, ctid, transaction ids or the state of a sequence in each group",
                    OWN_STATEMENT);
        }
    }

    /** The further limits of a statement across groups. */
    public static void checkAcross(Reach reach) {
        List<Definition> called = reach.called();
        refuse(called, Feature.ROW_ADDRESS, "system columns");
        refuse(called, Feature.ROW_VERSION, "system columns");
        refuse(called, Feature.ONLY, "ONLY");
        refuse(called, Feature.SAMPLE, "TABLESAMPLE");
        refuse(called.subList(1, called.size()), Feature.NO_WAIT, "SKIP LOCKED or NOWAIT");
        refuse(called, Feature.CATALOG, "catalogs or the state of a sequence");
        refuse(called, Feature.IGNORED_IDENTITY, "OVERRIDING USER VALUE");
        refuse(called, Feature.NOTIFY, "NOTIFY");
        refuse(called, Feature.TABLE_LOCK, "LOCK");
        refuse(reach.all(), Feature.LAST_VALUE, "currval or lastval");
        refuse(reach.triggered(), Feature.TRANSACTION_ID, "the id of the transaction");
        refuse(reach.triggered(), Feature.TEMPORARY, "temporary objects");
        checkObjectIds(called);
        called.forEach(definition -> checkErrorFields(definition, reach.code()));
        checkHandlers(reach.underHandlers());
        called.forEach(definition -> checkHandlerOfViolations(definition, reach.code()));
        checkAfterTriggers(reach, called);
        checkOrderOfTriggers(reach);
        called.forEach(definition -> checkContext(definition, reach.code()));
    }

    /** Each server has its own object ids. Only values of a type such as regclass travel by name. */
    private static void checkObjectIds(List<Definition> called) {
        for (Definition definition : called) {
            if (definition.usage().has(Feature.GROUP_OBJECT_NUMBER)) {
                throw refusal(definition, "has other object ids in each group", BY_NAME);
            }
            if (definition.usage().has(Feature.OBJECT_NAME)
                    && called.stream().anyMatch(each -> each.usage().has(Feature.OBJECT_NUMBER))) {
                throw refusal(
                        definition, "cannot convert between the names and the ids of objects across groups", BY_NAME);
            }
        }
    }

    /** postgres_fdw repeats the error of a group without its names. */
    private static void checkErrorFields(Definition handler, SchemaCode code) {
        if (handler.usage().has(Feature.ERROR_FIELDS)
                && code.closure(handler, each -> !each.isTrigger()).stream()
                        .map(Definition::usage)
                        .anyMatch(usage -> usage.has(Feature.WRITE) || usage.has(Feature.DYNAMIC))) {
            throw refusal(handler, "would get no names from GET STACKED DIAGNOSTICS across groups", ONE_KEY);
        }
    }

    /** The copies of a reference table change only after the statement, so its later steps in other groups would miss that. */
    public static void checkReferenceWritesAcross(Reach reach, boolean isCodeBlock) {
        Definition statement = reach.all().getFirst();
        long written = statement.usage().references().stream()
                .filter(Reference::isWrite)
                .map(Reference::name)
                .distinct()
                .count();
        if (reach.mayWriteReferenceTable() && (isCodeBlock || written > 1 || reach.mayWriteInFunctions())) {
            throw refusal(
                    statement,
                    "cannot write to a reference table as one of several steps across groups",
                    "Send that write as a statement of its own.");
        }
    }

    /** The router's PostgreSQL refuses some of these statements, and the handler would hide that. */
    private static void checkHandlers(List<Definition> covered) {
        refuse(covered, Feature.WRITE, "a write under a handler such as WHEN OTHERS");
        refuse(covered, Feature.GROUP_BY, "GROUP BY under a handler such as WHEN OTHERS");
        refuse(covered, Feature.BACKWARD_FETCH, "a cursor that reads backward under a handler such as WHEN OTHERS");
        refuse(covered, Feature.DYNAMIC, "EXECUTE under a handler such as WHEN OTHERS");
    }

    /** A group checks a constraint when it has written a row or a range, although the rest of the statement could still satisfy it. */
    private static void checkHandlerOfViolations(Definition handler, SchemaCode code) {
        Usage usage = handler.usage();
        if ((usage.has(Feature.CATCH_FOREIGN_KEY) && mayViolateMidway(handler, code, true))
                || (usage.has(Feature.CATCH_DUPLICATE) && mayViolateMidway(handler, code, false))) {
            throw refusal(
                    handler,
                    "has an EXCEPTION clause for a constraint that the groups would check before the end of a statement",
                    DEFER);
        }
    }

    /** Throws 0A000 if this error of a statement across groups may come from such an early check. */
    public static void checkViolation(Reach reach, SqlError error) {
        boolean isOfForeignKey = error.sqlState().equals("23503");
        if ((isOfForeignKey || error.sqlState().matches("23505|23P01"))
                && mayViolateMidway(reach.all().getFirst(), reach.code(), isOfForeignKey)) {
            throw Sql.unsupported(
                    "a group has checked a constraint before the end of the statement: " + error.message(), DEFER);
        }
    }

    private static boolean mayViolateMidway(Definition start, SchemaCode code, boolean isForeignKey) {
        return code.closure(start, each -> !each.isTrigger()).stream()
                .anyMatch(each -> code.mayViolateMidway(each, isForeignKey));
    }

    /** The groups run triggers with the role and the settings of the session. */
    private static void checkContext(Definition function, SchemaCode code) {
        if (function.usage().has(Feature.OWN_CONTEXT)) {
            for (Definition fired : code.closure(function, _ -> true)) {
                if (fired.isTrigger() && fired.kind() != Definition.Kind.FOREIGN_KEY) {
                    throw refusal(
                            fired,
                            "would miss the role and the SET clauses of " + function.title() + " across groups",
                            ONE_KEY);
                }
            }
        }
    }

    /** A group runs an AFTER trigger when it has written a row or a range, so the trigger would see only a part of the statement. */
    private static void checkAfterTriggers(Reach reach, List<Definition> called) {
        Set<String> written = called.stream()
                .flatMap(definition -> definition.usage().references().stream())
                .filter(Reference::isWrite)
                .map(Reference::name)
                .collect(Collectors.toSet());
        for (Definition trigger : reach.all()) {
            boolean knowsItsTable = trigger.usage().has(Feature.TRIGGER_TABLE)
                    || trigger.usage().has(Feature.TRIGGER_ROOT);
            if (trigger.kind() == Definition.Kind.AFTER_TRIGGER
                    && reach.code().closure(trigger, _ -> true).stream()
                            .anyMatch(each -> each.usage().usesAny(Use.READ, written)
                                    || (knowsItsTable && each.usage().has(Feature.DYNAMIC)))) {
                throw refusal(trigger, "would see only a part of what a statement across groups writes", ONE_KEY);
            }
        }
    }

    /** PostgreSQL fires all BEFORE triggers of a statement first, but a group may get its rows one by one. */
    private static void checkOrderOfTriggers(Reach reach) {
        List<Usage> before = runBy(
                reach,
                each -> each.kind() == Definition.Kind.TRIGGER && !each.usage().has(Feature.DEFERRED));
        List<Usage> after = runBy(reach, each -> each.kind() == Definition.Kind.AFTER_TRIGGER);
        if (readsWritesOf(before, after) || readsWritesOf(after, before)) {
            throw refusal(
                    reach.all().getFirst(),
                    "would fire BEFORE and AFTER triggers that share a table in another order across groups",
                    ONE_KEY);
        }
    }

    private static List<Usage> runBy(Reach reach, Predicate<Definition> isTrigger) {
        return reach.all().stream()
                .filter(isTrigger)
                .flatMap(trigger -> reach.code().closure(trigger, each -> !each.isTrigger()).stream())
                .map(Definition::usage)
                .toList();
    }

    /** The target of an INSERT, such as an audit log, does not count as read. */
    private static boolean readsWritesOf(List<Usage> readers, List<Usage> writers) {
        return writers.stream()
                .flatMap(writer -> writer.references().stream())
                .filter(Reference::isWrite)
                .map(write -> Set.of(write.name()))
                .anyMatch(table -> readers.stream()
                        .anyMatch(reader -> reader.usesAny(Use.READ, table) && !reader.usesAny(Use.INSERT, table)));
    }

    private static void refuse(List<Definition> definitions, Feature feature, String description) {
        for (Definition definition : definitions) {
            if (definition.usage().has(feature)) {
                throw refusal(definition, "cannot use " + description + " across groups", ONE_KEY);
            }
        }
    }

    private static SqlFailure refusal(Definition definition, String problem, String hint) {
        return Sql.unsupported(definition.title() + " " + problem, hint);
    }
}
