package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.ClientFacts;
import io.omnisql.node.gateway.ClientSessions;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.gateway.WriteCommand.WriteStatement;
import io.omnisql.node.gateway.WriteOutcome;
import io.omnisql.node.sql.ReplicatedCommand;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.vertx.core.Future;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Executes a client's writes outside a transaction block as one atomic unit. Simple writes run on every node. The others run in the client's
 * own session on the leader, so that their session state stays there, for example for {@code lastval()}.
 */
final class AutocommitWrite {
    private static final int ATTEMPTS_MAX = 8;
    private static final Pattern CHANGE = Pattern.compile("\\s*(update|delete)\\b", Pattern.CASE_INSENSITIVE);
    private static final Pattern SEQUENCE_FUNCTION =
            Pattern.compile("currval|lastval|nextval", Pattern.CASE_INSENSITIVE);

    private final PgSession session;
    private final ClientSettings settings;
    private final List<WriteStatement> statements;

    /** @param settings those of the session, with the values from leading comments */
    AutocommitWrite(PgSession session, ClientSettings settings, List<WriteStatement> statements) {
        this.session = session;
        this.settings = settings;
        this.statements = statements;
    }

    /** Executes the writes with the session's current role, and consumes its idempotency key. */
    Future<WriteOutcome> run() {
        SqlError refusal = WriteRefusals.ofSession(session, statements.getFirst());
        if (refusal != null) {
            return Future.succeededFuture(new WriteOutcome.NotDone(refusal));
        }
        SessionState state = session.state();
        boolean usesUpKey = state.settings().idempotencyKey() != null;
        boolean isBoundToSession =
                state.mayHaveTemporaryTables() && !usesUpKey && !session.calls().isLedElsewhere();
        return state.facts(session.backend())
                .compose(facts -> {
                    if (isMisread()) {
                        return Future.succeededFuture(new WriteOutcome.NotDone(WriteRefusals.STRING_RULES_CHANGED));
                    }
                    return isBoundToSession ? inOwnSession(facts, true) : anywhere(facts, ATTEMPTS_MAX);
                })
                .onSuccess(ignored -> {
                    if (usesUpKey) {
                        state.forgetIdempotencyKey();
                        var _ = HiddenQuery.ask(session.backend(), SessionState.forgetIdempotencyKeySql());
                    }
                });
    }

    /** These writes are executed with standard strings. A session gets here without them only if it has changed the setting after Parse. */
    private boolean isMisread() {
        return session.backend().hasBackslashEscapes()
                && statements.stream().anyMatch(statement -> statement.sql().indexOf('\\') >= 0);
    }

    private Future<WriteOutcome> anywhere(ClientFacts facts, int attemptsLeft) {
        ClientSessions.Key there =
                leavesNoState() ? ClientSessions.Key.NONE : session.router().sessionAtLeader();
        return write(facts, there).compose(outcome -> {
            boolean needsTransaction = isRefused(outcome, ReplicatedCommand.NEEDS_TRANSACTION) || attemptsLeft <= 1;
            boolean needsSession = isRefused(outcome, ReplicatedCommand.TRANSACTIONS_RUN)
                    || isRefused(outcome, ReplicatedCommand.NEEDS_TRANSACTION);
            return needsSession && session.calls().transactions() != null
                    ? inOwnSession(facts, needsTransaction)
                            .compose(ended -> repeatIfPassing(facts, ended, attemptsLeft))
                    : Future.succeededFuture(outcome);
        });
    }

    /** Repeats the write if this node stopped running transactions before the write committed. */
    private Future<WriteOutcome> repeatIfPassing(ClientFacts facts, WriteOutcome outcome, int attemptsLeft) {
        boolean isPassing = isRefused(outcome, ReplicatedCommand.NO_TRANSACTIONS_RUN)
                || isRefused(outcome, TransactionCoordinator.SERIALIZATION_FAILURE);
        return isPassing && attemptsLeft > 1 && !session.isClosed()
                ? anywhere(facts, attemptsLeft - 1)
                : Future.succeededFuture(outcome);
    }

    private static boolean isRefused(WriteOutcome outcome, String sqlState) {
        return outcome instanceof WriteOutcome.NotDone(SqlError error)
                && error.sqlState().equals(sqlState);
    }

    /** Whether the writes certainly neither generate nor read sequence values. */
    private boolean leavesNoState() {
        return statements.stream()
                .allMatch(statement -> CHANGE.matcher(statement.sql()).lookingAt()
                        && !SEQUENCE_FUNCTION.matcher(statement.sql()).find());
    }

    private Future<WriteOutcome> write(ClientFacts facts, ClientSessions.@Nullable Key there) {
        return session.calls().write(session.state().nextRequestId(), facts, settings, statements, there);
    }

    private Future<WriteOutcome> inOwnSession(ClientFacts facts, boolean needsTransaction) {
        TransactionCoordinator transactions = session.calls().transactions();
        if (transactions != null && !session.calls().isLedElsewhere()) {
            RequestId id = session.state().nextRequestId();
            return new SessionWrite(session.router().lead(transactions), session).run(id, statements, needsTransaction);
        }
        // Without a session on the leader, the gateway still finds the leader and repeats the write until the deadline.
        return session.router()
                .openAtLeader()
                .otherwise(ClientSessions.Key.NONE)
                .compose(there -> write(facts, there));
    }
}
