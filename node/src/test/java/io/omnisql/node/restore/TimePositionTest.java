package io.omnisql.node.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.backup.archive.BaseBackup;
import io.omnisql.backup.archive.ClockOffset;
import io.omnisql.backup.archive.WalPosition;
import io.omnisql.node.restore.TimePosition.Found;
import io.omnisql.node.restore.TimePosition.Uncertain;
import io.omnisql.node.restore.TimePosition.WithinBackup;
import io.omnisql.node.restore.TimePosition.WithinDrop;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/**
 * A WAL is a list of words, and the record of the n-th word ends at position n. A number is a commit in that minute. The base backup has
 * the first two records and runs from minute 0 to 10. By minute 100 the archive had the first eight.
 */
class TimePositionTest {
    private static final BaseBackup BACKUP =
            new BaseBackup("b", null, 1, minute(0), minute(10), 1, new WalPosition(0), new WalPosition(2), 0, 0, false);
    private static final List<RestorePlan.Dated> DATES = List.of(
            new RestorePlan.Dated(BACKUP.endLsn(), BACKUP.finishedAt()),
            new RestorePlan.Dated(new WalPosition(8), minute(100)));

    private static Instant minute(int number) {
        return Instant.parse("2030-01-31T12:00:00Z").plusSeconds(60L * number);
    }

    private static TimePosition.Result at(int minute, String wal) {
        return at(minute, wal, Map.of());
    }

    private static ClockOffset ahead(int minMinutes, int maxMinutes) {
        return new ClockOffset(60_000L * minMinutes, 60_000L * maxMinutes);
    }

    private static TimePosition.Result at(int minute, String wal, Map<Long, ClockOffset> offsets) {
        var end = new AtomicLong();
        var clocks = new LeaderClocks(new TreeMap<>(offsets));
        var position = new TimePosition(
                BACKUP, new RestorePlan.AtTime(minute(minute), Optional.empty(), DATES, clocks), end::get);
        for (String word : wal.split(" ", -1)) {
            if (end.getAndIncrement() >= position.neededEnd()) {
                break;
            }
            switch (word) {
                case "drop" -> position.dropBegan(7);
                case "restart" -> position.restarted();
                default ->
                    position.ended(
                            word.startsWith("dropped") ? 7 : 1, minute(Integer.parseInt(word.replace("dropped", ""))));
            }
        }
        return position.result();
    }

    @Test
    void restoreEndsBeforeTheFirstLaterCommit() {
        assertThat(at(30, "1 2 20 30 40 50")).isEqualTo(new Found(4));
        assertThat(at(15, "1 2 20")).isEqualTo(new Found(2));
        assertThat(at(5, "1 8 20")).isEqualTo(new WithinBackup());
    }

    @Test
    void recordedOffsetsCorrectTheDates() {
        assertThat(at(30, "16 17 35 45 55", Map.of(0L, ahead(15, 15)))).isEqualTo(new Found(4));
        assertThat(at(30, "-14 -13 5 15 25 35", Map.of(0L, ahead(-15, -15)))).isEqualTo(new Found(4));
        assertThat(at(35, "1 2 20 9030 9040 50", Map.of(3L, ahead(9000, 9000), 5L, ClockOffset.NONE)))
                .as("between two right leaders")
                .isEqualTo(new Found(4));
    }

    @Test
    void offsetThatIsNotKnownExactlyRefusesOnlyTheTimesThatDependOnIt() {
        Map<Long, ClockOffset> offsets = Map.of(3L, ahead(0, 15), 5L, ahead(15, 15));
        String wal = "1 2 20 40 56 65";

        assertThat(at(24, wal, offsets)).isEqualTo(new Found(3));
        assertThat(at(30, wal, offsets)).isEqualTo(new Uncertain(3, 4));
        assertThat(at(45, wal, offsets)).isEqualTo(new Uncertain(4, 5));
        assertThat(at(50, wal, offsets)).isEqualTo(new Found(6));
    }

    @Test
    void commitsOfAClockThatWasAheadStayIfAnEarlierDateFollows() {
        assertThat(at(45, "1 2 20 9000 9010 40 50")).isEqualTo(new Found(6));
        assertThat(at(15, "1 9000 20")).as("during the backup").isEqualTo(new Found(2));
        assertThat(at(25, "1 2 20 30 9000 50")).as("after the target").isEqualTo(new Found(3));
    }

    @Test
    void timeAmongSuchCommitsIsRefused() {
        assertThat(at(35, "1 2 20 9000 9010 40 50")).isEqualTo(new Uncertain(3, 5));
        assertThat(at(35, "1 2 20 9000 9010")).isEqualTo(new Uncertain(3, 5));
        assertThat(at(35, "1 2 20 9000 -9000 40")).isEqualTo(new Uncertain(3, 5));
    }

    @Test
    void datesThatGoBackAreRefusedIfEitherClockMayBeTheWrongOne() {
        assertThat(at(45, "1 2 20 60 70 40 44 50")).isEqualTo(new Uncertain(3, 7));
        assertThat(at(35, "1 2 20 60 70 40 44 50")).isEqualTo(new Uncertain(3, 6));
    }

    @Test
    void laterClockThatWasBehindChangesNothing() {
        assertThat(at(25, "1 2 20 30 -9000 50")).isEqualTo(new Found(3));
        assertThat(at(25, "1 2 20 30 40 50 60 70 22"))
                .as("after a date of the archive")
                .isEqualTo(new Found(3));
    }

    @Test
    void timeIsRefusedOnlyWhileItsCommitsFollowTheStartOfARunningDrop() {
        String wal = "1 2 20 drop 30 40 dropped50 60";

        assertThat(at(29, wal)).isEqualTo(new Found(3));
        assertThat(at(45, wal)).isEqualTo(new WithinDrop(minute(30).minusNanos(1000)));
        assertThat(at(50, wal)).isEqualTo(new Found(7));
        assertThat(at(15, "1 drop dropped20"))
                .isEqualTo(new WithinDrop(minute(10).minusNanos(1000)));
    }

    @Test
    void dropThatACrashHasEndedRefusesNoLaterTime() {
        assertThat(at(45, "1 2 drop 30 restart 40 50")).isEqualTo(new Found(6));
    }
}
