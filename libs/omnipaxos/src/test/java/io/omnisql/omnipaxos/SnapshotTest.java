package io.omnisql.omnipaxos;

import static io.omnisql.omnipaxos.ReplicaGroup.entry;
import static io.omnisql.omnipaxos.ReplicaGroup.kind;
import static io.omnisql.omnipaxos.ReplicaGroup.sentTo;
import static io.omnisql.omnipaxos.ReplicaGroup.touching;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.Output.ProposalOutcome;
import io.omnisql.omnipaxos.Status.Phase;
import io.omnisql.omnipaxos.Status.Role;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Trimmed logs, and replicas that need a snapshot because of them. */
class SnapshotTest {
    private final ReplicaGroup group = ReplicaGroup.of(1, 2, 3);

    @Test
    void onlyDecidedAndDurableEntriesAreTrimmed() {
        group.elect(3);
        decide(3, 5);
        group.node(3).isDiskHeld = true;
        decide(3, 2);

        long refused = group.node(3).core.trim(7);
        group.node(3).sync();
        group.node(3).settle();
        long trimmed = group.node(3).core.trim(100);

        assertThat(refused).isEqualTo(5);
        assertThat(trimmed).isEqualTo(7);
        assertThat(group.node(3).status().compactedIndex()).isEqualTo(7);
    }

    @Test
    void trimmedLogIsRecoveredAfterARestart() {
        group.elect(3);
        decide(3, 5);
        trim(1, 4);

        group.node(1).crash();
        group.node(1).restart();
        group.ticks(2);
        decide(3, 1);
        group.ticks(11);

        assertThat(group.node(1).log()).containsExactly(entry("e4"), entry("e0"));
        assertThat(group.node(1).status().compactedIndex()).isEqualTo(4);
    }

    @Test
    void followerBelowTheTrimmedIndexNeedsASnapshot() {
        group.elect(3);
        decideWithout(1, 3, 6);
        trim(3, 5);
        group.ticks(12);

        assertThat(group.node(1).snapshotsRequired)
                .isNotEmpty()
                .containsOnly(new Output.SnapshotRequired(new NodeId(3), 5));
        assertThat(group.node(1).status().phase()).isEqualTo(Phase.PREPARE);

        group.node(1).install(mark(3, 5));
        group.deliverAll();

        assertThat(group.node(1).status().phase()).isEqualTo(Phase.ACCEPT);
        assertThat(group.node(1).decided).containsExactly(entry("e5"));
        assertThat(group.node(1).log()).containsExactly(entry("e5"));
    }

    /**
     * The promise contained entries that the follower has trimmed since. Without a new Prepare the leader would wait
     * forever for another promise.
     */
    @Test
    void followerThatTrimmedAfterItsPromiseIsPreparedAgain() {
        group.elect(3);
        decideWithout(1, 3, 6);
        group.node(1).core.tryBecomeLeader();
        group.node(1).settle();
        group.deliver(kind(Message.Prepare.class).or(kind(Message.Promise.class)));
        group.drop(kind(Message.AcceptSync.class).and(sentTo(3)));
        group.deliverAll();
        trim(3, 5);

        group.ticks(12);

        assertThat(group.node(1).status().isLeading()).isTrue();
        assertThat(group.node(3).status().phase()).isEqualTo(Phase.ACCEPT);
        assertThat(group.node(3).status().acceptedRound())
                .isEqualTo(group.node(1).status().promise());
    }

    @Test
    void candidateBelowTheTrimmedIndexGivesWay() {
        group.elect(3);
        decideWithout(1, 3, 6);
        trim(2, 6);
        trim(3, 6);
        group.node(1).core.tryBecomeLeader();
        group.node(1).settle();
        group.deliverAll();

        assertThat(group.node(1).status().role()).isEqualTo(Role.FOLLOWER);
        assertThat(group.node(1).snapshotsRequired).isNotEmpty();

        group.ticks(4);
        assertThat(group.node(2).status().isLeading() || group.node(3).status().isLeading())
                .isTrue();
    }

    @Test
    void leaderThatInstallsANewerSnapshotBecomesAFollower() {
        group.elect(3);
        decide(3, 2);

        group.node(3).install(new SnapshotMark(9, configuration(), new Ballot(1, 9, 0, 2)));

        assertThat(group.node(3).status().role()).isEqualTo(Role.FOLLOWER);
        assertThat(group.node(3).status().decidedIndex()).isEqualTo(9);
        assertThat(group.node(3).status().acceptedIndex()).isEqualTo(9);
    }

    @Test
    void olderSnapshotIsIgnored() {
        group.elect(3);
        decide(3, 4);
        Status before = group.node(1).status();

        group.node(1).core.snapshotInstalled(mark(3, 4));
        group.node(1).core.snapshotInstalled(mark(3, 2));

        assertThat(group.node(1).status()).isEqualTo(before);
        assertThat(group.node(1).core.hasOutput()).isFalse();
    }

    /** The replica cannot know which entry a later round decided at that slot. */
    @Test
    void proposalBelowAnInstalledSnapshotIsSuperseded() {
        group.elect(3);
        group.propose(1, 7, "mine");
        group.deliver(kind(Message.ForwardedProposal.class).or(kind(Message.ForwardOutcome.class)));

        group.node(1)
                .install(new SnapshotMark(
                        4, configuration(), group.node(3).status().promise()));

        assertThat(group.node(1).proposals).last().isEqualTo(new ProposalOutcome.Superseded(7));
    }

    /**
     * Otherwise the replica would report decided entries to the leader of an earlier round, which has other entries in
     * these slots.
     */
    @Test
    void installedSnapshotRaisesThePromiseToItsBallot() {
        group.elect(3);
        decide(3, 1);
        Ballot earlier = group.node(3).status().promise();
        Ballot later = new Ballot(1, earlier.number() + 1, 0, 2);

        group.node(1).install(new SnapshotMark(2, configuration(), later));
        group.propose(3, 50, "of the earlier round");
        group.deliver(sentTo(1));

        assertThat(group.node(1).status().promise()).isEqualTo(later);
        assertThat(group.node(1).status().phase()).isEqualTo(Phase.RECOVER);
        assertThat(group.wire()).contains(new ReplicaGroup.MessageInFlight(1, 3, new Message.NotAccepted(later)));
    }

    private SnapshotMark mark(long node, long index) {
        return Objects.requireNonNull(group.node(node).core.mark(index));
    }

    private Configuration configuration() {
        return group.node(1).status().configuration();
    }

    private void decide(long leader, int count) {
        for (int i = 0; i < count; i++) {
            group.propose(leader, 100 + i, "e" + i);
        }
        group.deliverAll();
        group.ticks(1);
    }

    private void decideWithout(long absent, long leader, int count) {
        for (int i = 0; i < count; i++) {
            group.propose(leader, i, "e" + i);
            group.deliver(touching(absent).negate());
            group.drop(touching(absent));
        }
    }

    private void trim(long node, long index) {
        group.node(node).core.trim(index);
        group.node(node).settle();
    }
}
