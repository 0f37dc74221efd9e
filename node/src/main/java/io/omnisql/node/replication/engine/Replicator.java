package io.omnisql.node.replication.engine;

import io.omnisql.admin.HandoverMode;
import io.omnisql.admin.SessionList;
import io.omnisql.base.concurrent.Idleness;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.base.concurrent.Timers;
import io.omnisql.base.health.Warning;
import io.omnisql.base.time.ClusterTime;
import io.omnisql.node.cluster.time.MemberClocks;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.node.cluster.transport.PeerTransport;
import io.omnisql.node.log.replica.AppliedIndex;
import io.omnisql.node.log.replica.Applier;
import io.omnisql.node.log.replica.DurableLog;
import io.omnisql.node.log.replica.FatalError;
import io.omnisql.node.log.replica.FlushTimes;
import io.omnisql.node.log.replica.ReplicaListener;
import io.omnisql.node.log.replica.ReplicaLoop;
import io.omnisql.node.replication.Activity;
import io.omnisql.node.replication.damage.CheckSettings;
import io.omnisql.node.replication.damage.DamageChecks;
import io.omnisql.node.replication.damage.RunningCheck;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.node.replication.primary.RunningPrimary;
import io.omnisql.node.replication.reads.LeaderContact;
import io.omnisql.node.replication.reads.Reads;
import io.omnisql.node.replication.role.RoleMachine;
import io.omnisql.node.replication.slots.LogicalSlots;
import io.omnisql.node.replication.snapshot.SnapshotSource;
import io.omnisql.node.replication.snapshot.Snapshots;
import io.omnisql.node.replication.standby.WalSource;
import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Output.ReadOutcome;
import io.omnisql.omnipaxos.Status;
import io.omnisql.postgres.jdbc.QueryPool;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.session.cluster.ClientSessions;
import io.omnisql.session.cluster.FailureCauses;
import io.omnisql.session.cluster.Primary;
import io.omnisql.session.cluster.ReadGrant;
import io.omnisql.session.cluster.ReadRequest;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.cluster.Standby;
import io.omnisql.session.cluster.Term;
import io.omnisql.session.cluster.WatchedWrite;
import io.omnisql.session.grace.TermHistory;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The replication of one node. It takes the protocol's output, and runs the {@link RoleMachine} on a thread of its own. */
public final class Replicator implements Replication, Applier, ReplicaListener, PeerCalls.Handler, AutoCloseable {
    private static final Logger LOG = Logger.getLogger(Replicator.class);
    private static final Duration BUSY_PAUSE = Duration.ofMillis(4);
    private static final Duration PAUSE = Duration.ofMillis(50);

    /** Half of the second for which the leader trusts the report of a standby. */
    private static final Duration IDLE_PAUSE = Duration.ofMillis(500);

    private static final Duration STOP_MAX = Duration.ofSeconds(60);

    /** An interrupted rewind costs a copy of the whole database, so a stop waits this long for it. */
    private static final Duration REWIND_GRACE = Duration.ofSeconds(20);

    private static final int WAITERS_MAX = 16_384;

    private final Parts parts;
    private final WatchedWrites writes = new WatchedWrites();
    private final TermHistory terms = new TermHistory();
    private final CatalogVersion catalog = new CatalogVersion();
    private final StandbyReports reports = new StandbyReports();
    private final AppliedIndex appliedIndex = new AppliedIndex(WAITERS_MAX);
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final WalProgress progress;
    private final NodeLog log;
    private final Snapshots snapshots;
    private final LocalDatabase database;
    private final RoleMachine machine;
    private final BackgroundChecks checks;
    private final ReplicationReport report;
    private final ImmediateHandover immediate;
    private final PlannedHandover planned;
    private final Resignation resignation;
    private final Leadership leadership;
    private final Reads reads;
    private final LeaderContact contact;
    private final VisibleReads visibleReads;
    private final RewindSource rewinds;
    private final MemberClocks clocks;
    private final Thread thread =
            Thread.ofPlatform().name("replication").daemon().unstarted(this::run);
    private final Idleness idleness = new Idleness();
    private final Periodic periodic = new Periodic();
    private volatile @Nullable ClientSessions sessions;

    private volatile @Nullable Term latestTerm;
    private volatile @Nullable Term formerTerm;
    private volatile boolean isClosed;
    private boolean wasWithheld; // Only the ticking thread uses it.

    /**
     * The components and settings that replication needs.
     *
     * @param loop an event loop for the connections of pg_rewind
     * @param askedMembers returns the members that a read replica asks for read indexes; null on a member
     * @param initialLeader the member that should lead a new cluster
     * @param preferredLeader returns the member to which the others leave the primary during a major upgrade
     * @param snapshotRateKib maximum rate at which a snapshot is taken and sent, in KiB/s
     * @param readsWalEarly whether the leader appends WAL while its primary still flushes it
     * @param allowsUnlogged whether unlogged tables and sequences stay so, and are emptied by each change of the leader
     */
    public record Parts(
            NodeId self,
            Path dataFolder,
            PostgresServer server,
            ReplicaLoop replica,
            DurableLog log,
            FlushTimes flushes,
            Duration electionTimeout,
            PeerTransport peers,
            Context loop,
            @Nullable Supplier<List<NodeId>> askedMembers,
            Optional<NodeId> initialLeader,
            Supplier<Optional<NodeId>> preferredLeader,
            Bootstrap bootstrap,
            int snapshotRateKib,
            boolean readsWalEarly,
            boolean allowsUnlogged,
            CheckSettings checks,
            FatalError fatalError) {}

    /** Reads the entries that were decided before the restart. PostgreSQL does not run before {@link #start}. */
    public Replicator(Parts parts, StoredReplication stored) throws IOException {
        this.parts = parts;
        this.progress = new WalProgress(parts.server.version(), stored.base(), new LogEvents());
        this.log = new NodeLog(parts.replica, progress, stored.files(), reports);
        var source = new SnapshotSource(
                parts.server,
                this::snapshotPoint,
                this::verifyForSnapshot,
                parts.replica::mark,
                parts.snapshotRateKib,
                this::hasOnlyFirstCopy);
        this.snapshots = new Snapshots(parts.dataFolder.resolve("snapshots"), source, parts.peers);
        var slots = new LogicalSlots(
                parts.server,
                progress,
                parts.peers,
                () -> reports.anchors(System.nanoTime()),
                idleness,
                isReadReplica());
        this.database = new LocalDatabase(parts, stored.files(), log, snapshots, slots, new DatabaseEvents());
        this.machine = new RoleMachine(
                log,
                database,
                new SecureRandom(),
                step -> LOG.infof("Replication step: step=%s", step.text()),
                System.nanoTime());
        this.checks = new BackgroundChecks(parts, log, database, machine);
        this.report = new ReplicationReport(parts, machine, database, progress, writes, checks);
        this.immediate = new ImmediateHandover(log, database, this::sessions, machine::handOver);
        this.planned = new PlannedHandover(database, this::sessions, successor -> {
            machine.handOver(successor);
            wake();
        });
        this.resignation = new Resignation(parts, database, machine, immediate, reports);
        this.leadership = new Leadership(parts, log, database, machine, reports, checks.collations(), resignation);
        this.reads = new Reads(parts.replica, appliedIndex, parts.peers, parts.askedMembers, WAITERS_MAX);
        this.contact = new LeaderContact(parts.electionTimeout, reads::probe, System.nanoTime());
        this.visibleReads = new VisibleReads(reads, appliedIndex, database);
        this.rewinds = new RewindSource(parts.loop.owner(), database, checks.damage());
        this.clocks = new MemberClocks(parts.self, this::members, parts.peers, parts.dataFolder);
        noteTerm();
        stored.replay(progress);
        appliedIndex.advance(progress.applied().index());
    }

    /** Starts PostgreSQL in the role that the log demands. The protocol must run. */
    public void start(ClientSessions clients) {
        sessions = clients;
        appliedIndex.onWaiter(this::feedStandby);
        tick();
        periodic.start("leadership", Leadership.TICK, idleness, IDLE_PAUSE, this::tick);
        periodic.start(
                "writeback",
                Writeback.PERIOD,
                new Writeback(
                        () -> log.progress().decided().point().end(),
                        parts.server().files()::writeBack));
        reads.start(periodic);
        database.leases().start(periodic);
        snapshots.requestHolds(periodic, log::status);
        clocks.start(periodic);
        new NewPrimaryStatistics(parts.server, database).start(periodic);
        database.unlogged().start(periodic, database::primary, this::catalogVersion, clients);
        checks.start(this::catalogVersion, idleness);
        thread.start();
    }

    private void tick() {
        boolean isHealthy = report.problem().isEmpty();
        if (!isHealthy || (primary() == null && standby() == null)) {
            idleness.end();
        }
        if (wasWithheld != isWithheld()) {
            wasWithheld = !wasWithheld;
            changed();
        }
        leadership.tick(isHealthy);
        checkContact();
        releaseDecided(); // The primary's last flush may have ended after the last decision.
    }

    private void checkContact() {
        if (!contact.tick(log.status(), System.nanoTime())) {
            return;
        }
        if (contact.isLost()) {
            LOG.warn(
                    "This member reaches no leader with a majority, so it is not ready and serves only reads at level local");
        } else {
            LOG.info("This member has a leader again");
        }
    }

    /** Makes the next step of the role begin now. */
    private void wake() {
        idleness.end();
        LockSupport.unpark(thread);
    }

    /** PostgreSQL is a child of this thread and would not survive it, so the thread also stops it. */
    private void run() {
        try {
            while (!isClosed) {
                machine.step(System::nanoTime);
                boolean isChanging = report.activity() == Activity.PROMOTING || report.activity() == Activity.STARTING;
                Duration pause = isChanging ? BUSY_PAUSE : Timers.atMost(idleness.isIdle() ? IDLE_PAUSE : PAUSE);
                LockSupport.parkNanos(pause.toNanos());
            }
            synchronized (thread) {
                boolean _ = Thread.interrupted(); // It was meant for a snapshot or a rewind.
            }
            boolean _ = database.shutDown();
            database.kill();
        } catch (IOException e) {
            LOG.warnf("PostgreSQL could not be stopped cleanly: cause=%s", e.getMessage());
        } catch (RuntimeException | Error broken) {
            parts.fatalError.stop("A replication step failed: " + broken, broken);
        }
    }

    // ---- what the protocol reports

    @Override
    public void decided(long from, List<Entry> entries) {
        noteTerm();
        LogPoint before = progress.decided().point();
        progress.add(from, entries);
        logAdvanced();
        WalProgress.Stage decided = progress.decided();
        releaseDecided();
        if (!Objects.equals(before.term(), decided.point().term())) {
            changed();
        }
        if (before.epoch() != decided.point().epoch()) {
            wake();
        }
    }

    /** The start of the term may lie before the base of the log, or a snapshot. */
    private void noteTerm() {
        WalProgress.Stage decided = progress.decided();
        Term term = decided.point().term();
        if (term != null) {
            terms.within(term.id(), decided.index());
            latestTerm = term;
        }
    }

    private ClientSessions sessions() {
        return Objects.requireNonNull(sessions);
    }

    /** Lets the primary's commits return as far as the log is decided. */
    private synchronized void releaseDecided() {
        WalProgress.Stage decided = progress.decided();
        RunningPrimary primary = database.running();
        if (primary == null) {
            return;
        }
        primary.epoch().ifPresent(epoch -> progress.appliedByPrimary(epoch, primary.flushedPosition()));
        if (primary.owns(decided)) {
            // First the index: a session that learns of its commit must find it covered.
            appliedIndex.advance(decided.index());
            primary.decided(decided);
        }
    }

    @Override
    public void durable(long index) {
        progress.durableUntil(index);
        appliedIndex.advance(progress.applied().index());
        if (database.standby() == null || appliedIndex.isAwaited()) {
            feedStandby();
        }
    }

    private void logAdvanced() {
        idleness.end();
        WalSource source = database.source();
        if (source != null) {
            source.logAdvanced();
        }
    }

    private void feedStandby() {
        WalSource source = database.source();
        if (source != null) {
            source.hurry();
        }
    }

    @Override
    public void notAppended(Ballot ballot) {
        log.refused(ballot);
    }

    @Override
    public void read(ReadOutcome outcome) {
        if (outcome instanceof ReadOutcome.Ready) {
            contact.confirmed();
        }
        if (!database.leases().ended(outcome)) {
            reads.ended(outcome);
        }
    }

    @Override
    public void changed(Status status) {
        wake();
    }

    private void changed() {
        wake();
        listeners.forEach(Runnable::run);
    }

    @Override
    public void snapshotRequired(NodeId sender, long minimumIndex) {
        log.required(sender, minimumIndex);
    }

    private final class LogEvents implements WalProgress.Events {
        @Override
        public void committed(int transaction, long index) {
            RunningPrimary primary = database.running();
            if (primary != null) {
                primary.committed(transaction);
            }
            writes.committed(transaction, index);
            terms.committed(index);
        }

        @Override
        public void dropped(ByteBuffer processIds, long index) {
            terms.dropped(processIds, index);
        }

        @Override
        public void catalogChanged(long index) {
            catalog.changed(index);
        }

        @Override
        public void message(int transaction, ByteBuffer content) {
            writes.message(transaction, content);
        }

        @Override
        public void opened(Term opened) {
            writes.opened(opened);
            terms.opened(opened.id());
            formerTerm = opened.equals(latestTerm) ? formerTerm : latestTerm;
            latestTerm = opened;
        }

        @Override
        public void skipped() {
            writes.giveUp();
            terms.skipped();
        }
    }

    private final class DatabaseEvents implements LocalDatabase.Listener {
        @Override
        public void offerChanged() {
            changed();
            if (database.standby() != null) {
                checks.standbyOpened();
            }
        }

        @Override
        public void streamStarted() {
            releaseDecided();
            checks.streamStarted();
        }

        @Override
        public void replayed(long position) {
            progress.appliedUntil(position);
            appliedIndex.advance(progress.applied().index());
        }

        @Override
        public ClientSessions sessions() {
            return Replicator.this.sessions();
        }
    }

    // ---- what peers and administrators ask

    @Override
    public CompletionStage<byte[]> handle(NodeId from, PeerCalls.Kind kind, byte[] payload) {
        return switch (kind) {
            case SNAPSHOT_OPEN, SNAPSHOT_READ -> snapshots.handle(from, kind, payload);
            case ANCHOR_OPEN, ANCHOR_READ -> slots().answer(kind, payload);
            case READ_INDEX -> reads.answerReadReplica();
            case STANDBY_REPORT -> {
                reports.received(from, StandbyReports.Report.decode(payload), System.nanoTime());
                yield CompletableFuture.completedFuture(checks.collations().answer());
            }
            case HAND_OVER, PROGRESS ->
                CompletableFuture.failedFuture(new IllegalArgumentException("Not a request of replication: " + kind));
        };
    }

    /** Takes a connection of a peer's pg_rewind. Runs on an event loop. */
    public void acceptRewind(NetSocket peer) {
        rewinds.accept(peer);
    }

    /** Before the first term the data are new, and clients wait for a second copy. */
    private boolean hasOnlyFirstCopy() {
        return progress.isBeforeFirstTerm();
    }

    private Optional<RunningCheck> verifyForSnapshot() {
        return hasOnlyFirstCopy() ? Optional.empty() : Optional.of(damage().verify(DamageChecks.Purpose.SNAPSHOT));
    }

    @Override
    public ClusterTime time() {
        return clocks.time();
    }

    /** The clocks of the members. */
    public MemberClocks clocks() {
        return clocks;
    }

    private List<NodeId> members() {
        Status status = parts.replica.status();
        return status == null ? List.of() : status.configuration().replicas();
    }

    /** The checks of this node's copy. */
    public DamageChecks damage() {
        return checks.damage();
    }

    private LogPoint snapshotPoint() throws IOException {
        damage().mark().requireIntact();
        if (!database.canServeSnapshot()) {
            throw new IOException("This node has no PostgreSQL that could provide a snapshot");
        }
        return progress.applied().point();
    }

    /** The logical replication slots of clients. */
    public LogicalSlots slots() {
        return database.slots();
    }

    /** The snapshots that this node takes, serves and fetches. */
    public Snapshots snapshots() {
        return snapshots;
    }

    /** Starts a planned handover to this member, or to the best one. Returns false if no such member can run the primary, or after an obstacle. */
    public boolean handOver(@Nullable NodeId to, HandoverMode mode) {
        Optional<NodeId> successor = log.successor(to)
                .filter(member -> !repairsAnchor(member) && handoverObstacle().isEmpty());
        successor.ifPresent(
                switch (mode) {
                    case PATIENT -> planned::request;
                    case FORCED -> machine::handOver;
                    case IMMEDIATE -> immediate::begin;
                });
        wake();
        return successor.isPresent();
    }

    /** What a planned handover from this leader would lose; empty if nothing. Never blocks. */
    public Optional<String> handoverObstacle() {
        return database.obstacle();
    }

    /** The sessions for which a requested handover waits now. Never blocks. */
    public List<SessionList.Session> handoverDelays() {
        return planned.delays();
    }

    /** Whether this peer has led the term before the latest, and has not said that it has stopped its primary. */
    public boolean isLostLeader(NodeId peer) {
        Term former = formerTerm;
        return former != null && former.node().equals(peer) && !log.isReportedAsEnded(former);
    }

    /** A planned handover waits for such a member, because it would lose slots. */
    private boolean repairsAnchor(NodeId member) {
        return slots().exist() && reports.lacksAnchor(member);
    }

    /** Why this leader should hand over but cannot. Never blocks. */
    public List<Warning> leadershipWarnings() {
        return resignation.warnings();
    }

    /** This node is about to stop, so no other node should hand the leadership to it. */
    public void leave() {
        leadership.leave();
        idleness.end();
    }

    /** Whether this node has data that follow the log. */
    public boolean hasUsableData() {
        return report.timeline() > 0 && machine.canLead();
    }

    /** The read path, which must learn of this node's removal from the cluster. */
    public Reads reads() {
        return reads;
    }

    /**
     * Stores a point up to which PostgreSQL has applied the log, and returns the number of entries that may be trimmed. Waits for the disk.
     *
     * @param neededPosition the log keeps the WAL from here on for the archive
     * @param slotMin except for that in the entries before this slot
     */
    public long storeApplied(long neededPosition, long slotMin) {
        return Math.min(log.storeApplied(neededPosition, slotMin), snapshots.keptFrom());
    }

    /** How far the log is decided, durable and applied. Callers only read it. */
    public WalProgress progress() {
        return progress;
    }

    // ---- Replication

    @Override
    public NodeId self() {
        return parts.self;
    }

    @Override
    public boolean isReadReplica() {
        return parts.askedMembers != null;
    }

    @Override
    public @Nullable Term term() {
        return progress.decided().point().term();
    }

    @Override
    public @Nullable Primary primary() {
        return database.primary();
    }

    @Override
    public @Nullable Standby standby() {
        return isWithheld() ? null : database.standby();
    }

    @Override
    public boolean isForwarding() {
        return (database.isForwarding() || (isWithheld() && database.standby() != null)) && !isReadReplica();
    }

    /** The standby keeps running then, so that the checks and a person can compare its copy. */
    private boolean isWithheld() {
        return database.damage().isWithheld();
    }

    @Override
    public boolean lacksLeader() {
        return contact.isLost();
    }

    @Override
    public QueryPool queries() {
        return parts.server.queries();
    }

    /** The data directory of this node's PostgreSQL, which itself may know it under another path. */
    public Path postgresData() {
        return parts.server.files().data();
    }

    @Override
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public Future<NetSocket> connect(NodeId peer) {
        return parts.peers.openSession(peer);
    }

    @Override
    public CompletionStage<ReadGrant> awaitRead(ReadRequest request) {
        return visibleReads.await(request);
    }

    @Override
    public long appliedIndex() {
        return appliedIndex.get();
    }

    @Override
    public long decidedIndex() {
        return progress.decided().index();
    }

    @Override
    public long catalogVersion() {
        return catalog.at(appliedIndex.get(), database.running());
    }

    @Override
    public Duration electionTimeout() {
        return parts.electionTimeout;
    }

    @Override
    public TermHistory terms() {
        return terms;
    }

    @Override
    public WatchedWrite watch(Term watched) {
        return writes.watch(watched);
    }

    @Override
    public CompletionStage<Void> prepareSlots() {
        return slots().prepare();
    }

    @Override
    public CompletionStage<Void> recordSlots() {
        return slots().record();
    }

    @Override
    public CompletionStage<Void> refuseLocalSlots(long sinceNanos) {
        return slots().refuseLocal(sinceNanos);
    }

    @Override
    public boolean allowsUnlogged() {
        return parts.allowsUnlogged;
    }

    @Override
    public Optional<SqlError> unavailability() {
        return reads.unavailability();
    }

    @Override
    public FailureCauses failureCauses() {
        return checks.failureCauses();
    }

    // ---- state and shutdown

    /** Lasts while the log and the role of PostgreSQL do not change. */
    public Idleness idleness() {
        return idleness;
    }

    /** The role, health and progress of this node's PostgreSQL. */
    public ReplicationReport report() {
        return report;
    }

    /** Stops PostgreSQL cleanly. The protocol should still run, so that the last WAL of a primary is decided. */
    @Override
    public void close() {
        checks.close();
        slots().close();
        isClosed = true;
        wake();
        snapshots.close();
        try {
            endRejoin();
            if (thread.isAlive() && !awaitStop()) {
                LOG.warn("The node stops before its PostgreSQL has");
            }
            checks.awaitEnd();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        periodic.close();
        writes.giveUp();
        rewinds.close();
    }

    /** The rewrite of unlogged tables has its own bound. */
    private boolean awaitStop() throws InterruptedException {
        return thread.join(STOP_MAX) || (database.unlogged().isFinishing() && thread.join(UnloggedGuard.AT_STOP_MAX));
    }

    private void endRejoin() throws InterruptedException {
        if (machine.activity() == Activity.REJOINING && !snapshots.progress().isFetching()) {
            thread.join(REWIND_GRACE.toMillis());
        }
        synchronized (thread) {
            if (machine.activity() == Activity.REJOINING) {
                thread.interrupt();
            }
        }
    }
}
