package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.AppliedResult;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.gateway.WriteCommand;
import io.omnisql.node.gateway.WriteOutcome;
import io.omnisql.node.pgprotocol.SqlState;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Executes a write of another node's client in the session that the client has on this node, the leader. */
final class PeerClientWrite {
    private static final SqlError SESSION_LOST = SqlError.withHint(
            SqlState.STATEMENT_COMPLETION_UNKNOWN,
            "the outcome of the write is unknown: the leader's PostgreSQL ended the session while it committed",
            "Read to see whether it took effect.");

    private static final SqlError NOT_BEGUN =
            SqlError.of(SqlState.CANNOT_CONNECT_NOW, "the leader's PostgreSQL has ended the session");

    private final PgSession session;
    private final WriteCommand command;
    private final CompletableFuture<Optional<WriteOutcome>> outcome = new CompletableFuture<>();

    PeerClientWrite(PgSession session, WriteCommand command) {
        this.session = session;
        this.command = command;
    }

    /** The result is empty if the session cannot execute the write now. */
    CompletionStage<Optional<WriteOutcome>> run() {
        session.context().runOnContext(ignored -> awaitOwnQueries());
        return outcome;
    }

    /** The session reads its settings again after it has answered the client's previous statement. */
    private void awaitOwnQueries() {
        Future<?> refresh = session.state().lastRefresh();
        if (refresh.isComplete()) {
            begin();
        } else {
            refresh.onComplete(answered -> session.context().runOnContext(ignored -> begin()));
        }
    }

    private void begin() {
        TransactionCoordinator transactions = session.calls().transactions();
        boolean isFree = session.isRelayed()
                && !session.isClosed()
                && session.isOpen()
                && session.isIdle()
                && session.hasBackend()
                && session.backend().owesNothing()
                && !session.router().isLeading();
        if (!isFree
                || transactions == null
                || session.calls().isLedElsewhere()
                || !session.state().sessionUser().equals(command.client().sessionUser())) {
            outcome.complete(Optional.empty());
            return;
        }
        session.hold();
        var write = new SessionWrite(session.router().lead(transactions), session);
        write.run(command.requestId(), command.statements(), command.needsTransaction())
                .onComplete(ended -> {
                    WriteOutcome known = ended.succeeded() ? ended.result() : lost(write);
                    outcome.complete(
                            Optional.of(known instanceof WriteOutcome.Applied applied ? visible(applied) : known));
                    if (!session.isClosed()) {
                        session.unitEnded();
                    }
                });
    }

    /** The client's own node waits for this index before its next read. */
    private WriteOutcome visible(WriteOutcome.Applied applied) {
        return new WriteOutcome.Applied(new AppliedResult(
                -1, session.calls().lastAppliedIndex(), applied.result().results()));
    }

    private static WriteOutcome lost(SessionWrite write) {
        return write.isCommitting() ? new WriteOutcome.Unknown(SESSION_LOST) : new WriteOutcome.NotDone(NOT_BEGUN);
    }
}
