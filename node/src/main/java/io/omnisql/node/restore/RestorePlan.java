package io.omnisql.node.restore;

import io.omnisql.backup.archive.BaseBackup;
import io.omnisql.backup.archive.WalArchive;
import io.omnisql.backup.archive.WalPosition;
import io.omnisql.node.replication.wal.Lsn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** What a restore reads: a base backup, and the WAL from its start to {@code end} at most. */
record RestorePlan(BaseBackup backup, WalPosition end, Stop stop) {
    /** Where the replay stops. */
    sealed interface Stop {}

    /** At the end of the plan. */
    record AtEnd() implements Stop {}

    /** At a restore point that PostgreSQL must find. {@code ifMissing} says why the restore fails if the WAL ends first. */
    record AtName(String name, String ifMissing) implements Stop {}

    /**
     * Where a {@link TimeSearch} ends.
     *
     * @param ifMissing empty if the WAL is complete until then, so that no later commit is needed
     * @param dates what the archive knows about the age of its WAL
     * @param clocks translates the dates in the WAL to the cluster's time
     */
    record AtTime(Instant time, Optional<String> ifMissing, List<Dated> dates, LeaderClocks clocks) implements Stop {}

    /** The WAL before this position existed at this time, by other clocks than the leader's alone. */
    record Dated(WalPosition end, Instant time) {}

    /** A restore that ends exactly at a position. */
    static RestorePlan until(BaseBackup backup, WalPosition end) {
        return new RestorePlan(backup, end, new AtEnd());
    }

    long firstSegment() {
        return backup.startLsn().segment();
    }

    long lastSegment() {
        return new WalPosition(end.bytes() - 1).segment();
    }

    /** The WAL of a segment as far as the plan goes. Zeros follow the buffer's limit. */
    ByteBuffer read(WalArchive archive, long segment) throws IOException {
        long start = segment * Lsn.SEGMENT_BYTES;
        int needed = (int) Math.min(Lsn.SEGMENT_BYTES, end.bytes() - start);
        Optional<WalArchive.Segment> found = archive.readSegment(segment);
        int length = found.map(WalArchive.Segment::length).orElse(0);
        if (length < needed) {
            throw new IOException(Planner.lack(new WalPosition(start + length)));
        }
        byte[] bytes = found.orElseThrow().bytes();
        Arrays.fill(bytes, needed, bytes.length, (byte) 0);
        return ByteBuffer.wrap(bytes, 0, needed);
    }
}
