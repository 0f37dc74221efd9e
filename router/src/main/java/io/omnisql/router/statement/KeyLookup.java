package io.omnisql.router.statement;

import io.omnisql.postgres.sql.Lexer.Token;
import io.omnisql.router.catalog.Range;
import io.vertx.core.buffer.Buffer;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A complete condition {@code key = $1} on an integer key. While the parameter lies in a range, adding that range's bounds to the condition
 * changes no result, whichever table the column belongs to. Unlike a {@link KeyGuess} it must be exact.
 */
public final class KeyLookup {
    private static final Set<String> INTEGERS = Set.of("smallint", "integer", "bigint");

    /** The object ids of these types. */
    private static final Set<Integer> INTEGER_TYPES = Set.of(21, 23, 20);

    /** What may follow the condition. Anything else could bind the parameter more tightly than the comparison does. */
    private static final Set<String> ENDS = Set.of(")", "and", "or", "order", "group", "limit", "offset", "fetch");

    private static final int DIGITS_MAX = 20;

    private final String before;
    private final String column;
    private final String comparison;
    private final String after;
    private final KeyGuess guess;

    private KeyLookup(String text, int start, int columnEnd, int end, KeyGuess guess) {
        this.before = text.substring(0, start);
        this.column = text.substring(start, columnEnd);
        this.comparison = guess.parameter() == 0 ? column + " = $1" : text.substring(start, end);
        this.after = text.substring(end);
        this.guess = guess;
    }

    /** Null unless the raw text has such a condition on the guessed parameter, and that has an integer type (an object id). */
    public static @Nullable KeyLookup of(String sql, Outline statement, KeyGuess guess, int parameterType) {
        return isInteger(parameterType) && guess.parameter() > 0 ? find(sql, statement, guess) : null;
    }

    /**
     * Like {@link #of}, for a query that the client has not prepared, and which means the same each time. It has no string, because
     * {@code 'now'} gets its value when it is parsed. The key is its only parameter, whose type the caller checks, or a constant that becomes
     * {@code $1}.
     */
    public static @Nullable KeyLookup ofUnprepared(String sql, Outline statement, KeyGuess guess) {
        int parameters = 0;
        for (Outline.Word word : statement.words()) {
            if (word.token() == Token.STRING) {
                return null;
            }
            parameters += word.is("$") ? 1 : 0;
        }
        return parameters == guess.parameter() && parameters <= 1 ? find(sql, statement, guess) : null;
    }

    /** Whether this is the object id of an integer type. */
    public static boolean isInteger(int type) {
        return INTEGER_TYPES.contains(type);
    }

    private static @Nullable KeyLookup find(String sql, Outline statement, KeyGuess guess) {
        if (!INTEGERS.contains(guess.table().keyType()) || !statement.isWhole()) {
            return null;
        }
        for (int key = 0; key < statement.words().size(); key++) {
            if (isComparison(statement, key, guess)) {
                int first = firstName(statement, key);
                int last = guess.parameter() == 0 ? key + 2 : isCast(statement, key + 4) ? key + 6 : key + 3;
                if (beginsCondition(statement, first)
                        && endsCondition(statement.word(last), statement.word(last + 1))) {
                    return new KeyLookup(
                            sql,
                            statement.word(first).start(),
                            statement.word(key).end(),
                            statement.word(last).end(),
                            guess);
                }
            }
        }
        return null;
    }

    private static boolean isComparison(Outline statement, int key, KeyGuess guess) {
        return statement.word(key).isName()
                && statement.word(key).text().equals(guess.table().key())
                && statement.has(key + 1, "=")
                && isGuessedValue(statement, key + 2, guess);
    }

    private static boolean isGuessedValue(Outline statement, int at, KeyGuess guess) {
        return guess.parameter() == 0
                ? statement.word(at).token() == Token.NUMBER
                        && statement.word(at).text().equals(guess.constant())
                : statement.has(at, "$") && statement.word(at + 1).text().equals(Integer.toString(guess.parameter()));
    }

    private static int firstName(Outline statement, int lastName) {
        int first = lastName;
        while (statement.has(first - 1, ".") && statement.word(first - 2).isName()) {
            first -= 2;
        }
        return first;
    }

    private static boolean isCast(Outline statement, int at) {
        return statement.has(at, ":")
                && statement.has(at + 1, ":")
                && statement.word(at + 2).isIn(INTEGERS);
    }

    /** The AND of a BETWEEN does no harm: the comparison after it has a Boolean parameter. */
    private static boolean beginsCondition(Outline statement, int first) {
        int previous = first - 1;
        while (statement.has(previous, "(")) {
            previous--;
        }
        return statement.has(previous, "where") || statement.has(previous, "and");
    }

    /** PostgreSQL refuses {@code 7or}, and the added bounds must not make it valid. */
    private static boolean endsCondition(Outline.Word last, Outline.Word next) {
        boolean isJunk = next.token() == Token.WORD && next.start() == last.end();
        return next.token() == Token.END || (next.isIn(ENDS) && !isJunk);
    }

    /** The range that has the key; null if the parameter is NULL or not a plain number. */
    public @Nullable Range range(Parameters parameters) {
        int index = Math.max(1, guess.parameter()) - 1;
        Buffer value = parameters.value(index);
        if (value == null || value.length() > DIGITS_MAX) {
            return null;
        }
        try {
            long key = parameters.isBinary(index)
                    ? new BigInteger(value.getBytes()).longValueExact()
                    : Long.parseLong(value.toString(StandardCharsets.ISO_8859_1));
            return guess.rangeOf(Long.toString(key));
        } catch (NumberFormatException | ArithmeticException notPlain) {
            return null;
        }
    }

    /** The statement with the bounds of this range, as a raw text. */
    public String within(Range range) {
        var text = new StringBuilder(before).append('(').append(comparison);
        if (range.lower() != null) {
            text.append(" AND ").append(column).append(" >= ").append(new BigInteger(range.lower()));
        }
        if (range.upper() != null) { // Inclusive, so that it also holds for a column whose type rounds.
            text.append(" AND ")
                    .append(column)
                    .append(" <= ")
                    .append(new BigInteger(range.upper()).subtract(BigInteger.ONE));
        }
        return text.append(')').append(after).toString();
    }
}
