package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.pgprotocol.BackendMessage.TransactionStatus;
import io.omnisql.node.pgprotocol.SqlState;
import io.omnisql.node.sql.EffectClassifier;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.transaction.CommitRequest;
import io.omnisql.node.transaction.LedgerStatement;
import io.omnisql.node.transaction.OpenTransaction;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.omnisql.node.transaction.TransactionOutcome;
import io.omnisql.node.transaction.TransactionSession;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One transaction of a client in its session of this node's PostgreSQL, from BEGIN to its end. Runs on the session's event loop; the
 * coordinator may call it from any thread.
 */
final class ClientTransaction implements TransactionSession {
    /** A chained transaction inherits READ ONLY. An error would undo a mere SET, so an empty transaction passes READ WRITE on. */
    private static final String CHAIN_WRITABLE = "; SET TRANSACTION READ WRITE; COMMIT AND CHAIN";

    private static final SqlError WROTE_UNSEEN = SqlError.withHint(
            SqlState.SERIALIZATION_FAILURE,
            "the transaction was rolled back: a query in it wrote, which its text did not show",
            "Try the transaction again in this session.");

    private final PgSession session;
    private final TransactionCoordinator coordinator;
    private final Runnable unitEnder;
    private boolean isImplicit;
    private @Nullable OpenTransaction admitted;
    private @Nullable SqlError abortReason;
    private @Nullable Promise<Void> aborting;
    private boolean isOver;
    private boolean isSettling;
    private boolean isUnknown;
    /** Whether PREPARE TRANSACTION has taken the transaction out of the session. */
    private boolean isDetached;

    /** The name in the client's PREPARE TRANSACTION; null for COMMIT. */
    private @Nullable String gid;

    private String commitSql = "COMMIT";
    private byte @Nullable [] refusal;

    /**
     * @param unitEnder sends a Sync to PostgreSQL after an error in the client's extended-protocol messages
     * @param isImplicit whether the node began it for statements outside a transaction block
     */
    ClientTransaction(PgSession session, TransactionCoordinator coordinator, Runnable unitEnder, boolean isImplicit) {
        this.unitEnder = unitEnder;
        this.session = session;
        this.coordinator = coordinator;
        this.isImplicit = isImplicit;
    }

    boolean isImplicit() {
        return isImplicit;
    }

    /** The client has sent BEGIN after statements outside a block. The transaction continues as a block. */
    void becomesExplicit() {
        isImplicit = false;
    }

    /** The transaction as the coordinator knows it; null unless it may write. */
    @Nullable
    OpenTransaction admitted() {
        return admitted;
    }

    /** Whether a commit is in progress. From then on the log decides the outcome; the client cannot change it. */
    boolean isSettling() {
        return isSettling;
    }

    /** Whether the node has aborted it and the client has not got the error yet. */
    boolean isAborted() {
        return abortReason != null;
    }

    /** Returns once why the node has aborted the transaction, and null afterwards. The client's next statement gets this error. */
    @Nullable
    SqlError takeAbortReason() {
        SqlError reason = abortReason;
        abortReason = null;
        return reason;
    }

    /** Lets the transaction write and take locks. Fails as {@link TransactionCoordinator#admit} does. */
    Future<Void> admit(boolean isNeeded) {
        if (admitted != null) {
            return Future.succeededFuture();
        }
        long deadline = System.nanoTime() + session.state().settings().timeout().toNanos();
        return onLoop(coordinator.admit(this, isNeeded, deadline)).compose(open -> {
            if (isOver) { // The client has left meanwhile. Nobody else would end the transaction.
                coordinator.ended(open);
                return Future.failedFuture("the transaction ended before it could begin");
            }
            admitted = open;
            return Future.succeededFuture();
        });
    }

    /** The transaction has ended by ROLLBACK, or PostgreSQL has ended it. */
    void ended() {
        OpenTransaction open = admitted;
        admitted = null;
        over();
        if (open != null) {
            coordinator.ended(open);
        }
    }

    /** PostgreSQL has ended the transaction: completes a pending {@link #abort}. */
    private void over() {
        isOver = true;
        Promise<Void> waiting = aborting;
        aborting = null;
        if (waiting != null) {
            waiting.tryComplete();
        }
    }

    /** The PostgreSQL session has ended. */
    void lost() {
        OpenTransaction open = admitted;
        admitted = null;
        if (open != null) {
            coordinator.sessionLost(open);
        }
        over();
    }

    /**
     * The answer to the client's COMMIT.
     *
     * @param error the encoded error; null after success
     * @param isOver false if the outcome is unknown, so that the client's connection must end
     */
    @SuppressWarnings("ArrayRecordComponent") // Passed on once, never compared.
    record Answer(byte @Nullable [] error, boolean isOver) {
        static final Answer DONE = new Answer(null, true);

        static Answer refused(SqlError error) {
            return new Answer(Answers.error(error), true);
        }

        /** PostgreSQL may refuse the COMMIT of a SERIALIZABLE transaction that has only read. */
        static Answer of(HiddenCommit.Ended ended) {
            SqlError error = ended.failure();
            return error == null ? DONE : refused(error);
        }
    }

    /**
     * Commits. Precondition: PostgreSQL has answered all messages. Afterwards the session is outside any transaction, or must be closed.
     */
    Future<Answer> commit(String sql) {
        return commit(sql, session.state().nextRequestId(), List.of());
    }

    /** Commits statements outside a transaction block. A repetition of the request gets the results. */
    Future<Answer> commit(String sql, RequestId id, List<StatementResult> results) {
        SqlError reason = takeAbortReason();
        if (reason != null) {
            return refuse(reason);
        }
        commitSql = sql;
        isSettling = true;
        return (admitted == null ? commitHere() : commitEverywhere(admitted, id, results))
                .onSuccess(answer -> settled(answer.isOver() || isDetached))
                .onFailure(failure -> settled(true));
    }

    /** Like {@link #commit}, for PREPARE TRANSACTION. It needs a log entry even if the transaction has only read. */
    Future<Answer> prepareAs(String name) {
        gid = name;
        return commit("ROLLBACK");
    }

    /** Rolls back instead of committing. */
    Future<Answer> refuse(SqlError reason) {
        return end("ROLLBACK").map(ended -> Answer.refused(reason));
    }

    private void settled(boolean isOver) {
        if (isOver) {
            isSettling = false;
            session.settled();
        }
    }

    private Future<Answer> commitHere() {
        return PrepareCommitResult.hasWritten(session)
                .compose(
                        this::commitHere,
                        failure -> failure instanceof HiddenCall.Failed failed
                                ? end("ROLLBACK").map(new Answer(failed.encoded(), true))
                                : Future.failedFuture(failure));
    }

    private Future<Answer> commitHere(boolean hasWritten) {
        if (hasWritten) {
            session.state().wroteUnseen();
            return refuse(WROTE_UNSEEN);
        }
        return gid == null
                ? end(commitSql).map(Answer::of)
                : admit(true).compose(ignored -> commit(commitSql), failure -> refuse(LeaderSession.refusal(failure)));
    }

    private Future<HiddenCommit.Ended> end(String sql) {
        return HiddenCommit.send(session.backend(), sql).onSuccess(answer -> session.status(answer.status()));
    }

    private Future<Answer> commitEverywhere(OpenTransaction open, RequestId id, List<StatementResult> results) {
        SessionState state = session.state();
        var request = new CommitRequest(
                id, false, state.sessionUser(), results, state.settings().timeout(), gid);
        return onLoop(coordinator.commit(open, request)).compose(outcome -> switch (outcome) {
            case TransactionOutcome.Committed(long appliedIndex) -> {
                admitted = null;
                session.calls().sawAppliedIndex(appliedIndex);
                yield leaveFailedBlock().map(Answer.DONE);
            }
            case TransactionOutcome.Unchanged() -> {
                admitted = null;
                yield end(commitSql).map(Answer::of);
            }
            case TransactionOutcome.Aborted(SqlError error) -> {
                admitted = null;
                SqlError reason =
                        takeAbortReason(); // Then PostgreSQL's own error only says that a statement was cancelled.
                byte[] raw = reason == null ? refusal : null;
                yield end("ROLLBACK")
                        .map(ended ->
                                raw == null ? Answer.refused(reason == null ? error : reason) : new Answer(raw, true));
            }
            case TransactionOutcome.Unknown(SqlError error) -> {
                isUnknown = true;
                yield Future.succeededFuture(new Answer(Answers.fatal(error), false));
            }
        });
    }

    /** An applier that restarts rolls back the sessions of committed transactions, and applies their changes from the log. */
    private Future<?> leaveFailedBlock() {
        return session.hasBackend() && session.status() == TransactionStatus.FAILED
                ? end("ROLLBACK").otherwiseEmpty()
                : Future.succeededFuture();
    }

    // ---- calls by the coordinator and the applier. After the answer "outcome unknown" the client is disconnected: the
    // last step then closes its PostgreSQL session.

    @Override
    public CompletionStage<Prepared> prepare(byte[] token, long fence) {
        return run(() -> PrepareCommitResult.ask(session, token, fence)
                .compose(result -> gid != null || result.isSerializable()
                        ? detach(fence, result)
                        : Future.succeededFuture(result.toPrepared(null)))
                .recover(this::refused));
    }

    /** Takes the transaction out of the session by PREPARE TRANSACTION. Afterwards PostgreSQL cannot refuse its COMMIT. */
    private Future<Prepared> detach(long fence, PrepareCommitResult result) {
        String name = TransactionSession.preparedName(fence);
        return end(NO_MORE_WRITES + "PREPARE TRANSACTION '" + name + "'").map(ended -> {
            SqlError error = ended.failure();
            isDetached = error == null;
            return error == null ? result.toPrepared(name) : new Prepared.Failed(error);
        });
    }

    private Future<Prepared> refused(Throwable failure) {
        if (!(failure instanceof HiddenCall.Failed failed)) {
            return Future.failedFuture(failure);
        }
        refusal = failed.encoded();
        return Future.succeededFuture(new Prepared.Failed(
                SqlError.of(failed.error().sqlState(), failed.error().message())));
    }

    @Override
    public CompletionStage<Void> commit(LedgerStatement record) {
        return run(() -> {
            // After an error COMMIT fails too.
            var _ = HiddenCall.sendNext(session.backend(), record.sql(), record.types(), record.values());
            String chained = EffectClassifier.chains(commitSql) ? CHAIN_WRITABLE : "";
            return HiddenCommit.send(session.backend(), NO_MORE_WRITES + commitSql + chained)
                    .compose(answer -> {
                        session.status(answer.status());
                        admitted = null;
                        over();
                        settled(isUnknown);
                        return answer.failure() == null
                                ? Future.<Void>succeededFuture()
                                : Future.failedFuture("COMMIT failed: " + answer.failure());
                    });
        });
    }

    @Override
    public CompletionStage<Void> abort(SqlError reason) {
        return run(() -> {
            Promise<Void> known = aborting;
            if (known != null || isOver) {
                return known == null ? Future.succeededFuture() : known.future();
            }
            Promise<Void> promise = Promise.promise();
            aborting = promise;
            abortReason = abortReason == null ? reason : abortReason;
            if (session.backend().owesNothing()) {
                fail();
            } else {
                session.cancelStatement();
            }
            return promise.future();
        });
    }

    /** PostgreSQL has answered all messages: continues a pending {@link #abort}. */
    void answered() {
        fail();
    }

    private void fail() {
        Promise<Void> promise = aborting;
        aborting = null;
        if (promise == null) {
            return;
        }
        if (session.backend().skipsUntilSync()) {
            unitEnder.run();
        }
        session.status(TransactionStatus.FAILED);
        session.hold(); // The client's next statement must not come between two attempts.
        HiddenCommit.failBlock(session.backend()).onComplete(failed -> {
            admitted = null;
            settled(isUnknown);
            if (failed.succeeded()) {
                promise.tryComplete();
                session.release();
            } else {
                session.broken(failed.cause());
                promise.tryFail(failed.cause());
            }
        });
    }

    @Override
    public int backendPid() {
        return session.backendPid();
    }

    // ---- threads

    private interface Step<T> {
        Future<T> begin();
    }

    private <T> CompletionStage<T> run(Step<T> step) {
        Promise<T> promise = Promise.promise();
        Context context = session.context();
        Runnable task = () -> {
            if (session.hasBackend()) {
                step.begin().onComplete(promise);
            } else {
                promise.fail("The session of PostgreSQL is closed");
            }
        };
        if (context.equals(Vertx.currentContext())) {
            task.run();
        } else {
            context.runOnContext(ignored -> task.run());
        }
        return promise.future().toCompletionStage();
    }

    private <T> Future<T> onLoop(CompletionStage<T> stage) {
        return Future.fromCompletionStage(stage, session.context());
    }
}
