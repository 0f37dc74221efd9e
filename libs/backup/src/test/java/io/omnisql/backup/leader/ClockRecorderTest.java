package io.omnisql.backup.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.backup.archive.Archive;
import io.omnisql.backup.archive.ArchiveInfo;
import io.omnisql.backup.archive.ClockOffset;
import io.omnisql.backup.archive.ClockRecords;
import io.omnisql.backup.archive.Keys;
import io.omnisql.backup.store.ObjectStore;
import io.omnisql.backup.store.StoreSettings;
import io.omnisql.base.time.ClusterTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The timeline begins at position 100, and the WAL grows by one byte each second. Offsets are in seconds. */
class ClockRecorderTest {
    private static final Cluster.Timeline TIMELINE = new Cluster.Timeline(2, 100);
    private static final Instant START = Instant.parse("2030-01-31T12:00:00Z");

    private ObjectStore store;
    private ClockRecords records;

    @BeforeEach
    void open(@TempDir Path folder) throws IOException {
        store = ObjectStore.open(StoreSettings.of(folder.toString()));
        var info = new ArchiveInfo(ArchiveInfo.VERSION, "a", "test", "1", 17, START);
        records = Archive.create(store, info, Keys.NONE).wal().clocks();
    }

    @AfterEach
    void close() {
        store.close();
    }

    /** The own clock and those of the others are so far ahead of the monotonic clock. */
    private static ClockRecorder.Reading at(int position, int own, int others) {
        Instant shown = START.plusSeconds(position + own);
        ClockOffset offset = ClockOffset.of(shown, ClusterTime.agreed(START.plusSeconds(position + others)));
        return new ClockRecorder.Reading(position, offset, shown, TimeUnit.SECONDS.toNanos(position));
    }

    private List<String> term(long inherited, ClockRecorder.Reading first, ClockRecorder.Reading... later)
            throws IOException {
        var recorder = new ClockRecorder(TIMELINE, first);
        List.of(later).forEach(recorder::observe);
        recorder.store(records, inherited);
        return records.list().stream()
                .map(entry -> entry.from().bytes() + ": " + entry.offset().minMillis() / 1000 + " to "
                        + entry.offset().maxMillis() / 1000)
                .toList();
    }

    @Test
    void clocksThatAgreeLeaveNoRecord() throws IOException {
        assertThat(term(90, at(110, 0, 0), at(111, 10, 0), at(500, -10, 0))).isEmpty();
    }

    @Test
    void steadyOffsetIsRecordedOnceForTheWholeTimeline() throws IOException {
        assertThat(term(90, at(110, -300, 0), at(111, -300, 0), at(500, -300, 1)))
                .containsExactly("100: -300 to -300");
    }

    @Test
    void walAroundAJumpHasBothOffsets() throws IOException {
        assertThat(term(90, at(110, 0, 0), at(111, 300, 0), at(112, 300, 0), at(113, 0, 0), at(114, 0, 0)))
                .containsExactly("110: 0 to 300", "112: 300 to 300", "112: 0 to 300", "114: 0 to 0");
    }

    @Test
    void jumpOfAllClocksIsTakenBackWhenTheOthersHaveAnswered() throws IOException {
        assertThat(term(90, at(110, 0, 0), at(111, 300, 0), at(112, 300, 0), at(115, 300, 300)))
                .endsWith("110: 0 to 0");
    }

    @Test
    void termThatContinuesATimelineEndsTheFormerOffset() throws IOException {
        var _ = term(90, at(110, 300, 0));

        assertThat(term(200, at(210, 0, 0))).containsExactly("100: 300 to 300", "200: 0 to 300", "210: 0 to 0");
    }

    @Test
    void eitherOfTwoClocksThatDifferMayBeRight() {
        assertThat(ClockOffset.of(START, new ClusterTime(START.plusSeconds(300), START)))
                .isEqualTo(new ClockOffset(-300_000, 0));
    }
}
