package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.ReadGrant;
import io.omnisql.node.gateway.ReadLevel;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.pgprotocol.BackendMessage.TransactionStatus;
import io.omnisql.node.pgprotocol.Piece;
import io.omnisql.node.pgprotocol.SqlState;
import io.omnisql.node.pgwire.ClientSettings.InvalidSetting;
import io.omnisql.node.sql.Classification.OmnisqlSetting;
import io.omnisql.node.sql.SqlStatement;
import io.omnisql.node.sql.StatementEffect;
import io.omnisql.node.sql.StatementEffect.Kind;
import io.omnisql.node.sql.Tokens;
import io.omnisql.node.transaction.DdlAnnouncement;
import io.omnisql.node.transaction.OpenTransaction;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.omnisql.node.transaction.TransactionRefused;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client's session in which all statements run in this node's PostgreSQL, as with a single server: locks, snapshots, cursors, temporary
 * tables and errors are PostgreSQL's own. The node tracks where transactions begin and end. Transactions that have written commit through
 * the log. Event loop only.
 */
final class LeaderSession {
    private static final SqlError SEQUENCE_NOT_RECORDED = SqlError.withHint(
            SqlState.SERIALIZATION_FAILURE,
            "the transaction was rolled back: no quorum confirmed the value of nextval",
            "Try the transaction again.");

    private final PgSession session;
    private final TransactionCoordinator coordinator;
    private final LeaderUnit unit;
    private final LeaderQueries queries;
    private final LeaderCommits commits;
    private final CopyThrottle throttle;
    private @Nullable ClientTransaction transaction;
    private boolean isCopying;
    private boolean hasReturnedNextval;

    LeaderSession(PgSession session, TransactionCoordinator coordinator, PreparedStatements names) {
        this.session = session;
        this.coordinator = coordinator;
        this.commits = new LeaderCommits(this, session, coordinator);
        this.throttle = new CopyThrottle(session, coordinator);
        this.unit = new LeaderUnit(this, session);
        this.queries = new LeaderQueries(this, session, names, unit);
    }

    // ---- the client's messages

    void take(Piece.Frame frame) {
        if (isCopying) {
            copy(frame);
            return;
        }
        switch (frame.type()) {
            case 'Q', 'F' -> query(frame);
            case 'd', 'c', 'f' -> {} // Late data of a COPY that failed: the protocol says to ignore it.
            default -> queries.message(frame);
        }
    }

    /**
     * Executes a simple query or a FunctionCall. The next message waits until the query is answered completely. Earlier messages get a Sync
     * first, because only then PostgreSQL reports the settings by which it will split the text.
     */
    private void query(Piece.Frame frame) {
        session.hold();
        endUnit()
                .onSuccess(ignored -> {
                    if (unit.isSkipping()) {
                        session.release();
                    } else {
                        run(frame);
                    }
                })
                .onFailure(session::broken);
    }

    /** The same, but the caller already holds the session, and no unit is open. */
    void run(Piece.Frame frame) {
        queries.endUnnamed();
        new ScriptRun(this, session).run(frame);
    }

    /**
     * Sends a Sync to PostgreSQL if the client's extended-protocol messages have no Sync yet, because they have opened an implicit
     * transaction.
     */
    private Future<Void> endUnit() {
        return session.backend().isUnitOpen() ? unit.syncHidden() : Future.succeededFuture();
    }

    /** Whether PostgreSQL waits for COPY data, so that the client may send although the session is held. */
    boolean isCopying() {
        return isCopying;
    }

    /** Whether the client's COPY data must wait for change capture. */
    boolean isThrottled() {
        return isCopying && throttle.isFull();
    }

    /** PostgreSQL waits for COPY data from the client. */
    void copyBegan() {
        isCopying = true;
        session.flushClient();
        session.input().pump();
    }

    private void copy(Piece.Frame frame) {
        switch (frame.type()) {
            case 'd' -> {
                throttle.sent(frame.bytes().remaining());
                session.backend().sendPlain(frame.bytes());
            }
            case 'c', 'f' -> {
                isCopying = false;
                session.backend().sendPlain(frame.bytes());
                session.backend().flush();
            }
            default -> {} // PostgreSQL ignores Flush and Sync during COPY.
        }
    }

    // ---- transactions

    @Nullable
    ClientTransaction transaction() {
        return transaction;
    }

    boolean isInTransaction() {
        return transaction != null;
    }

    /**
     * The client or the node has begun a transaction in PostgreSQL.
     *
     * @param isImplicit whether the node began it for statements outside a block
     */
    ClientTransaction begun(boolean isImplicit) {
        var begun = new ClientTransaction(session, coordinator, unit::endFailed, isImplicit);
        transaction = begun;
        if (isImplicit) {
            session.backend().holdSettings();
        }
        return begun;
    }

    /** The transaction has ended. */
    void ended() {
        ClientTransaction over = transaction;
        transaction = null;
        if (over != null) {
            over.ended();
        }
    }

    /** PostgreSQL has reported the session's transaction status. */
    void status(TransactionStatus status) {
        session.status(status);
        if (status == TransactionStatus.IDLE) {
            ended();
        } else if (transaction == null) {
            begun(false); // Whatever has begun the block, its COMMIT must not pass unchecked.
        }
    }

    LeaderCommits commits() {
        return commits;
    }

    /** How to execute a statement that needs write access outside a transaction block, and is alone in its query; null for other statements. */
    @Nullable
    Supplier<Future<LeaderCommits.End>> withoutBlock(Classified statement) {
        var build = new ConcurrentIndexBuild(this, session, coordinator);
        if (build.appliesTo(statement)) {
            return () -> build.run(statement);
        }
        return DatabaseDrop.appliesTo(statement, this, session) ? () -> DatabaseDrop.run(statement, session) : null;
    }

    /** A ROLLBACK AND CHAIN, or a COMMIT AND CHAIN after an error, has begun the next transaction. */
    void chained(TransactionStatus now) {
        if (session.status() == TransactionStatus.FAILED
                && now != TransactionStatus.FAILED
                && !session.state().readsOnly()) {
            // The error has reset the access mode to the session's default.
            var _ = HiddenCall.send(session.backend(), "SET TRANSACTION READ WRITE", List.of(), List.of());
        }
        ended();
        begun(false);
        session.status(now);
    }

    /** Begins a transaction for a statement outside a transaction block. */
    String beginning() {
        return session.state().readsOnly() ? "BEGIN READ ONLY" : "BEGIN READ WRITE";
    }

    /** Lets the current transaction write if the statement requires it. The future fails with {@link TransactionRefused}. */
    Future<Void> admit(StatementEffect effect) {
        ClientTransaction open = transaction;
        boolean isFailed = session.status() == TransactionStatus.FAILED;
        return open == null || isFailed || !writesInBlock(effect) ? Future.succeededFuture() : open.admit(true);
    }

    /** Whether the statement may write when it runs in a transaction block of this session. */
    boolean writesInBlock(StatementEffect effect) {
        return effect.writesInBlock()
                || (effect.kind() == Kind.READS && session.state().mayWriteUnseen());
    }

    /** Waits until this node satisfies the read level, or has caught up for a write. Returns an error if that takes too long. */
    Future<@Nullable SqlError> awaitRead(Classified statement, StatementEffect effect) {
        ClientTransaction open = transaction;
        boolean isCurrent = open != null && open.admitted() != null; // All writes run here.
        boolean isEarlyWrite = effect.needsTransaction() && session.calls().mayBeBehind();
        if (isCurrent
                || (effect.kind() != Kind.READS && !isEarlyWrite)
                || session.status() == TransactionStatus.FAILED) {
            return Future.succeededFuture();
        }
        try {
            SessionState state = session.state();
            ClientSettings settings = state.settings().withAll(statement.hints(), state.defaults());
            return session.calls()
                    .awaitRead(isEarlyWrite ? ReadLevel.LEADER : settings.readLevel(), settings, true)
                    .map(grant -> grant instanceof ReadGrant.Refused(SqlError error) ? error : null);
        } catch (InvalidSetting invalid) {
            return Future.succeededFuture(invalid.error());
        }
    }

    /** Updates what the node knows of the session's state. Returns an error if a value is invalid. */
    @Nullable
    SqlError noteSetting(Classified statement, StatementEffect effect) {
        boolean mayCreateTable = statement.mayCreateTemporaryTable();
        if (mayCreateTable) {
            session.state().mayHaveCreatedTemporaryTable();
        }
        if (mayCreateTable || SessionTraces.mayRemain(statement.statement().tokens())) {
            session.state().boundToLeader(coordinator.othersEpochs());
        }
        session.router().ran(statement);
        noteNextval(statement);
        if (effect.kind() == Kind.SESSION) {
            session.state().touched();
        }
        boolean isSet =
                statement.kind() instanceof OmnisqlSetting setting && setting.verb() != OmnisqlSetting.Verb.SHOW;
        if (!isSet || session.status() == TransactionStatus.FAILED) {
            return null;
        }
        try {
            session.state().change((OmnisqlSetting) statement.kind());
            return null;
        } catch (InvalidSetting invalid) {
            return invalid.error();
        }
    }

    /** Remembers for {@link #ready} whether the statement is a query that calls nextval. */
    void noteNextval(Classified statement) {
        Tokens tokens = statement.statement().tokens();
        if (tokens.isAny(0, "select", "values", "with")) {
            for (int i = 1; i < tokens.size() && !hasReturnedNextval; i++) {
                hasReturnedNextval = tokens.is(i, "nextval");
            }
        }
    }

    /**
     * Sends ReadyForQuery and releases the session. If the client has got values of nextval in a transaction block, this waits until the
     * log contains them (rule R19): clients use such values also after the transaction was lost with the leader.
     */
    void ready() {
        session.backend().reportSettings();
        ClientTransaction open = transaction;
        OpenTransaction admitted = open == null ? null : open.admitted();
        boolean mustRecord = hasReturnedNextval && session.status() == TransactionStatus.IN_TRANSACTION;
        hasReturnedNextval = false;
        if (open == null || admitted == null || !mustRecord) {
            session.reply(Answers.ready(session.status()));
            session.unitEnded();
            return;
        }
        Future.fromCompletionStage(
                        coordinator.recordSequences(
                                admitted, session.state().settings().timeout()),
                        session.context())
                .compose(isRecorded -> isRecorded ? Future.succeededFuture() : abort(open, admitted))
                .onSuccess(ignored -> ready())
                .onFailure(session::broken);
    }

    private Future<Void> abort(ClientTransaction open, OpenTransaction admitted) {
        return Future.fromCompletionStage(open.abort(SEQUENCE_NOT_RECORDED), session.context())
                .andThen(ignored -> {
                    coordinator.ended(admitted);
                    session.reply(
                            Answers.error(Objects.requireNonNullElse(open.takeAbortReason(), SEQUENCE_NOT_RECORDED)));
                });
    }

    /** The text for PostgreSQL. Passwords are hashed here, so that all nodes store the same hash. */
    String text(SqlStatement statement, StatementEffect effect) {
        if (effect.beginsTransaction() && session.state().readsOnly()) {
            return statement.tokens().sql(); // Without the READ WRITE that the node has added.
        }
        return effect.kind() == Kind.DDL ? coordinator.loggable(effect.sql()) : effect.sql();
    }

    /** Records a DDL statement in the client's transaction, so that it keeps its position among the changes. */
    void announce(String sql) {
        HiddenCall.sendWithin(
                session.backend(),
                DdlAnnouncement.SQL,
                DdlAnnouncement.TYPES,
                List.of(HiddenCall.bytea(coordinator.captureToken()), sql),
                unit::failedHidden);
    }

    /**
     * The same before a simple query. It ends with a Sync: if the transaction has failed meanwhile, PostgreSQL would otherwise ignore the query
     * without an answer. {@code onError} then gets PostgreSQL's encoded error, before the answer to the query.
     */
    void announceBeforeQuery(String sql, Consumer<byte[]> onError) {
        var _ = HiddenCall.send(
                        session.backend(),
                        DdlAnnouncement.SQL,
                        DdlAnnouncement.TYPES,
                        List.of(HiddenCall.bytea(coordinator.captureToken()), sql))
                .onFailure(failure -> {
                    if (failure instanceof HiddenCall.Failed failed) {
                        onError.accept(failed.encoded());
                    }
                });
    }

    /** Sends PostgreSQL's error to the client or, if the node has aborted the transaction, the reason for that. */
    void replyError(ByteBuffer error) {
        ClientTransaction open = transaction;
        SqlError reason = open == null ? null : open.takeAbortReason();
        if (reason == null) {
            session.reply(error);
        } else {
            session.reply(Answers.error(reason));
        }
    }

    /** The error for a client whose transaction could not continue. */
    static SqlError refusal(Throwable failure) {
        return failure instanceof TransactionRefused refused
                ? refused.error()
                : SqlError.of(SqlState.INTERNAL_ERROR, "the transaction failed: " + failure.getMessage());
    }

    /** PostgreSQL has answered all messages. */
    void answered() {
        ClientTransaction open = transaction;
        if (open != null) {
            open.answered();
        }
    }

    /** The PostgreSQL session has ended. */
    void lost() {
        ClientTransaction open = transaction;
        transaction = null;
        if (open != null) {
            open.lost();
        }
    }

    /** Whether a commit is in progress, so that the PostgreSQL session must stay open. */
    boolean isSettling() {
        ClientTransaction open = transaction;
        return open != null && open.isSettling();
    }
}
