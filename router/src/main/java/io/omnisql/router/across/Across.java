package io.omnisql.router.across;

import static java.util.Objects.requireNonNull;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.postgres.sql.Statement.Trait;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Refusal;
import io.omnisql.router.change.SchemaChange;
import io.omnisql.router.code.Feature;
import io.omnisql.router.code.Limits;
import io.omnisql.router.code.Reach;
import io.omnisql.router.code.SettingChanges;
import io.omnisql.router.engine.Engine;
import io.omnisql.router.pushdown.FilteredCopy;
import io.omnisql.router.snapshot.SnapshotMode;
import io.omnisql.router.state.FixedTime;
import io.omnisql.router.state.HeldCursors;
import io.omnisql.router.state.Request;
import io.omnisql.router.state.SessionParameters;
import io.omnisql.router.state.Shared;
import io.omnisql.router.state.Target;
import io.omnisql.router.state.Targets;
import io.omnisql.router.statement.Outline;
import io.omnisql.router.statement.Tokens;
import io.omnisql.router.transaction.Blocks;
import io.omnisql.router.transaction.Scans;
import io.omnisql.router.transaction.StatementSnapshot;
import io.omnisql.router.transaction.Transaction;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.CopyIn;
import io.omnisql.router.wire.Deadline;
import io.omnisql.router.wire.Rejected;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import io.omnisql.router.wire.Work;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Runs a statement that needs several groups in the router's PostgreSQL. Its foreign tables lead back to the client's transaction. */
public final class Across implements AutoCloseable {
    private static final Duration MOVE_MAX = Duration.ofSeconds(10);
    private static final int REWRITES_MAX = 3;
    private static final String FIND_CURSOR = "SELECT FROM pg_catalog.pg_cursors WHERE name = $1";
    private static final String SERVER_FUNCTIONS =
            "SELECT name FROM omnisql.server_function WHERE name = ANY ($1::pg_catalog.name[])";

    /** The routine of an error that PL/pgSQL code has chosen itself. */
    private static final String RAISE = "exec_stmt_raise";

    /** The error of {@code omnisql.check_not_rewritten}. */
    static final String REWRITTEN = "a table was rewritten during the statement";

    private final Shared shared;
    private final Gateway gateway;
    private final Targets targets;
    private final SessionParameters settings;
    private final Blocks blocks;
    private final Channel client;
    private final Relay relay;
    private final ExhaustedSequences exhausted = new ExhaustedSequences();
    private StatementSnapshot snapshot = StatementSnapshot.none();
    private @Nullable String token;

    /** Whether the transaction of the router's PostgreSQL may have a cursor, which must survive an error within a savepoint of the client. */
    private boolean hasCursor;

    /** For one client. */
    public Across(
            Shared shared,
            Gateway gateway,
            Targets targets,
            SessionParameters settings,
            Blocks blocks,
            Channel client) {
        this.shared = shared;
        this.gateway = gateway;
        this.targets = targets;
        this.settings = settings;
        this.blocks = blocks;
        this.client = client;
        this.relay = new Relay(shared.barrier(), client);
    }

    /** The sequences whose values the rows cannot draw in their own groups. */
    public ExhaustedSequences exhausted() {
        return exhausted;
    }

    /** Runs a request, first with this layout. Returns the session that has run it. */
    public Target run(Request request, Layout first) throws IOException {
        return blocks.isOpen() && HeldCursors.isDeclaredBy(request.outline())
                ? declareHeldInBlock(request, first)
                : runInEngine(request, first);
    }

    /** Until the block commits, it is an ordinary cursor. */
    private Target declareHeldInBlock(Request request, Layout layout) throws IOException {
        String name = request.outline().word(1).text();
        for (Target other : targets.others()) {
            if (other.backend().status() == 'T') {
                other.closePending();
                if (!other.backend().query(FIND_CURSOR, Messages.utf8(name)).isEmpty()) {
                    throw HeldCursors.duplicate(name);
                }
            }
        }
        boolean hadCursor = hasCursor;
        targets.heldCursors().reserve(1);
        try {
            return targets.inOwnEngine(() -> {
                Target holder = runInEngine(request, layout);
                targets.heldCursors().addUncommitted(name, holder);
                return holder;
            });
        } finally {
            hasCursor = hadCursor;
            targets.heldCursors().reserve(0);
        }
    }

    private Target runInEngine(Request request, Layout first) throws IOException {
        check(request);
        shared.engine().follow(first); // The stored code must be current.
        Limits.checkAcross(blocks.reachOf(request));
        SettingChanges changes = blocks.changesOf(request);
        if (!changes.isEmpty()) {
            Limits.checkSettingsAcross(blocks.reachOf(request), changes);
            blocks.beginImplicit(); // A failed commit must undo them.
        }
        Limits.checkReferenceWritesAcross(
                blocks.reachOf(request), request.outline().has(0, "do"));
        shared.counts().across().increment();
        if (request.outline().traits().kind() == Kind.COPY_IN && copyToGroups(request, first)) {
            return targets.last().orElseThrow();
        }
        Deadline deadline = Deadline.after(MOVE_MAX);
        int rewrites = 0;
        for (Layout layout = first; ; layout = shared.catalog().refresh()) {
            long start = client.position();
            Engine.Copy copy = change().isPresent()
                    ? change().get().copy()
                    : shared.engine().copyFor(layout);
            try {
                blocks.atomically(request, transaction -> runIn(transaction, request, copy));
                return targets.engine().orElseThrow();
            } catch (Rejected e) {
                if (exhausted.add(e.error(), shared.catalog().layout().version())
                        && !blocks.isOpen()
                        && request.outline().traits().kind() != Kind.COPY_IN
                        && client.takeBack(start)) {
                    continue;
                }
                if (!relay.hasOldMap()) {
                    if (relay.hasOwnError()
                            || HeldCursors.isDeclaredBy(request.outline())) { // The answer may look complete.
                        client.takeBack(start);
                    }
                    throw explained(e, blocks.reachOf(request));
                }
                if (!client.takeBack(start) || blocks.isOpen() || !deadline.pause()) {
                    shared.catalog().refresh();
                    throw Refusal.moved();
                }
            } catch (SqlFailure e) { // A failed commit must not follow the answer of its statement.
                if (!client.takeBack(start) || !isRepeatable(request, e) || ++rewrites > REWRITES_MAX) {
                    throw e;
                }
            }
        }
    }

    private Optional<SchemaChange> change() {
        return blocks.begun().flatMap(Transaction::begunChange);
    }

    /** Returns false if the rows must pass the router's PostgreSQL. Each group evaluates the defaults of all rows, so they must have no effects. */
    private boolean copyToGroups(Request request, Layout committed) throws IOException {
        Layout layout = change().map(SchemaChange::layout).orElse(committed);
        Optional<FilteredCopy> copy =
                FilteredCopy.of(Tokens.of(request.statement().sql()));
        Reach reach = blocks.reachOf(request);
        if (copy.isEmpty()
                || reach.callsStoredCode()
                || !layout.groups().stream().allMatch(shared.groups()::isUp)) {
            return false;
        }
        Buffer complete = Buffer.buffer();
        blocks.atomically(request, transaction -> {
            if (transaction.isSerializable()) {
                return;
            }
            SortedMap<Integer, Target> all = transaction.joinAll(layout.groups(), forGroups(request));
            var statements = new LinkedHashMap<Backend, String>();
            copy.get()
                    .statements(
                            layout, all.values().stream().map(Target::backend).toList())
                    .forEach((group, sql) ->
                            statements.put(requireNonNull(all.get(group)).backend(), sql));
            if (!statements.isEmpty()) {
                if (reach.mayAdvanceSequence()) {
                    targets.lastValues().drawsAnywhere(layout);
                }
                transaction.time().followInGroups(request, reach, all.keySet());
                client.write(request.describes() ? Target.NO_DATA : Buffer.buffer());
                targets.during(all.values(), () -> complete.appendBuffer(copyIn(statements, layout)));
                targets.used(all.firstEntry().getValue());
            }
        });
        client.write(complete);
        return complete.length() > 0;
    }

    private Buffer copyIn(SequencedMap<Backend, String> statements, Layout layout) throws IOException {
        try {
            return CopyIn.complete(CopyIn.runAll(client, statements));
        } catch (Rejected e) {
            Refusal refusal = Refusal.in(e.message());
            throw refusal != null && refusal.version() > layout.version() ? Refusal.moved() : e;
        }
    }

    private boolean isRepeatable(Request request, SqlFailure failure) {
        return isAutocommitQuery(request) && failure.error().message().equals(REWRITTEN);
    }

    /** It runs at REPEATABLE READ, so unlike in PostgreSQL its snapshot is older than its locks. */
    private boolean isAutocommitQuery(Request request) {
        return !blocks.isOpen() && request.outline().traits().kind() == Kind.READ;
    }

    private void check(Request request) throws IOException {
        Outline outline = request.outline();
        settings.checkExactText();
        if (HeldCursors.isDeclaredBy(outline)) {
            targets.heldCursors().checkLimits();
        } else if (outline.traits().has(Trait.RESOURCES)) {
            throw Sql.unsupported(
                    "temporary objects cannot be used across groups", "Leave them out, or name one shard key.");
        }
        if (request.idempotencyKey(null) != null) {
            throw Refusal.keyNeedsOneGroup();
        }
    }

    private void runIn(Transaction transaction, Request request, Engine.Copy copy) throws IOException {
        if (token == null) {
            token = gateway.register(relay);
        }
        Target engine = targets.engine(copy, token);
        engine.settings().apply(settings.forServers());
        Map<String, String> forGroups = forGroups(request);
        boolean isHeld = HeldCursors.isDeclaredBy(request.outline());
        if (engine.backend().status() == 'I') {
            engine.backend()
                    .execute(isHeld ? "BEGIN READ ONLY" : transaction.isReadOnly() ? "BEGIN" : "BEGIN READ WRITE");
            relay.beginTransaction(engine);
            hasCursor = false;
        }
        relay.listenTo(engine);
        checkCallsUnderHandlers(engine.backend(), blocks.reachOf(request));
        FixedTime.Execution execution = timed -> {
            try (var pushdown = new Pushdown(shared, targets, relay, copy, timed, forGroups)) {
                blocks.codeSettings()
                        .follow(
                                engine,
                                blocks.changesOf(request),
                                () -> runWithSnapshot(transaction, request, pushdown, forGroups));
            }
        };
        if (isAutocommitQuery(request) && !blocks.reachOf(request).mayWrite()) { // Only one server takes the time.
            execution.run(request);
        } else {
            transaction.time().run(request, blocks.reachOf(request), engine, execution);
        }
        targets.used(engine);
    }

    private void runWithSnapshot(
            Transaction transaction, Request request, Pushdown pushdown, Map<String, String> forGroups)
            throws IOException {
        Target engine = targets.engine().orElseThrow();
        Reach reach = blocks.reachOf(request);
        pushdown.takeSnapshot(transaction);
        targets.checkNotCancelled();
        boolean isCommon =
                transaction.keepsSnapshot() ? transaction.hasCommonSnapshot() : SnapshotMode.isCommon(forGroups);
        boolean isCursor = isCommon && staysOpen(request) && StatementSnapshot.suitsCursor(request.outline(), reach);
        if (isCursor) {
            snapshot = StatementSnapshot.ofCursor();
        } else {
            snapshot = isCommon && !transaction.keepsSnapshot()
                    ? StatementSnapshot.of(request.outline(), reach)
                    : StatementSnapshot.none();
        }
        Work work = () -> pushdown.run(reach, isAutocommitQuery(request));
        var ids = new OwnIds(sequence -> hasIntervals(sequence) && allowsOwnIds(request), targets.lastValues());
        try {
            during(
                    engine,
                    new Relay.Activity(
                            transaction, forGroups, OwnWrites.ofStatement(request.outline(), reach), ids, snapshot),
                    hasCursor && transaction.hasSavepoints() ? () -> relay.inSavepoint(engine.backend(), work) : work);
        } finally {
            noteDraws(reach);
        }
        if (staysOpen(request)) {
            hasCursor = true;
        }
        if (!blocks.onlyReads(request) && !request.outline().isPlainWrite()) {
            checkUnchanged(engine.backend());
        }
        if (HeldCursors.isDeclaredBy(request.outline()) && !blocks.isOpen()) {
            hold(transaction, engine, request);
        } else if (isCursor || (request.outline().has(0, "declare") && !reach.has(Feature.ROW_LOCK))) {
            snapshot.take(shared.barrier(), transaction, forGroups);
        } else if (isAutocommitQuery(request) && !pushdown.wasSplit()) {
            transaction.checkNotRewritten();
        }
    }

    private void during(Target engine, Relay.Activity activity, Work work) throws IOException {
        try {
            relay.during(activity, work);
            activity.ids().check(engine.backend());
        } finally {
            activity.ids().end(engine.backend(), shared.catalog().layout());
        }
    }

    private boolean hasIntervals(String sequence) {
        return !exhausted.has(sequence, shared.catalog().layout().version());
    }

    /** The condition of a COPY would see the tickets, and its data cannot be sent again if a group has no values. */
    private static boolean allowsOwnIds(Request request) {
        return request.outline().traits().kind() != Kind.COPY_IN
                && !OwnIds.needsOneOrder(Tokens.of(request.effective().sql()));
    }

    /** Whether other statements of the block can run before it has read all rows. */
    private boolean staysOpen(Request request) {
        return blocks.isOpen()
                && (request.outline().has(0, "declare") || !request.portal().isEmpty());
    }

    private Map<String, String> forGroups(Request request) throws IOException {
        Map<String, String> all = settings.forServers();
        for (Map.Entry<String, String> hint : request.outline().traits().hints().entrySet()) {
            if (ClientSettings.NAMES.contains(hint.getKey())) {
                all = SessionParameters.with(all, ClientSettings.PREFIX + hint.getKey(), hint.getValue());
            }
        }
        return all;
    }

    /** The commit reads all rows of a cursor, into a file if they are many. It is the only commit there, and its transaction is read-only. */
    public void store(Target holder) throws IOException {
        targets.during(List.of(holder), () -> holder.runOwn("COMMIT"));
    }

    private void hold(Transaction transaction, Target engine, Request request) throws IOException {
        String name = request.outline().word(1).text();
        try {
            targets.heldCursors().add(name, engine);
            during(
                    engine,
                    new Relay.Activity(
                            transaction,
                            forGroups(request),
                            OwnWrites.ofCursor(false),
                            new OwnIds(this::hasIntervals, targets.lastValues()),
                            snapshot),
                    () -> store(engine));
            transaction.checkNotRewritten();
        } catch (IOException | SqlFailure | Rejected e) {
            targets.heldCursors().close(name);
            throw e;
        }
    }

    /** {@link OwnIds} sees the draws of defaults, but not these. */
    private void noteDraws(Reach reach) {
        if (reach.mayDrawInTriggers()) {
            targets.lastValues().drawsAnywhere(shared.catalog().layout());
        } else if (reach.has(Feature.SET_VALUE)) {
            targets.lastValues().drawsIn(Layout.FIRST_GROUP);
        }
    }

    /** The router's PostgreSQL refuses a function with an ordinary error, which a handler would hide. */
    private static void checkCallsUnderHandlers(Backend engine, Reach reach) throws IOException {
        List<String> names =
                reach.callsUnderHandlers().stream().map(Messages::utf8).toList();
        List<Row> refused = names.isEmpty() ? List.of() : engine.query(SERVER_FUNCTIONS, Sql.array(names));
        if (!refused.isEmpty()) {
            throw Sql.unsupported(
                    "function " + refused.getFirst().text(0) + " cannot be used across groups",
                    "Send one statement for each shard key.");
        }
    }

    /** What a client's code has changed in the router's PostgreSQL itself would be lost. */
    private static void checkUnchanged(Backend engine) throws IOException {
        if (engine.execute("SELECT omnisql.has_written()").getFirst().flag(0)) {
            engine.rollBack();
            throw Sql.unsupported(
                    "code that runs across groups cannot change roles or lock tables",
                    "Send that as a statement of its own.");
        }
    }

    /** Gives the snapshot of the last statement to the caller, which closes it with the statement's cursor or portal. */
    public StatementSnapshot handOverSnapshot() {
        StatementSnapshot last = snapshot;
        snapshot = StatementSnapshot.none();
        return last;
    }

    /** The rows of a cursor depend on the settings at each fetch. */
    public void applySettings(Target holder) throws IOException {
        if (!holder.site().equals(Targets.CONTROL)) {
            holder.settings().apply(settings.forServers());
        }
    }

    /** Continues a cursor or a portal of the open block, which may have written since it was opened. */
    public void resume(Target holder, boolean isAfterWrite, StatementSnapshot ofCursor, Work work) throws IOException {
        applySettings(holder);
        relay.listenTo(holder);
        Map<String, String> forGroups = blocks.transaction().hasSavepoints()
                ? SessionParameters.with(settings.forServers(), Scans.SYNCHRONIZED, "off")
                : settings.forServers();
        try {
            during(
                    holder,
                    new Relay.Activity(
                            blocks.transaction(),
                            forGroups,
                            OwnWrites.ofCursor(isAfterWrite),
                            new OwnIds(this::hasIntervals, targets.lastValues()),
                            ofCursor),
                    work);
        } catch (Rejected e) {
            throw relay.hasOldMap() ? Refusal.moved() : e;
        }
    }

    /** A group has analysed the statement already. So if the router's PostgreSQL finds fault with it, it cannot work across groups. */
    private RuntimeException explained(Rejected rejected, Reach reach) {
        SqlError error = rejected.error();
        boolean isRelayed = relay.hasRaised(rejected);
        if (isRelayed && error.sqlState().equals(SqlState.INSUFFICIENT_PRIVILEGE) && reach.mayActAsOwner()) {
            return Relay.lacksPrivilege(error);
        }
        Limits.checkViolation(reach, error);
        boolean isOwn = !isRelayed
                && !RAISE.equals(BackendMessage.field(rejected.message(), 'R'))
                && (error.sqlState().matches("42...|0A000")
                        || error.message().matches("foreign table .* does not allow .*"));
        if (!isOwn || error.message().matches("permission denied for (table|view|schema) .*")) {
            return relay.withFieldsOfGroup(rejected);
        }
        return Relay.unsupported(error);
    }

    /** Cancels what a group does for the running statement. Any thread may call it. */
    public void cancel() {
        relay.cancel();
    }

    @Override
    public void close() {
        if (token != null) {
            gateway.unregister(token);
        }
    }
}
