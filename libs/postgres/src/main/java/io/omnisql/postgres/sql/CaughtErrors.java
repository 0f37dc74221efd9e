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

    private final Set<Integer> catching = new HashSet<>();
    private final Set<Integer> writing = calls(WRITING_FUNCTIONS);
    private final Set<Integer> needingPrimary = calls(PRIMARY_FUNCTIONS);

    /** Code that may run any other code. */
    private final Set<Integer> dynamic = new HashSet<>();

    /** Notes a text behind this word. */
    void add(int word, Source source) {
        List<String> tokens = source.tokens();
        boolean hasHandler = false;
        for (int i = 0; i < tokens.size(); i++) {
            String token = tokens.get(i);
            String previous = i == 0 ? "" : tokens.get(i - 1);
            hasHandler |= previous.equals("exception") && token.equals("when");
            if (hasHandler && CONDITIONS.contains(token)) {
                catching.add(word);
            }
            boolean isVerb = source.beginsStatement(i);
            boolean locksRows = token.equals("share") && (previous.equals("for") || previous.equals("key"));
            if (locksRows || Source.WRITES.contains(token) || (isVerb && WRITING_STATEMENTS.contains(token))) {
                writing.add(word);
            }
            if (token.equals("execute")) { // A footprint keeps only its first reason.
                addUnknown(word, Pin.Reason.DYNAMIC_SQL);
            }
            if (isVerb && PRIMARY_STATEMENTS.contains(token)) {
                needingPrimary.add(word);
            }
        }
    }

    /** Notes code that pins for this reason. */
    void addUnknown(int word, Pin.Reason reason) {
        if (reason != Pin.Reason.COMPUTED_SETTING) {
            writing.add(word);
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

    private Set<Integer> catchersOf(Set<Integer> refused, Map<Integer, Set<Integer>> users) {
        Set<Integer> reaching = new HashSet<>();
        Deque<Integer> due = new ArrayDeque<>(refused);
        while (!due.isEmpty()) {
            int word = due.remove();
            if (reaching.add(word)) {
                due.add(word | Words.WRITTEN);
                due.addAll(users.getOrDefault(word, Set.of()));
            }
        }
        reaching.retainAll(catching);
        return reaching;
    }

    private static Set<Integer> calls(Set<String> functions) {
        return functions.stream()
                .map(name -> Words.code(name) | Words.CALLED)
                .collect(Collectors.toCollection(HashSet::new));
    }
}
