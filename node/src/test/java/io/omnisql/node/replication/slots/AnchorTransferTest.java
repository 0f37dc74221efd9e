package io.omnisql.node.replication.slots;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.server.TestPostgres;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AnchorTransferTest {
    @Test
    void stopEndsATransferThatWaitsForTheLeader() throws IOException {
        try (TestPostgres postgres = TestPostgres.start()) {
            var asked = new CompletableFuture<Boolean>();
            PeerCalls silent = (_, _, _, _) -> {
                asked.complete(true);
                return new CompletableFuture<>();
            };
            var transfer = new AnchorTransfer(
                    postgres.server(), new Anchor(postgres.server().queries()), silent);
            var _ = asked.thenRunAsync(transfer::close);

            assertThatThrownBy(() -> transfer.fetch(new NodeId(2), new Anchor.Positions(1, 1), List.of()))
                    .hasMessageContaining("The node stops");
        }
    }
}
