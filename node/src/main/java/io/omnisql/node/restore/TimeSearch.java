package io.omnisql.node.restore;

import io.omnisql.backup.archive.ClockOffset;
import io.omnisql.backup.archive.DamagedObject;
import io.omnisql.backup.archive.Prefetch;
import io.omnisql.backup.archive.WalArchive;
import io.omnisql.backup.archive.WalPosition;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.node.backup.JobProgress;
import io.omnisql.node.replication.wal.InvalidWal;
import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.node.replication.wal.WalParser;
import java.io.IOException;
import java.time.Instant;
import java.util.Iterator;
import java.util.stream.LongStream;
import org.jboss.logging.Logger;

/**
 * Reads the archived WAL to find the position of a time, which {@link TimePosition} decides. PostgreSQL's {@code recovery_target_time}
 * replays up to the first later commit. By then DROP DATABASE has deleted its files, and setval has changed its sequence.
 */
final class TimeSearch {
    private static final Logger LOG = Logger.getLogger(TimeSearch.class);
    private static final String KEY = RestoreSettings.KEY;

    private final RestorePlan plan;
    private final RestorePlan.AtTime target;
    private final TimePosition position;
    private final WalParser parser;

    TimeSearch(PostgresVersion version, RestorePlan plan, RestorePlan.AtTime target) {
        this.plan = plan;
        this.target = target;
        this.position = new TimePosition(plan.backup(), target, this::recordEnd);
        this.parser = new WalParser(version, plan.backup().startLsn().bytes(), 0, position);
    }

    private long recordEnd() {
        return parser.end();
    }

    /** Throws if no position has exactly the data of the target, and names a target that works then. */
    WalPosition run(WalArchive archive, JobProgress progress) throws IOException {
        read(archive, progress);
        TimePosition.Result result = position.result();
        // Clocks that differ also make the archive's date of completeness early.
        if (!position.hasLater() && target.ifMissing().isPresent() && !(result instanceof TimePosition.Uncertain)) {
            throw new IOException(target.ifMissing().get());
        }
        return switch (result) {
            case TimePosition.Found(long end) -> {
                warnIfCorrected(target.clocks().at(end));
                yield new WalPosition(end);
            }
            case TimePosition.WithinBackup _ ->
                throw new IOException("base backup " + plan.backup().id() + " has a transaction that ended after "
                        + target.time() + "; set " + KEY + ".backup to an earlier one");
            case TimePosition.WithinDrop(Instant before) ->
                throw new IOException("DROP DATABASE was running at " + target.time()
                        + ", and had made its database unusable. To keep the database, set " + KEY + ".target-time="
                        + before + ". Otherwise choose a time after the end of that statement");
            case TimePosition.Uncertain(long from, long until) ->
                throw new IOException(
                        "a leader's clock was wrong, or differed from another member's, so the transactions from "
                                + describe(archive, from)
                                + " to " + describe(archive, until) + " may have ended before or after " + target.time()
                                + ". Set " + KEY + ".target-index to an index of that range instead");
        };
    }

    /** The user may have taken the target from that clock, as from now() or the leader's log. */
    private void warnIfCorrected(ClockOffset offset) {
        if (!offset.equals(ClockOffset.NONE)) {
            LOG.warnf(
                    "The target is taken as the cluster's time, from which the leader's clock differed: target=%s aheadSecondsMin=%d aheadSecondsMax=%d",
                    target.time(), offset.minMillis() / 1000, offset.maxMillis() / 1000);
        }
    }

    private static String describe(WalArchive archive, long end) throws IOException {
        var position = new WalPosition(end);
        return archive.indexAt(position).map(index -> "log index " + index).orElse("position " + position);
    }

    /** WAL after the first later transaction may be damaged. */
    private void read(WalArchive archive, JobProgress progress) throws IOException {
        long start = parser.position();
        Iterator<Long> numbers =
                LongStream.rangeClosed(plan.firstSegment(), plan.lastSegment()).iterator();
        try (var segments = new Prefetch<>(numbers, WalFeed.FETCHES, number -> plan.read(archive, number))) {
            while (parser.position() < position.neededEnd() && segments.hasNext()) {
                progress.report(
                        Restoration.SEARCHING,
                        parser.position() - start,
                        plan.end().bytes() - start);
                parser.read(segments.next().position((int) (parser.position() % Lsn.SEGMENT_BYTES)));
            }
        } catch (InvalidWal e) {
            if (!position.hasLater()) {
                throw new IOException("the archived WAL is damaged: " + e.getMessage(), e);
            }
        } catch (DamagedObject e) {
            if (!position.hasLater()) {
                throw e;
            }
        }
    }
}
