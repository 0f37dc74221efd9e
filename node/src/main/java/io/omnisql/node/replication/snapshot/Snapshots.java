package io.omnisql.node.replication.snapshot;

import io.omnisql.base.concurrent.Periodic;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import io.omnisql.postgres.server.DataFolder;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Takes and serves snapshots of this node, and fetches one from a peer. One thread fetches; the rest is thread-safe. */
public final class Snapshots implements PeerCalls.Handler, AutoCloseable {
    private static final Logger LOG = Logger.getLogger(Snapshots.class);
    private static final Duration PAUSE_MIN = Duration.ofMillis(200);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(2);
    private static final Duration WRITEBACK_PAUSE = Duration.ofMillis(100);
    private static final long WRITEBACK_BYTES_MIN = 64L << 20;

    private final SnapshotFolder folder;
    private final SnapshotServer server;
    private final PeerCalls peers;
    private final CatchUp catchUp = new CatchUp();
    private final LogHolds holds;
    private final LogKeeping keeping;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile @Nullable Download download;
    private Duration pause = PAUSE_MIN;
    private String lastProblem = "";

    /** Whether this node takes a snapshot and waits for one, and the bytes that it has of each. */
    public record Progress(boolean isTaking, long servedBytes, boolean isFetching, long fetchedBytes) {}

    /** Deletes the files of an earlier run from the folder, and starts to serve. */
    public Snapshots(Path folder, SnapshotSource source, PeerCalls peers) throws IOException {
        this.folder = SnapshotFolder.open(folder);
        this.server = new SnapshotServer(this.folder, source);
        this.peers = peers;
        this.holds = new LogHolds(this.folder::hasRoomForLog, System::nanoTime);
        this.keeping = new LogKeeping(peers, catchUp, holds);
    }

    /** Until {@code periodic} is closed, asks the members to keep the entries that this node needs after a snapshot. */
    public void requestHolds(Periodic periodic, Supplier<Status> status) {
        periodic.start("snapshot-hold", CatchUp.ROUND, () -> keeping.round(status.get()));
    }

    /** The log should keep the entries from this index on for the receivers of snapshots. Asks the disk. */
    public long keptFrom() {
        return holds.keptFrom();
    }

    /**
     * Asks each member once for a snapshot of at least this many entries, and stages the first one beside PostgreSQL's data. Returns
     * empty, after a pause, if none has provided one.
     */
    public Optional<SnapshotContents> fetch(long minimumIndex, Status status, DataFolder target) {
        List<String> problems = new ArrayList<>();
        try {
            for (NodeId peer : candidates(status)) {
                try {
                    return Optional.of(fetchFrom(peer, minimumIndex, target));
                } catch (InterruptedIOException nodeStops) {
                    return Optional.empty();
                } catch (IOException e) {
                    catchUp.failed();
                    problems.add(peer + ": " + e.getMessage());
                }
            }
            pauseAfter(problems.isEmpty() ? "no peer is known" : String.join("; ", problems));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            download = null;
        }
        return Optional.empty();
    }

    private SnapshotContents fetchFrom(NodeId peer, long minimumIndex, DataFolder target) throws IOException {
        var current = new Download(() -> makeSpace(target), peers, peer, minimumIndex, closed);
        download = current;
        target.stage(staged -> {
            if (!hasThirdCopy(target)) {
                folder.requireSpace();
            }
            current.open(); // Only now: deleting the files of an earlier attempt may take longer than the peer waits.
            try (var periodic = new Periodic()) {
                periodic.start("snapshot-writeback", WRITEBACK_PAUSE, () -> writeBack(current, target));
                SnapshotArchive.extract(current, staged, catchUp::walBegins);
                current.verify();
            }
        });
        SnapshotContents contents = current.contents();
        catchUp.fetched(contents.mark().index());
        LOG.infof(
                "Snapshot fetched: peer=%s bytes=%d index=%d",
                peer, contents.bytes(), contents.mark().index());
        pause = PAUSE_MIN;
        lastProblem = "";
        return contents;
    }

    /** The disk writes while more data arrive. Otherwise the kernel would collect gigabytes, and flushes of the log would wait for them. */
    private static void writeBack(Download current, DataFolder target) {
        if (current.bytes() >= WRITEBACK_BYTES_MIN) {
            target.writeBack();
        }
    }

    /** Call it only while a peer sends: if none can, the replaced data may be the last usable copy. */
    private void makeSpace(DataFolder target) throws IOException {
        if (!folder.hasSpace() && hasThirdCopy(target)) {
            target.deleteReplaced();
        }
        folder.requireSpace();
    }

    /** Whether data that an earlier snapshot has replaced lie beside the current ones. The next installation deletes them anyway. */
    private static boolean hasThirdCopy(DataFolder target) {
        return target.exists() && target.hasReplaced();
    }

    private void pauseAfter(String problem) throws InterruptedException {
        if (!problem.equals(lastProblem)) {
            LOG.infof("No peer has provided a snapshot yet, retrying: cause=%s", problem);
            lastProblem = problem;
        }
        boolean _ = closed.await(pause.toMillis(), TimeUnit.MILLISECONDS);
        pause = Collections.min(List.of(pause.multipliedBy(2), PAUSE_MAX));
    }

    /** Connected followers first, because a standby has only decided WAL; then the leader; then all other members. */
    private static List<NodeId> candidates(Status status) {
        Stream<NodeId> followers = status.peers().stream()
                .filter(peer -> peer.connected() && !peer.node().equals(status.leader()))
                .map(Status.Peer::node);
        return Stream.of(followers, Stream.ofNullable(status.leader()), status.configuration().replicas().stream())
                .flatMap(Function.identity())
                .filter(peer -> !status.node().equals(peer))
                .distinct()
                .toList();
    }

    @Override
    public CompletionStage<byte[]> handle(NodeId from, PeerCalls.Kind kind, byte[] payload) {
        try {
            Optional<byte[]> held = keeping.answer(from, kind, payload);
            return held.isPresent()
                    ? CompletableFuture.completedFuture(held.get())
                    : server.handle(from, kind, payload);
        } catch (IOException malformed) {
            return CompletableFuture.failedFuture(malformed);
        }
    }

    /** Starts to take a snapshot, unless one exists that covers all entries applied so far. */
    public void take() throws IOException {
        server.take();
    }

    /** PostgreSQL stops. Its snapshot is deleted, because that of a primary may end with WAL that will never be decided. */
    public void forget() {
        server.drop();
    }

    /** Whether the disk has the free space that a snapshot leaves to the log and PostgreSQL. */
    public boolean hasSpace() {
        return folder.hasSpace();
    }

    /** The current progress. */
    public Progress progress() {
        Download current = download;
        return new Progress(server.isTaking(), server.bytes(), current != null, current == null ? 0 : current.bytes());
    }

    @Override
    public void close() {
        closed.countDown();
        server.close();
    }
}
