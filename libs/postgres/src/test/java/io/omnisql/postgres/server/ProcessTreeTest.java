package io.omnisql.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessTreeTest {
    /** Its descendants keep starting further ones, and all shells have the folder as an argument. */
    private static final String FORKING =
            "for i in 1 2; do (for n in $(seq 20); do (sleep 60; :) & sleep 0.01; done; wait) & done; wait";

    @Test
    void noDescendantOutlivesTheKillEvenAfterAnInterrupt(@TempDir Path folder) throws Exception {
        Process root = new ProcessBuilder("sh", "-c", FORKING, folder.toString()).start();
        await().atMost(Duration.ofSeconds(60)).until(() -> shells(folder).size() > 3);

        Thread.currentThread().interrupt();
        ProcessTree.kill(root);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(shells(folder)).isEmpty();
    }

    private static List<ProcessHandle> shells(Path folder) {
        return ProcessHandle.allProcesses()
                .filter(process -> process.info().commandLine().orElse("").endsWith(folder.toString()))
                .toList();
    }
}
