package io.omnisql.base.settings;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the value of one of PostgreSQL's parameters. It is written as in postgresql.conf, or else it counts as it stands. */
public final class ParameterValue {
    /** A regular expression for a value in single quotes, which are part of its only group, and for a comment after it. */
    public static final String QUOTED = "('(?:[^'\\\\\\n]|\\\\.|'')*+')\\h*+(?:#.*)?";

    private static final Pattern IN_QUOTES = Pattern.compile("\\h*" + QUOTED);
    private static final Pattern WORD_WITH_COMMENT = Pattern.compile("([\\w.:/+-]+)\\h+#.*");
    private static final Pattern ESCAPE = Pattern.compile("(?s)''|\\\\([0-7]{1,3}|.)");

    /** A line break or another control character could forge a line of postgresql.conf or of PostgreSQL's log. */
    private static final Pattern UNUSABLE = Pattern.compile("[\\p{Cc}\uFFFD&&[^\\t]]");

    private static final Pattern QUOTE_OR_COMMENT = Pattern.compile("^\\h*['`\\p{Pi}\\p{Pf}]|(^|\\h)#");
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Zs}\\p{Cf}&&[^ ]]");
    private static final Set<String> FREE_TEXTS = Set.of("cluster_name", "log_line_prefix");

    private ParameterValue() {}

    /** The value without its quotes and its comment; empty if it has none, or if they are malformed. The name is in lower case. */
    public static Optional<String> decoded(String name, String written) {
        Matcher quoted = IN_QUOTES.matcher(written);
        if (quoted.matches()) {
            return Optional.of(unquote(quoted.group(1)))
                    .filter(value -> !UNUSABLE.matcher(value).find());
        }
        Matcher word = WORD_WITH_COMMENT.matcher(written);
        boolean mayContainHash =
                FREE_TEXTS.contains(name) || !ParameterCatalog.names().contains(name);
        return word.matches() && !mayContainHash ? Optional.of(word.group(1)) : Optional.empty();
    }

    /** Whether the value counts as it stands, although it seems to have quotes or a comment, or has a no-break space in a name. */
    public static boolean isDoubtful(String name, String written) {
        if (!FREE_TEXTS.contains(name)
                && INVISIBLE.matcher(decoded(name, written).orElse(written)).find()) {
            return true;
        }
        // In search_path double quotes are right around one schema.
        String inDoubleQuotes = name.equals("search_path") ? "\"[^\"]*,[^\"]*\"" : "\"[^\"]*\"";
        return decoded(name, written).isEmpty()
                && (QUOTE_OR_COMMENT.matcher(written).find() || written.strip().matches(inDoubleQuotes));
    }

    /** An octal escape is a byte, so each character stands for one byte meanwhile. */
    private static String unquote(String quoted) {
        String bytes = new String(quoted.substring(1, quoted.length() - 1).getBytes(UTF_8), ISO_8859_1);
        String plain = ESCAPE.matcher(bytes).replaceAll(escape -> Matcher.quoteReplacement(meaning(escape)));
        return new String(plain.getBytes(ISO_8859_1), UTF_8);
    }

    private static String meaning(MatchResult escape) {
        String code = escape.group(1);
        if (code == null) {
            return "'";
        }
        if (code.matches("[0-7]+")) {
            return Character.toString(Integer.parseInt(code, 8) & 0xFF);
        }
        return code.matches("[bfnrt]") ? ("\\" + code).translateEscapes() : code;
    }
}
