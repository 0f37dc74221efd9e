package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** Gives each node a file system of its own that a test can fill. Needs the right to mount; close it after the cluster. */
final class SmallDisks implements AutoCloseable {
    private static final String OPTIONS = "size=1g,mode=700";
    private static final String FILLER = "filler";

    private final List<Path> mounted = new ArrayList<>();

    /** Mounts the folders of nodes that were not started yet. Mounts nothing without the right to do so. */
    void mount(TestCluster cluster) throws IOException {
        for (int id : cluster.ids()) {
            Path folder = Files.createDirectories(cluster.node(id).folder());
            if (run("mount", "-t", "tmpfs", "-o", OPTIONS, "tmpfs", folder.toString())
                            .exitCode()
                    == 0) {
                mounted.add(folder);
            }
        }
    }

    /** Skips the test if the nodes have no file systems of their own. */
    void assumeMounted() {
        String reason = "SKIPPED: a full disk needs the right to mount a tmpfs";
        if (mounted.isEmpty()) {
            System.err.println(reason);
        }
        assumeTrue(!mounted.isEmpty(), reason);
    }

    /** Takes all free space of the node's disk. */
    void fill(TestNode node) throws IOException {
        assertThat(mounted).as("only a mounted disk may be filled").contains(node.folder());
        byte[] block = new byte[1 << 20];
        try (OutputStream filler = Files.newOutputStream(
                node.folder().resolve(FILLER), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (true) {
                filler.write(block);
            }
        } catch (IOException full) {
            assertThat(full).hasMessageContaining("No space left");
        }
    }

    /** Returns the space that {@link #fill} took. */
    void free(TestNode node) throws IOException {
        Files.delete(node.folder().resolve(FILLER));
    }

    private static Program.Result run(String... command) {
        return Program.run(Path.of("/"), TestCluster.TIMEOUT, command);
    }

    @Override
    public void close() {
        for (Path folder : mounted) {
            Program.Result result = run("umount", "--lazy", folder.toString());
            assertThat(result.exitCode()).as(result.output()).isZero();
        }
    }
}
