package io.omnisql.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LagTrackerTest {
    private final LagTracker lagTracker = new LagTracker();

    private boolean isCaughtUp(long knownIndex, long appliedIndex, long atMillis) {
        return lagTracker.isCaughtUp(knownIndex, appliedIndex, TimeUnit.MILLISECONDS.toNanos(atMillis));
    }

    /**
     * Regression: a learner without any applied entry reported {@code caughtUp} because only 125 entries were missing.
     */
    @Test
    void nodeWithoutAppliedEntriesHasNotCaughtUp() {
        assertThat(isCaughtUp(125, 0, 0)).isFalse();
        assertThat(isCaughtUp(125, 0, 500)).isFalse();
        assertThat(isCaughtUp(125, 0, 60_000)).isFalse();
    }

    @Test
    void nodeWithoutProgressHasNotCaughtUp() {
        assertThat(isCaughtUp(1_000, 900, 0)).isFalse();
        assertThat(isCaughtUp(1_000, 900, 30_000)).isFalse();
    }

    @Test
    void nodeWithAllEntriesHasCaughtUp() {
        assertThat(isCaughtUp(0, 0, 0)).isTrue();
        assertThat(isCaughtUp(125, 125, 0)).isTrue();
    }

    @Test
    void nodeThatFollowsTheLogHasCaughtUp() {
        assertThat(isCaughtUp(100, 50, 0)).isFalse();
        assertThat(isCaughtUp(700, 600, 500))
                .as("all that was known 500 ms ago")
                .isTrue();
        assertThat(isCaughtUp(1_200, 1_100, 1_000)).isTrue();
    }

    /**
     * Regression: a learner on a busy machine applied entries in steps of two seconds and was never considered ready.
     */
    @Test
    void slowStepsDoNotCountAsLag() {
        assertThat(isCaughtUp(2_000, 2_000, 0)).isTrue();
        assertThat(isCaughtUp(3_999, 2_000, 1_999)).isTrue();
        assertThat(isCaughtUp(4_000, 4_000, 2_000)).isTrue();
        assertThat(isCaughtUp(5_999, 4_000, 3_999)).isTrue();
    }

    @Test
    void stoppedNodeFallsBehind() {
        assertThat(isCaughtUp(100, 100, 0)).isTrue();
        assertThat(isCaughtUp(400, 100, 500)).isTrue();
        assertThat(isCaughtUp(400, 100, 6_000)).isFalse();
        assertThat(isCaughtUp(400, 400, 6_500)).isTrue();
    }

    @Test
    void laggingNodeHasNotCaughtUp() {
        assertThat(isCaughtUp(100, 100, 0)).isTrue();
        assertThat(isCaughtUp(10_101, 100, 100)).isFalse();
    }

    @Test
    void idleNodeHasCaughtUpUntilTheNextEntry() {
        assertThat(isCaughtUp(0, 0, 0)).isTrue();
        assertThat(isCaughtUp(125, 0, 100)).isFalse();
    }
}
