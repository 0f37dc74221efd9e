package io.omnisql.router.pushdown;

import io.omnisql.postgres.server.Names;
import io.omnisql.router.catalog.Range;
import io.omnisql.router.pushdown.Select.Clause;
import io.omnisql.router.statement.Tokens;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A FROM clause whose rows are the union of its rows in each range: its sharded tables have the same ranges, and are joined by their keys. */
final class ColocatedJoin {
    /**
     * One table, from its name to before its join condition.
     *
     * @param isNullable whether it is the right side of a LEFT JOIN
     */
    record Source(Table table, String alias, int start, int end, boolean isNullable) {
        /** A key of type varchar is compared as text. */
        boolean hasKey(Tokens expression) {
            boolean isCast = expression.has(expression.size() - 3, ":", ":", "text");
            Tokens column = (isCast ? expression.slice(0, expression.size() - 3) : expression).unwrapped();
            return column.size() == 3 && isKeyAt(column, 0);
        }

        boolean isKeyAt(Tokens tokens, int at) {
            return tokens.has(at + 1, ".")
                    && tokens.name(at).equals(alias)
                    && tokens.name(at + 2).equals(table.key());
        }
    }

    private final Select select;
    private final Tokens from;
    private final List<Source> sharded = new ArrayList<>();
    private int tables;

    private ColocatedJoin(Select select) {
        this.select = select;
        this.from = select.get(Clause.FROM);
    }

    /** Empty for any other FROM clause, and for one with other joins than inner and left ones from left to right. */
    static Optional<ColocatedJoin> of(Select select) {
        var join = new ColocatedJoin(select);
        return join.read() ? Optional.of(join) : Optional.empty();
    }

    /** PostgreSQL prints {@code ((a JOIN b ON (…)) LEFT JOIN c x USING (…)), d}. */
    private boolean read() {
        int at = 0;
        while (true) {
            while (from.has(at, "(") && !from.has(at - 1, "join")) {
                at++;
            }
            Source source = sourceAt(at);
            if (source == null || (source.table.isSharded() && !isColocated(source))) {
                return false;
            }
            tables++;
            if (source.table.isSharded()) {
                sharded.add(source);
            }
            at = from.hasAny(source.end, "on", "using") ? from.after(source.end + 1) : source.end;
            at += from.has(at, ")") ? 1 : 0;
            at += from.hasAny(at, "left", "cross") ? 1 : 0;
            if (!from.hasAny(at, ",", "join")) {
                return at == from.size() && !sharded.isEmpty();
            }
            at++;
        }
    }

    private @Nullable Source sourceAt(int start) {
        int nameEnd = from.afterName(start);
        String name = from.slice(start, nameEnd).toString();
        boolean hasAlias = !from.name(nameEnd).isEmpty()
                && !from.hasAny(nameEnd, "on", "using", "join", "left", "right", "full", "cross");
        int end = hasAlias ? nameEnd + 1 : nameEnd;
        return select.tables().stream()
                .filter(table -> table.name().equals(name))
                .findAny()
                .map(table -> new Source(table, from.name(end - 1), start, end, from.has(start - 2, "left", "join")))
                .orElse(null);
    }

    /** Without a sharded table on its left, a LEFT JOIN would give its unmatched rows once for each range. */
    private boolean isColocated(Source source) {
        if (sharded.isEmpty()) {
            return !source.isNullable;
        }
        if (source.table.distribution() != distribution()) {
            return false;
        }
        Tokens condition = from.inside(source.end + 1);
        String key = source.table.key();
        boolean usesKey = from.has(source.end, "using")
                && from.split(",").size() == 1
                && condition.split(",").stream()
                        .anyMatch(column -> column.name(0).equals(key))
                && sharded.stream().anyMatch(earlier -> earlier.table.key().equals(key));
        return usesKey
                || (from.has(source.end, "on") && equatesKeys(condition, source))
                || (!source.isNullable && equatesKeys(select.get(Clause.WHERE), source));
    }

    private boolean equatesKeys(Tokens condition, Source source) {
        Deque<Tokens> open = new ArrayDeque<>(List.of(condition));
        while (!open.isEmpty()) {
            Tokens next = open.pop().unwrapped();
            List<Tokens> sides = next.split("=");
            if (next.find("and") < next.size()) {
                open.addAll(next.split("and"));
            } else if (sides.size() == 2
                    && sides.stream().anyMatch(source::hasKey)
                    && sharded.stream().anyMatch(earlier -> sides.stream().anyMatch(earlier::hasKey))) {
                return true;
            }
        }
        return false;
    }

    long distribution() {
        return sharded.getFirst().table.distribution();
    }

    /** Its table, unless it has several. */
    Optional<Source> only() {
        return tables == 1 ? Optional.of(sharded.getFirst()) : Optional.empty();
    }

    /** Whether all rows with the same value of this expression are in one range. */
    boolean determinesRange(Tokens expression) {
        return sharded.stream().anyMatch(source -> !source.isNullable && source.hasKey(expression));
    }

    /** Whether a shard key occurs in the expression. */
    boolean isKeyIn(Tokens expression) {
        return IntStream.range(0, expression.size())
                .anyMatch(at -> sharded.stream().anyMatch(source -> source.isKeyAt(expression, at)));
    }

    /** The clause with the partitions of one range. If that has moved, they no longer exist. */
    String within(Range range) {
        Tokens.Edit edit = from.edit();
        for (Source source : sharded) {
            edit.replace(source.start, source.end, source.table.nameWithin(range) + " " + Names.quoted(source.alias));
        }
        return edit.toString();
    }
}
