package io.omnisql.router.transaction;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.router.code.Feature;
import io.omnisql.router.code.Reach;
import io.omnisql.router.code.SettingChanges;
import io.omnisql.router.code.TemporaryCode;
import io.omnisql.router.state.FixedTime;
import io.omnisql.router.state.HeldCursors;
import io.omnisql.router.state.Prepared;
import io.omnisql.router.state.Request;
import io.omnisql.router.state.SessionParameters;
import io.omnisql.router.state.Shared;
import io.omnisql.router.state.Target;
import io.omnisql.router.state.Targets;
import io.omnisql.router.statement.Action;
import io.omnisql.router.statement.Outline;
import io.omnisql.router.statement.Parameters;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Rejected;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Work;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The transaction blocks of one client. Its control session executes BEGIN, COMMIT and savepoints too, so PostgreSQL checks them and keeps
 * the block's state.
 */
public final class Blocks {
    /** The control session is idle while the groups work, so only they may enforce the timeout for that. */
    private static final String MODE = """
            SELECT pg_catalog.current_setting('transaction_isolation'), pg_catalog.current_setting('transaction_read_only')::boolean,
                   pg_catalog.current_setting('transaction_deferrable')::boolean,
                   pg_catalog.set_config('idle_in_transaction_session_timeout', '0', true), %s""".formatted(TransactionTime.NOW);

    private static final Buffer INCOMPLETE = BackendMessage.warning(SqlError.of(
            "01000", "the transaction is committed, but a group that does not answer will show it only later"));

    private static final Buffer NOT_NOTIFIED = BackendMessage.warning(SqlError.of(
            "01000", "the transaction is committed, but a group that has failed may not have sent its notifications"));

    /** Statements that are one transaction. */
    public interface Statements {
        void run(Transaction transaction) throws IOException;
    }

    private final Shared shared;
    private final Targets targets;
    private final SessionParameters settings;
    private final Channel client;
    private final Target control;
    private final HeldCursors.Storing storing;
    private final CodeSettings codeSettings;
    private final TemporaryCode temporaryCode = new TemporaryCode();
    private @Nullable Transaction transaction;
    private boolean isImplicit;
    private boolean hadOwnTimeout;

    /** Before a commit, {@code storing} gets each new cursor WITH HOLD. */
    public Blocks(
            Shared shared, Targets targets, SessionParameters settings, Channel client, HeldCursors.Storing storing) {
        this.shared = shared;
        this.targets = targets;
        this.settings = settings;
        this.client = client;
        this.storing = storing;
        this.control = targets.control();
        this.codeSettings = new CodeSettings(control, settings, client, this::subtransaction);
    }

    /** I, T or E. */
    public char status() {
        return control.backend().status();
    }

    /** Whether there is a block, even an implicit or a failed one. */
    public boolean isOpen() {
        return status() != 'I';
    }

    /** Whether the client has sent BEGIN. */
    public boolean isExplicit() {
        return isOpen() && !isImplicit;
    }

    /** The groups' parts of the open block, if a statement has needed one. */
    public Optional<Transaction> begun() {
        return Optional.ofNullable(transaction);
    }

    /** The transaction of the open block. Asking for its mode takes a snapshot, so PostgreSQL refuses to change it later. */
    public Transaction transaction() throws IOException {
        if (transaction == null) {
            var _ = settings.forServers(); // Before the next statement changes one of them.
            transaction = begin(UnaryOperator.identity());
        }
        return transaction;
    }

    /** The session in a group, with the client's settings. It is in the open block only if that has a part there. */
    public Target inGroup(int group) throws IOException {
        Map<String, String> wanted = settings.forGroup(group, shared.catalog().layout());
        if (begun().filter(open -> open.has(group)).isPresent()) {
            return transaction().join(group, wanted);
        }
        Target target = targets.group(group);
        target.settings().apply(wanted);
        return target;
    }

    /** The innermost subtransaction. */
    public Subtransaction subtransaction() {
        return transaction == null ? Subtransaction.TOP : transaction.subtransaction();
    }

    /** What a request may do, in the schema that the client sees. */
    public Reach reachOf(Request request) throws IOException {
        return request.reach(
                temporaryCode.addedTo(transaction == null ? shared.engine().code() : transaction.code()));
    }

    /** Whether a request is a plain read that also reaches no write through a view, an operator or a cast. */
    public boolean onlyReads(Request request) throws IOException {
        return request.outline().isPlainRead()
                && !(reachOf(request).mayWrite() && reachOf(request).mayWriteInFunctions());
    }

    /** The code of the client's temporary objects. */
    public TemporaryCode temporaryCode() {
        return temporaryCode;
    }

    /** The settings that a request may change. The parameters of an EXECUTE are not those of its statement. */
    public SettingChanges changesOf(Request request) throws IOException {
        if (request.outline().traits().kind() == Kind.SET) {
            return SettingChanges.ofCommand(request.statement().sql());
        }
        Parameters parameters = request.executed() == null ? request.parameters() : null;
        return SettingChanges.of(reachOf(request)).bound(index -> {
            Buffer value = parameters == null ? null : parameters.value(index);
            return value == null ? "" : value.toString(StandardCharsets.ISO_8859_1);
        });
    }

    /** The settings that the client's code has changed. */
    public CodeSettings codeSettings() {
        return codeSettings;
    }

    /** See {@link CodeSettings#confinement}. */
    public OptionalInt confinement() {
        return codeSettings.confinement();
    }

    private Transaction begin(UnaryOperator<Transaction.Mode> adapted) throws IOException {
        Row found = control.backend().execute(MODE).getFirst();
        return new Transaction(shared, targets, adapted.apply(modeIn(found)), TransactionTime.parse(found.text(4)));
    }

    private static Transaction.Mode modeIn(Row found) {
        return new Transaction.Mode(found.text(0), found.flag(1), found.flag(2));
    }

    /** Runs a request of the open block in this session, with the time of the transaction. */
    public void runWithTime(Request request, Target target, FixedTime.Execution execution) throws IOException {
        long start = client.position();
        try {
            transaction().time().run(request, reachOf(request), target, execution);
        } catch (SqlFailure e) {
            client.takeBack(start);
            throw e;
        }
    }

    /** Runs in the open block, or else in a transaction of its own. Without {@code query} it is a statement for all groups. */
    public void atomically(@Nullable Request query, Statements work) throws IOException {
        if (isOpen()) {
            work.run(transaction());
            return;
        }
        boolean isPlainRead =
                query != null && onlyReads(query) && !reachOf(query).has(Feature.ROW_LOCK);
        Transaction own = begin(usual -> modeOf(query, isPlainRead, usual));
        try {
            work.run(own);
            if (!isPlainRead) { // For a COMMIT, a node must find out whether the block has written.
                commit(own);
            }
        } finally {
            hadOwnTimeout = own.hasOwnTimeout();
            own.rollBack();
        }
    }

    /** A query has one snapshot in each group. A statement for all groups sees what was committed while it waited for its locks. */
    private static Transaction.Mode modeOf(@Nullable Request query, boolean isPlainRead, Transaction.Mode usual) {
        if (query == null) {
            return new Transaction.Mode("read committed", usual.isReadOnly(), false);
        }
        boolean isStrengthened = query.outline().traits().kind() == Kind.READ && !usual.isSerializable();
        return new Transaction.Mode(
                isStrengthened ? "repeatable read" : usual.isolation(), usual.isReadOnly() || isPlainRead, false);
    }

    /** Makes the next statements, up to {@link #sync}, one transaction. */
    public void beginImplicit() throws IOException {
        if (!isOpen()) {
            control.backend().execute("BEGIN");
            isImplicit = true;
        }
    }

    /** The end of a query string or of a pipeline. */
    public void sync() throws IOException {
        if (isImplicit) {
            commit(() -> control.runOwn("COMMIT"));
        }
    }

    /** Executes a statement that controls transactions, or any statement in a failed block. */
    public void run(Request request) throws IOException {
        Prepared statement = request.statement();
        String name = statement.outline().lastName();
        if (isImplicit && statement.action() != Action.BEGIN && statement.action() != Action.TRANSACTION_MODE) {
            endImplicitBefore(statement);
        }
        switch (statement.action()) {
            case BEGIN -> {
                boolean wasImplicit = isImplicit;
                control.run(request, notice -> !wasImplicit);
                isImplicit = false;
            }
            case COMMIT -> commit(() -> control.run(request));
            case ROLLBACK -> end(() -> control.run(request));
            default -> {
                long start = client.position();
                control.run(request);
                try {
                    follow(statement, name);
                } catch (IOException | SqlFailure e) {
                    client.takeBack(start);
                    throw e;
                }
            }
        }
    }

    /** PostgreSQL has no block here. So it refuses savepoints and AND CHAIN, and warns of COMMIT and ROLLBACK. The control session then does too. */
    private void endImplicitBefore(Prepared statement) throws IOException {
        Outline outline = statement.outline();
        int last = outline.words().size() - 1;
        if (statement.action() == Action.COMMIT && !(outline.has(last - 1, "and") && outline.has(last, "chain"))) {
            sync();
        } else {
            end(() -> control.runOwn("ROLLBACK"));
        }
    }

    private void follow(Prepared statement, String name) throws IOException {
        switch (statement.action()) {
            case SAVEPOINT -> transaction().savepoint(name);
            case RELEASE -> transaction().release(name);
            case ROLLBACK_TO -> {
                settings.reverted(false);
                transaction().rollBackTo(name);
            }
            case TRANSACTION_MODE -> {
                if (transaction != null) {
                    transaction.setMode(
                            modeIn(control.backend().execute(MODE).getFirst()),
                            new String(statement.sql(), StandardCharsets.UTF_8));
                }
            }
            default -> {}
        }
    }

    private void commit(Work inControl) throws IOException {
        if (status() == 'T') {
            try {
                targets.listening().beforeCommit();
                if (transaction != null) {
                    targets.heldCursors().storeAll(storing);
                    updateSettings(transaction);
                    commit(transaction);
                    targets.heldCursors().committed();
                }
            } catch (IOException | SqlFailure | Rejected e) {
                end(() -> control.runOwn("ROLLBACK"));
                throw e;
            }
            codeSettings.committed();
        }
        end(inControl);
    }

    private void commit(Transaction done) throws IOException {
        if (!done.commit()) {
            client.write(INCOMPLETE);
        }
        if (done.mayHaveLostNotifications()) {
            client.write(NOT_NOTIFIED);
        }
    }

    /** Deferred triggers must see what code has set in another group. */
    private void updateSettings(Transaction ending) throws IOException {
        if (codeSettings.hasCopiedInBlock() && ending.groups().size() > 1) {
            for (int group : ending.queriedGroups()) {
                var _ = ending.join(
                        group, settings.forGroup(group, shared.catalog().layout()));
            }
        }
    }

    private void end(Work inControl) throws IOException {
        if (transaction != null) {
            hadOwnTimeout = transaction.hasOwnTimeout();
            transaction.rollBack();
        }
        transaction = null;
        isImplicit = false;
        targets.heldCursors().endBlock();
        codeSettings.endBlock();
        settings.reverted(true);
        inControl.run();
    }

    /**
     * A statement has failed, and with it the block.
     *
     * @return whether the router had set the transaction's lock timeout
     */
    public boolean fail() throws IOException {
        boolean hasOwnTimeout = transaction == null ? hadOwnTimeout : transaction.hasOwnTimeout();
        if (isImplicit) {
            end(() -> control.runOwn("ROLLBACK"));
        } else if (isOpen()) {
            failControl();
            targets.engine()
                    .filter(engine -> engine.backend().status() == 'E')
                    .ifPresent(engine -> engine.backend().rollBack());
            if (transaction != null && !transaction.hasSavepoints()) {
                transaction.rollBack(); // As in PostgreSQL, the locks are free at once.
            }
        }
        hadOwnTimeout = false;
        return hasOwnTimeout;
    }

    private void failControl() throws IOException {
        try {
            control.runOwn("the block has failed");
        } catch (Rejected intended) {
            settings.reverted(false);
        }
    }

    /** The client is gone. */
    public void close() {
        if (transaction != null) {
            transaction.rollBack();
        }
    }
}
