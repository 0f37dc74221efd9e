package io.omnisql.node.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.backup.archive.Archive;
import io.omnisql.backup.archive.ArchiveInfo;
import io.omnisql.backup.archive.Keys;
import io.omnisql.backup.archive.WalArchive;
import io.omnisql.backup.archive.WalPosition;
import io.omnisql.backup.archive.WalWriter;
import io.omnisql.backup.store.ObjectStore;
import io.omnisql.backup.store.StoreSettings;
import io.omnisql.node.replication.decided.LogBuilder;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.node.replication.wal.Lsn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Archives a log whose WAL begins shortly before the end of a segment. */
class LogWalReaderTest {
    private static final long START = 2L * Lsn.SEGMENT_BYTES - 256;

    private final LogBuilder log = new LogBuilder(START);

    @AutoClose
    ObjectStore store;

    private WalArchive archive;

    @BeforeEach
    void createArchive(@TempDir Path folder) throws IOException {
        store = ObjectStore.open(StoreSettings.of(folder.toString()));
        var info = new ArchiveInfo(ArchiveInfo.VERSION, "origin", "test", "1", 17, Instant.now());
        archive = Archive.create(store, info, Keys.NONE).wal();
    }

    /** A new leader continues the archive with a reader and a writer of its own. */
    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "3, false", "3, true", "12, false"})
    void archiveHasEachByteAndThePositionOfEachIndex(int commitsPerRound, boolean changesLeader) throws IOException {
        WalProgress node = log.durable();
        LogWalReader reader = reader(node);
        WalWriter writer = writer(START);
        Map<Long, Long> ends = new TreeMap<>();
        for (int transaction = 1; transaction <= 12; transaction++) {
            long end = log.commit(100 + transaction);
            ends.put((long) log.entries.size(), end);
            if (transaction % commitsPerRound == 0) {
                node.add(0, log.entries);
                node.durableUntil(log.entries.size());
                archiveAll(reader, writer);

                assertThat(archive.positionOf(log.entries.size())).contains(new WalPosition(end));
                reader = changesLeader ? reader(node) : reader;
                writer = changesLeader ? writer(end) : writer;
            }
        }

        assertThat(log.wal.end()).isGreaterThan(2L * Lsn.SEGMENT_BYTES);
        assertThat(archived()).isEqualTo(ByteBuffer.wrap(log.wal.bytes()));
        for (Map.Entry<Long, Long> entry : ends.entrySet()) {
            assertThat(archive.positionOf(entry.getKey())).contains(new WalPosition(entry.getValue()));
        }
    }

    @Test
    void recordIsArchivedOnlyWhenItIsCompleteAndDurable() throws IOException {
        long first = log.commit(5);
        log.wal.change(100);
        log.stream(1, log.wal, first, first + 50);
        WalProgress node = log.durable();
        log.stream(1, log.wal, first + 50, log.wal.end());
        node.add(0, log.entries);
        LogWalReader reader = reader(node);
        WalWriter writer = writer(START);

        archiveAll(reader, writer);
        assertThat(archived()).isEqualTo(LogBuilder.slice(log.wal, START, first));

        node.durableUntil(log.entries.size());
        archiveAll(reader, writer);
        assertThat(archived()).isEqualTo(ByteBuffer.wrap(log.wal.bytes()));
        assertThat(archive.positionOf(log.entries.size() - 1)).contains(new WalPosition(first));
    }

    @Test
    void trimmedLogIsAFailureAndNoGap() {
        var _ = log.commit(5);
        var reader = new LogWalReader(log.durable(), (_, _, _) -> List.of());

        assertThatThrownBy(() -> reader.appendTo(writer(START))).hasMessageContaining("The log no longer has the WAL");
    }

    private LogWalReader reader(WalProgress node) {
        return new LogWalReader(node, (from, until, _) -> log.entries.subList((int) from, (int) until));
    }

    /** It begins with the segment of the archive's end. */
    private WalWriter writer(long stored) {
        return new WalWriter(archive, Math.max(START, Lsn.segmentStart(stored)), stored, _ -> {});
    }

    private static void archiveAll(LogWalReader reader, WalWriter writer) throws IOException {
        while (reader.appendTo(writer)) {
            writer.flush(reader.timeline());
        }
    }

    private ByteBuffer archived() throws IOException {
        ByteBuffer all = ByteBuffer.allocate(1 << 12);
        long end = archive.end().orElseThrow().bytes();
        while (START + all.position() < end) {
            List<WalArchive.Chunk> chunks = archive.readFrom(new WalPosition(START + all.position()));
            assertThat(chunks).extracting(WalArchive.Chunk::timeline).containsOnly(1);
            chunks.forEach(chunk -> all.put(chunk.bytes()));
        }
        return all.flip();
    }
}
