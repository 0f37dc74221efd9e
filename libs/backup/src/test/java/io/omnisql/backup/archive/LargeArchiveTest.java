package io.omnisql.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.backup.store.ObjectStore;
import io.omnisql.base.time.ClusterTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An archive with the names of 30 daily backups of 10 TB, and of 10 TB of WAL. The store computes most of them. */
@Tag("long")
class LargeArchiveTest {
    private static final ArchiveInfo INFO = new ArchiveInfo(ArchiveInfo.VERSION, "a", "demo", "7", 17, Instant.EPOCH);
    private static final int DAYS = 30;
    private static final int PIECES = 1_200_000;
    private static final int SEGMENTS_PER_DAY = 80 * WalObject.SEGMENTS_PER_FOLDER;

    @Test
    void listingAndRetentionNeedASmallHeapAndOnlyShortListings(@TempDir Path folder) throws Exception {
        Path output = folder.resolve("output");
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx48m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        LargeArchiveTest.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(child.waitFor(Duration.ofMinutes(10))).isTrue();
            assertThat(child.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            child.destroyForcibly();
        }
    }

    /** Runs the retention of one day. */
    public static void main(String[] arguments) throws IOException {
        var store = new ComputedStore();
        Archive archive = Archive.create(store, INFO, Keys.NONE);
        for (int day = 0; day < DAYS; day++) {
            var start = new WalPosition((long) day * SEGMENTS_PER_DAY * WalPosition.SEGMENT_BYTES);
            var backup = new BaseBackup("b" + day, null, 1, day(day), day(day), 1, start, start, 1, 1, false);
            store.put("a/base/b" + day + "/backup.json", ArchiveJson.write(backup));
            store.pieces
                    .computeIfAbsent("a/base/b" + day + "/", _ -> new BitSet())
                    .set(0, PIECES);
        }
        store.segments.set(0, DAYS * SEGMENTS_PER_DAY);

        Catalog catalog = archive.catalog();
        assertThat(catalog.restorable()).hasSize(DAYS);
        assertThat(archive.wal().timelineBefore(archive.wal().end().orElseThrow()))
                .isEqualTo(1);
        var time = ClusterTime.agreed(Instant.now());
        archive.expire(Expiry.of(catalog, time, day(1), Set.of()), time);

        assertThat(store.list("a/base/b0/")).isEmpty();
        assertThat(store.pieces.values().stream().mapToInt(BitSet::cardinality).sum())
                .isEqualTo((DAYS - 1) * PIECES);
        assertThat(store.segments.nextSetBit(0)).isEqualTo(SEGMENTS_PER_DAY);
        assertThat(store.segments.cardinality()).isEqualTo((DAYS - 1) * SEGMENTS_PER_DAY);
        assertThat(store.listed.getMax()).isLessThan(3000);
        assertThat(store.listed.getSum()).isLessThan(3L * DAYS * SEGMENTS_PER_DAY);
    }

    private static Instant day(int number) {
        return Instant.EPOCH.plus(Duration.ofDays(number));
    }

    @Test
    void planningForALogIndexReadsOnlyAFewFoldersAndSegments() throws IOException {
        var store = new ComputedStore();
        store.segments.set(0, DAYS * SEGMENTS_PER_DAY);
        long index = 17L * SEGMENTS_PER_DAY + 5;

        assertThat(Archive.create(store, INFO, Keys.NONE).wal().positionOf(index))
                .contains(new WalPosition(index * WalPosition.SEGMENT_BYTES));
        assertThat(store.listed.getCount()).isLessThan(20);
        assertThat(store.segmentsRead).isLessThan(30);
    }

    @Test
    void longStreamIsReadThroughItsSublists() throws IOException {
        var store = new ComputedStore();
        byte[] content = new byte[Piece.PER_SUBLIST + 2];
        new Random(1).nextBytes(content);
        var writer = new PieceWriter(store, "", "stream", 1);
        writer.write(content);

        List<Piece> lines = Piece.decode(Piece.LIST, Piece.encode(writer.finish()));

        assertThat(lines).hasSize(3).allMatch(line -> line.belongsTo("stream"));
        try (var reader = new PieceReader(store, "", lines, Optional.empty())) {
            assertThat(Arrays.mismatch(reader.readAllBytes(), content)).isEqualTo(-1);
        }
    }

    /** Needs one bit for a piece or a segment. */
    private static final class ComputedStore implements ObjectStore {
        private static final String WAL = "a/wal/";
        private static final String TAR = "base.tar.zst";
        private static final HexFormat HEX = HexFormat.of().withUpperCase();

        final Map<String, BitSet> pieces = new HashMap<>();
        final BitSet segments = new BitSet();
        final IntSummaryStatistics listed = new IntSummaryStatistics();
        int segmentsRead;
        private final Map<String, byte[]> others = new HashMap<>();

        private record Bit(BitSet set, int index) {}

        private Optional<Bit> bitOf(String key) {
            String folder = key.substring(0, key.lastIndexOf('/') + 1);
            String name = key.substring(folder.length());
            if (name.startsWith(TAR) && !name.contains(".age")) {
                return Optional.ofNullable(pieces.get(folder))
                        .map(set -> new Bit(set, Integer.parseInt(name.substring(TAR.length() + 1))));
            }
            return WalObject.parse(folder, name)
                    .map(object -> new Bit(segments, (int) object.start().segment()));
        }

        @Override
        public synchronized void put(String key, byte[] content) {
            others.put(key, content);
        }

        /** Each segment ends with a log entry, whose index is the number of the next segment. */
        @Override
        public synchronized Optional<byte[]> get(String key) throws IOException {
            Optional<Bit> segment = key.startsWith(WAL) ? bitOf(key) : Optional.empty();
            if (segment.isEmpty()) {
                return Optional.ofNullable(others.get(key));
            }
            segmentsRead++;
            long next = segment.get().index + 1L;
            var content = new WalContent(
                    List.of(new IndexMark(next, next * WalPosition.SEGMENT_BYTES)),
                    ByteBuffer.allocate(WalPosition.SEGMENT_BYTES));
            return Optional.of(content.encode(new Encoding(Keys.NONE)));
        }

        @Override
        public synchronized Optional<Instant> storedAt(String key) {
            return bitOf(key).filter(bit -> bit.set.get(bit.index)).map(_ -> Instant.EPOCH);
        }

        @Override
        public synchronized List<String> list(String folder) {
            List<String> names = folder.startsWith(WAL)
                    ? segmentsIn(folder.substring(WAL.length(), folder.length() - 1))
                    : pieces.getOrDefault(folder, new BitSet()).stream()
                            .mapToObj(number -> Piece.name(TAR, number))
                            .toList();
            listed.accept(names.size());
            return names;
        }

        private List<String> segmentsIn(String name) {
            int first = HexFormat.fromHexDigits(name) * WalObject.SEGMENTS_PER_FOLDER;
            return segments.get(first, first + WalObject.SEGMENTS_PER_FOLDER).stream()
                    .mapToObj(number -> "00000001" + name + HEX.toHexDigits(number) + ".zst")
                    .toList();
        }

        @Override
        public synchronized List<String> folders(String folder) {
            return switch (folder) {
                case WAL ->
                    IntStream.range(0, segments.length() / WalObject.SEGMENTS_PER_FOLDER)
                            .mapToObj(HEX::toHexDigits)
                            .toList();
                case "a/base/" ->
                    IntStream.range(0, DAYS).mapToObj(day -> "b" + day).sorted().toList();
                default -> List.of();
            };
        }

        @Override
        public synchronized void delete(String key) {
            others.remove(key);
            bitOf(key).ifPresent(bit -> bit.set.clear(bit.index));
        }

        @Override
        public void deleteLeftovers(Instant reached) {}

        @Override
        public void close() {}
    }
}
