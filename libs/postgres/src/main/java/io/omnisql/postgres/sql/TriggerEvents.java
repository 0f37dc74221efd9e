package io.omnisql.postgres.sql;

import io.omnisql.postgres.sql.Lexer.Token;
import io.omnisql.postgres.sql.StoredCode.Use;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the targets of the writes in SQL or PL/pgSQL, and adds a word for each event that may fire a trigger there. It takes every verb
 * for the start of a write, so it may claim too much, as for a column named {@code update}, but never misses one. Not thread-safe.
 */
final class TriggerEvents {
    /** Stands for a write whose target is not understood, and reaches all triggers. */
    static final int UNKNOWN = Words.code("\0target");

    private static final int HASH_FACTOR = 0x01000193;

    /** {@code RESTART IDENTITY} can precede {@code CASCADE}. */
    private static final int TRUNCATE_OPTIONS_MAX = 3;

    /** Each word of a list may be taken for a verb, so an unbounded one would take quadratic time. */
    private static final int TRUNCATED_MAX = 64;

    private final Words.Builder words;
    private String previous = "";

    /** The target of the open MERGE or INSERT, on which later verbs act too. */
    private @Nullable Relation open;

    private boolean hasActions;

    /** The schema is empty if the search path decides. */
    private record Relation(String schema, String name) {}

    TriggerEvents(Words.Builder words) {
        this.words = words;
    }

    /** The code of the word for an event. An empty schema stands for any. */
    static int code(Use event, String schema, String name) {
        int hash = (Words.code(event.name()) >> 2) * HASH_FACTOR ^ (Words.code(schema) >> 2);
        return (hash * HASH_FACTOR ^ (Words.code(name) >> 2)) << 2;
    }

    /** Must see each token, with its value if it is a word. Does not move the lexer. */
    void take(Lexer lexer, String value) {
        String word = lexer.token() == Token.WORD ? value : "";
        switch (word) {
            case "insert" -> insert(lexer.ahead());
            case "update" -> update(lexer.ahead());
            case "delete" -> delete(lexer.ahead());
            case "merge" -> merge(lexer.ahead());
            case "copy" -> copy(lexer.ahead());
            case "truncate" -> truncate(lexer.ahead());
            case "conflict" -> hasActions = true;
            default -> open = lexer.symbol() == ';' ? null : open;
        }
        previous = word;
    }

    private void insert(Lexer next) {
        action(Use.INSERT);
        if (skip(next, "into")) {
            open = relation(next);
            hasActions = false;
            add(Use.INSERT, open);
        }
    }

    private void update(Lexer next) {
        action(Use.UPDATE);
        // In PL/pgSQL, a real UPDATE can follow FOR too.
        boolean isRowLock = (previous.equals("for") || previous.equals("key")) && is(next, "into");
        if (!isRowLock) {
            add(Use.UPDATE, relation(next));
        }
    }

    private void delete(Lexer next) {
        action(Use.DELETE);
        if (skip(next, "from") || is(next, "into")) {
            add(Use.DELETE, relation(next));
        }
    }

    private void merge(Lexer next) {
        if (skip(next, "into")) {
            open = relation(next);
            hasActions = true;
        }
    }

    private void action(Use event) {
        if (hasActions) {
            add(event, open);
        }
    }

    private void copy(Lexer next) {
        boolean _ = skip(next, "binary");
        Relation target = next.symbol() == '(' ? null : relation(next);
        if (skip(next, '(')) {
            while (isName(next) || next.symbol() == ',') {
                Token _ = next.next();
            }
            boolean _ = skip(next, ')');
        }
        add(Use.INSERT, is(next, "to") ? null : target);
    }

    private void truncate(Lexer next) {
        List<Relation> targets = new ArrayList<>();
        boolean _ = skip(next, "table");
        for (Relation target = relation(next); target != null; target = relation(next)) {
            targets.add(target);
            boolean _ = skip(next, '*') || skip(next, ')');
            if (targets.size() > TRUNCATED_MAX) {
                words.add(UNKNOWN);
                return;
            }
            if (!skip(next, ',')) {
                break;
            }
        }
        Use event = Use.TRUNCATE;
        for (int i = 0; i < TRUNCATE_OPTIONS_MAX && next.token() == Token.WORD; i++, next.next()) {
            event = is(next, "cascade") ? Use.TRUNCATE_CASCADE : event;
        }
        for (Relation target : targets) {
            add(event, target);
        }
    }

    /** Reads {@code [ONLY] [[database.]schema.]name}. Null if there is none. */
    private @Nullable Relation relation(Lexer next) {
        boolean _ = skip(next, "only") && skip(next, '(');
        String schema = "";
        String name = "";
        for (int parts = 0; parts < 3 && (parts == 0 || skip(next, '.')); parts++) {
            if (!isName(next)) {
                return null;
            }
            // PL/pgSQL allows INTO with its variables between any two tokens.
            boolean isInterrupted = is(next, "into");
            schema = name;
            name = next.value();
            Token _ = next.next();
            if (isInterrupted || (name.equals("u") && next.symbol() == '&')) {
                words.add(UNKNOWN);
                return null;
            }
        }
        return new Relation(schema.startsWith("pg_temp") ? "" : schema, name);
    }

    private void add(Use event, @Nullable Relation target) {
        if (target != null) {
            words.add(code(event, target.schema, target.name));
        }
    }

    private static boolean isName(Lexer next) {
        return next.token() == Token.WORD || next.token() == Token.QUOTED_NAME;
    }

    private static boolean is(Lexer next, String word) {
        return next.token() == Token.WORD && next.value().equals(word);
    }

    private static boolean skip(Lexer next, String word) {
        return is(next, word) && next.next() != Token.END;
    }

    private static boolean skip(Lexer next, char symbol) {
        return next.symbol() == symbol && next.next() != Token.END;
    }
}
