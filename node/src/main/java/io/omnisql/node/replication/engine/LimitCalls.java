package io.omnisql.node.replication.engine;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.node.cluster.transport.CallDispatcher;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.server.ReplayLimits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Asks a member for the value that its settings give a limit. The question is the name of the limit. */
public final class LimitCalls {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(2);

    private LimitCalls() {}

    static int configuredAt(PeerCalls peers, NodeId member, String name) throws IOException {
        byte[] question = PeerCalls.Marker.LIMIT.prefix(name.getBytes(StandardCharsets.US_ASCII));
        byte[] answer = Blocking.await(
                peers.call(member, PeerCalls.Kind.PROGRESS, question, ANSWER_MAX), ANSWER_MAX, "No answer");
        return ByteBuffer.wrap(answer).getInt(1);
    }

    /** Registers the handler that answers the leader's questions. */
    public static void answerPeers(CallDispatcher dispatcher, ReplayLimits limits) {
        dispatcher.register(PeerCalls.Marker.LIMIT, (_, payload) -> answer(limits, payload));
    }

    private static CompletableFuture<byte[]> answer(ReplayLimits limits, byte[] question) {
        String name = new String(question, 1, question.length - 1, StandardCharsets.US_ASCII);
        ByteBuffer value = ByteBuffer.allocate(Integer.BYTES).putInt(limits.configured(name));
        return CompletableFuture.completedFuture(PeerCalls.Marker.LIMIT.prefix(value.array()));
    }
}
