package io.omnisql.node.cluster.campaign;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnisql.testkit.Folders;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.Program;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;

/** Gives each member, with its PostgreSQL, a clock and a time for flushes of its own. The clock of the real machine stays as it is. */
final class Machines implements AutoCloseable {
    private static final int CLOCK_OFFSET = 0;
    private static final int FLUSH_MILLIS = Long.BYTES;

    /** PostgreSQL runs as another user, so this folder is open to all. */
    private final Path folder = open(Files.createTempDirectory("omnisql-machines-"));

    Machines() throws IOException {}

    /** Prepares nodes that were not started yet. Their initdb ends with these lines of a shell script. */
    void equip(TestCluster cluster, String afterInitdb) throws IOException {
        Path library = compile();
        Path real = requireNonNull(Path.of(PostgresPrograms.path("postgres")).getParent());
        for (int id : cluster.ids()) {
            TestNode node = cluster.node(id);
            Path programs = open(Files.createDirectory(folder.resolve("programs-" + id)));
            Path values = open(Files.write(values(node), new byte[2 * Long.BYTES]));
            // The node does not pass its environment on to PostgreSQL.
            script(
                    programs.resolve("postgres"),
                    "LD_PRELOAD='%s' OMNISQL_TEST_MACHINE='%s' exec '%s/postgres' \"$@\""
                            .formatted(library, values, real));
            script(programs.resolve("initdb"), "real='%s'\n\"$real/initdb\" \"$@\"\n%s".formatted(real, afterInitdb));
            Files.createSymbolicLink(programs.resolve("pg_rewind"), real.resolve("pg_rewind"));
            node.set("OMNISQL_POSTGRES_PROGRAMS_FOLDER", programs.toString());
            node.set("LD_PRELOAD", library.toString());
            node.set("OMNISQL_TEST_MACHINE", values.toString());
        }
    }

    private Path compile() throws IOException {
        assumeTrue(Program.isInstalled("cc"), "SKIPPED: wrong clocks and slow disks need a C compiler");
        try (InputStream source = requireNonNull(Machines.class.getResourceAsStream("/campaign/machine.c"))) {
            Files.copy(source, folder.resolve("machine.c"));
        }
        Program.Result result = Program.run(
                folder,
                TIMEOUT,
                "cc",
                "-std=c23",
                "-Wall",
                "-Wextra",
                "-Werror",
                "-O2",
                "-shared",
                "-fPIC",
                "-o",
                "machine.so",
                "machine.c",
                "-ldl");
        assertThat(result.exitCode()).as(result.output()).isZero();
        return open(folder.resolve("machine.so"));
    }

    private static void script(Path file, String lines) throws IOException {
        open(Files.writeString(file, "#!/bin/sh -e\n" + lines + "\n"));
    }

    private static Path open(Path path) throws IOException {
        return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private Path values(TestNode node) {
        return folder.resolve("values-" + node.id());
    }

    /** Puts the node's wall clock ahead of the real one, or behind it. */
    void shiftClock(TestNode node, Duration offset) throws IOException {
        write(node, CLOCK_OFFSET, offset.toSeconds());
    }

    /** Adds this time to each of the node's flushes. */
    void delayFlushes(TestNode node, Duration delay) throws IOException {
        write(node, FLUSH_MILLIS, delay.toMillis());
    }

    private void write(TestNode node, int position, long value) throws IOException {
        try (FileChannel file = FileChannel.open(values(node), StandardOpenOption.WRITE)) {
            file.write(
                    ByteBuffer.allocate(Long.BYTES)
                            .order(ByteOrder.nativeOrder())
                            .putLong(0, value),
                    position);
        }
    }

    @Override
    public void close() throws IOException {
        Folders.delete(folder);
    }
}
