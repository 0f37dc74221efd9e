package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.AppliedResult;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.gateway.WriteCommand.WriteStatement;
import io.omnisql.node.gateway.WriteOutcome;
import io.omnisql.node.pgprotocol.BackendDecoder;
import io.omnisql.node.pgprotocol.BackendMessage.ErrorResponse;
import io.omnisql.node.pgprotocol.BackendMessage.TransactionStatus;
import io.omnisql.node.pgprotocol.FrontendMessage;
import io.omnisql.node.pgprotocol.FrontendMessage.Bind;
import io.omnisql.node.pgprotocol.FrontendMessage.Close;
import io.omnisql.node.pgprotocol.FrontendMessage.Describe;
import io.omnisql.node.pgprotocol.FrontendMessage.Execute;
import io.omnisql.node.pgprotocol.FrontendMessage.Parse;
import io.omnisql.node.pgprotocol.FrontendMessage.Sync;
import io.omnisql.node.pgprotocol.FrontendMessage.Target;
import io.omnisql.node.pgprotocol.Piece;
import io.omnisql.node.pgprotocol.SqlState;
import io.omnisql.node.sql.EffectClassifier;
import io.omnisql.node.sql.ReplicatedStatement.Parameter;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.sql.SqlStatement;
import io.omnisql.node.sql.StatementEffect;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.omnisql.node.transaction.TransactionRefused;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Executes statements outside a transaction block as one transaction in the client's own PostgreSQL session, so that their session state
 * (lastval, settings) stays there for the client. The results have the same form as results from the log.
 */
final class SessionWrite {
    private static final String NAME = "omnisql.write";
    private static final int HEADER_BYTES = 5;
    private static final SqlError OUTCOME_UNKNOWN = SqlError.withHint(
            SqlState.STATEMENT_COMPLETION_UNKNOWN,
            "the outcome of the write is unknown: no quorum confirmed it in time",
            "Read to see whether it took effect.");

    private final LeaderSession leader;
    private final PgSession session;
    private boolean isCommitting;

    SessionWrite(LeaderSession leader, PgSession session) {
        this.leader = leader;
        this.session = session;
    }

    /** Whether the log may have decided on the transaction. */
    boolean isCommitting() {
        return isCommitting;
    }

    /**
     * Executes the statements. Precondition: PostgreSQL has answered all messages and is outside a transaction.
     *
     * @param id under which the next leader finds the write if this one is lost
     * @param isNeeded as in {@link TransactionCoordinator#admit}
     */
    Future<WriteOutcome> run(RequestId id, List<WriteStatement> statements, boolean isNeeded) {
        return HiddenCommit.send(session.backend(), leader.beginning())
                .compose(begun -> {
                    session.status(begun.status());
                    SqlError cancelled = begun.failure();
                    return cancelled == null
                            ? leader.begun(true).admit(isNeeded)
                            : Future.failedFuture(new TransactionRefused(cancelled));
                })
                .compose(ignored -> executed(id, statements))
                .recover(this::refused)
                .onComplete(ended -> {
                    session.backend().reportSettings();
                    session.router().transactionEnded();
                });
    }

    private Future<WriteOutcome> refused(Throwable failure) {
        if (!(failure instanceof TransactionRefused refused)) {
            return Future.failedFuture(failure);
        }
        return rollBack().map(ended -> new WriteOutcome.NotDone(refused.error()));
    }

    private Future<HiddenCommit.Ended> rollBack() {
        return HiddenCommit.send(session.backend(), "ROLLBACK").onSuccess(answer -> leader.status(answer.status()));
    }

    private Future<WriteOutcome> executed(RequestId id, List<WriteStatement> statements) {
        List<Collected> results = new ArrayList<>();
        for (WriteStatement statement : statements) {
            for (SqlStatement part : statement.parts()) {
                send(part, statement, results);
            }
        }
        Promise<Void> synced = Promise.promise();
        session.backend().send(new Sync(), new Ready(synced));
        session.backend().flush();
        return synced.future().compose(ignored -> ended(id, results));
    }

    private void send(SqlStatement part, WriteStatement statement, List<Collected> results) {
        StatementEffect effect = EffectClassifier.classify(part);
        String sql = leader.text(part, effect);
        if (effect.kind() == StatementEffect.Kind.DDL) {
            leader.announce(sql);
        }
        var collected = new Collected();
        results.add(collected);
        List<Parameter> parameters = statement.parameters();
        send(new Close(Target.STATEMENT, NAME), collected.new Part(Reply.Kind.CLOSE)); // Left by a failed write.
        send(
                new Parse(
                        NAME,
                        sql + part.terminator(),
                        parameters.stream().map(Parameter::type).toList()),
                collected.new Part(Reply.Kind.PARSE));
        List<byte @Nullable []> values = new ArrayList<>();
        parameters.forEach(parameter -> values.add(parameter.value()));
        send(
                new Bind(
                        NAME,
                        NAME,
                        parameters.stream().map(Parameter::format).toList(),
                        values,
                        statement.resultFormats()),
                collected.new Part(Reply.Kind.BIND));
        send(new Describe(Target.PORTAL, NAME), collected.new Part(Reply.Kind.DESCRIBE));
        send(new Execute(NAME, 0), collected.new Part(Reply.Kind.EXECUTE));
        send(new Close(Target.PORTAL, NAME), collected.new Part(Reply.Kind.CLOSE));
        send(new Close(Target.STATEMENT, NAME), collected.new Part(Reply.Kind.CLOSE));
    }

    private void send(FrontendMessage message, Reply reply) {
        session.backend().send(message, reply);
    }

    private Future<WriteOutcome> ended(RequestId id, List<Collected> collected) {
        List<StatementResult> results = new ArrayList<>();
        for (Collected each : collected) {
            results.add(each.result());
            if (results.getLast().isError()) {
                ClientTransaction open = leader.transaction();
                SqlError reason = open == null ? null : open.takeAbortReason();
                return rollBack().map(ended -> reason == null ? applied(results) : new WriteOutcome.NotDone(reason));
            }
        }
        ClientTransaction open = leader.transaction();
        if (open == null) {
            return Future.succeededFuture(new WriteOutcome.NotDone(
                    SqlError.of(SqlState.SERIALIZATION_FAILURE, "the transaction ended before its statements did")));
        }
        isCommitting = true;
        return open.commit("COMMIT", id, results).map(answer -> {
            byte[] error = answer.error();
            if (!answer.isOver()) {
                session.reply(error == null ? new byte[0] : error);
                session.end();
                return new WriteOutcome.Unknown(OUTCOME_UNKNOWN);
            }
            session.status(TransactionStatus.IDLE);
            leader.ended();
            return error == null ? applied(results) : refused(error);
        });
    }

    /** After a serialization failure the write can be repeated at once, perhaps at another leader. */
    private static WriteOutcome refused(byte[] encoded) {
        var body = ByteBuffer.wrap(encoded).position(HEADER_BYTES).slice();
        return BackendDecoder.UTF_8.decode((byte) 'E', body) instanceof ErrorResponse response
                        && response.fields().sqlState().equals(SqlState.SERIALIZATION_FAILURE)
                ? new WriteOutcome.NotDone(SqlError.of(
                        SqlState.SERIALIZATION_FAILURE, response.fields().message()))
                : applied(List.of(failure(encoded)));
    }

    private static WriteOutcome applied(List<StatementResult> results) {
        return new WriteOutcome.Applied(new AppliedResult(-1, 0, results));
    }

    private static StatementResult failure(byte[] encoded) {
        return new StatementResult(encoded, SqlState.SERIALIZATION_FAILURE);
    }

    /** Collects PostgreSQL's answer to one statement. */
    private static final class Collected {
        private final ByteArrayOutputStream wire = new ByteArrayOutputStream();
        private @Nullable String sqlState;

        StatementResult result() {
            return new StatementResult(wire.toByteArray(), sqlState);
        }

        private void keep(ByteBuffer bytes) {
            byte[] copy = new byte[bytes.remaining()];
            bytes.duplicate().get(copy);
            wire.writeBytes(copy);
        }

        private final class Part extends Reply {
            Part(Kind kind) {
                super(kind);
            }

            @Override
            void frame(Piece.Frame frame) {
                if ("TCIN".indexOf(frame.type()) >= 0) {
                    keep(frame.bytes());
                }
            }

            @Override
            void passing(ByteBuffer bytes) {
                keep(bytes);
            }

            @Override
            void failed(Piece.Frame error) {
                keep(error.bytes());
                sqlState = BackendDecoder.UTF_8.decode(error.type(), error.body()) instanceof ErrorResponse response
                        ? response.fields().sqlState()
                        : SqlState.INTERNAL_ERROR;
            }
        }
    }

    /** The answer to the Sync after the statements. */
    private static final class Ready extends Reply {
        private final Promise<Void> synced;

        Ready(Promise<Void> synced) {
            super(Kind.SYNC);
            this.synced = synced;
        }

        @Override
        void frame(Piece.Frame frame) {}

        @Override
        void passing(ByteBuffer bytes) {}

        @Override
        void failed(Piece.Frame error) {}

        @Override
        void lost() {
            synced.tryFail("the session of PostgreSQL was lost");
        }

        @Override
        void completed() {
            synced.complete();
        }
    }
}
