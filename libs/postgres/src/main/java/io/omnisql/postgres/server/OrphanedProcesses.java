package io.omnisql.postgres.server;

import io.omnisql.base.concurrent.Blocking;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The PostgreSQL processes that an earlier run of the node has left in a data folder. They keep PostgreSQL from starting. */
final class OrphanedProcesses {
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);

    private OrphanedProcesses() {}

    /** Kills all of them. No durable commit is lost: PostgreSQL recovers from its own log. */
    static void kill(Path data) throws IOException {
        if (!Files.isDirectory(data)) {
            return;
        }
        Path folder = data.toRealPath();
        List<ProcessHandle> found = ProcessHandle.allProcesses()
                .filter(process -> worksIn(process, folder))
                .toList();
        found.forEach(ProcessHandle::destroyForcibly);
        var exits = found.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new);
        Blocking.await(CompletableFuture.allOf(exits), EXIT_TIMEOUT, "PostgreSQL's processes do not end: " + found);
        Files.deleteIfExists(data.resolve("postmaster.pid"));
    }

    /** The working directory of every PostgreSQL process is its data folder. */
    private static boolean worksIn(ProcessHandle process, Path folder) {
        Path proc = Path.of("/proc", Long.toString(process.pid()));
        try {
            return Files.readSymbolicLink(proc.resolve("cwd")).equals(folder)
                    && Files.readSymbolicLink(proc.resolve("exe"))
                            .getFileName()
                            .toString()
                            .startsWith("postgres");
        } catch (IOException e) {
            return false; // It has ended, or belongs to another user and so not to this node.
        }
    }
}
