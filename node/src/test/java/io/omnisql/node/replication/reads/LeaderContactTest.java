package io.omnisql.node.replication.reads;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderContactTest {
    private static final Duration TICK = Duration.ofMillis(500);

    private LeaderContact contact = new LeaderContact(TICK, this::ask, 0);
    private boolean isAnswered;
    private int requests;
    private long nowNanos;

    private void ask() {
        requests++;
        if (isAnswered) {
            contact.confirmed();
        }
    }

    /** Returns how often the state has changed. */
    private int pass(int seconds, boolean isMember, boolean decides) {
        int changes = 0;
        for (int tick = 0; tick < 2 * seconds; tick++) {
            nowNanos += TICK.toNanos();
            changes += contact.tick(isMember, decides ? nowNanos : 0, nowNanos) ? 1 : 0;
        }
        return changes;
    }

    @ParameterizedTest
    @CsvSource({"500, 8, false", "500, 9, true", "5000, 30, false", "5000, 31, true"})
    void leaderIsLostOnlyAfterMoreTimeThanAFailoverTakes(int electionMillis, int seconds, boolean isLost) {
        contact = new LeaderContact(Duration.ofMillis(electionMillis), this::ask, 0);

        var _ = pass(seconds, true, false);

        assertThat(contact.isLost()).isEqualTo(isLost);
    }

    @Test
    void decidedEntriesNeedNoRequests() {
        assertThat(pass(60, true, true)).isZero();
        assertThat(requests).isZero();
    }

    @Test
    void idleMemberAsksAtMostOnceASecond() {
        isAnswered = true;

        assertThat(pass(60, true, false)).isZero();
        assertThat(requests).isBetween(1, 60);
    }

    @Test
    void firstAnswerEndsTheLoss() {
        assertThat(pass(60, true, false)).isOne();
        isAnswered = true;

        assertThat(pass(1, true, false)).isOne();
        assertThat(contact.isLost()).isFalse();
    }

    @Test
    void pauseOfTheProcessIsNoLoss() {
        nowNanos += Duration.ofMinutes(5).toNanos();

        assertThat(pass(2, true, false)).isZero();
    }

    @Test
    void nodeThatIsNoMemberNeedsNoLeader() {
        assertThat(pass(60, false, false)).isZero();
        assertThat(requests).isZero();
    }
}
