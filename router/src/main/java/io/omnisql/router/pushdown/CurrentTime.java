package io.omnisql.router.pushdown;

import io.omnisql.postgres.sql.Lexer.Token;
import io.omnisql.router.statement.TimeCalls;
import io.omnisql.router.statement.Tokens;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Row;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Lets the groups evaluate conditions with the current time, which postgres_fdw does not send because each server has its own. */
public final class CurrentTime {
    private static final int OPERAND_TOKENS_MAX = 64;

    private CurrentTime() {}

    /** The query with this session's times in place of the calls. */
    static Tokens asConstants(Tokens query, Backend clock) throws IOException {
        Tokens.Edit edit = query.edit();
        List<Integer> calls = IntStream.range(0, query.size())
                .filter(at -> isCall(query, at))
                .boxed()
                .toList();
        if (calls.isEmpty()) {
            return query;
        }
        List<Row> times = clock.execute(calls.stream()
                .map(at -> Analysis.constantOf(
                        query.slice(at, afterCall(query, at)).toString()))
                .collect(Collectors.joining(", ", "SELECT pg_catalog.unnest(ARRAY[", "])")));
        for (int i = 0; i < calls.size(); i++) {
            edit.replace(
                    calls.get(i), afterCall(query, calls.get(i)), times.get(i).text(0));
        }
        return Tokens.of(edit.toString());
    }

    /**
     * The statement with each operand like {@code now() - interval '1 day'} in a WHERE clause as a subquery. PostgreSQL evaluates that once,
     * and postgres_fdw sends its value. Empty if there is no such operand.
     */
    public static Optional<String> asSubqueries(Tokens statement) {
        Tokens.Edit edit = statement.edit();
        boolean isInWhere = false;
        int at = 0;
        while (at < statement.size()) {
            int end = isInWhere && statement.hasAny(at - 1, "<", ">", "=", "between", "and", "where")
                    ? afterOperand(statement, at)
                    : at;
            if (end > at) {
                edit.replace(at, end, "(SELECT " + statement.slice(at, end) + ")");
            } else if (statement.has(at, "where")) {
                isInWhere = !statement.hasAny(at - 1, "(", ".", "as");
            } else if (isInWhere && statement.hasAny(at, "select", "group", "having", "order", "returning")) {
                isInWhere = false;
            }
            at = Math.max(end, at + 1);
        }
        return edit.hasChanges() ? Optional.of(edit.toString()) : Optional.empty();
    }

    /** Returns the start unless a whole operand begins there that has only the time and constants. */
    private static int afterOperand(Tokens statement, int start) {
        boolean hasTime = false;
        int depth = 0;
        int at = start;
        for (int count = 0; count < OPERAND_TOKENS_MAX; count++) {
            int afterFixed = TimeCalls.afterFixed(statement, at);
            if (afterFixed == at && (!isConstant(statement, at) || (depth == 0 && statement.has(at, ")")))) {
                break;
            }
            hasTime |= afterFixed > at || isCall(statement, at);
            depth += statement.has(at, "(") ? 1 : 0;
            depth -= statement.has(at, ")") ? 1 : 0;
            at = Math.max(afterFixed, at + 1);
        }
        boolean isWhole = at == statement.size()
                || statement.hasAny(
                        at,
                        ")",
                        "<",
                        ">",
                        "=",
                        "and",
                        "or",
                        "group",
                        "order",
                        "limit",
                        "offset",
                        "fetch",
                        "for",
                        "returning");
        boolean splitsOperator = statement.hasAny(start, "+", "-", "*") || statement.hasAny(at - 1, "+", "-", "*");
        return hasTime && depth == 0 && isWhole && !splitsOperator ? at : start;
    }

    private static boolean isConstant(Tokens statement, int at) {
        return switch (statement.kind(at)) {
            case STRING, NUMBER -> true;
            case SYMBOL ->
                statement.hasAny(at, "(", ")", "+", "-", "*", ":", "$")
                        || (statement.has(at, ",") && statement.has(at - 3, "date_trunc", "("));
            case WORD ->
                isCall(statement, at)
                        || statement.has(at, "date_trunc", "(")
                        || statement.has(at - 2, ":", ":")
                        || (statement.has(at, "interval") && statement.kind(at + 1) == Token.STRING);
            case QUOTED_NAME, END -> false;
        };
    }

    private static boolean isCall(Tokens tokens, int at) {
        boolean isFunction =
                tokens.has(at + 1, "(", ")") && tokens.name(at).matches("now|(transaction|statement)_timestamp");
        return (isFunction
                        || tokens.hasAny(
                                at, "current_timestamp", "current_date", "current_time", "localtimestamp", "localtime"))
                && !tokens.has(at - 1, ".");
    }

    private static int afterCall(Tokens tokens, int start) {
        return tokens.has(start + 1, "(") ? tokens.after(start + 1) : start + 1;
    }
}
