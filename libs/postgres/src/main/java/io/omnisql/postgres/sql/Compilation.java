package io.omnisql.postgres.sql;

import io.omnisql.postgres.sql.Lexer.Token;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds the functions that depend on who calls them first in a backend, and when. PL/pgSQL looks up the types of its variables only then, and
 * a constant such as {@code 'today'} gets its value.
 */
final class Compilation {
    /** The first words of common built-in types. Any other may name a user's type. */
    private static final Set<String> BUILT_IN = Set.of("""
            bigint bit bool boolean bytea char character cidr date decimal float float4 float8 inet int int2 int4 int8 integer interval json
            jsonb name numeric oid real record refcursor regclass smallint text time timestamp timestamptz tsquery tsvector uuid varchar
            xml""".split("\\s+"));

    private static final Pattern MOMENT = Pattern.compile("(?i)\\b(now|today|tomorrow|yesterday)\\b");

    /** A longer string is a message. */
    private static final int MOMENT_LENGTH_MAX = 64;

    /** What the next token belongs to. */
    private enum Part {
        STATEMENTS,
        VARIABLE,
        TYPE,
        REST_OF_TYPE,
        VALUE,
        OTHER_TYPE
    }

    private Compilation() {}

    /** Reads a raw text in linear time. */
    static Footprint of(String source) {
        var lexer = new Lexer(source.getBytes(StandardCharsets.ISO_8859_1), Dialect.STANDARD);
        Part part = Part.STATEMENTS;
        while (lexer.next() != Token.END) {
            part = after(part, lexer);
            if (part == Part.OTHER_TYPE || isMoment(lexer)) {
                return Footprint.COMPILED;
            }
        }
        return Footprint.NONE;
    }

    private static Part after(Part part, Lexer lexer) {
        String token = keyword(lexer);
        if (token.equals("declare")) {
            return Part.VARIABLE;
        }
        return switch (part) {
            case STATEMENTS, OTHER_TYPE -> part;
            case VARIABLE -> token.equals("begin") ? Part.STATEMENTS : Part.TYPE;
            case TYPE -> afterFirstWord(token, keyword(lexer.ahead()));
            case REST_OF_TYPE ->
                switch (token) {
                    case ".", "%", "collate" -> Part.OTHER_TYPE;
                    case ":", "=", "default" -> Part.VALUE;
                    case ";" -> Part.VARIABLE;
                    default -> part;
                };
            case VALUE -> token.equals(";") ? Part.VARIABLE : part;
        };
    }

    private static Part afterFirstWord(String word, String next) {
        return switch (word) {
            case "constant", "no", "scroll" -> Part.TYPE;
            case "alias" -> Part.VALUE;
            case "cursor" -> next.equals("(") ? Part.OTHER_TYPE : Part.VALUE;
            case "double" -> next.equals("precision") ? Part.REST_OF_TYPE : Part.OTHER_TYPE;
            default -> BUILT_IN.contains(word) ? Part.REST_OF_TYPE : Part.OTHER_TYPE;
        };
    }

    /** The current token if it is a word or a symbol; otherwise empty. */
    private static String keyword(Lexer lexer) {
        return lexer.token() == Token.WORD || lexer.token() == Token.SYMBOL ? lexer.value() : "";
    }

    private static boolean isMoment(Lexer lexer) {
        return lexer.token() == Token.STRING
                && lexer.end() - lexer.start() <= MOMENT_LENGTH_MAX
                && MOMENT.matcher(lexer.value()).find();
    }
}
