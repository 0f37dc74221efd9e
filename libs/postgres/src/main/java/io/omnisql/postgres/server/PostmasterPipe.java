package io.omnisql.postgres.server;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps PostgreSQL's processes from noticing the death of their main process. A commit that waits for the node would otherwise become
 * visible without a warning, although it is undecided. The processes watch a pipe that only the main process has open for writing. While
 * the node holds it open too, they go on waiting until the node kills them.
 */
final class PostmasterPipe {
    private static final Logger LOG = Logger.getLogger(PostmasterPipe.class);
    private static final Duration CREATION_MAX = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(2);
    private static final int STANDARD_ERROR = 2;

    private PostmasterPipe() {}

    /** Waits until the main process has created the pipe, and opens it. Null if the process has ended, or if Linux refuses it. */
    static @Nullable Closeable hold(Process postmaster) throws InterruptedException {
        long deadline = System.nanoTime() + CREATION_MAX.toNanos();
        IOException failure = new IOException("it was not created in time");
        while (System.nanoTime() - deadline < 0) {
            if (postmaster.waitFor(POLL)) {
                return null;
            }
            try {
                Path pipe = find(Path.of("/proc", Long.toString(postmaster.pid())));
                if (pipe != null) {
                    return Files.newOutputStream(pipe, StandardOpenOption.WRITE);
                }
            } catch (IOException e) {
                failure = e; // The process opens and closes files, and changes its user, while it starts.
            }
        }
        LOG.warnf("If PostgreSQL's main process is killed, a query may see an undecided commit: pipe=%s", failure);
        return null;
    }

    /** It is the only pipe without a name that the main process creates. */
    private static @Nullable Path find(Path process) throws IOException {
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(process.resolve("fd"))) {
            for (Path descriptor : descriptors) {
                if (Integer.parseInt(descriptor.getFileName().toString()) > STANDARD_ERROR
                        && Files.readSymbolicLink(descriptor).toString().startsWith("pipe:")) {
                    return descriptor;
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return null;
    }
}
