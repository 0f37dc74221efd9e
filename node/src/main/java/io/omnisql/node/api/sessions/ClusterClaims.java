package io.omnisql.node.api.sessions;

import io.omnisql.node.cluster.transport.CallDispatcher;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.node.cluster.transport.PeerTransport;
import io.omnisql.node.gateway.GatewayService;
import io.omnisql.node.replication.engine.Replicator;
import io.omnisql.session.PgServer;
import io.omnisql.session.cluster.Term;
import io.omnisql.session.grace.Grace;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Lets a new leader ask the connected members and gateways when their sessions have taken up what they had. Thread-safe. */
public record ClusterClaims(Replicator replicator, PgServer server, PeerTransport transport, GatewayService gateways) {
    private static final byte[] DONE = {};

    /** Asks at the start of this node's terms, and answers other leaders. */
    public void serve(CallDispatcher dispatcher) {
        server.awaitClaimsWith(this::ask);
        dispatcher.register(
                PeerCalls.Marker.CLAIMS,
                (_, payload) -> replicator.isReadReplica()
                        ? CompletableFuture.completedFuture(DONE)
                        : server.claimsEnded(ByteBuffer.wrap(payload).getLong(1))
                                .thenApply(_ -> DONE));
    }

    private CompletionStage<?> ask(Term term) {
        byte[] request = PeerCalls.Marker.CLAIMS.prefix(
                ByteBuffer.allocate(Long.BYTES).putLong(term.id()).array());
        Stream<CompletionStage<?>> members = transport.connectedPeers().stream()
                .filter(peer -> !replicator.isLostLeader(peer)) // A silent one still counts as connected.
                .map(peer -> transport.call(peer, PeerCalls.Kind.PROGRESS, request, Grace.LENGTH_MAX));
        return CompletableFuture.allOf(Stream.concat(members, gateways.claimsEnded(term, Grace.LENGTH_MAX).stream())
                .map(CompletionStage::toCompletableFuture)
                .toArray(CompletableFuture[]::new));
    }
}
