package io.omnisql.node.replication.decided;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.node.replication.simulation.WalWriter;
import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Builds a log whose first epoch and timeline have begun. */
public final class LogBuilder {
    static final long START = Lsn.SEGMENT_BYTES + 64L;
    static final NodeId LEADER = new NodeId(1);

    /** The WAL of the first primary. */
    public final WalWriter wal;

    public final List<Entry> entries = new ArrayList<>();

    LogBuilder() {
        this(START);
    }

    /** The first timeline begins at this position. */
    public LogBuilder(long start) {
        wal = new WalWriter(start, 0);
        add(new LogEntry.Epoch(1, LEADER));
        timeline(1, 1, start);
    }

    void add(LogEntry entry) {
        entries.add(LogEntryCodec.encode(entry));
    }

    void timeline(long epoch, int id, long start) {
        add(new LogEntry.NewTimeline(epoch, new Timeline(id, start, new UUID(0, id), 7)));
    }

    /** Appends the bytes [from, until) of a primary's WAL. */
    public void stream(long epoch, WalWriter primary, long from, long until) {
        add(new LogEntry.Wal(epoch, from, 0, slice(primary, from, until)));
    }

    /** Lets the first primary commit, and appends the record. Returns its end. */
    public long commit(int transaction) {
        long from = wal.end();
        wal.commit(transaction);
        stream(1, wal, from, wal.end());
        return wal.end();
    }

    public static ByteBuffer slice(WalWriter primary, long from, long until) {
        byte[] bytes = primary.bytes();
        return ByteBuffer.wrap(bytes, (int) (from - primary.end() + bytes.length), (int) (until - from));
    }

    /** A progress for which all entries are decided and durable. */
    public WalProgress durable() {
        var progress = new WalProgress(PostgresVersion.DEFAULT, LogPoint.ORIGIN, WalProgress.Events.NONE);
        progress.add(0, entries);
        progress.durableUntil(entries.size());
        return progress;
    }
}
