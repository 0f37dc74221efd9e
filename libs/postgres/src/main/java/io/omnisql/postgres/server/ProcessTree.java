package io.omnisql.postgres.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Kills a process with its descendants. Each is stopped first, so that it cannot start a child which would escape. */
final class ProcessTree {
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(1);

    // The states of proc_pid_stat(5).
    private static final String ENDED = "ZX";
    private static final String STOPPED = "Tt" + ENDED;

    private ProcessTree() {}

    /** Returns when none of them runs, or after ten seconds. An interrupt does not end the wait. */
    static void kill(Process root) {
        if (root.isAlive()) {
            kill(root.toHandle(), System.nanoTime() + WAIT_MAX.toNanos());
        }
    }

    private static void kill(ProcessHandle process, long deadline) {
        Posix.signal(process, Posix.SIGSTOP);
        await(process, STOPPED, deadline);
        process.children().forEach(child -> kill(child, deadline));
        process.destroyForcibly();
        await(process, ENDED, deadline);
    }

    private static void await(ProcessHandle process, String states, long deadline) {
        while (states.indexOf(state(process)) < 0 && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    private static char state(ProcessHandle process) {
        try {
            String stat = Files.readString(
                    Path.of("/proc", Long.toString(process.pid()), "stat"), StandardCharsets.ISO_8859_1);
            return stat.charAt(stat.lastIndexOf(") ") + 2);
        } catch (IOException gone) {
            return 'X';
        }
    }
}
