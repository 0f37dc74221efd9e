package io.omnisql.router.change;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.server.Names;
import io.omnisql.router.catalog.Catalog;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Member;
import io.omnisql.router.catalog.Range;
import io.omnisql.router.catalog.ShardedTable;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Splits, moves and rebalances ranges, and keeps the table {@code omnisql.moves}. Thread-safe. */
public final class Ranges {
    private static final Logger LOG = Logger.getLogger(Ranges.class);
    private static final int MOVES_KEPT = 100;
    private static final long SAMPLE_BYTES = 8 << 20;
    private static final int STEPS_MAX = 4 * Layout.RANGES_MAX;

    private final Catalog catalog;
    private final Groups groups;
    private final Sizes sizes;
    private final Balancer balancer;
    private final MeterRegistry metrics;
    private final AtomicInteger running;

    /** It works only when it is called. */
    public Ranges(Catalog catalog, Sizes sizes, Balancer balancer, MeterRegistry metrics) {
        this.catalog = catalog;
        this.groups = catalog.groups();
        this.sizes = sizes;
        this.balancer = balancer;
        this.metrics = metrics;
        this.running = new AtomicInteger();
        Gauge.builder("omnisql.shard.moves.running", running::get).register(metrics);
        // Prometheus sees no increase in the first value of a series.
        List.of("done", "failed").forEach(this::moves);
    }

    @CanIgnoreReturnValue
    private Counter moves(String outcome) {
        return metrics.counter("omnisql.shard.moves", "outcome", outcome);
    }

    /** Moves the range of a key to a group. */
    public void move(long distribution, String key, int target) throws IOException {
        try (Change change = Change.begin(catalog, Change.WAIT)) {
            if (change.layout().member(target).filter(Member::takesRanges).isEmpty()) {
                throw new SqlFailure(
                        SqlState.INVALID_PARAMETER_VALUE, "group " + target + " does not exist, or is being removed");
            }
            Range range = rangeOf(change.layout(), distribution, key);
            if (range.group() != target) {
                replace(change, range, null, target);
            }
        }
    }

    /** Makes a key the beginning of a range. Both parts stay in their group. */
    public void split(long distribution, String key) throws IOException {
        try (Change change = Change.begin(catalog, Change.WAIT)) {
            Range range = rangeOf(change.layout(), distribution, key);
            String type = change.layout().tablesOf(distribution).getFirst().keyType();
            Row bound = groups.ask(
                    Layout.FIRST_GROUP,
                    system -> system.row("SELECT $1::%1$s, $1::%1$s = $2::%1$s".formatted(type), key, range.lower()));
            if (!bound.flag(1)) {
                replace(change, range, bound.text(0), range.group());
            }
        }
    }

    private Range rangeOf(Layout layout, long distribution, String key) {
        ShardedTable table = layout.tablesOf(distribution).stream()
                .findFirst()
                .orElseThrow(() -> new SqlFailure("42P01", "the table has been dropped"));
        return groups.ask(Layout.FIRST_GROUP, system -> layout.rangeOf(table, key, system));
    }

    /** Empties draining groups, splits large ranges, and evens the groups out as far as whole ranges allow. */
    public void rebalance() throws IOException {
        for (int i = 0; i < STEPS_MAX && step(Change.WAIT, true, true); i++) {
            LOG.debugf("Rebalancing: steps=%d", i + 1);
        }
    }

    /** Empties draining groups. */
    void drain() throws IOException {
        for (int i = 0; i < STEPS_MAX && step(Change.WAIT, false, false); i++) {
            LOG.debugf("Draining: steps=%d", i + 1);
        }
    }

    /** Makes one split or move if one is due and no other change is running. Only draining is due unless {@code isAutomatic}. */
    public boolean stepIfDue(boolean isAutomatic) throws IOException {
        Layout layout = catalog.layout().withoutUnused();
        Map<Long, Long> bytes = sizes.byRange();
        boolean isDue = balancer.drain(layout, bytes).isPresent()
                || (isAutomatic
                        && (isFilling(layout)
                                || !balancer.splits(layout, bytes).isEmpty()
                                || balancer.move(layout, bytes, false).isPresent()));
        return isDue && layout.groups().stream().allMatch(groups::isUp) && step(Duration.ZERO, isAutomatic, false);
    }

    private boolean step(Duration wait, boolean balances, boolean isAskedFor) throws IOException {
        try (Change change = Change.begin(catalog, wait)) {
            Layout layout = change.layout();
            Map<Long, Long> bytes = sizes.measure();
            Optional<Balancer.Action> move = balancer.drain(layout, bytes);
            if (move.isEmpty() && balances) {
                for (Balancer.Action split : balancer.splits(layout, bytes)) {
                    String median = median(layout, split.range(), bytes);
                    if (median != null) {
                        replace(change, split.range(), median, split.target());
                        return true;
                    }
                }
                move = balancer.move(layout, bytes, isAskedFor || isFilling(layout));
            }
            if (move.isPresent()) {
                replace(change, move.get().range(), null, move.get().target());
            } else if (balances && isFilling(layout)) {
                change.commit(filled(layout), null, List.of());
                catalog.refresh();
            }
            return move.isPresent();
        }
    }

    private static boolean isFilling(Layout layout) {
        return layout.members().stream().anyMatch(member -> member.state() == Member.State.FILLING);
    }

    private static Layout filled(Layout layout) {
        Layout result = layout;
        for (Member member : layout.members()) {
            if (member.state() == Member.State.FILLING) {
                result = result.with(new Member(member.number(), Member.State.ACTIVE, member.sequenceBlock()));
            }
        }
        return result;
    }

    /** The key that halves a sample of the range's largest table; null if the sample has only one key. */
    private @Nullable String median(Layout layout, Range range, Map<Long, Long> bytes) throws IOException {
        Map<Long, Long> byTable = sizes.all().stream()
                .filter(size -> size.range() == range.id())
                .collect(Collectors.toMap(Sizes.Size::table, Sizes.Size::bytes));
        ShardedTable table = Collections.max(
                layout.tablesOf(range.distribution()),
                Comparator.comparingLong(each -> byTable.getOrDefault(each.id(), 0L)));
        long percent = Math.clamp(100 * SAMPLE_BYTES / Math.max(1, bytes.getOrDefault(range.id(), 1L)), 1, 100);
        try (Backend owner = groups.openAs(range.group(), table.owner())) {
            List<Row> found = owner.execute("""
                    SELECT key FROM (
                      SELECT key, sum(count(*)) OVER (ORDER BY key) - count(*) AS below, sum(count(*)) OVER () AS total
                      FROM (SELECT %s AS key FROM omnisql_ranges.%s TABLESAMPLE SYSTEM (%d)) AS sample GROUP BY key) AS keys
                    WHERE below > 0 ORDER BY abs(total - 2 * below) LIMIT 1""".formatted(Names.quoted(table.key()), table.partition(range), percent));
            return found.isEmpty() ? null : found.getFirst().text(0);
        }
    }

    /** The keys from {@code bound} on, or all for null, go to the target. */
    private void replace(Change change, Range old, @Nullable String bound, int target) throws IOException {
        long id = change.layout().nextId();
        List<Range> pieces = bound == null
                ? List.of(new Range(id, old.distribution(), old.lower(), old.upper(), target))
                : List.of(
                        new Range(id, old.distribution(), old.lower(), bound, old.group()),
                        new Range(id + 1, old.distribution(), bound, old.upper(), target));
        try (var move = new Move(change, old, pieces)) {
            String entry = started(change.layout(), old, pieces);
            running.incrementAndGet();
            try {
                ended(entry, move.run(groups), null);
            } catch (IOException | SqlFailure e) {
                ended(entry, null, String.valueOf(e.getMessage()));
                throw e;
            } finally {
                running.decrementAndGet();
            }
        } finally {
            change.close();
            tidy();
        }
    }

    private String started(Layout layout, Range old, List<Range> pieces) {
        String tables = layout.tablesOf(old.distribution()).stream()
                .map(ShardedTable::qualifiedName)
                .collect(Collectors.joining(", "));
        String targets = Sql.array(
                pieces.stream().map(piece -> Integer.toString(piece.group())).toList());
        LOG.infof("Move started: tables=%s range=%d from=%d to=%s", tables, old.id(), old.group(), targets);
        return groups.ask(Layout.FIRST_GROUP, system -> {
            markInterrupted(system);
            system.execute("DELETE FROM omnisql.moves WHERE id <= (SELECT max(id) FROM omnisql.moves) - " + MOVES_KEPT);
            return system.row(
                            "INSERT INTO omnisql.moves (tables, lower, upper, from_group, to_groups, range_id) VALUES ($1, $2, $3, $4, $5, $6) RETURNING id",
                            tables,
                            old.lower(),
                            old.upper(),
                            Integer.toString(old.group()),
                            targets,
                            Long.toString(old.id()))
                    .text(0);
        });
    }

    /** Under the lock for changes, a move that is still listed as running has lost its router. */
    private static void markInterrupted(Backend system) throws IOException {
        system.execute("""
                UPDATE omnisql.moves SET ended_at = now(), (state, error) = (
                  SELECT CASE count(*) WHEN 0 THEN 'done' ELSE 'failed' END, max('its router was lost'::text) FROM omnisql.range WHERE id = range_id)
                WHERE state = 'running'""");
    }

    private void ended(String entry, @Nullable Duration pause, @Nullable String error) {
        String state = error == null ? "done" : "failed";
        moves(state).increment();
        LOG.infof("Move ended: state=%s pause=%s cause=%s", state, pause, error);
        try {
            groups.ask(
                    Layout.FIRST_GROUP,
                    system -> system.query(
                            "UPDATE omnisql.moves SET state = $2, ended_at = now(), pause = $3, error = $4 WHERE id = $1",
                            entry,
                            state,
                            pause == null ? null : pause.toMillis() + " ms",
                            error));
        } catch (SqlFailure e) {
            LOG.warnf("The end of a move is not recorded: cause=%s", e.getMessage());
        }
    }

    /** Drops what a move has left, also that of a router that is gone, unless another change is running. */
    public void tidyIfDue() {
        String leftovers = """
                SELECT FROM pg_class WHERE relnamespace = 'omnisql_ranges'::regnamespace AND starts_with(relname, 'move_')
                UNION ALL SELECT FROM omnisql.moves WHERE state = 'running'""";
        List<Integer> members = catalog.layout().groups();
        if (members.stream().allMatch(groups::isUp)
                && members.stream()
                        .anyMatch(group -> !groups.ask(group, system -> system.execute(leftovers))
                                .isEmpty())) {
            tidy();
        }
    }

    private void tidy() {
        try {
            catalog.refresh();
            sizes.measure();
            try (var _ = Change.begin(catalog, Duration.ZERO)) {
                groups.ask(Layout.FIRST_GROUP, system -> {
                    markInterrupted(system);
                    return true;
                });
            }
        } catch (IOException | SqlFailure e) {
            LOG.debugf("The tables of a move stay for now: cause=%s", e.getMessage());
        }
    }
}
