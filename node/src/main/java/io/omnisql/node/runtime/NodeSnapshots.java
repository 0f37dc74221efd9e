package io.omnisql.node.runtime;

import io.omnisql.node.apply.DatabaseBootstrap;
import io.omnisql.node.gateway.PeerCalls;
import io.omnisql.node.postgres.DataReplacement;
import io.omnisql.node.postgres.PostgresInstance;
import io.omnisql.node.replica.AppliedIndex;
import io.omnisql.node.replica.ReplicaLoop;
import io.omnisql.node.replica.SnapshotNeedListener;
import io.omnisql.node.snapshot.Snapshots;
import io.omnisql.omnipaxos.DurableState;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.SnapshotMark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Connects the node with its snapshots: it installs a fetched one at the start, serves its own to peers, and fetches one when the log
 * of the members no longer holds the entries that this node needs.
 */
final class NodeSnapshots implements SnapshotNeedListener, AutoCloseable {
    private static final Logger LOG = Logger.getLogger(NodeSnapshots.class);

    private final Path folder;
    private final int rateKib;
    private volatile @Nullable Snapshots snapshots;

    /** The data count as diverged until the node has applied this index. */
    private final AtomicLong divergedUntil = new AtomicLong();

    /**
     * Serves no snapshots before {@link #start}.
     *
     * @param dataFolder of the node
     * @param rateKib maximum rate at which a snapshot is taken and sent, in KiB/s
     */
    NodeSnapshots(Path dataFolder, int rateKib) {
        this.folder = dataFolder;
        this.rateKib = rateKib;
    }

    private Path ownFolder() {
        return folder.resolve("snapshots");
    }

    Path postgresFolder() {
        return folder.resolve("postgresql");
    }

    /** Installs a fetched snapshot, if there is one. PostgreSQL must not run. */
    void replaceData() throws IOException {
        Snapshots.replaceData(ownFolder(), postgresFolder());
    }

    /**
     * The state of PostgreSQL's data at the start.
     *
     * @param installed mark of an installed snapshot, which the protocol core must get before any other input
     * @param lacksEntries whether the log no longer holds the entries that follow PostgreSQL's state, so that the node needs a
     *     snapshot
     */
    record Beginning(Optional<SnapshotMark> installed, boolean lacksEntries) {}

    /** Compares PostgreSQL's state with the log. Must be called when PostgreSQL is prepared and before an entry is applied. */
    Beginning begin(PostgresInstance postgres, DurableState recovered) throws IOException {
        long applied = DatabaseBootstrap.appliedIndex(postgres);
        Optional<SnapshotMark> installed =
                Snapshots.installed(ownFolder(), postgresFolder(), applied, recovered.decidedIndex());
        return new Beginning(installed, applied < recovered.compactedIndex());
    }

    /** The components that snapshots use. */
    record Context(
            NodeId self, PostgresInstance postgres, ReplicaLoop loop, AppliedIndex appliedIndex, PeerCalls peers) {}

    /** Starts to serve and fetch snapshots. Calls {@code fetched} when the node must restart its components to install one. */
    void start(Context context, Runnable fetched) throws IOException {
        snapshots = Snapshots.start(
                new Snapshots.Parts(
                        ownFolder(),
                        context.self,
                        context.postgres,
                        context.loop,
                        context.appliedIndex,
                        context.peers,
                        rateKib),
                () -> {
                    keepDivergedData(context.appliedIndex.get());
                    fetched.run();
                });
    }

    private void keepDivergedData(long appliedIndex) {
        try {
            if (appliedIndex < divergedUntil.get()) {
                DataReplacement.keepAtNextReplacement(postgresFolder());
            }
        } catch (IOException e) {
            LOG.warnf("The diverged data cannot be kept for inspection: cause=%s", e);
        }
    }

    /** A change does not fit this node's data. Replaces them, unless the node still reaches the index by itself. */
    void replaceDivergedData(NodeId self, long minimumIndex) {
        divergedUntil.accumulateAndGet(minimumIndex, Math::max);
        required(self, minimumIndex);
    }

    /** The tables differ from those of the majority. Replaces them in any case. */
    void replaceOutvotedData(List<NodeId> majority, long minimumIndex) {
        divergedUntil.set(Long.MAX_VALUE);
        Objects.requireNonNull(snapshots).fetchFrom(majority, minimumIndex);
    }

    /** Whether diverged data of an earlier repair are still on disk. Looks up one file name. */
    boolean hasKeptDivergedData() {
        return DataReplacement.hasKeptData(postgresFolder());
    }

    @Override
    public void required(NodeId sender, long minimumIndex) {
        Snapshots running = snapshots;
        if (running != null) {
            running.required(sender, minimumIndex);
        }
    }

    /** Progress of taking and fetching snapshots; all zero before the start. */
    Snapshots.Progress progress() {
        Snapshots running = snapshots;
        return running == null ? new Snapshots.Progress(false, 0, false, 0) : running.progress();
    }

    /** Answers a peer that fetches a snapshot. */
    CompletionStage<byte[]> handle(NodeId from, PeerCalls.Kind kind, byte[] payload) {
        Snapshots running = snapshots;
        return running == null
                ? CompletableFuture.failedFuture(new IOException("This node's snapshots have not started"))
                : running.handle(from, kind, payload);
    }

    /** Takes a snapshot and keeps it for a while for peers. Fails while a peer still reads an older one. */
    Snapshots.Progress take() throws IOException {
        Snapshots running = snapshots;
        if (running == null) {
            throw new IOException("This node's snapshots have not started");
        }
        running.take();
        return running.progress();
    }

    @Override
    public void close() {
        Snapshots running = snapshots;
        if (running != null) {
            running.close();
        }
    }
}
