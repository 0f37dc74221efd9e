package io.omnisql.postgres.sql;

import io.omnisql.postgres.sql.Statement.Trait;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;

/**
 * Finds the stored code by which a query has effects: it writes, advances a sequence, or sends a message. Defaults and triggers do not count,
 * because they run in a write.
 */
final class QueryEffects {
    private static final Map<Trait, Set<String>> FUNCTIONS = Map.of(
            Trait.STORED_WRITE, Set.of(),
            Trait.SEQUENCE, Set.of("nextval", "setval", "pg_logical_emit_message"),
            Trait.MESSAGE, Set.of("pg_notify", "pg_logical_emit_message"));

    private QueryEffects() {}

    /** Gives the words that stand for the effects of a text itself. With EXECUTE, a name in a string counts as a call. */
    static void scan(Source source, IntConsumer marks) {
        List<String> tokens = source.tokens();
        boolean isDynamic = tokens.contains("execute");
        for (int i = 0; i < tokens.size(); i++) {
            if (tokens.get(i).equals("notify") && source.beginsStatement(i)) {
                marks.accept(mark(Trait.MESSAGE));
            } else if (isDynamic) {
                scanMentions(tokens.get(i).toLowerCase(Locale.ROOT), marks);
            }
        }
    }

    private static void scanMentions(String token, IntConsumer marks) {
        FUNCTIONS.forEach((trait, names) -> {
            if (names.stream().anyMatch(token::contains)) {
                marks.accept(mark(trait));
            }
        });
    }

    private static int mark(Trait effect) {
        return effect == Trait.STORED_WRITE ? CaughtErrors.WRITE : Words.code("\0" + effect);
    }

    /** All words that reach such code, in a query or in a write. */
    static Map<Integer, Footprint> find(Users users) {
        Map<Integer, Footprint> found = new HashMap<>();
        FUNCTIONS.forEach((trait, names) -> {
            Set<Integer> origins = new HashSet<>(Set.of(mark(trait)));
            names.forEach(name -> origins.add(Words.code(name) | Words.CALLED));
            Set<Integer> reaching = users.reaching(origins);
            reaching.remove(Words.code("")); // The default of one domain would make every statement wait.
            Footprint effect = Footprint.of(trait);
            for (int word : reaching) {
                found.merge(word, effect, Footprint::with);
                found.merge(word | Words.WRITTEN, effect, Footprint::with);
            }
        });
        return found;
    }
}
