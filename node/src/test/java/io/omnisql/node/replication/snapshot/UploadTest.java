package io.omnisql.node.replication.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.snapshot.SnapshotCodec.OpenRequest;
import io.omnisql.node.replication.snapshot.SnapshotCodec.ReadAnswer;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A snapshot that is much larger than the sender's buffer. The sizes do not divide each other. */
@Timeout(90)
class UploadTest {
    private static final NodeId FIRST = new NodeId(1);
    private static final NodeId SECOND = new NodeId(2);
    private static final OpenRequest ANY = new OpenRequest(0);
    private static final int HEAD_BYTES = 1_000;
    private static final int RING_BYTES = 330;
    private static final int PART_BYTES = 70;
    private static final int BUFFER_BYTES = HEAD_BYTES + RING_BYTES;

    private final byte[] data = new byte[10_000];
    private final AtomicLong nanos = new AtomicLong();
    private Path file;
    private FutureTask<Long> writer;

    @AutoClose("delete")
    private Upload upload;

    @BeforeEach
    void beginToWrite(@TempDir Path folder) throws IOException {
        new Random(1).nextBytes(data);
        file = folder.resolve("head");
        upload = new Upload(1, LogPoint.ORIGIN, new SendBuffer(file, HEAD_BYTES, RING_BYTES), nanos::get);
        writer = new FutureTask<>(() -> {
            upload.write(ByteBuffer.wrap(data));
            return upload.bytes();
        });
        Thread.ofPlatform().start(writer);
        assertThat(upload.join(FIRST, ANY)).isTrue();
    }

    private void assertReads(NodeId peer, int from, int until) throws IOException {
        for (int offset = from; offset < until; ) {
            byte[] answer = upload.read(peer, offset, Math.min(PART_BYTES, until - offset));
            if (SnapshotCodec.decodeAnswer(ByteBuffer.wrap(answer)) instanceof ReadAnswer.Part(ByteBuffer part)) {
                assertThat(part).isEqualTo(ByteBuffer.wrap(data, offset, part.remaining()));
                offset += part.remaining();
            }
        }
    }

    @Test
    void allBytesArriveAndOnlyTheHeadIsOnDisk() throws IOException {
        assertReads(FIRST, 0, data.length);

        assertThat(file).hasSize(HEAD_BYTES);
    }

    @Test
    void writerWaitsForTheSlowestReader() throws IOException {
        assertThat(upload.join(SECOND, ANY)).isTrue();
        assertReads(FIRST, 0, BUFFER_BYTES);
        assertThat(SnapshotCodec.decodeAnswer(ByteBuffer.wrap(upload.read(FIRST, BUFFER_BYTES, 1))))
                .isEqualTo(new ReadAnswer.NotYet());

        assertReads(SECOND, 0, BUFFER_BYTES + PART_BYTES);

        assertReads(FIRST, BUFFER_BYTES, BUFFER_BYTES + PART_BYTES);
    }

    @Test
    void onlyReaderRepeatsItsLastRequestAfterALongInterruption() throws IOException {
        assertReads(FIRST, 0, 5_000);
        assertReads(FIRST, 5_000, 5_001);

        nanos.addAndGet(2 * Upload.READER_SILENCE_MAX.toNanos());

        assertThat(upload.isInUse()).isFalse();
        assertReads(FIRST, 5_000, data.length);
    }

    @Test
    void silentReaderIsLeftBehindAndGetsNoOverwrittenBytes() throws IOException {
        assertThat(upload.join(SECOND, ANY)).isTrue();
        nanos.addAndGet(2 * Upload.READER_SILENCE_MAX.toNanos());

        assertReads(FIRST, 0, data.length);

        assertThatThrownBy(() -> upload.read(SECOND, HEAD_BYTES, 1)).hasMessageContaining("without this receiver");
    }

    @Test
    void readerThatBeginsAgainDoesNotDelayAnother() throws IOException {
        assertThat(upload.join(SECOND, ANY)).isTrue();

        assertThat(upload.join(SECOND, ANY)).isFalse();
        assertThat(upload.join(SECOND, ANY)).isFalse();

        assertReads(FIRST, 0, data.length);
    }

    @Test
    void peerDoesNotJoinASnapshotThatItCannotUse() throws IOException {
        assertThat(upload.join(SECOND, new OpenRequest(1))).as("too old").isFalse();
        assertReads(FIRST, 0, BUFFER_BYTES);
        assertThat(upload.join(SECOND, ANY)).as("too late").isFalse();
    }

    @Test
    void deletionEndsAWaitingWriterAndItsReaders() throws IOException {
        assertReads(FIRST, 0, HEAD_BYTES);

        upload.delete();

        assertThatThrownBy(writer::get).hasMessageContaining("dropped");
        assertThatThrownBy(() -> upload.read(FIRST, HEAD_BYTES, 1)).hasMessageContaining("dropped");
        assertThat(file).doesNotExist();
    }
}
