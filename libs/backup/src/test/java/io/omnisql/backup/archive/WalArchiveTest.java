package io.omnisql.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.backup.store.ObjectStore;
import io.omnisql.backup.store.StoreSettings;
import io.omnisql.base.time.ClusterTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class WalArchiveTest {
    private static final int SEGMENT = WalPosition.SEGMENT_BYTES;
    private static final long START = 255L * SEGMENT;

    @TempDir
    Path folder;

    private final List<WalObject> merged = new ArrayList<>();
    private ObjectStore store;
    private WalArchive wal;

    @BeforeEach
    void open() {
        store = ObjectStore.open(StoreSettings.of(folder.toString()));
        wal = new WalArchive(store, "a/", new Encoding(Keys.NONE));
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void partsAreReplacedByTheWholeSegment() throws IOException {
        WalWriter writer = writer(START, START);
        write(writer, 1, START + 100, 10);
        write(writer, 1, START + 300, 11);
        assertThat(keys())
                .containsExactly(
                        "a/wal/00000000/0000000100000000000000FF.00000000-00000100.zst",
                        "a/wal/00000000/0000000100000000000000FF.00000100-00000300.zst");
        assertSegment(255, "0000000100000000000000FF", 300);

        write(writer, 2, START + SEGMENT + 8, 12);
        wal.deletePartsIn(merged.getFirst());

        assertThat(keys())
                .containsExactly(
                        "a/wal/00000000/0000000200000000000000FF.zst",
                        "a/wal/00000001/000000020000000100000000.00000000-00000008.zst");
        assertSegment(255, "0000000200000000000000FF", SEGMENT);
        assertThat(wal.end()).contains(new WalPosition(START + SEGMENT + 8));
        assertThat(wal.positionOf(10)).contains(new WalPosition(START + 100));
    }

    @Test
    void twoWritersThatOverlapLeaveOneRange() throws IOException {
        WalWriter former = writer(START, START);
        write(former, 1, START + 100, 1);
        WalWriter next = writer(START, START + 100);
        write(next, 1, START + 150, 2);
        write(former, 1, START + 200, 3);
        write(next, 2, START + 400, 4);

        assertThat(wal.ranges()).singleElement().extracting(WalRange::end).isEqualTo(new WalPosition(START + 400));
        wal.prune(_ -> false, ClusterTime.agreed(Instant.now()));
        assertThat(keys()).hasSize(3);
        assertSegment(255, "0000000200000000000000FF", 400);
    }

    @Test
    void manyPartsAreMerged() throws IOException {
        WalWriter writer = writer(START, START);
        for (int i = 1; i <= 257; i++) {
            write(writer, 1, START + 8L * i, i);
        }
        wal.deletePartsIn(merged.getFirst());

        assertThat(keys()).hasSize(1);
        assertSegment(255, "0000000100000000000000FF", 8 * 257);
    }

    @Test
    void indexMapsToTheLastCompleteRecordUnlessItIsOutsideTheArchive() throws IOException {
        WalWriter writer = writer(START, START);
        write(writer, 1, START + 100, 10);
        write(writer, 1, START + 200, 13);
        write(writer, 1, START + 2L * SEGMENT + 8, 20); // Two objects have no mark.
        write(writer(START + 4L * SEGMENT, START + 4L * SEGMENT), 1, START + 4L * SEGMENT + 8, 30);

        assertThat(wal.ranges()).hasSize(2);
        assertThat(wal.positionOf(9)).isEmpty();
        assertThat(wal.positionOf(12)).contains(new WalPosition(START + 100));
        assertThat(wal.positionOf(19)).contains(new WalPosition(START + 200));
        assertThat(wal.positionOf(20)).contains(new WalPosition(START + 2L * SEGMENT + 8));
        assertThat(wal.positionOf(25)).as("in the gap").isEmpty();
        assertThat(wal.positionOf(30)).contains(new WalPosition(START + 4L * SEGMENT + 8));
        assertThat(wal.positionOf(31)).isEmpty();
        assertThat(wal.indexAt(new WalPosition(START + 100))).contains(10L);
        assertThat(wal.indexAt(new WalPosition(START + 108))).contains(13L);
        assertThat(wal.indexAt(new WalPosition(START + 2L * SEGMENT))).contains(20L);
        assertThat(wal.indexAt(new WalPosition(START + 4L * SEGMENT + 16))).isEmpty();
    }

    @Test
    void idleClusterExtendsTheTimeOfItsLastRange() throws IOException {
        write(writer(START, START), 1, START + 100, 1);
        Instant later = Instant.parse("2100-01-01T00:00:00Z");

        wal.putCompleteness(new WalPosition(START + 100), later);

        assertThat(wal.ranges().getFirst().completeUntil()).isEqualTo(later);
    }

    @Test
    void pruningKeepsTheOffsetsOfTheWalThatStays() throws IOException {
        write(writer(START, START), 1, START + SEGMENT + 100, 10);
        for (long from : List.of(START, START + 8, START + SEGMENT + 8)) {
            wal.clocks().put(new ClockRecords.Entry(1, from, new WalPosition(from), new ClockOffset(-60_000, 0)));
        }

        wal.prune(segment -> segment == 255, ClusterTime.agreed(Instant.now()));

        assertThat(wal.clocks().list())
                .map(entry -> entry.from().bytes())
                .containsExactly(START + 8, START + SEGMENT + 8);
    }

    @Test
    void pruningKeepsOnlyTheNewestRecordsOfCompleteness() throws IOException {
        Instant hour = Instant.parse("2020-01-01T12:00:00Z");
        for (int second = -2; second <= 25; second++) {
            wal.putCompleteness(new WalPosition(START), hour.plusSeconds(second));
        }
        wal.putCompleteness(new WalPosition(START), Instant.now().plus(Duration.ofDays(1)));

        wal.prune(_ -> false, ClusterTime.agreed(Instant.now()));

        assertThat(wal.completeness().orElseThrow().at()).isEqualTo(hour.plusSeconds(25));
        assertThat(store.folders("a/complete/")).containsExactly("20200101T12");
        assertThat(store.list("a/complete/20200101T12/")).hasSize(20);
    }

    @Test
    void encryptedWalIsReadAndEveryDamagedByteIsNoticed() throws IOException {
        for (Keys keys :
                List.of(Keys.NONE, AgeKey.generate(folder.resolve("key")).keys())) {
            wal = new WalArchive(store, keys.encrypts() + "/", new Encoding(keys));
            write(writer(START, START), 1, START + 100, 1);
            assertSegment(255, "0000000100000000000000FF", 100);
            String key = keys().getFirst();
            byte[] good = store.get(key).orElseThrow();
            byte[] changed = good.clone();
            changed[good.length - 10]++;

            for (byte[] bad : List.of(changed, Arrays.copyOf(good, good.length - 1), new byte[0])) {
                store.put(key, bad);
                assertThatThrownBy(() -> wal.readSegment(255))
                        .isInstanceOf(DamagedObject.class)
                        .hasMessageContaining(key);
            }
        }
    }

    @Test
    void pruningDeletesOnlyEarlierSegments() throws IOException {
        write(writer(START, START), 1, START + SEGMENT + 8, 1);

        wal.prune(segment -> segment < 256, ClusterTime.agreed(Instant.now()));

        assertThat(store.folders("a/wal/")).containsExactly("00000001");
        assertThat(wal.readSegment(255)).isEmpty();
        assertSegment(256, "000000010000000100000000", 8);
    }

    private WalWriter writer(long start, long stored) {
        return new WalWriter(wal, start, stored, merged::add);
    }

    /** Appends one record that ends at this position with this index. */
    private static void write(WalWriter writer, int timeline, long end, long index) throws IOException {
        while (writer.position() < end) {
            writer.append(ByteBuffer.wrap(bytes(writer.position(), Math.min(end, writer.segmentEnd()))));
            if (writer.position() == end) {
                writer.mark(new IndexMark(index, end));
            }
            writer.flush(timeline);
        }
    }

    private static byte[] bytes(long from, long until) {
        byte[] bytes = new byte[(int) (until - from)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) ((from + i) % 251);
        }
        return bytes;
    }

    private void assertSegment(long number, String fileName, int length) throws IOException {
        WalArchive.Segment segment = wal.readSegment(number).orElseThrow();
        byte[] expected = Arrays.copyOf(bytes(number * SEGMENT, number * SEGMENT + length), SEGMENT);
        assertThat(segment.fileName()).isEqualTo(fileName);
        assertThat(segment.length()).isEqualTo(length);
        assertThat(Arrays.mismatch(segment.bytes(), expected)).isEqualTo(-1);
    }

    private List<String> keys() throws IOException {
        return wal.objects().stream().map(WalObject::key).toList();
    }
}
