package io.omnisql.node.api.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Splits a text at the semicolons between statements, by PostgreSQL's lexical rules with standard strings. It ignores semicolons in
 * parentheses (CREATE RULE) and in function bodies of the form {@code BEGIN ATOMIC ... END}. Invalid texts are accepted, because PostgreSQL
 * reports their errors. The time is linear in the length of the text.
 */
final class StatementSplitter {
    private static final int HEAD_TOKENS = 4;
    /** Longer than every keyword. */
    private static final int TOKEN_CHARACTERS_MAX = 64;

    private final String sql;
    private int at;
    private boolean hasOpenComment;

    /**
     * One statement.
     *
     * @param text with its semicolon
     * @param start where its first token begins in the text; before that are white space and comments
     * @param head its first few tokens, in lower case; at least one
     */
    record Part(String text, int start, List<String> head) {
        /** The token at this position of the head, or an empty text. */
        String token(int index) {
            return index < head.size() ? head.get(index) : "";
        }
    }

    private StatementSplitter(String sql) {
        this.sql = sql;
    }

    /** The first {@code countMax} statements of the text, without empty ones. */
    static List<Part> split(String sql, int countMax) {
        var splitter = new StatementSplitter(sql);
        List<Part> parts = new ArrayList<>();
        while (parts.size() < countMax) {
            int from = splitter.at;
            if (!splitter.skipSpace()) {
                break;
            }
            if (sql.charAt(splitter.at) == ';') {
                splitter.at++;
            } else {
                parts.add(splitter.statement(from));
            }
        }
        return parts;
    }

    private Part statement(int from) {
        int start = at - from;
        List<String> head = new ArrayList<>();
        int parentheses = 0;
        boolean isInBody = false;
        String previous = "";
        while (skipSpace()) {
            String token = token();
            if (token.equals(";") && parentheses <= 0 && !isInBody) {
                break;
            }
            if (head.size() < HEAD_TOKENS) {
                head.add(token);
            }
            switch (token) {
                case "(" -> parentheses++;
                case ")" -> parentheses--;
                case "atomic" -> isInBody |= previous.equals("begin") && parentheses == 0 && isRoutine(head);
                // Anywhere else the word ends a CASE, or is a label.
                case "end" -> isInBody &= !previous.equals(";") && !previous.equals("atomic");
                default -> {}
            }
            previous = token;
        }
        return new Part(sql.substring(from, at), start, List.copyOf(head));
    }

    private static boolean isRoutine(List<String> head) {
        return head.getFirst().equals("create") && (head.contains("function") || head.contains("procedure"));
    }

    /** Reads a word, a quoted text or one other character, and returns its beginning in lower case. */
    private String token() {
        int start = at;
        char first = sql.charAt(at);
        if (first == '\'' || first == '"') {
            skipQuoted(false);
        } else if (first == '$') {
            skipDollarQuoted();
        } else if ((first == 'e' || first == 'E') && sql.startsWith("'", at + 1)) {
            at++;
            skipEscapeString();
        } else if (isNameStart(first)) {
            while (at < sql.length() && (isTagPart(sql.charAt(at)) || sql.charAt(at) == '$')) {
                at++;
            }
        } else {
            at++;
        }
        return sql.substring(start, Math.min(at, start + TOKEN_CHARACTERS_MAX)).toLowerCase(Locale.ROOT);
    }

    /** A string that follows directly or on another line continues the first one, with its rules for backslashes. */
    private void skipEscapeString() {
        int end;
        do {
            skipQuoted(true);
            end = at;
        } while (skipSpace() && sql.charAt(at) == '\'');
        at = end;
    }

    /** A doubled quote needs no rule: it reads as the end of one text and the start of the next. */
    private void skipQuoted(boolean backslashEscapes) {
        char quote = sql.charAt(at++);
        while (at < sql.length() && sql.charAt(at) != quote) {
            at += backslashEscapes && sql.charAt(at) == '\\' ? 2 : 1;
        }
        at = Math.min(at + 1, sql.length());
    }

    private void skipDollarQuoted() {
        int start = at++;
        int end = at;
        if (end < sql.length() && isNameStart(sql.charAt(end))) {
            while (end < sql.length() && isTagPart(sql.charAt(end))) {
                end++;
            }
        }
        if (sql.startsWith("$", end)) {
            String tag = sql.substring(start, end + 1);
            int close = sql.indexOf(tag, end + 1);
            at = close < 0 ? sql.length() : close + tag.length();
        }
    }

    /** Skips white space and comments. Returns whether a token follows. */
    private boolean skipSpace() {
        while (at < sql.length()) {
            if (" \t\n\r\f\013".indexOf(sql.charAt(at)) >= 0) {
                at++;
            } else if (sql.startsWith("--", at)) {
                while (at < sql.length() && sql.charAt(at) != '\n' && sql.charAt(at) != '\r') {
                    at++;
                }
            } else if (!sql.startsWith("/*", at) || !skipBlockComment()) {
                return true;
            }
        }
        return false;
    }

    /** Returns false if the comment does not end. It then counts as tokens, so that PostgreSQL sees it and reports the error. */
    private boolean skipBlockComment() {
        int depth = 0;
        int position = at;
        while (!hasOpenComment && position < sql.length()) {
            boolean opens = sql.startsWith("/*", position);
            boolean closes = sql.startsWith("*/", position);
            position += opens || closes ? 2 : 1;
            depth += opens ? 1 : 0;
            if (closes && --depth == 0) {
                at = position;
                return true;
            }
        }
        hasOpenComment = true;
        return false;
    }

    private static boolean isNameStart(char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || c >= 0x80;
    }

    private static boolean isTagPart(char c) {
        return isNameStart(c) || (c >= '0' && c <= '9');
    }
}
