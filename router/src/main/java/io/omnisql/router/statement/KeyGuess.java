package io.omnisql.router.statement;

import static java.util.Objects.requireNonNull;

import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.sql.Lexer.Token;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Range;
import io.omnisql.router.catalog.ShardedTable;
import io.vertx.core.buffer.Buffer;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The first sharded table that a statement names, and the first value that it gives for that table's key.
 *
 * @param constant the value as a raw text, if it is in the statement
 * @param parameter otherwise the number of its parameter, from 1; 0 if there is no value
 */
public record KeyGuess(
        ShardedTable table, List<Range> ranges, @Nullable String constant, int parameter) {
    private static final Set<String> NUMBERS =
            Set.of("smallint", "integer", "bigint", "numeric", "real", "double precision");
    private static final Set<String> COMPARISONS = Set.of("=", "<", ">", "in", "between", "(");
    private static final Set<String> AFTER_VALUE = Set.of(",", "on", "returning");
    private static final int UUID_BYTES = 16;
    private static final int KEY_BYTES_MAX = 256;

    /** Null if the statement names no sharded table, or reads a catalog, whose columns may have the names of tables. */
    public static @Nullable KeyGuess of(Outline statement, Layout layout) {
        for (int at = 0;
                !statement.has(Outline.Mark.CATALOG) && at < statement.words().size();
                at++) {
            Outline.Word word = statement.word(at);
            for (ShardedTable table : word.isName() ? layout.tables() : List.<ShardedTable>of()) {
                if (table.name().equals(word.text())) {
                    int value = statement.has(0, "insert") ? inserted(statement, table, at) : -1;
                    return at(statement, value < 0 ? compared(statement, table) : value, table, layout);
                }
            }
        }
        return null;
    }

    /** Whether this INSERT gives the key of its first row as a constant or a parameter, at most with casts. */
    public boolean isInsertedAsGiven(Outline insert) {
        int name = insert.has(3, ".") ? 4 : 2;
        int value = insert.has(0, "insert") && insert.word(name).text().equals(table.name())
                ? inserted(insert, table, name)
                : -1;
        if (value < 0 || (constant == null && parameter == 0)) {
            return false;
        }
        int at = value + (insert.word(value).token() == Token.SYMBOL ? 2 : 1);
        while (insert.has(at, ")") || insert.has(at, ":") || insert.has(at - 1, ":")) {
            at++;
        }
        return insert.word(at).isIn(AFTER_VALUE) || (at == insert.words().size() && insert.isWhole());
    }

    private static int compared(Outline statement, ShardedTable table) {
        for (int at = 0; at < statement.words().size(); at++) {
            if (statement.word(at).isName() && statement.word(at).text().equals(table.key())) {
                int value = at + 1;
                while (statement.word(value).isIn(COMPARISONS)) {
                    value++;
                }
                if (value > at + 1 && !statement.word(value).isName()) {
                    return value;
                }
            }
        }
        return -1;
    }

    /** The position of the key in the first row of VALUES. */
    private static int inserted(Outline statement, ShardedTable table, int name) {
        int column = table.keyPosition();
        int at = name + (statement.has(name + 1, "as") ? 3 : 1);
        if (statement.has(at, "(")) {
            column = -1;
            for (int count = 0; statement.word(at + 1).isName() && !statement.has(at, ")"); at += 2, count++) {
                column = statement.word(at + 1).text().equals(table.key()) ? count : column;
            }
            at++;
        }
        if (column < 0 || !statement.has(at, "values")) {
            return -1;
        }
        at += 2;
        for (int depth = 0; column > 0 && at < statement.words().size(); at++) {
            depth += statement.has(at, "(") || statement.has(at, "[") ? 1 : 0;
            depth -= statement.has(at, ")") || statement.has(at, "]") ? 1 : 0;
            column -= depth == 0 && statement.has(at, ",") ? 1 : 0;
        }
        while (statement.has(at, "(")) {
            at++;
        }
        return at;
    }

    private static KeyGuess at(Outline statement, int at, ShardedTable table, Layout layout) {
        List<Range> ranges = layout.rangesOf(table.distribution());
        Outline.Word first = statement.word(at);
        String second = statement.word(at + 1).text();
        if (first.is("$") && second.matches("\\d{1,5}")) {
            return new KeyGuess(table, ranges, null, Integer.parseInt(second));
        }
        boolean isConstant = first.token() == Token.NUMBER || first.token() == Token.STRING;
        return new KeyGuess(table, ranges, first.is("-") ? "-" + second : isConstant ? first.text() : null, 0);
    }

    /** The group that probably has the key; without a key, one that has rows of the table. */
    public int group(@Nullable Parameters parameters) {
        String key = parameter > 0 && parameters != null ? text(parameters) : constant;
        try {
            return (key == null ? ranges.getFirst() : rangeOf(key)).group();
        } catch (NumberFormatException notANumber) {
            return ranges.getFirst().group(); // PostgreSQL reports it.
        }
    }

    /** Exact for numbers. */
    Range rangeOf(String key) {
        int low = 0;
        for (int high = ranges.size() - 1; low < high; ) {
            int middle = (low + high + 1) >>> 1;
            if (compare(key, requireNonNull(ranges.get(middle).lower())) >= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return ranges.get(low);
    }

    private int compare(String key, String bound) {
        return NUMBERS.contains(table.keyType())
                ? new BigDecimal(key).compareTo(new BigDecimal(bound))
                : key.compareTo(Messages.raw(bound));
    }

    private @Nullable String text(Parameters parameters) {
        Buffer value = parameters.value(parameter - 1);
        if (value == null || value.length() == 0 || value.length() > KEY_BYTES_MAX) {
            return null;
        }
        if (parameters.isBinary(parameter - 1) && NUMBERS.contains(table.keyType())) {
            return new BigInteger(value.getBytes()).toString();
        }
        if (parameters.isBinary(parameter - 1) && table.keyType().equals("uuid") && value.length() == UUID_BYTES) {
            return new UUID(value.getLong(0), value.getLong(Long.BYTES)).toString();
        }
        return value.toString(StandardCharsets.ISO_8859_1);
    }
}
