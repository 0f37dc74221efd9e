package io.omnisql.omnipaxos;

import static io.omnisql.omnipaxos.ReplicaGroup.entry;
import static io.omnisql.omnipaxos.ReplicaGroup.kind;
import static io.omnisql.omnipaxos.ReplicaGroup.touching;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.Message.AcceptDecide;
import io.omnisql.omnipaxos.Message.Accepted;
import io.omnisql.omnipaxos.Message.LaterConfiguration;
import io.omnisql.omnipaxos.Output.ProposalOutcome;
import io.omnisql.omnipaxos.Status.Phase;
import io.omnisql.omnipaxos.Status.Role;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Changes of the configuration within one log. */
class ReconfigurationTest {
    private final ReplicaGroup group = ReplicaGroup.of(1, 2, 3);

    @Test
    void leaderContinuesInTheNextConfigurationWithoutAnElection() {
        group.elect(3);
        group.propose(3, 1, "a");
        group.join(4, group.node(3).status().configuration());
        group.ticks(2);

        assertThat(change(3, 2, 3, 4)).isEqualTo(new ProposeResult.Accepted());
        group.deliverAll();
        group.propose(3, 10, "b");
        group.deliverAll();

        assertThat(group.node(3).status().isLeading()).isTrue();
        for (long node = 2; node <= 4; node++) {
            assertThat(group.node(node).status().configuration().id()).isEqualTo(2);
            assertThat(group.node(node).decided).containsExactly(entry("a"), sign(2, 2, 3, 4), entry("b"));
        }
        assertThat(group.node(1).status().role()).isEqualTo(Role.LEARNER);
        group.ticks(12);
        assertThat(group.node(1).decided).isEqualTo(group.node(3).decided);
    }

    /** Heartbeats have a connection of their own, so they can reach a follower that is still in the previous configuration. */
    @Test
    void leaderStaysIfItsFirstHeartbeatsOvertakeTheChange() {
        group.elect(1);
        group.node(3).crash();
        group.ticks(3);

        change(1, 1, 2, 3);
        group.deliver(flight -> group.node(1).status().configuration().id() == 1);
        group.deliver(flight -> flight.message() instanceof Message.HeartbeatRequest);
        assertThat(group.node(2).status().configuration().id()).isEqualTo(1);
        group.deliverAll();
        Ballot ballot = group.node(1).status().promise();
        group.ticks(5);

        assertThat(group.node(1).status().isLeading()).isTrue();
        assertThat(group.node(1).status().promise()).isEqualTo(ballot);
    }

    @Test
    void groupGrowsFromOneReplicaAndShrinksToOne() {
        ReplicaGroup single = ReplicaGroup.of(1);
        single.elect(1);
        single.propose(1, 1, "a");
        Configuration first = single.node(1).status().configuration();
        single.join(2, first);
        single.join(3, first);
        single.ticks(12);

        single.node(1).core.reconfigure(2, configuration(2, 1, 2, 3));
        single.node(1).settle();
        single.deliverAll();
        single.propose(1, 3, "b");
        single.deliverAll();
        assertThat(single.node(3).decided).containsExactly(entry("a"), sign(2, 1, 2, 3), entry("b"));
        assertThat(single.node(3).status().role()).isEqualTo(Role.FOLLOWER);

        single.node(1).core.reconfigure(4, configuration(3, 2));
        single.node(1).settle();
        single.ticks(3);
        single.propose(2, 5, "c");
        single.ticks(12);
        assertThat(single.node(2).status().isLeading()).isTrue();
        assertThat(single.node(1).decided).last().isEqualTo(entry("c"));
    }

    @Test
    void removedLeaderIsReplacedWithoutAnElectionTimeout() {
        group.elect(3);
        group.propose(3, 1, "a");
        group.deliverAll();

        change(3, 1, 2);
        group.deliverAll();
        group.propose(2, 2, "b");
        group.deliverAll();

        assertThat(group.node(1).status().isLeading()).isTrue();
        assertThat(group.node(2).decided).last().isEqualTo(entry("b"));
        assertThat(group.node(3).status().role()).isEqualTo(Role.LEARNER);
    }

    @Test
    void proposalAfterAStopSignIsSupersededAndCanBeRepeated() {
        group.elect(3);
        change(3, 1, 2, 3);
        ProposeResult held = group.propose(3, 7, "held");
        assertThat(group.node(3).log()).hasSize(1);

        group.deliverAll();
        assertThat(held).isEqualTo(new ProposeResult.Accepted());
        assertThat(group.node(3).proposals).contains(new ProposalOutcome.Superseded(7));

        group.propose(3, 8, "held");
        group.deliverAll();
        assertThat(group.node(1).decided).containsExactly(sign(2, 1, 2, 3), entry("held"));
    }

    @Test
    void leaderConfirmsTheConfigurationUntilAStopSignFollows() {
        group.elect(3);
        assertThat(group.node(3).status().isConfigurationConfirmed()).isTrue();
        assertThat(group.node(1).status().isConfigurationConfirmed()).isFalse();

        change(3, 1, 2, 3);
        assertThat(group.node(3).status().isConfigurationConfirmed()).isFalse();

        group.deliverAll();
        assertThat(group.node(3).status().configuration().id()).isEqualTo(2);
        assertThat(group.node(3).status().isConfigurationConfirmed()).isTrue();
    }

    @Test
    void onlyTheNextConfigurationIsAccepted() {
        group.elect(3);
        assertThat(group.node(3).core.reconfigure(1, configuration(3, 1, 2))).isEqualTo(new ProposeResult.Outdated());
        assertThat(change(3, 1, 2, 3)).isEqualTo(new ProposeResult.Accepted());
        assertThat(change(3, 1, 2)).isEqualTo(new ProposeResult.Outdated());

        group.deliverAll();
        assertThat(group.node(3).core.reconfigure(2, configuration(2, 1, 2))).isEqualTo(new ProposeResult.Outdated());
        assertThat(group.node(3).status().configuration()).isEqualTo(configuration(2, 1, 2, 3));
    }

    @Test
    void unadoptedStopSignIsDiscarded() {
        group.elect(3);
        change(3, 1, 3);
        group.drop(_ -> true);
        group.node(3).crash();
        group.ticks(6);
        long leader = group.elect();
        group.propose(leader, 5, "a");
        group.ticks(2);
        group.node(3).restart();
        group.ticks(15);

        assertThat(group.node(3).log()).containsExactly(entry("a"));
        assertThat(group.node(3).status().configuration().id()).isEqualTo(1);
        assertThat(group.node(3).core.reconfigure(6, configuration(2, 1, 2))).isEqualTo(new ProposeResult.Accepted());
    }

    @Test
    void restartedReplicaLearnsTheNewConfigurationFromAnyReplica() {
        group.elect(3);
        group.node(1).crash();
        change(3, 1, 2, 3);
        group.ticks(2);
        group.propose(3, 2, "a");
        group.ticks(2);

        group.node(1).restart();
        group.ticks(15);

        assertThat(group.node(1).status().configuration().id()).isEqualTo(2);
        assertThat(group.node(1).status().phase()).isEqualTo(Phase.ACCEPT);
        assertThat(group.node(1).log()).containsExactly(sign(2, 1, 2, 3), entry("a"));
    }

    @Test
    void replicaOfASealedConfigurationIsNotified() {
        group.elect(3);
        group.deliver(touching(1).negate());
        group.drop(touching(1));
        change(3, 2, 3);
        group.deliver(touching(1).negate());
        group.drop(touching(1));

        group.arrive(new ReplicaGroup.MessageInFlight(1, 2, new Message.HeartbeatRequest(1, 5)));

        assertThat(group.wire()).contains(new ReplicaGroup.MessageInFlight(2, 1, new LaterConfiguration(2)));
    }

    /**
     * The decided index, the configuration and the promise are written in one batch, so that a crash keeps either all
     * or none of them.
     */
    @Test
    void switchToAConfigurationIsRepeatedAfterACrash() {
        group.elect(3);
        group.node(3).isDiskHeld = true;
        change(3, 1, 2, 3);
        group.deliver(kind(AcceptDecide.class).or(kind(Accepted.class)));
        assertThat(group.node(3).status().configuration().id()).isEqualTo(2);

        group.node(3).crash();
        group.node(3).restart();
        assertThat(group.node(3).status().configuration().id()).isEqualTo(1);
        group.ticks(15);

        assertThat(group.node(3).status().configuration().id()).isEqualTo(2);
        assertThat(group.node(3).decided).contains(sign(2, 1, 2, 3));
        assertThat(group.node(3).status().phase()).isEqualTo(Phase.ACCEPT);
    }

    /** R5: the comparison of logs treats a stop sign like any other entry. */
    @Test
    void replicaWithAnUndecidedStopSignIsSynchronised() {
        group.elect(3);
        group.propose(3, 1, "a");
        group.deliverAll();
        change(3, 1, 2, 3);
        group.deliver(kind(AcceptDecide.class));
        group.drop(_ -> true);
        group.node(1).core.reconnected(new NodeId(3));
        group.node(1).settle();
        group.deliver(touching(1));

        assertThat(group.node(1).status().configuration().id()).isEqualTo(2);
        assertThat(group.node(1).log()).containsExactly(entry("a"), sign(2, 1, 2, 3));
        assertThat(group.node(3).log()).containsExactly(entry("a"), sign(2, 1, 2, 3));
    }

    /** The promises of the lost disk are unknown, so that the replica must not vote again. */
    @Test
    void replicaWithAnEmptiedDiskNeverVotes() {
        group.elect(3);
        group.propose(3, 1, "a");
        group.deliverAll();
        group.node(1).crash();
        group.join(1, group.node(3).status().configuration());
        group.node(2).crash();
        group.propose(3, 2, "b");
        group.ticks(30);

        assertThat(group.node(1).status().role()).isEqualTo(Role.LEARNER);
        assertThat(group.node(3).decided).containsExactly(entry("a"));

        group.node(2).restart();
        group.ticks(30);
        change(3, 1, 2, 3);
        group.ticks(30);
        assertThat(group.node(1).status().configuration().id()).isEqualTo(2);
        assertThat(group.node(1).status().role()).isEqualTo(Role.LEARNER);
        assertThat(group.node(1).decided).isEqualTo(group.node(3).decided);
    }

    @Test
    void snapshotMovesALaggingReplicaToTheLaterConfiguration() {
        group.elect(3);
        group.node(1).crash();
        change(3, 1, 2, 3);
        group.ticks(2);
        group.propose(3, 2, "a");
        group.ticks(2);
        group.node(2).core.trim(2);
        group.node(3).core.trim(2);
        group.node(1).restart();
        group.ticks(3);
        assertThat(group.node(1).snapshotsRequired).isNotEmpty();

        SnapshotMark mark = Objects.requireNonNull(group.node(2).core.mark(2));
        group.node(1).install(mark);
        group.ticks(12);

        assertThat(mark.configuration().id()).isEqualTo(2);
        assertThat(group.node(1).status().phase()).isEqualTo(Phase.ACCEPT);
        assertThat(group.node(1).status().decidedIndex()).isEqualTo(2);
    }

    @Test
    void noSnapshotMarkExistsForAnEarlierConfiguration() {
        group.elect(3);
        group.propose(3, 1, "a");
        change(3, 1, 2, 3);
        group.ticks(2);

        assertThat(group.node(3).core.mark(1)).isNull();
        assertThat(group.node(3).core.mark(2)).isNotNull();
    }

    private ProposeResult change(long node, long... replicas) {
        long id = group.node(node).status().configuration().id() + 1;
        ProposeResult result = group.node(node).core.reconfigure(1_000 + id, configuration(id, replicas));
        group.node(node).settle();
        return result;
    }

    private static Configuration configuration(long id, long... replicas) {
        List<NodeId> nodes = Arrays.stream(replicas).mapToObj(NodeId::new).toList();
        return Configuration.ofMajorities(id, nodes);
    }

    private static Entry sign(long id, long... replicas) {
        return new Entry.StopSign(configuration(id, replicas));
    }
}
