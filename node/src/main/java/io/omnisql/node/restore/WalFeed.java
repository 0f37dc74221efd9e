package io.omnisql.node.restore;

import io.omnisql.backup.archive.WalArchive;
import io.omnisql.backup.archive.WalPosition;
import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.postgres.server.WalSpool;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Fetches the WAL of a plan a few segments ahead of PostgreSQL, so that the disk need not hold all of it. For PostgreSQL the WAL ends
 * where the plan ends, or before a segment that cannot be fetched. Used by one thread.
 */
final class WalFeed implements AutoCloseable {
    private static final int SEGMENTS_AHEAD = 6;
    private static final int TIMELINE_DIGITS = 8;

    /** Each fetch holds a segment and its compressed form in the heap. */
    private static final int FETCHES = Math.clamp(Runtime.getRuntime().maxMemory() / (16L * Lsn.SEGMENT_BYTES), 1, 4);

    private final WalArchive archive;
    private final WalSpool spool;
    private final RestorePlan plan;
    private final long first;
    private final long last;
    private final ExecutorService fetchers = Executors.newFixedThreadPool(
            FETCHES, Thread.ofPlatform().name("restore-wal").factory());
    private final ConcurrentNavigableMap<Long, IOException> failures = new ConcurrentSkipListMap<>();
    private long nextFetched;
    private long nextTaken;

    WalFeed(WalArchive archive, WalSpool spool, RestorePlan plan) throws IOException {
        this.archive = archive;
        this.spool = spool;
        this.plan = plan;
        this.first = plan.backup().startLsn().segment();
        this.last = new WalPosition(plan.end().bytes() - 1).segment();
        this.nextFetched = first;
        this.nextTaken = first;
        spool.announce(name(first));
    }

    /** The name of a segment without its timeline. */
    static String name(long segment) {
        return Lsn.fileName(0, segment * Lsn.SEGMENT_BYTES).substring(TIMELINE_DIGITS);
    }

    /** Starts the fetches that are due. Does not wait. */
    void advance() throws IOException {
        while (nextTaken < nextFetched && !spool.holds(name(nextTaken))) {
            nextTaken++;
        }
        // PostgreSQL reads the backup's checkpoint first, which may be many segments after the start of the replay.
        long until = Math.min(
                last,
                Math.max(nextTaken + SEGMENTS_AHEAD, plan.backup().endLsn().segment()));
        for (; nextFetched <= until; nextFetched++) {
            long segment = nextFetched;
            if (segment < last) {
                spool.announce(name(segment + 1)); // Before PostgreSQL can ask for it.
            }
            fetchers.execute(() -> fetch(segment));
        }
    }

    private void fetch(long segment) {
        try {
            byte[] bytes = read(segment);
            spool.deliver(name(segment), out -> out.write(bytes));
        } catch (IOException | RuntimeException e) {
            failures.put(segment, e instanceof IOException known ? known : new IOException(e.toString(), e));
            try {
                spool.withdraw(name(segment));
            } catch (IOException unwritable) {
                throw new UncheckedIOException(unwritable);
            }
        }
    }

    /** The bytes of a segment, with zeros from the end of the plan on. */
    byte[] read(long segment) throws IOException {
        long start = segment * Lsn.SEGMENT_BYTES;
        int needed = (int) Math.min(Lsn.SEGMENT_BYTES, plan.end().bytes() - start);
        Optional<WalArchive.Segment> found = archive.readSegment(segment);
        int length = found.map(WalArchive.Segment::length).orElse(0);
        if (length < needed) {
            throw new IOException(Planner.lack(new WalPosition(start + length)));
        }
        byte[] bytes = found.orElseThrow().bytes();
        Arrays.fill(bytes, needed, bytes.length, (byte) 0);
        return bytes;
    }

    /** The number of segments that PostgreSQL has taken. */
    long taken() {
        return nextTaken - first;
    }

    long total() {
        return last - first + 1;
    }

    /** Throws the failure of the earliest segment that could not be fetched, if there is one. */
    void checkFetches() throws IOException {
        Map.Entry<Long, IOException> earliest = failures.firstEntry();
        if (earliest != null) {
            throw earliest.getValue();
        }
    }

    @Override
    public void close() {
        var _ = fetchers.shutdownNow();
        fetchers.close();
    }
}
