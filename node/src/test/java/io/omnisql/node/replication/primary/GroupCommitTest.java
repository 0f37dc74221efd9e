package io.omnisql.node.replication.primary;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupCommitTest {
    private final GroupCommit groupCommit = new GroupCommit();
    private long position;
    private long nanos;

    private void rounds(int count, long micros) {
        for (int round = 0; round < count; round++) {
            groupCommit.appended(++position, nanos);
            groupCommit.decided(position - 1, nanos);
            nanos += micros * 1_000;
            groupCommit.decided(position, nanos);
        }
    }

    @ParameterizedTest
    @CsvSource({"300, 500, 0", "60000, 60200, 0", "300, 600, 250", "500, 1400, 500", "500, 900000, 1000"})
    void delayFollowsTheQueueingTimeAndNotTheDistance(long fastest, long usual, long expected) {
        rounds(1, fastest);
        rounds(10_000, usual);

        assertThat(groupCommit.endPeriod()).isEqualTo(Duration.of(expected, ChronoUnit.MICROS));
    }

    @Test
    void fewSlowRoundsCauseNoDelay() {
        rounds(1, 500);
        rounds(GroupCommit.ROUNDS_MIN - 2, 9_000);
        assertThat(groupCommit.endPeriod()).isZero();

        rounds(900, 500);
        rounds(100, 90_000);
        assertThat(groupCommit.endPeriod()).isZero();
    }

    @Test
    void delayEndsSomePeriodsAfterTheLoad() {
        rounds(1, 500);
        rounds(GroupCommit.ROUNDS_MIN, 9_000);

        for (int period = 0; period < GroupCommit.PERIODS; period++) {
            assertThat(groupCommit.endPeriod()).isEqualTo(GroupCommit.DELAY_MAX);
        }
        assertThat(groupCommit.endPeriod()).isZero();
    }
}
