package io.omnisql.node.replication.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.decided.Timeline;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.node.replication.wal.WalEnd;
import io.omnisql.node.replication.wal.WalFiles;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.postgres.server.TestPostgres;
import io.omnisql.postgres.server.WalRetries;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Real data whose WAL goes on, into another segment, beyond the end of their timeline in the log. */
class ForkedStandbyTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    @AutoClose
    private TestPostgres postgres;

    private PostgresServer server;
    private LogPoint log;

    @BeforeEach
    void writeUndecidedWal() throws IOException {
        postgres = TestPostgres.start();
        server = postgres.server();
        long fork;
        try (PostgresSession session = postgres.session()) {
            session.execute("CREATE TABLE t AS SELECT 1 AS n");
            fork = Lsn.parse(session.single("SELECT pg_logical_emit_message(false, 'test', '', true)"));
            session.execute("INSERT INTO t VALUES (2)");
            session.execute("SELECT pg_switch_wal()");
            session.execute("INSERT INTO t VALUES (3)");
            server.kill();
        }
        long systemId = server.files().control().systemId();
        List<Timeline> timelines = List.of(
                new Timeline(1, server.files().control().checkpoint(), UUID.randomUUID(), systemId),
                new Timeline(2, fork, UUID.randomUUID(), systemId));
        log = new LogPoint(0, 1, null, timelines, fork, 0);
    }

    @Test
    void standbyFindsNoWalBeyondTheEndOfItsTimeline() throws IOException {
        WalEnd end = log.timelineEnds().getFirst();
        String last = Lsn.fileName(1, end.position());

        new WalFiles(TestPostgres.VERSION, server.files()).eraseBeyond(log.timelineEnds());

        assertThat(server.files().walFiles()).last().isEqualTo(last);
        assertThat(new WalFiles(TestPostgres.VERSION, server.files()).end()).isEqualTo(end);
        byte[] segment = Files.readAllBytes(server.files().data().resolve("pg_wal/" + last));
        assertThat(segment).endsWith(new byte[Lsn.SEGMENT_BYTES - (int) (end.position() % Lsn.SEGMENT_BYTES)]);
    }

    /** The simulator's model of a standby relies on the promotion. */
    @Test
    void standbyThatHasReplayedItRejectsTheLogButCanBePromoted() throws IOException {
        var progress = new WalProgress(TestPostgres.VERSION, log, WalProgress.Events.NONE);
        var rejected = new RejectedWal();
        try (var source = WalSource.start(server, progress, (_, _, _) -> List.of(), _ -> {})) {
            server.startStandby();

            await().atMost(SOON)
                    .until(() ->
                            rejected.isProven(source.replayed(), server.log().walRetries(), System.nanoTime()));

            server.promote();
            await().atMost(SOON).until(() -> server.files().control().isInProduction());
        }
    }

    @Test
    void receiverWithoutItsSourceFailsAtItsRetries() throws IOException {
        server.startStandby();

        WalRetries retries = await().atMost(SOON).until(server.log()::walRetries, each -> each.count() > 2);
        assertThat(retries.receiverFailures()).isPositive();
    }
}
