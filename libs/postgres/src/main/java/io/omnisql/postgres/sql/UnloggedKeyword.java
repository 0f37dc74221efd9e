package io.omnisql.postgres.sql;

import io.omnisql.postgres.sql.Lexer.Token;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Takes the keyword {@code UNLOGGED} out of statements, so that their tables and sequences are logged from the first row on. It changes
 * no name and no string, and so no body of a function. In doubt it leaves the word.
 */
public final class UnloggedKeyword {
    private static final String WORD = "unlogged";

    /** One of each way to split a text. An earlier statement of a pipeline can change the session's dialect unnoticed. */
    private static final List<Dialect> DIALECTS = Stream.of("UTF8", "SJIS", "GBK")
            .flatMap(encoding -> Stream.of(new Dialect(false, encoding), new Dialect(true, encoding)))
            .toList();

    /** What can follow {@code INTO unlogged} if that word is a name. */
    private static final Set<String> CLAUSES = Set.of(
            "from where group having window order limit offset fetch for union intersect except with on returning options"
                    .split(" ", -1));

    /** What precedes {@code set unlogged} if these are a new column and its type. */
    private static final Set<String> BEFORE_COLUMN = Set.of("add", "column", "exists", "attribute");

    /** @param replacement is as long as the keyword */
    private record Edit(int offset, String replacement) {}

    private UnloggedKeyword() {}

    /** The text without the keyword; empty if it has none. All other bytes keep their offsets, which errors refer to. */
    public static Optional<byte[]> removed(byte[] sql) {
        if (!new String(sql, StandardCharsets.ISO_8859_1)
                .toLowerCase(Locale.ROOT)
                .contains(WORD)) {
            return Optional.empty();
        }
        Set<Edit> agreed = new HashSet<>(edits(sql, Dialect.STANDARD));
        DIALECTS.forEach(dialect -> agreed.retainAll(new HashSet<>(edits(sql, dialect))));
        byte[] text = sql.clone();
        for (Edit edit : agreed) {
            System.arraycopy(edit.replacement.getBytes(StandardCharsets.US_ASCII), 0, text, edit.offset, WORD.length());
        }
        return agreed.isEmpty() ? Optional.empty() : Optional.of(text);
    }

    private static List<Edit> edits(byte[] sql, Dialect dialect) {
        List<Edit> edits = new ArrayList<>();
        var lexer = new Lexer(sql, dialect);
        String verb = "";
        String beforePrevious = "";
        String previous = ";";
        while (lexer.next() != Token.END) {
            String current = syntax(lexer);
            verb = previous.equals(";") ? current : verb;
            if (current.equals(WORD) && creates(beforePrevious, previous, lexer.ahead())) {
                edits.add(new Edit(lexer.start(), "        "));
            } else if (current.equals(WORD) && verb.equals("alter") && sets(beforePrevious, previous, lexer.ahead())) {
                edits.add(new Edit(lexer.start(), "LOGGED  "));
            }
            beforePrevious = previous;
            previous = current;
        }
        return edits;
    }

    private static boolean creates(String beforePrevious, String previous, Lexer next) {
        return switch (previous) {
            case "create" -> Set.of("table", "sequence").contains(syntax(next));
            case "into" ->
                !Set.of("insert", "merge").contains(beforePrevious)
                        && (next.token() == Token.WORD || next.token() == Token.QUOTED_NAME)
                        && !CLAUSES.contains(syntax(next));
            default -> false;
        };
    }

    private static boolean sets(String beforePrevious, String previous, Lexer next) {
        return previous.equals("set")
                && !BEFORE_COLUMN.contains(beforePrevious)
                && (next.token() == Token.END || next.symbol() == ';' || next.symbol() == ',');
    }

    /** The current word or symbol; empty for another token. */
    private static String syntax(Lexer lexer) {
        return lexer.token() == Token.WORD || lexer.token() == Token.SYMBOL ? lexer.value() : "";
    }
}
