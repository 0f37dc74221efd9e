package io.omnisql.node.replication.engine;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.node.cluster.transport.Identity;
import io.omnisql.node.postgres.guard.MinorVersionCheck;
import io.omnisql.node.postgres.guard.SequenceValues;
import io.omnisql.node.replication.damage.DamageMark;
import io.omnisql.node.replication.decided.Timeline;
import io.omnisql.node.replication.primary.DivergedWal;
import io.omnisql.node.replication.primary.RunningPrimary;
import io.omnisql.node.replication.role.Copy;
import io.omnisql.node.replication.role.Database;
import io.omnisql.node.replication.role.Discard;
import io.omnisql.node.replication.slots.LogicalSlots;
import io.omnisql.node.replication.snapshot.SnapshotContents;
import io.omnisql.node.replication.snapshot.Snapshots;
import io.omnisql.node.replication.standby.RejectedWal;
import io.omnisql.node.replication.standby.WalSource;
import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.node.replication.wal.WalEnd;
import io.omnisql.node.replication.wal.WalFiles;
import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.ControlFile;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.postgres.server.PrimaryTuning;
import io.omnisql.session.cluster.ClientSessions;
import io.omnisql.session.cluster.Primary;
import io.omnisql.session.cluster.Standby;
import io.omnisql.session.cluster.Term;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** This node's PostgreSQL in its changing roles. The thread of the {@link RoleMachine} changes it; any thread may ask what it is. */
final class LocalDatabase implements Database {
    private static final Logger LOG = Logger.getLogger(LocalDatabase.class);
    private static final Duration SESSION_MAX = Duration.ofSeconds(30);
    private static final Duration TRANSACTIONS_MAX = Duration.ofSeconds(2);
    private static final Duration DISMISSAL_MAX = Duration.ofSeconds(10);
    private static final Duration PREPARATION_MAX = Duration.ofSeconds(5);
    private static final Duration SHUTDOWN_POLL = Duration.ofSeconds(1);
    private static final int SHUTDOWN_POLLS_MAX = 45;
    private static final int POLLS_WITHOUT_MAJORITY_MAX = 4;

    /** Commits and failovers wait for the replay of members, so no query may hold it up for longer, whatever is configured. */
    private static final Map<String, String> OF_MEMBER =
            Map.of("max_standby_streaming_delay", "1s", "max_standby_archive_delay", "1s");

    private final Replicator.Parts parts;
    private final PostgresServer server;
    private final StateFiles files;
    private final NodeLog log;
    private final Snapshots snapshots;
    private final Listener listener;
    private final DamageMark damage;
    private final MinorVersionCheck minorVersion;
    private final LogicalSlots slots;
    private final UnloggedGuard unlogged;
    private final Leases leases;
    private final LongAdder earlyWalBytes = new LongAdder();
    private final AtomicInteger servedRewinds = new AtomicInteger();
    private volatile Copy copy;
    private volatile @Nullable WalSource source;
    private volatile @Nullable RunningPrimary running;
    private volatile @Nullable Primary primary;
    private volatile @Nullable Standby standby;
    private volatile @Nullable RewindTunnel lastRewind;
    private final AtomicReference<@Nullable SequenceValues> foundSequences = new AtomicReference<>();
    private volatile boolean hasAcceptedSessions;
    private volatile boolean isHung;
    private volatile boolean isForwarding;

    /** False until PostgreSQL is known to be stopped: an earlier run of the node, or a failed stop, may have left processes. */
    private boolean isKnown;

    private volatile RejectedWal rejectedWal = new RejectedWal();
    private @Nullable ClosedStandby closed;
    private @Nullable WalEnd walEnd;
    private @Nullable Identity identity;
    private @Nullable SnapshotContents fetched;

    /** What the other parts of replication must learn. */
    interface Listener {
        /** The primary or the standby that clients may use has changed. */
        void offerChanged();

        /** The primary streams in a new epoch. The last WAL of the previous one may have been decided together with that epoch. */
        void streamStarted();

        /** The standby has replayed up to this position. */
        void replayed(long position);

        /** The sessions of clients. */
        ClientSessions sessions();
    }

    LocalDatabase(
            Replicator.Parts parts,
            StateFiles files,
            NodeLog log,
            Snapshots snapshots,
            LogicalSlots slots,
            Listener listener)
            throws IOException {
        this.parts = parts;
        this.server = parts.server();
        this.files = files;
        this.log = log;
        this.snapshots = snapshots;
        this.listener = listener;
        this.slots = slots;
        this.unlogged = new UnloggedGuard(server.queries(), parts.allowsUnlogged());
        this.leases = new Leases(log, parts.replica());
        this.damage = new DamageMark(files.damageFile());
        this.minorVersion = new MinorVersionCheck(server);
        this.copy = files.copy();
    }

    @Nullable
    RewindTunnel lastRewind() {
        return lastRewind;
    }

    long earlyWalBytes() {
        return earlyWalBytes.sum();
    }

    LogicalSlots slots() {
        return slots;
    }

    Leases leases() {
        return leases;
    }

    UnloggedGuard unlogged() {
        return unlogged;
    }

    /** What a planned handover from this node would lose; empty if nothing. */
    Optional<String> obstacle() {
        return slots.obstacle().or(unlogged::obstacle);
    }

    DamageMark damage() {
        return damage;
    }

    MinorVersionCheck minorVersion() {
        return minorVersion;
    }

    /** Whether PostgreSQL's minor version must not write to these data. */
    boolean isTooOld() {
        return minorVersion.objection().isPresent();
    }

    @Nullable
    Primary primary() {
        return primary;
    }

    @Nullable
    Standby standby() {
        return standby;
    }

    @Nullable
    RunningPrimary running() {
        return running;
    }

    @Nullable
    WalSource source() {
        return source;
    }

    boolean isReadReplica() {
        return parts.askedMembers() != null;
    }

    /** Whether PostgreSQL has accepted sessions since its start, so that it must still answer. */
    boolean hasAcceptedSessions() {
        return hasAcceptedSessions;
    }

    /** PostgreSQL has not worked for so long that only a restart can help. */
    void reportHung() {
        isHung = true;
    }

    /** Whether a base backup now has WAL of a decided timeline only. A standby that rejects the log may have replayed other WAL. */
    boolean canServeSnapshot() {
        UUID creator = copy.creator();
        return (standby != null && !rejectedWal.isStuck())
                || (running != null
                        && creator != null
                        && log.progress().applied().point().hasTimelineOf(creator));
    }

    @Override
    public Copy copy() {
        return copy;
    }

    @Override
    public boolean needsReplacement() {
        return damage.needsReplacement();
    }

    @Override
    public void record(Copy next) throws IOException {
        files.write(next);
        copy = files.meaning(next);
        walEnd = null;
    }

    @Override
    public void initialise() throws IOException {
        record(Copy.MISSING);
        parts.bootstrap().run(server);
    }

    @Override
    public WalEnd walEnd() throws IOException {
        if (walEnd == null) {
            walEnd = new WalFiles(server.version(), server.files()).end();
        }
        return walEnd;
    }

    @Override
    public boolean lacksCheckpointSincePromotion() throws IOException {
        return server.files().control().recoveryPoint() != 0;
    }

    @Override
    public void eraseAfterWalEnd() throws IOException {
        new WalFiles(server.version(), server.files()).eraseAfter(walEnd());
    }

    @Override
    public void eraseBeyond(List<WalEnd> timelineEnds) throws IOException {
        new WalFiles(server.version(), server.files()).eraseBeyond(timelineEnds);
    }

    @Override
    public void undoPromotion(int timeline) throws IOException {
        server.files().deleteTimelinesAfter(timeline);
    }

    @Override
    public boolean isRunning() throws IOException {
        return !isKnown || server.isRunning();
    }

    @Override
    public void checkRunning() throws IOException {
        if (!server.isRunning()) {
            throw new IOException("PostgreSQL has ended. " + server.endCause());
        }
        if (isHung) {
            throw new IOException("PostgreSQL has not worked for too long");
        }
        if (running != null && damage.isWithheld()) {
            throw new IOException("This node's copy differs from that of other members, so it must not lead");
        }
        if (running != null && isTooOld()) {
            minorVersion.require();
        }
        server.checkStandbyLimits();
        if (slots.installAnchor(this::kill)) {
            throw new IOException("The standby restarts to load the leader's anchor slot");
        }
        if (standby != null && server.files().control().isInProduction()) {
            Discard.OTHER_HISTORY.log("the standby was promoted by hand");
            record(Copy.MISSING);
            throw new IOException("The standby was promoted by hand, so its data no longer follow the log");
        }
        RunningPrimary current = running;
        IOException failure = current == null ? null : current.failure();
        if (failure instanceof DivergedWal) {
            Discard.OTHER_HISTORY.log(String.valueOf(failure.getMessage()));
            record(Copy.MISSING);
            throw failure;
        }
        if (failure != null) {
            throw new IOException("A session of the node on its primary has ended: " + failure.getMessage(), failure);
        }
    }

    @Override
    public boolean pointsToData(IOException failure) throws IOException {
        Path data = server.files().data();
        return failure instanceof NoSuchFileException missing
                ? data.resolve(missing.getFile()).startsWith(data)
                : server.log().endPointsToData();
    }

    @Override
    public void kill() throws IOException {
        isKnown = false;
        walEnd = null;
        endTerm();
        withdrawStandby();
        hasAcceptedSessions = false;
        isHung = false;
        try (RunningPrimary _ = running;
                WalSource _ = source) {
            running = null;
            source = null;
            snapshots.forget();
            server.kill();
        }
        isKnown = true;
    }

    private void endTerm() {
        RunningPrimary current = running;
        boolean wasOffered = primary != null;
        primary = null;
        if (current != null) {
            current.endTerm();
        }
        leases.end();
        slots.roleEnded();
        if (wasOffered) {
            listener.offerChanged();
        }
    }

    @Override
    public void startStandby() throws IOException {
        deleteIncompleteTimeline();
        rejectedWal = new RejectedWal();
        source = WalSource.start(server, log.progress(), parts.log()::read, listener::replayed);
        server.startStandby(isReadReplica() ? Map.of() : OF_MEMBER);
    }

    private void deleteIncompleteTimeline() throws IOException {
        var wal = new WalFiles(server.version(), server.files());
        int last = wal.lastTimeline();
        for (Timeline timeline : log.progress().durable().point().timelines()) {
            if (timeline.id() == last && wal.lastTimelineHidesWal(timeline.start())) {
                LOG.infof("The standby receives the incomplete first segment of a timeline again: timeline=%d", last);
                server.files().deleteTimelinesAfter(last - 1);
            }
        }
    }

    @Override
    public long replayed() {
        WalSource current = source;
        return current == null ? 0 : current.replayed();
    }

    @Override
    public boolean lacksWal() {
        WalSource current = source;
        return current != null && current.lacksWal();
    }

    @Override
    public boolean rejectsWal() {
        return rejectedWal.isProven(replayed(), server.log().walRetries(), System.nanoTime());
    }

    @Override
    public boolean offerStandby() throws IOException {
        if (!server.acceptsSessions()) {
            noteClosedStandby();
            return false;
        }
        standby = new OfferedStandby(server.socketAddress(), UUID.randomUUID());
        isForwarding = false;
        hasAcceptedSessions = true;
        listener.offerChanged();
        slots.standbyOpened();
        return true;
    }

    private void noteClosedStandby() {
        long now = System.nanoTime();
        if (closed == null) {
            closed = new ClosedStandby(now, log.progress().decided().point().end());
        }
        if (!isForwarding && closed.waitsForTransaction(replayed(), now)) {
            LOG.warn(
                    "The standby accepts no sessions until a transaction with more than 64 subtransactions has ended at the leader."
                            + " Meanwhile a member sends all reads to the leader, and a read replica is not ready");
            isForwarding = true;
        }
    }

    /** Whether the standby is a {@link ClosedStandby} that waits for a transaction. */
    boolean isForwarding() {
        return isForwarding;
    }

    /** @param run makes each offer differ from all others */
    private record OfferedStandby(UnixDomainSocketAddress socketAddress, UUID run) implements Standby {}

    @Override
    public void withdrawStandby() {
        closed = null;
        isForwarding = false;
        WalSource current = source;
        if (current != null) {
            current.hurry();
        }
        if (standby != null) {
            standby = null;
            listener.offerChanged();
        }
    }

    @Override
    public void promote() throws IOException {
        minorVersion.requireOfStandby(); // After the promotion a refusal would cost this copy.
        slots.roleEnded();
        server.promote();
    }

    @Override
    public void startPrimary() throws IOException {
        server.startPrimary(PrimaryTuning.UNDECIDED);
    }

    @Override
    public @Nullable Identity identify() throws IOException {
        if (!server.acceptsSessions() || !server.files().control().isInProduction()) {
            return null;
        }
        hasAcceptedSessions = true;
        minorVersion.require();
        try (WalSource _ = source;
                PostgresSession session = server.replicationSession("omnisql", SESSION_MAX)) {
            source = null;
            session.deadline(SESSION_MAX);
            int timeline = Integer.parseInt(
                    Objects.requireNonNull(session.execute("IDENTIFY_SYSTEM").getFirst()[1]));
            String history = timeline == 1
                    ? ""
                    : session.execute("TIMELINE_HISTORY " + timeline).getFirst()[1];
            ControlFile control = server.files().control();
            identity = new Identity(
                    control.systemId(), timeline, parseHistory(String.valueOf(history)), control.checkpoint());
            return identity;
        }
    }

    private static List<WalEnd> parseHistory(String file) throws IOException {
        List<WalEnd> ends = new ArrayList<>();
        for (String line : file.lines().filter(line -> !line.isBlank()).toList()) {
            String[] fields = line.split("\t", -1);
            ends.add(new WalEnd(Integer.parseInt(fields[0]), Lsn.parse(fields[1])));
        }
        return ends;
    }

    @Override
    public void stream(Ballot ballot, long epoch, long from) throws IOException {
        RunningPrimary current = running;
        if (current == null) {
            // Before the stream, so that the table of slots is among the first WAL that the timeline gets decided.
            Identity started = Objects.requireNonNull(identity);
            slots.primaryStarted(
                    started.timeline(),
                    started.history().stream().map(WalEnd::timeline).toList());
            current = new RunningPrimary(server, parts.readsWalEarly() ? earlyWalBytes::add : null);
            running = current;
        }
        current.stream(epoch, from, entry -> log.append(ballot, entry));
        listener.streamStarted();
    }

    @Override
    public CompletableFuture<Void> barrier() {
        return Objects.requireNonNull(running).barrier();
    }

    @Override
    public void admit(Term term) {
        primary = Objects.requireNonNull(running).admit(term, leases.begin(term));
        listener.offerChanged();
    }

    @Override
    public boolean prepareShutdown() {
        return Objects.requireNonNull(running).prepareShutdown().isDone();
    }

    /** A peer's pg_rewind reads from the primary until {@code end} completes. */
    void serveRewind(CompletionStage<?> end) {
        servedRewinds.incrementAndGet();
        var _ = end.whenComplete((_, _) -> servedRewinds.decrementAndGet());
    }

    @Override
    public boolean servesRewind() {
        return servedRewinds.get() > 0;
    }

    /** Does a step of {@link #shutDown} ahead, for a caller that will make the clients wait before that. */
    void findSequences() {
        foundSequences.set(SequenceValues.find(server.queries()));
    }

    /** The stop does not follow, so a later one must find the sequences of its own time. */
    void forgetSequences() {
        foundSequences.set(null);
    }

    /** Gives the transactions that cannot continue this long, and ends all sessions. The term must end afterwards. */
    void dismissClients(Primary leaving, Duration patience) {
        ClientSessions sessions = listener.sessions();
        try {
            Blocking.await(
                            sessions.settle(leaving, new CompletableFuture<>(), patience),
                            patience.plus(DISMISSAL_MAX),
                            "The sessions are unknown")
                    .forEach(session -> LOG.warnf(
                            "The handover ends a transaction that cannot continue: %s", session.description()));
        } catch (IOException e) {
            LOG.infof("The handover waits no longer for transactions: cause=%s", e.getMessage());
        }
        try {
            Blocking.await(sessions.dismiss(leaving), DISMISSAL_MAX, "The sessions have not ended");
        } catch (IOException e) {
            LOG.infof("The sessions end as in a failover: cause=%s", e.getMessage());
        }
    }

    @Override
    public boolean shutDown() throws IOException {
        Primary admitted = primary;
        SequenceValues sequences = null;
        if (admitted != null) {
            try {
                Blocking.await(Objects.requireNonNull(running).prepareShutdown(), PREPARATION_MAX, "A checkpoint runs");
            } catch (IOException slow) {
                LOG.info("A checkpoint still runs; the primary stops nevertheless");
            }
            sequences = Objects.requireNonNullElseGet(
                    foundSequences.getAndSet(null), () -> SequenceValues.find(server.queries()));
            dismissClients(admitted, TRANSACTIONS_MAX);
        }
        endTerm();
        withdrawStandby();
        hasAcceptedSessions = false;
        UnloggedGuard.Outcome outcome = admitted == null ? UnloggedGuard.Outcome.UNCHANGED : unlogged.finish();
        if (sequences != null) {
            sequences.log();
        }
        boolean isDecided = awaitShutdown(running);
        return outcome == UnloggedGuard.Outcome.UNCHANGED || (outcome == UnloggedGuard.Outcome.LOGGED && isDecided);
    }

    /**
     * A primary ends when the record of its shutdown is acknowledged. Without a majority only the end of the stream lets it go. Returns
     * whether it has ended in the first way.
     */
    private boolean awaitShutdown(@Nullable RunningPrimary stopping) throws IOException {
        long decided = 0;
        int pollsWithoutMajority = 0;
        boolean isStreaming = true;
        for (int poll = 0; poll < SHUTDOWN_POLLS_MAX; poll++) {
            if (server.shutDown(SHUTDOWN_POLL)) {
                return isStreaming;
            }
            if (stopping != null) {
                long before = decided;
                decided = stopping.decidedPosition();
                pollsWithoutMajority = stopping.waitsForLog() && decided == before ? pollsWithoutMajority + 1 : 0;
                if (pollsWithoutMajority == POLLS_WITHOUT_MAJORITY_MAX) {
                    stopping.close();
                    isStreaming = false;
                }
            }
        }
        return false;
    }

    @Override
    public boolean canRewind() {
        return server.canRewind();
    }

    @Override
    public boolean hasSpaceToRejoin() {
        return snapshots.hasSpace();
    }

    @Override
    public void rewind(NodeId from) throws IOException {
        var tunnel = RewindTunnel.open(server, parts.loop(), () -> parts.peers().openRewind(from));
        lastRewind = tunnel;
        try (tunnel) {
            server.rewind();
        } catch (IOException e) {
            throw tunnel.hasReceived() ? e : new RewindNotBegun(e);
        }
    }

    @Override
    public boolean fetchSnapshot(long minimumIndex) throws IOException {
        fetched = snapshots.fetch(minimumIndex, log.status(), server.files()).orElse(null);
        // A standby that kept running may have passed the snapshot; the log would no longer have the WAL in between.
        return fetched != null
                && fetched.point().slot() >= log.progress().applied().point().slot();
    }

    @Override
    public void replaceData() throws IOException {
        server.files().replaceByStaged();
        damage.clear();
    }

    @Override
    public void skipToSnapshot() throws IOException {
        SnapshotContents contents = Objects.requireNonNull(fetched);
        log.skipTo(contents.point(), contents.mark());
    }
}
