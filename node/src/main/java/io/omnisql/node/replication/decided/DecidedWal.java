package io.omnisql.node.replication.decided;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.node.replication.wal.InvalidWal;
import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.node.replication.wal.RecordListener;
import io.omnisql.node.replication.wal.WalParser;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.session.cluster.Term;
import java.util.List;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Derives the WAL from the decided entries. It is deterministic, so all nodes agree on what counts: an entry counts only in its own
 * epoch and at the expected position, and only complete records with correct checksums extend the WAL. An entry that breaks these
 * rules ends its epoch. Not thread-safe.
 */
public final class DecidedWal {
    private static final Logger LOG = Logger.getLogger(DecidedWal.class);

    private final PostgresVersion version;
    private final Listener listener;
    private LogPoint point;
    private long index;
    private WalParser parser;
    private @Nullable Timeline announced;
    private long announcingEpoch;

    /** Receives what happens in the log, in its order. */
    public interface Listener extends RecordListener {
        /** A primary admits clients. May be repeated for the same term. */
        void opened(Term term);

        /** The bytes of this epoch count up to this position, and no further. */
        void epochEnded(long epoch, long end);
    }

    /** Continues from a point; the next entry is the one at its slot. */
    public DecidedWal(PostgresVersion version, LogPoint start, Listener listener) {
        this.version = version;
        this.listener = listener;
        this.point = start;
        this.index = start.slot();
        this.parser = new WalParser(version, start.end(), start.lastRecord(), listener);
    }

    /** The slot of the next entry. */
    public long index() {
        return index;
    }

    /** What the entries so far amount to. */
    public LogPoint point() {
        return point;
    }

    /** The position after the last byte that counts, including an incomplete record. */
    public long received() {
        return parser.position();
    }

    /** The last epoch in which a new timeline was announced; 0 if there was none since the start. */
    public long announcingEpoch() {
        return announcingEpoch;
    }

    /** Takes the entry at {@link #index}. */
    public void add(Entry entry) {
        index++;
        switch (entry) {
            case Entry.StopSign _ -> beginEpoch(0, point.term());
            case Entry.Command command -> add(LogEntryCodec.decode(command));
        }
    }

    private void add(LogEntry entry) {
        Term term = point.term();
        switch (entry) {
            case LogEntry.Epoch(long epoch, NodeId leader) ->
                beginEpoch(epoch, term != null && term.node().equals(leader) ? term : null);
            case LogEntry.NewTimeline(long epoch, Timeline timeline) when epoch == point.epoch() -> announce(timeline);
            case LogEntry.Wal wal when wal.epoch() == point.epoch() -> read(wal);
            case LogEntry.Open(long epoch, Term opened)
            when epoch == point.epoch() -> {
                point = new LogPoint(resumeSlot(), epoch, opened, point.timelines(), point.end(), point.lastRecord());
                listener.opened(opened);
            }
            case LogEntry.NewTimeline _, LogEntry.Wal _, LogEntry.Open _ ->
                point = new LogPoint(
                        resumeSlot(), point.epoch(), term, point.timelines(), point.end(), point.lastRecord());
        }
    }

    /** Entries without WAL are not needed again, unless they follow an incomplete record or an announced timeline. */
    private long resumeSlot() {
        return announced == null && parser.position() == point.end() ? index : point.slot();
    }

    private void beginEpoch(long epoch, @Nullable Term term) {
        if (point.epoch() != 0) {
            listener.epochEnded(point.epoch(), point.end());
        }
        point = new LogPoint(index, epoch, term, point.timelines(), point.end(), point.lastRecord());
        parser = new WalParser(version, point.end(), point.lastRecord(), listener);
        announced = null;
    }

    private void endEpoch(String cause) {
        LOG.warnf("A log entry does not continue the WAL, so its epoch ends: slot=%d cause=%s", index - 1, cause);
        beginEpoch(0, point.term());
    }

    private void announce(Timeline timeline) {
        boolean isFirst = point.timelines().isEmpty();
        if (announced != null
                || parser.position() != point.end()
                || timeline.id() <= point.timeline()
                || (!isFirst && timeline.start() != point.end())) {
            endEpoch("timeline " + timeline.id() + " begins at " + Lsn.text(timeline.start()));
            return;
        }
        announced = timeline;
        announcingEpoch = point.epoch();
        parser = new WalParser(version, timeline.start(), point.lastRecord(), listener);
    }

    /** The entry at the slot of a point may begin before the point's end. */
    private void read(LogEntry.Wal wal) {
        long known = parser.position() - wal.start();
        if (known < 0 || known > wal.bytes().remaining()) {
            endEpoch("it begins at " + Lsn.text(wal.start()) + ", expected was " + Lsn.text(parser.position()));
            return;
        }
        long before = parser.end();
        try {
            parser.read(wal.bytes().duplicate().position(wal.bytes().position() + (int) known));
            extendFrom(before);
        } catch (InvalidWal damaged) {
            extendFrom(before);
            endEpoch(String.valueOf(damaged.getMessage()));
        }
    }

    private void extendFrom(long before) {
        if (parser.end() == before) {
            return;
        }
        List<Timeline> timelines = point.timelines();
        if (announced != null) {
            timelines = Stream.concat(timelines.stream(), Stream.of(announced)).toList();
            announced = null;
        }
        long slot = parser.position() == parser.end() ? index : index - 1;
        point = new LogPoint(slot, point.epoch(), point.term(), timelines, parser.end(), parser.lastRecord());
    }
}
