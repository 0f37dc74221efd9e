package io.omnisql.node.replication.reads;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import io.omnisql.omnipaxos.Status.Role;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class LeaderContactTest {
    private static final Duration TICK = Duration.ofMillis(500);
    private static final NodeId SELF = new NodeId(1);
    private static final NodeId LEADER = new NodeId(2);
    private static final NodeId OTHER = new NodeId(3);

    private LeaderContact contact = new LeaderContact(TICK, this::ask, 0);
    private boolean isAnswered;
    private boolean reachesLeader = true;
    private int requests;
    private long nowNanos;

    private void ask() {
        requests++;
        if (isAnswered) {
            contact.confirmed();
        }
    }

    /** Returns how often the state has changed. */
    private int pass(int seconds, Role role, boolean decides) {
        int changes = 0;
        for (int tick = 0; tick < 2 * seconds; tick++) {
            nowNanos += TICK.toNanos();
            changes += contact.tick(status(role, decides ? nowNanos : 0), nowNanos) ? 1 : 0;
        }
        return changes;
    }

    private Status status(Role role, long decided) {
        return new Status(
                SELF,
                Configuration.ofMajorities(1, List.of(SELF, LEADER, OTHER)),
                role,
                Status.Phase.ACCEPT,
                Ballot.none(1),
                Ballot.none(1),
                role == Role.LEADER ? SELF : LEADER,
                decided,
                decided,
                0,
                0,
                true,
                false,
                10,
                List.of(new Status.Peer(LEADER, reachesLeader, -1), new Status.Peer(OTHER, true, -1)));
    }

    @ParameterizedTest
    @CsvSource({"500, 8, false", "500, 9, true", "5000, 30, false", "5000, 31, true"})
    void leaderIsLostOnlyAfterMoreTimeThanAFailoverTakes(int electionMillis, int seconds, boolean isLost) {
        contact = new LeaderContact(Duration.ofMillis(electionMillis), this::ask, 0);

        var _ = pass(seconds, Role.FOLLOWER, false);

        assertThat(contact.isLost()).isEqualTo(isLost);
    }

    @ParameterizedTest
    @EnumSource(names = {"FOLLOWER", "LEADER"})
    void decidedEntriesNeedNoRequests(Role role) {
        assertThat(pass(60, role, true)).isZero();
        assertThat(requests).isZero();
    }

    @Test
    void decidedEntriesProveNothingWhileTheLeaderDoesNotAnswer() {
        reachesLeader = false;

        assertThat(pass(9, Role.FOLLOWER, true)).isOne();
        assertThat(contact.isLost()).isTrue();
    }

    @Test
    void idleMemberAsksAtMostOnceASecond() {
        isAnswered = true;

        assertThat(pass(60, Role.FOLLOWER, false)).isZero();
        assertThat(requests).isBetween(1, 60);
    }

    @Test
    void firstAnswerEndsTheLoss() {
        assertThat(pass(60, Role.FOLLOWER, false)).isOne();
        isAnswered = true;

        assertThat(pass(1, Role.FOLLOWER, false)).isOne();
        assertThat(contact.isLost()).isFalse();
    }

    @Test
    void pauseOfTheProcessIsNoLoss() {
        nowNanos += Duration.ofMinutes(5).toNanos();

        assertThat(pass(2, Role.FOLLOWER, false)).isZero();
    }

    @Test
    void nodeThatIsNoMemberNeedsNoLeader() {
        assertThat(pass(60, Role.LEARNER, false)).isZero();
        assertThat(requests).isZero();
    }
}
