package io.omnisql.node.replication.decided;

import static org.assertj.core.api.Assertions.assertThatIOException;

import io.omnisql.node.replication.standby.WalSource;
import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.client.ReplicationConnection;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.postgres.server.TestPostgres;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StuckCursorTest {
    @Test
    void standbyIsDisconnectedIfItsCursorFindsNoneOfTheDurableWal() throws IOException {
        var log = new LogBuilder();
        log.commit(5);
        try (var postgres = TestPostgres.start();
                var _ = WalSource.start(postgres.server(), log.durable(), (_, _, _) -> List.of(), _ -> {});
                PostgresSession standby = connect(postgres.server())) {
            ReplicationConnection stream =
                    standby.startReplication("START_REPLICATION " + Lsn.text(LogBuilder.START) + " TIMELINE 1");
            assertThatIOException().isThrownBy(stream::next);
        }
    }

    private static PostgresSession connect(PostgresServer server) throws IOException {
        var source = UnixDomainSocketAddress.of(
                server.socketAddress().getPath().resolveSibling(".s.PGSQL." + PostgresServer.SOURCE_PORT));
        return PostgresSession.open(source, "standby", "replication", Map.of(), Duration.ofMinutes(1));
    }
}
