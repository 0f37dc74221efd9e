package io.omnisql.router.catalog;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The map of a sharded database. Its ranges have neither a gap nor an overlap.
 *
 * @param version rises with each change of the map or the schema
 * @param nextId the lowest id that no table and no range has had
 * @param ranges within a distribution in the order of their keys
 */
public record Layout(long version, long nextId, List<Member> members, List<Range> ranges, List<ShardedTable> tables) {
    /** The group with the tables that are not sharded, the lock for changes, and the catalogs that clients see. */
    public static final int FIRST_GROUP = 1;

    /** Each range is a partition in every group. */
    public static final int RANGES_MAX = 256;

    /** Throws {@link SqlFailure} if some key has no range, or several. */
    public Layout {
        for (List<Range> chain : ranges.stream()
                .collect(Collectors.groupingBy(Range::distribution))
                .values()) {
            String reached = null;
            for (int i = 0; i < chain.size(); i++) {
                Range range = chain.get(i);
                if (!Objects.equals(range.lower(), reached) || (range.upper() == null) != (i == chain.size() - 1)) {
                    throw new SqlFailure("XX001", "the map has a gap or an overlap at range " + range.id());
                }
                reached = range.upper();
            }
            if (chain.size() > RANGES_MAX) {
                throw new SqlFailure(
                        SqlState.PROGRAM_LIMIT_EXCEEDED, "a table can have at most " + RANGES_MAX + " ranges");
            }
        }
    }

    /** The numbers of the groups that have the schema, in ascending order. */
    public List<Integer> groups() {
        return members.stream()
                .filter(member -> member.state() != Member.State.REMOVED)
                .map(Member::number)
                .toList();
    }

    /** The group with this number. */
    public Optional<Member> member(int number) {
        return members.stream().filter(member -> member.number() == number).findFirst();
    }

    /** The ranges of a distribution. */
    public List<Range> rangesOf(long distribution) {
        return ranges.stream()
                .filter(range -> range.distribution() == distribution)
                .toList();
    }

    /** The tables of a distribution. */
    public List<ShardedTable> tablesOf(long distribution) {
        return tables.stream()
                .filter(table -> table.distribution() == distribution)
                .toList();
    }

    /** The distributions that have tables. */
    public List<Long> distributions() {
        return tables.stream().map(ShardedTable::distribution).distinct().toList();
    }

    /** The range of a key. PostgreSQL compares, in this session. */
    public Range rangeOf(ShardedTable table, String key, Backend session) throws IOException {
        List<Range> chain = rangesOf(table.distribution());
        List<String> bounds =
                chain.stream().map(Range::upper).filter(Objects::nonNull).toList();
        Row found = session.row(
                "SELECT pg_catalog.width_bucket($1::%1$s, $2::%1$s[])".formatted(table.keyType()),
                key,
                Sql.array(bounds));
        return chain.get((int) found.number(0));
    }

    /** With a group added or changed. */
    public Layout with(Member changed) {
        List<Member> all = Stream.concat(
                        members.stream().filter(member -> member.number() != changed.number()), Stream.of(changed))
                .sorted(Comparator.comparingInt(Member::number))
                .toList();
        return new Layout(version, nextId, all, ranges, tables);
    }

    /** With these ranges in place of another; at the end if that is null. Their ids count as used. */
    public Layout replacing(@Nullable Range old, List<Range> pieces) {
        List<Range> all = new ArrayList<>(ranges);
        int at = old == null ? all.size() : all.indexOf(old);
        all.remove(old);
        all.addAll(at, pieces);
        long highest = pieces.stream().mapToLong(Range::id).max().orElse(nextId);
        return new Layout(version, Math.max(nextId, highest + 1), members, all, tables);
    }

    /** Without the ranges of dropped tables. */
    public Layout withoutUnused() {
        List<Long> used = distributions();
        List<Range> kept = ranges.stream()
                .filter(range -> used.contains(range.distribution()))
                .toList();
        return new Layout(version, nextId, members, kept, tables);
    }

    /** With the next version. */
    public Layout next() {
        return new Layout(version + 1, nextId, members, ranges, tables);
    }

    /** Reads the copy of this session's group. */
    public static Layout read(Backend system) throws IOException {
        return Json.read(system.row("SELECT omnisql.layout()").text(0), Layout.class);
    }
}
