package io.omnisql.postgres.sql;

import io.omnisql.postgres.sql.Statement.Trait;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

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

    /** These words stand for a refused statement in the text itself. */
    private static final int WRITE = Words.code("\0write");

    private static final int PRIMARY_STATEMENT = Words.code("\0primary");

    private static final Set<Integer> HARMLESS_CALLS = Classifier.HARMLESS.stream()
            .map(name -> Words.code(name) | Words.CALLED)
            .collect(Collectors.toUnmodifiableSet());

    /** For each word whose code has such a handler, the words that the handler may enclose. */
    private final Map<Integer, Set<Integer>> enclosed = new HashMap<>();

    private final Set<Integer> writing = calls(WRITING_FUNCTIONS, WRITE);
    private final Set<Integer> needingPrimary = calls(PRIMARY_FUNCTIONS, PRIMARY_STATEMENT);

    /** Code that may run any other code. */
    private final Set<Integer> dynamic = new HashSet<>();

    /** Notes a text behind this word. */
    void add(int word, Source source) {
        List<String> tokens = source.tokens();
        int handler = lastHandler(tokens);
        for (int i = 0; i < tokens.size(); i++) {
            String token = tokens.get(i);
            String previous = i == 0 ? "" : tokens.get(i - 1);
            boolean isVerb = source.beginsStatement(i);
            boolean locksRows = token.equals("share") && (previous.equals("for") || previous.equals("key"));
            int named = token.equals("(") ? Words.code(previous) | Words.CALLED : Words.code(token);
            encloseIf(i < handler, word, named);
            if (locksRows || Source.WRITES.contains(token) || (isVerb && WRITING_STATEMENTS.contains(token))) {
                writing.add(word);
                encloseIf(i < handler, word, WRITE);
            }
            if (token.equals("execute")) { // A footprint keeps only its first reason.
                addUnknown(word, Pin.Reason.DYNAMIC_SQL);
            }
            if (isVerb && PRIMARY_STATEMENTS.contains(token)) {
                needingPrimary.add(word);
                encloseIf(i < handler, word, PRIMARY_STATEMENT);
            }
        }
    }

    private void encloseIf(boolean isEnclosed, int word, int named) {
        if (isEnclosed) {
            enclosed.computeIfAbsent(word, _ -> new HashSet<>()).add(named);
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

    /** Notes code that pins for this reason. Any handler of that word may enclose it. */
    void addUnknown(int word, Pin.Reason reason) {
        if (reason != Pin.Reason.COMPUTED_SETTING) {
            writing.add(word);
            encloseIf(enclosed.containsKey(word), word, WRITE);
        }
        if (reason == Pin.Reason.DYNAMIC_SQL || reason == Pin.Reason.UNREAD_CODE) {
            dynamic.add(word);
        }
    }

    /**
     * The words whose own code may hide a refusal.
     *
     * @param users for each word, those whose code names it
     */
    Map<Integer, Footprint> find(Map<Integer, Set<Integer>> users) {
        Map<Integer, Footprint> found = new HashMap<>();
        Footprint ofWrite = Footprint.of(Trait.CATCHES_REFUSAL);
        catchersOf(writing, users).forEach(word -> found.put(word, ofWrite));
        catchersOf(needingPrimary, users)
                .forEach(word -> found.put(word, Footprint.of(Trait.CATCHES_REFUSAL, Trait.CATCHES_STANDBY_ERROR)));
        if (!found.isEmpty()) {
            dynamic.forEach(word -> found.putIfAbsent(word, ofWrite));
        }
        return found;
    }

    /**
     * The words by which a query may write without a call that the {@link Classifier} reports: those of views, policies, operators,
     * functions of a row, and functions with the name of a harmless one.
     */
    List<Integer> hiddenWriters(Map<Integer, Set<Integer>> users) {
        return reaching(writing, users).stream()
                .filter(word -> (word & Words.CALLED) == 0 || HARMLESS_CALLS.contains(word))
                .toList();
    }

    private List<Integer> catchersOf(Set<Integer> refused, Map<Integer, Set<Integer>> users) {
        Set<Integer> reaching = reaching(refused, users);
        return enclosed.entrySet().stream()
                .filter(code -> code.getValue().stream().anyMatch(reaching::contains))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** It skips the code that only a write runs, such as a trigger. The write itself is refused first, also in a primary's READ ONLY block. */
    static Set<Integer> reaching(Set<Integer> refused, Map<Integer, Set<Integer>> users) {
        Set<Integer> reaching = new HashSet<>();
        Deque<Integer> due = new ArrayDeque<>(refused);
        while (!due.isEmpty()) {
            int word = due.remove();
            if ((word & Words.WRITTEN) == 0 && reaching.add(word)) {
                due.addAll(users.getOrDefault(word, Set.of()));
                due.addAll(users.getOrDefault(word | Words.WRITTEN, Set.of()));
            }
        }
        return reaching;
    }

    private static Set<Integer> calls(Set<String> functions, int statement) {
        Set<Integer> words = new HashSet<>(Set.of(statement));
        functions.forEach(name -> words.add(Words.code(name) | Words.CALLED));
        return words;
    }
}
