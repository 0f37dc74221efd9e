package io.omnisql.node.replication.snapshot;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.node.replication.snapshot.SnapshotCodec.ReadAnswer;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of one snapshot, as they arrive from one peer. It repeats a failed request, and gives up after ten failures in a row, or when
 * this node's disk is nearly full.
 */
final class Download extends InputStream {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(10);
    private static final long NOT_YET_MILLIS = 20;
    private static final long RETRY_MILLIS = 500;
    private static final int FAILURES_MAX = 10;
    /** Longer than the checkpoint at the start of a peer's backup may take. After this time without data the download fails. */
    private static final Duration SILENCE_MAX = Duration.ofMinutes(6);

    private final Disk disk;
    private final PeerCalls peers;
    private final NodeId peer;
    private final long minimumIndex;
    private final CountDownLatch closed;
    private final AtomicLong bytes = new AtomicLong();
    private long id;
    private final StreamChecksum checksum = new StreamChecksum();
    private ByteBuffer part = ByteBuffer.allocate(0);

    /** The next part is on its way while the caller writes this one. */
    private @Nullable CompletionStage<ByteBuffer> readAhead;

    private @Nullable SnapshotContents contents;

    /** The disk that receives the snapshot. */
    interface Disk {
        /** Throws {@link IOException} if it is nearly full. */
        void requireSpace() throws IOException;
    }

    Download(Disk disk, PeerCalls peers, NodeId peer, long minimumIndex, CountDownLatch closed) {
        this.disk = disk;
        this.peers = peers;
        this.peer = peer;
        this.minimumIndex = minimumIndex;
        this.closed = closed;
    }

    long bytes() {
        return bytes.get();
    }

    /** Asks the peer for the snapshot. Must be called before the first read. */
    void open() throws IOException {
        byte[] request = SnapshotCodec.encode(new SnapshotCodec.OpenRequest(minimumIndex));
        SnapshotCodec.Opened opened =
                SnapshotCodec.decodeOpened(await(peers.call(peer, PeerCalls.Kind.SNAPSHOT_OPEN, request, ANSWER_MAX)));
        id = opened.id();
    }

    @Override
    public int read() throws IOException {
        return hasMore() ? Byte.toUnsignedInt(part.get()) : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length > 0 && !hasMore()) {
            return -1;
        }
        int count = Math.min(length, part.remaining());
        part.get(into, offset, count);
        return count;
    }

    /** Skips the remaining bytes, and throws unless the snapshot is complete and its checksum is correct. */
    void verify() throws IOException {
        transferTo(OutputStream.nullOutputStream());
        SnapshotContents whole = contents();
        if (whole.bytes() != bytes.get() || !whole.checksum().equals(checksum.finish())) {
            throw new IOException("The received snapshot is damaged: bytes=" + bytes.get() + " of " + whole.bytes());
        }
        if (whole.mark().index() < minimumIndex) {
            throw new IOException("The snapshot covers " + whole.mark().index() + " entries, not " + minimumIndex);
        }
    }

    /** Known after the last byte. */
    SnapshotContents contents() {
        return Objects.requireNonNull(contents);
    }

    private boolean hasMore() throws IOException {
        long sinceNanos = System.nanoTime();
        while (!part.hasRemaining() && contents == null) {
            if (System.nanoTime() - sinceNanos > SILENCE_MAX.toNanos()) {
                throw new IOException("No data received for " + SILENCE_MAX.toSeconds() + " s");
            }
            switch (nextAnswer()) {
                case ReadAnswer.Part(ByteBuffer next) -> take(next);
                case ReadAnswer.NotYet() -> pause(NOT_YET_MILLIS);
                case ReadAnswer.End(SnapshotContents whole) -> contents = whole;
            }
        }
        return part.hasRemaining();
    }

    private ReadAnswer nextAnswer() throws IOException {
        for (int attempt = 1; ; attempt++) {
            CompletionStage<ByteBuffer> answer = readAhead == null ? requestPart() : readAhead;
            readAhead = null;
            try {
                return SnapshotCodec.decodeAnswer(await(answer));
            } catch (IOException e) {
                if (attempt == FAILURES_MAX) {
                    throw e;
                }
                pause(RETRY_MILLIS);
            }
        }
    }

    private void take(ByteBuffer next) throws IOException {
        long before = bytes.getAndAdd(next.remaining());
        if (before == 0
                || before / SnapshotFolder.SPACE_CHECK_BYTES != bytes.get() / SnapshotFolder.SPACE_CHECK_BYTES) {
            disk.requireSpace();
        }
        readAhead = requestPart();
        checksum.update(next);
        part = next;
    }

    private CompletionStage<ByteBuffer> requestPart() {
        byte[] request = SnapshotCodec.encode(new SnapshotCodec.ReadRequest(id, bytes.get()));
        return peers.callForBuffer(peer, PeerCalls.Kind.SNAPSHOT_READ, request, ANSWER_MAX);
    }

    private void pause(long millis) throws InterruptedIOException {
        try {
            if (!closed.await(millis, TimeUnit.MILLISECONDS)) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new InterruptedIOException("The node stops");
    }

    private static <T> T await(CompletionStage<T> answer) throws IOException {
        return Blocking.await(answer, ANSWER_MAX.multipliedBy(2), "No answer");
    }
}
