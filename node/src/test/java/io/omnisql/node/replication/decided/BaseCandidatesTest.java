package io.omnisql.node.replication.decided;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class BaseCandidatesTest {
    private static final long MIB = 1 << 20;

    private final BaseCandidates candidates = new BaseCandidates();

    private static LogPoint at(long slot) {
        return new LogPoint(slot, 1, null, List.of(), slot * MIB, 0);
    }

    private void applyWhileAllIsNeeded(long... slots) {
        for (long slot : slots) {
            assertThat(candidates.next(at(0), at(slot), 0, 0)).isEqualTo(at(0));
        }
    }

    @Test
    void withoutAnArchiveTheBaseIsTheAppliedPoint() {
        assertThat(candidates.next(at(0), at(10), Long.MAX_VALUE, 0)).isEqualTo(at(10));
    }

    @Test
    void baseStaysBeforeTheNeededWal() {
        applyWhileAllIsNeeded(10, 20, 30);

        assertThat(candidates.next(at(0), at(40), 25 * MIB, 0)).isEqualTo(at(20));
    }

    @Test
    void fullLogGivesUpOnlyItsOlderPart() {
        applyWhileAllIsNeeded(10, 20, 30);

        assertThat(candidates.next(at(0), at(40), 0, 15)).isEqualTo(at(20));
    }

    @Test
    void baseNeverReturnsBehindASnapshot() {
        applyWhileAllIsNeeded(10, 20);

        assertThat(candidates.next(at(50), at(60), 25 * MIB, 0)).isEqualTo(at(50));
    }
}
