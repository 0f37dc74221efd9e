package io.omnisql.omnipaxos;

import static io.omnisql.omnipaxos.ReplicaGroup.entry;
import static io.omnisql.omnipaxos.ReplicaGroup.kind;
import static io.omnisql.omnipaxos.ReplicaGroup.sentTo;
import static io.omnisql.omnipaxos.ReplicaGroup.touching;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.Output.ProposalOutcome;
import org.junit.jupiter.api.Test;

/** Planned transfers of leadership. */
class TransferTest {
    private final ReplicaGroup group = ReplicaGroup.of(1, 2, 3);

    @Test
    void namedFollowerTakesOverWithoutAnElectionTimeout() {
        group.elect(3);
        group.propose(3, 1, "a");

        boolean isUnderWay = transfer(3, new NodeId(1));
        group.deliverAll();
        group.propose(1, 2, "b");
        group.deliverAll();

        assertThat(isUnderWay).isTrue();
        assertThat(group.node(1).status().isLeading()).isTrue();
        assertThat(group.node(2).decided).containsExactly(entry("a"), entry("b"));
    }

    @Test
    void mostAdvancedFollowerTakesOverByDefault() {
        group.elect(3);
        group.ticks(2);
        group.propose(3, 1, "a");
        group.deliver(touching(1).negate());

        transfer(3, null);
        group.deliverAll();

        assertThat(group.node(2).status().isLeading()).isTrue();
    }

    @Test
    void onlyALeaderTransfersLeadershipAndOnlyToAFollower() {
        group.elect(3);
        group.node(3)
                .core
                .reconfigure(
                        1,
                        Configuration.ofMajorities(
                                2, group.node(3).status().configuration().replicas()));
        group.node(3).settle();
        group.drop(sentTo(1));

        assertThat(transfer(1, new NodeId(2))).isFalse();
        assertThat(transfer(3, new NodeId(3))).isFalse();
        assertThat(transfer(3, new NodeId(9))).isFalse();
    }

    /** A sent sync may be lost. Until the follower answers it, it would ignore the transfer. */
    @Test
    void leadershipIsNotTransferredToAFollowerWithoutASync() {
        group.elect(3);
        group.ticks(2);
        group.propose(3, 1, "a");
        group.deliverAll();
        group.node(1).core.reconnected(new NodeId(3));
        group.node(1).settle();
        group.deliver(kind(Message.AcceptSync.class).negate());
        group.drop(kind(Message.AcceptSync.class));

        boolean toOneThatWaits = transfer(3, new NodeId(1));
        group.ticks(20);
        boolean toOneThatFollows = transfer(3, new NodeId(1));
        group.deliverAll();

        assertThat(toOneThatWaits).isFalse();
        assertThat(toOneThatFollows).isTrue();
        assertThat(group.node(1).status().isLeading()).isTrue();
    }

    @Test
    void proposalDuringATransferIsDecidedOrSuperseded() {
        group.elect(3);
        transfer(3, new NodeId(1));
        group.propose(3, 7, "late");

        group.deliverAll();

        boolean isDecided = group.node(3).proposals.contains(new ProposalOutcome.Decided(7, 0));
        boolean isSuperseded = group.node(3).proposals.contains(new ProposalOutcome.Superseded(7));
        assertThat(isDecided ^ isSuperseded).isTrue();
    }

    @Test
    void transferRequestOfAnEarlierRoundIsIgnored() {
        group.elect(3);
        Ballot earlier = group.node(3).status().promise();
        group.elect(2);

        group.arrive(new ReplicaGroup.MessageInFlight(3, 1, new Message.TakeOver(earlier)));

        assertThat(group.wire()).noneMatch(kind(Message.Prepare.class));
        assertThat(group.node(2).status().isLeading()).isTrue();
    }

    private boolean transfer(long node, @org.jspecify.annotations.Nullable NodeId to) {
        boolean isUnderWay = group.node(node).core.transferLeadership(to);
        group.node(node).settle();
        return isUnderWay;
    }
}
