package io.omnisql.postgres.server;

import io.omnisql.base.concurrent.Idleness;
import io.omnisql.base.concurrent.Timers;
import io.omnisql.postgres.log.CancelledWaits;
import io.omnisql.postgres.log.LogFilter;
import io.omnisql.postgres.log.LogFormat;
import io.omnisql.postgres.log.LogMessage;
import io.omnisql.postgres.log.LogParser;
import io.omnisql.postgres.log.Secrets;
import java.io.ByteArrayOutputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jboss.logging.Logger;

/**
 * Reads PostgreSQL's log through a pipe, and counts the commits whose wait for the synchronous standby was cut short. PostgreSQL logs
 * that warning before the commit becomes visible, whatever the client has set. So a session cannot have seen such a commit while the
 * count is unchanged. Thread-safe.
 *
 * <p>The count and the {@link LogFindings} come from all that is read. Only then are messages filtered, or dropped in a flood.
 */
public final class ServerLog implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(ServerLog.class);
    private static final Duration BUSY_POLL = Duration.ofMillis(1);
    private static final Duration POLL = Duration.ofMillis(20);
    private static final Duration IDLE_POLL = Duration.ofMillis(500);
    private static final Duration CLOSE_MAX = Duration.ofSeconds(10);
    private static final Duration WARNING_PAUSE = Duration.ofSeconds(10);
    private static final int UNWRITTEN_BYTES_MAX = 8 << 20;

    /** Lines are written when they reach this size, because JSON can be six times as long as its message. */
    private static final int WRITE_BYTES = 256 << 10;

    /** Only a full pipe tears messages. But an event loop may have to parse all that it holds. */
    private static final int PIPE_BYTES = 512 << 10;

    private static final int PAGE_BYTES = 4_096;

    /** After so many bytes in one read, a process may be waiting for free space in the pipe. */
    private static final int BUSY_BYTES = 16 << 10;

    /**
     * At a full pipe, a signal can end the write of a long warning before its words, and the rest is never written. So a read of this
     * size counts as the warning. A full pipe holds about half its capacity or more, and two reads may share that.
     */
    private final int doubtfulBytesMin;

    private final RandomAccessFile pipe;
    private final FileInputStream in;
    private final Sink sink;
    private final ClientLog clients = new ClientLog();
    private final LogFindings findings = new LogFindings();
    private final Idleness idleness = new Idleness();
    private final AtomicLong dropped = new AtomicLong();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread reader =
            Thread.ofPlatform().name("postgres-log").daemon().unstarted(this::run);
    private volatile LogParameters parameters;
    private volatile boolean isReading;
    private volatile long waitsCutShort;
    private volatile long busyUntilNanos = System.nanoTime();

    // Guarded by this.
    private final CancelledWaits cancelledWaits = new CancelledWaits();
    private final LogParser parser;
    private final List<LogMessage> unwritten = new ArrayList<>();
    private int unwrittenBytes;

    /** Only the reading thread uses it. */
    private long quietUntilNanos = System.nanoTime();

    /** Stores or prints complete lines. */
    @FunctionalInterface
    interface Sink {
        void write(byte[] lines, LogFormat format) throws IOException;
    }

    private ServerLog(Path pipePath, Sink sink, LogParameters parameters) throws IOException {
        this.pipe = Posix.openPipe(pipePath);
        this.in = new FileInputStream(pipe.getFD());
        int capacity = Posix.enlargePipe(pipePath, PIPE_BYTES);
        this.doubtfulBytesMin = capacity / 4 - PAGE_BYTES;
        this.parser = new LogParser(capacity, this::accept);
        this.sink = sink;
        this.parameters = parameters;
        clients.configure(parameters.chosen());
    }

    /** Creates the pipe if necessary and starts to read it. */
    static ServerLog start(Path pipe, Sink sink, LogParameters parameters) throws IOException {
        var log = new ServerLog(pipe, sink, parameters);
        log.reader.start();
        return log;
    }

    /** Applies to all messages that are not written yet. */
    void configure(LogParameters changed) {
        parameters = changed;
        clients.configure(changed.chosen());
    }

    /** The log of clients' connections and addresses. */
    public ClientLog clients() {
        return clients;
    }

    /** A number that has changed whenever a wait was cut short before the call. Does not wait for a disk or for PostgreSQL. */
    public long waitsCutShort() throws IOException {
        // In this order: bytes leave the pipe, and the count rises, only while the flag is set.
        if (in.available() > 0 || isReading) {
            read();
        }
        return waitsCutShort;
    }

    /** Takes at most what the pipe can hold. */
    private synchronized void read() throws IOException {
        String text;
        isReading = true;
        try {
            var bytes = new byte[in.available()];
            text = new String(bytes, 0, in.readNBytes(bytes, 0, bytes.length), StandardCharsets.ISO_8859_1);
            boolean counts = !text.isEmpty() && (cancelledWaits.read(text) || text.length() >= doubtfulBytesMin);
            waitsCutShort = waitsCutShort + (counts ? 1 : 0);
        } finally {
            isReading = false;
        }
        if (!text.isEmpty()) {
            idleness.end();
            busyUntilNanos = text.length() < BUSY_BYTES ? busyUntilNanos : System.nanoTime() + POLL.toNanos();
            parser.read(text);
        }
    }

    private synchronized void accept(LogMessage message) {
        findings.note(message);
        if (unwrittenBytes < UNWRITTEN_BYTES_MAX && !message.mayBeMixed()) {
            unwritten.add(message);
            unwrittenBytes += message.bytes();
        } else {
            dropped.incrementAndGet();
        }
    }

    private LogFindings currentFindings() throws IOException {
        read();
        return findings;
    }

    /** The last message with which PostgreSQL ended a process; empty if there was none. */
    String lastFailure() throws IOException {
        return Secrets.removedFrom(currentFindings().lastFailure());
    }

    /** The last message with which the WAL receiver has ended since the server's start; empty if there was none. */
    public String lastReceiverFailure() throws IOException {
        return currentFindings().lastReceiverFailure();
    }

    /** Why the server has ended. */
    String endCause() throws IOException {
        String endCause = currentFindings().endCause();
        return endCause.isEmpty() ? "It has logged no error, and may have been killed or stopped" : endCause;
    }

    /** Whether the server has ended with an error that another copy of its data could prevent. */
    public boolean endPointsToData() throws IOException {
        return currentFindings().endPointsToData();
    }

    /** Forgets the failures of the server's previous run. */
    synchronized void restart() throws IOException {
        read();
        parser.restart();
        findings.restart();
    }

    /** What PostgreSQL has logged about a crash before the call. Does not wait for a disk or for PostgreSQL. */
    public CrashReport crashReport() throws IOException {
        return currentFindings().crashes();
    }

    /** A standby's attempts to get WAL, as far as the log has been read. Does not block. */
    public WalRetries walRetries() {
        return findings.walRetries();
    }

    /** The listener gets each message that points to damaged files. It must not block. A foreign server can be the message's source. */
    public void onCorruption(Consumer<String> listener) {
        findings.onCorruption(listener);
    }

    private void passOn() throws IOException {
        List<LogMessage> messages;
        synchronized (this) {
            read();
            messages = List.copyOf(unwritten);
            unwritten.clear();
            unwrittenBytes = 0;
        }
        if (!messages.isEmpty()) {
            write(messages);
        }
        if (dropped.get() > 0 && System.nanoTime() - quietUntilNanos >= 0) {
            quietUntilNanos = System.nanoTime() + WARNING_PAUSE.toNanos();
            LOG.warnf(
                    "PostgreSQL logs faster than its log is written, so messages are lost: count=%d",
                    dropped.getAndSet(0));
        }
    }

    private void write(List<LogMessage> messages) {
        LogParameters current = parameters;
        LogFilter filter = current.filter(clients);
        LogFormat format = current.format();
        var lines = new ByteArrayOutputStream();
        for (LogMessage message : messages) {
            filter.apply(message).map(format::lines).ifPresent(lines::writeBytes);
            if (lines.size() >= WRITE_BYTES) {
                flush(lines, format);
            }
        }
        flush(lines, format);
    }

    private void flush(ByteArrayOutputStream lines, LogFormat format) {
        try {
            if (lines.size() > 0) {
                sink.write(lines.toByteArray(), format);
            }
        } catch (IOException fullDisk) {
            LOG.debugf("Lines of PostgreSQL's log are lost: cause=%s", fullDisk.getMessage());
        }
        lines.reset();
    }

    private Duration pause() throws IOException {
        if (in.available() > 0) {
            return Duration.ZERO;
        }
        return System.nanoTime() - busyUntilNanos < 0 ? BUSY_POLL : idleness.isIdle() ? Timers.atMost(IDLE_POLL) : POLL;
    }

    private void run() {
        try {
            while (!closed.await(pause().toNanos(), TimeUnit.NANOSECONDS)) {
                passOn();
            }
            passOn();
        } catch (IOException e) {
            if (closed.getCount() > 0) {
                LOG.error("PostgreSQL's log cannot be read", e);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits until the sink has the last lines, so that the caller can move or delete the log's folder. */
    @Override
    public void close() throws IOException {
        closed.countDown();
        try (pipe) {
            if (!reader.join(CLOSE_MAX)) {
                LOG.warn("The end of PostgreSQL's log was not written in time");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
