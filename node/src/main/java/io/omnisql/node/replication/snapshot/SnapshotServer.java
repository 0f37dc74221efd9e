package io.omnisql.node.replication.snapshot;

import io.omnisql.base.concurrent.Periodic;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Serves snapshots of this node to peers, one at a time. Peers share it while it is recent enough and its first bytes are still here. The
 * server drops it after three minutes without a request.
 */
final class SnapshotServer implements PeerCalls.Handler, AutoCloseable {
    /** Maximum size of a part. With its headers it fits into one frame of the transport. */
    private static final int PART_KIB_MAX = 1_020;

    /** Holds the snapshot of a new cluster. It also bounds how far the backup's end, from which the log is needed, is ahead of a peer. */
    private static final int HEAD_BYTES = 64 * (PART_KIB_MAX << 10);

    private static final int RING_BYTES = 4 * (PART_KIB_MAX << 10);
    private static final Logger LOG = Logger.getLogger(SnapshotServer.class);
    private static final Duration IDLE_MAX = Duration.ofMinutes(3);
    private static final Duration CHECK = Duration.ofSeconds(15);
    private static final int ANSWERS_MAX = 8;

    private final SnapshotFolder folder;
    private final SnapshotSource source;
    private final int partKib;
    private final Executor paced;
    private final ExecutorService blocking = Executors.newCachedThreadPool(
            Thread.ofPlatform().name("snapshot").daemon().factory());
    private final Semaphore answers = new Semaphore(ANSWERS_MAX);
    private final SecureRandom random = new SecureRandom();
    private final Periodic periodic = new Periodic();
    private volatile @Nullable Upload current;

    SnapshotServer(SnapshotFolder folder, SnapshotSource source) {
        this.folder = folder;
        this.source = source;
        boolean isLimited = source.rateKib() != SnapshotSource.UNLIMITED;
        this.partKib = isLimited ? Math.min(PART_KIB_MAX, source.rateKib()) : PART_KIB_MAX;
        this.paced = isLimited
                ? CompletableFuture.delayedExecutor(
                        TimeUnit.SECONDS.toMicros(partKib) / source.rateKib(), TimeUnit.MICROSECONDS, blocking)
                : blocking;
        periodic.start("snapshot-expiry", CHECK, this::dropIfIdle);
    }

    @Override
    public CompletionStage<byte[]> handle(NodeId from, PeerCalls.Kind kind, byte[] payload) {
        return switch (kind) {
            case SNAPSHOT_OPEN -> answer(blocking, () -> open(from, payload));
            case SNAPSHOT_READ -> answerRead(from, payload);
            default ->
                CompletableFuture.failedFuture(new IllegalArgumentException("Not a request for snapshots: " + kind));
        };
    }

    private CompletionStage<byte[]> answer(Executor executor, Callable<byte[]> task) {
        if (!answers.tryAcquire()) {
            return CompletableFuture.failedFuture(
                    new IOException("Too many concurrent snapshot requests on this node"));
        }
        var answer = new CompletableFuture<byte[]>();
        try {
            executor.execute(() -> {
                try {
                    answer.complete(task.call());
                } catch (Exception e) { // The peer must get an answer after any failure.
                    answer.completeExceptionally(e);
                }
            });
        } catch (RuntimeException closing) {
            answer.completeExceptionally(closing);
        }
        return answer.whenComplete((bytes, failure) -> answers.release());
    }

    /** Number of bytes taken so far; 0 if there is no snapshot. */
    long bytes() {
        Upload upload = current;
        return upload == null ? 0 : upload.bytes();
    }

    boolean isTaking() {
        Upload upload = current;
        return upload != null && upload.isBeingTaken();
    }

    private synchronized byte[] open(NodeId peer, byte[] payload) throws IOException {
        SnapshotCodec.OpenRequest request = SnapshotCodec.decodeOpenRequest(payload);
        LogPoint point = source.applied().point();
        Upload upload = current;
        if (upload == null || !upload.join(peer, request)) {
            if (point.slot() < request.minimumIndex()) {
                throw new IOException(
                        "This node has applied " + point.slot() + " entries, asked for are " + request.minimumIndex());
            }
            upload = begin(point);
            boolean _ = upload.join(peer, request); // If it has failed already, the first read says why.
        }
        return SnapshotCodec.encode(new SnapshotCodec.Opened(upload.id()));
    }

    /** Begins a snapshot, unless one exists that covers all entries applied so far. */
    synchronized void take() throws IOException {
        LogPoint point = source.applied().point();
        Upload known = current;
        if (known == null || known.hasFailed() || known.fromIndex() < point.slot()) {
            if (known != null && known.isBeingTaken()) {
                throw busyWith(known);
            }
            var _ = begin(point);
        }
    }

    private Upload begin(LogPoint point) throws IOException {
        Upload known = current;
        if (known != null && known.isInUse()) {
            throw busyWith(known);
        }
        if (blocking.isShutdown()) {
            throw new IOException("This node stops");
        }
        drop();
        long id = random.nextLong() | 1; // 0 marks a hold.
        var upload = new Upload(id, point, new SendBuffer(folder.head(id), HEAD_BYTES, RING_BYTES), System::nanoTime);
        current = upload;
        blocking.execute(new SnapshotTaker(source, folder, upload)::take);
        return upload;
    }

    private static IOException busyWith(Upload upload) {
        return new IOException("Another snapshot is in use here, from index " + upload.fromIndex());
    }

    /** Only the head needs pacing. Later bytes leave as they come from PostgreSQL, which limits their rate. */
    private CompletionStage<byte[]> answerRead(NodeId peer, byte[] payload) {
        try {
            SnapshotCodec.ReadRequest request = SnapshotCodec.decodeRequest(payload);
            boolean isPaced =
                    request.offset() < HEAD_BYTES && !source.isUrgent().getAsBoolean();
            return answer(isPaced ? paced : blocking, () -> read(peer, request));
        } catch (IOException malformed) {
            return CompletableFuture.failedFuture(malformed);
        }
    }

    private byte[] read(NodeId peer, SnapshotCodec.ReadRequest request) throws IOException {
        Upload upload = current;
        if (upload == null || upload.id() != request.id()) {
            throw new IOException("This node no longer has the snapshot");
        }
        return upload.read(peer, request.offset(), partKib << 10);
    }

    private synchronized void dropIfIdle() {
        Upload upload = current;
        if (upload != null && (upload.hasFailed() || upload.isIdleFor(IDLE_MAX))) {
            drop();
        }
    }

    /** Deletes the snapshot, and ends its backup if that still runs. */
    synchronized void drop() {
        Upload upload = current;
        current = null;
        if (upload == null) {
            return;
        }
        try {
            upload.delete();
        } catch (IOException e) {
            LOG.warnf("A snapshot could not be deleted: id=%016x cause=%s", upload.id(), e.getMessage());
        }
    }

    @Override
    public void close() {
        periodic.close();
        blocking.shutdownNow(); // Also ends a running backup.
        drop();
    }
}
