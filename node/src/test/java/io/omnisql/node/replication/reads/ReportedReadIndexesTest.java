package io.omnisql.node.replication.reads;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ReportedReadIndexesTest {
    private final ReportedReadIndexes reported = new ReportedReadIndexes();

    @Test
    void initiallyUnknown() {
        assertThat(reported.upToDateAsOf(1_000)).isEmpty();
    }

    @Test
    void indexCountsOnceItIsApplied() {
        reported.add(10, 100, 5);

        assertThat(reported.upToDateAsOf(9)).isEmpty();
        assertThat(reported.upToDateAsOf(10)).hasValue(100);
    }

    /** With continuous writes, the newest index is never applied when it is reported. */
    @Test
    void olderIndexCountsUntilANewerOneIsApplied() {
        reported.add(10, 100, 10);
        reported.add(20, 200, 12);
        reported.add(30, 300, 15);

        assertThat(reported.upToDateAsOf(19)).hasValue(100);
        assertThat(reported.upToDateAsOf(29)).hasValue(200);
        assertThat(reported.upToDateAsOf(30)).hasValue(300);
    }

    @Test
    void lateReportDoesNotReplaceANewerOne() {
        reported.add(20, 200, 20);
        reported.add(10, 100, 20);

        assertThat(reported.upToDateAsOf(20)).hasValue(200);
    }

    /** PostgreSQL lost its last commits, which are applied again. */
    @Test
    void indexOfALostCommitDoesNotCount() {
        reported.add(20, 200, 20);

        assertThat(reported.upToDateAsOf(20)).hasValue(200);
        assertThat(reported.upToDateAsOf(19)).isEmpty();
        assertThat(reported.upToDateAsOf(20)).hasValue(200);
    }

    @Test
    void unappliedIndexesDoNotReplaceTheFirst() {
        for (int i = 1; i <= 10 * ReportedReadIndexes.KEPT_MAX; i++) {
            reported.add(100 + i, i, 50);
        }

        assertThat(reported.upToDateAsOf(101)).hasValue(1);
    }

    @Test
    void clockOverflowIsHandled() {
        reported.add(10, Long.MAX_VALUE - 1, 10);
        reported.add(10, Long.MIN_VALUE + 1, 10);

        assertThat(reported.upToDateAsOf(10)).hasValue(Long.MIN_VALUE + 1);
    }

    /** Simulates a log with one entry per nanosecond. Responses arrive late and in any order. */
    @Test
    void neverReportsATimeWithUnappliedEntries() {
        var random = new Random(7);
        for (int step = 0; step < 20_000; step++) {
            long asked = 1L + random.nextInt(step + 1);
            reported.add(asked + random.nextInt(50), asked, random.nextInt(step + 1));
            long applied = random.nextInt(step + 1);

            OptionalLong asOf = reported.upToDateAsOf(applied);

            assertThat(asOf.orElse(0)).as("step %d", step).isLessThanOrEqualTo(applied);
        }
    }
}
