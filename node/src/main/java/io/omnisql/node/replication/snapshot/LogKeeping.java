package io.omnisql.node.replication.snapshot;

import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jboss.logging.Logger;

/** Carries the requests of this node's {@link CatchUp} to the members, and those of peers to its {@link LogHolds}. Thread-safe. */
final class LogKeeping {
    private static final Logger LOG = Logger.getLogger(LogKeeping.class);
    private static final Duration ANSWER_MAX = Duration.ofSeconds(5);

    private final PeerCalls peers;
    private final CatchUp catchUp;
    private final LogHolds holds;
    private volatile long decidedIndex;

    LogKeeping(PeerCalls peers, CatchUp catchUp, LogHolds holds) {
        this.peers = peers;
        this.catchUp = catchUp;
        this.holds = holds;
    }

    /** Asks every member, because any of them may become the leader. Does not block. */
    void round(Status own) {
        decidedIndex = own.decidedIndex();
        catchUp.next(own.decidedIndex())
                .ifPresent(index -> own.configuration().replicas().stream()
                        .filter(member -> !member.equals(own.node()))
                        .forEach(member -> ask(member, index)));
    }

    private void ask(NodeId member, long index) {
        byte[] request = SnapshotCodec.encode(SnapshotCodec.ReadRequest.hold(index));
        // After a failure the next round follows, or the hold expires.
        var _ = peers.call(member, PeerCalls.Kind.SNAPSHOT_READ, request, ANSWER_MAX)
                .thenAccept(answer -> {
                    try {
                        catchUp.answered(SnapshotCodec.decodeIndex(answer));
                    } catch (IOException e) {
                        LOG.debugf("The answer to a hold is invalid: member=%s cause=%s", member, e.getMessage());
                    }
                });
    }

    /** The answer to a peer's hold; empty for any other request. Does not block. */
    Optional<byte[]> answer(NodeId from, PeerCalls.Kind kind, byte[] payload) throws IOException {
        if (kind != PeerCalls.Kind.SNAPSHOT_READ) {
            return Optional.empty();
        }
        SnapshotCodec.ReadRequest request = SnapshotCodec.decodeRequest(payload);
        if (!request.isHold()) {
            return Optional.empty();
        }
        holds.hold(from, request.offset());
        return Optional.of(SnapshotCodec.encodeIndex(decidedIndex));
    }
}
