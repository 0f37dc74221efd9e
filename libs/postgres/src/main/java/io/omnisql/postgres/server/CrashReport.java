package io.omnisql.postgres.server;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Knows from PostgreSQL's log which process has crashed the server, and so which request may be the cause. Thread-safe. */
public final class CrashReport {
    /** A request needs some time to exhaust the memory or the disk. A shorter one is not suspected without evidence. */
    public static final Duration SUSPECT_AFTER = Duration.ofSeconds(1);

    private static final String MAIN_PROCESS = "<postmaster>";
    private static final int LINE_CHARS_MAX = 1_000;

    /** The exit codes 0 and 1 are no crash. */
    private static final Pattern CRASH =
            Pattern.compile("\\(PID (\\d{1,9})\\) (?:was terminated by signal|exited with exit code (?![01]$))");

    private record Crash(int processId, boolean isParallelWorker) {}

    private String unfinishedLine = "";
    private volatile @Nullable Crash first;

    /** Takes the next part of the log, cut anywhere. */
    synchronized void read(String text) {
        String[] lines = (unfinishedLine + text).split("\n", -1);
        for (int i = 0; i < lines.length - 1 && first == null; i++) {
            Matcher crash = CRASH.matcher(lines[i]);
            if (lines[i].startsWith(MAIN_PROCESS) && crash.find()) {
                first = new Crash(Integer.parseInt(crash.group(1)), lines[i].contains("\"parallel worker\""));
            }
        }
        String last = lines[lines.length - 1];
        unfinishedLine = last.substring(0, Math.min(last.length(), LINE_CHARS_MAX));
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
