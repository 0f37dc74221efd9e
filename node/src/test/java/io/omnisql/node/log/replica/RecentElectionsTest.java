package io.omnisql.node.log.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.Ballot;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RecentElectionsTest {
    private static final long MINUTE = Duration.ofMinutes(1).toNanos();

    private final RecentElections elections = new RecentElections();

    @Test
    void firstLeadersAndFurtherCandidatesDoNotCount() {
        elections.promised(Ballot.none(1), new Ballot(1, 1, 0, 1), 0);
        elections.promised(new Ballot(1, 1, 0, 1), new Ballot(1, 1, 0, 2), 0);
        elections.promised(new Ballot(1, 1, 0, 2), new Ballot(2, 2, 0, 2), 0);

        assertThat(elections.count(0)).isZero();
    }

    @Test
    void electionCountsForTenMinutes() {
        elections.promised(new Ballot(1, 1, 0, 1), new Ballot(1, 2, 0, 2), 0);
        elections.promised(new Ballot(1, 2, 0, 2), new Ballot(1, 3, 0, 1), 5 * MINUTE);

        assertThat(elections.count(10 * MINUTE)).isEqualTo(2);
        assertThat(elections.count(11 * MINUTE)).isOne();
        assertThat(elections.count(16 * MINUTE)).isZero();
    }
}
