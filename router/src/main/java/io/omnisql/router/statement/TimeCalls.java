package io.omnisql.router.statement;

import io.omnisql.postgres.sql.Lexer.Token;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The calls in one statement that give the time of its transaction, such as {@code now()} and {@code current_date}. Immutable. */
public final class TimeCalls {
    /** The names of those that are functions, and so can also be a client's. */
    public static final List<String> FUNCTIONS = List.of("now", "transaction_timestamp");

    /** An upper bound of the bytes that a constant adds to the text. */
    public static final int CONSTANT_BYTES_MAX = 200;

    private static final Map<String, String> KEYWORD_TYPES = Map.of(
            "current_timestamp", "timestamptz",
            "localtimestamp", "timestamp",
            "current_date", "date",
            "current_time", "timetz",
            "localtime", "time");

    /** After any other word, a keyword is the label of a column, as in {@code SELECT day current_date}. */
    private static final Pattern BEFORE_OPERANDS = Pattern.compile(
            "(?i)select|distinct|all|from|join|lateral|using|on|where|having|by|returning|limit|offset|first|next|rows|range|groups"
                    + "|and|or|not|between|a?symmetric|in|i?like|to|escape|zone|case|when|then|else"
                    + "|variadic|default|for|placing|both|leading|trailing|passing|value|ref");

    private static final String[] CONSTANT_START = {
        "cast", "(", "case", "when", "true", "then", "cast", "(", "pg_catalog", ".", "timestamptz"
    };

    private record Call(int from, int to, String type) {}

    private final Tokens statement;
    private final List<Call> calls = new ArrayList<>();

    /** Finds them outside of strings. Without {@code pg_catalog}, the {@code hidden} ones among {@link #FUNCTIONS} are the client's own. */
    public TimeCalls(Tokens statement, Set<String> hidden) {
        this.statement = statement;
        Set<Integer> operands = new HashSet<>();
        for (int at = 0; at < statement.size(); at++) {
            if (statement.has(at - 1, "distinct", "on", "(") || statement.has(at, "operator", "(")) {
                operands.add(statement.after(at + 1));
            } else if (statement.has(at + 1, "(", ")") && FUNCTIONS.contains(statement.name(at))) {
                addFunction(at, hidden);
            } else {
                addKeyword(at, operands);
            }
        }
    }

    private void addFunction(int name, Set<String> hidden) {
        int from = name;
        while (statement.has(from - 1, ".")) {
            from -= 2;
        }
        boolean isBuiltIn = from == name
                ? !hidden.contains(statement.name(name))
                : statement.name(name - 2).equals("pg_catalog");
        if (isBuiltIn && !statement.has(from - 1, "call") && (calls.isEmpty() || calls.getLast().to <= from)) {
            calls.add(new Call(from, name + 3, "timestamptz"));
        }
    }

    private void addKeyword(int at, Set<Integer> operands) {
        KEYWORD_TYPES.forEach((keyword, type) -> {
            if (statement.has(at, keyword) && (operands.contains(at) || isBeforeOperand(at - 1))) {
                boolean hasPrecision = statement.has(at + 1, "(")
                        && statement.kind(at + 2) == Token.NUMBER
                        && statement.has(at + 3, ")");
                // PostgreSQL warns of a precision above 6, and uses all digits.
                boolean rounds = hasPrecision && statement.text(at + 2).matches("0*[0-6]");
                calls.add(new Call(
                        at, at + (hasPrecision ? 4 : 1), rounds ? type + statement.slice(at + 1, at + 4) : type));
            }
        });
    }

    private boolean isBeforeOperand(int at) {
        return switch (statement.kind(at)) {
            case SYMBOL -> !statement.hasAny(at, ")", "]", ".");
            case WORD -> BEFORE_OPERANDS.matcher(statement.text(at)).matches() && !statement.has(at - 1, ".");
            case QUOTED_NAME, STRING, NUMBER, END -> false;
        };
    }

    /** Their number. */
    public int count() {
        return calls.size();
    }

    /** Whether the statement has a string in which the pattern occurs. */
    public boolean hasString(Pattern pattern) {
        return IntStream.range(0, statement.size())
                .anyMatch(at -> statement.kind(at) == Token.STRING
                        && pattern.matcher(statement.text(at)).find());
    }

    /** The changes that make them give this time, with the same types and column names. */
    public List<Rewrite.Change> fixedAt(Instant time) {
        String constant = time.toString().replace("Z", "+00");
        return calls.stream()
                .map(call -> Rewrite.Change.of(statement, call.from, call.to, constantFor(call, constant)))
                .toList();
    }

    /**
     * PostgreSQL names a column after the ELSE branch, and its planner keeps only the constant. CAST lets it stand in FROM too. The form of the
     * constant means the same with all settings.
     */
    private String constantFor(Call call, String time) {
        return " CAST(CASE WHEN true THEN CAST(pg_catalog.timestamptz '%1$s' AS pg_catalog.%2$s) ELSE %3$s END AS pg_catalog.%2$s)"
                .formatted(time, call.type, statement.slice(call.from, call.to));
    }

    /** The position after the text that {@link #fixedAt} has written for a call; the given one if no such text begins there. */
    public static int afterFixed(Tokens statement, int position) {
        return statement.has(position, CONSTANT_START) ? statement.after(position + 1) : position;
    }
}
