package io.omnisql.omnipaxos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ElectionTimeoutTest {
    private final ElectionTimeout timeout = new ElectionTimeout();

    @Test
    void failedElectionsDoubleItUpToTheBoundAndCalmRoundsHalveIt() {
        List<Integer> rounds = new ArrayList<>();

        for (int election = 0; election < 6; election++) {
            timeout.onExpired();
            rounds.add(timeout.rounds());
        }
        for (int period = 0; period < 4; period++) {
            for (int round = 0; round < ElectionTimeout.ROUNDS_UNTIL_DECAY; round++) {
                timeout.onRoundEnded();
            }
            rounds.add(timeout.rounds());
        }

        assertThat(rounds).containsExactly(1, 2, 4, 8, 10, 10, 5, 2, 1, 1);
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "1, 3", "4, 9", "9, 10", "10, 1"})
    void leaderThatReturnsGetsMoreTimeUnlessItWasGoneForLong(int missedRounds, int rounds) {
        timeout.onProven(missedRounds);

        assertThat(timeout.rounds()).isEqualTo(rounds);
    }
}
