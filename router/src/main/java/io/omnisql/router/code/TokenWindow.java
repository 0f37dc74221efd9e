package io.omnisql.router.code;

import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.Lexer;
import io.omnisql.postgres.sql.Lexer.Token;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Set;

/** Moves over the tokens of a text, and shows those near its position. Before and after the text there are semicolons. */
final class TokenWindow {
    /** How far it can look in each direction. */
    static final int REACH = 12;

    /** Begins the token of a string, which goes on with its content. */
    static final String QUOTE = "'";

    private final Lexer lexer;
    private final String[] ring = new String[2 * REACH + 1];
    private int position = -REACH - 1;
    private int end = Integer.MAX_VALUE;

    /** It begins before the first token of the raw text. */
    TokenWindow(String text) {
        lexer = new Lexer(text.getBytes(StandardCharsets.ISO_8859_1), Dialect.STANDARD);
        Arrays.fill(ring, ";");
        while (position < -1) {
            var _ = advance();
        }
    }

    /** Goes to the next token. Returns false after the last. */
    boolean advance() {
        int added = ++position + REACH;
        Token token = added > end ? Token.END : lexer.next();
        end = token == Token.END ? Math.min(end, added) : end;
        ring[added % ring.length] = switch (token) {
            case END -> ";";
            case STRING -> QUOTE + lexer.value();
            case NUMBER -> "0";
            case QUOTED_NAME -> lexer.value().replace("\"\"", "\"");
            case WORD, SYMBOL -> lexer.value();
        };
        return position < end;
    }

    /** The token at this distance. */
    String at(int offset) {
        return ring[Math.floorMod(position + offset, ring.length)];
    }

    /** Whether these tokens follow each other from this distance on. */
    boolean has(int offset, String... sequence) {
        for (int i = 0; i < sequence.length; i++) {
            if (!at(offset + i).equals(sequence[i])) {
                return false;
            }
        }
        return true;
    }

    /** The first distance from this one on, in this direction, whose token is none of these. At most {@link #REACH}. */
    int skip(int offset, int direction, Set<String> skipped) {
        int found = offset;
        while (Math.abs(found) < REACH && skipped.contains(at(found))) {
            found += direction;
        }
        return found;
    }
}
