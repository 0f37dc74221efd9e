package io.omnisql.node.runtime;

import io.omnisql.node.apply.CancellationVote;
import io.omnisql.node.gateway.PeerCalls;
import io.omnisql.node.replica.ReplicaLoop;
import io.omnisql.node.wal.WriteAheadLog;
import io.omnisql.omnipaxos.DurableState;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * The members according to the protocol core. Other components apply a configuration change slightly later, which is too late for a
 * cancellation vote.
 */
record Members(ReplicaLoop loop, NodeId self) {
    /** Creates the vote by which this node's applier and the other members agree to cancel a slow command. */
    CancellationVote cancellationVote(Path dataFolder, Duration executionMax, WriteAheadLog log, PeerCalls peers) {
        DurableState recovered = log.recovered();
        var ids = new SecureRandom();
        return new CancellationVote(
                dataFolder.resolve("held-slot"),
                recovered.retainedFrom() + recovered.entries().size(),
                peers,
                this::others,
                resolution -> loop.propose(ids.nextLong(), resolution),
                executionMax);
    }

    /** May be called only after the loop has started. */
    private List<NodeId> others() {
        Status status = Objects.requireNonNull(loop.status(), "nothing is decided before the loop has started");
        return status.configuration().replicas().stream()
                .filter(member -> !member.equals(self))
                .toList();
    }
}
