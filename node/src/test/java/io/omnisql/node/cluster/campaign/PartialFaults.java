package io.omnisql.node.cluster.campaign;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.node.cluster.Damage;
import io.omnisql.node.cluster.ReplicationSteps;
import io.omnisql.testkit.Program;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.postgresql.PGConnection;

/** Faults of single files and processes of a PostgreSQL, which go on while its main process runs. */
final class PartialFaults {
    /** The other reasons to discard a copy follow from crashes and long absences. */
    private static final List<String> ONLY_AFTER_DAMAGE = List.of("damaged", "recovery-fails", "other-history");

    private static final int PAGE_BYTES = 8192;
    private static final Duration HANG_MAX = Duration.ofSeconds(15);

    /** The processes on which commits, replay and checkpoints depend. */
    private static final String PROCESSES = """
            SELECT pid, backend_type FROM pg_stat_activity
             WHERE backend_type IN ('startup', 'walreceiver', 'walwriter', 'checkpointer') OR application_name = 'omnisql_log'
            UNION ALL SELECT split_part(pg_read_file('postmaster.pid'), chr(10), 1)::int, 'postmaster' ORDER BY 2""";

    private final TestCluster cluster;
    private final String file;
    private final List<Integer> damagedNodes = new ArrayList<>();

    /** Creates the table that gets damaged. Nobody reads it, so the nodes must find the damage by themselves. */
    PartialFaults(TestCluster cluster) throws IOException, SQLException {
        this.cluster = cluster;
        createFrozenTable(cluster);
        this.file = cluster.query("SELECT pg_relation_filepath('still')").getFirst();
        cluster.leader().executeInPostgres("CHECKPOINT");
        cluster.execute("COMMENT ON TABLE still IS 'after the checkpoint'");
        cluster.awaitReady();
        for (TestNode node : cluster.followers()) {
            node.executeInPostgres("CHECKPOINT");
        }
    }

    /**
     * A standby's feedback can keep VACUUM from freezing. A new leader's ANALYZE would then set hint bits, and the next checkpoint would
     * overwrite the damage.
     */
    private static void createFrozenTable(TestCluster cluster) throws IOException, SQLException {
        try (Connection session = cluster.leader().connect("leader")) {
            TestCluster.execute(session, "BEGIN", "CREATE TABLE still (filler text)");
            var rows = new StringReader(("x".repeat(32) + "\n").repeat(10_000));
            session.unwrap(PGConnection.class).getCopyAPI().copyIn("COPY still FROM STDIN (FREEZE)", rows);
            TestCluster.execute(session, "COMMIT");
        }
    }

    /** Changes a page or cuts the file short, and waits until the node has a new copy. */
    void damageFile(TestNode node, Random random) throws IOException {
        var steps = new ReplicationSteps(node);
        try (var table = new RandomAccessFile(node.postgresData().resolve(file).toFile(), "rw")) {
            long page = random.nextLong(table.length() / PAGE_BYTES) * PAGE_BYTES;
            if (random.nextBoolean()) {
                table.setLength(page);
            } else {
                table.seek(page + PAGE_BYTES / 2);
                table.writeLong(random.nextLong());
            }
        }
        awaitNewCopy(node, steps);
    }

    /** Deletes the file, and waits until the node has a new copy. */
    void deleteFile(TestNode node) throws IOException {
        var steps = new ReplicationSteps(node);
        Files.delete(node.postgresData().resolve(file));
        awaitNewCopy(node, steps);
    }

    private void awaitNewCopy(TestNode node, ReplicationSteps steps) {
        damagedNodes.add(node.id());
        await("a new copy")
                .atMost(TIMEOUT.multipliedBy(2))
                .until(() -> steps.names().contains("snapshot-installed"));
    }

    /** Checks that no other fault was taken for damage, and that no row of the table is lost. */
    void assertOnlyTrueAlarms() throws IOException, SQLException {
        for (TestNode node : cluster.running()) {
            int damages = Collections.frequency(damagedNodes, node.id());
            assertThat(Damage.timesLogged(node))
                    .as("reports of damage at node %d", node.id())
                    .isLessThanOrEqualTo(damages);
            for (String reason : ONLY_AFTER_DAMAGE) {
                assertThat(Damage.timesLogged(node, "Discarding this node's copy of the database: reason=" + reason))
                        .as("copies that node %d has discarded for the reason %s", node.id(), reason)
                        .isLessThanOrEqualTo(damages);
            }
        }
        assertThat(cluster.query("SELECT count(*) FROM still")).containsExactly("10000");
    }

    /** Stops one process for a while. */
    void hangProcess(TestNode node, Random random) {
        String pid = chooseProcess(node, random);
        signal("-STOP", pid);
        try {
            await().during(Duration.ofMillis(random.nextLong(HANG_MAX.toMillis())))
                    .atMost(TIMEOUT)
                    .until(node::isRunning);
        } finally {
            signal("-CONT", pid);
        }
    }

    /** Asks one process to end, and waits until PostgreSQL admits sessions again. */
    void terminateProcess(TestNode node, Random random) {
        signal("-TERM", chooseProcess(node, random));
        var _ = processes(node);
    }

    private static String chooseProcess(TestNode node, Random random) {
        List<String> processes = processes(node);
        String chosen = processes.get(random.nextInt(processes.size()));
        System.out.printf("%s   the process is %s%n", Instant.now(), chosen);
        return chosen.substring(0, chosen.indexOf('|'));
    }

    private static List<String> processes(TestNode node) {
        return await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(SQLException.class)
                .until(() -> node.queryPostgres(PROCESSES), found -> !found.isEmpty());
    }

    /** The process may have ended meanwhile. */
    private static void signal(String signal, String pid) {
        var _ = Program.run(Path.of("/"), TIMEOUT, "kill", signal, pid);
    }
}
