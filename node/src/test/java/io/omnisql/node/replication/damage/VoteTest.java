package io.omnisql.node.replication.damage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VoteTest {
    @ParameterizedTest
    @CsvSource({
        "3, 2, 1, LOST",
        "3, 1, 1, OPEN",
        "3, 1, 2, WITH_MAJORITY",
        "2, 1, 1, TIED",
        "4, 2, 2, TIED",
        "4, 2, 1, OPEN",
        "4, 3, 1, LOST",
        "4, 1, 3, WITH_MAJORITY",
        "5, 3, 1, LOST",
        "5, 2, 2, OPEN",
        "5, 1, 3, WITH_MAJORITY",
        "1, 1, 0, LOST"
    })
    void pagesAreLostOnlyIfAMajorityHasThem(int members, int having, int lacking, Vote.Outcome expected) {
        assertThat(new Vote(members, having, lacking).outcome()).isEqualTo(expected);
    }
}
