package io.omnisql.node.log.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.Message;
import io.omnisql.omnipaxos.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ProposalBatcherTest {
    private static final long NOW = 1_000;
    private static final long LATER = NOW + ProposalBatcher.HOLD_MAX.toNanos();
    private static final Entry.Command COMMAND = new Entry.Command(new byte[] {1});

    private final ProposalBatcher held = new ProposalBatcher();
    private final List<ReplicaInput> opened = new ArrayList<>();
    private final Map<Long, ReplicaInput> proposals = new HashMap<>();

    private ReplicaInput own(long id) {
        return proposals.computeIfAbsent(id, _ -> ReplicaInput.proposal(new Ballot(1, 1, 0, 1), id, COMMAND));
    }

    @Test
    void doesNotDelayProposalsWhileTheLogIsIdle() {
        assertThat(held.hold(own(1), false, NOW)).isFalse();
    }

    @Test
    void proposalsWaitInOrderWhileTheLogIsBusy() {
        assertThat(held.hold(own(1), true, NOW)).isTrue();
        assertThat(held.hold(own(2), true, NOW)).isTrue();

        held.release(true, NOW + 1, opened::add);
        assertThat(opened).isEmpty();

        held.release(false, NOW + 2, opened::add);
        assertThat(opened).containsExactly(own(1), own(2));
    }

    @Test
    void otherInputsDoNotWait() {
        assertThat(held.hold(ReplicaInput.call(core -> core.requestReadIndex(1)), true, NOW))
                .isFalse();
        assertThat(held.hold(ReplicaInput.message(new NodeId(2), new Message.HeartbeatRequest(1, 1)), true, NOW))
                .isFalse();
    }

    @Test
    void delayByASlowDiskIsLimited() {
        held.hold(own(1), true, NOW);

        assertThat(held.untilRelease(Long.MAX_VALUE, NOW + 1)).isEqualTo(LATER - NOW - 1);
        held.release(true, LATER, opened::add);

        assertThat(opened).containsExactly(own(1));
        assertThat(held.untilRelease(7, LATER)).isEqualTo(7);
        assertThat(held.isEmpty()).isTrue();
    }

    @Test
    void delayStartsWithTheFirstProposal() {
        held.hold(own(1), true, NOW);
        held.hold(own(2), true, LATER - 1);

        held.release(true, LATER, opened::add);

        assertThat(opened).hasSize(2);
    }

    @Test
    void manyProposalsAreReleasedAtOnceAndInOrder() {
        List<ReplicaInput> all = IntStream.range(0, 1_500).mapToObj(this::own).toList();
        assertThat(all).allMatch(proposal -> held.hold(proposal, true, NOW));

        held.release(true, NOW, opened::add);

        assertThat(opened).isEqualTo(all);
    }
}
