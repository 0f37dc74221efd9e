package io.omnisql.node.postgres;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jboss.logging.Logger;

/**
 * Reads PostgreSQL's log through a pipe, and counts the commits whose wait for the synchronous standby was cut short. PostgreSQL logs
 * that warning before the commit becomes visible, whatever the client has set. So a session cannot have seen such a commit while the
 * count is unchanged. Thread-safe.
 *
 * <p>Other warnings and errors are dropped: clients get those of their statements, and here they would only expose clients' data.
 * Those of subscriptions stay, because they have no client.
 */
public final class ServerLog implements AutoCloseable {
    /** The start of log_line_prefix. It names the type of the process, and is removed here. */
    static final String PREFIX = "<%b>";

    private static final Pattern PROCESS_TYPE = Pattern.compile("^<[^>]*>");
    private static final Logger LOG = Logger.getLogger(ServerLog.class);
    private static final Duration POLL = Duration.ofMillis(20);
    private static final int READ_BYTES = 64 << 10;
    private static final int UNWRITTEN_CHARS_MAX = 1 << 20;
    private static final int LINE_CHARS_MAX = 64 << 10;
    private static final String CUT_SHORT = "wait for synchronous replication";
    private static final Pattern SEVERITY = Pattern.compile("(LOG|WARNING|ERROR|FATAL|PANIC): {2}");

    /** The start of a line that ends the server, not only one process. A line from before the settings are read has no type. */
    private static final Pattern ENDS_SERVER =
            Pattern.compile("(<postmaster>.*|<startup>.*|[^<]*)FATAL: |<postmaster>.* was terminated by signal ");

    private final RandomAccessFile pipe;
    private final FileInputStream in;
    private final Sink sink;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean isReading;
    private volatile long waitsCutShort;
    private volatile String lastFailure = "";
    private volatile String endCause = "";

    // Guarded by this.
    private final byte[] buffer = new byte[READ_BYTES];
    private final StringBuilder unwritten = new StringBuilder();
    private String tail = "";

    // Guarded by the sink.
    private String unfinishedLine = "";
    private boolean isDropping;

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
        Thread.ofPlatform().name("postgres-log").daemon().start(log::run);
        return log;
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
                String text = new String(buffer, 0, count, StandardCharsets.ISO_8859_1);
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
        return lastFailure;
    }

    /** Why the server has ended. */
    String endCause() throws IOException {
        passOn();
        return endCause.isEmpty() ? "It has logged no error, and may have been killed or stopped" : endCause;
    }

    /** Forgets the failures of the server's previous run. */
    void restart() throws IOException {
        passOn();
        lastFailure = "";
        endCause = "";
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
                .filter(this::isKept)
                .forEach(line ->
                        kept.append(PROCESS_TYPE.matcher(line).replaceFirst("")).append('\n'));
        try {
            if (!kept.isEmpty()) {
                sink.write(kept.toString().getBytes(StandardCharsets.ISO_8859_1));
            }
        } catch (IOException fullDisk) {
            LOG.debugf("Lines of PostgreSQL's log are lost: cause=%s", fullDisk.getMessage());
        }
    }

    /** A line without a severity continues the message before it. */
    private boolean isKept(String line) {
        Matcher severity = SEVERITY.matcher(line);
        if (!line.startsWith("\t") && severity.find()) {
            String name = severity.group(1);
            isDropping = (name.equals("WARNING") || name.equals("ERROR"))
                    && !line.contains(CUT_SHORT)
                    && !line.startsWith("<logical replication ");
            if (name.equals("FATAL") || name.equals("PANIC")) {
                lastFailure = line.substring(severity.start());
            }
            if (endCause.isEmpty()
                    && (name.equals("PANIC") || ENDS_SERVER.matcher(line).lookingAt())) {
                endCause = line.substring(severity.start());
            }
        }
        return !isDropping;
    }

    private void run() {
        try {
            while (!closed.await(in.available() > 0 ? 0 : POLL.toNanos(), TimeUnit.NANOSECONDS)) {
                passOn();
            }
        } catch (IOException e) {
            if (closed.getCount() > 0) {
                LOG.error("PostgreSQL's log cannot be read", e);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() throws IOException {
        closed.countDown();
        pipe.close();
    }
}
