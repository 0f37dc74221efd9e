package io.omnisql.cli.output;

import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Shows the steps of long work, and bounds its time. A terminal gets one line that changes; a log gets a line every few seconds. */
public final class Progress implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(300);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(5);
    private static final String CLEAR_LINE = "\r\u001b[K";

    private final Terminal terminal;
    private final Duration timeout;
    private final long startNanos = System.nanoTime();
    private Duration nextLogLine = Duration.ZERO;
    private String step = "";

    /** Begins work that may take this long. */
    public Progress(Terminal terminal, Duration timeout) {
        this.terminal = terminal;
        this.timeout = timeout;
    }

    /** Shows what happens now. */
    public void show(String current) {
        step = current;
        Duration elapsed = elapsed();
        String line = Terminal.printable("[%3d s] %s".formatted(elapsed.toSeconds(), current));
        if (terminal.isInteractive()) {
            terminal.err().print(CLEAR_LINE + line);
            terminal.err().flush();
        } else if (elapsed.compareTo(nextLogLine) >= 0) {
            terminal.err().println(line);
            nextLogLine = elapsed.plus(LOG_INTERVAL);
        }
    }

    /** Shows what the command waits for, and returns when it should ask again. Fails when the time is over. */
    public void waitFor(String current) {
        show(current);
        if (elapsed().compareTo(timeout) >= 0) {
            throw new Failure(ExitCode.TIMEOUT, "Not done after " + timeout.toSeconds() + " s: " + step);
        }
        LockSupport.parkNanos(POLL.toNanos());
    }

    @Override
    public void close() {
        if (terminal.isInteractive() && !step.isEmpty()) {
            terminal.err().print(CLEAR_LINE);
            terminal.err().flush();
        }
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }
}
