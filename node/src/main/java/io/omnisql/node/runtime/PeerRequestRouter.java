package io.omnisql.node.runtime;

import io.omnisql.node.gateway.PeerCalls;
import io.omnisql.omnipaxos.NodeId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Routes each request of a peer to the component that answers it. */
record PeerRequestRouter(NodeRuntime.Components node) implements PeerCalls.Handler {
    @Override
    public CompletionStage<byte[]> handle(NodeId from, PeerCalls.Kind kind, byte[] payload) {
        return switch (kind) {
            case READ_AT_LEADER, DIGESTS, READ_INDEX, WRITE_AT_LEADER, CANCEL_WRITE, REPEAT_WRITE ->
                node.gateway().handle(from, kind, payload);
            case SNAPSHOT_OPEN, SNAPSHOT_READ -> node.snapshots().handle(from, kind, payload);
            case HAND_OVER ->
                CompletableFuture.completedFuture(node.membership().handOver().answer(payload));
            case PROGRESS ->
                CompletableFuture.completedFuture(node.membership().progress().answer());
            case HOLD -> node.applier().hold(payload);
            case TABLE_CHECKSUMS ->
                CompletableFuture.completedFuture(node.comparison().answer(payload));
        };
    }
}
