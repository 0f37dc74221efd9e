package io.omnisql.router.code;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A text that runs as part of a statement.
 *
 * @param title its name in messages, such as "function total"
 * @param source its raw text in lower case; empty for a statement whose strings are only values
 * @param isOfShardedRows whether it runs for each row of a sharded table
 * @param condition a second use that it needs, as a cast needs both of its types
 */
record Definition(
        Kind kind,
        String title,
        String source,
        Usage usage,
        boolean isOfShardedRows,
        @Nullable Reference condition) {
    enum Kind {
        STATEMENT,
        /** A function, a policy or a sequence. */
        EXPRESSION,
        /** The call behind an operator, a cast or a domain. */
        IMPLICIT,
        /** A call for a row that is written: in its checks, its indexes or the condition of a trigger. */
        CHECK,
        VIEW,
        DEFAULT,
        /** A trigger that PostgreSQL runs at the end of the statement. */
        AFTER_TRIGGER,
        /** Any other trigger, or a rule. */
        TRIGGER,
        /** The action of a foreign key. */
        FOREIGN_KEY
    }

    /** Whether it runs in the group of the row, also in a statement across groups. */
    boolean isTrigger() {
        return kind == Kind.TRIGGER || kind == Kind.AFTER_TRIGGER || kind == Kind.FOREIGN_KEY || kind == Kind.CHECK;
    }

    /** Whether it comes from {@code code/implicit.sql}. */
    boolean isImplicit() {
        return kind == Kind.IMPLICIT || kind == Kind.CHECK;
    }

    /** Whether it may use an object with one of these raw names, or test whether that exists. */
    boolean mentionsAny(Set<String> names) {
        return usage.references().stream().anyMatch(reference -> names.contains(reference.name()))
                || names.stream().anyMatch(name -> hasWord(name.toLowerCase(Locale.ROOT)));
    }

    private boolean hasWord(String word) {
        return source.contains(word)
                && Pattern.compile("(?<!\\w)" + Pattern.quote(word) + "(?!\\w)")
                        .matcher(source)
                        .find();
    }

    /** Whether it would take the name of a range for that of its table. */
    boolean seesRangeName() {
        return isOfShardedRows && usage.has(Feature.TRIGGER_TABLE);
    }
}
