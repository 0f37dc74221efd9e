package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.gateway.WriteOutcome;
import io.omnisql.node.pgprotocol.BackendMessage.TransactionStatus;
import io.omnisql.node.pgprotocol.SqlState;
import io.omnisql.node.sql.EffectClassifier;
import io.omnisql.node.transaction.PreparedRefusal;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.omnisql.node.transaction.TransactionEntry.Finish;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Executes COMMIT and the statements of two-phase commit in a {@link LeaderSession}. Precondition: PostgreSQL has answered all messages. Event loop only. */
final class LeaderCommits {
    /** PostgreSQL's limit. */
    private static final int GID_BYTES_MAX = 199;

    private static final SqlError UNKNOWN = SqlError.withHint(
            SqlState.STATEMENT_COMPLETION_UNKNOWN,
            "the outcome is unknown",
            "Look for the transaction in pg_prepared_xacts.");

    private final LeaderSession leader;
    private final PgSession session;
    private final TransactionCoordinator coordinator;

    LeaderCommits(LeaderSession leader, PgSession session, TransactionCoordinator coordinator) {
        this.leader = leader;
        this.session = session;
        this.coordinator = coordinator;
    }

    /** The outcome of a commit for the client. */
    enum End {
        COMMITTED,
        FAILED,
        /** The outcome is unknown: the client's connection ends. */
        CLOSED
    }

    /**
     * Commits the current transaction. The client gets the error, if there is one. Precondition: PostgreSQL has answered all messages.
     *
     * @param sql the client's COMMIT, or the node's own
     */
    Future<End> commit(ClientTransaction open, String sql) {
        return answered(open.commit(sql), sql);
    }

    /** The same for the client's COMMIT or PREPARE TRANSACTION. The client also gets the command tag. */
    Future<End> commit(ClientTransaction open, Classified statement) {
        String gid = statement.gid();
        if (gid == null) {
            return tagged(commit(open, statement.effect().sql()), "COMMIT");
        }
        // Outside a block PostgreSQL commits the earlier statements, and reports that it has prepared nothing.
        return open.isImplicit()
                ? tagged(commit(open, "COMMIT"), "ROLLBACK")
                : tagged(answered(prepare(open, gid), ""), "PREPARE TRANSACTION");
    }

    private Future<End> tagged(Future<End> commit, String tag) {
        return commit.map(end -> {
            if (end == End.COMMITTED) {
                session.reply(Answers.completed(tag));
            }
            return end;
        });
    }

    private Future<End> answered(Future<ClientTransaction.Answer> commit, String sql) {
        return commit.compose(answer -> {
            byte[] error = answer.error();
            if (error != null) {
                session.reply(error);
            }
            if (!answer.isOver()) {
                session.end();
                return Future.succeededFuture(End.CLOSED);
            }
            if (error != null) {
                session.status(TransactionStatus.IDLE);
                leader.ended();
                return Future.succeededFuture(End.FAILED);
            }
            return (EffectClassifier.chains(sql) ? chain() : Future.<Void>succeededFuture(null)).map(ignored -> {
                leader.ended();
                if (!session.isIdle()) {
                    leader.begun(false);
                }
                return End.COMMITTED;
            });
        });
    }

    /** Begins the next transaction after COMMIT AND CHAIN, unless PostgreSQL has: it has not after PREPARE TRANSACTION. */
    private Future<Void> chain() {
        return session.isIdle()
                ? HiddenCommit.send(session.backend(), "BEGIN ISOLATION LEVEL SERIALIZABLE READ WRITE")
                        .map(begun -> {
                            session.status(begun.status());
                            return null;
                        })
                : Future.succeededFuture();
    }

    /** Executes PREPARE TRANSACTION. The session is outside any transaction afterwards, also after an error. */
    private static Future<ClientTransaction.Answer> prepare(ClientTransaction open, String gid) {
        return isTooLong(gid)
                ? open.refuse(SqlError.of("22023", "transaction identifier \"" + gid + "\" is too long"))
                : open.prepareAs(gid);
    }

    private static boolean isTooLong(String gid) {
        return gid.getBytes(StandardCharsets.UTF_8).length > GID_BYTES_MAX;
    }

    /** Executes COMMIT PREPARED or ROLLBACK PREPARED outside a transaction, and answers the client. */
    Future<End> finish(Classified statement) {
        String gid = Objects.requireNonNull(statement.gid());
        return (isTooLong(gid)
                        ? Future.<@Nullable SqlError>succeededFuture(PreparedRefusal.MISSING.error(gid))
                        : propose(gid, statement.verb().equals("COMMIT")))
                .otherwise(LeaderSession::refusal)
                .map(error -> {
                    session.reply(
                            error == null ? Answers.completed(statement.verb() + " PREPARED") : Answers.error(error));
                    return error == null ? End.COMMITTED : End.FAILED;
                });
    }

    private Future<@Nullable SqlError> propose(String gid, boolean commits) {
        SessionState state = session.state();
        return HiddenQuery.ask(session.backend(), "SELECT current_user")
                .map(rows ->
                        new Finish(state.nextRequestId(), gid, rows.getFirst().getFirst(), commits))
                .compose(entry -> Future.fromCompletionStage(
                        coordinator.finish(entry, state.settings().timeout()), session.context()))
                .map(outcome -> error(outcome, gid));
    }

    private @Nullable SqlError error(WriteOutcome outcome, String gid) {
        return switch (outcome) {
            case WriteOutcome.NotDone(SqlError error) -> error;
            case WriteOutcome.Unknown(SqlError error) -> error;
            case WriteOutcome.Applied applied -> {
                session.calls().sawAppliedIndex(applied.result().appliedIndex());
                StatementResult result = applied.result().results().getLast();
                yield result.isError() ? PreparedRefusal.of(result.sqlState(), gid, UNKNOWN) : null;
            }
        };
    }
}
