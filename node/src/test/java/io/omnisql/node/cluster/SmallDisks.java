package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnisql.testkit.Program;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;

/** Gives each node a file system of its own that a test can fill. Needs the right to mount; close it after the cluster. */
public final class SmallDisks implements AutoCloseable {
    private static final String OPTIONS = "size=1g,mode=700";
    private static final String FILLER = "filler";

    /** EXT4_IOC_SHUTDOWN, without a flush of data or journal. */
    private static final String SHUT_DOWN =
            "import fcntl, os, struct, sys; fcntl.ioctl(os.open(sys.argv[1], os.O_RDONLY), 0x8004587D, struct.pack('I', 2))";

    private final List<Path> mounted = new CopyOnWriteArrayList<>();

    /** The mounts also end if the test is interrupted. */
    public SmallDisks() {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            mounted.forEach(folder -> run("fsfreeze", "--unfreeze", folder.toString()));
            close();
        }));
    }

    /** Mounts the folders of nodes that were not started yet. Mounts nothing without the right to do so. */
    public void mount(TestCluster cluster) throws IOException {
        for (int id : cluster.ids()) {
            Path folder = Files.createDirectories(cluster.node(id).folder());
            if (run("mount", "-t", "tmpfs", "-o", OPTIONS, "tmpfs", folder.toString())
                            .exitCode()
                    == 0) {
                mounted.add(folder);
            }
        }
    }

    /** Like {@link #mount}, but with ext4 in a file, so that the disks can also stall and lose power. */
    public void mountImages(TestCluster cluster) throws IOException {
        if (!Files.isWritable(Path.of("/dev/loop-control"))) {
            return;
        }
        for (int id : cluster.ids()) {
            Path folder = Files.createDirectories(cluster.node(id).folder());
            require("mkfs.ext4", "-q", "-m", "0", image(folder), "2500M");
            mountImage(folder);
            mounted.add(folder);
        }
    }

    private static String image(Path folder) {
        return folder + ".ext4";
    }

    /** Takes a new device, because the namespaces of other nodes' PostgreSQL can still have the last one mounted. */
    private static void mountImage(Path folder) {
        String device = require("losetup", "--find", "--show", image(folder));
        try {
            require("mount", device, folder.toString());
        } finally {
            require("losetup", "--detach", device); // Takes effect after the last use.
        }
    }

    /** Kills the nodes at once, and discards all that they have not flushed. */
    public void cutPower(List<TestNode> nodes) {
        nodes.forEach(TestNode::pause);
        nodes.forEach(node -> require("python3", "-c", SHUT_DOWN, own(node)));
        for (TestNode node : nodes) {
            node.kill();
            require("umount", "--lazy", own(node));
            mountImage(node.folder());
        }
    }

    /** Blocks all writes to the node's disk for this time, which the node must survive. */
    public void stall(TestNode node, Duration time) {
        require("fsfreeze", "--freeze", own(node));
        try {
            Awaitility.await("the node keeps running")
                    .during(time)
                    .atMost(TestCluster.TIMEOUT)
                    .until(node::isRunning);
        } finally {
            require("fsfreeze", "--unfreeze", own(node));
        }
    }

    private String own(TestNode node) {
        assertThat(mounted).as("only a disk of this test may get a fault").contains(node.folder());
        return node.folder().toString();
    }

    /** Skips the test if the nodes have no file systems of their own. */
    public void assumeMounted() {
        String reason = "SKIPPED: faults of a disk need the right to mount file systems";
        if (mounted.isEmpty()) {
            System.err.println(reason);
        }
        assumeTrue(!mounted.isEmpty(), reason);
    }

    /** Takes all free space of the node's disk. */
    public void fill(TestNode node) throws IOException {
        byte[] block = new byte[1 << 20];
        try (OutputStream filler = Files.newOutputStream(
                Path.of(own(node), FILLER), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (true) {
                filler.write(block);
            }
        } catch (IOException full) {
            assertThat(full).hasMessageContaining("No space left");
        }
    }

    /** Takes the free space of the node's disk except for these bytes. A further call takes what the node has freed since. */
    public void leaveFree(TestNode node, long bytes) {
        Path filler = Path.of(own(node), FILLER);
        long taken = filler.toFile().length() + node.folder().toFile().getUsableSpace() - bytes;
        require("fallocate", "--length", Long.toString(taken), filler.toString());
    }

    /** A node frees space by itself, for example that of a segment that it could not complete. So the disk is filled again. */
    public void fillUntilUnready(TestNode node) {
        Awaitility.await("the node with the full disk is not ready")
                .atMost(TestCluster.TIMEOUT)
                .until(() -> {
                    fill(node);
                    return !node.isReady();
                });
    }

    /** Returns the space that {@link #fill} took. */
    public void free(TestNode node) throws IOException {
        Files.delete(node.folder().resolve(FILLER));
    }

    private static Program.Result run(String... command) {
        return Program.run(Path.of("/"), TestCluster.TIMEOUT, command);
    }

    private static String require(String... command) {
        Program.Result result = run(command);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output().strip();
    }

    @Override
    public synchronized void close() {
        while (!mounted.isEmpty()) {
            require("umount", "--lazy", mounted.removeLast().toString());
        }
    }
}
