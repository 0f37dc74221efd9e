package io.omnisql.postgres.sql;

import io.omnisql.postgres.sql.Lexer.Token;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/**
 * Finds the functions that depend on who calls them first in a backend, and when. PL/pgSQL looks up the types of its variables only then, and
 * which arguments of a CALL return values. DISCARD PLANS undoes neither.
 */
final class Compilation {
    /** The first words of common built-in types. Any other may name a user's type. */
    private static final Set<String> BUILT_IN = Set.of("""
            bigint bit bool boolean bytea char character cidr date decimal float float4 float8 inet int int2 int4 int8 integer interval json
            jsonb name numeric oid real record refcursor regclass smallint text time timestamp timestamptz tsquery tsvector uuid varchar
            xml""".split("\\s+"));

    /** What the next token belongs to. */
    private enum Part {
        STATEMENTS,
        VARIABLE,
        TYPE,
        REST_OF_TYPE,
        VALUE,
        LOOKED_UP
    }

    private Compilation() {}

    /** Reads a raw text in linear time. */
    static Footprint of(String source) {
        var lexer = new Lexer(source.getBytes(StandardCharsets.ISO_8859_1), Dialect.STANDARD);
        Part part = Part.STATEMENTS;
        while (lexer.next() != Token.END) {
            part = after(part, lexer);
            if (part == Part.LOOKED_UP) {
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
            case LOOKED_UP -> part;
            case STATEMENTS -> token.equals("call") && lexer.ahead().token() != Token.SYMBOL ? Part.LOOKED_UP : part;
            case VARIABLE -> token.equals("begin") ? Part.STATEMENTS : Part.TYPE;
            case TYPE -> afterFirstWord(token, keyword(lexer.ahead()));
            case REST_OF_TYPE ->
                switch (token) {
                    case "%", "collate" -> Part.LOOKED_UP;
                    case ":", "=", "default" -> Part.VALUE;
                    case ";" -> Part.VARIABLE;
                    default -> part;
                };
            case VALUE -> token.equals(";") ? Part.VARIABLE : part;
        };
    }

    private static Part afterFirstWord(String word, String next) {
        if (next.equals(".")) { // Even a keyword is a name here.
            return Part.LOOKED_UP;
        }
        return switch (word) {
            case "constant", "no", "scroll" -> Part.TYPE;
            case "alias" -> Part.VALUE;
            case "cursor" -> next.equals("(") ? Part.LOOKED_UP : Part.VALUE;
            case "double" -> next.equals("precision") ? Part.REST_OF_TYPE : Part.LOOKED_UP;
            default -> BUILT_IN.contains(word) ? Part.REST_OF_TYPE : Part.LOOKED_UP;
        };
    }

    /** The current token if it is a word or a symbol; otherwise empty. */
    private static String keyword(Lexer lexer) {
        return lexer.token() == Token.WORD || lexer.token() == Token.SYMBOL ? lexer.value() : "";
    }
}
