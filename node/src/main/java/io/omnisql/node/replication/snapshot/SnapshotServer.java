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
 * Serves snapshots of this node to peers. The disk holds at most one. All peers share it while it is recent enough for them. The server
 * deletes it after three minutes without a read.
 */
final class SnapshotServer implements PeerCalls.Handler, AutoCloseable {
    /** Maximum size of one response, in bytes. */
    static final int PART_BYTES_MAX = 1 << 20;

    private static final Logger LOG = Logger.getLogger(SnapshotServer.class);
    private static final Duration IN_USE = Duration.ofSeconds(30);
    private static final Duration IDLE_MAX = Duration.ofMinutes(3);
    private static final Duration CHECK = Duration.ofSeconds(15);
    private static final int ANSWERS_MAX = 8;

    private final SnapshotFolder folder;
    private final SnapshotSource source;
    private final SnapshotTaker taker;
    private final Executor paced;
    private final ExecutorService blocking = Executors.newVirtualThreadPerTaskExecutor();
    private final Semaphore answers = new Semaphore(ANSWERS_MAX);
    private final SecureRandom random = new SecureRandom();
    private final Periodic periodic = new Periodic();
    private volatile @Nullable Spool current;

    SnapshotServer(SnapshotFolder folder, SnapshotSource source) {
        this.folder = folder;
        this.source = source;
        this.taker = new SnapshotTaker(source);
        long microsPerPart = TimeUnit.SECONDS.toMicros(PART_BYTES_MAX >> 10) / source.rateKib();
        this.paced = CompletableFuture.delayedExecutor(microsPerPart, TimeUnit.MICROSECONDS, blocking);
        periodic.start("snapshot-expiry", CHECK, this::dropIfIdle);
    }

    @Override
    public CompletionStage<byte[]> handle(NodeId from, PeerCalls.Kind kind, byte[] payload) {
        return switch (kind) {
            case SNAPSHOT_OPEN -> answer(blocking, () -> open(payload));
            case SNAPSHOT_READ -> answer(paced, () -> read(payload));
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

    /** Number of bytes written so far; 0 if there is no snapshot. */
    long bytes() {
        Spool spool = current;
        return spool == null ? 0 : spool.bytes();
    }

    boolean isTaking() {
        Spool spool = current;
        return spool != null && spool.isBeingTaken();
    }

    private byte[] open(byte[] payload) throws IOException {
        long minimumIndex = SnapshotCodec.decodeNumber(payload);
        return SnapshotCodec.encodeNumber(openFrom(minimumIndex).id());
    }

    /** Takes a snapshot, unless one exists that covers all entries applied so far. */
    void take() throws IOException {
        var _ = openFrom(source.applied().point().slot());
    }

    private synchronized Spool openFrom(long minimumIndex) throws IOException {
        LogPoint point = source.applied().point();
        Spool known = current;
        if (known != null && !known.hasFailed() && known.fromIndex() >= minimumIndex) {
            known.used();
            return known;
        }
        if (known != null && !known.hasFailed() && !known.isIdleFor(IN_USE)) {
            throw new IOException("An older snapshot is in use here, from index " + known.fromIndex());
        }
        long applied = point.slot();
        if (applied < minimumIndex || blocking.isShutdown()) {
            throw new IOException("This node has applied " + applied + " entries, asked for are " + minimumIndex);
        }
        drop();
        long id = random.nextLong();
        var spool = new Spool(id, point, folder.taken(id));
        current = spool;
        blocking.execute(() -> taker.take(spool, folder));
        return spool;
    }

    private byte[] read(byte[] payload) throws IOException {
        SnapshotCodec.ReadRequest request = SnapshotCodec.decodeRequest(payload);
        Spool spool = current;
        if (spool == null || spool.id() != request.id()) {
            throw new IOException("This node no longer has the snapshot");
        }
        return SnapshotCodec.encode(spool.read(request.offset(), PART_BYTES_MAX));
    }

    private synchronized void dropIfIdle() {
        Spool spool = current;
        if (spool != null && (spool.hasFailed() || spool.isIdleFor(IDLE_MAX))) {
            drop();
        }
    }

    /** Deletes the snapshot, and ends its backup if that still runs. */
    synchronized void drop() {
        Spool spool = current;
        current = null;
        if (spool == null) {
            return;
        }
        try {
            spool.delete();
        } catch (IOException e) {
            LOG.warnf("A snapshot could not be deleted: id=%016x cause=%s", spool.id(), e.getMessage());
        }
    }

    @Override
    public void close() {
        periodic.close();
        blocking.shutdownNow(); // Also ends a running backup.
        drop();
    }
}
