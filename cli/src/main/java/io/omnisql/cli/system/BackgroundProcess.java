package io.omnisql.cli.system;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A server that outlives this process. Later commands find it by a file with its process id.
 *
 * @param marker a part of its command line, which tells it from another program that has got the same id later
 */
public record BackgroundProcess(Path pidFile, Path logFile, String marker) {
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration LAUNCH_MAX = Duration.ofSeconds(60);
    private static final Duration KILL_MAX = Duration.ofSeconds(30);

    /** Starts a launcher in this working folder. Returns when it has become the server, or has ended. */
    public void start(Program launcher, Path folder) {
        var builder = new ProcessBuilder(launcher.command())
                .directory(folder.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile.toFile()))
                .redirectErrorStream(true);
        builder.environment().putAll(launcher.environment());
        try {
            if (!Files.exists(logFile)) {
                TextFiles.createPrivate(logFile);
            }
            register(builder.start());
        } catch (IOException e) {
            throw Failure.cannot("start the process of " + pidFile, e);
        }
    }

    /** The process id; empty if the server does not run. */
    public Optional<Long> pid() {
        return Optional.of(contents(pidFile).strip())
                .filter(text -> text.matches("\\d{1,18}"))
                .map(Long::valueOf)
                .filter(pid -> contents(Path.of("/proc/" + pid + "/cmdline")).contains(marker));
    }

    /** Sends SIGTERM if the server runs. Returns whether it has ended within the time. */
    public boolean stop(Duration timeout) {
        return end(ProcessHandle::destroy, timeout);
    }

    /** Sends SIGKILL if the server runs, and then to the others. Returns when the server's ports are free. */
    public void kill(ProcessHandle... others) {
        Consumer<ProcessHandle> signal = server -> {
            server.destroyForcibly();
            Stream.of(others).forEach(ProcessHandle::destroyForcibly);
        };
        if (!end(signal, KILL_MAX)) {
            throw new Failure(ExitCode.FAILED, "The process of " + pidFile + " still runs after SIGKILL");
        }
    }

    /** The last lines of the log. */
    public String logTail() {
        return Program.of("tail", "-n", "20", "--", logFile.toString()).output().stripTrailing();
    }

    /** The program that prints the log as it grows. */
    public Program followLog() {
        return Program.of("tail", "-n", "50", "-F", "--", logFile.toString());
    }

    private void register(Process process) throws IOException {
        try {
            Files.writeString(pidFile, process.pid() + "\n");
            var deadline = Deadline.after(LAUNCH_MAX);
            while (process.isAlive() && pid().isEmpty()) {
                if (!deadline.pause(POLL)) {
                    throw new IOException("its launcher still runs after " + LAUNCH_MAX.toSeconds() + " s");
                }
            }
        } catch (IOException e) {
            process.destroyForcibly(); // No later command would find it.
            throw e;
        }
    }

    private boolean end(Consumer<ProcessHandle> signal, Duration timeout) {
        ProcessHandle server = pid().flatMap(ProcessHandle::of).orElse(null);
        if (server == null) {
            return true;
        }
        if (!Files.isWritable(pidFile)) {
            throw new Failure(ExitCode.FAILED, "Cannot stop the process of " + pidFile + ": permission denied");
        }
        signal.accept(server);
        var deadline = Deadline.after(timeout);
        while (server.isAlive() && !isZombie(server)) {
            if (!deadline.pause(POLL)) {
                return false;
            }
        }
        try {
            Files.deleteIfExists(pidFile);
            return true;
        } catch (IOException e) {
            throw Failure.cannot("delete " + pidFile, e);
        }
    }

    /** The first process of a container may never reap it. Its files are closed when the last thread has ended. */
    private static boolean isZombie(ProcessHandle process) {
        String status = contents(Path.of("/proc/" + process.pid() + "/status"));
        return status.contains("\nState:\tZ") && status.contains("\nThreads:\t1\n");
    }

    /** These files vanish at any moment, when the process ends. */
    private static String contents(Path file) {
        try {
            return Files.readString(file, ISO_8859_1);
        } catch (IOException e) {
            if (Files.exists(file) && !file.startsWith("/proc")) {
                throw Failure.cannot("read " + file, e);
            }
            return "";
        }
    }
}
