package io.omnisql.omnipaxos;

import static io.omnisql.omnipaxos.ReplicaGroup.kind;
import static io.omnisql.omnipaxos.ReplicaGroup.touching;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.Message.Accepted;
import io.omnisql.omnipaxos.Message.Decide;
import io.omnisql.omnipaxos.Message.ReadIndexRequest;
import io.omnisql.omnipaxos.Output.ProposalOutcome;
import io.omnisql.omnipaxos.Output.ReadOutcome;
import io.omnisql.omnipaxos.ReplicaGroup.MessageInFlight;
import java.util.Arrays;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * Reads that wait until a leader decides an adopted stop sign. The next configuration may have decided further entries
 * before the read.
 */
class ReadAfterStopSignTest {

    /**
     * One replica grows to three and crashes before its own switch is durable, so that it decides the stop sign again.
     */
    @Test
    void readAfterAnAdoptedStopSignFailsAtTheLeader() {
        ReplicaGroup group = ReplicaGroup.of(1);
        group.elect(1);
        group.join(2, group.node(1).status().configuration());
        group.join(3, group.node(1).status().configuration());
        group.ticks(12);
        ReplicaGroup.TestHost one = group.node(1);
        one.isDiskHeld = true;
        change(one, 1, 2, 3);
        one.sync(); // Makes only the stop sign durable.
        one.settle();
        group.deliver(touching(1));
        one.crash();
        long leader = electWithout(group, 1);
        group.propose(leader, 10, "W");
        group.deliver(touching(1).negate());

        one.restart();
        one.isDiskHeld = true;
        one.core.tick();
        one.settle();
        boolean leads = one.status().isLeading();
        read(one);
        one.sync();
        one.settle();

        assertThat(group.node(leader).proposals).contains(new ProposalOutcome.Decided(10, 1));
        assertThat(leads).isTrue();
        assertThat(one.reads).containsExactly(new ReadOutcome.Failed(77));
    }

    /**
     * Without a crash: the replica that decided the stop sign is partitioned together with the new replica, and both
     * continue.
     */
    @Test
    void readAfterAnAdoptedStopSignFailsAtAFollower() {
        ReplicaGroup group = ReplicaGroup.of(1, 2, 3);
        group.elect(1);
        group.join(4, group.node(1).status().configuration());
        group.ticks(12);
        Predicate<MessageInFlight> beyondTheCut = touching(2).or(touching(3));
        change(group.node(1), 1, 2, 4);
        group.deliver(flight -> flight.to() == 2 && flight.message() instanceof Message.AcceptDecide);
        group.deliver(kind(Accepted.class));
        group.drop(beyondTheCut);
        group.deliver(beyondTheCut.negate());
        group.propose(1, 10, "W");
        group.deliver(beyondTheCut.negate());
        group.drop(_ -> true);

        group.node(2).core.tryBecomeLeader();
        group.node(2).settle();
        Predicate<MessageInFlight> within = touching(1).or(touching(4)).negate();
        group.deliver(within.and(kind(Accepted.class).negate()));
        read(group.node(3));
        group.deliver(kind(ReadIndexRequest.class));
        group.deliver(within.and(kind(Accepted.class)));
        group.drop(kind(Decide.class));
        group.deliver(within);

        assertThat(group.node(1).proposals).contains(new ProposalOutcome.Decided(10, 1));
        assertThat(group.node(2).status().configuration().id()).isEqualTo(2);
        assertThat(group.node(3).reads).containsExactly(new ReadOutcome.Failed(77));
    }

    private static void change(ReplicaGroup.TestHost node, long... replicas) {
        node.core.reconfigure(
                2,
                Configuration.ofMajorities(
                        2, Arrays.stream(replicas).mapToObj(NodeId::new).toList()));
        node.settle();
    }

    private static void read(ReplicaGroup.TestHost node) {
        node.core.requestReadIndex(77);
        node.settle();
    }

    private static long electWithout(ReplicaGroup group, long absent) {
        for (int i = 0; i < 20; i++) {
            group.tick();
            group.deliver(touching(absent).negate());
            for (long node = 1; node <= 3; node++) {
                if (node != absent && group.node(node).status().isLeading()) {
                    group.drop(_ -> true);
                    return node;
                }
            }
        }
        throw new AssertionError("no leader after 20 ticks");
    }
}
