package io.omnisql.node.backup;

import static java.util.Objects.requireNonNull;

import io.omnisql.backup.archive.ArchiveJson;
import io.omnisql.backup.leader.Refusal;
import io.omnisql.base.concurrent.Blocking;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Carries a {@link BackupRequest} to a node, which may be this one. */
record BackupCalls(NodeId self, PeerCalls peers, Receiver receiver) {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(5);
    private static final Duration RESTORE_POINT_MAX = Duration.ofSeconds(60);

    /** Carries out a request on this node. It may block. */
    @FunctionalInterface
    interface Receiver {
        Object answer(BackupRequest request) throws Refusal;
    }

    /** Either a body, or the fields of a {@link Refusal}. */
    record Answer(
            @Nullable JsonNode body,
            @Nullable String code,
            @Nullable String message,
            boolean temporary) {}

    /** Waits for the answer. Throws {@link IOException} if there is none. */
    <T> T ask(NodeId node, BackupRequest request, Class<T> type) throws IOException, Refusal {
        if (node.equals(self)) {
            return ArchiveJson.read(ArchiveJson.write(receiver.answer(request)), type);
        }
        Duration timeout = request instanceof BackupRequest.CreateRestorePoint ? RESTORE_POINT_MAX : ANSWER_MAX;
        byte[] bytes = Blocking.await(
                peers.call(node, PeerCalls.Kind.PROGRESS, encode(request), timeout),
                timeout,
                "Node " + node.value() + " does not answer");
        if (bytes.length == 0 || bytes[0] != PeerCalls.Marker.BACKUP.code()) {
            throw Refusal.conflict("backup_not_configured", "node " + node.value() + " has no omnisql.backup.location");
        }
        Answer answer = decode(bytes, Answer.class);
        if (answer.code != null) {
            throw new Refusal(answer.code, requireNonNull(answer.message), answer.temporary);
        }
        return ArchiveJson.read(ArchiveJson.write(requireNonNull(answer.body)), type);
    }

    /** Answers a peer on a thread of its own. */
    CompletableFuture<byte[]> answerPeer(byte[] payload) {
        return CompletableFuture.supplyAsync(() -> encode(answer(payload)), Thread::startVirtualThread);
    }

    private Answer answer(byte[] payload) {
        try {
            return new Answer(
                    ArchiveJson.tree(receiver.answer(decode(payload, BackupRequest.class))), null, null, false);
        } catch (Refusal refused) {
            return new Answer(null, refused.code(), refused.getMessage(), refused.isTemporary());
        } catch (IOException unknown) {
            return new Answer(null, "failed", "node " + self.value() + " does not know this request", true);
        }
    }

    private static byte[] encode(Object message) {
        return PeerCalls.Marker.BACKUP.prefix(ArchiveJson.write(message));
    }

    private static <T> T decode(byte[] bytes, Class<T> type) throws IOException {
        return ArchiveJson.read(Arrays.copyOfRange(bytes, 1, bytes.length), type);
    }
}
