package io.omnisql.router.pushdown;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.server.Names;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Range;
import io.omnisql.router.pushdown.Select.Clause;
import io.omnisql.router.statement.Tokens;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/** A query in two steps: each group runs a partial query on its ranges, and the router's PostgreSQL merges the results. */
public final class SplitQuery {
    /** A query that only filters gains little if it has many rows, so it gives up early. */
    private static final int FILTERED_ROWS_MAX = 10_000;

    private static final int CHARACTERS_MAX = 1 << 20;

    private final Select select;
    private final ColocatedJoin join;
    private final List<Range> ranges;
    private final List<Column> result;
    private final PartialColumns columns;

    /** Whether a row of the result can combine rows of several ranges. */
    private final boolean mergesAggregates;

    private List<Column> partialColumns = List.of();

    private SplitQuery(Select select, ColocatedJoin join, List<Range> ranges, List<Column> result) {
        this.select = select;
        this.join = join;
        this.ranges = ranges;
        this.result = result;
        this.columns = new PartialColumns(select.groupBy());
        this.mergesAggregates = select.isGrouped() && select.groupBy().stream().noneMatch(join::determinesRange);
    }

    /**
     * Empty if the query cannot be split, or would gain nothing. Throws {@link SqlFailure} if PostgreSQL rejects one of the steps.
     *
     * @param result the columns that the client expects
     */
    public static Optional<SplitQuery> of(Select select, List<Column> result, Layout layout, Analysis analysis)
            throws IOException {
        ColocatedJoin join = ColocatedJoin.of(select).orElse(null);
        if (join == null || select.has(Clause.LOCKING)) {
            return Optional.empty();
        }
        var split = new SplitQuery(select, join, layout.rangesOf(join.distribution()), result);
        return (split.reducesRows() || select.has(Clause.WHERE)) && split.describe(analysis)
                ? Optional.of(split)
                : Optional.empty();
    }

    /** Finds the types of the partial result, and returns whether the merge gives the client's result. */
    private boolean describe(Analysis analysis) throws IOException {
        if (mergesAggregates && !select.aggregates().stream().allMatch(PartialColumns::canMerge)) {
            return false;
        }
        var _ = merge(); // It collects the partial columns.
        String partial = partial(select.get(Clause.FROM).toString());
        if (ranges.isEmpty() || (long) partial.length() * ranges.size() > CHARACTERS_MAX) {
            return false;
        }
        partialColumns = analysis.columns(partial, List.of());
        columns.describe(partialColumns);
        String merge = merge();
        return columns.isExact()
                && GatheredRows.canHold(partialColumns)
                && analysis.columns(merge, List.of()).equals(result);
    }

    private boolean reducesRows() {
        return select.isGrouped() || select.isDistinct() || isLimited();
    }

    private boolean isLimited() {
        return !mergesAggregates && select.rowsNeeded().orElse(Long.MAX_VALUE) <= GatheredRows.ROWS_MAX;
    }

    private int rowsMax() {
        return reducesRows() ? GatheredRows.ROWS_MAX : FILTERED_ROWS_MAX;
    }

    /** Whether its conditions may exclude whole ranges. */
    public boolean restrictsKey() {
        return join.isKeyIn(select.get(Clause.WHERE));
    }

    /** The query for each group that has ranges. It ends as soon as it has too many rows for {@link #newRows}. */
    public SortedMap<Integer, String> partials() {
        SortedMap<Integer, String> queries = new TreeMap<>();
        for (Range range : ranges) {
            queries.merge(
                    range.group(),
                    "(" + partial(join.within(range)) + ")",
                    (one, other) -> one + " UNION ALL " + other);
        }
        // With DISTINCT, the first rows of several ranges may be duplicates.
        String end = isLimited() && !select.isDistinct() ? firstRows() : " LIMIT " + (rowsMax() + 1);
        queries.replaceAll((_, union) -> "SELECT * FROM (" + union + ") AS ranges" + end);
        return queries;
    }

    /** The names of all tables that the query of this group reads. */
    public List<String> tablesIn(int group) {
        return ranges.stream()
                .filter(range -> range.group() == group)
                .flatMap(range -> select.tables().stream().map(table -> table.nameWithin(range)))
                .distinct()
                .toList();
    }

    /** An empty store for the partial results. */
    public GatheredRows newRows(LongPredicate memory) {
        return new GatheredRows(partialColumns, rowsMax(), memory);
    }

    private String partial(String from) {
        String core = columns.selectList() + " FROM " + from + select.text(Clause.WHERE);
        if (mergesAggregates) {
            return "SELECT " + core + list(" GROUP BY ", columns.groupedPositions());
        }
        return keyword() + core + select.text(Clause.GROUP_BY, Clause.HAVING) + (isLimited() ? firstRows() : "");
    }

    private String firstRows() {
        return orderBy(expression -> String.valueOf(columns.position(expression))) + " LIMIT "
                + select.rowsNeeded().orElseThrow();
    }

    /** The second step. Its parameters are {@link GatheredRows#arrays}. */
    public String merge() {
        Function<Tokens, String> merged =
                mergesAggregates ? expression -> "(" + columns.merged(expression) + ")" : columns::column;
        List<Tokens> items = select.items();
        List<String> labelled = IntStream.range(0, items.size())
                .mapToObj(i -> merged.apply(items.get(i)) + " AS "
                        + Names.quoted(result.get(i).name()))
                .toList();
        var sql = new StringBuilder(list(keyword(), labelled))
                .append(" FROM ")
                .append(GatheredRows.table(partialColumns));
        if (mergesAggregates) {
            sql.append(list(
                    " GROUP BY ",
                    select.groupBy().stream().map(columns::groupedColumn).toList()));
            sql.append(select.has(Clause.HAVING) ? " HAVING " + merged.apply(select.get(Clause.HAVING)) : "");
        }
        return sql + orderBy(merged) + select.text(Clause.OFFSET, Clause.LIMIT);
    }

    private String keyword() {
        return select.isDistinct() ? "SELECT DISTINCT " : "SELECT ";
    }

    private String orderBy(Function<Tokens, String> translation) {
        return list(
                " ORDER BY ",
                select.orderBy().stream()
                        .map(item -> translation.apply(item.expression()) + " " + item.direction())
                        .toList());
    }

    private static String list(String keywords, List<String> items) {
        return items.isEmpty() ? "" : keywords + String.join(", ", items);
    }
}
