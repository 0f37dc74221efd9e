package io.omnisql.omnipaxos;

import static io.omnisql.omnipaxos.ReplicaGroup.entry;
import static io.omnisql.omnipaxos.ReplicaGroup.kind;
import static io.omnisql.omnipaxos.ReplicaGroup.sentBy;
import static io.omnisql.omnipaxos.ReplicaGroup.sentTo;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.Message.AcceptDecide;
import io.omnisql.omnipaxos.Message.Accepted;
import io.omnisql.omnipaxos.Message.Prepare;
import io.omnisql.omnipaxos.Message.Promise;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Memory may be ahead of the disk, but a replica acknowledges only durable entries. */
class DurabilityTest {
    private static final Ballot OLD = new Ballot(1, 1, 0, 1);
    private static final Ballot NEW = new Ballot(1, 2, 0, 2);

    private final ReplicaGroup group = ReplicaGroup.of(1, 2, 3);

    @Test
    void leaderSendsEntriesBeforeItsDiskWriteButVotesAfterIt() {
        group.elect(3);
        group.node(3).isDiskHeld = true;

        group.propose(3, 1, "a");
        boolean hasLeft = group.wire().stream().anyMatch(kind(AcceptDecide.class));
        group.drop(sentTo(2));
        group.deliverAll();
        long decidedWithOneFollower = group.node(3).status().decidedIndex();
        group.node(3).sync();

        assertThat(hasLeft).isTrue();
        assertThat(decidedWithOneFollower).isZero();
        assertThat(group.node(3).status().decidedIndex()).isEqualTo(1);
    }

    @Test
    void quorumOfFollowersDecidesWithoutTheLeadersDisk() {
        group.elect(3);
        group.node(3).isDiskHeld = true;

        group.propose(3, 1, "a");
        group.deliverAll();

        assertThat(group.node(3).decided).containsExactly(entry("a"));
        assertThat(group.node(3).log()).isEmpty();
    }

    @Test
    void followerAcknowledgesOnlyDurableEntries() {
        group.elect(3);
        group.node(1).isDiskHeld = true;
        group.propose(3, 1, "a");

        group.deliver(sentTo(1));
        boolean early = group.wire().stream().anyMatch(kind(Accepted.class).and(sentBy(1)));
        group.node(1).sync();

        assertThat(early).isFalse();
        assertThat(group.wire()).anyMatch(kind(Accepted.class).and(sentBy(1)));
    }

    @Test
    void acknowledgementOfAProbeWaitsForTheDisk() {
        group.elect(3);
        group.node(1).isDiskHeld = true;
        group.propose(3, 1, "a");
        group.deliver(sentTo(1));

        group.ticks(20);

        assertThat(group.node(3).status().peers())
                .contains(new Status.Peer(new NodeId(1), true, 0), new Status.Peer(new NodeId(2), true, 1));
    }

    @Test
    void resentPromisesAndPreparesWaitForTheDisk() {
        group.elect(3);
        group.node(1).isDiskHeld = true;
        group.node(1).core.tryBecomeLeader();
        group.node(1).settle();
        group.ticks(20);
        boolean prepared = group.wire().stream().anyMatch(kind(Prepare.class).and(sentBy(1)));
        Status others = group.node(2).status();
        group.node(2).isDiskHeld = true;
        group.node(1).sync();
        group.deliver(sentTo(2));
        group.ticks(20);

        assertThat(prepared).isFalse();
        assertThat(others.leader()).isEqualTo(new NodeId(3));
        assertThat(group.node(2).status().leader()).isEqualTo(new NodeId(1));
        assertThat(group.wire()).noneMatch(kind(Promise.class).and(sentBy(2)));
    }

    @Tag("reference-defect-4")
    @Test
    void crashLosesOnlyUnacknowledgedEntries() {
        group.elect(3);
        group.propose(3, 1, "a");
        group.deliverAll();
        group.node(1).isDiskHeld = true;
        group.propose(3, 2, "b");
        group.deliverAll();

        group.node(1).crash();
        group.node(1).restart();
        long recovered = group.node(1).status().acceptedIndex();
        group.ticks(20);

        assertThat(recovered).isEqualTo(1);
        assertThat(group.node(1).log()).containsExactly(entry("a"), entry("b"));
    }

    /**
     * The candidate owns the highest ballot but cannot send its Prepare, so that the others wait for it. Only its host
     * can detect the hanging disk, when the next batch does not become durable.
     */
    @Test
    void candidateWithAHangingDiskKeepsWritingSoThatItsHostNotices() {
        group.elect(1);
        group.node(3).isDiskHeld = true;
        for (long node = 1; node <= 2; node++) {
            group.node(node).crash();
            group.ticks(6);
            group.node(node).restart();
            group.ticks(40);
        }

        int before = group.node(3).unsynced.size();
        group.ticks(10);
        int after = group.node(3).unsynced.size();
        group.node(3).crash();

        assertThat(after).isGreaterThan(before);
        assertThat(group.elect()).isLessThan(3);
    }

    /**
     * The votes of the followers are enough until they have to recover. Then they wait for a Prepare that the leader
     * cannot send.
     */
    @Test
    void leaderWithAHangingDiskKeepsWritingSoThatItsHostNotices() {
        group.elect(1);
        group.node(1).isDiskHeld = true;
        group.propose(1, 1, "a");
        group.deliverAll();
        for (long node = 2; node <= 3; node++) {
            group.node(node).core.reconnected(new NodeId(1));
            group.node(node).settle();
        }
        group.ticks(40);

        int before = group.node(1).unsynced.size();
        group.ticks(10);
        int after = group.node(1).unsynced.size();
        group.node(1).crash();

        assertThat(after).isGreaterThan(before);
        assertThat(group.elect()).isGreaterThan(1);
    }

    @Test
    void truncatedEntriesNoLongerCountAsDurable() {
        Durability durability = new Durability(10, OLD);
        long first = durability.nextBatch(12, OLD);
        durability.cutAt(8);
        long second = durability.nextBatch(9, NEW);

        long before = durability.durableIndex();
        durability.persisted(first);
        long afterFirst = durability.durableIndex();
        durability.persisted(second);

        assertThat(before).isEqualTo(8);
        assertThat(afterFirst).isEqualTo(8);
        assertThat(durability.durableIndex()).isEqualTo(9);
        assertThat(durability.durableRound()).isEqualTo(NEW);
    }

    /** The decided index alone causes no write. It is written with the next entries or with the resend timer. */
    @Test
    void idleReplicaWritesItsDecidedIndexWithTheResendTimer() {
        group.elect(3);
        group.propose(3, 1, "a");
        group.deliverAll();

        group.ticks(10);

        assertThat(group.node(1).disk.recover().decidedIndex()).isEqualTo(1);
        assertThat(group.node(3).disk.recover().decidedIndex()).isEqualTo(1);
    }
}
