package io.omnisql.node.api.insights;

import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.Lexer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;

/** A text of pg_stat_statements as one statement that EXPLAIN accepts. It has no semicolon, so nothing can follow that statement. */
record PlannableText(String sql) {
    private static final Pattern PREPARE = Pattern.compile("(?is)^prepare .{1,4000}?\\bas\\b ?");
    private static final Pattern HAS_A_PLAN =
            Pattern.compile("(?i)^(\\(|(select|insert|update|delete|merge|with|values|table)\\b)");

    /** The grammar allows no placeholder in place of the constants of {@code interval '1 day'} and {@code extract(year FROM …)}. */
    private static final Pattern TYPED_CONSTANT = Pattern.compile(
            "(?i)(?<![\\w.\"$])((?:pg_catalog\\.)?(?:interval|date|timetz|timestamptz"
                    + "|(?:time|timestamp)(?: with(?:out)? time zone)?|numeric|text|uuid|jsonb?|boolean|bytea|inet)) ?(?<![\\w$])(\\$\\d+)");

    private static final Pattern EXTRACT = Pattern.compile("(?i)(?<![\\w.\"$])extract ?\\( ?(\\$\\d+) from\\b");

    /** Empty unless the text is one query or one change of rows. */
    static Optional<PlannableText> of(String text) {
        String sql = PREPARE.matcher(withoutComments(text)).replaceFirst("");
        if (sql.contains(";") || !HAS_A_PLAN.matcher(sql).find()) {
            return Optional.empty();
        }
        sql = TYPED_CONSTANT.matcher(sql).replaceAll("$2::$1");
        return Optional.of(new PlannableText(EXTRACT.matcher(sql).replaceAll("pg_catalog.extract($1::text,")));
    }

    /** Gives a placeholder the type text, for places that accept any type, such as in {@code count($1)}. */
    PlannableText withText(int placeholder) {
        return new PlannableText(sql.replaceAll("(?<![\\w$])\\$" + placeholder + "(?!\\d)", "$0::text"));
    }

    /** A comment may have a hint for the node, or a semicolon. */
    private static String withoutComments(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        var lexer = new Lexer(bytes, Dialect.STANDARD);
        var tokens = new StringBuilder();
        for (int end = 0; lexer.next() != Lexer.Token.END; end = lexer.end()) {
            if (lexer.start() > end && !tokens.isEmpty()) {
                tokens.append(' ');
            }
            tokens.append(new String(bytes, lexer.start(), lexer.end() - lexer.start(), StandardCharsets.UTF_8));
        }
        return tokens.toString();
    }
}
