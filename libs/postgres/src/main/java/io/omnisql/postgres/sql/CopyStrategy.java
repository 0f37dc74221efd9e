package io.omnisql.postgres.sql;

import io.omnisql.postgres.sql.Lexer.Token;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Gives {@code CREATE DATABASE} the strategy {@code wal_log} instead of {@code file_copy}. Both make the same database, but the WAL of
 * {@code file_copy} has no pages: each replay copies the template as it is on that server's disk at that time.
 */
public final class CopyStrategy {
    private static final String FILE_COPY = "file_copy";

    /** As long as the shortest spelling of {@link #FILE_COPY}. The spaces separate it from its neighbours, as quotes did. */
    private static final byte[] WAL_LOG = " wal_log ".getBytes(StandardCharsets.US_ASCII);

    /** A backslash, the quote of a continued string, or a character whose lower case depends on the locale. */
    private static final Pattern UNRESOLVED = Pattern.compile("[\\\\'\\x80-\\xFF]");

    /** One of each way to split a text. An earlier statement of a pipeline can change the session's dialect unnoticed. */
    private static final List<Dialect> DIALECTS = Stream.of("UTF8", "SJIS", "GBK")
            .flatMap(encoding -> Stream.of(new Dialect(false, encoding), new Dialect(true, encoding)))
            .toList();

    /** A word, a symbol, or a name or string with its prefix, continuations and UESCAPE. */
    private record Item(int start, int end, String value, boolean hasUnicodeEscapes) {
        boolean mayBeFileCopy() {
            return end - start >= WAL_LOG.length
                    && (hasUnicodeEscapes
                            || value.equalsIgnoreCase(FILE_COPY)
                            || UNRESOLVED.matcher(value).find());
        }
    }

    private record Option(Item name, Item value) {}

    private CopyStrategy() {}

    /**
     * The statement with {@code wal_log} in place of each strategy that may be {@code file_copy}. All other bytes keep their offsets, which
     * errors refer to. Empty if escapes hide which option has such a value.
     */
    public static Optional<byte[]> logged(byte[] createDatabase) {
        byte[] text = createDatabase.clone();
        for (Dialect dialect : DIALECTS) {
            fileCopies(text, dialect).stream()
                    .filter(option -> !option.name.hasUnicodeEscapes)
                    .forEach(option -> replace(text, option.value));
        }
        return DIALECTS.stream().allMatch(dialect -> fileCopies(text, dialect).isEmpty())
                ? Optional.of(text)
                : Optional.empty();
    }

    private static void replace(byte[] text, Item value) {
        Arrays.fill(text, value.start, value.end, (byte) ' ');
        System.arraycopy(WAL_LOG, 0, text, value.start, WAL_LOG.length);
    }

    private static List<Option> fileCopies(byte[] text, Dialect dialect) {
        List<Item> items = items(text, dialect);
        List<Option> found = new ArrayList<>();
        for (int i = 1; i < items.size(); i++) {
            Item name = items.get(i - 1);
            if ((name.value.equals("strategy") || name.hasUnicodeEscapes)
                    && items.get(i).mayBeFileCopy()) {
                found.add(new Option(name, items.get(i)));
            }
        }
        return found;
    }

    /** Without the equals signs, which are optional. */
    private static List<Item> items(byte[] text, Dialect dialect) {
        List<Item> items = new ArrayList<>();
        var lexer = new Lexer(text, dialect);
        Token previous = Token.END;
        for (Token token = lexer.next(); token != Token.END; token = lexer.next()) {
            int start = lexer.start();
            String value = lexer.value();
            if (token == Token.WORD && value.equals("u") && hasUnicodePrefix(text, start)) {
                Token _ = lexer.next();
                token = lexer.next();
                items.add(new Item(
                        start, lexer.end(), lexer.value(), lexer.value().contains("\\")));
            } else if (token == Token.WORD && value.equals("uescape") && isQuoted(previous)) {
                token = lexer.next();
                Item escaped = items.removeLast();
                items.add(new Item(escaped.start, lexer.end(), escaped.value, true));
            } else if (token == Token.STRING && previous == Token.STRING) {
                Item begun = items.removeLast();
                items.add(new Item(begun.start, lexer.end(), begun.value + value, begun.hasUnicodeEscapes));
            } else if (lexer.symbol() != '=') {
                items.add(new Item(start, lexer.end(), value, false));
            }
            previous = token;
        }
        return items;
    }

    private static boolean isQuoted(Token token) {
        return token == Token.STRING || token == Token.QUOTED_NAME;
    }

    private static boolean hasUnicodePrefix(byte[] text, int start) {
        return start + 2 < text.length && text[start + 1] == '&' && (text[start + 2] == '\'' || text[start + 2] == '"');
    }
}
