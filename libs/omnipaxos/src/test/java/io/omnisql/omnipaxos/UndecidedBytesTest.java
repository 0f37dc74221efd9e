package io.omnisql.omnipaxos;

import static io.omnisql.omnipaxos.ReplicaGroup.kind;
import static io.omnisql.omnipaxos.ReplicaGroup.sentTo;
import static io.omnisql.omnipaxos.ReplicaGroup.touching;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.Message.AcceptSync;
import io.omnisql.omnipaxos.Message.ForwardedProposal;
import io.omnisql.omnipaxos.Output.ProposalOutcome;
import io.omnisql.omnipaxos.ReplicaGroup.MessageInFlight;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A leader without a quorum accepts at most as many bytes as fit into one message. It sends its undecided log in one
 * message when a follower returns, and a transport would drop a larger message every time.
 */
class UndecidedBytesTest {
    private static final long UNDECIDED_MAX = 1_000;
    private static final int SMALL = 100; // Includes the overhead of an entry.

    private final ReplicaGroup group = ReplicaGroup.of(new Settings(0, 1, 10, 300, 100, 1_000, UNDECIDED_MAX), 1, 2, 3);

    @Test
    void leaderWithoutFollowersLimitsItsUndecidedBytes() {
        group.elect(1);

        int taken = proposeAlone(50);

        assertThat(taken).isEqualTo((int) UNDECIDED_MAX / SMALL);
        assertThat(propose(1, 99, SMALL)).isEqualTo(new ProposeResult.Overloaded());
    }

    @Test
    void returningFollowersGetAllUndecidedEntriesInOneMessage() {
        group.elect(1);
        int taken = proposeAlone(50);

        for (long node = 2; node <= 3; node++) {
            group.node(node).core.reconnected(new NodeId(1));
            group.node(node).settle();
        }
        group.deliver(kind(AcceptSync.class).negate());
        List<MessageInFlight> syncs = group.wire();
        group.deliverAll();

        assertThat(syncs).isNotEmpty().allMatch(flight -> bytes(flight) <= UNDECIDED_MAX);
        assertThat(group.node(2).decided).hasSize(taken);
        assertThat(propose(1, 99, SMALL)).isEqualTo(new ProposeResult.Accepted());
    }

    @Test
    void singleEntryMayExceedTheLimit() {
        group.elect(1);

        ProposeResult first = propose(1, 1, 5_000);
        ProposeResult second = propose(1, 2, SMALL);
        group.deliverAll();

        assertThat(first).isEqualTo(new ProposeResult.Accepted());
        assertThat(second).isEqualTo(new ProposeResult.Overloaded());
        assertThat(group.node(3).decided).hasSize(1);
    }

    @Test
    void forwardBeyondTheLimitIsSuperseded() {
        group.elect(1);
        proposeAlone(50);

        propose(2, 7, SMALL);
        group.deliver(kind(ForwardedProposal.class));
        group.deliver(kind(Message.ForwardOutcome.class));

        assertThat(group.node(2).proposals).containsExactly(new ProposalOutcome.Superseded(7));
    }

    @Test
    void bufferedProposalsCountTowardsTheLimit() {
        group.elect(1);
        group.node(2).core.tryBecomeLeader();
        group.node(2).settle();
        group.drop(touching(2));

        for (int i = 0; i < UNDECIDED_MAX / SMALL; i++) {
            assertThat(propose(2, i, SMALL)).isEqualTo(new ProposeResult.Accepted());
        }

        assertThat(propose(2, 99, SMALL)).isEqualTo(new ProposeResult.Overloaded());
    }

    /** The adopted entries and the buffered proposals fit into the limit only separately. */
    @Test
    void bufferedProposalsBeyondTheLimitAreSupersededAfterAdoption() {
        group.elect(1);
        for (int i = 0; i < 6; i++) {
            propose(1, i, SMALL);
        }
        group.deliver(sentTo(3));
        group.drop(_ -> true);
        group.node(2).core.tryBecomeLeader();
        group.node(2).settle();
        for (int i = 0; i < 6; i++) {
            propose(2, 20 + i, SMALL);
        }

        group.drop(touching(1));
        group.deliver(kind(Message.Prepare.class).or(kind(Message.Promise.class)));

        assertThat(group.node(2).status().acceptedIndex()).isEqualTo(10);
        assertThat(group.node(2).proposals)
                .contains(new ProposalOutcome.Superseded(24), new ProposalOutcome.Superseded(25))
                .doesNotContain(new ProposalOutcome.Superseded(23));
    }

    private int proposeAlone(int count) {
        int taken = 0;
        for (int i = 0; i < count; i++) {
            taken += propose(1, 100 + i, SMALL) instanceof ProposeResult.Accepted ? 1 : 0;
            group.drop(touching(1));
        }
        return taken;
    }

    private ProposeResult propose(long node, long proposalId, int bytes) {
        Entry.Command empty = new Entry.Command(new byte[0]);
        ProposeResult result =
                group.node(node).core.propose(proposalId, new Entry.Command(new byte[bytes - empty.sizeBytes()]));
        group.node(node).settle();
        return result;
    }

    private static long bytes(MessageInFlight flight) {
        return flight.message() instanceof AcceptSync sync
                ? sync.sync().suffix().stream().mapToLong(Entry::sizeBytes).sum()
                : 0;
    }
}
