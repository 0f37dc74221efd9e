package io.omnisql.node.replication.decided;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.session.cluster.Term;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Follows the decided log through four stages: decided, durable in this node's log, applied by its PostgreSQL, and flushed by that. A standby
 * gets only the second stage, and the log keeps everything after the last. Thread-safe; no method waits for a disk.
 */
public final class WalProgress {
    /** Beyond this many stages in a queue, every second one is dropped. The others only make the reported progress coarser. */
    private static final int QUEUE_MAX = 1 << 16;

    private final PostgresVersion version;
    private final Events events;
    private final Map<Long, EndedEpoch> endedEpochs = new ConcurrentHashMap<>();
    private volatile Stage decided;
    private volatile Stage durable;
    private volatile Stage applied;
    private volatile Stage flushed;
    private volatile LogPoint base;
    private volatile boolean mayHaveServed;

    // Guarded by this.
    private final Deque<Stage> notDurable = new ArrayDeque<>();
    private final Deque<Stage> notApplied = new ArrayDeque<>();
    private final Deque<Stage> notFlushed = new ArrayDeque<>();
    private DecidedWal wal;
    private long appliedPosition;
    private long flushedPosition;

    /** The first {@code index} entries, what they amount to, and the end of their WAL including an incomplete record. */
    public record Stage(long index, LogPoint point, long received) {}

    private record EndedEpoch(long end, long index) {}

    /** Receives what happens in the log, before {@link #decided()} shows it. Called with a lock held, so it must only enqueue. */
    public interface Events {
        /** Ignores all events. */
        Events NONE = new Events() {};

        /** A transaction has committed in the last of the first {@code index} entries. */
        default void committed(int transaction, long index) {}

        /** See {@link RecordListener#catalogChanged}. */
        default void catalogChanged(long index) {}

        /** See {@link RecordListener#message}. */
        default void message(int transaction, ByteBuffer content) {}

        /** See {@link RecordListener#dropped}. */
        default void dropped(ByteBuffer processIds, long index) {}

        /** See {@link DecidedWal.Listener#opened}. */
        default void opened(Term term) {}

        /** A snapshot has replaced entries that this node never saw. */
        default void skipped() {}
    }

    /** Starts at a point up to which this node's PostgreSQL has the WAL. */
    public WalProgress(PostgresVersion version, LogPoint base, Events events) {
        this.version = version;
        this.events = events;
        this.base = base;
        this.mayHaveServed = !base.timelines().isEmpty();
        this.wal = new DecidedWal(version, base, new Forwarder());
        this.decided = new Stage(base.slot(), base, base.end());
        this.durable = decided;
        this.applied = decided;
        this.flushed = decided;
    }

    /** The version of the PostgreSQL that writes this WAL. */
    public PostgresVersion version() {
        return version;
    }

    /** Takes decided entries, and skips those that it knows. Throws {@link IllegalStateException} at a gap. */
    public synchronized void add(long from, List<Entry> entries) {
        if (from > wal.index()) {
            throw new IllegalStateException("Entry " + from + " follows entry " + (wal.index() - 1));
        }
        if (from + entries.size() > wal.index()) {
            entries.subList((int) (wal.index() - from), entries.size()).forEach(wal::add);
            decided = new Stage(wal.index(), wal.point(), wal.received());
            enqueue(notDurable, decided);
        }
    }

    /** The decided entries below this index are durable in this node's log. */
    public synchronized void durableUntil(long index) {
        while (!notDurable.isEmpty() && notDurable.element().index() <= index) {
            durable = notDurable.remove();
            enqueue(notApplied, durable);
        }
        advance(appliedPosition, flushedPosition);
    }

    /** This node's standby has the decided WAL up to this position durably, and shows it. */
    public synchronized void appliedUntil(long position) {
        advance(position, position);
    }

    private void advance(long position, long flushedUntil) {
        appliedPosition = position;
        flushedPosition = flushedUntil;
        while (!notApplied.isEmpty() && notApplied.element().point().end() <= position) {
            applied = notApplied.remove();
            enqueue(notFlushed, applied);
        }
        while (!notFlushed.isEmpty() && notFlushed.element().point().end() <= flushedUntil) {
            flushed = notFlushed.remove();
        }
    }

    /**
     * This node's primary is the source of this epoch, so it has all WAL that counts in it. That holds after the epoch too: its last WAL
     * may be decided together with a change of members, and a new member then needs a snapshot that covers both.
     *
     * @param flushedUntil the primary would lose its later WAL in a power cut
     */
    public synchronized void appliedByPrimary(long epoch, long flushedUntil) {
        long position = Math.max(appliedPosition, countsUntil(epoch, decided.point()));
        advance(position, Math.min(position, flushedUntil));
    }

    private static void enqueue(Deque<Stage> queue, Stage stage) {
        if (queue.size() >= QUEUE_MAX) {
            for (int pairs = queue.size() / 2; pairs > 0; pairs--) {
                queue.remove();
                queue.add(queue.remove());
            }
        }
        queue.add(stage);
    }

    /** Continues at the point of an installed snapshot, unless the log has reached it. */
    public synchronized void skipTo(LogPoint point) {
        if (point.slot() > wal.index()) {
            events.skipped();
            mayHaveServed = true;
            wal = new DecidedWal(version, point, new Forwarder());
            notDurable.clear();
            notApplied.clear();
            notFlushed.clear();
            decided = new Stage(point.slot(), point, point.end());
            durable = decided;
            applied = decided;
            flushed = decided;
            rebase(point);
        }
    }

    /** The entries before this applied point may be trimmed from now on. */
    public synchronized void rebase(LogPoint point) {
        if (point.slot() > base.slot()) {
            base = point;
            endedEpochs.values().removeIf(epoch -> epoch.index() <= point.slot());
        }
    }

    /** All entries that this node knows as decided. */
    public Stage decided() {
        return decided;
    }

    /** The decided entries that are durable in this node's log. */
    public Stage durable() {
        return durable;
    }

    /** The durable entries whose complete records this node's PostgreSQL has. */
    public Stage applied() {
        return applied;
    }

    /** The applied entries whose records this node's PostgreSQL still has after a power cut. */
    public Stage flushed() {
        return flushed;
    }

    /**
     * The latest point from which this node could keep its log. A node that has applied no WAL keeps everything: the creator of a new
     * cluster's only data may need the first entries, and nobody could give it a snapshot.
     */
    public LogPoint trimmable() {
        LogPoint point = flushed.point();
        return point.timelines().isEmpty() ? base : point;
    }

    /** Whether the {@link LogEntry.NewTimeline} of this epoch is decided. Meant for the current epoch of this node's leadership. */
    public synchronized boolean hasAnnouncedTimeline(long epoch) {
        return wal.announcingEpoch() == epoch;
    }

    /**
     * Whether this node has seen the log from before its first timeline, and no term in it. A point alone cannot tell, because it forgets
     * the term when another leader begins an epoch.
     */
    public boolean isBeforeFirstTerm() {
        return !mayHaveServed;
    }

    /** The point from which this node keeps its log. */
    public LogPoint base() {
        return base;
    }

    /** The position up to which the bytes of an epoch count; 0 for an epoch that never counted or that ended before the base. */
    long countsUntil(long epoch, LogPoint known) {
        EndedEpoch ended = endedEpochs.get(epoch);
        return epoch == known.epoch() ? known.end() : ended == null ? 0 : Math.min(ended.end(), known.end());
    }

    private final class Forwarder implements DecidedWal.Listener {
        @Override
        public void committed(int transaction) {
            events.committed(transaction, wal.index());
        }

        @Override
        public void catalogChanged() {
            events.catalogChanged(wal.index());
        }

        @Override
        public void message(int transaction, ByteBuffer content) {
            events.message(transaction, content);
        }

        @Override
        public void dropped(ByteBuffer processIds) {
            events.dropped(processIds, wal.index());
        }

        @Override
        public void opened(Term term) {
            mayHaveServed = true;
            events.opened(term);
        }

        @Override
        public void epochEnded(long epoch, long end) {
            endedEpochs.put(epoch, new EndedEpoch(end, wal.index()));
        }
    }
}
