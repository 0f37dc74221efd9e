package io.omnisql.router.change;

import static java.util.Objects.requireNonNull;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.catalog.HistoryEntry;
import io.omnisql.router.catalog.Json;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Member;
import io.omnisql.router.catalog.Range;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.RowCopy;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** {@code omnisql.shard_table}: partitions a table in all groups and copies its rows to their ranges, in the client's transaction. */
public final class TableSharding {
    private final Groups groups;
    private final SchemaChange change;
    private final Map<Integer, Backend> sessions;
    private final Backend first;

    /** @param sessions the client's, in all groups, in an open transaction in which the guards are off */
    public TableSharding(Groups groups, SchemaChange change, Map<Integer, Backend> sessions) {
        this.groups = groups;
        this.change = change;
        this.sessions = sessions;
        this.first = requireNonNull(sessions.get(Layout.FIRST_GROUP));
    }

    /** Shards at these bounds, an array in text form, or like another table. */
    public void run(String table, String key, @Nullable String bounds, @Nullable String other) throws IOException {
        first.query("SELECT omnisql.check_shardable($1, $2)", table, key);
        Row found = first.row("SELECT * FROM omnisql.key_of($1, $2)", table, key);
        String name = found.text(0);
        String type = found.text(1);
        long id = change.layout().nextId();
        List<Range> ranges;
        if (other != null) {
            ranges = rangesOf(other, type, bounds);
            change.addRanges(List.of());
        } else if (bounds != null) {
            ranges = spread(id, checked(bounds, type));
            change.addRanges(ranges);
        } else {
            throw invalid("shard_table needs bounds, or a table to shard this one together with");
        }
        try (var keys = new IdempotencyKeyCopy(groups, Layout.FIRST_GROUP, ranges)) {
            keys.catchUp();
            divide(name, key, id, ranges);
            keys.catchUp();
        }
    }

    private void divide(String name, String key, long id, List<Range> ranges) throws IOException {
        String distribution = Long.toString(ranges.getFirst().distribution());
        String partition = "omnisql.partition_table(%s, %s, %d, %s)"
                .formatted(Sql.literal(name), Sql.literal(key), id, distribution);
        Map<Integer, String> lastSteps = new HashMap<>();
        for (Map.Entry<Integer, Backend> session : sessions.entrySet()) {
            lastSteps.put(
                    session.getKey(),
                    session.getValue().row("SELECT " + partition).text(0));
            session.getValue().query("SELECT omnisql.arrange($1, $2, NULL)", distribution, Json.write(ranges));
        }
        for (Range range : ranges) {
            copyRows(name, key, id, range);
        }
        for (Map.Entry<Integer, Backend> session : sessions.entrySet()) {
            session.getValue().query("SELECT omnisql.run_all($1)", lastSteps.get(session.getKey()));
        }
        new SequenceBlocks(List.copyOf(sessions.values())).divide(name);
        String role = first.row("SELECT pg_catalog.current_setting('role')").text(0);
        change.add(new HistoryEntry.Step("SELECT omnisql.run_all(" + partition + ")", Map.of("role", role)));
    }

    private void copyRows(String table, String key, long id, Range range) throws IOException {
        Row parts = first.row(
                "SELECT omnisql.columns($1), omnisql.condition($2, $3, $4)", table, key, range.lower(), range.upper());
        Backend target = requireNonNull(sessions.get(range.group()));
        String from = "omnisql_ranges.unsharded_" + id;
        String to = "omnisql_ranges.t%d_r%d".formatted(id, range.id());
        StorageParameters.copy(first, from, target, to);
        RowCopy.run(
                first,
                "SELECT %s FROM %s WHERE %s".formatted(parts.text(0), from, parts.text(1)),
                target,
                "%s (%s)".formatted(to, parts.text(0)));
    }

    private List<Range> rangesOf(String other, String type, @Nullable String bounds) throws IOException {
        List<Row> found = first.query("SELECT * FROM omnisql.distribution_of($1)", other);
        if (found.isEmpty()) {
            throw invalid("table " + other + " is not sharded");
        }
        if (!found.getFirst().text(1).equals(type)) {
            throw invalid("the key has type %s, but that of %s has type %s"
                    .formatted(type, other, found.getFirst().text(1)));
        }
        List<Range> ranges = change.layout().rangesOf(found.getFirst().number(0));
        if (bounds != null
                && !checked(bounds, type)
                        .equals(ranges.stream().skip(1).map(Range::lower).toList())) {
            throw invalid("table " + other + " has other bounds; leave them out");
        }
        return ranges;
    }

    private List<String> checked(String bounds, String type) throws IOException {
        List<Row> rows = first.query("""
                SELECT bound, bound IS NULL OR bound <= pg_catalog.lag(bound) OVER (ORDER BY position)
                FROM pg_catalog.unnest($1::%s[]) WITH ORDINALITY AS bounds (bound, position) LIMIT %d""".formatted(type, Layout.RANGES_MAX), bounds);
        if (rows.stream().anyMatch(row -> row.flag(1))) {
            throw invalid("the bounds must be in ascending order, without duplicates and NULL");
        }
        return rows.stream().map(row -> row.text(0)).toList();
    }

    private List<Range> spread(long distribution, List<String> bounds) {
        List<Member> takers =
                change.layout().members().stream().filter(Member::takesRanges).toList();
        return IntStream.rangeClosed(0, bounds.size())
                .mapToObj(i -> new Range(
                        distribution + 1 + i,
                        distribution,
                        i == 0 ? null : bounds.get(i - 1),
                        i == bounds.size() ? null : bounds.get(i),
                        takers.get(i % takers.size()).number()))
                .toList();
    }

    private static SqlFailure invalid(String message) {
        return new SqlFailure(SqlState.INVALID_PARAMETER_VALUE, message);
    }
}
