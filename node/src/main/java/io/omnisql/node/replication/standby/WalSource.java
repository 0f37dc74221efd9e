package io.omnisql.node.replication.standby;

import io.omnisql.base.concurrent.Idleness;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.decided.Timeline;
import io.omnisql.node.replication.decided.WalCursor;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.node.replication.wal.WalEnd;
import io.omnisql.postgres.server.DataFolder;
import io.omnisql.postgres.server.PostgresServer;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Feeds one run of the standby with complete records that are decided and durable in this node's log, so a standby never needs a rewind.
 * It sends in batches, and at once when somebody waits. Thread-safe.
 */
public final class WalSource implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(WalSource.class);
    private static final Duration BATCH_PAUSE = Duration.ofMillis(50);
    private static final Duration IDLE_PAUSE = Duration.ofSeconds(1);
    private static final Duration RECONNECT_PAUSE = Duration.ofMillis(20);
    private static final Duration KEEPALIVE = Duration.ofMillis(250);
    private static final Duration COPY_DONE_MAX = Duration.ofSeconds(30);
    private static final int FILE_READ_BYTES = 512 << 10;

    /**
     * The WAL position in the answer to IDENTIFY_SYSTEM. A standby whose files end with half a record asks for WAL beyond the end of the
     * log. If it knew that end, it would wait instead of streaming, and never report how far it has replayed.
     */
    private static final String UNLIMITED_POSITION = "FFFFFFFF/FFFFFFFF";

    private final ServerSocketChannel listener;
    private final DataFolder files;
    private final WalProgress progress;
    private final WalCursor.Entries log;
    private final LongConsumer onReplay;
    private final Thread thread =
            Thread.ofPlatform().name("wal-source").daemon().unstarted(this::run);
    private volatile @Nullable ReceiverConnection connection;
    private final Idleness idleness = new Idleness();
    private volatile long replayed;
    private volatile long xmin;
    private volatile long catalogXmin;
    private volatile boolean lacksWal;
    private long stuckAt; // Used by the thread only.

    private WalSource(PostgresServer server, WalProgress progress, WalCursor.Entries log, LongConsumer onReplay)
            throws IOException {
        this.listener = server.listen(PostgresServer.SOURCE_PORT);
        this.files = server.files();
        this.progress = progress;
        this.log = log;
        this.onReplay = onReplay;
    }

    /** Opens the standby's socket; the log must have a timeline. {@code onReplay} gets the replay position of each report. */
    public static WalSource start(
            PostgresServer server, WalProgress progress, WalCursor.Entries log, LongConsumer onReplay)
            throws IOException {
        var source = new WalSource(server, progress, log, onReplay);
        source.thread.start();
        return source;
    }

    /** The position up to which the standby has replayed; 0 before its first report. */
    public long replayed() {
        return replayed;
    }

    /** The oldest transaction, with 64 bits, that queries on the standby need; 0 if unknown. */
    public long xmin() {
        return xmin;
    }

    /** The oldest transaction whose catalog rows the standby's logical slots need; 0 if unknown. */
    public long catalogXmin() {
        return catalogXmin;
    }

    /** Whether the standby has asked for WAL from before this node's log. */
    public boolean lacksWal() {
        return lacksWal;
    }

    /** Whether the standby is connected now. */
    public boolean isConnected() {
        ReceiverConnection current = connection;
        return current != null && current.isOpen();
    }

    /** The log may have more WAL, which goes with the next batch. */
    public void logAdvanced() {
        idleness.end();
    }

    /** Sends what is there without waiting for the next batch. */
    public void hurry() {
        idleness.end();
        LockSupport.unpark(thread);
    }

    private void run() {
        while (listener.isOpen()) {
            try (var accepted = new ReceiverConnection(listener.accept())) {
                connection = accepted;
                accepted.accept();
                while (listener.isOpen()) {
                    execute(accepted.nextCommand(), accepted);
                }
            } catch (IOException e) {
                LOG.debugf("The standby's connection has ended: cause=%s", e);
                LockSupport.parkNanos(RECONNECT_PAUSE.toNanos());
            } catch (InterruptedException e) {
                return;
            } catch (RuntimeException e) { // The standby connects again.
                LOG.error("The standby could not be served", e);
            }
        }
    }

    private void execute(List<String> command, ReceiverConnection standby) throws IOException, InterruptedException {
        LogPoint point = progress.durable().point();
        switch (command.getFirst()) {
            case "IDENTIFY_SYSTEM" ->
                standby.sendRow(
                        Long.toUnsignedString(point.timelines().getFirst().systemId()),
                        Integer.toString(point.timeline()),
                        UNLIMITED_POSITION,
                        "");
            case "TIMELINE_HISTORY" -> {
                int timeline = Integer.parseInt(command.get(1));
                standby.sendRow(String.format(Locale.ROOT, "%08X.history", timeline), point.history(timeline));
            }
            case "START_REPLICATION" -> stream(standby, Lsn.parse(command.get(1)), Integer.parseInt(command.getLast()));
            default -> throw new IOException("Unknown command of the standby: " + command.getFirst());
        }
        standby.sendComplete(command.getFirst());
    }

    /** Streams until the timeline ends, and then names the next one. */
    private void stream(ReceiverConnection standby, long from, int timeline) throws IOException, InterruptedException {
        standby.sendCopyBoth();
        Thread reports = Thread.ofPlatform().name("standby-reports").daemon().start(() -> readReports(standby));
        var cursor = new WalCursor(progress, log, from);
        long keepaliveNanos = System.nanoTime();
        while (reports.isAlive()) {
            LogPoint point = progress.durable().point();
            Optional<Timeline> next = point.after(timeline);
            long until = next.map(Timeline::start).orElse(point.end());
            if (next.isPresent() && cursor.position() >= until) {
                standby.sendCopyDone();
                if (!reports.join(COPY_DONE_MAX)) {
                    throw new IOException("The standby has not confirmed the end of timeline " + timeline);
                }
                standby.sendRow(Integer.toString(next.get().id()), Lsn.text(until));
                standby.sendComplete("START_STREAMING");
                return;
            }
            boolean hasSent = send(standby, cursor, until);
            if (System.nanoTime() - keepaliveNanos >= 0) {
                keepaliveNanos = System.nanoTime() + KEEPALIVE.toNanos();
                standby.sendKeepalive(until);
            }
            standby.flush();
            if (hasSent || replayed < until) {
                idleness.end();
            }
            boolean hasSentAll = !hasSent || (cursor.position() == until && next.isEmpty());
            if (hasSentAll && !idleness.rest(IDLE_PAUSE)) {
                LockSupport.parkNanos(BATCH_PAUSE.toNanos());
            }
        }
        throw new EOFException("The standby has ended the stream");
    }

    private boolean send(ReceiverConnection standby, WalCursor cursor, long until) throws IOException {
        long start = cursor.position();
        long position = start;
        for (ByteBuffer piece : position < cursor.first().position() ? ownSegment(cursor, until) : cursor.read(until)) {
            standby.sendWal(position, piece, until);
            position += piece.remaining();
        }
        if (position == start && position < until && position >= cursor.first().position()) {
            LOG.logf(
                    position == stuckAt ? Logger.Level.DEBUG : Logger.Level.WARN,
                    "The log has not returned its WAL, so the standby reconnects: position=%s",
                    Lsn.text(position));
            stuckAt = position;
            throw new IOException("The stream is stuck at " + Lsn.text(position));
        }
        return position > start;
    }

    /**
     * A standby asks from the start of a segment, although it has that part already. If the log begins within the segment, the part
     * before comes from the standby's own file.
     */
    private List<ByteBuffer> ownSegment(WalCursor cursor, long until) throws IOException {
        WalEnd first = cursor.first();
        long position = cursor.position();
        if (position >= Math.min(until, first.position())) {
            return List.of();
        }
        if (position >= Lsn.segmentStart(first.position())) {
            ByteBuffer bytes =
                    ByteBuffer.allocate((int) Math.min(FILE_READ_BYTES, Math.min(until, first.position()) - position));
            try (FileChannel file = files.openWal(Lsn.fileName(first.timeline(), position))) {
                if (file.read(bytes, position % Lsn.SEGMENT_BYTES) > 0) {
                    cursor.skip(bytes.position());
                    return List.of(bytes.flip());
                }
            } catch (NoSuchFileException missing) {
                LOG.warnf("The standby lacks its last segment: file=%s", missing.getFile());
            }
        }
        lacksWal = true;
        throw new IOException("The standby asks for " + Lsn.text(position) + ", the log begins at " + first);
    }

    private void readReports(ReceiverConnection standby) {
        try {
            for (var message = standby.next(); message.type() == 'd'; message = standby.next()) {
                ByteBuffer body = message.body();
                if (body.get(0) == 'r' && listener.isOpen()) {
                    replayed = body.getLong(1 + 2 * Long.BYTES);
                    onReplay.accept(replayed);
                } else if (body.get(0) == 'h') {
                    xmin = transactionAt(body, 1 + Long.BYTES);
                    catalogXmin = transactionAt(body, 1 + 2 * Long.BYTES);
                }
            }
        } catch (IOException e) {
            LOG.debugf("The standby's reports have ended: cause=%s", e);
        }
    }

    /** Feedback has an epoch also for a transaction id of 0, which means none. */
    private static long transactionAt(ByteBuffer feedback, int offset) {
        long id = Integer.toUnsignedLong(feedback.getInt(offset));
        return id == 0 ? 0 : id | (long) feedback.getInt(offset + Integer.BYTES) << Integer.SIZE;
    }

    @Override
    public void close() throws IOException {
        listener.close();
        ReceiverConnection current = connection;
        if (current != null) {
            current.close();
        }
    }
}
