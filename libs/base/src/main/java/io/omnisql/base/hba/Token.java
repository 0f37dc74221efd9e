package io.omnisql.base.hba;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A word of a rule, without its quotes. One that begins with a quote is never a keyword. */
record Token(String text, boolean isQuoted) {
    private static final Pattern QUOTED = Pattern.compile("\"((?:[^\"]|\"\")*+)\"");

    /** A comma right after a token continues the field. */
    private static final Pattern NEXT = Pattern.compile("\\G\\s*+((?:\"[^\"]*+\"|[^\\s\",#])++)(,?)");

    /** Splits a line into fields, each a list of tokens. Throws {@link IllegalArgumentException} for a stray quote or comma. */
    static List<List<Token>> fieldsOf(String line) {
        List<List<Token>> fields = new ArrayList<>();
        Matcher next = NEXT.matcher(line);
        boolean isContinued = false;
        int end = 0;
        while (next.find()) {
            if (!isContinued) {
                fields.add(new ArrayList<>());
            }
            fields.getLast().add(of(next.group(1)));
            isContinued = !next.group(2).isEmpty();
            end = next.end();
        }
        String rest = line.substring(end).strip();
        if (isContinued || !(rest.isEmpty() || rest.startsWith("#"))) {
            throw new IllegalArgumentException("a quote is not closed, or a comma is misplaced");
        }
        return fields;
    }

    private static Token of(String written) {
        String text = QUOTED.matcher(written)
                .replaceAll(part -> Matcher.quoteReplacement(part.group(1).replace("\"\"", "\"")));
        return new Token(text, written.startsWith("\""));
    }

    boolean is(String keyword) {
        return !isQuoted && text.equals(keyword);
    }

    boolean hasPrefix(String sign) {
        return !isQuoted && text.startsWith(sign);
    }
}
