package io.omnisql.postgres.sql;

import io.omnisql.postgres.sql.Statement.Trait;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the stored code whose exception handler may catch the error with which a standby refuses something. The node then sees no error, so
 * it cannot run the query again on the primary. Code is named by the codes of {@link Words}. Not thread-safe.
 */
final class CaughtErrors {
    /** A standby refuses these functions even where the primary allows them in a READ ONLY transaction. */
    private static final Set<String> PRIMARY_FUNCTIONS = Set.of(
            "pg_notify",
            "pg_current_xact_id",
            "txid_current",
            "pg_logical_emit_message",
            "pg_current_wal_lsn",
            "pg_current_wal_insert_lsn",
            "pg_current_wal_flush_lsn");

    private static final Set<String> WRITING_FUNCTIONS = Set.of("nextval", "setval");

    /** The built-in functions that count also in parsed expressions. */
    static final Set<String> FUNCTIONS = Statement.union(PRIMARY_FUNCTIONS, WRITING_FUNCTIONS);

    private static final Set<String> PRIMARY_STATEMENTS =
            Set.of("notify", "listen", "lock", "analyze", "analyse", "reindex", "cluster");
    private static final Set<String> WRITING_STATEMENTS =
            Set.of("create", "alter", "drop", "grant", "revoke", "comment", "security", "reassign", "import");

    /** The conditions that cover a standby's refusals. Any SQLSTATE counts. */
    private static final Set<String> CONDITIONS = Set.of(
            "others",
            "sqlstate",
            "read_only_sql_transaction",
            "invalid_transaction_state",
            "feature_not_supported",
            "object_not_in_prerequisite_state");

    /** A text uses this word if it has a statement that writes, and the following ones likewise. */
    static final int WRITE = Words.code("\0write");

    private static final int PRIMARY_STATEMENT = Words.code("\0primary");

    /** For code that pins, and so may write. */
    private static final int UNKNOWN = Words.code("\0unknown");

    /** For code that may run any other code. */
    private static final int DYNAMIC = Words.code("\0dynamic");

    /** The catalog's query lets each volatile built-in function call this one. */
    private static final int MAY_WRITE = Words.code("may_write") | Words.CALLED;

    /** They pass no footprint on, because a function that writes does not hide that. */
    private static final Set<Integer> MARKS = Set.of(WRITE, UNKNOWN);

    private static final Set<Integer> HARMLESS_CALLS = Classifier.HARMLESS.stream()
            .map(name -> Words.code(name) | Words.CALLED)
            .collect(Collectors.toUnmodifiableSet());

    private final Users users;
    private final Set<Integer> writing;
    private final Set<Integer> dynamic;

    /** @param builtIn the footprints of the words that no object defines */
    CaughtErrors(Users users, Map<Integer, Footprint> builtIn) {
        this.users = users;
        this.dynamic = new HashSet<>();
        users.forEach(DYNAMIC, dynamic::add);
        Set<Integer> origins = calls(WRITING_FUNCTIONS, WRITE);
        origins.addAll(List.of(UNKNOWN, MAY_WRITE));
        builtIn.forEach((word, footprint) ->
                markUnknown(footprint.pin(), mark -> (mark == DYNAMIC ? dynamic : origins).add(word)));
        this.writing = users.reaching(origins);
    }

    /**
     * Reads one text.
     *
     * @param pin that of its own footprint
     * @param marks gets the words that stand for its statements
     * @param enclosed gets the words that a handler may enclose
     */
    static void scan(Source source, @Nullable Pin pin, IntConsumer marks, IntConsumer enclosed) {
        List<String> tokens = source.tokens();
        int handler = lastHandler(tokens);
        for (int i = 0; i < tokens.size(); i++) {
            String token = tokens.get(i);
            String previous = i == 0 ? "" : tokens.get(i - 1);
            boolean isVerb = source.beginsStatement(i);
            boolean locksRows = token.equals("share") && (previous.equals("for") || previous.equals("key"));
            IntConsumer refused = i < handler ? marks.andThen(enclosed) : marks;
            if (i < handler) {
                enclosed.accept(token.equals("(") ? Words.code(previous) | Words.CALLED : Words.code(token));
            }
            if (locksRows || Source.WRITES.contains(token) || (isVerb && WRITING_STATEMENTS.contains(token))) {
                refused.accept(WRITE);
            }
            if (isVerb && PRIMARY_STATEMENTS.contains(token)) {
                refused.accept(PRIMARY_STATEMENT);
            }
        }
        IntConsumer anywhere = handler > 0 ? marks.andThen(enclosed) : marks;
        // A footprint keeps only its first reason.
        markUnknown(tokens.contains("execute") ? new Pin(Pin.Reason.DYNAMIC_SQL) : pin, anywhere);
    }

    /** Gives the words that stand for code with this pin. */
    static void markUnknown(@Nullable Pin pin, IntConsumer marks) {
        if (pin != null && pin.reason() != Pin.Reason.COMPUTED_SETTING) {
            marks.accept(UNKNOWN);
        }
        if (pin != null && (pin.reason() == Pin.Reason.DYNAMIC_SQL || pin.reason() == Pin.Reason.UNREAD_CODE)) {
            marks.accept(DYNAMIC);
        }
    }

    /** The index of the last EXCEPTION before a condition that covers a refusal, or 0. No error of the code after it is caught here. */
    private static int lastHandler(List<String> tokens) {
        int exception = 0;
        int last = 0;
        for (int i = 1; i < tokens.size(); i++) {
            String previous = tokens.get(i - 1);
            if (previous.equals("exception") && tokens.get(i).equals("when")) {
                exception = i - 1;
            } else if ((previous.equals("when") || previous.equals("or")) && CONDITIONS.contains(tokens.get(i))) {
                last = exception;
            }
        }
        return last;
    }

    /** The words whose own code may hide a refusal. */
    Map<Integer, Footprint> find(Collection<CodeObject> objects) {
        Set<Integer> needingPrimary = users.reaching(calls(PRIMARY_FUNCTIONS, PRIMARY_STATEMENT));
        Map<Integer, Footprint> found = new HashMap<>();
        Footprint ofWrite = Footprint.of(Trait.CATCHES_REFUSAL);
        for (CodeObject object : objects) {
            object.forEachEnclosed((catcher, word) -> {
                if (needingPrimary.contains(word)) {
                    found.put(catcher, Footprint.of(Trait.CATCHES_REFUSAL, Trait.CATCHES_STANDBY_ERROR));
                } else if (writing.contains(word)) {
                    found.putIfAbsent(catcher, ofWrite);
                }
            });
        }
        if (!found.isEmpty()) {
            dynamic.forEach(word -> found.putIfAbsent(word, ofWrite));
        }
        return found;
    }

    /**
     * The words by which a query may write without a call that the {@link Classifier} reports: those of views, policies, operators,
     * functions of a row, and functions with the name of a harmless one.
     */
    List<Integer> hiddenWriters() {
        return writing.stream()
                .filter(word -> !MARKS.contains(word) && ((word & Words.CALLED) == 0 || HARMLESS_CALLS.contains(word)))
                .toList();
    }

    private static Set<Integer> calls(Set<String> functions, int statement) {
        Set<Integer> words = new HashSet<>(Set.of(statement));
        functions.forEach(name -> words.add(Words.code(name) | Words.CALLED));
        return words;
    }
}
