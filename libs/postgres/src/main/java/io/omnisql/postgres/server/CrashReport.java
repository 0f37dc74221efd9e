package io.omnisql.postgres.server;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Knows from PostgreSQL's log which process has crashed the server, and so which request may be the cause. Thread-safe. */
public final class CrashReport {
    /** A request needs some time to exhaust the memory or the disk. A shorter one is not suspected without evidence. */
    public static final Duration SUSPECT_AFTER = Duration.ofSeconds(1);

    /** The exit codes 0 and 1 are no crash. */
    private static final Pattern CRASH =
            Pattern.compile("\\(PID (\\d{1,9})\\) (?:was terminated by signal|exited with exit code (?![01]$))");

    private record Crash(int processId, boolean isParallelWorker) {}

    private volatile @Nullable Crash first;

    /** Takes a message of the main process. */
    synchronized void note(String line) {
        Matcher crash = CRASH.matcher(line);
        if (first == null && crash.find()) {
            first = new Crash(Integer.parseInt(crash.group(1)), line.contains("\"parallel worker\""));
        }
    }

    /** Forgets the server's previous run. */
    synchronized void clear() {
        first = null;
    }

    /** Whether PostgreSQL has named a crashed process. */
    public boolean isKnown() {
        return first != null;
    }

    /**
     * Whether a request whose backend is lost may have crashed the server. PostgreSQL does not say for whom a parallel worker ran, and
     * says nothing if the kernel kills its whole container. Then every long request is suspected.
     *
     * @param hasVanished whether the backend has ended without a message, and not by an order of the node
     */
    public boolean suspects(int processId, Duration runningTime, boolean hasVanished) {
        Crash crash = first;
        boolean isLong = runningTime.compareTo(SUSPECT_AFTER) >= 0;
        if (crash == null) {
            return hasVanished && isLong;
        }
        return crash.isParallelWorker ? hasVanished || isLong : crash.processId == processId;
    }
}
