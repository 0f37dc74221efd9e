package io.omnisql.postgres.sql;

import io.omnisql.postgres.sql.Statement.Trait;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Finds the stored code by which a query has effects without changing a row: it advances a sequence, or sends a message. Its commit may
 * then not wait for a majority. Defaults and triggers do not count, because they run in a write. Not thread-safe.
 */
final class RowlessEffects {
    private static final Map<Trait, Set<String>> FUNCTIONS = Map.of(
            Trait.SEQUENCE, Set.of("nextval", "setval", "pg_logical_emit_message"),
            Trait.MESSAGE, Set.of("pg_notify", "pg_logical_emit_message"));

    /** The words whose own code has the effect. */
    private final Map<Trait, Set<Integer>> origins = new HashMap<>();

    RowlessEffects() {
        FUNCTIONS.forEach((trait, names) -> names.forEach(name -> note(trait, Words.code(name) | Words.CALLED)));
    }

    /** Notes a text behind this word. With EXECUTE, a name in a string counts as a call. */
    void add(int word, Source source) {
        List<String> tokens = source.tokens();
        boolean isDynamic = tokens.contains("execute");
        for (int i = 0; i < tokens.size(); i++) {
            if (tokens.get(i).equals("notify") && source.beginsStatement(i)) {
                note(Trait.MESSAGE, word);
            } else if (isDynamic) {
                noteMentions(word, tokens.get(i).toLowerCase(Locale.ROOT));
            }
        }
    }

    private void noteMentions(int word, String token) {
        FUNCTIONS.forEach((trait, names) -> {
            if (names.stream().anyMatch(token::contains)) {
                note(trait, word);
            }
        });
    }

    private void note(Trait trait, int word) {
        origins.computeIfAbsent(trait, _ -> new HashSet<>()).add(word);
    }

    /**
     * All words that reach such code, in a query or in a write.
     *
     * @param users for each word, those whose code names it
     */
    Map<Integer, Footprint> find(Map<Integer, Set<Integer>> users) {
        Map<Integer, Footprint> found = new HashMap<>();
        origins.forEach((trait, words) -> {
            Set<Integer> reaching = CaughtErrors.reaching(words, users);
            reaching.remove(Words.code("")); // The default of one domain would make every statement wait.
            for (int word : reaching) {
                found.merge(word, Footprint.of(trait), Footprint::with);
                found.merge(word | Words.WRITTEN, Footprint.of(trait), Footprint::with);
            }
        });
        return found;
    }
}
