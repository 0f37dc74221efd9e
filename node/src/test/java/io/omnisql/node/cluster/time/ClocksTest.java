package io.omnisql.node.cluster.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.base.health.Warning;
import io.omnisql.base.time.ClusterTime;
import io.omnisql.omnipaxos.NodeId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ClocksTest {
    private static final Instant RIGHT = Instant.parse("2030-01-31T12:00:00Z");
    private static final Instant AHEAD = RIGHT.plus(Duration.ofDays(30));
    private static final Instant BEHIND = RIGHT.minus(Duration.ofDays(30));
    private static final List<NodeId> MEMBERS = List.of(new NodeId(1), new NodeId(2), new NodeId(3));

    /** The first clock is the own. */
    private static ClockReadings of(int members, Instant... known) {
        return new ClockReadings(known[0], List.of(known), members);
    }

    @Test
    void oneWrongClockOfThreeChangesNothingAndIsReportedByItsNode() {
        for (Instant wrong : List.of(AHEAD, BEHIND)) {
            assertThat(of(3, wrong, RIGHT, RIGHT).time()).isEqualTo(ClusterTime.agreed(RIGHT));
            assertThat(of(3, RIGHT, wrong, RIGHT).time()).isEqualTo(ClusterTime.agreed(RIGHT));
            assertThat(of(3, wrong, RIGHT, RIGHT).warnings()).hasSize(1);
            assertThat(of(3, RIGHT, wrong, RIGHT).warnings()).isEmpty();
        }
    }

    @Test
    void ofTwoClocksTheLaterMakesWorkDueAndTheEarlierExpires() {
        for (int members : List.of(2, 3)) {
            assertThat(of(members, AHEAD, RIGHT).time()).isEqualTo(new ClusterTime(AHEAD, RIGHT));
            assertThat(of(members, BEHIND, RIGHT).time()).isEqualTo(new ClusterTime(RIGHT, BEHIND));
            assertThat(of(members, RIGHT, AHEAD).warnings())
                    .extracting(Warning::message)
                    .singleElement()
                    .asString()
                    .contains("2592000 s behind");
        }
    }

    @Test
    void ownClockCountsWhileItAgrees() {
        ClockReadings readings = of(3, RIGHT, RIGHT.minusSeconds(1), RIGHT.minusSeconds(2));

        assertThat(readings.time()).isEqualTo(ClusterTime.agreed(RIGHT));
        assertThat(readings.warnings()).isEmpty();
    }

    @Test
    void membersOfAnEarlierReleaseConfirmNoTime() {
        MemberClocks clocks = withPeersThatAnswer(new byte[Long.BYTES]);

        assertThat(clocks.time().isConfirmed()).isFalse();
        assertThat(clocks.warnings()).isEmpty();
    }

    @Test
    void peersOutvoteTheOwnClock() {
        Instant theirs = Instant.now().minus(Duration.ofDays(30));
        MemberClocks clocks = withPeersThatAnswer(ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(Long.BYTES, theirs.toEpochMilli())
                .array());

        assertThat(clocks.time().reached()).isBetween(theirs.minusSeconds(1), theirs.plus(Duration.ofHours(1)));
        assertThat(clocks.warnings()).extracting(Warning::kind).containsExactly("clock_differs");
    }

    private static MemberClocks withPeersThatAnswer(byte[] answer) {
        var clocks = new MemberClocks(
                MEMBERS.getFirst(), () -> MEMBERS, (_, _, _, _) -> CompletableFuture.completedFuture(answer));
        clocks.renew();
        return clocks;
    }

    @Test
    void jumpOfTheOnlyClockCountsAfterADay() {
        var clock = new SoleClock(RIGHT, 0);
        long minute = Duration.ofMinutes(1).toNanos();

        assertThat(clock.reached(AHEAD, minute)).isEqualTo(RIGHT.plusSeconds(60));
        assertThat(clock.reached(RIGHT.plusSeconds(121), 2 * minute)).isEqualTo(RIGHT.plusSeconds(121));
        assertThat(clock.reached(AHEAD, 3 * minute)).isEqualTo(RIGHT.plusSeconds(181));
        assertThat(clock.reached(AHEAD, 3 * minute + SoleClock.PROBATION.toNanos()))
                .isEqualTo(AHEAD);
    }
}
