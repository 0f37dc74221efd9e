package io.omnisql.node.replication.reads;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Output.ReadOutcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PeerReadIndexesTest {
    private static final int WAITING_MAX = 3;
    private static final NodeId ONE = new NodeId(1);
    private static final NodeId TWO = new NodeId(2);

    private record Request(NodeId member, CompletableFuture<byte[]> answer) {
        void answer(long readIndex) {
            answer.complete(ByteBuffer.allocate(Long.BYTES).putLong(readIndex).array());
        }

        void fail() {
            answer.completeExceptionally(new IOException("no link"));
        }
    }

    private final List<Request> requests = new ArrayList<>();
    private final List<ReadOutcome> outcomes = new ArrayList<>();
    private final List<Long> askedOfCore = new ArrayList<>();
    private final AtomicLong ids = new AtomicLong(100);
    private List<NodeId> members = List.of(ONE, TWO);
    private boolean isCoreFull;
    private final PeerReadIndexes readIndexes = new PeerReadIndexes(
            ids::incrementAndGet,
            id -> askedOfCore.add(id) && !isCoreFull,
            new PeerReadIndexes.Asked(
                    (peer, kind, payload, timeout) -> {
                        var request = new Request(peer, new CompletableFuture<>());
                        requests.add(request);
                        return request.answer;
                    },
                    () -> members,
                    outcomes::add),
            WAITING_MAX);

    @Test
    void concurrentReadsShareTheNextRequest() {
        assertThat(readIndexes.ask(1)).isTrue();
        assertThat(readIndexes.ask(2)).isTrue();
        assertThat(readIndexes.ask(3)).isTrue();
        assertThat(requests).hasSize(1);

        requests.getFirst().answer(7);
        assertThat(outcomes).containsExactly(new ReadOutcome.Ready(1, 7));
        assertThat(requests).hasSize(2);

        requests.getLast().answer(9);
        assertThat(outcomes)
                .containsExactly(new ReadOutcome.Ready(1, 7), new ReadOutcome.Ready(2, 9), new ReadOutcome.Ready(3, 9));
        assertThat(requests).hasSize(2);
    }

    @Test
    void failedMemberIsReplacedByAnother() {
        assertThat(readIndexes.ask(1)).isTrue();
        requests.getFirst().fail();
        assertThat(outcomes).containsExactly(new ReadOutcome.Failed(1));

        for (long read = 2; read < 4; read++) {
            assertThat(readIndexes.ask(read)).isTrue();
            requests.getLast().answer(5);
        }
        assertThat(requests).extracting(Request::member).containsExactly(ONE, TWO, TWO);
    }

    @Test
    void membersMayBeRemoved() {
        assertThat(readIndexes.ask(1)).isTrue();
        requests.getLast().fail();
        members = List.of(TWO);
        assertThat(readIndexes.ask(2)).isTrue();
        requests.getLast().answer(5);

        members = List.of();
        assertThat(readIndexes.ask(3)).isTrue();
        assertThat(outcomes)
                .containsExactly(new ReadOutcome.Failed(1), new ReadOutcome.Ready(2, 5), new ReadOutcome.Failed(3));
    }

    @Test
    void malformedAnswerIsIgnored() {
        assertThat(readIndexes.ask(1)).isTrue();
        requests.getFirst().answer.complete(new byte[3]);

        assertThat(outcomes).containsExactly(new ReadOutcome.Failed(1));
    }

    @Test
    void numberOfWaitingReadsIsLimited() {
        for (long read = 1; read <= 1 + WAITING_MAX; read++) {
            assertThat(readIndexes.ask(read)).isTrue();
        }

        assertThat(readIndexes.ask(9)).isFalse();
    }

    @Test
    void memberReturnsTheIndexConfirmedByItsReplica() {
        CompletionStage<byte[]> answer = readIndexes.answer();
        assertThat(askedOfCore).containsExactly(101L);
        assertThat(answer).isNotDone();

        assertThat(readIndexes.ended(new ReadOutcome.Ready(55, 3)))
                .as("a read of its own")
                .isFalse();
        assertThat(readIndexes.ended(new ReadOutcome.Ready(101, 42))).isTrue();

        assertThat(answer)
                .isCompletedWithValueMatching(bytes -> ByteBuffer.wrap(bytes).getLong() == 42);
        assertThat(readIndexes.ended(new ReadOutcome.Ready(101, 42)))
                .as("it was answered")
                .isFalse();
    }

    @Test
    void memberWithoutALeaderOrCapacityFails() {
        CompletionStage<byte[]> first = readIndexes.answer();
        assertThat(readIndexes.ended(new ReadOutcome.Failed(101))).isTrue();
        isCoreFull = true;
        CompletionStage<byte[]> second = readIndexes.answer();

        assertThat(first).isCompletedExceptionally();
        assertThat(second).isCompletedExceptionally();
    }

    @Test
    void memberLimitsConcurrentRequests() {
        List<CompletionStage<byte[]>> taken = new ArrayList<>();
        for (int request = 0; request < WAITING_MAX; request++) {
            taken.add(readIndexes.answer());
        }

        assertThat(readIndexes.answer()).isCompletedExceptionally();
        assertThat(taken).noneMatch(answer -> answer.toCompletableFuture().isDone());
    }
}
