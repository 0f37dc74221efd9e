package io.omnisql.omnipaxos;

import static io.omnisql.omnipaxos.ReplicaGroup.entry;
import static io.omnisql.omnipaxos.ReplicaGroup.kind;
import static io.omnisql.omnipaxos.ReplicaGroup.sentTo;
import static io.omnisql.omnipaxos.ReplicaGroup.touching;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.Message.AcceptDecide;
import io.omnisql.omnipaxos.Message.Accepted;
import io.omnisql.omnipaxos.Message.Decide;
import io.omnisql.omnipaxos.Message.Prepare;
import io.omnisql.omnipaxos.Output.ProposalOutcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes of the leader (R6, R10, R13). */
class LeaderChangeTest {

    @Test
    void newLeaderAdoptsEntriesThatAQuorumAccepted() {
        ReplicaGroup group = ReplicaGroup.of(1, 2, 3);
        group.elect(3);
        group.propose(3, 1, "a");
        group.deliver(kind(AcceptDecide.class).and(sentTo(2)));
        group.drop(_ -> true);
        group.node(3).crash();

        group.node(1).core.tryBecomeLeader();
        group.node(1).settle();
        group.deliverAll();

        assertThat(group.node(1).decided).containsExactly(entry("a"));
        assertThat(group.node(2).decided).containsExactly(entry("a"));
        assertThat(group.node(1).status().roundStartIndex()).isEqualTo(1);
    }

    @Test
    void unreplicatedEntriesOfADeposedLeaderAreSuperseded() {
        ReplicaGroup group = ReplicaGroup.of(1, 2, 3);
        group.elect(3);
        group.propose(3, 1, "lost");
        group.drop(touching(3));
        group.node(1).core.tryBecomeLeader();
        group.node(1).settle();
        group.deliver(touching(3).negate());
        group.drop(touching(3));
        group.propose(1, 2, "kept");
        group.deliver(touching(3).negate());
        group.drop(touching(3));

        group.ticks(20);

        assertThat(group.node(3).log()).containsExactly(entry("kept"));
        assertThat(group.node(3).decided).containsExactly(entry("kept"));
        assertThat(group.node(3).proposals)
                .containsExactly(
                        new ProposalOutcome.Placed(1, new Ballot(1, 1, 0, 3), 0), new ProposalOutcome.Superseded(1));
    }

    /** R6: a decided index never falls, and a leader adopts a higher one. */
    @Test
    void newLeaderLearnsAHigherDecidedIndexFromALateFollower() {
        ReplicaGroup group = ReplicaGroup.of(1, 2, 3, 4, 5);
        group.elect(5);
        for (int i = 0; i < 7; i++) {
            group.propose(5, i, "e" + i);
        }
        group.deliverAll();
        for (int i = 7; i < 10; i++) {
            group.node(5).core.propose(i, entry("e" + i));
        }
        group.node(5).settle();
        group.deliver(kind(AcceptDecide.class).or(kind(Accepted.class)));
        group.deliver(kind(Decide.class).and(sentTo(1)));
        group.drop(_ -> true);
        group.node(5).crash();
        group.node(4).core.tryBecomeLeader();
        group.node(4).settle();
        List<ReplicaGroup.MessageInFlight> late = group.drop(kind(Prepare.class).and(sentTo(1)));
        group.deliver(kind(Prepare.class).or(kind(Message.Promise.class)));
        long decidedBefore = group.node(4).status().decidedIndex();

        late.forEach(group::arrive);
        group.deliver(kind(Message.Promise.class));

        assertThat(decidedBefore).isEqualTo(7);
        assertThat(group.node(4).status().decidedIndex()).isEqualTo(10);
        assertThat(group.node(1).status().decidedIndex()).isEqualTo(10);
        group.deliverAll();
        assertThat(group.node(2).status().decidedIndex()).isEqualTo(10);
    }

    /**
     * R10: a node promised its own ballot, its Prepares were lost, and it crashed. The others follow a lower ballot.
     */
    @Test
    void nodeWithAStrandedPromiseRejoinsWithAHigherBallot() {
        ReplicaGroup group = ReplicaGroup.of(1, 2, 3);
        group.elect(2);
        group.node(3).core.tryBecomeLeader();
        group.node(3).settle();
        group.drop(_ -> true);
        group.node(3).crash();
        Ballot before = group.node(2).status().promise();
        Ballot stranded = group.node(3).disk.recover().promise();
        group.node(3).restart();

        group.ticks(13);

        assertThat(stranded).isGreaterThan(before);
        assertThat(group.node(2).status().isLeading() || group.node(1).status().isLeading())
                .isTrue();
        assertThat(group.node(3).status().promise()).isGreaterThan(stranded);
        assertThat(group.node(3).status().promise())
                .isEqualTo(group.node(2).status().promise());
        group.propose(3, 1, "a");
        group.deliverAll();
        assertThat(group.node(3).decided).containsExactly(entry("a"));
    }

    /** R13: node ids may have gaps and any order. */
    @ParameterizedTest
    @ValueSource(strings = {"6,7,8", "7,1,100,4,6"})
    void idsMayBeAnyPositiveNumbers(String ids) {
        List<Long> nodes = new ArrayList<>();
        for (String id : ids.split(",", -1)) {
            nodes.add(Long.parseLong(id));
        }
        ReplicaGroup group =
                ReplicaGroup.of(nodes.stream().mapToLong(Long::longValue).toArray());
        long leader = group.elect();

        group.propose(leader, 1, "a");
        group.deliverAll();

        for (long node : nodes) {
            assertThat(group.node(node).decided).containsExactly(entry("a"));
        }
    }

    @Test
    void restartedLeaderDoesNotResumeItsRound() {
        ReplicaGroup group = ReplicaGroup.of(1, 2, 3);
        group.elect(3);
        Ballot before = group.node(3).status().promise();
        group.node(3).crash();
        group.node(3).restart();

        Status restarted = group.node(3).status();
        long leader = group.elect();

        assertThat(restarted.phase()).isEqualTo(Status.Phase.RECOVER);
        assertThat(restarted.leader()).isNull();
        assertThat(group.node(leader).status().promise()).isGreaterThan(before);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 3})
    void restartedReplicaDecidesAllEntries(long crashed) {
        ReplicaGroup group = ReplicaGroup.of(1, 2, 3);
        group.elect(3);
        group.propose(3, 1, "a");
        group.deliverAll();
        group.node(crashed).crash();
        group.ticks(10);
        long leader = group.elect();
        group.propose(leader, 2, "b");
        group.deliverAll();

        group.node(crashed).restart();
        group.ticks(20);

        assertThat(group.node(crashed).status().decidedIndex()).isEqualTo(2);
        assertThat(group.node(crashed).log()).containsExactly(entry("a"), entry("b"));
    }

    @Test
    void unreachableLeaderIsReplaced() {
        ReplicaGroup group = ReplicaGroup.of(1, 2, 3);
        group.elect(3);
        group.node(3).crash();

        group.ticks(4);

        assertThat(group.node(2).status().isLeading()).isTrue();
        assertThat(group.node(1).status().leader()).isEqualTo(new NodeId(2));
    }

    @Test
    void messagesOfUnknownNodesAndOtherConfigurationsAreIgnored() {
        ReplicaGroup group = ReplicaGroup.of(1, 2, 3);
        group.elect(3);
        OmniPaxos node = group.node(1).core;
        Ballot ofEarlier = new Ballot(0, 99, 0, 3);
        Ballot ofUnknownNode = new Ballot(1, 99, 0, 9);

        node.receive(new NodeId(3), new Prepare(ofEarlier, ofEarlier, 0, 0));
        node.receive(new NodeId(9), new Prepare(ofUnknownNode, ofUnknownNode, 0, 0));
        node.receive(new NodeId(9), new Message.HeartbeatRequest(1, 1));

        assertThat(node.hasOutput()).isFalse();
    }
}
