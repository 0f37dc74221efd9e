package io.omnisql.node.runtime;

import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.omnipaxos.NodeId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Routes each request of a peer to the component that answers it. */
record PeerRequestRouter(NodeRuntime.Components node) implements PeerCalls.Handler {
    @Override
    public CompletionStage<byte[]> handle(NodeId from, PeerCalls.Kind kind, byte[] payload) {
        return switch (kind) {
            case SNAPSHOT_OPEN, SNAPSHOT_READ, READ_INDEX, STANDBY_REPORT ->
                node.replicator().handle(from, kind, payload);
            case HAND_OVER ->
                CompletableFuture.completedFuture(node.membership().handOver().answer(payload));
            case PROGRESS ->
                CompletableFuture.completedFuture(node.membership().progress().answer());
        };
    }
}
