package io.omnisql.node.log.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.Message;
import io.omnisql.omnipaxos.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InputQueueTest {
    private static final ReplicaInput READ = ReplicaInput.call(core -> core.requestReadIndex(1));

    private final InputQueue queue = new InputQueue(2, 1_000);

    @Test
    void refusesAndCountsInputsBeyondTheLimit() {
        assertThat(queue.offer(READ)).isTrue();
        assertThat(queue.offer(READ)).isTrue();

        assertThat(queue.offer(READ)).isFalse();

        assertThat(queue.refusedCount()).isEqualTo(1);
        assertThat(queue.size()).isEqualTo(2);
    }

    @Test
    void hasMoreWhileAnInputOrADurableWriteIsNotHandled() {
        assertThat(queue.hasMore(0)).isFalse();

        queue.offer(READ);
        assertThat(queue.hasMore(0)).isTrue();

        List<ReplicaInput> inputs = new ArrayList<>();
        queue.drainTo(inputs, 10);
        assertThat(inputs).containsExactly(READ);
        assertThat(queue.hasMore(0)).isFalse();

        queue.durable(3);
        assertThat(queue.hasMore(0)).isTrue();
        assertThat(queue.hasMore(3)).isFalse();
    }

    @Test
    void durableTokenNeverDecreases() {
        queue.durable(3);
        queue.durable(2);

        assertThat(queue.durableToken()).isEqualTo(3);
    }

    @Test
    void byteLimitAppliesOnlyToInputsWithEntries() {
        assertThat(queue.offer(entriesOf(1_200))).isTrue();
        assertThat(queue.offer(entriesOf(600))).isFalse();
        assertThat(queue.offer(READ)).isTrue();
        assertThat(queue.refusedCount()).isEqualTo(1);

        queue.drainTo(new ArrayList<>(), 10);

        assertThat(queue.offer(entriesOf(600))).isTrue();
    }

    /** Otherwise a continuous stream of small inputs could block a large one forever. */
    @Test
    void acceptsALargeInputWhenTheOthersAreSmall() {
        assertThat(queue.offer(entriesOf(100))).isTrue();

        assertThat(queue.offer(entriesOf(5_000))).isTrue();
    }

    @Test
    void refusedInputDoesNotCountTowardsTheLimit() {
        queue.offer(READ);
        queue.offer(READ);
        assertThat(queue.offer(entriesOf(1_200))).isFalse();
        queue.drainTo(new ArrayList<>(), 10);

        assertThat(queue.offer(entriesOf(600))).isTrue();
        assertThat(queue.offer(entriesOf(600))).isTrue();
    }

    private static ReplicaInput entriesOf(int bytes) {
        var message = new Message.AcceptDecide(
                new Ballot(1, 1, 0, 1), new Message.Sequence(1, 2), 0, List.of(new Entry.Command(new byte[bytes])));
        return ReplicaInput.message(new NodeId(1), message);
    }
}
