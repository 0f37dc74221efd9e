package io.omnisql.node.replication.damage;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import org.jboss.logging.Logger;

/** Carries a {@link Question} to a member. Thread-safe. */
final class DamageCalls {
    private static final Logger LOG = Logger.getLogger(DamageCalls.class);
    private static final int ANSWERS_MAX = 32;

    private final PeerCalls peers;
    private final Semaphore answers = new Semaphore(ANSWERS_MAX);

    DamageCalls(PeerCalls peers) {
        this.peers = peers;
    }

    /** Asks the members at once, and returns the answers that arrive in time. */
    <T> Map<NodeId, T> ask(Collection<NodeId> members, Question question, Class<T> type, Duration timeout) {
        byte[] payload = encode(question);
        Map<NodeId, CompletionStage<byte[]>> calls = new HashMap<>();
        members.forEach(member -> calls.put(member, peers.call(member, PeerCalls.Kind.PROGRESS, payload, timeout)));
        Map<NodeId, T> received = new HashMap<>();
        calls.forEach((member, call) -> {
            try {
                received.put(member, decode(Blocking.await(call, timeout, "No answer"), type));
            } catch (IOException e) {
                LOG.debugf("A member takes no part in a check: member=%s cause=%s", member, e.getMessage());
            }
        });
        return received;
    }

    /** Answers the question of a peer. It may block. */
    interface Respondent {
        Object answer(NodeId from, Question question) throws IOException;
    }

    /** Lets the respondent answer a peer on a thread of its own. */
    CompletionStage<byte[]> answer(Respondent respondent, NodeId from, byte[] payload) {
        if (!answers.tryAcquire()) {
            return CompletableFuture.failedFuture(new IOException("Too many checks of peers run on this node"));
        }
        var answer = new CompletableFuture<byte[]>();
        // Reads of files would occupy one of the few carriers of virtual threads.
        Thread.ofPlatform().name("damage-answer").daemon().start(() -> {
            try {
                answer.complete(encode(respondent.answer(from, decode(payload, Question.class))));
            } catch (IOException | RuntimeException e) {
                answer.completeExceptionally(e);
            } finally {
                answers.release();
            }
        });
        return answer;
    }

    private static byte[] encode(Object message) {
        return PeerCalls.Marker.DAMAGE.prefix(Json.write(message));
    }

    private static <T> T decode(byte[] bytes, Class<T> type) throws IOException {
        return Json.read(Arrays.copyOfRange(bytes, 1, bytes.length), type);
    }
}
