package io.omnisql.router.pushdown;

import io.omnisql.router.statement.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The columns that the groups compute for a query. It collects them while it translates the query's expressions into those of the merge. */
final class PartialColumns {
    /** These aggregates give the same result when they are applied again to partial results. */
    private static final Set<String> REPEATABLE =
            Set.of("sum", "min", "max", "bool_and", "bool_or", "every", "bit_and", "bit_or", "bit_xor");

    private final List<Tokens> expressions = new ArrayList<>();
    private final Set<Integer> grouped = new TreeSet<>();
    private final List<Tokens> groupBy;
    private List<Column> described = List.of();
    private boolean isExact = true;
    private boolean hasDistinct;
    private boolean hasDependent;

    PartialColumns(List<Tokens> groupBy) {
        this.groupBy = groupBy;
    }

    static boolean canMerge(String aggregate) {
        return REPEATABLE.contains(aggregate) || aggregate.equals("count") || aggregate.equals("avg");
    }

    /** The position of this expression in the partial result, from 1. It is added if it is new. */
    int position(Tokens expression) {
        for (int i = 0; i < expressions.size(); i++) {
            if (expressions.get(i).isSameAs(expression)) {
                return i + 1;
            }
        }
        expressions.add(expression);
        return expressions.size();
    }

    /** The column of the merge that has this expression. */
    String column(Tokens expression) {
        return GatheredRows.column(position(expression));
    }

    /** The column of the merge that has this expression, by which the partial result is grouped. */
    String groupedColumn(Tokens expression) {
        grouped.add(position(expression));
        return column(expression);
    }

    String selectList() {
        return expressions.stream().map(expression -> "(" + expression + ")").collect(Collectors.joining(", "));
    }

    /** The positions of the columns for the partial GROUP BY. */
    List<String> groupedPositions() {
        return grouped.stream().map(String::valueOf).toList();
    }

    /** Translations have the right types only after this. */
    void describe(List<Column> columns) {
        described = columns;
    }

    /** False if an expression so far cannot be merged. DISTINCT adds to GROUP BY, which could make a column look dependent. */
    boolean isExact() {
        return isExact && !(hasDistinct && hasDependent);
    }

    /** An expression of a grouped query, computed from partial aggregates. */
    String merged(Tokens expression) {
        if (isGroupedBy(expression)) {
            return column(expression);
        }
        Tokens.Edit edit = expression.edit();
        int at = 0;
        while (at < expression.size()) {
            int end = operandEnd(expression, at);
            String replacement = replacement(expression.slice(at, end), expression.hasAny(at - 1, ".", ":"));
            if (replacement != null) {
                edit.replace(at, end, "(" + replacement + ")");
            }
            at = replacement == null ? at + 1 : end;
        }
        return edit.toString();
    }

    /** The end of a column, a call or a pair of parentheses. */
    private static int operandEnd(Tokens expression, int start) {
        if (expression.name(start).isEmpty()) {
            return expression.after(start);
        }
        int end = expression.afterName(start);
        end = expression.has(end, "(") ? expression.after(end) : end;
        return expression.has(end, "filter", "(") ? expression.after(end + 1) : end;
    }

    private @Nullable String replacement(Tokens operand, boolean isPartOfName) {
        if (canMerge(operand.name(0)) && operand.has(1, "(")) {
            isExact &= !isPartOfName;
            return aggregate(operand);
        }
        if (isPartOfName || operand.count(".") == 0) {
            return null;
        }
        if (isGroupedBy(operand.unwrapped())) {
            return column(operand.unwrapped());
        }
        if (operand.size() != 3 || !operand.has(1, ".")) {
            return null;
        }
        // PostgreSQL accepts such a column in the partial query only if it depends on a grouped primary key.
        hasDependent = true;
        return repeated("any_value", operand);
    }

    private boolean isGroupedBy(Tokens expression) {
        return groupBy.stream().anyMatch(expression::isSameAs);
    }

    private String aggregate(Tokens call) {
        String name = call.name(0);
        Tokens argument = call.inside(1);
        isExact &= argument.find("order", "by") == argument.size();
        if (argument.has(0, "distinct")) {
            hasDistinct = true;
            isExact &= call.after(1) == call.size();
            return "pg_catalog.%s(DISTINCT %s)"
                    .formatted(name, groupedColumn(argument.from(1).unwrapped()));
        }
        return switch (name) {
            case "count" -> "COALESCE(" + repeated("sum", call) + ", 0)";
            case "avg" -> average(call.from(1));
            default -> repeated(name, call);
        };
    }

    private String average(Tokens argumentAndFilter) {
        Tokens sum = Tokens.of("pg_catalog.sum" + argumentAndFilter);
        Tokens count = Tokens.of("pg_catalog.count" + argumentAndFilter);
        isExact &= !typeOf(sum).equals("real"); // avg adds with double precision.
        return "pg_catalog.sum(%s) OPERATOR(pg_catalog./) pg_catalog.sum(%s)".formatted(column(sum), column(count));
    }

    private String repeated(String aggregate, Tokens partial) {
        return "CAST(pg_catalog.%s(%s) AS %s)".formatted(aggregate, column(partial), typeOf(partial));
    }

    private String typeOf(Tokens partial) {
        return described.isEmpty() ? "" : described.get(position(partial) - 1).type();
    }
}
