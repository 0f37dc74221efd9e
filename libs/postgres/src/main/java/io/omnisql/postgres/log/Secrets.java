package io.omnisql.postgres.log;

import io.omnisql.postgres.log.LogMessage.Part;
import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.Lexer;
import io.omnisql.postgres.sql.Lexer.Token;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.function.IntUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Removes passwords, verifiers and the routers' tokens from messages. A password can be anywhere in code that builds a statement, so a
 * statement that mentions one loses all its strings and comments. Its other words stay, so that no comment can hide it.
 */
public final class Secrets {
    private static final String MASK = "********";
    private static final int LOWER_CASE = 0x20;

    private static final Pattern VERIFIER = Pattern.compile("SCRAM-SHA-256\\$[\\w+/=:$]+|\\bmd5\\p{XDigit}{32}\\b");
    private static final Pattern IN_URI = Pattern.compile("(://[^\\s:/@]{0,128}+:)[^\\s@]{1,512}+@");
    private static final String KEYWORD = "(?i)(?:password|identified by)\\b";

    /** The word before a string, a comment, a placeholder of format() or a value of a connection string. */
    private static final Pattern BEFORE_VALUE =
            Pattern.compile(KEYWORD + "\"?\\s*+(?:(?:e|u&)?['\\\\]|\\$(?!\\d)|%|/\\*|--|[=:](?!\\s*+\\$\\d))");

    /** There the word is followed by a password also if its quotes are wrong. */
    private static final Pattern ABOUT_ROLE = Pattern.compile("(?i)\\b(?:create|alter)\\s++(?:role|user|group)\\b");

    private static final Pattern NEXT_WORD =
            Pattern.compile("(" + KEYWORD + "\\s*+)(?!(?i)null\\b)(?:\"[^\"]*+)?[^\\s;,)]++");
    private static final Pattern FROM_FIRST_VALUE = Pattern.compile("(?s)(" + KEYWORD + "|(?=['$])).++");

    /** libpq quotes the piece of a connection string that it cannot parse, which is often a password with a space or a percent sign. */
    private static final Pattern UNPARSED_PIECE = Pattern.compile(
            "(?s)(percent-encoded (?:token|value): |unexpected spaces found in |missing \"=\" after )\".++");

    /** The routers bind tokens and clients' statements to statements on their own schema. */
    private static final Pattern OWN_SCHEMA = Pattern.compile("\\bomnisql(?:_shard)?\\.");

    /** Libraries log the token of a commit in their own formats, always after its statement. */
    private static final Pattern FROM_DECISION =
            Pattern.compile("(?s)(INSERT INTO omnisql\\.decision \\(id, token\\)).++");

    private static final Pattern QUOTED_VALUES =
            Pattern.compile("(?s)(\\b[Pp]arameters: (?=\\$1 = )|portal .{0,80}parameter \\$\\d+ = | at or near ).++");
    private static final Pattern BEFORE_STATEMENT =
            Pattern.compile("(?s)(?:duration: \\S+ ms  )?(?:statement|(?:parse|bind|execute) .{0,200}?): ");
    private static final Pattern BEFORE_PLAN = Pattern.compile("duration: \\S+ ms  plan:\n");
    private static final Pattern SIDE_OF_DEADLOCK = Pattern.compile("(?=\nProcess \\d+: )");

    private Secrets() {}

    static LogMessage removedFrom(LogMessage message) {
        boolean hasPassword = message.parts().stream().anyMatch(part -> mentionsPassword(part.text()));
        boolean hasHarmlessValues = !hasPassword
                && message.parts().stream().anyMatch(Secrets::hasStatement)
                && message.parts().stream().noneMatch(Secrets::isOwnStatement);
        return message.map(part -> {
            String text = part.text();
            int start = startOfStatement(part);
            if (start < 0) {
                return part.withText(removedFrom(hasHarmlessValues ? text : masked(QUOTED_VALUES, text, "")));
            }
            return part.withText(
                    withoutKnownForms(hasPassword ? text.substring(0, start) + outline(text.substring(start)) : text));
        });
    }

    /** For a text that is no SQL, but may quote some. If it mentions a password, it ends before the first string. */
    public static String removedFrom(String text) {
        return withoutKnownForms(SIDE_OF_DEADLOCK
                .splitAsStream(text)
                .map(side -> mentionsPassword(side) ? masked(FROM_FIRST_VALUE, side, " ") : side)
                .map(side -> masked(FROM_DECISION, side, " "))
                .map(side -> masked(UNPARSED_PIECE, side, ""))
                .collect(Collectors.joining()));
    }

    /** For the beginning of a text whose rest may mention a password. It ends before the first string. */
    public static String beforeFirstValue(String text) {
        return removedFrom(masked(FROM_FIRST_VALUE, text, " "));
    }

    /** Whether these bytes have a word that may stand before a password. It is fast enough for each statement of a client. */
    public static boolean hasKeyword(IntUnaryOperator byteAt, int from, int to) {
        return contains(byteAt, from, to, "password") || contains(byteAt, from, to, "identified by");
    }

    /** Each occurrence covers one of the places that are a word's length apart, so only those are looked at. */
    private static boolean contains(IntUnaryOperator byteAt, int from, int to, String word) {
        for (int probe = from + word.length() - 1; probe < to; probe += word.length()) {
            int found = byteAt.applyAsInt(probe) | LOWER_CASE;
            for (int offset = word.indexOf(found); offset >= 0; offset = word.indexOf(found, offset + 1)) {
                if (probe - offset + word.length() <= to && isAt(byteAt, probe - offset, word)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean isAt(IntUnaryOperator byteAt, int start, String word) {
        int same = 0;
        while (same < word.length() && (byteAt.applyAsInt(start + same) | LOWER_CASE) == word.charAt(same)) {
            same++;
        }
        return same == word.length();
    }

    private static boolean mentionsPassword(String text) {
        return BEFORE_VALUE.matcher(text).find()
                || (ABOUT_ROLE.matcher(text).find() && NEXT_WORD.matcher(text).find());
    }

    /** A plan of auto_explain begins with its statement. */
    private static boolean hasStatement(Part part) {
        return startOfStatement(part) >= 0 || BEFORE_PLAN.matcher(part.text()).lookingAt();
    }

    private static boolean isOwnStatement(Part part) {
        return startOfStatement(part) >= 0 && OWN_SCHEMA.matcher(part.text()).find();
    }

    /** Where the SQL begins with which the part ends; -1 if there is none. */
    private static int startOfStatement(Part part) {
        Matcher before = BEFORE_STATEMENT.matcher(part.text());
        return switch (part.label()) {
            case LogMessage.STATEMENT, "QUERY" -> 0;
            case "LOG" -> before.lookingAt() ? before.end() : -1;
            default -> -1;
        };
    }

    /** The log does not tell the session's standard_conforming_strings, so only what is outside of strings with both values stays. */
    private static String outline(String sql) {
        byte[] bytes = sql.getBytes(StandardCharsets.ISO_8859_1);
        BitSet code = outsideOfStrings(bytes, Dialect.STANDARD);
        code.and(outsideOfStrings(bytes, new Dialect(true, Dialect.STANDARD.encoding())));
        var lexer = new Lexer(bytes, Dialect.STANDARD);
        var kept = new StringBuilder();
        boolean followsMask = false;
        for (int end = 0; lexer.next() != Token.END; end = lexer.end()) {
            String gap = sql.substring(end, lexer.start());
            boolean isCode = code.get(lexer.start(), lexer.end()).cardinality() == lexer.end() - lexer.start();
            if (isCode || !followsMask) {
                kept.append(gap.isBlank() ? gap : " ")
                        .append(isCode ? sql.substring(lexer.start(), lexer.end()) : "'" + MASK + "'");
            }
            followsMask = !isCode;
        }
        return ABOUT_ROLE.matcher(kept).find()
                ? NEXT_WORD.matcher(kept).replaceAll("$1'" + MASK + "'")
                : kept.toString();
    }

    /** The bytes of all tokens but strings. A string that touches a word or operator may end at a quote within the password, so the rest is left out. */
    private static BitSet outsideOfStrings(byte[] sql, Dialect dialect) {
        var code = new BitSet(sql.length);
        var lexer = new Lexer(sql, dialect);
        int stringEnd = -1;
        while (lexer.next() != Token.END && (lexer.start() != stringEnd || mayFollowString(lexer))) {
            if (lexer.token() == Token.STRING) {
                stringEnd = lexer.end();
            } else {
                code.set(lexer.start(), lexer.end());
            }
        }
        return code;
    }

    private static boolean mayFollowString(Lexer lexer) {
        return lexer.token() == Token.SYMBOL && ",;):|]".contains(lexer.value());
    }

    private static String masked(Pattern rest, String text, String gap) {
        return rest.matcher(text).replaceFirst("$1" + gap + MASK);
    }

    private static String withoutKnownForms(String text) {
        return IN_URI.matcher(VERIFIER.matcher(text).replaceAll(MASK)).replaceAll("$1" + MASK + "@");
    }
}
