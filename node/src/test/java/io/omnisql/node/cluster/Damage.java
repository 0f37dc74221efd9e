package io.omnisql.node.cluster;

import static io.omnisql.testkit.TestCluster.TIMEOUT;

import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Damages the files of a node's PostgreSQL, and has the node check them. */
public final class Damage {
    /** The number of rows that {@link #createTable} inserts. They take more than 80 pages. */
    public static final String ROWS = "20000";

    private static final int PAGE_BYTES = 8192;

    private Damage() {}

    /** Creates a table whose pages are on the disks of all nodes, and are not written again. */
    public static void createTable(TestCluster cluster, String table) throws SQLException {
        cluster.execute(
                "CREATE TABLE " + table + " WITH (autovacuum_enabled = off) AS SELECT generate_series(1, " + ROWS
                        + ") AS id",
                "VACUUM FREEZE " + table);
        cluster.leader().executeInPostgres("CHECKPOINT");
        cluster.execute("COMMENT ON TABLE " + table + " IS 'follows the checkpoint'");
        cluster.awaitReady();
        for (TestNode follower : cluster.followers()) {
            follower.executeInPostgres("CHECKPOINT");
        }
    }

    /** Returns the first file of a table. */
    public static Path file(TestNode node, String table) throws SQLException {
        return node.postgresData()
                .resolve(node.queryPostgres("SELECT pg_relation_filepath('" + table + "')")
                        .getFirst());
    }

    /** Makes the checksum of a page wrong. */
    public static void overwritePage(TestNode node, String table) throws IOException, SQLException {
        write(file(node, table), 7 * PAGE_BYTES + 4000, new byte[] {-1, -2, -3, -4});
    }

    /** Replaces a page by zeros, which PostgreSQL reads without an error. */
    public static void zeroPage(TestNode node, String table) throws IOException, SQLException {
        write(file(node, table), 7 * PAGE_BYTES, new byte[PAGE_BYTES]);
    }

    /** Cuts the file after ten pages. */
    public static void shorten(TestNode node, String table) throws IOException, SQLException {
        try (FileChannel channel = FileChannel.open(file(node, table), StandardOpenOption.WRITE)) {
            channel.truncate(10 * PAGE_BYTES);
        }
    }

    /** Changes the first page of a file of pages, as a torn write would. */
    public static void tear(Path file) throws IOException {
        write(file, 4000, new byte[] {-1, -2, -3, -4});
    }

    private static void write(Path file, int offset, byte[] bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(bytes), offset);
        }
    }

    /** Has the node check its copy, and returns its final report. */
    public static JsonNode verify(TestNode node) {
        Awaitility.await("the check starts")
                .atMost(TIMEOUT)
                .until(() -> node.order("/admin/v1/verify", "{}").statusCode() == 200);
        return Awaitility.await("the check ends")
                .atMost(TIMEOUT)
                .until(
                        () -> new ObjectMapper().readTree(node.get("/admin/v1/verify")),
                        report -> !report.path("state").asString().equals("running"));
    }

    /** Returns how often the node has logged damage, in all its runs. */
    public static long timesLogged(TestNode node) throws IOException {
        return timesLogged(node, "This node's copy of the database is damaged");
    }

    /** Returns how many lines of the node's log contain this text. */
    public static long timesLogged(TestNode node, String text) throws IOException {
        try (Stream<String> lines = Files.lines(node.logFile(), StandardCharsets.ISO_8859_1)) {
            return lines.filter(line -> line.contains(text)).count();
        }
    }
}
