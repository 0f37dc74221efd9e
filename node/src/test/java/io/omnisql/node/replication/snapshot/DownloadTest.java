package io.omnisql.node.replication.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Quorum;
import io.omnisql.omnipaxos.SnapshotMark;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A download over a link that loses the third request for a part. */
class DownloadTest {
    private static final NodeId PEER = new NodeId(2);
    private static final int PART_BYTES = 1_000;
    private static final long INDEX = 7;

    private final byte[] data = new byte[3 * PART_BYTES + 1];
    private final CountDownLatch closed = new CountDownLatch(1);

    @AutoClose("delete")
    private Upload upload;

    private Download download;
    private int requests;

    @BeforeEach
    void open(@TempDir Path path) throws IOException {
        new Random(1).nextBytes(data);
        SnapshotFolder folder = SnapshotFolder.open(path);
        var buffer = new SendBuffer(folder.head(1), PART_BYTES, data.length);
        upload = new Upload(1, LogPoint.ORIGIN, buffer, () -> 0);
        upload.write(ByteBuffer.wrap(data));
        download = new Download(
                folder::requireSpace, (peer, kind, request, limit) -> answer(kind, request), PEER, INDEX, closed);
        download.open();
    }

    private CompletionStage<byte[]> answer(PeerCalls.Kind kind, byte[] request) {
        if (kind == PeerCalls.Kind.SNAPSHOT_OPEN) {
            return CompletableFuture.completedFuture(SnapshotCodec.encode(new SnapshotCodec.Opened(upload.id())));
        }
        try {
            long offset = SnapshotCodec.decodeRequest(request).offset();
            return ++requests == 3
                    ? CompletableFuture.failedFuture(new IOException("The link is down"))
                    : CompletableFuture.completedFuture(upload.read(PEER, offset, PART_BYTES));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void complete(long index) {
        var members = new Configuration(1, List.of(PEER), new Quorum(1, 1), "");
        var checksum = new StreamChecksum();
        checksum.update(ByteBuffer.wrap(data));
        upload.complete(new SnapshotContents(
                data.length,
                checksum.finish(),
                new SnapshotMark(index, members, new Ballot(1, 1, 0, PEER.value())),
                LogPoint.ORIGIN));
    }

    @Test
    void bytesArriveBeforeTheSnapshotIsComplete() throws IOException {
        assertThat(download.readNBytes(data.length)).isEqualTo(data);

        complete(INDEX);

        download.verify();
        assertThat(download.read()).isEqualTo(-1);
        assertThat(download.contents().mark().index()).isEqualTo(INDEX);
    }

    @Test
    void bytesThatHaveChangedInThePeersBufferAreRefused() {
        data[PART_BYTES]++;
        complete(INDEX);

        assertThatThrownBy(download::verify).hasMessageContaining("damaged");
    }

    @Test
    void olderSnapshotIsRefused() {
        complete(INDEX - 1);

        assertThatThrownBy(download::verify).hasMessageContaining("covers 6 entries");
    }

    @Test
    void waitEndsWhenTheNodeStops() {
        closed.countDown();

        assertThatThrownBy(download::verify).isInstanceOf(InterruptedIOException.class);
    }
}
