package io.omnisql.node.restore;

import io.omnisql.backup.archive.DamagedObject;
import io.omnisql.backup.archive.Prefetch;
import io.omnisql.backup.archive.WalArchive;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.node.replication.wal.InvalidWal;
import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.node.replication.wal.TimeListener;
import io.omnisql.node.replication.wal.WalParser;
import java.io.IOException;
import java.time.Instant;
import java.util.Iterator;
import java.util.stream.LongStream;

/** Reads archived WAL to learn whether a base backup leads to a restore point that the archive does not list. */
final class RestorePointSearch implements TimeListener {
    private final RestorePlan plan;
    private final String name;
    private final WalParser parser;
    private boolean isFound;

    RestorePointSearch(PostgresVersion version, RestorePlan plan, String name) {
        this.plan = plan;
        this.name = name;
        this.parser = new WalParser(version, plan.backup().startLsn().bytes(), 0, this);
    }

    /** False only if the plan's WAL lacks the point after the end of its backup. Damage may hide it, and the replay then reports that. */
    boolean mayReachPoint(WalArchive archive) throws IOException {
        Iterator<Long> numbers =
                LongStream.rangeClosed(plan.firstSegment(), plan.lastSegment()).iterator();
        try (var segments = new Prefetch<>(numbers, WalFeed.FETCHES, number -> plan.read(archive, number))) {
            while (!isFound && segments.hasNext()) {
                parser.read(segments.next().position((int) (parser.position() % Lsn.SEGMENT_BYTES)));
            }
            return isFound;
        } catch (InvalidWal | DamagedObject e) {
            return true;
        }
    }

    @Override
    public void restorePoint(String found) {
        isFound |= found.equals(name) && parser.end() > plan.backup().endLsn().bytes();
    }

    @Override
    public void ended(int transaction, Instant time) {}

    @Override
    public void prepared(Instant time) {}

    @Override
    public void dropBegan(int transaction) {}

    @Override
    public void restarted() {}
}
