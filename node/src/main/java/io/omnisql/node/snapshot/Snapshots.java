package io.omnisql.node.snapshot;

import io.omnisql.node.gateway.PeerCalls;
import io.omnisql.node.postgres.PostgresInstance;
import io.omnisql.node.replica.AppliedIndex;
import io.omnisql.node.replica.ReplicaLoop;
import io.omnisql.node.replica.SnapshotNeedListener;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.SnapshotMark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Takes and serves snapshots of this node, and fetches one from a peer when this node needs it. */
public final class Snapshots implements SnapshotNeedListener, PeerCalls.Handler, AutoCloseable {
    private final SnapshotServer server;
    private final SnapshotFetch fetch;

    private Snapshots(SnapshotServer server, SnapshotFetch fetch) {
        this.server = server;
        this.fetch = fetch;
    }

    /**
     * The components and settings that snapshots need.
     *
     * @param folder of the snapshot files
     * @param rateKib maximum rate, in KiB/s, at which a snapshot is taken and sent to each peer
     */
    public record Parts(
            Path folder,
            NodeId self,
            PostgresInstance postgres,
            ReplicaLoop loop,
            AppliedIndex appliedIndex,
            PeerCalls peers,
            int rateKib) {
        /** Returns the rate. Throws {@link IllegalArgumentException} with the key's name if PostgreSQL would refuse it. */
        public static int checkedRate(int rateKib) {
            if (rateKib < BaseBackup.RATE_KIB_MIN || rateKib > BaseBackup.RATE_KIB_MAX) {
                throw new IllegalArgumentException("omnisql.snapshot.rate-kib: " + rateKib + " is not between "
                        + BaseBackup.RATE_KIB_MIN + " and " + BaseBackup.RATE_KIB_MAX);
            }
            return rateKib;
        }
    }

    /**
     * The progress of taking and fetching snapshots.
     *
     * @param isTaking whether this node takes a snapshot now
     * @param servedBytes size of the snapshot for peers on this disk
     * @param isFetching whether this node waits for a snapshot
     * @param fetchedBytes number of bytes received so far
     */
    public record Progress(boolean isTaking, long servedBytes, boolean isFetching, long fetchedBytes) {}

    /** Replaces PostgreSQL's data if a snapshot was fetched. Must be called before PostgreSQL starts. */
    public static void replaceData(Path folder, Path postgresFolder) throws IOException {
        new SnapshotInstaller(SnapshotFolder.open(folder), postgresFolder).replaceData();
    }

    /**
     * Returns the mark of an installed snapshot; empty if there is none or the log durably contains its index. Must be called after
     * PostgreSQL's recovery and before an entry is applied. The caller must pass the mark to {@link
     * io.omnisql.omnipaxos.OmniPaxos#snapshotInstalled} before any other input.
     */
    public static Optional<SnapshotMark> installed(
            Path folder, Path postgresFolder, long appliedIndex, long durablyDecidedIndex) throws IOException {
        return new SnapshotInstaller(SnapshotFolder.open(folder), postgresFolder)
                .installed(appliedIndex, durablyDecidedIndex);
    }

    /**
     * Starts to serve and fetch snapshots. Calls {@code fetched} at most once, when the node must restart its components to install
     * one.
     */
    public static Snapshots start(Parts parts, Runnable fetched) throws IOException {
        SnapshotFolder folder = SnapshotFolder.open(parts.folder());
        var source = new SnapshotTaker.Source(
                parts.postgres(), parts.appliedIndex()::get, parts.loop()::mark, parts.rateKib());
        var target = new SnapshotFetch.Target(parts.self(), parts.loop()::status, parts.appliedIndex()::get);
        return new Snapshots(
                new SnapshotServer(folder, source), new SnapshotFetch(folder, target, parts.peers(), fetched));
    }

    @Override
    public void required(NodeId sender, long minimumIndex) {
        fetch.required(sender, minimumIndex);
    }

    @Override
    public CompletionStage<byte[]> handle(NodeId from, PeerCalls.Kind kind, byte[] payload) {
        return server.handle(from, kind, payload);
    }

    /** Fetches a snapshot from one of these peers, even if this node has applied its entries itself. */
    public void fetchFrom(List<NodeId> sources, long minimumIndex) {
        fetch.force(sources, minimumIndex);
    }

    /** Starts to take a snapshot, unless one exists that covers all entries applied so far. */
    public void take() throws IOException {
        server.take();
    }

    /** The current progress. */
    public Progress progress() {
        return new Progress(server.isTaking(), server.bytes(), fetch.isRunning(), fetch.bytes());
    }

    @Override
    public void close() {
        fetch.close();
        server.close();
    }
}
