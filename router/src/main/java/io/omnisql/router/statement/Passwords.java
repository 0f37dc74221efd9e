package io.omnisql.router.statement;

import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.Lexer;
import io.omnisql.postgres.sql.Lexer.Token;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/** Keeps passwords out of the history. */
public final class Passwords {
    private static final Set<String> AROUND_STRINGS = Set.of("u", "&", "uescape");

    private Passwords() {}

    /** A statement about a role, in UTF-8, with NULL in place of its password. */
    public static String without(byte[] sql) {
        var lexer = new Lexer(sql, Dialect.STANDARD);
        var kept = new StringBuilder();
        int from = 0;
        Token token = lexer.next();
        while (token != Token.END) {
            boolean isKeyword = token == Token.WORD && lexer.value().equals("password");
            int start = lexer.end();
            int end = start;
            token = lexer.next();
            while (isKeyword && (token == Token.STRING || AROUND_STRINGS.contains(lexer.value()))) {
                end = token == Token.STRING ? lexer.end() : end;
                token = lexer.next();
            }
            if (end > start) {
                kept.append(new String(sql, from, start - from, StandardCharsets.UTF_8))
                        .append(" NULL ");
                from = end;
            }
        }
        return kept.append(new String(sql, from, sql.length - from, StandardCharsets.UTF_8))
                .toString();
    }
}
