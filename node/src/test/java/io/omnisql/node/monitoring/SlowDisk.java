package io.omnisql.node.monitoring;

import io.omnisql.testkit.Program;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/** Delays each fsync of a node's log with the fault injection of strace. */
public final class SlowDisk implements AutoCloseable {
    private static final String WRITER_THREAD = "wal";
    private static final Path PTRACE_SCOPE = Path.of("/proc/sys/kernel/yama/ptrace_scope");

    private final Process strace;

    private SlowDisk(Process strace) {
        this.strace = strace;
    }

    /** Whether strace is installed and may attach to a process that it has not started. */
    public static boolean isAvailable() throws IOException {
        boolean isPermitted = System.getProperty("user.name").equals("root")
                || !Files.exists(PTRACE_SCOPE)
                || Files.readAllLines(PTRACE_SCOPE).contains("0");
        return isPermitted
                && Program.run(Path.of("."), TestCluster.TIMEOUT, "sh", "-c", "strace true")
                                .exitCode()
                        == 0;
    }

    static SlowDisk at(TestNode node) throws IOException {
        return at(node, Duration.ofMillis(100));
    }

    /** Delays by this time until the result is closed. */
    public static SlowDisk at(TestNode node, Duration delay) throws IOException {
        return new SlowDisk(new ProcessBuilder(
                        "strace",
                        "--output=/dev/null",
                        "--trace=fsync,fdatasync",
                        "--inject=fsync,fdatasync:delay_enter=" + delay.toMillis() + "ms",
                        "--attach=" + writerThread(node))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start());
    }

    private static Path writerThread(TestNode node) throws IOException {
        for (ProcessHandle child : ProcessHandle.current().children().toList()) {
            Path process = Path.of("/proc", Long.toString(child.pid()));
            if (Files.isSameFile(process.resolve("cwd"), node.folder())) {
                try (Stream<Path> threads = Files.list(process.resolve("task"))) {
                    return threads.filter(SlowDisk::isWriter)
                            .findFirst()
                            .orElseThrow()
                            .getFileName();
                }
            }
        }
        throw new IllegalStateException("Node " + node.id() + " does not run");
    }

    private static boolean isWriter(Path thread) {
        try {
            return Files.readAllLines(thread.resolve("comm")).contains(WRITER_THREAD);
        } catch (IOException ended) {
            return false;
        }
    }

    /** Detaches from the node. */
    @Override
    public void close() {
        strace.destroy();
        strace.onExit().join();
    }
}
