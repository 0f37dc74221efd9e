package io.omnisql.node.cluster;

import static io.omnisql.node.cluster.TestCluster.execute;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.pgclient.PostgresSession;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;
import org.postgresql.copy.CopyOut;

/** Backpressure during COPY. */
@Tag("long")
class CopyIT {
    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    @BeforeAll
    static void startThreeNodes() throws IOException {
        cluster = TestCluster.start(folder, 3);
    }

    /** Transfers more data than the follower's memory in both directions, which requires backpressure. */
    @Test
    void followerForwardsMoreDataThanItsMemory() throws Exception {
        int leader = cluster.awaitLeader();
        byte[] line = ("x".repeat(1 << 20) + "\n").getBytes(US_ASCII);
        int lines = 500;
        try (Connection connection = cluster.connect(leader % 3 + 1, "leader");
                PostgresSession observer = cluster.node(leader).connectToPostgres()) {
            connection.setAutoCommit(false);
            execute(connection, "CREATE TEMP TABLE big (line text) ON COMMIT DROP");
            var copies = connection.unwrap(PGConnection.class).getCopyAPI();
            CopyIn in = copies.copyIn("COPY big FROM STDIN");
            for (int i = 0; i < lines; i++) {
                in.writeToCopy(line, 0, line.length);
            }
            assertThat(in.endCopy()).isEqualTo(lines);

            CopyOut out = copies.copyOut("COPY big TO STDOUT");
            assertThat(out.readFromCopy()).isEqualTo(line);
            Awaitility.await("the leader's PostgreSQL waits for the client")
                    .until(() -> TestCluster.query(
                                    observer,
                                    "SELECT count(*) FROM pg_stat_activity WHERE query LIKE 'COPY big TO%'"
                                            + " AND wait_event = 'ClientWrite' AND clock_timestamp() > state_change + interval '2 s'")
                            .equals(List.of("1")));
            int read = 1;
            while (out.readFromCopy() != null) {
                read++;
            }
            assertThat(read).isEqualTo(lines);
            connection.rollback();
        }
    }

    /** Rule R12: the commits of other clients wait for everything that change capture has not read yet. */
    @Test
    void copyWaitsForChangeCapture() throws Exception {
        TestNode leader = cluster.node(cluster.awaitLeader());
        int rows = 8_000;
        var input = new StringReader(("x".repeat(999) + "\n").repeat(rows));
        try (Connection connection = cluster.connect(leader.id(), "leader");
                PostgresSession observer = leader.connectToPostgres()) {
            execute(connection, "CREATE TABLE loaded (line text)");
            var copies = connection.unwrap(PGConnection.class).getCopyAPI();
            var copy = new FutureTask<>(() -> copies.copyIn("COPY loaded FROM STDIN", input));

            try (var _ = leader.pauseChangeCapture()) {
                Thread.ofPlatform().start(copy);
                Awaitility.await("COPY stops after its first bytes")
                        .atMost(Duration.ofSeconds(20))
                        .during(Duration.ofSeconds(2))
                        .until(() -> observer.single(
                                        "SELECT count(*) FROM pg_stat_progress_copy WHERE bytes_processed BETWEEN 1 AND 4e6")
                                .equals("1"));
            }

            assertThat(copy.get(1, TimeUnit.MINUTES)).isEqualTo(rows);
        }
        new DatabaseComparison(cluster).assertEqual();
    }
}
