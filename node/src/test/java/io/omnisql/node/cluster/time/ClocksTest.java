package io.omnisql.node.cluster.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.base.health.Warning;
import io.omnisql.base.time.ClusterTime;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClocksTest {
    private static final Instant RIGHT = Instant.parse("2030-01-31T12:00:00Z");
    private static final Instant AHEAD = RIGHT.plus(Duration.ofDays(30));
    private static final Instant BEHIND = RIGHT.minus(Duration.ofDays(30));
    private static final List<NodeId> MEMBERS = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration WEEK = Duration.ofDays(7);

    @TempDir
    Path folder;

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
    void peersOutvoteTheOwnClock() throws IOException {
        Instant theirs = Instant.now().minus(Duration.ofDays(30));
        MemberClocks clocks = withPeersThatAnswer(ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(Long.BYTES, theirs.toEpochMilli())
                .array());

        assertThat(clocks.time().reached()).isBetween(theirs.minusSeconds(1), theirs.plus(Duration.ofHours(1)));
        assertThat(clocks.warnings()).extracting(Warning::kind).containsExactly("clock_differs");
    }

    private MemberClocks withPeersThatAnswer(byte[] answer) throws IOException {
        var clocks = new MemberClocks(
                MEMBERS.getFirst(), () -> MEMBERS, (_, _, _, _) -> CompletableFuture.completedFuture(answer), folder);
        clocks.renew();
        return clocks;
    }

    @Test
    void onlyMemberThatStartsWithItsClockAheadExpiresOnlyWhatItHasSeenAge() throws IOException {
        SoleClock first = started(RIGHT);
        assertThat(first.reached(day(RIGHT, 8), nanos(8), WEEK)).isEqualTo(day(RIGHT, 8));
        first.save(nanos(8));

        SoleClock next = started(AHEAD);
        assertThat(next.reached(AHEAD, 0, DAY)).isEqualTo(day(RIGHT, 8));
        assertThat(next.reached(day(AHEAD, 2), nanos(2), DAY)).isEqualTo(day(AHEAD, 2));
        assertThat(next.reached(day(AHEAD, 2), nanos(2), WEEK)).isEqualTo(day(RIGHT, 10));
        next.save(nanos(2));

        SoleClock last = started(day(AHEAD, 2));
        assertThat(last.reached(day(AHEAD, 6), nanos(4), WEEK)).isEqualTo(day(RIGHT, 14));
        assertThat(last.reached(day(AHEAD, 7), nanos(5), WEEK)).isEqualTo(day(AHEAD, 7));
    }

    @Test
    void withoutItsMeasurementsTheOnlyMemberAndItsReadReplicaExpireNothing() throws IOException {
        Files.writeString(folder.resolve("clock.json"), "{}");
        byte[] answer = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(Long.BYTES, AHEAD.toEpochMilli())
                .array();
        for (NodeId self : MEMBERS.subList(0, 2)) {
            var clocks = new MemberClocks(
                    self,
                    () -> MEMBERS.subList(0, 1),
                    (_, _, _, _) -> CompletableFuture.completedFuture(answer),
                    folder);
            clocks.renew();

            assertThat(clocks.time().reached()).isBefore(Instant.EPOCH.plus(DAY));
            Files.delete(folder.resolve("clock.json"));
        }
    }

    @Test
    void unreadableMeasurementsAreKeptBesideTheNewOnes() throws IOException {
        Files.writeString(folder.resolve("clock.json"), "torn");

        SoleClock clock = started(RIGHT);
        clock.save(nanos(1));
        clock.save(nanos(8));

        assertThat(folder.resolve("clock.json.unreadable")).hasContent("torn");
        assertThat(started(day(RIGHT, 8)).reached(day(RIGHT, 8), 0, WEEK)).isEqualTo(day(RIGHT, 8));
    }

    @Test
    void noSequenceOfJumpsMakesADateOlderThanItIs() {
        long seed = System.nanoTime();
        var random = new Random(seed);
        SoleClock clock = started(RIGHT);
        List<Instant> dates = new ArrayList<>();
        Instant wall = RIGHT;
        for (int today = 0; today < 1000; today++) {
            wall = day(wall, random.nextInt(3) == 0 ? random.nextInt(-5, 30) : 1);
            dates.add(wall);
            Instant expired = clock.reached(wall, nanos(today), WEEK).minus(WEEK);

            assertThat(dates.subList(Math.max(0, today - 6), today + 1))
                    .as("seed %d", seed)
                    .allMatch(expired::isBefore);
        }
        assertThat(clock.reached(day(wall, 7), nanos(1006), WEEK)).isEqualTo(day(wall, 7));
    }

    private SoleClock started(Instant wall) {
        var clock = new SoleClock(folder.resolve("clock.json"), 0);
        clock.observe(wall, 0);
        return clock;
    }

    private static Instant day(Instant start, int days) {
        return start.plus(DAY.multipliedBy(days));
    }

    private static long nanos(int days) {
        return DAY.multipliedBy(days).toNanos();
    }
}
