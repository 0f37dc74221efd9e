package io.omnisql.postgres.sql;

import java.util.EnumSet;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * What the node knows about one statement. Texts are raw: each character stands for one byte of the client's encoding.
 *
 * @param name the setting of SET and SHOW; the prepared statement of PREPARE, EXECUTE and DEALLOCATE; otherwise empty
 * @param value the value of SET, null for its default; the whole text of PREPARE
 * @param body the statement that PREPARE defines
 * @param hints the values of a leading comment <code>/&#42; omnisql: name=value &#42;/</code>
 */
public record Statement(
        Kind kind,
        Set<Trait> traits,
        String name,
        @Nullable String value,
        @Nullable Statement body,
        Map<String, String> hints,
        Names names) {

    /**
     * What a statement names.
     *
     * @param routines the functions and procedures that it calls, apart from common built-in ones
     * @param customSettings names with a dot that it may set. PostgreSQL has no list of such settings
     * @param words those by which it may reach stored code
     * @param footprint what its own text does to the session, beyond its traits
     */
    public record Names(Set<String> routines, Set<String> customSettings, Words words, Footprint footprint) {
        static final Names NONE = new Names(Set.of(), Set.of(), Words.NONE, Footprint.NONE);

        private Names with(Names other) {
            return new Names(
                    union(routines, other.routines),
                    union(customSettings, other.customSettings),
                    words.with(other.words),
                    footprint.with(other.footprint));
        }

        private Names with(Footprint replacement) {
            return new Names(routines, customSettings, words, replacement);
        }
    }

    /** A statement that the node has not read, so it may do anything. */
    public static final Statement UNKNOWN = of(
                    Kind.OTHER,
                    EnumSet.of(
                            Trait.UNREAD,
                            Trait.OPAQUE,
                            Trait.SEQUENCE,
                            Trait.TRANSACTION_IDS,
                            Trait.SETTINGS,
                            Trait.RESOURCES))
            .with(Footprint.of(Pin.Reason.UNREAD_CODE));

    /** A FunctionCall message whose function the node does not know. */
    public static final Statement UNKNOWN_FUNCTION =
            of(Kind.OTHER, Set.of(Trait.TRANSACTION_IDS)).with(Footprint.of(Pin.Reason.UNREAD_CODE));

    /** The text of a Parse message without a statement. */
    public static final Statement EMPTY = of(Kind.SESSION, Set.of());

    private static final int OVERHEAD_BYTES = 256;
    private static final int NAME_BYTES = 96;

    private static final Set<String> WRAP_QUERIES = Set.of("declare", "copy", "explain");
    private static final Set<String> MAY_INSERT_NOTHING =
            Set.of("nothing", "select", "merge", "limit", "offset", "fetch", "except", "intersect");

    private static final Set<String> FRESH_VALUES_AND_SNAPSHOTS = Set.of(
            "returning",
            "nextval",
            "now",
            "current_timestamp",
            "clock_timestamp",
            "random",
            "gen_random_uuid",
            "declare");

    /** What a statement does. */
    public enum Kind {
        /** A query. Its functions may still write. */
        READ,
        /** Changes or locks rows, behaves the same inside and outside a block, and cannot commit. */
        WRITE,
        COPY_IN,
        BEGIN,
        /** COMMIT, END or PREPARE TRANSACTION. */
        COMMIT,
        ROLLBACK,
        /** Savepoints and the modes of the current transaction. */
        SUBTRANSACTION,
        /** SET or RESET. */
        SET,
        SHOW,
        PREPARE,
        EXECUTE,
        /** FETCH, MOVE or CLOSE. */
        CURSOR,
        /** DEALLOCATE, DISCARD, UNLISTEN, or an empty statement. */
        SESSION,
        /** Everything else: it may write, and may commit several times. */
        OTHER
    }

    /** A property that is independent of the kind. */
    public enum Trait {
        /** It takes or releases advisory locks. A standby would grant them, although they exclude nobody there. */
        ADVISORY_LOCK,
        /** It may take a lock that outlasts its transaction. */
        SESSION_LOCK,
        /** Its result can depend on undecided WAL, like that of nextval, setval or a function of replication slots. */
        SEQUENCE,
        /** It calls currval or lastval, whose result only its backend knows. */
        LAST_VALUE,
        /** It asks for the process id of its backend. */
        PROCESS_ID,
        /** It may send a notification or a logical message, which a READ ONLY transaction allows. */
        MESSAGE,
        /** It may return ids of transactions, which the next primary can assign again unless a decided record has a later one. */
        TRANSACTION_IDS,
        /** It names a function of replication slots, whose effect no rollback undoes. */
        SLOT,
        /** It names synchronous_commit, so the commit of its transaction may not wait. */
        COMMIT_MODE,
        /** It calls set_config, so its parameters may be names of settings. */
        SET_CONFIG,
        /** It may change a setting {@code omnisql.*} beyond its transaction. */
        OWN_SETTINGS,
        /** It may change any setting beyond its transaction. */
        SETTINGS,
        /** It may create temporary objects, held cursors, subscriptions or session locks. */
        RESOURCES,
        /** It may create an object, which the search path can make temporary. */
        CREATES,
        /** It may reset settings. */
        RESETS,
        /** It may drop what {@link #RESOURCES} creates. */
        RELEASES,
        /** It may create, change or drop a function, trigger, view, rule or policy. */
        DEFINES_CODE,
        /** It may drop or replace a function or procedure. */
        REPLACES_CODE,
        /** It runs code that has no name. */
        OPAQUE,
        /** The node has not read it, so it may even end a block. */
        UNREAD,
        /** It reaches stored code that has a statement which writes or locks rows, or DDL. */
        STORED_WRITE,
        /** It may write through code that it does not call by name, such as the function of a view or a policy. */
        HIDDEN_WRITE,
        /** It may catch the error with which a standby refuses it, for example for a write. */
        CATCHES_REFUSAL,
        /** It may catch an error that the primary does not raise in a READ ONLY transaction either. */
        CATCHES_STANDBY_ERROR,
        /** It may run a function that stays in the backend as it was compiled for this session and at this moment. */
        COMPILED,
        /** It may run a function, whose plans stay in the backend with the types and constants of this call. */
        PLANNED,
        CREATES_TABLESPACE,
        /** It names the view pg_omnisql.sessions, which the node creates on demand. */
        SESSIONS_VIEW,
        READ_ONLY,
        /** It asks for READ WRITE or SERIALIZABLE, or for pg_prepared_xacts, which is empty on a standby. */
        NEEDS_PRIMARY,
        /** It asks for an isolation level that keeps its snapshot. */
        SNAPSHOT,
        /** AND CHAIN. */
        CHAIN,
        /** PREPARE TRANSACTION. */
        TWO_PHASE,
        /** It may write to a foreign table, whose server commits before this one. */
        FOREIGN_WRITE,
        /** It may have an effect that no rollback undoes and that must not recur, as setval and pg_terminate_backend do. */
        IRREVERSIBLE
    }

    /** A statement without names. */
    public static Statement of(Kind kind, Set<Trait> traits) {
        return new Statement(kind, traits, "", null, null, Map.of(), Names.NONE);
    }

    /** See {@link Names#routines}. */
    public Set<String> routines() {
        return names.routines;
    }

    /** See {@link Names#customSettings}. */
    public Set<String> customSettings() {
        return names.customSettings;
    }

    /** About the memory that it uses. */
    public long heapBytes() {
        long texts = name.length()
                + (value == null ? 0L : value.length())
                + (long) Integer.BYTES * names.words.codes().length;
        for (String hint : hints.values()) {
            texts += NAME_BYTES + hint.length();
        }
        int others = names.routines.size()
                + names.customSettings.size()
                + names.footprint.settings().size()
                + names.footprint.localSettings().size();
        return OVERHEAD_BYTES + texts + (long) NAME_BYTES * others + (body == null ? 0 : body.heapBytes());
    }

    /** Whether it has the trait. */
    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** Whether it calls set_config, so that its parameters may be names of settings. */
    public boolean callsSetConfig() {
        return has(Trait.SET_CONFIG);
    }

    /** Whether it looks at the sessions or the prepared transactions of others. */
    public boolean inspectsOthers() {
        return has(Trait.SESSIONS_VIEW) || (has(Trait.NEEDS_PRIMARY) && names.words.has("pg_prepared_xacts"));
    }

    /** Whether it is a DEALLOCATE. That of all statements has the name {@code all}. */
    public boolean isDeallocation() {
        return kind == Kind.SESSION && traits.isEmpty() && !name.isEmpty();
    }

    /** Whether it is an INSERT with VALUES that writes or fails, unless a trigger, a rule or a foreign table takes the row. */
    public boolean insertsRow() {
        Words words = names.words;
        return kind == Kind.WRITE
                && words.has("insert")
                && words.has("values")
                && MAY_INSERT_NOTHING.stream().noneMatch(words::has);
    }

    /** A guess whether a second run would show other values, or take another snapshot for later statements. Nothing may rely on it. */
    public boolean mayRunDifferently() {
        return has(Trait.SNAPSHOT) || FRESH_VALUES_AND_SNAPSHOTS.stream().anyMatch(names.words::has);
    }

    /** Whether it is a query that behaves the same inside and outside a block, and whose answer is its rows. */
    public boolean isPlainQuery() {
        return kind == Kind.READ && WRAP_QUERIES.stream().noneMatch(names.words::has);
    }

    /** This EXECUTE as the statement that it runs. It keeps its name. */
    public Statement executing(Statement prepared) {
        return new Statement(
                prepared.kind,
                union(traits, prepared.traits),
                name,
                null,
                null,
                hints.isEmpty() ? prepared.hints : hints,
                prepared.names.with(prepared.names.footprint.unbound()).with(names));
    }

    /** This statement with the raw bytes of its parameters, which may name settings and values for set_config. */
    public Statement boundTo(String parameters) {
        boolean namesMode = parameters.toLowerCase(Locale.ROOT).contains(Classifier.COMMIT_SETTING);
        Set<Trait> more = namesMode ? Set.of(Trait.COMMIT_MODE) : Set.of();
        var bound = new Names(Set.of(), Classifier.dottedNames(parameters), Words.NONE, Footprint.NONE);
        return new Statement(kind, union(traits, more), name, value, body, hints, names.with(bound));
    }

    /** This statement with the raw values of its parameters, numbered from 1. An empty value stands for an unknown one. */
    public Statement withParameters(IntFunction<String> values) {
        return with(names.footprint.bound(values));
    }

    /** This statement as one that no standby gets. */
    public Statement atPrimary() {
        return new Statement(kind, union(traits, Set.of(Trait.NEEDS_PRIMARY)), name, value, body, hints, names);
    }

    /** This statement with another footprint. */
    public Statement with(Footprint footprint) {
        return new Statement(kind, traits, name, value, body, hints, names.with(footprint));
    }

    static <T> Set<T> union(Set<T> one, Set<T> other) {
        Set<T> both = new HashSet<>(one);
        both.addAll(other);
        return both;
    }
}
