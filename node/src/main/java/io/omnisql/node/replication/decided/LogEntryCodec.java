package io.omnisql.node.replication.decided;

import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.session.cluster.Term;
import java.nio.ByteBuffer;
import java.util.UUID;

/** Encodes the entries: a version, a kind, the epoch, and the fields in their order. The log adds the checksum. */
public final class LogEntryCodec {
    /** Entries of earlier releases begin with a small number. */
    private static final byte VERSION = 64;

    private static final byte EPOCH = 1;
    private static final byte TIMELINE = 2;
    private static final byte WAL = 3;
    private static final byte OPEN = 4;

    /** WAL of zeros only, stored as its length. A segment switch, as at the end of a base backup, pads with up to 16 MiB of them. */
    private static final byte PADDING = 5;

    private static final byte[] ZEROS = new byte[128 << 10];

    private static final int HEADER_BYTES = 2 + Long.BYTES;
    private static final int TIMELINE_BYTES = Integer.BYTES + 4 * Long.BYTES;

    private LogEntryCodec() {}

    /** The entry as a command; it has its own copy of the WAL. */
    public static Entry.Command encode(LogEntry entry) {
        ByteBuffer out = switch (entry) {
            case LogEntry.Epoch epoch ->
                begin(EPOCH, entry, Long.BYTES).putLong(epoch.leader().value());
            case LogEntry.Open open ->
                begin(OPEN, entry, 2 * Long.BYTES)
                        .putLong(open.term().node().value())
                        .putLong(open.term().id());
            case LogEntry.NewTimeline(long _, Timeline timeline) ->
                begin(TIMELINE, entry, TIMELINE_BYTES)
                        .putInt(timeline.id())
                        .putLong(timeline.start())
                        .putLong(timeline.creator().getMostSignificantBits())
                        .putLong(timeline.creator().getLeastSignificantBits())
                        .putLong(timeline.systemId());
            case LogEntry.Wal wal
            when isPadding(wal.bytes()) ->
                begin(PADDING, entry, 2 * Long.BYTES + Integer.BYTES)
                        .putLong(wal.start())
                        .putLong(wal.clockMillis())
                        .putInt(wal.bytes().remaining());
            case LogEntry.Wal wal ->
                begin(WAL, entry, 2 * Long.BYTES + wal.bytes().remaining())
                        .putLong(wal.start())
                        .putLong(wal.clockMillis())
                        .put(wal.bytes().duplicate());
        };
        return new Entry.Command(array(out));
    }

    private static boolean isPadding(ByteBuffer bytes) {
        return bytes.remaining() <= ZEROS.length && bytes.equals(ByteBuffer.wrap(ZEROS, 0, bytes.remaining()));
    }

    @SuppressWarnings("ByteBufferBackingArray") // The buffer was allocated with the exact size.
    private static byte[] array(ByteBuffer out) {
        return out.array();
    }

    private static ByteBuffer begin(byte kind, LogEntry entry, int fieldBytes) {
        return ByteBuffer.allocate(HEADER_BYTES + fieldBytes)
                .put(VERSION)
                .put(kind)
                .putLong(entry.epoch());
    }

    /** Throws {@link IllegalStateException} for an entry of another release: a node must not skip what it cannot read. */
    public static LogEntry decode(Entry.Command command) {
        ByteBuffer in = ByteBuffer.wrap(command.bytes());
        byte version = in.get();
        if (version != VERSION) {
            throw new IllegalStateException("A log entry is of " + (version > VERSION ? "a newer" : "an older")
                    + " release: version=" + version);
        }
        byte kind = in.get();
        long epoch = in.getLong();
        return switch (kind) {
            case EPOCH -> new LogEntry.Epoch(epoch, new NodeId(in.getLong()));
            case OPEN -> new LogEntry.Open(epoch, new Term(new NodeId(in.getLong()), in.getLong()));
            case TIMELINE ->
                new LogEntry.NewTimeline(
                        epoch,
                        new Timeline(in.getInt(), in.getLong(), new UUID(in.getLong(), in.getLong()), in.getLong()));
            case WAL -> new LogEntry.Wal(epoch, in.getLong(), in.getLong(), in.slice());
            case PADDING ->
                new LogEntry.Wal(
                        epoch,
                        in.getLong(),
                        in.getLong(),
                        ByteBuffer.wrap(ZEROS, 0, in.getInt()).slice());
            default -> throw new IllegalStateException("A log entry is of a newer release: kind=" + kind);
        };
    }
}
