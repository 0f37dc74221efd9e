package io.omnisql.postgres.server;

import io.omnisql.base.concurrent.Idleness;
import io.omnisql.base.concurrent.Timers;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jboss.logging.Logger;

/**
 * Reads PostgreSQL's log through a pipe, and counts the commits whose wait for the synchronous standby was cut short. PostgreSQL logs
 * that warning before the commit becomes visible, whatever the client has set. So a session cannot have seen such a commit while the
 * count is unchanged. Thread-safe.
 *
 * <p>The count does not depend on the {@link LogFilter}, which gets the lines afterwards.
 */
public final class ServerLog implements AutoCloseable {
    /** The start of log_line_prefix. */
    static final String PREFIX = LogFilter.PREFIX;

    static final String CUT_SHORT = "wait for synchronous replication";

    private static final Logger LOG = Logger.getLogger(ServerLog.class);
    private static final Duration POLL = Duration.ofMillis(20);
    private static final Duration IDLE_POLL = Duration.ofMillis(500);
    private static final Duration CLOSE_MAX = Duration.ofSeconds(10);
    private static final int READ_BYTES = 64 << 10;
    private static final int UNWRITTEN_CHARS_MAX = 1 << 20;
    private static final int LINE_CHARS_MAX = 64 << 10;

    /** A pipe takes 4,096 bytes in one piece. The rest is for the node's prefix and the warning. */
    private static final int PREFIX_BYTES_MAX = 3_500;

    private static final int ESCAPE_BYTES_MAX = 128;
    private static final Pattern ESCAPE = Pattern.compile("%-?(\\d*)");

    private final RandomAccessFile pipe;
    private final FileInputStream in;
    private final Sink sink;
    private final ClientLog clients = new ClientLog();
    private final LogFilter filter = new LogFilter(clients);
    private final CrashReport crashes = new CrashReport();
    private final Idleness idleness = new Idleness();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread reader =
            Thread.ofPlatform().name("postgres-log").daemon().unstarted(this::run);
    private volatile boolean isReading;
    private volatile long waitsCutShort;

    // Guarded by this.
    private final byte[] buffer = new byte[READ_BYTES];
    private final StringBuilder unwritten = new StringBuilder();
    private String tail = "";

    // Guarded by the sink.
    private String unfinishedLine = "";

    /** Stores or prints complete lines. */
    @FunctionalInterface
    interface Sink {
        void write(byte[] lines) throws IOException;
    }

    private ServerLog(Path pipePath, Sink sink) throws IOException {
        this.pipe = Posix.openPipe(pipePath);
        this.in = new FileInputStream(pipe.getFD());
        this.sink = sink;
    }

    /** Creates the pipe if necessary and starts to read it. */
    static ServerLog start(Path pipe, Sink sink) throws IOException {
        var log = new ServerLog(pipe, sink);
        log.reader.start();
        return log;
    }

    /** Whether the warning reaches the pipe in one piece with this log_line_prefix, so that no other process can write into its words. */
    static boolean allowsPrefix(String prefix) {
        double escapeBytes = ESCAPE.matcher(prefix)
                .results()
                .mapToDouble(escape -> Math.max(ESCAPE_BYTES_MAX, Double.parseDouble("0" + escape.group(1))))
                .sum();
        return prefix.getBytes(StandardCharsets.UTF_8).length + escapeBytes <= PREFIX_BYTES_MAX;
    }

    /** The log of clients' connections and addresses. */
    public ClientLog clients() {
        return clients;
    }

    /** A number that has changed whenever a wait was cut short before the call. Does not wait for a disk or for PostgreSQL. */
    public long waitsCutShort() throws IOException {
        // In this order: bytes leave the pipe, and the count rises, only while the flag is set.
        return in.available() == 0 && !isReading ? waitsCutShort : read();
    }

    private synchronized long read() throws IOException {
        isReading = true;
        try {
            for (int left = in.available(); left > 0; ) {
                int count = in.read(buffer, 0, Math.min(left, buffer.length));
                left -= count;
                idleness.end();
                String text = new String(buffer, 0, count, StandardCharsets.ISO_8859_1);
                crashes.read(text);
                String searched = tail + text;
                waitsCutShort = waitsCutShort + (searched.contains(CUT_SHORT) ? 1 : 0);
                tail = searched.substring(Math.max(0, searched.length() - CUT_SHORT.length() + 1));
                unwritten.append(unwritten.length() < UNWRITTEN_CHARS_MAX ? text : "");
            }
            return waitsCutShort;
        } finally {
            isReading = false;
        }
    }

    private synchronized String takeUnwritten() throws IOException {
        long _ = read();
        String text = unwritten.toString();
        unwritten.setLength(0);
        return text;
    }

    /** The last message with which PostgreSQL ended a process; empty if there was none. */
    String lastFailure() throws IOException {
        passOn();
        return filter.lastFailure();
    }

    /** Why the server has ended. */
    String endCause() throws IOException {
        passOn();
        String endCause = filter.endCause();
        return endCause.isEmpty() ? "It has logged no error, and may have been killed or stopped" : endCause;
    }

    /** Whether the server has ended with an error that another copy of its data could prevent. */
    public boolean endPointsToData() throws IOException {
        passOn();
        return filter.endPointsToData();
    }

    /** Forgets the failures of the server's previous run. */
    void restart() throws IOException {
        passOn();
        filter.forgetFailures();
        crashes.clear();
    }

    /** What PostgreSQL has logged about a crash before the call. Does not wait for a disk or for PostgreSQL. */
    public CrashReport crashReport() throws IOException {
        long _ = read();
        return crashes;
    }

    /** A standby's attempts to get WAL, as far as the log has been read. Does not block. */
    public WalRetries walRetries() {
        return filter.walRetries();
    }

    /** The listener gets each message that points to damaged files. It must not block, and a client can fake the message. */
    public void onCorruption(Consumer<String> listener) {
        filter.onCorruption(listener);
    }

    private void passOn() throws IOException {
        synchronized (sink) {
            write(unfinishedLine + takeUnwritten());
        }
    }

    private void write(String text) {
        int complete = text.lastIndexOf('\n') + 1;
        unfinishedLine = text.substring(Math.max(complete, text.length() - LINE_CHARS_MAX));
        var kept = new StringBuilder();
        text.substring(0, complete)
                .lines()
                .forEach(line -> filter.pass(line)
                        .ifPresent(logged -> kept.append(logged).append('\n')));
        try {
            if (!kept.isEmpty()) {
                sink.write(kept.toString().getBytes(StandardCharsets.ISO_8859_1));
            }
        } catch (IOException fullDisk) {
            LOG.debugf("Lines of PostgreSQL's log are lost: cause=%s", fullDisk.getMessage());
        }
    }

    private Duration pause() throws IOException {
        return in.available() > 0 ? Duration.ZERO : idleness.isIdle() ? Timers.atMost(IDLE_POLL) : POLL;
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
