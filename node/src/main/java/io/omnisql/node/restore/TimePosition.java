package io.omnisql.node.restore;

import static io.omnisql.base.time.ClusterTime.TOLERANCE;

import io.omnisql.backup.archive.BaseBackup;
import io.omnisql.backup.archive.ClockOffset;
import io.omnisql.node.replication.wal.TimeListener;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides where a restore to a time ends: after the last transaction before the first one that ended later. Their dates come from the
 * clock of one leader, so it corrects them by the recorded offset. Not every leader can record one, so it also checks them against those
 * that follow, and against the archive's own. Positions are in bytes.
 */
final class TimePosition implements TimeListener {
    private final BaseBackup backup;
    private final RestorePlan.AtTime target;
    private final LongSupplier recordEnd;

    /** The running DROP DATABASE statements by their transaction, each with the earliest date that follows its start. */
    private final Map<Integer, Instant> drops = new HashMap<>();

    private long kept;

    /** Empty unless a drop was running at {@link #kept}. */
    private Optional<Instant> dropped = Optional.empty();

    /** The end of the last transaction that may belong before the target, although it has a later date or follows one. */
    private long uncertain;

    private @Nullable Later later;

    /** The first transaction with a credible date after the target. */
    private record Later(long end, Instant time) {}

    /** The decision. */
    sealed interface Result {}

    /** The restore ends here. */
    record Found(long end) implements Result {}

    /** The base backup cannot end before a later transaction. */
    record WithinBackup() implements Result {}

    /** A database would be half dropped. A restore to {@code before} keeps it. */
    record WithinDrop(Instant before) implements Result {}

    /** The dates do not tell which transactions between these positions precede the target. */
    record Uncertain(long from, long until) implements Result {}

    /** {@code recordEnd} returns the end of the record that is being reported. */
    TimePosition(BaseBackup backup, RestorePlan.AtTime target, LongSupplier recordEnd) {
        this.backup = backup;
        this.target = target;
        this.recordEnd = recordEnd;
    }

    /** Whether a transaction proves that the WAL reaches the target. */
    boolean hasLater() {
        return later != null;
    }

    /** How far the WAL must be read, as far as that is known yet: up to a date of the archive that follows the later transaction. */
    long neededEnd() {
        return Optional.ofNullable(later)
                .flatMap(first -> earliestDateAfter(first.end))
                .map(dated -> dated.end().bytes())
                .orElse(Long.MAX_VALUE);
    }

    /** Call it when the needed WAL was reported. */
    Result result() {
        long end = Math.max(kept, consistent());
        if (later != null && later.end <= consistent()) {
            return new WithinBackup();
        }
        if (uncertain > end) {
            return new Uncertain(end, uncertain);
        }
        return dropped.<Result>map(since -> new WithinDrop(since.minus(1, ChronoUnit.MICROS)))
                .orElse(new Found(end));
    }

    private long consistent() {
        return backup.endLsn().bytes();
    }

    @Override
    public void ended(int transaction, Instant date) {
        long end = recordEnd.getAsLong();
        ClockOffset offset = target.clocks().at(end);
        Instant earliest = offset.earliest(date);
        Instant latest = offset.latest(date);
        drops.remove(transaction);
        if (later != null) {
            if (latest.isBefore(later.time.minus(TOLERANCE)) && !isBehind(latest) && isFirstOrEarlier(latest)) {
                uncertain = end;
            }
        } else if (!latest.isAfter(target.time())) {
            keep(earliest, latest);
        } else if (!earliest.isAfter(target.time()) || isAhead(end, earliest)) {
            uncertain = end;
            keepIfWithinBackup();
        } else {
            later = new Later(end, earliest);
        }
    }

    /** After the clock went back, the first date bounds the wrong ones, and further ones matter only until the target. */
    private boolean isFirstOrEarlier(Instant time) {
        return later != null && (uncertain < later.end || !time.isAfter(target.time()));
    }

    @Override
    public void prepared(Instant date) {
        ClockOffset offset = target.clocks().at(recordEnd.getAsLong());
        if (later == null && !offset.latest(date).isAfter(target.time())) {
            keep(offset.earliest(date), offset.latest(date));
        }
    }

    @Override
    public void dropBegan(int transaction) {
        if (later == null) {
            drops.put(transaction, recordEnd.getAsLong() <= consistent() ? backup.finishedAt() : Instant.MAX);
            keepIfWithinBackup();
        }
    }

    @Override
    public void restarted() {
        drops.clear();
        keepIfWithinBackup();
    }

    /** A credible date also settles the uncertain transactions before it. */
    private void keep(Instant earliest, Instant latest) {
        if (uncertain > Math.max(kept, consistent()) && isBehind(latest)) {
            uncertain = recordEnd.getAsLong();
            return;
        }
        drops.replaceAll((_, since) -> Collections.min(List.of(since, earliest)));
        keepRecord();
    }

    private void keepIfWithinBackup() {
        if (later == null && recordEnd.getAsLong() <= consistent()) {
            keepRecord();
        }
    }

    private void keepRecord() {
        kept = recordEnd.getAsLong();
        dropped = drops.values().stream().min(Comparator.naturalOrder());
    }

    private boolean isAhead(long end, Instant time) {
        return earliestDateAfter(end)
                .filter(dated -> time.isAfter(dated.time().plus(TOLERANCE)))
                .isPresent();
    }

    private boolean isBehind(Instant time) {
        return time.isBefore(backup.startedAt().minus(TOLERANCE));
    }

    private Optional<RestorePlan.Dated> earliestDateAfter(long end) {
        return target.dates().stream()
                .filter(dated -> dated.end().bytes() >= end)
                .min(Comparator.comparing(RestorePlan.Dated::time));
    }
}
