package io.omnisql.node.restore;

import io.omnisql.backup.archive.WalArchive;
import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.postgres.server.WalSpool;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Fetches the WAL of a plan a few segments ahead of PostgreSQL, so that the disk need not hold all of it. For PostgreSQL the WAL ends
 * where the plan ends, or before a segment that cannot be fetched. Used by one thread.
 */
final class WalFeed implements AutoCloseable {
    private static final int SEGMENTS_AHEAD = 6;
    private static final int TIMELINE_DIGITS = 8;

    /** Each fetch holds a segment and its compressed form in the heap. */
    static final int FETCHES = Math.clamp(Runtime.getRuntime().maxMemory() / (16L * Lsn.SEGMENT_BYTES), 1, 4);

    private final WalArchive archive;
    private final WalSpool spool;
    private final RestorePlan plan;
    private final long first;
    private final long last;
    private final long checkpointEnd;
    private final AtomicInteger fetches = new AtomicInteger();
    private final ExecutorService fetchers = Executors.newFixedThreadPool(
            FETCHES, Thread.ofPlatform().name("restore-wal").factory());
    private final ConcurrentNavigableMap<Long, IOException> failures = new ConcurrentSkipListMap<>();
    private long nextFetched;
    private long nextTaken;

    /** The replay begins in segment {@code from}. Before that PostgreSQL reads a checkpoint record, which ends by segment {@code checkpointEnd}. */
    WalFeed(WalArchive archive, WalSpool spool, RestorePlan plan, long from, long checkpointEnd) throws IOException {
        this.archive = archive;
        this.spool = spool;
        this.plan = plan;
        this.first = plan.firstSegment();
        this.last = plan.lastSegment();
        this.checkpointEnd = checkpointEnd;
        this.nextFetched = from;
        this.nextTaken = from;
        spool.announce(name(from));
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
        long until = Math.min(last, Math.max(nextTaken + SEGMENTS_AHEAD, checkpointEnd));
        for (; nextFetched <= until; nextFetched++) {
            long segment = nextFetched;
            if (segment < last) {
                spool.announce(name(segment + 1)); // Before PostgreSQL can ask for it.
            }
            fetches.incrementAndGet();
            fetchers.execute(() -> fetch(segment));
        }
    }

    private void fetch(long segment) {
        try {
            @SuppressWarnings("ByteBufferBackingArray") // The array is the whole segment.
            byte[] bytes = plan.read(archive, segment).array();
            spool.deliver(name(segment), out -> out.write(bytes));
        } catch (IOException | RuntimeException e) {
            failures.put(segment, e instanceof IOException known ? known : new IOException(e.toString(), e));
            try {
                spool.withdraw(name(segment));
            } catch (IOException unwritable) {
                throw new UncheckedIOException(unwritable);
            }
        } finally {
            fetches.decrementAndGet();
        }
    }

    /** Whether PostgreSQL may be waiting for the store. */
    boolean isFetching() {
        return fetches.get() > 0;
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
