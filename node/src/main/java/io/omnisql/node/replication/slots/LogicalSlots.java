package io.omnisql.node.replication.slots;

import io.omnisql.base.concurrent.Idleness;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.base.health.Warning;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.node.postgres.guard.LocalSlots;
import io.omnisql.node.postgres.guard.SlotGuard;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.postgres.server.SlotFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * This node's part in keeping the logical slots of clients. The primary records them in a table, each member keeps an {@link Anchor}, and
 * a new primary restores the slots from both. Its threads start only with {@code wal_level = logical}.
 *
 * <p>The thread that controls PostgreSQL reports the changes of its role. Any thread may call the other methods.
 */
public final class LogicalSlots implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(LogicalSlots.class);
    private static final Duration PERIOD = Duration.ofMillis(400);
    private static final Duration IDLE_PERIOD = Duration.ofSeconds(2);

    /** The least time between two restarts of the standby for an anchor. */
    private static final Duration RESTART_INTERVAL = Duration.ofSeconds(30);

    private static final Duration END_MAX = Duration.ofSeconds(10);
    private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

    private final PostgresServer server;
    private final WalProgress progress;
    private final Supplier<List<AnchorReport>> members;
    private final Idleness idleness;
    private final boolean isReadReplica;
    private final AnchorTransfer transfer;
    private final Periodic periodic = new Periodic();
    private final Executor workers =
            task -> Thread.ofVirtual().name("slot-request").start(task);
    private volatile @Nullable SlotRole role;
    private volatile @Nullable LocalSlots local;
    private volatile Runnable listener = () -> {};

    // Only the thread that controls PostgreSQL uses these.
    private boolean isStarted;
    private long earliestRepairNanos = System.nanoTime();

    /** Only the thread that maintains the anchor uses it. */
    private @Nullable SlotRole maintained;

    /** {@code members} returns the reports of the other nodes that keep anchors. */
    public LogicalSlots(
            PostgresServer server,
            WalProgress progress,
            PeerCalls peers,
            Supplier<List<AnchorReport>> members,
            Idleness idleness,
            boolean isReadReplica) {
        this.server = server;
        this.progress = progress;
        this.members = members;
        this.idleness = idleness;
        this.isReadReplica = isReadReplica;
        this.transfer = new AnchorTransfer(server, new Anchor(server.queries()), peers);
    }

    private boolean keepsAnchor() {
        return !isReadReplica && server.hasLogicalWal();
    }

    // ---- the role of PostgreSQL

    /** The standby accepts sessions. */
    public void standbyOpened() {
        if (keepsAnchor() && role == null) {
            begin(new StandbySlots(transfer, progress, earliestRepairNanos));
        }
    }

    /** Restores the slots on a primary that has admitted no client yet, or reports them as lost. Blocks, but reads no WAL. */
    public void primaryStarted(int timeline, List<Integer> history) {
        roleEnded();
        try {
            new SlotGuard(server).reserveForStream();
        } catch (IOException e) {
            LOG.warnf("The slot of the primary's WAL stream is not reserved: cause=%s", e.getMessage());
        }
        var primary = new PrimarySlots(server, transfer.anchor(), members, timeline);
        primary.takeOver(history);
        if (keepsAnchor() || primary.isBehind() || !primary.state().equals(SlotState.EMPTY)) {
            begin(primary);
        }
        var watched = new LocalSlots(server.queries());
        local = watched;
        try {
            watched.refresh();
        } catch (IOException e) {
            LOG.debugf("The new primary's slots are not listed yet: cause=%s", e.getMessage());
        }
    }

    private void begin(SlotRole next) {
        role = next;
        if (!isStarted) {
            isStarted = true;
            periodic.start("slot-table", PERIOD, idleness, IDLE_PERIOD, this::refresh);
            periodic.start("slot-anchor", PERIOD, idleness, IDLE_PERIOD, this::maintainAnchor);
        }
    }

    /** PostgreSQL stops, or is promoted. */
    public void roleEnded() {
        SlotRole ended = role;
        role = null;
        local = null;
        if (ended != null) {
            ended.close();
        }
    }

    /** Installs an anchor that was fetched from the leader, after {@code stop} has stopped the standby. False if there is none. */
    public boolean installAnchor(Periodic.Task stop) throws IOException {
        Optional<List<String>> paths = role instanceof StandbySlots standby ? standby.fetched() : Optional.empty();
        if (paths.isPresent()) {
            stop.run();
            earliestRepairNanos = System.nanoTime() + RESTART_INTERVAL.toNanos();
            new SlotFiles(server.files()).install(paths.get());
        }
        return paths.isPresent();
    }

    private void refresh() {
        SlotRole current = role;
        try {
            if (current != null) {
                current.refresh();
            }
        } catch (IOException e) {
            LOG.debugf("The table of replication slots is not refreshed now: cause=%s", e.getMessage());
        }
        listener.run();
    }

    private void maintainAnchor() {
        SlotRole current = role;
        if (current == null) {
            return;
        }
        try {
            if (!current.equals(maintained)) {
                new SlotFiles(server.files()).discard();
                maintained = current;
            }
            current.maintainAnchor();
        } catch (IOException e) {
            LOG.debugf("The anchor slot stays as it is for now: cause=%s", e.getMessage());
        }
    }

    /** Drops the slots that could fill the disk of this node or of another member, and reports them as lost. Blocks. */
    public void dropHarmful() throws IOException {
        LocalSlots watched = local;
        if (watched != null) {
            watched.refresh();
        }
        SlotRole current = role;
        if (current instanceof PrimarySlots primary) {
            primary.dropHarmful(members.get().stream()
                    .mapToLong(AnchorReport::freeBytes)
                    .min()
                    .orElse(Long.MAX_VALUE));
        } else {
            var _ = new SlotGuard(server)
                    .run(Long.MAX_VALUE, current instanceof StandbySlots standby && standby.isUnread());
        }
    }

    // ---- requests of clients and peers; none blocks

    /** Completes when a client may use or create slots. */
    public CompletionStage<Void> prepare() {
        return keepsAnchor() && role instanceof PrimarySlots primary
                ? after(primary.restored(), primary::prepare)
                : DONE;
    }

    /** Completes when the WAL has the slots that exist now. */
    public CompletionStage<Void> record() {
        return keepsAnchor() && role instanceof PrimarySlots primary
                ? after(primary.restored(), primary::record)
                : DONE;
    }

    /** See {@link LocalSlots#refuseNew}. */
    public CompletionStage<Void> refuseLocal(long sinceNanos) {
        LocalSlots watched = local;
        return watched == null ? DONE : after(DONE, () -> watched.refuseNew(sinceNanos));
    }

    private CompletionStage<Void> after(CompletionStage<Void> condition, Periodic.Task task) {
        return condition.thenRunAsync(
                () -> {
                    try {
                        task.run();
                    } catch (IOException e) {
                        LOG.warnf(
                                "A session ends, because the replication slots could not be recorded: cause=%s",
                                e.getMessage());
                        throw new UncheckedIOException(e);
                    }
                },
                workers);
    }

    /** Answers a peer that fetches this node's anchor. */
    public CompletionStage<byte[]> answer(PeerCalls.Kind kind, byte[] request) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return kind == PeerCalls.Kind.ANCHOR_OPEN ? transfer.offer(request) : transfer.part(request);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                workers);
    }

    // ---- state

    /** Whether the cluster has logical slots, as far as this node knows. */
    public boolean exist() {
        SlotRole current = role;
        return current != null && !current.state().slots().isEmpty();
    }

    /** Whether this node's standby could restore the slots. */
    public AnchorReport.Coverage coverage() {
        if (role instanceof StandbySlots standby) {
            return standby.coverage();
        }
        return keepsAnchor() ? AnchorReport.Coverage.UNKNOWN : AnchorReport.Coverage.NO_SLOTS;
    }

    /** The report for the leader, with the {@code catalog_xmin} of the standby's feedback. */
    public AnchorReport report(long catalogXmin) {
        long position = role instanceof StandbySlots standby ? standby.anchorPosition() : 0;
        return keepsAnchor()
                ? new AnchorReport(
                        coverage(), position, catalogXmin, server.files().usableBytes())
                : AnchorReport.NONE;
    }

    /** The slots and the recent losses as far as this node knows them, by name. */
    public List<SlotStatus> status() {
        SlotRole current = role;
        return current == null
                ? List.of()
                : current.state().status(progress.decided().point().end());
    }

    /** What the primary cannot do for the slots. */
    public List<Warning> warnings() {
        LocalSlots watched = local;
        List<Warning> all = new ArrayList<>(watched == null ? List.of() : watched.warnings());
        if (role instanceof PrimarySlots primary) {
            all.addAll(primary.warnings());
        }
        return all;
    }

    /** The slot that a planned handover would lose, if any. */
    public Optional<String> obstacle() {
        return Optional.ofNullable(local).flatMap(LocalSlots::obstacle);
    }

    /** Sets the listener that runs when the {@link #status} may have changed. */
    public void onRefresh(Runnable next) {
        listener = next;
    }

    @Override
    public void close() {
        periodic.close();
        transfer.close();
    }

    /** Waits for the threads, which write into the node's folder. Call it after {@link #close}, when PostgreSQL has stopped. */
    public void awaitEnd() throws InterruptedException {
        periodic.closeAndWait(END_MAX);
    }
}
