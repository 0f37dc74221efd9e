package io.omnisql.node.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.admin.Promotion;
import io.omnisql.backup.archive.Archive;
import io.omnisql.backup.archive.ArchiveInfo;
import io.omnisql.backup.archive.Keys;
import io.omnisql.backup.archive.WalPosition;
import io.omnisql.backup.archive.WalWriter;
import io.omnisql.backup.store.ObjectStore;
import io.omnisql.backup.store.StoreSettings;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.node.replication.wal.Lsn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A standby cluster follows an archive. The tail reads records only when the replay stands still, so the WAL is zeros. */
class ArchiveTailTest {
    private static final long START = Lsn.SEGMENT_BYTES;
    private static final int PART_BYTES = 1 << 10;
    private static final long END = START + PART_BYTES;

    @AutoClose
    ObjectStore store;

    private Archive archive;
    private WalWriter writer;
    private StandbyState state;
    private ArchiveTail tail;

    @BeforeEach
    void follow(@TempDir Path folder) throws IOException {
        store = ObjectStore.open(StoreSettings.of(folder.resolve("store").toString()));
        archive = create("origin", "source", "1", 0);
        writer = new WalWriter(archive.wal(), START, START, _ -> {});
        archiveMore();
        state = new StandbyState(folder);
        tail = new ArchiveTail(PostgresVersion.DEFAULT, archive, state);
    }

    private Archive create(String id, String cluster, String systemId, int second) throws IOException {
        int major = PostgresVersion.DEFAULT.major();
        var info = new ArchiveInfo(ArchiveInfo.VERSION, id, cluster, systemId, major, Instant.ofEpochSecond(second));
        return Archive.create(store, info, Keys.NONE);
    }

    private void archiveMore() throws IOException {
        writer.append(ByteBuffer.allocate(PART_BYTES));
        writer.flush(1);
    }

    /** The other archive is a successor if it is later, and has the same cluster name and system id. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            NONE,      source, 1,  1, follows
            REQUESTED, source, 1,  1, refused
            FORCED,    source, 1,  1, promoted
            REQUESTED, source, 1, -1, promoted
            REQUESTED, clone,  1,  1, promoted
            REQUESTED, source, 2,  1, promoted
            """)
    void onlyForcePromotesBesideASuccessor(Promotion wanted, String cluster, String systemId, int second, String result)
            throws IOException {
        var _ = create("other", cluster, systemId, second);
        state.request(wanted);

        if (result.equals("refused")) {
            assertThatThrownBy(() -> tail.read(START)).hasMessageContaining("the source has begun the archive other");
        } else {
            assertThat(tail.read(START)).hasSize(1);
        }

        tail.replayed(END);
        assertThat(tail.isReplayedForPromotion(END)).isEqualTo(result.equals("promoted"));
    }

    @Test
    void promotionWaitsForAllThatTheArchiveHadAtItsRequestAndForNoMore() throws IOException {
        assertThat(tail.read(START)).hasSize(1);
        archiveMore();
        long requestedAt = writer.position();
        state.request(Promotion.REQUESTED);
        assertThat(tail.read(END)).hasSize(1);
        archiveMore();
        assertThat(tail.read(requestedAt)).hasSize(1);

        tail.replayed(END);
        assertThat(tail.isReplayedForPromotion(END)).isFalse();
        tail.replayed(requestedAt);
        assertThat(tail.isReplayedForPromotion(requestedAt)).isTrue();
    }

    @Test
    void endOfTheArchiveIsNoGap() throws IOException {
        archive.wal().putCompleteness(new WalPosition(END), Instant.now());

        assertThat(tail.read(END)).isEmpty();
    }

    @Test
    void walThatTheSourceHasArchivedButTheStoreLacksIsAGap() throws IOException {
        archive.wal().putCompleteness(new WalPosition(END + 8), Instant.now());
        state.request(Promotion.REQUESTED);

        assertThatThrownBy(() -> tail.read(END)).hasMessageContaining("the archive lacks the WAL");
        tail.replayed(END);
        assertThat(tail.isReplayedForPromotion(END)).isFalse();
    }
}
