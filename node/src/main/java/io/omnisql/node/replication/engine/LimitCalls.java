package io.omnisql.node.replication.engine;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.server.ReplayLimits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Asks a member for the value that its settings give a limit. The question travels as a request for progress with a payload.
 */
public final class LimitCalls {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(2);

    /** The first byte of a question, which names the limit, and of its answer. */
    private static final byte MARK = 'L';

    private static final int ANSWER_BYTES = 1 + Integer.BYTES;

    private LimitCalls() {}

    static int configuredAt(PeerCalls peers, NodeId member, String name) throws IOException {
        byte[] question = ((char) MARK + name).getBytes(StandardCharsets.US_ASCII);
        byte[] answer = Blocking.await(
                peers.call(member, PeerCalls.Kind.PROGRESS, question, ANSWER_MAX), ANSWER_MAX, "No answer");
        return ByteBuffer.wrap(answer).getInt(1);
    }

    /** A handler that answers the leader's questions, and passes all other requests on. */
    public static PeerCalls.Handler answering(ReplayLimits limits, PeerCalls.Handler others) {
        return (from, kind, payload) -> kind == PeerCalls.Kind.PROGRESS && payload.length > 0 && payload[0] == MARK
                ? CompletableFuture.completedFuture(answer(limits, payload))
                : others.handle(from, kind, payload);
    }

    private static byte[] answer(ReplayLimits limits, byte[] question) {
        String name = new String(question, 1, question.length - 1, StandardCharsets.US_ASCII);
        return ByteBuffer.allocate(ANSWER_BYTES)
                .put(MARK)
                .putInt(limits.configured(name))
                .array();
    }
}
