package io.omnisql.node.replication.engine;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.node.log.replica.ReplicaLoop;
import io.omnisql.node.replication.decided.BaseCandidates;
import io.omnisql.node.replication.decided.LogEntry;
import io.omnisql.node.replication.decided.LogEntryCodec;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.node.replication.role.Consensus;
import io.omnisql.node.replication.slots.AnchorReport;
import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.SnapshotMark;
import io.omnisql.omnipaxos.Status;
import io.omnisql.session.cluster.Term;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** This node's consensus log for replication: it takes the decided entries from the protocol, and appends the leader's. Thread-safe. */
final class NodeLog implements Consensus {
    private static final Logger LOG = Logger.getLogger(NodeLog.class);
    private static final Duration INSTALL_MAX = Duration.ofMinutes(1);

    private final ReplicaLoop loop;
    private final WalProgress progress;
    private final StateFiles files;
    private final StandbyReports reports;
    private final AtomicLong refusals = new AtomicLong();
    private final AtomicLong snapshotRequired = new AtomicLong();
    private final BaseCandidates candidates = new BaseCandidates(); // Guarded by this.
    private long storedSlot; // Guarded by this.

    NodeLog(ReplicaLoop loop, WalProgress progress, StateFiles files, StandbyReports reports) {
        this.loop = loop;
        this.progress = progress;
        this.files = files;
        this.reports = reports;
        this.storedSlot = progress.base().slot();
    }

    @Override
    public Status status() {
        return Objects.requireNonNull(loop.status(), "Replication starts after the protocol");
    }

    @Override
    public WalProgress progress() {
        return progress;
    }

    @Override
    public void append(Ballot ballot, LogEntry entry) {
        if (!loop.append(ballot, LogEntryCodec.encode(entry))) {
            refused(ballot);
        }
    }

    /** The stream of an earlier ballot may still send entries for a moment; their refusal says nothing about the current epoch. */
    void refused(Ballot ballot) {
        Status status = loop.status();
        if (status == null || status.promise().equals(ballot)) {
            refusals.incrementAndGet();
        }
    }

    @Override
    public long refusals() {
        return refusals.get();
    }

    void required(NodeId sender, long minimumIndex) {
        if (snapshotRequired.getAndAccumulate(minimumIndex, Math::max) <= status().decidedIndex()) {
            LOG.infof("A snapshot is needed: minimumIndex=%d sender=%s", minimumIndex, sender);
        }
    }

    @Override
    public long snapshotRequired() {
        return snapshotRequired.get();
    }

    @Override
    public Optional<NodeId> successor(@Nullable NodeId wanted) {
        Status status = status();
        List<NodeId> members = status.configuration().replicas().stream()
                .filter(member -> !member.equals(status.node()) && (wanted == null || member.equals(wanted)))
                .toList();
        Optional<NodeId> keepingSlots =
                reports.withCoverage(members, AnchorReport.Coverage.COMPLETE, System.nanoTime());
        if (keepingSlots.isPresent()) {
            return keepingSlots;
        }
        // A report from the time before the first timeline says nothing about data.
        return reports.mostAdvanced(
                members, progress.decided().point().timelines().isEmpty() ? 0 : 1, System.nanoTime());
    }

    @Override
    public boolean isReportedAsEnded(Term term) {
        return reports.hasEnded(term);
    }

    @Override
    public void transferLeadership(NodeId to) {
        boolean _ = loop.transferLeadership(to); // The callers repeat it.
    }

    /** See {@link Replicator#storeApplied}. */
    synchronized long storeApplied(long neededPosition, long slotMin) {
        LogPoint applied = candidates.next(progress.base(), progress.trimmable(), neededPosition, slotMin);
        try {
            if (applied.slot() > storedSlot) {
                files.write(new StateFiles.Base(applied, null));
                storedSlot = applied.slot();
                progress.rebase(applied);
            }
        } catch (IOException e) {
            LOG.warnf("The log is not trimmed, because the applied position cannot be stored: cause=%s", e);
        }
        return progress.base().slot();
    }

    /** Continues from a snapshot whose data are in place, unless the log has reached it. Waits for the disk and the protocol. */
    synchronized void skipTo(LogPoint point, SnapshotMark mark) throws IOException {
        if (point.slot() <= status().decidedIndex()) {
            return;
        }
        files.write(new StateFiles.Base(point, mark));
        storedSlot = point.slot();
        var installed = new CompletableFuture<Boolean>();
        boolean isQueued = loop.installSnapshot(mark, () -> {
            progress.skipTo(point);
            installed.complete(true);
        });
        if (!isQueued) {
            throw new IOException("Too many inputs wait for the protocol");
        }
        Blocking.await(installed, INSTALL_MAX, "The protocol has not taken the snapshot");
    }
}
