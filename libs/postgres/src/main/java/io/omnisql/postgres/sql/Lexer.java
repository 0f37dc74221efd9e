package io.omnisql.postgres.sql;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Splits a text into tokens by PostgreSQL's lexical rules, in linear time and constant memory. It accepts invalid texts, because
 * PostgreSQL reports their errors. The texts that it returns are raw: each character stands for one byte.
 */
public final class Lexer {
    /** What a token is. */
    public enum Token {
        WORD,
        QUOTED_NAME,
        STRING,
        NUMBER,
        /** One character of punctuation or of an operator. */
        SYMBOL,
        END
    }

    private static final int NAME_BYTES_MAX = 63;

    private final byte[] original;
    private final byte[] text;
    private final Dialect dialect;
    private Token token = Token.END;
    private int at;
    private int start;
    private int contentStart;
    private int contentEnd;

    /** A lexer before the first token. */
    public Lexer(byte[] sql, Dialect dialect) {
        this.original = sql;
        this.text = dialect.unambiguous(sql);
        this.dialect = dialect;
    }

    private Lexer(Lexer other) {
        this.original = other.original;
        this.text = other.text;
        this.dialect = other.dialect;
        this.at = other.at;
    }

    /** Another lexer, at the token after the current one. */
    Lexer ahead() {
        var ahead = new Lexer(this);
        Token _ = ahead.next();
        return ahead;
    }

    /** Moves to the next token. */
    public Token next() {
        skipSpace();
        start = at;
        token = at < text.length ? scan(text[at]) : Token.END;
        return token;
    }

    Dialect dialect() {
        return dialect;
    }

    /** The kind of the current token. */
    public Token token() {
        return token;
    }

    /** The offset of the current token. */
    public int start() {
        return start;
    }

    /** The offset after the current token. */
    public int end() {
        return at;
    }

    /** The character of the current token if it is a symbol; otherwise 0. */
    char symbol() {
        return token == Token.SYMBOL ? (char) text[start] : 0;
    }

    /** The current token: a word in lower case, a name or a string without its quotes. Escapes are not resolved. */
    public String value() {
        return switch (token) {
            case WORD -> folded();
            case QUOTED_NAME -> range(contentStart, Math.min(contentEnd, contentStart + NAME_BYTES_MAX));
            case STRING -> range(contentStart, contentEnd);
            case NUMBER, SYMBOL, END -> range(start, at);
        };
    }

    /** Whether the current token is a name with Unicode escapes, which {@link #value} does not resolve. */
    boolean isEscapedName() {
        return token == Token.QUOTED_NAME && start > 0 && text[start - 1] == '&' && value().contains("\\");
    }

    String range(int from, int to) {
        return new String(original, from, to - from, StandardCharsets.ISO_8859_1);
    }

    private String folded() {
        byte[] word = Arrays.copyOfRange(original, start, Math.min(at, start + NAME_BYTES_MAX));
        for (int i = 0; i < word.length; i++) {
            if (text[start + i] >= 'A' && text[start + i] <= 'Z') {
                word[i] = (byte) (word[i] | 0x20);
            }
        }
        return new String(word, StandardCharsets.ISO_8859_1);
    }

    private Token scan(byte first) {
        if (isAtBlockComment()) { // It has no end. As a token it reaches PostgreSQL, which reports it.
            at = text.length;
            return Token.SYMBOL;
        }
        if ((first == 'e' || first == 'E') && peek(1) == '\'') {
            at++;
            return quoted(true);
        }
        if (isNameStart(first)) {
            do {
                at++;
            } while (isNameStart(peek(0)) || isDigit(peek(0)) || peek(0) == '$');
            return Token.WORD;
        }
        if (isDigit(first)) {
            do {
                at++;
            } while (isDigit(peek(0)) || peek(0) == '.' || peek(0) == '_');
            return Token.NUMBER;
        }
        if (first == '\'' || first == '"') {
            return quoted(first == '\'' && dialect.hasBackslashEscapes());
        }
        if (first == '$' && dollarQuoted()) {
            return Token.STRING;
        }
        at++;
        return Token.SYMBOL;
    }

    private Token quoted(boolean hasEscapes) {
        byte quote = text[at++];
        contentStart = at;
        contentEnd = text.length;
        while (at < text.length) {
            byte current = text[at++];
            if ((current == '\\' && hasEscapes) || (current == quote && peek(0) == quote)) {
                at = Math.min(at + 1, text.length);
            } else if (current == quote && !(hasEscapes && continuesString())) {
                contentEnd = at - 1;
                break;
            }
        }
        return quote == '"' ? Token.QUOTED_NAME : Token.STRING;
    }

    /** A string continues, with the same rules for escapes, at a quote that follows after a line break. */
    private boolean continuesString() {
        int end = at;
        boolean hasBreak = false;
        while (isSpace(peek(0)) || (peek(0) == '-' && peek(1) == '-')) {
            hasBreak |= isBreak(peek(0));
            skipSpaceOrLine();
        }
        boolean continues = hasBreak && peek(0) == '\'';
        at = continues ? at + 1 : end;
        return continues;
    }

    private boolean dollarQuoted() {
        int length = 1;
        while (isNameStart(peek(length)) || (length > 1 && isDigit(peek(length)))) {
            length++;
        }
        if (peek(length++) != '$') {
            return false;
        }
        contentStart = start + length;
        for (int end = contentStart; end + length <= text.length; end++) {
            if (text[end] == '$' && Arrays.equals(original, end, end + length, original, start, contentStart)) {
                contentEnd = end;
                at = end + length;
                return true;
            }
        }
        contentEnd = text.length;
        at = text.length;
        return true;
    }

    private void skipSpace() {
        while (true) {
            if (isSpace(peek(0)) || (peek(0) == '-' && peek(1) == '-')) {
                skipSpaceOrLine();
            } else if (!isAtBlockComment() || !skipBlockComment()) {
                return;
            }
        }
    }

    private void skipSpaceOrLine() {
        boolean isComment = text[at++] == '-';
        while (isComment && at < text.length && !isBreak(text[at])) {
            at++;
        }
    }

    private boolean isAtBlockComment() {
        return peek(0) == '/' && peek(1) == '*';
    }

    /** Returns false and stays if the comment has no end. */
    private boolean skipBlockComment() {
        int from = at;
        int depth = 0;
        do {
            if (isAtBlockComment()) {
                depth++;
                at++;
            } else if (peek(0) == '*' && peek(1) == '/') {
                depth--;
                at++;
            }
            at++;
        } while (depth > 0 && at < text.length);
        if (depth > 0) {
            at = from;
        }
        return depth == 0;
    }

    private byte peek(int ahead) {
        return at + ahead < text.length ? text[at + ahead] : 0;
    }

    static boolean isNameStart(byte b) {
        return b < 0 || b == '_' || (b >= 'a' && b <= 'z') || (b >= 'A' && b <= 'Z');
    }

    static boolean isDigit(byte b) {
        return b >= '0' && b <= '9';
    }

    static boolean isSpace(byte b) {
        return b == ' ' || (b >= '\t' && b <= '\r');
    }

    static boolean isBreak(byte b) {
        return b == '\n' || b == '\r';
    }
}
