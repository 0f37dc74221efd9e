package io.omnisql.node.replication.simulation;

import static io.omnisql.node.replication.simulation.SafetyChecker.check;

import io.omnisql.node.cluster.transport.Identity;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.decided.Timeline;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.node.replication.role.Copy;
import io.omnisql.node.replication.role.Database;
import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.node.replication.wal.WalEnd;
import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.SnapshotMark;
import io.omnisql.session.cluster.Term;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A model of one node's PostgreSQL and its programs. A fault may happen before and after each call that changes it. */
final class SimulatedDatabase implements Database {
    private final Cluster cluster;
    private final NodeProcess process;
    private final Node node;
    private @Nullable PostgresRun run;
    private int preparationSteps;
    private @Nullable PrimaryRun rewindSource;
    private boolean isOffered;
    private boolean wasRewindRefused;
    private long xmin;
    private @Nullable Snapshot fetched;

    private record Snapshot(WalRecord last, LogPoint point, SnapshotMark mark) {}

    @FunctionalInterface
    private interface Change {
        void run() throws IOException;
    }

    SimulatedDatabase(Cluster cluster, NodeProcess process) {
        this.cluster = cluster;
        this.process = process;
        this.node = process.node;
    }

    private void change(Change change) throws IOException {
        process.interruptible();
        if (cluster.faults.strikes(cluster.scenario.interruption() / 8)) {
            throw new IOException("An injected failure of the disk");
        }
        change.run();
        process.interruptible();
    }

    private Folder folder() {
        return Objects.requireNonNull(node.folder);
    }

    private Folder stoppedFolder() {
        check(run == null, "The files of %s are used while PostgreSQL runs", node);
        check(!folder().isHalfRewound, "The data of %s are used after an unfinished rewind", node);
        return folder();
    }

    @Nullable
    PrimaryRun primary() {
        return run instanceof PrimaryRun primary ? primary : null;
    }

    private PrimaryRun runningPrimary() throws IOException {
        checkRunning();
        return Objects.requireNonNull(primary());
    }

    /** Lets PostgreSQL work for a moment. */
    void advance() {
        if (run instanceof StandbyRun && folder().isDamaged && !folder().rejectsWal) {
            crash();
        } else if (run instanceof StandbyRun && folder().unfinished != null) {
            run = new PrimaryRun(cluster, process, folder(), Objects.requireNonNull(folder().unfinished));
        } else if (run != null) {
            run.advance();
        }
    }

    void crash() {
        if (run != null) {
            run.crash();
        }
        run = null;
        isOffered = false;
    }

    void decided(WalProgress.Stage stage) {
        if (run instanceof PrimaryRun primary) {
            primary.decided(stage);
        }
    }

    /** The oldest transaction that a query at the standby needs; 0 for none. */
    long xmin() {
        return xmin;
    }

    void runQuery(long oldestTransaction) {
        xmin = oldestTransaction;
    }

    @Override
    public Copy copy() {
        return node.copy;
    }

    @Override
    public void record(Copy copy) throws IOException {
        wasRewindRefused = false;
        change(() -> {
            if (copy.equals(Copy.STANDBY)) {
                check(
                        cluster.checker.isDecided(folder().last),
                        "The data of %s count as a standby's, but have undecided WAL",
                        node);
            }
            boolean isNeeded = cluster.checker.timeline() > 0 && node.copy.mayContinue(cluster.checker.point());
            boolean hasCause = fetched != null || cluster.faults.hasDamaged();
            check(
                    !copy.equals(Copy.MISSING) || !isNeeded || hasCause,
                    "%s gives up data that may run the primary",
                    node);
            node.copy = copy;
        });
    }

    /** The WAL begins shortly before the end of a segment. */
    @Override
    public void initialise() throws IOException {
        record(Copy.MISSING);
        process.block(cluster.random.nextInt(300));
        change(() -> {
            long position = 2L * Lsn.SEGMENT_BYTES - (long) WalWriter.PAGE_BYTES * cluster.random.nextInt(8) - 512;
            node.folder = new Folder(WalRecord.first(new Branch(cluster.random.nextLong(), 1, List.of()), position));
            folder().isShutDown = true;
        });
    }

    @Override
    public WalEnd walEnd() {
        return stoppedFolder().last.walEnd();
    }

    @Override
    public boolean lacksCheckpointSincePromotion() {
        return stoppedFolder().lacksCheckpoint;
    }

    @Override
    public void eraseAfterWalEnd() throws IOException {
        change(() -> stoppedFolder().endWith(folder().last));
    }

    @Override
    public void eraseBeyond(List<WalEnd> timelineEnds) throws IOException {
        change(() -> {
            Folder folder = stoppedFolder();
            WalEnd own = folder.last.walEnd();
            check(
                    timelineEnds.stream()
                            .noneMatch(end -> end.timeline() == own.timeline() && end.position() < own.position()),
                    "%s erases WAL that has changed its data",
                    node);
            if (timelineEnds.stream().anyMatch(end -> end.equals(folder.undecidedFrom))) {
                folder.undecidedFrom = null;
            }
        });
    }

    @Override
    public void undoPromotion(int timeline) throws IOException {
        change(() -> {
            Folder folder = stoppedFolder();
            folder.unfinished = null;
            while (folder.last.branch().timeline() > timeline) {
                folder.endWith(folder.last.previous());
            }
        });
    }

    @Override
    public boolean isRunning() {
        return run != null;
    }

    @Override
    public void checkRunning() throws IOException {
        if (run == null) {
            throw new IOException("PostgreSQL has ended");
        }
    }

    @Override
    public void kill() throws IOException {
        change(this::crash);
    }

    @Override
    public void startStandby() throws IOException {
        change(() -> {
            check(cluster.checker.isDecided(folder().last), "The standby of %s starts with undecided WAL", node);
            run = new StandbyRun(cluster, process, stoppedFolder());
        });
    }

    @Override
    public long replayed() {
        return run instanceof StandbyRun standby ? standby.reported() : 0;
    }

    @Override
    public boolean lacksWal() {
        return run instanceof StandbyRun standby && standby.lacksWal();
    }

    @Override
    public boolean rejectsWal() {
        return run instanceof StandbyRun && folder().rejectsWal;
    }

    @Override
    public boolean offerStandby() {
        if (run instanceof StandbyRun standby && standby.isConsistent()) {
            long applied = process.log.progress().applied().point().end();
            check(standby.replayed().end() >= applied, "Reads at %s would go back in time", node);
            isOffered = true;
        }
        return isOffered;
    }

    @Override
    public void withdrawStandby() {
        isOffered = false;
    }

    @Override
    public void promote() throws IOException {
        change(() -> {
            checkRunning();
            check(!isOffered, "The standby of %s is promoted while clients read at it", node);
            if (run instanceof StandbyRun standby) {
                standby.promote();
            }
        });
    }

    @Override
    public void startPrimary() throws IOException {
        change(() -> {
            LogPoint log = cluster.checker.point();
            WalEnd own = walEnd();
            long decidedEnd = log.after(own.timeline()).map(Timeline::start).orElse(log.end());
            check(
                    !node.copy.isComparableWith(log) || own.position() >= decidedEnd,
                    "The primary of %s starts without decided WAL of its timeline",
                    node);
            run = new PrimaryRun(
                    cluster, process, stoppedFolder(), folder().last.branch());
        });
    }

    @Override
    public @Nullable Identity identify() {
        process.preemptible();
        return run instanceof PrimaryRun primary ? primary.identify() : null;
    }

    @Override
    public void stream(Ballot ballot, long epoch, long from) throws IOException {
        change(() -> {
            runningPrimary().stream(ballot, epoch, from);
            decided(process.log.progress().decided());
        });
    }

    @Override
    public CompletableFuture<Void> barrier() {
        return run instanceof PrimaryRun primary
                ? primary.barrier()
                : CompletableFuture.failedFuture(new IOException("No primary"));
    }

    @Override
    public void admit(Term term) {
        process.interruptible();
        if (run instanceof PrimaryRun primary) {
            boolean hasSecondCopy =
                    cluster.nodes.stream().anyMatch(other -> !other.id.equals(node.id) && hasSameOrigin(other.folder));
            check(
                    hasSecondCopy || cluster.checker.hadSingleMember(cluster.scenario),
                    "Clients are admitted while only %s has the data",
                    node);
            primary.admit(term);
        }
        process.interruptible();
    }

    private boolean hasSameOrigin(@Nullable Folder other) {
        return other != null
                && other.last.branch().systemId() == folder().last.branch().systemId();
    }

    @Override
    public boolean prepareShutdown() {
        return ++preparationSteps % 3 == 0;
    }

    @Override
    public boolean servesRewind() {
        PrimaryRun primary = primary();
        return primary != null
                && cluster.processes().stream().anyMatch(peer -> primary.equals(peer.database.rewindSource));
    }

    @Override
    public boolean shutDown() throws IOException {
        check(!servesRewind(), "The handover of %s interrupts a rewind", node);
        change(() -> {
            PrimaryRun primary = runningPrimary();
            primary.beginShutdown();
            for (int waited = 0; waited < 4_000 && run != null && !primary.isAllDecided(); waited += 20) {
                process.block(20);
            }
            crash();
        });
        return true;
    }

    @Override
    public boolean needsReplacement() {
        return false;
    }

    @Override
    public boolean hasSpaceToRejoin() {
        return true;
    }

    @Override
    public boolean canRewind() {
        return cluster.scenario.canRewind();
    }

    /** Like pg_rewind, this trusts the history files, and ruins the data before it repairs them. */
    @Override
    public void rewind(NodeId from) throws IOException {
        change(() -> {
            process.block(30 + cluster.random.nextInt(30));
            recoverFromCrash();
            NodeProcess source = cluster.node(from).process;
            PrimaryRun primary = source == null || !cluster.isLinked(node.id, from) ? null : source.database.primary();
            if (source == null || primary == null || primary.term() == null) {
                wasRewindRefused = true;
                throw new RewindNotBegun(new IOException("pg_rewind cannot connect"));
            }
            WalRecord own = stoppedFolder().last;
            WalRecord common = lastCommon(own, source.database.folder().last);
            folder().isHalfRewound = true;
            rewindSource = primary;
            process.interruptible();
            process.block(cluster.random.nextInt(400));
            rewindSource = null;
            if (!primary.equals(source.database.primary()) || !cluster.isLinked(node.id, from)) {
                throw new IOException("pg_rewind has lost its connection");
            }
            folder().isHalfRewound = false;
            folder().undecidedFrom = new WalEnd(own.branch().timeline(), common.end());
            folder().endWith(source.database.folder().last);
            folder().present = cluster.random.nextBoolean() ? common : folder().last;
        });
    }

    /** The recovery ends with a checkpoint. */
    private void recoverFromCrash() {
        Folder folder = stoppedFolder();
        folder.endWith(folder.last.next(folder.last.branch(), 0, wal -> wal.change(90)));
        folder.lacksCheckpoint = false;
    }

    private WalRecord lastCommon(WalRecord own, WalRecord source) throws IOException {
        WalEnd fork = source.branch().history().stream()
                .filter(end -> end.timeline() == own.branch().timeline() && end.position() < own.end())
                .findFirst()
                .orElseThrow(() -> new IOException("pg_rewind found nothing to rewind"));
        WalRecord common = own.completeAt(fork.position());
        check(
                common.equals(source.completeAt(fork.position())),
                "The rewind of %s keeps changes of another timeline",
                node);
        return common;
    }

    @Override
    public boolean fetchSnapshot(long minimumIndex) throws IOException {
        check(!wasRewindRefused, "%s gives up unchanged data before it has others", node);
        change(() -> {
            List<NodeProcess> sources = snapshotSources().stream()
                    .filter(peer -> peer.log.progress().applied().point().slot() >= minimumIndex)
                    .toList();
            fetched = sources.isEmpty() ? null : fetchFrom(cluster.anyOf(sources));
            process.block(cluster.random.nextInt(100));
        });
        Snapshot snapshot = fetched;
        return snapshot != null
                && snapshot.point.slot()
                        >= process.log.progress().applied().point().slot();
    }

    /** Like a real node, this asks only the members that it knows. */
    List<NodeProcess> snapshotSources() {
        List<NodeId> members = process.log.status().configuration().replicas();
        return cluster.processes().stream()
                .filter(peer -> members.contains(peer.node.id))
                .filter(peer -> !peer.equals(process) && cluster.isLinked(node.id, peer.node.id))
                .filter(peer -> peer.database.servesSnapshots())
                .toList();
    }

    /** A peer deletes its snapshot when its PostgreSQL stops. */
    private @Nullable Snapshot fetchFrom(NodeProcess peer) {
        PostgresRun source = peer.database.run;
        LogPoint point = peer.log.progress().applied().point();
        WalRecord last = peer.database.backUp();
        process.block(cluster.random.nextInt(300));
        SnapshotMark mark = Objects.equals(source, peer.database.run) ? peer.log.mark(point.slot()) : null;
        return mark == null ? null : new Snapshot(last, point, mark);
    }

    /** Whether a base backup now has WAL of a decided timeline only. */
    private boolean servesSnapshots() {
        UUID creator = node.copy.creator();
        return isOffered
                || (run instanceof PrimaryRun primary
                        && primary.isStreaming()
                        && !folder().isShutDown
                        && creator != null
                        && process.log.progress().applied().point().hasTimelineOf(creator));
    }

    /** Returns the last record of a base backup. */
    private WalRecord backUp() {
        return switch (Objects.requireNonNull(run)) {
            case StandbyRun standby -> standby.replayed();
            case PrimaryRun primary -> {
                primary.checkpoint();
                yield folder().last;
            }
        };
    }

    @Override
    public boolean pointsToData(IOException failure) {
        return node.folder != null && folder().isDamaged;
    }

    @Override
    public void replaceData() throws IOException {
        change(() -> {
            check(run == null, "The data of %s are replaced while PostgreSQL runs", node);
            node.folder = new Folder(Objects.requireNonNull(fetched).last);
        });
    }

    @Override
    public void skipToSnapshot() throws IOException {
        Snapshot snapshot = Objects.requireNonNull(fetched);
        fetched = null;
        change(() -> process.log.skipTo(snapshot.point, snapshot.mark));
    }
}
