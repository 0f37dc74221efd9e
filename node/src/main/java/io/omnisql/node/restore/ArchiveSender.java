package io.omnisql.node.restore;

import io.omnisql.backup.archive.WalArchive;
import io.omnisql.node.replication.standby.ReceiverConnection;
import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.postgres.server.PostgresServer;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Streams an archive to one run of a standby, as a primary's WAL sender would. A {@code restore_command} could hand over only whole
 * segments. It repeats whatever the archive fails to answer, and reports that as its problem. Thread-safe.
 */
final class ArchiveSender implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(ArchiveSender.class);

    /** The source archives once a second, and a store charges for each listing. */
    private static final Duration ARCHIVE_PERIOD = Duration.ofSeconds(1);

    private static final Duration COPY_DONE_MAX = Duration.ofMinutes(1);
    private static final int MESSAGE_BYTES_MAX = 128 << 10;

    /** With the real end of the WAL, a standby that is ahead of the archive would not stream, and so report nothing. */
    private static final String UNLIMITED_POSITION = "FFFFFFFF/FFFFFFFF";

    private final ServerSocketChannel listener;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;
    private volatile long sent;
    private volatile long replayed;
    private volatile boolean isReplayedForPromotion;
    private volatile @Nullable Problem problem;

    /** A request that needs the archive. */
    @FunctionalInterface
    interface Request<T> {
        T send() throws IOException;
    }

    /** Why the archive cannot be read any further, and since when on {@link System#nanoTime}'s clock. */
    record Problem(String message, long sinceNanos) {}

    /** Opens the standby's socket. The archive is opened in the background, so that the standby also starts while the store is down. */
    ArchiveSender(PostgresServer server, Request<ArchiveTail> opening) throws IOException {
        this.listener = server.listen(PostgresServer.SOURCE_PORT);
        this.thread = Thread.ofPlatform().name("archive-sender").daemon().start(() -> run(opening));
    }

    long sent() {
        return sent;
    }

    /** 0 before the standby's first report. */
    long replayed() {
        return replayed;
    }

    boolean isReplayedForPromotion() {
        return isReplayedForPromotion;
    }

    Optional<Problem> problem() {
        return Optional.ofNullable(problem);
    }

    private void run(Request<ArchiveTail> opening) {
        try {
            ArchiveTail archive = repeat(opening);
            while (listener.isOpen()) {
                serveConnection(archive);
                pause();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void serveConnection(ArchiveTail archive) throws InterruptedException {
        try (var standby = new ReceiverConnection(listener.accept())) {
            standby.accept();
            while (listener.isOpen()) {
                execute(standby.nextCommand(), standby, archive);
            }
        } catch (IOException e) {
            LOG.debugf("The standby's connection has ended: cause=%s", e);
        } catch (RuntimeException e) { // The standby connects again.
            LOG.error("The standby could not be served", e);
        }
    }

    private void execute(List<String> command, ReceiverConnection standby, ArchiveTail archive)
            throws IOException, InterruptedException {
        switch (command.getFirst()) {
            case "IDENTIFY_SYSTEM" ->
                standby.sendRow(
                        archive.systemId(), Integer.toString(archive.histories().newest()), UNLIMITED_POSITION, "");
            case "TIMELINE_HISTORY" -> {
                int timeline = Integer.parseInt(command.get(1));
                standby.sendRow(TimelineHistories.fileName(timeline), repeat(() -> archive.history(timeline)));
            }
            case "START_REPLICATION" -> {
                sent = Lsn.parse(command.get(1));
                stream(standby, archive, Integer.parseInt(command.getLast()));
            }
            default -> throw new IOException("Unknown command of the standby: " + command.getFirst());
        }
        standby.sendComplete(command.getFirst());
    }

    /** The next WAL, and the end of its timeline if that is known. */
    private record Batch(List<WalArchive.Chunk> chunks, Optional<TimelineHistories.Switch> end) {
        long limit() {
            return end.map(TimelineHistories.Switch::position).orElse(Long.MAX_VALUE);
        }
    }

    /** Streams until the timeline ends, and then names the next one. */
    private void stream(ReceiverConnection standby, ArchiveTail archive, int timeline)
            throws IOException, InterruptedException {
        standby.sendCopyBoth();
        Thread reports = Thread.ofPlatform().name("standby-reports").daemon().start(() -> readReports(standby));
        while (reports.isAlive()) {
            Batch batch = attempt(() -> read(archive, timeline)).orElse(new Batch(List.of(), Optional.empty()));
            send(standby, batch);
            if (sent >= batch.limit()) {
                standby.sendCopyDone();
                if (!reports.join(COPY_DONE_MAX)) {
                    throw new IOException("The standby has not confirmed the end of timeline " + timeline);
                }
                standby.sendRow(Integer.toString(batch.end.orElseThrow().next()), Lsn.text(batch.limit()));
                standby.sendComplete("START_STREAMING");
                return;
            }
            if (batch.chunks.isEmpty() || sent % Lsn.SEGMENT_BYTES != 0) {
                pause();
            }
        }
        throw new EOFException("The standby has ended the stream");
    }

    private Batch read(ArchiveTail archive, int timeline) throws IOException {
        archive.replayed(replayed);
        isReplayedForPromotion = archive.isReplayedForPromotion(sent);
        return new Batch(archive.read(sent), archive.histories().endOf(timeline));
    }

    private void send(ReceiverConnection standby, Batch batch) throws IOException {
        long position = sent;
        for (WalArchive.Chunk chunk : batch.chunks) {
            ByteBuffer bytes = chunk.bytes();
            while (bytes.hasRemaining() && position < batch.limit()) {
                int length =
                        (int) (messageEnd(position, Math.min(position + bytes.remaining(), batch.limit())) - position);
                standby.sendWal(position, bytes.slice(bytes.position(), length), position + length);
                bytes.position(bytes.position() + length);
                position += length;
            }
        }
        standby.sendKeepalive(position);
        standby.flush();
        sent = position;
    }

    /**
     * Where the message ends that begins at {@code start}. PostgreSQL reads the rest of a record's first page without waiting for it. If
     * a message ends there, it finds an invalid record, and may never ask for the rest.
     */
    private static long messageEnd(long start, long endOfObject) {
        return Math.min(endOfObject, start - start % MESSAGE_BYTES_MAX + MESSAGE_BYTES_MAX);
    }

    private void readReports(ReceiverConnection standby) {
        try {
            for (var message = standby.next(); message.type() == 'd'; message = standby.next()) {
                if (message.body().get(0) == 'r') {
                    replayed = message.body().getLong(1 + 2 * Long.BYTES);
                }
            }
        } catch (IOException e) {
            LOG.debugf("The standby's reports have ended: cause=%s", e);
        }
    }

    private <T> T repeat(Request<T> request) throws InterruptedException {
        Optional<T> answer = attempt(request);
        while (answer.isEmpty()) {
            pause();
            answer = attempt(request);
        }
        return answer.get();
    }

    private <T> Optional<T> attempt(Request<T> request) {
        Problem before = problem;
        try {
            T answer = request.send();
            problem = null;
            if (before != null) {
                LOG.info("The standby cluster follows the archive again");
            }
            return Optional.of(answer);
        } catch (IOException | RuntimeException e) {
            String message = Objects.requireNonNullElse(e.getMessage(), e.toString());
            problem = new Problem(message, before == null ? System.nanoTime() : before.sinceNanos);
            if (before == null && listener.isOpen()) {
                LOG.warnf("The standby cluster cannot follow the archive, retrying: cause=%s", message);
            }
            return Optional.empty();
        }
    }

    /** The latch also ends the thread if a request to the store has consumed its interrupt. */
    private void pause() throws InterruptedException {
        if (closed.await(ARCHIVE_PERIOD.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new InterruptedException();
        }
    }

    @Override
    public void close() throws IOException {
        closed.countDown();
        listener.close();
        thread.interrupt();
    }
}
