package io.omnisql.postgres.sql;

import io.omnisql.postgres.sql.Pin.Reason;
import io.omnisql.postgres.sql.Statement.Trait;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The names by which a statement can reach code of one database that is not harmless. A name has the {@link Footprint} of its own code and
 * of all names in that code. It stands for all objects of that name, in any schema; only a write that names the schema
 * of its target reaches no other's triggers. Immutable.
 */
public final class StoredCode {
    /** The functions of PostgreSQL and of well-known extensions that affect a session or a slot, apart from set_config. */
    private static final Map<String, Footprint> BUILT_IN = builtIn();

    /** The built-in functions whose calls in parsed expressions must become definitions, apart from set_config. */
    public static final Set<String> TRACKED = Set.copyOf(
            Statement.union(Statement.union(BUILT_IN.keySet(), Classifier.ID_FUNCTIONS), CaughtErrors.FUNCTIONS));

    /** That of a database without code of its own. */
    public static final StoredCode EMPTY = new StoredCode(List.of());

    private static final int WORD_BYTES = 96;

    private final Map<Integer, Footprint> byWord = new HashMap<>();

    /** How a statement must use a name to run its code. */
    public enum Use {
        ANY,
        /** Anywhere in a statement that writes or locks rows. */
        WRITE,
        CALL,
        /** As the target of this kind of write, like the following ones. */
        INSERT,
        UPDATE,
        DELETE,
        TRUNCATE,
        TRUNCATE_CASCADE;

        boolean isEvent() {
            return compareTo(INSERT) >= 0;
        }

        int code(String name) {
            return code("", name);
        }

        int code(String schema, String name) {
            return isEvent()
                    ? TriggerEvents.code(this, schema, name) | Words.WRITTEN
                    : Words.code(name) | (this == WRITE ? Words.WRITTEN : this == CALL ? Words.CALLED : 0);
        }
    }

    /** Combines the objects of a database, which can take too long for an event loop. */
    public StoredCode(Collection<CodeObject> objects) {
        var users = new Users(objects);
        Deque<Integer> changed = new ArrayDeque<>();
        BUILT_IN.forEach((name, footprint) -> add(Use.CALL.code(name), footprint.in(name), changed));
        add(Use.CALL.code(CodeObject.UNREAD), Footprint.of(Reason.UNREAD_CODE), changed);
        add(Use.WRITE.code("pg_settings"), Footprint.of(Trait.SETTINGS), changed);
        add(Words.TOO_MANY, Footprint.of(Reason.UNREAD_CODE), changed);
        var caught = new CaughtErrors(users, byWord);
        objects.forEach(object -> object.forEachOwn((word, own) -> add(word, own, changed)));
        caught.find(objects).forEach((word, footprint) -> add(word, footprint, changed));
        caught.hiddenWriters().forEach(word -> add(word, Footprint.of(Trait.HIDDEN_WRITE), changed));
        while (!changed.isEmpty()) {
            int word = changed.remove();
            Footprint footprint = behind(word);
            add(word | Words.WRITTEN, footprint, changed);
            users.forEach(word, user -> add(user, footprint, changed));
        }
        // After the loop, which would pass them on to each table with a serial column or a trigger.
        QueryEffects.find(users).forEach((word, footprint) -> byWord.merge(word, footprint, Footprint::with));
    }

    private StoredCode(Footprint ofEveryStatement) {
        byWord.put(Words.code(""), ofEveryStatement);
    }

    /** That of a database with more code than the node reads. */
    public static StoredCode unread() {
        return new StoredCode(Footprint.of(Reason.UNREAD_CODE));
    }

    /** About the memory that it uses. */
    public long heapBytes() {
        return (long) WORD_BYTES * byWord.size();
    }

    /** What these statements may do, by their own text beyond their traits and through stored code. */
    public Footprint behind(List<Statement> statements) {
        Footprint all = Footprint.NONE;
        for (Statement statement : statements) {
            all = all.with(statement.names().footprint().unbound())
                    .with(behind(statement.names().words()));
        }
        return all;
    }

    /** What statements with these words may do through stored code. */
    public Footprint behind(Words words) {
        Footprint all = words.codes().length == 0 ? Footprint.NONE : behind(Words.code(""));
        for (int word : words.codes()) {
            Footprint found = byWord.get(word);
            all = found == null ? all : all.with(found);
        }
        // A function may store its argument.
        return all.traits().contains(Trait.PROCESS_ID) && all.traits().contains(Trait.PLANNED)
                ? all.with(Footprint.of(Reason.PROCESS_ID))
                : all;
    }

    private Footprint behind(int word) {
        return byWord.getOrDefault(word, Footprint.NONE);
    }

    private void add(int word, Footprint more, Deque<Integer> changed) {
        boolean storesProcessId = (word & Words.WRITTEN) != 0 && more.traits().contains(Trait.PROCESS_ID);
        Footprint both =
                behind(word).with(more).with(storesProcessId ? Footprint.of(Reason.PROCESS_ID) : Footprint.NONE);
        if (!both.equals(behind(word))) {
            byWord.put(word, both);
            changed.add(word);
        }
    }

    private static Map<String, Footprint> builtIn() {
        Map<String, Footprint> functions = new HashMap<>();
        for (SpecialFunction kind : SpecialFunction.values()) {
            Footprint footprint = footprintOf(kind);
            if (!footprint.equals(Footprint.NONE)) {
                kind.names().forEach(name -> functions.put(name, footprint));
            }
        }
        functions.put("postgres_fdw_handler", Footprint.of(Trait.FOREIGN_WRITE));
        functions.put(
                "irreversible", Footprint.of(Trait.IRREVERSIBLE)); // Stands for the functions that the catalog names.
        functions.put("keeps_plans", Footprint.PLANNED); // The catalog's query lets each function call it.
        return Map.copyOf(functions);
    }

    private static Footprint footprintOf(SpecialFunction kind) {
        return switch (kind) {
            case SESSION_LOCK -> Footprint.of(Trait.ADVISORY_LOCK, Trait.SESSION_LOCK, Trait.RESOURCES);
            case TRANSACTION_LOCK -> Footprint.of(Trait.ADVISORY_LOCK);
            case UNLOCK -> Footprint.of(Trait.RELEASES);
            case DYNAMIC_SQL -> Footprint.of(Reason.DYNAMIC_SQL);
            case REPLICATION_SLOT -> Footprint.of(Trait.SLOT);
            case SEED, HIDDEN_STATE -> Footprint.of(Reason.FOREIGN_CODE);
            case SETTING -> Footprint.of(Trait.SETTINGS);
            case PROCESS_ID -> Footprint.of(Trait.PROCESS_ID);
            case LAST_VALUE -> Footprint.of(Trait.LAST_VALUE);
            // These depend on their context; see QueryEffects and Source.
            case NEXT_VALUE, SET_VALUE, NOTIFY, TRANSACTION_ID -> Footprint.NONE;
            // A transaction keeps its backend, and so does a session that listens or has set a seed.
            case LARGE_OBJECT, TRANSACTION_TIME, SNAPSHOT_EXPORT, CHANNELS, RANDOM -> Footprint.NONE;
        };
    }
}
