package io.omnisql.router.transaction;

import static java.util.Objects.requireNonNull;

import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Modes;
import io.omnisql.router.catalog.Refusal;
import io.omnisql.router.change.SchemaChange;
import io.omnisql.router.code.SchemaCode;
import io.omnisql.router.commit.Participant;
import io.omnisql.router.commit.TwoPhaseCommit;
import io.omnisql.router.snapshot.CommitBarrier;
import io.omnisql.router.snapshot.SnapshotMode;
import io.omnisql.router.state.SessionParameters;
import io.omnisql.router.state.Shared;
import io.omnisql.router.state.Target;
import io.omnisql.router.state.Targets;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Errors;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The parts of a client's transaction in the groups. A part begins when a statement first needs its group, or with the common snapshot. */
public final class Transaction {
    /** No group can see a deadlock that spans several. */
    public static final String LOCK_TIMEOUT = "5s";

    /** The lock timeout for clients' statements. The odd value lets {@link CodeSettings} notice when code sets five seconds itself. */
    private static final String OWN_LOCK_TIMEOUT = "5001ms";

    private static final String ATTEMPT = "omnisql_attempt";
    private static final int SAVEPOINTS_MAX = 10_000;

    /** Deferred constraints wait for locks during the commit. */
    private static final String HAS_WRITTEN = """
            SELECT pg_catalog.pg_current_xact_id_if_assigned() IS NOT NULL, pg_catalog.pg_my_temp_schema() <> 0,
                   CASE pg_catalog.current_setting('lock_timeout') WHEN '0' THEN pg_catalog.set_config('lock_timeout', '%s', true) END""".formatted(LOCK_TIMEOUT);

    private static final SqlError SNAPSHOT_AFTER_LOCK = SqlError.withHint(
            SqlState.SERIALIZATION_FAILURE,
            "the router could not take a common snapshot of all groups after LOCK",
            "Repeat the transaction.");

    /** The isolation level and the access mode, as BEGIN takes them. */
    record Mode(String isolation, boolean isReadOnly, boolean isDeferrable) {
        boolean isSerializable() {
            return isolation.equals("serializable");
        }

        /** For a session with these settings. */
        String begin(Map<String, String> settings) {
            String writable = "on".equals(settings.get("default_transaction_read_only")) ? " READ WRITE" : "";
            return "BEGIN ISOLATION LEVEL " + isolation + (isReadOnly ? " READ ONLY" : writable)
                    + (isDeferrable ? " DEFERRABLE" : "");
        }
    }

    private record Savepoint(String name, SchemaChange.@Nullable Mark mark, Subtransaction after) {}

    private static final class Part {
        private final Target target;

        /** How many of the client's savepoints it has. It has done nothing since the next one. */
        private int depth;

        private boolean isInAttempt;

        /** False while it only keeps the common snapshot. Then the transaction can commit without it. */
        private boolean isUsed;

        /** False while it has run only statements that go to all groups, such as LOCK and DDL. */
        private boolean isQueried;

        private boolean mayHaveNotified;

        Part(Target target) {
            this.target = target;
        }
    }

    /** How the snapshots of the parts relate. */
    private sealed interface Snapshot {
        /** No part has one. Only LOCK, or SET in a confined session, can have begun parts. */
        record Pending() implements Snapshot {}

        /** Each part takes its own. */
        record Separate() implements Snapshot {}

        /** All groups have a part. */
        record Common() implements Snapshot {}

        /** One group can be used. A second one gets this error. */
        record Failed(SqlError error) implements Snapshot {}

        /** It has failed after LOCK. The locks are gone, so no group can be used. */
        record Lost() implements Snapshot {}
    }

    /** Begins a part in every group. */
    private final class AllParts implements CommitBarrier.Snapshots {
        private final Map<String, String> settings;
        private final boolean hasLocks = !parts.isEmpty();
        private boolean isTaken;

        AllParts(Map<String, String> settings) {
            this.settings = settings;
        }

        @Override
        public void prepare(List<Integer> groups) throws IOException {
            if (!hasLocks) {
                endParts();
            } else if (isTaken) { // Only a new transaction gets a new snapshot.
                throw new SqlFailure(SNAPSHOT_AFTER_LOCK);
            }
            for (int group : groups) {
                if (!has(group)) {
                    parts.put(group, begin(group, settings));
                }
            }
        }

        @Override
        public void take() throws IOException {
            isTaken = true;
            Backend.executeAll(sessions(), CommitBarrier.CURRENT + "SELECT");
        }
    }

    private final Shared shared;
    private final Targets targets;
    private final SortedMap<Integer, Part> parts = new TreeMap<>();
    private final List<Savepoint> savepoints = new ArrayList<>();
    private final Scans scans;
    private final TransactionTime time;
    private OptionalInt groupOfId = OptionalInt.empty();
    private Mode mode;
    private Snapshot snapshot = new Snapshot.Pending();
    private @Nullable SchemaChange change;
    private @Nullable SchemaCode changedCode;
    private boolean mayHaveWritten;
    private boolean mayHaveLostNotifications;
    private boolean hasOwnTimeout;
    private boolean hasLockedReferenceRows;

    Transaction(Shared shared, Targets targets, Mode mode, Instant start) {
        this.shared = shared;
        this.targets = targets;
        this.mode = mode;
        this.scans = new Scans(this, shared.memory());
        this.time = new TransactionTime(shared, this, start);
    }

    /** Passes a SET TRANSACTION on to the parts that have begun. */
    void setMode(Mode changed, String statement) throws IOException {
        mode = changed;
        for (Part part : parts.values()) {
            releaseAttempt(part);
            addSavepoints(part);
            part.target.backend().execute(statement);
        }
    }

    /** Whether all its statements in a group have the snapshot of the first. */
    public boolean keepsSnapshot() {
        return mode.isSerializable() || mode.isolation.equals("repeatable read");
    }

    /** Whether it has one snapshot of all groups for all its statements. */
    public boolean hasCommonSnapshot() {
        return snapshot instanceof Snapshot.Common;
    }

    /** The groups in which it has a part. */
    List<Integer> groups() {
        return List.copyOf(parts.keySet());
    }

    /** The groups in which the client's statements may have used rows. */
    List<Integer> queriedGroups() {
        return parts.entrySet().stream()
                .filter(part -> part.getValue().isQueried)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Whether it has a part in this group. */
    public boolean has(int group) {
        return parts.containsKey(group);
    }

    /** Whether a lock timeout is the router's, and so stands for a deadlock. */
    boolean hasOwnTimeout() {
        return hasOwnTimeout;
    }

    /**
     * Takes the common snapshot of a REPEATABLE READ transaction, if this is its first statement but LOCK and the settings ask for one.
     *
     * @param isAcross whether the statement needs several groups. Any other does not wait for a group that is known to be down
     */
    public void takeSnapshot(Map<String, String> settings, boolean isAcross) {
        if (snapshot instanceof Snapshot.Lost) {
            throw new SqlFailure(SNAPSHOT_AFTER_LOCK);
        }
        if (!(snapshot instanceof Snapshot.Pending)) {
            return;
        }
        if (!keepsSnapshot() || mode.isSerializable() || !SnapshotMode.isCommon(settings)) {
            snapshot = new Snapshot.Separate();
            return;
        }
        var all = new AllParts(settings);
        try {
            for (int group : shared.catalog().layout().groups()) {
                if (!isAcross && !shared.groups().isUp(group)) {
                    throw Groups.unavailable(group, "it was down when the transaction needed a snapshot of all groups");
                }
            }
            shared.barrier().run(all);
            snapshot = new Snapshot.Common();
        } catch (IOException | SqlFailure e) {
            endParts();
            SqlError error = e instanceof SqlFailure failure ? failure.error() : Errors.lost(e);
            if (all.hasLocks) {
                snapshot = new Snapshot.Lost();
                throw new SqlFailure(error);
            }
            snapshot = new Snapshot.Failed(error);
        }
        targets.checkNotCancelled();
    }

    /** Whether its next query takes the snapshot for all further statements. */
    public boolean isBeforeSnapshot() {
        return keepsSnapshot() && snapshot instanceof Snapshot.Pending;
    }

    /**
     * The sessions for a LOCK while {@link #isBeforeSnapshot}. They run no query, so the snapshot will have the writes that LOCK waits for.
     */
    public List<Target> joinToLock(List<Integer> groups, Map<String, String> settings) throws IOException {
        long count = Stream.concat(parts.keySet().stream(), groups.stream())
                .distinct()
                .count();
        Map<String, String> wanted = withLockTimeout(settings, count);
        List<Target> joined = new ArrayList<>();
        for (int group : groups) {
            Part part = use(group, wanted);
            part.target.settings().applyWithoutSnapshot(wanted);
            joined.add(part.target);
        }
        return joined;
    }

    /** The session in a group, in this transaction, with these settings. */
    public Target join(int group, Map<String, String> settings) throws IOException {
        takeSnapshot(settings, settings.containsKey(Modes.MODE));
        Target target = use(group, settings).target;
        target.settings().apply(withLockTimeout(settings));
        return target;
    }

    /**
     * Like {@link #join}, for a query without tables, which leaves a SERIALIZABLE transaction the choice of its one group. As its first query it
     * takes the snapshot, so it does that in each group that is up.
     */
    public Target joinWithoutRows(int group, Map<String, String> settings) throws IOException {
        takeSnapshot(settings, false);
        boolean isFirstQuery = parts.values().stream().noneMatch(part -> part.isQueried);
        for (int each : shared.catalog().layout().groups()) {
            if (!has(each) && (each == group || (isFirstQuery && shared.groups().isUp(each)))) {
                Part begun = begin(each, settings);
                parts.put(each, begun);
                begun.target.backend().execute("SELECT");
            }
        }
        Part part = requireNonNull(parts.get(group));
        releaseAttempt(part);
        addSavepoints(part);
        part.target.settings().apply(settings);
        return part.target;
    }

    /** As {@link #join}, for several groups. All get the lock timeout, also the first. */
    public SortedMap<Integer, Target> joinAll(Collection<Integer> groups, Map<String, String> settings)
            throws IOException {
        SortedMap<Integer, Target> all = useAll(groups, settings);
        for (Target target : all.values()) {
            target.settings().apply(withLockTimeout(settings));
        }
        return all;
    }

    /** Like {@link #joinAll}, but the caller must apply the settings, {@link #withLockTimeout(Map)}. */
    public SortedMap<Integer, Target> useAll(Collection<Integer> groups, Map<String, String> settings)
            throws IOException {
        takeSnapshot(settings, true);
        SortedMap<Integer, Target> all = new TreeMap<>();
        for (int group : groups) {
            all.put(group, use(group, settings).target);
        }
        return all;
    }

    private Part use(int group, Map<String, String> settings) throws IOException {
        mayHaveWritten |= !mode.isReadOnly();
        boolean isQuery = !settings.containsKey(Modes.MODE);
        if (isQuery && mode.isSerializable()) {
            checkQueriesOnly(group);
        }
        Part part = parts.get(group);
        if (part == null) {
            if (!parts.isEmpty()) {
                checkFurtherPart();
            }
            part = begin(group, settings);
            parts.put(group, part);
        }
        targets.reviseIfWriting(group);
        part.isUsed = true;
        part.isQueried |= isQuery;
        followSavepoints(part);
        return part;
    }

    private void followSavepoints(Part part) throws IOException {
        if (part.depth < savepoints.size()) {
            releaseAttempt(part);
            addSavepoints(part);
        }
    }

    /** These settings with the router's lock timeout, if the transaction uses several groups and the client has set none. */
    public Map<String, String> withLockTimeout(Map<String, String> settings) {
        return withLockTimeout(settings, usedSessions().size());
    }

    private Map<String, String> withLockTimeout(Map<String, String> settings, long usedGroups) {
        hasOwnTimeout =
                usedGroups > 1 && settings.getOrDefault("lock_timeout", "0").equals("0");
        return hasOwnTimeout ? SessionParameters.with(settings, "lock_timeout", OWN_LOCK_TIMEOUT) : settings;
    }

    private List<Backend> sessions() {
        return parts.values().stream().map(part -> part.target.backend()).toList();
    }

    private List<Backend> usedSessions() {
        return parts.values().stream()
                .filter(part -> part.isUsed)
                .map(part -> part.target.backend())
                .toList();
    }

    /** Throws 40001 if a table that it has read was rewritten after the snapshot, and so may have looked empty. */
    public void checkNotRewritten() throws IOException {
        Backend.executeAll(usedSessions(), "SELECT omnisql.check_not_rewritten()");
    }

    private void checkQueriesOnly(int group) {
        if (parts.entrySet().stream().anyMatch(part -> part.getKey() != group && part.getValue().isQueried)) {
            throw Sql.unsupported(
                    "a SERIALIZABLE transaction cannot use more than one group",
                    "Use REPEATABLE READ with row locks, or set omnisql.shard_key.");
        }
    }

    private void checkFurtherPart() {
        switch (snapshot) {
            case Snapshot.Failed(SqlError error) -> throw new SqlFailure(error);
            case Snapshot.Lost _ -> throw new SqlFailure(SNAPSHOT_AFTER_LOCK);
            case Snapshot.Common _ -> throw Refusal.moved(); // The group is newer than the snapshot.
            case Snapshot.Pending _, Snapshot.Separate _ -> {}
        }
    }

    /** A session that was lost while it was idle is replaced. */
    private Part begin(int group, Map<String, String> settings) throws IOException {
        for (int attempt = 1; ; attempt++) {
            Target target = targets.group(group);
            try {
                target.settings().apply(settings);
                target.backend().execute(mode.begin(settings));
                return new Part(target);
            } catch (IOException e) {
                if (attempt == 2) {
                    throw e;
                }
            } catch (SqlFailure e) {
                target.backend().rollBack();
                throw e;
            }
        }
    }

    private void addSavepoints(Part part) throws IOException {
        for (; part.depth < savepoints.size(); part.depth++) {
            part.target.backend().execute("SAVEPOINT omnisql_" + part.depth);
            part.target.settings().savepoint(part.depth);
        }
    }

    /** Lets {@link #undoAttempt} take back the next statement of a part. */
    public void beginAttempt(int group) throws IOException {
        Part part = requireNonNull(parts.get(group));
        part.target.backend().execute((part.isInAttempt ? "RELEASE " + ATTEMPT + "; " : "") + "SAVEPOINT " + ATTEMPT);
        part.isInAttempt = true;
    }

    /** Takes back the last statement of a part; without {@link #beginAttempt} that was its first, and the part ends. */
    public void undoAttempt(int group) throws IOException {
        Part part = requireNonNull(parts.get(group));
        if (part.isInAttempt) {
            part.target.backend().execute("ROLLBACK TO " + ATTEMPT);
        } else {
            part.target.backend().rollBack();
            parts.remove(group);
        }
    }

    private static void releaseAttempt(Part part) throws IOException {
        if (part.isInAttempt) {
            part.isInAttempt = false;
            part.target.backend().execute("RELEASE " + ATTEMPT);
        }
    }

    void savepoint(String name) {
        if (savepoints.size() == SAVEPOINTS_MAX) {
            throw new SqlFailure(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "a transaction can have at most " + SAVEPOINTS_MAX + " savepoints");
        }
        savepoints.add(
                new Savepoint(name, change == null ? null : change.mark(), new Subtransaction(subtransaction())));
    }

    void release(String name) throws IOException {
        int index = indexOf(name);
        savepoints.subList(index, savepoints.size()).clear();
        for (Part part : parts.values()) {
            if (part.depth > index) {
                part.target.backend().execute("RELEASE omnisql_" + index);
                part.depth = index;
                part.isInAttempt = false;
            }
        }
    }

    void rollBackTo(String name) throws IOException {
        int index = indexOf(name);
        Savepoint reached = savepoints.get(index);
        reached.after.rollBack();
        savepoints.subList(index, savepoints.size()).clear();
        savepoints.add(new Savepoint(name, reached.mark, new Subtransaction(subtransaction())));
        for (Part part : parts.values()) {
            if (part.depth > index) {
                part.target.backend().execute("ROLLBACK TO omnisql_" + index);
                part.target.settings().rolledBack(index);
                part.depth = index + 1;
                part.isInAttempt = false;
            }
        }
        if (change != null) {
            change.rollBackTo(reached.mark);
            changedCode = null;
        }
    }

    private int indexOf(String name) {
        int index = savepoints.stream().map(Savepoint::name).toList().lastIndexOf(name);
        if (index < 0) {
            throw Sql.unsupported("the router cannot read the name of this savepoint", "Use a plain name.");
        }
        return index;
    }

    /** The innermost one. */
    Subtransaction subtransaction() {
        return savepoints.isEmpty() ? Subtransaction.TOP : savepoints.getLast().after;
    }

    /** The cursors that postgres_fdw has open in it. */
    public Scans scans() {
        return scans;
    }

    /** Its value of {@code now()}. */
    public TransactionTime time() {
        return time;
    }

    /** The session of a part that has begun, for a query of the router. */
    Backend sessionIn(int group) throws IOException {
        Part part = requireNonNull(parts.get(group));
        followSavepoints(part);
        return part.target.backend();
    }

    /** A statement may have asked this group for the id of its part. Throws 0A000 if the client may know another part's id. */
    public void noteUseOfId(int group) {
        if (groupOfId.orElse(group) != group) {
            throw Sql.unsupported(
                    "the transaction has another id in each group, and has already used that of group "
                            + groupOfId.getAsInt(),
                    "Identify it by a value of your own, such as a UUID in a custom setting.");
        }
        groupOfId = OptionalInt.of(group);
    }

    /** A statement may have locked rows of a reference table, which it does only in group 1. */
    public void noteLockOfReferenceRows() {
        hasLockedReferenceRows = true;
    }

    /** Whether any statement may have done that. */
    public boolean hasLockedReferenceRows() {
        return hasLockedReferenceRows;
    }

    /** Whether the client has an open savepoint. */
    public boolean hasSavepoints() {
        return !savepoints.isEmpty();
    }

    /** The change of the schema in this transaction. The first call waits for the lock. */
    public SchemaChange change() throws IOException {
        changedCode = null;
        if (change == null) {
            change = new SchemaChange(shared.catalog(), shared.engine(), targets.role());
        }
        return change;
    }

    /** The stored code, with the definitions of this transaction. */
    public SchemaCode code() throws IOException {
        Part first = parts.get(Layout.FIRST_GROUP);
        if (change == null || first == null || change.mark().steps() == 0) {
            return shared.engine().code();
        }
        if (changedCode == null) {
            changedCode = SchemaCode.read(first.target.backend());
        }
        return changedCode;
    }

    /** The change of the schema, if one has begun. */
    public Optional<SchemaChange> begunChange() {
        return Optional.ofNullable(change);
    }

    /** Whether it is READ ONLY. */
    public boolean isReadOnly() {
        return mode.isReadOnly();
    }

    /** Whether its isolation level is SERIALIZABLE. */
    public boolean isSerializable() {
        return mode.isSerializable();
    }

    /** Commits in all groups or in none, and returns as {@link TwoPhaseCommit#run}. */
    boolean commit() throws IOException {
        try {
            List<Participant> writers = writers();
            if (writers.size() > 1) {
                shared.counts().twoPhase().increment();
            }
            boolean isComplete = change == null ? TwoPhaseCommit.run(shared.groups(), writers) : change.commit(writers);
            commitReaders();
            return isComplete;
        } finally {
            rollBack();
        }
    }

    /** The query for this also proves that each group's transaction is still open, with its locks. */
    private List<Participant> writers() throws IOException {
        List<Participant> all = parts.entrySet().stream()
                .filter(part -> part.getValue().isUsed)
                .map(part ->
                        new Participant(part.getKey(), part.getValue().target.backend()))
                .toList();
        if (all.stream().anyMatch(part -> part.session().isClosed())) {
            throw new IOException("a group has ended the session");
        }
        if (all.stream().anyMatch(this::notifiesInRemovedGroup)) {
            throw Refusal.moved();
        }
        if (all.size() == 1 && change == null) {
            return all;
        }
        if (!mayHaveWritten) {
            return List.of();
        }
        List<Participant> writers = new ArrayList<>();
        boolean mustFirstBeHome = change != null || mode.isReadOnly();
        for (Participant part : all) {
            Row answer = part.session().execute(HAS_WRITTEN).getFirst();
            if (answer.flag(0)) {
                // PostgreSQL may refuse to prepare a part with temporary objects, held cursors or session locks.
                mustFirstBeHome |= writers.isEmpty()
                        && (answer.flag(1) || partOf(part).target.hasState());
                writers.add(part);
            }
        }
        return mustFirstBeHome ? writers : withNotifierAsHome(writers, all);
    }

    /** No router listens there, and it cannot be a home. Unlike a write, NOTIFY takes no lock that would have delayed the removal. */
    private boolean notifiesInRemovedGroup(Participant part) {
        return partOf(part).mayHaveNotified
                && !shared.catalog().layout().groups().contains(part.group());
    }

    /** PostgreSQL cannot prepare a part that has notified, and the home is not prepared. A part that only notifies counts as a writer if it can. */
    private List<Participant> withNotifierAsHome(List<Participant> writers, List<Participant> all) {
        Stream<Participant> home = Stream.concat(writers.stream(), all.stream())
                .filter(each -> partOf(each).mayHaveNotified)
                .limit(1);
        return Stream.concat(home, writers.stream()).distinct().toList();
    }

    private Part partOf(Participant participant) {
        return requireNonNull(parts.get(participant.group()));
    }

    /** A statement in this session may have notified. One across groups does that by triggers, in any part. */
    public void noteNotifications(Target session) {
        parts.forEach((number, part) ->
                part.mayHaveNotified |= session.isInGroup() ? session.group() == number : part.isUsed);
    }

    /** Whether a part that may have notified has failed after the writers had committed. */
    boolean mayHaveLostNotifications() {
        return mayHaveLostNotifications;
    }

    /** After the writers, because they may hold locks. Their failure changes no rows. */
    private void commitReaders() {
        List<Part> committing = new ArrayList<>();
        for (Part part : parts.values()) {
            Backend session = part.target.backend();
            try {
                if (!session.isClosed() && session.status() != 'I') {
                    session.begin("COMMIT");
                    committing.add(part);
                }
            } catch (IOException e) {
                mayHaveLostNotifications |= part.mayHaveNotified;
            }
        }
        for (Part part : committing) {
            try {
                part.target.backend().finish();
            } catch (IOException | SqlFailure e) {
                part.target.backend().rollBack();
                mayHaveLostNotifications |= part.mayHaveNotified;
            }
        }
    }

    private void endParts() {
        Backend.rollBackAll(sessions());
        parts.clear();
    }

    /** The router's PostgreSQL has nothing to commit, so its transaction always ends in this way. */
    public void rollBack() {
        targets.engine().ifPresent(engine -> engine.backend().rollBack());
        endParts();
        scans.clear();
        if (change != null) {
            change.close();
            change = null;
        }
    }
}
