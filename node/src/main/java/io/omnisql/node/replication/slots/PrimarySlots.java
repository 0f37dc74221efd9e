package io.omnisql.node.replication.slots;

import io.omnisql.base.health.Warning;
import io.omnisql.node.postgres.guard.SlotGuard;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Restores the slots of one run of the primary, and then keeps their record up to date. If it cannot be written, the slots still work and
 * can be dropped. Thread-safe; methods block unless they say otherwise.
 */
final class PrimarySlots implements SlotRole {
    private static final Logger LOG = Logger.getLogger(PrimarySlots.class);
    private static final Duration WRITE_PERIOD = Duration.ofSeconds(1);
    private static final Duration POLL = Duration.ofMillis(20);

    /** Members keep anchors for this long after a request that could have created the first slot. */
    private static final Duration EXPECTATION = Duration.ofMinutes(1);

    /** The longest waits for the members' anchors, before and after the creation of a slot. */
    private static final Duration PREPARATION_MAX = Duration.ofSeconds(5);

    private static final Duration COVERAGE_MAX = Duration.ofSeconds(15);

    /** See {@link SlotRecorder#SlotRecorder}. */
    private static final Duration HOLD_MAX = Duration.ofMinutes(1);

    private static final String TOO_MUCH_WAL = "the slot kept too much WAL";

    private static final Warning UNREAD = new Warning(
            "slots_not_restored",
            "The leader cannot read its table of replication slots, so all feeds wait."
                    + " End the prepared transaction that locks pg_omnisql_slots.state; the log has the cause");

    private static final Warning UNWRITTEN = new Warning(
            "slots_not_recorded",
            "The leader cannot write its table of replication slots, so a failover can lose them."
                    + " Look for exhausted transaction ids, or a lock on pg_omnisql_slots.state; the log has the cause");

    private static final Warning NO_ANCHOR = new Warning(
            "slots_without_anchor",
            "The leader cannot create its anchor slot, so members cannot repair theirs."
                    + " Drop a slot or raise max_replication_slots; the log has the cause");

    /** A consumer can confirm any position, also one beyond the WAL. */
    private static final String SLOTS = """
            SELECT slot_name, datoid, plugin, failover, two_phase, confirmed_flush_lsn IS NOT NULL,
                least(coalesce(confirmed_flush_lsn, restart_lsn), pg_current_wal_flush_lsn()) - '0/0'
            FROM pg_replication_slots
            WHERE slot_type = 'logical' AND NOT temporary AND invalidation_reason IS NULL AND slot_name <> ? ORDER BY slot_name""";

    private static final String INVALIDATED =
            "SELECT slot_name, invalidation_reason FROM pg_replication_slots WHERE invalidation_reason IS NOT NULL";

    private static final String HAS_CONSUMER =
            "SELECT count(*) > 0 FROM pg_stat_activity WHERE backend_type = 'walsender' AND datid IS NOT NULL";

    private final PostgresServer server;
    private final Anchor anchor;
    private final SlotRecorder recorder;
    private final Supplier<List<AnchorReport>> members;
    private final int timeline;

    /** The losses that the state lacks. */
    private final Queue<SlotState.Loss> newLosses = new ConcurrentLinkedQueue<>();

    /** The slots that were dropped before the takeover could read the table. */
    private final Set<String> droppedUnread = ConcurrentHashMap.newKeySet();

    private volatile SlotState state = SlotState.EMPTY;
    private volatile CompletableFuture<Void> restored = CompletableFuture.completedFuture(null);

    /** The history of a takeover that must be repeated; null otherwise. */
    private volatile @Nullable List<Integer> unfinished;

    private volatile boolean lacksAnchor;
    private volatile boolean isClosed;
    private volatile long preparedNanos = System.nanoTime();
    private volatile long coveredNanos = System.nanoTime();
    private volatile long expectedUntilNanos = System.nanoTime();

    // Guarded by this.
    private long writeNanos = System.nanoTime();
    private boolean mayHaveAnchor = true;

    private record Found(SlotState.Slot slot, boolean isFinished) {}

    /** @param members returns the reports of the other nodes that keep anchors */
    PrimarySlots(PostgresServer server, Anchor anchor, Supplier<List<AnchorReport>> members, int timeline) {
        this(server, anchor, members, timeline, HOLD_MAX);
    }

    PrimarySlots(
            PostgresServer server,
            Anchor anchor,
            Supplier<List<AnchorReport>> members,
            int timeline,
            Duration holdMax) {
        this.server = server;
        this.anchor = anchor;
        this.recorder = new SlotRecorder(server.queries(), timeline, holdMax);
        this.members = members;
        this.timeline = timeline;
    }

    /**
     * Creates the slots of the table and starts to advance them. Must run before clients are admitted. After a failure {@link #refresh}
     * repeats it. Until then the anchor keeps what the slots need, and requests that use slots fail.
     *
     * @param history the earlier timelines, the oldest first. A table of any other one has come with a restored backup
     */
    synchronized void takeOver(List<Integer> history) {
        try {
            restoreAll(history);
            unfinished = null;
        } catch (IOException e) {
            if (unfinished == null) {
                LOG.warnf("The replication slots are not restored yet, retrying: cause=%s", e.getMessage());
            }
            unfinished = history;
        }
    }

    private void restoreAll(List<Integer> history) throws IOException {
        requireOpen();
        newLosses.clear();
        long released = new FloorOrigin(server.queries()).position();
        SlotState stored = recorder.read();
        boolean isOfThisCluster = stored.timeline() == timeline || history.contains(stored.timeline());
        state = isOfThisCluster ? stored : SlotState.EMPTY;
        var restoration = new SlotRestoration(server, () -> isClosed);
        List<SlotState.Slot> present = new ArrayList<>();
        for (SlotState.Slot slot : state.slots()) {
            if (restore(restoration, slot, history, released)) {
                present.add(slot);
            }
        }
        List<SlotState.Loss> losses = dropLost();
        SlotState valid = state.from(released);
        List<SlotState.Slot> kept =
                valid.slots().stream().filter(present::contains).toList();
        SlotState next = next(kept.isEmpty() ? 0 : valid.floor(), kept, losses);
        if (next.needsAnchors() || !next.equals(stored)) {
            store(next, losses);
        }
        restored = CompletableFuture.allOf(present.stream()
                .map(slot ->
                        restoration.advance(slot, failure -> lost(slot.name(), String.valueOf(failure.getMessage()))))
                .toArray(CompletableFuture[]::new));
    }

    /** Returns whether the slot is kept. On its own timeline the primary still has its slots, but a crash may have moved them back. */
    private boolean restore(SlotRestoration restoration, SlotState.Slot slot, List<Integer> history, long released)
            throws IOException {
        Optional<String> database = restoration.databaseOf(slot);
        if (database.isEmpty()) {
            return false;
        }
        Optional<String> obstacle = obstacleTo(slot, history, released);
        if (obstacle.isPresent()) {
            lost(slot.name(), obstacle.get());
            return false;
        }
        try {
            if (state.timeline() != timeline) {
                restoration.copy(slot, database.get());
            }
            return true;
        } catch (IOException e) {
            lost(slot.name(), String.valueOf(e.getMessage()));
            return false;
        }
    }

    /** Why this primary cannot have the slot; empty if it can. */
    private Optional<String> obstacleTo(SlotState.Slot slot, List<Integer> history, long released) throws IOException {
        if (!server.hasLogicalWal()) {
            return Optional.of("the leader's wal_level was not logical");
        }
        if (droppedUnread.contains(slot.name())) {
            return Optional.of(TOO_MUCH_WAL);
        }
        if (state.timeline() == timeline) {
            return Optional.empty();
        }
        if (state.timeline() != history.getLast()) {
            // Its vacuum may have removed catalog rows of a client's database, which invalidates no anchor.
            return Optional.of("an earlier leader did not keep the slot");
        }
        if (slot.position() < released) {
            return Optional.of("the previous leader could not write the table of slots");
        }
        if (slot.definition().twoPhase()) {
            return Optional.of("a slot with two_phase does not survive a change of the leader");
        }
        long position = anchor.position();
        if (position == 0) {
            return Optional.of("the new leader had no valid anchor slot");
        }
        return position > slot.position()
                ? Optional.of("the new leader lacked the WAL that the slot needs")
                : Optional.empty();
    }

    /** Gives a slot up with the next write of the table. If the cause is the end of this primary, there is none. Does not block. */
    private void lost(String name, String cause) {
        newLosses.add(new SlotState.Loss(name, cause, System.currentTimeMillis()));
    }

    /** Drops the slots that could fill the disk, here or at a member with so much free space. Slots that are still advancing stay. */
    void dropHarmful(long membersFreeBytes) throws IOException {
        var guard = new SlotGuard(server);
        if (unfinished != null) {
            droppedUnread.addAll(guard.run(membersFreeBytes, true));
        } else if (restored.isDone()) {
            List<String> recorded =
                    state.slots().stream().map(SlotState.Slot::name).toList();
            for (String name : guard.run(membersFreeBytes, false)) {
                if (recorded.contains(name)) {
                    dropped(name);
                }
            }
        }
    }

    private synchronized void dropped(String name) throws IOException {
        var loss = new SlotState.Loss(name, TOO_MUCH_WAL, System.currentTimeMillis());
        List<SlotState.Slot> others =
                state.slots().stream().filter(slot -> !slot.name().equals(name)).toList();
        store(next(state.floor(), others, List.of(loss)), List.of());
    }

    private List<SlotState.Loss> dropLost() throws IOException {
        List<SlotState.Loss> losses = List.copyOf(newLosses);
        for (SlotState.Loss loss : losses) {
            SlotGuard.drop(server.queries(), loss.name());
            LOG.errorf(
                    "Replication slot lost, its consumer needs a new slot and a new copy of the data: slot=%s cause=%s",
                    loss.name(), loss.cause());
        }
        return losses;
    }

    /** Completes when the slots have reached their positions. Does not block. */
    CompletableFuture<Void> restored() {
        return restored.copy();
    }

    /** Whether the slots exist at their positions, or are lost. Does not block. */
    private boolean isRestored() {
        return unfinished == null && restored.isDone();
    }

    /** Whether the takeover or a write must be repeated. Does not block. */
    boolean isBehind() {
        return unfinished != null || recorder.isFailing();
    }

    /** Does not block. */
    List<Warning> warnings() {
        if (isBehind()) {
            return List.of(unfinished != null ? UNREAD : UNWRITTEN);
        }
        return lacksAnchor ? List.of(NO_ANCHOR) : List.of();
    }

    /** Before a request that may create a slot: lets the members create their anchors, so that these are older. */
    void prepare() throws IOException {
        expectedUntilNanos = System.nanoTime() + EXPECTATION.toNanos();
        update();
        awaitMembers(preparedNanos, member -> member.position() != 0);
    }

    /**
     * After such a request: writes the table, and waits until the members could restore a new slot. Fails if the table lacks a slot that
     * this request may have created, because a failover would lose it without a report.
     */
    void record() throws IOException {
        update();
        if (recorder.isFailing() && System.nanoTime() - coveredNanos < 0 && recorder.lacksSlotOf(state)) {
            throw new IOException("The table of replication slots cannot be written");
        }
        awaitMembers(coveredNanos, member -> state.isCoveredBy(member.position()));
    }

    /** A member that is late does not fail the request. It repairs its anchor, and avoids the leadership until then. */
    private void awaitMembers(long deadlineNanos, Predicate<AnchorReport> condition) {
        while (!isClosed
                && !recorder.isFailing()
                && System.nanoTime() - deadlineNanos < 0
                && !members.get().stream().allMatch(condition)) {
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    @Override
    public SlotState state() {
        return state;
    }

    @Override
    public void refresh() throws IOException {
        List<Integer> history = unfinished;
        if (history != null) {
            takeOver(history);
        } else if (restored.isDone()) {
            update();
        }
        if (state.needsAnchors() && !isBehind() && members.get().stream().anyMatch(member -> member.position() == 0)) {
            logStandbySnapshot();
        }
    }

    private synchronized void update() throws IOException {
        requireOpen();
        if (!isRestored()) {
            throw new IOException("The replication slots are not restored yet");
        }
        List<SlotState.Loss> losses = dropLost();
        SlotState next = observe(losses);
        Optional<SlotState.Slot> oldest = next.oldest();
        if (oldest.isPresent() && !next.isCoveredBy(anchor.position())) {
            copyAnchor(oldest.get());
            next = observe(losses); // The slot may have advanced before the copy.
        } else {
            lacksAnchor = false;
        }
        long now = System.nanoTime();
        if (next.needsAnchors() && !state.needsAnchors()) {
            preparedNanos = now + PREPARATION_MAX.toNanos();
        }
        if (!state.definitions().containsAll(next.definitions())) {
            coveredNanos = now + COVERAGE_MAX.toNanos();
        }
        boolean isUrgent = next.needsAnchors() != state.needsAnchors()
                || !next.definitions().equals(state.definitions())
                || !losses.isEmpty();
        if (isUrgent || (now - writeNanos >= 0 && (recorder.isFailing() || !next.equals(state)))) {
            store(next, losses);
        }
        if (mayHaveAnchor && !state.needsAnchors() && recorder.floor() == 0) {
            anchor.drop();
            mayHaveAnchor = false;
        }
    }

    /** Clients can take all places for slots. They must then still be able to drop one. */
    private void copyAnchor(SlotState.Slot oldest) {
        mayHaveAnchor = true;
        try {
            anchor.copyFrom(oldest.name());
            lacksAnchor = false;
        } catch (IOException e) {
            if (!lacksAnchor) {
                LOG.warnf("The anchor slot cannot be created, retrying: cause=%s", e.getMessage());
            }
            lacksAnchor = true;
        }
    }

    /** The end of the WAL is read first, so a slot that the list lacks begins after it. */
    private SlotState observe(List<SlotState.Loss> losses) throws IOException {
        long walEnd = server.queries().single("SELECT pg_current_wal_flush_lsn() - '0/0'", row -> row.getLong(1));
        List<Found> found = server.queries().list(SLOTS, PrimarySlots::found, Names.ANCHOR_SLOT);
        boolean needsAnchors = !found.isEmpty() || expectsSlot();
        long floor = found.stream().mapToLong(each -> each.slot.position()).reduce(walEnd, Math::min);
        List<SlotState.Slot> slots =
                found.stream().filter(Found::isFinished).map(Found::slot).toList();
        return next(
                needsAnchors ? floor : 0,
                slots,
                Stream.concat(losses.stream(), invalidated(slots).stream()).toList());
    }

    /** Members learn of an expectation only from the table. Without it, a consumer that reconnects would keep just this anchor. */
    private boolean expectsSlot() throws IOException {
        return !recorder.isFailing()
                && (System.nanoTime() - expectedUntilNanos < 0
                        || (state.needsAnchors() && server.queries().single(HAS_CONSUMER, row -> row.getBoolean(1))));
    }

    /** The recorded slots that PostgreSQL has invalidated. They stay at this primary, so that their consumers get its error. */
    private List<SlotState.Loss> invalidated(List<SlotState.Slot> valid) throws IOException {
        Set<String> gone =
                state.slots().stream().map(SlotState.Slot::name).collect(Collectors.toCollection(HashSet::new));
        valid.forEach(slot -> gone.remove(slot.name()));
        if (gone.isEmpty()) {
            return List.of();
        }
        long now = System.currentTimeMillis();
        return server
                .queries()
                .list(
                        INVALIDATED,
                        row -> new SlotState.Loss(
                                row.getString(1), "PostgreSQL has invalidated the slot: " + row.getString(2), now))
                .stream()
                .filter(loss -> gone.contains(loss.name()))
                .toList();
    }

    private static Found found(ResultSet row) throws SQLException {
        var definition = new SlotState.Definition(
                row.getString(1), row.getLong(2), row.getString(3), row.getBoolean(4), row.getBoolean(5));
        return new Found(new SlotState.Slot(definition, row.getLong(7)), row.getBoolean(6));
    }

    private SlotState next(long floor, List<SlotState.Slot> slots, List<SlotState.Loss> added) {
        List<SlotState.Loss> losses = SlotState.recent(
                Stream.concat(state.losses().stream(), added.stream()).toList());
        return floor == 0 && losses.isEmpty() ? SlotState.EMPTY : new SlotState(timeline, floor, slots, losses);
    }

    private void store(SlotState next, List<SlotState.Loss> losses) throws IOException {
        requireOpen();
        recorder.store(next);
        state = next;
        newLosses.removeAll(losses);
        writeNanos = System.nanoTime() + WRITE_PERIOD.toNanos();
        if (recorder.isFailing()) {
            expectedUntilNanos = System.nanoTime(); // Otherwise it would cause the next failure.
        }
    }

    private void requireOpen() throws IOException {
        if (isClosed) {
            throw new IOException("The primary's term has ended");
        }
    }

    @Override
    public void maintainAnchor() throws IOException {
        long floor = recorder.floor();
        if (floor != 0 && isRestored() && anchor.advance(floor)) {
            logStandbySnapshot();
        }
    }

    /** A slot can begin, and release WAL, only at such a record. */
    private void logStandbySnapshot() throws IOException {
        server.queries().execute("SELECT pg_log_standby_snapshot()");
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
